package io.fairlead.server.service.environment;

import io.fairlead.server.service.configcenter.ContentType;
import io.fairlead.server.service.configcenter.DocumentDetails;
import io.fairlead.server.service.configcenter.DocumentId;
import io.fairlead.server.service.configcenter.DocumentSummary;
import io.fairlead.server.service.configcenter.DocumentVersion;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * A document that an import or a clone brings, without its content.
 *
 * @param id its name in the target
 * @param type the type that it is stored with
 * @param md5 the digest of its content
 * @param length the number of characters of its content
 * @param details the details that the source states; the target keeps its others
 * @param notes what the user should know about how it was read
 */
record IncomingDocument(
        DocumentId id, ContentType type, String md5, int length, Map<String, String> details, List<String> notes) {
    /** A copy has all details of the original, and no others. */
    static IncomingDocument copyOf(DocumentSummary original, DocumentId id) {
        Map<String, String> details = new HashMap<>();
        DocumentDetails.FIELDS.forEach(
                field -> details.put(field, original.version().details().get(field)));
        return new IncomingDocument(
                id,
                original.version().type(),
                original.version().md5(),
                original.length(),
                Map.copyOf(details),
                original.hasGray() ? List.of("the canary release of the source is not copied") : List.of());
    }

    /** The parts of a version that publishing this document would change: content, type, or names of details. */
    List<String> differencesFrom(DocumentVersion present) {
        List<String> differences = new ArrayList<>();
        if (!md5.equals(present.md5())) {
            differences.add("content");
        }
        DocumentDetails after = present.details().with(details);
        for (String field : DocumentDetails.FIELDS) {
            if (!field.equals(DocumentDetails.DECLARED_TYPE)) {
                if (!after.get(field).equals(present.details().get(field))) {
                    differences.add(field);
                }
            } else if (details.containsKey(field)
                    && !after.fields().getOrDefault(field, type.label()).equals(present.declaredType())) {
                differences.add("type");
            }
        }
        return List.copyOf(differences);
    }

    long heapBytes() {
        return 512
                + id.heapBytes()
                + details.values().stream()
                        .mapToLong(value -> 2L * value.length())
                        .sum()
                + notes.stream().mapToLong(note -> 64 + 2L * note.length()).sum();
    }

    /** The most that it adds to a transaction. Everything is stored twice, and a character can take six bytes in JSON. */
    long writtenBytes() {
        return 12L * length + 6 * heapBytes();
    }
}
