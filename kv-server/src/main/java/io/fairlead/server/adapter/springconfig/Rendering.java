package io.fairlead.server.adapter.springconfig;

import io.fairlead.server.api.http.HttpBody;
import io.fairlead.server.api.http.Warnings;
import io.fairlead.server.api.http.WebException;
import io.fairlead.server.limits.MemoryBudget;
import io.fairlead.server.service.configcenter.CostlyWork;
import io.fairlead.server.service.configcenter.DocumentId;
import io.fairlead.server.service.configcenter.DocumentVersion;
import io.fairlead.server.service.secrets.CipherText;
import io.fairlead.server.service.secrets.KeyRing;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * All that a response body is made from. Callers share a body only if this is equal, and so only if they may read the
 * same versions.
 *
 * @param query the request
 * @param further the documents that were read in addition to those that the query names
 * @param versions the published documents that the caller may read
 * @param forbidden the documents that the caller may not read
 * @param keys the keys for encrypted values
 */
record Rendering(
        SpringQuery query,
        Set<DocumentId> further,
        Map<DocumentId, DocumentVersion> versions,
        Set<DocumentId> forbidden,
        KeyRing keys) {

    /** Reports that imports or included profiles lead to documents that were not read. */
    static final class Incomplete extends RuntimeException {
        private static final long serialVersionUID = 1;

        final transient Set<DocumentId> unread;

        private Incomplete(Set<DocumentId> unread) {
            super(null, null, false, false);
            this.unread = unread;
        }
    }

    static long heapBytes(Set<DocumentId> ids) {
        return ids.stream().mapToLong(id -> 96 + 2L * id.name().length()).sum();
    }

    /** The heap that this keeps. Aliases can make a short document costly, so one with an anchor counts as long. */
    long cost() {
        return query.heapBytes()
                + heapBytes(further)
                + heapBytes(forbidden)
                + versions.values().stream()
                        .mapToLong(version -> version.heapBytes()
                                + (version.content().indexOf('&') < 0 ? 0 : CostlyWork.SMALL_INPUT_BYTES))
                        .sum();
    }

    /** The document that is the plain file, if there is one. */
    private Optional<DocumentId> plainFile() {
        return query.namespaces().stream()
                .flatMap(namespace -> query.fileVariants().stream().map(name -> SpringQuery.id(namespace, name)))
                .filter(versions::containsKey)
                .findFirst();
    }

    /** @throws Incomplete if more documents are needed */
    HttpBody render(MemoryBudget memory, Warnings warnings) {
        try (ExpansionMeter meter = new ExpansionMeter(memory)) {
            return switch (query.form()) {
                case SOURCES -> ConfigFileRenderer.toJson(sources(meter, warnings), memory);
                case MERGED_FILE ->
                    ConfigFileRenderer.render(
                            sources(meter, warnings), query.detail(), query.resolvesPlaceholders(), memory, warnings);
                case PLAIN_FILE -> HttpBody.of(plainText(meter, warnings).getBytes(StandardCharsets.UTF_8));
            };
        }
    }

    private String plainText(ExpansionMeter meter, Warnings warnings) {
        String text = plainFile()
                .map(versions::get)
                .orElseThrow(() -> query.namespaces().stream()
                                .anyMatch(namespace -> forbidden.contains(SpringQuery.id(namespace, query.detail())))
                        ? new WebException(403, "permission denied: no read permission on " + query.detail())
                        : new WebException(404, "document not found: " + query.detail()))
                .content();
        return query.resolvesPlaceholders() && text.contains("${")
                ? ConfigFileRenderer.placeholders(sources(meter, warnings), meter, cycle -> {
                            throw new WebException(400, cycle);
                        })
                        .apply(text)
                : text;
    }

    /** A document that was not read counts as missing at first, so that one attempt finds as many as possible. */
    private List<PropertySource> sources(ExpansionMeter meter, Warnings warnings) {
        Set<String> named = new HashSet<>(query.documents());
        Set<DocumentId> unread = new LinkedHashSet<>();
        List<String> deniedImports = new ArrayList<>();
        List<PropertySource> sources = new ArrayList<>();
        try {
            for (String namespace : query.namespaces()) {
                SourceLoader.Documents documents = file -> {
                    DocumentId id = SpringQuery.id(namespace, file.name());
                    if (!named.contains(file.name()) && !further.contains(id) && unread.add(id)) {
                        SpringLimits.DOCUMENTS.check((long) further.size() + unread.size());
                    }
                    if (file.isRequired() && forbidden.contains(id)) {
                        deniedImports.add(file.name());
                    }
                    return versions.get(id);
                };
                new SourceLoader(query.environment(), namespace, documents, meter, warnings)
                        .load((name, source) -> sources.add(decrypt(SpringQuery.id(namespace, name), source)));
            }
        } catch (WebException e) {
            if (unread.isEmpty()) {
                throw e;
            }
        }
        if (!unread.isEmpty()) {
            throw new Incomplete(unread);
        }
        if (!deniedImports.isEmpty()) {
            throw new WebException(
                    403,
                    "permission denied: no read permission on " + deniedImports.get(0)
                            + ", which spring.config.import names");
        }
        return sources;
    }

    /** Like Config Server, this moves a decrypted property to the end, and renames one that it cannot decrypt. */
    private PropertySource decrypt(DocumentId id, PropertySource properties) {
        Map<String, Object> source = properties.source();
        for (String name : keys.hasKeyFor(id) ? List.copyOf(source.keySet()) : List.<String>of()) {
            if (source.get(name) instanceof String value && value.startsWith(CipherText.MARKER)) {
                source.remove(name);
                keys.decrypt(id, value)
                        .ifPresentOrElse(text -> source.put(name, text), () -> source.put("invalid." + name, "<n/a>"));
            }
        }
        return properties;
    }
}
