package io.fairlead.server.adapter.springconfig;

import io.fairlead.server.service.configcenter.DocumentId;
import java.util.List;
import java.util.stream.Stream;

/**
 * Everything in a request that its response body depends on.
 *
 * @param environment the applications and profiles
 * @param namespaces highest precedence first
 * @param form what to respond with
 * @param detail the extension of a merged file, or the name of a plain one
 * @param resolvesPlaceholders whether the placeholders in a file are replaced
 */
record SpringQuery(
        SpringEnvironment environment,
        List<String> namespaces,
        Form form,
        String detail,
        boolean resolvesPlaceholders) {
    enum Form {
        SOURCES,
        MERGED_FILE,
        PLAIN_FILE
    }

    static DocumentId id(String namespace, String name) {
        return new DocumentId(namespace, DocumentId.DEFAULT_GROUP, name);
    }

    /** The documents that could be the plain file, highest precedence first. */
    List<String> fileVariants() {
        return form == Form.PLAIN_FILE ? environment.variantsOf(detail) : List.of();
    }

    /** The documents that are known before any is parsed. */
    List<String> documents() {
        return Stream.concat(environment.documents().stream(), fileVariants().stream())
                .toList();
    }

    long heapBytes() {
        return Stream.of(environment.applications(), environment.profiles(), namespaces, List.of(detail))
                .flatMap(List::stream)
                .mapToLong(name -> 56 + 2L * name.length())
                .sum();
    }
}
