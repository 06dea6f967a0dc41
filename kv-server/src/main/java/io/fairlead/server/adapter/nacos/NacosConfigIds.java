package io.fairlead.server.adapter.nacos;

import io.fairlead.server.replica.Caller;
import io.fairlead.server.service.configcenter.ConfigCenter;
import io.fairlead.server.service.configcenter.ConfigException;
import io.fairlead.server.service.configcenter.DocumentId;
import io.fairlead.server.service.configcenter.DocumentScanner;
import io.fairlead.server.service.configcenter.DocumentScope;
import io.fairlead.server.service.configcenter.DocumentSummary;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The numbers by which Nacos' API selects documents for an export, a clone or a deletion. Nacos uses the keys of its
 * database. Here a number is derived from the names, so it needs no storage and is the same on every member.
 */
final class NacosConfigIds {
    private NacosConfigIds() {}

    /** Has 53 bits, which JavaScript can hold in a number. */
    static long of(DocumentId id) {
        UUID digest = UUID.nameUUIDFromBytes(DocumentScope.of(id).range().from());
        return digest.getLeastSignificantBits() & ((1L << 53) - 1);
    }

    /** Parses the parameter {@code ids}, which may be repeated or separated by commas. */
    static Set<Long> parse(NacosHttpRequest request) {
        return request.form().all().stream()
                .filter(field -> field.getKey().equals("ids"))
                .flatMap(field -> Stream.of(field.getValue().split(",", -1)))
                .filter(text -> !text.isBlank())
                .map(text -> parse("ids", text))
                .collect(Collectors.toSet());
    }

    static long parse(String field, String text) {
        try {
            return Long.parseLong(text.strip());
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException(field + " must be the id that a search returns, not '" + text + "'", e);
        }
    }

    /** Finds the readable documents with these numbers, in all namespaces. Unknown numbers are left out, as in Nacos. */
    static CompletionStage<List<DocumentSummary>> find(
            ConfigCenter center, DocumentScanner scanner, Caller caller, Set<Long> ids) {
        return center.namespaces(caller)
                .thenCompose(namespaces -> scanner.list(
                        caller, namespaces.stream().map(DocumentScope::of).toList(), id -> ids.contains(of(id))))
                .thenApply(found -> {
                    if (found.stream().map(one -> of(one.id())).distinct().count() < found.size()) {
                        throw ConfigException.conflict("two documents have the same id; select them by name");
                    }
                    return found;
                });
    }
}
