package io.fairlead.server.adapter.rest;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fairlead.server.common.Json;
import io.fairlead.server.service.configcenter.Author;
import io.fairlead.server.service.configcenter.ChangeFeed;
import io.fairlead.server.service.configcenter.DocumentId;
import io.fairlead.server.service.configcenter.DocumentVersion;
import io.fairlead.server.service.registry.Instance;
import io.fairlead.server.service.registry.RegistryEvent;
import java.util.List;
import java.util.Locale;

/** A change of an instance or of a document. Only the former has an {@code instance}, and only the latter a {@code version}. */
record HistoryRow(
        long revision,
        long atMillis,
        String kind,
        String namespace,
        String group,
        String name,
        String instance,
        long version,
        String why,
        String by) {
    static final List<String> KINDS =
            List.of("registered", "changed", "left", "published", "gray", "withdrawn", "deleted");

    static String typeOf(String kind) {
        return KINDS.indexOf(kind) < KINDS.indexOf("published") ? "instance" : "document";
    }

    static HistoryRow of(RegistryEvent event) {
        Instance one = event.instance().instance();
        return new HistoryRow(
                event.revision(),
                event.atMillis(),
                event.kind().name().toLowerCase(Locale.ROOT),
                one.namespace(),
                one.group(),
                one.service(),
                one.id(),
                0,
                event.reason(),
                one.change().by());
    }

    static HistoryRow of(ChangeFeed.Change change) {
        DocumentId id = change.id();
        DocumentVersion version = change.version();
        Author author = version.author();
        return new HistoryRow(
                change.revision(),
                version.time(),
                version.action().name().toLowerCase(Locale.ROOT),
                id.namespace(),
                id.group(),
                id.name(),
                "",
                version.number(),
                author.comment(),
                author.user().isEmpty() ? author.address() : author.user() + " at " + author.address());
    }

    boolean matches(ListQuery query) {
        return query.matches(namespace, group, name, version > 0 ? "version " + version : instance, why, by);
    }

    ObjectNode toJson() {
        ObjectNode json = Json.MAPPER.valueToTree(this);
        return json.put("type", typeOf(kind)).without(version > 0 ? "instance" : "version");
    }
}
