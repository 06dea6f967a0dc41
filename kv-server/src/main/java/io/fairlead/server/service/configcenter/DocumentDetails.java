package io.fairlead.server.service.configcenter;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * What people note about a document, such as its description and tags. Applications do not receive it. A publication
 * changes only the fields that it names.
 *
 * @param fields the values by field name; none is empty
 */
public record DocumentDetails(@JsonValue Map<String, String> fields) {
    public static final String DESCRIPTION = "description";

    /** Separated by commas. */
    public static final String TAGS = "tags";

    public static final String APPLICATION = "application";

    /** The type that a Nacos client stated, if the document is stored with another one. */
    public static final String DECLARED_TYPE = "declaredType";

    /** All fields. The last three are notes that only Nacos' API reads and writes. */
    public static final List<String> FIELDS =
            List.of(DECLARED_TYPE, DESCRIPTION, TAGS, APPLICATION, "use", "effect", "schema");

    public static final DocumentDetails NONE = new DocumentDetails(Map.of());

    /** Leaves out the empty fields. */
    @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
    public DocumentDetails {
        SortedMap<String, String> kept = new TreeMap<>(fields);
        kept.values().removeIf(String::isEmpty);
        fields = kept.isEmpty() ? Map.of() : Collections.unmodifiableMap(kept);
    }

    /** {@return the value of a field; empty if it has none} */
    public String get(String field) {
        return fields.getOrDefault(field, "");
    }

    /** {@return the tags, in the order in which they were given} */
    public List<String> tags() {
        return splitTags(get(TAGS));
    }

    /** {@return the tags of a list that is separated by commas} */
    public static List<String> splitTags(String list) {
        return Arrays.stream(list.split(",", -1))
                .map(String::strip)
                .filter(tag -> !tag.isEmpty())
                .distinct()
                .toList();
    }

    /** {@return a copy with changed fields; an empty value removes its field} */
    public DocumentDetails with(Map<String, String> changes) {
        Map<String, String> changed = new TreeMap<>(fields);
        changed.putAll(changes);
        changed.computeIfPresent(TAGS, (field, tags) -> String.join(",", splitTags(tags)));
        return new DocumentDetails(changed);
    }

    /** {@return an estimate of the heap that the fields use} */
    public long heapBytes() {
        return fields.entrySet().stream()
                .mapToLong(field ->
                        160 + 2L * (field.getKey().length() + field.getValue().length()))
                .sum();
    }
}
