package io.fairlead.server.adapter.rest;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fairlead.server.service.configcenter.ChangeResult;
import io.fairlead.server.service.configcenter.Document;
import io.fairlead.server.service.configcenter.DocumentDetails;
import io.fairlead.server.service.configcenter.DocumentId;
import io.fairlead.server.service.configcenter.DocumentMerger;
import io.fairlead.server.service.configcenter.DocumentSnapshot;
import io.fairlead.server.service.configcenter.DocumentVersion;
import io.fairlead.server.service.configcenter.GrayRule;
import java.time.Instant;
import java.util.List;
import java.util.Locale;

/** Converts documents and versions to JSON, without their content. */
final class ConfigJson {
    private ConfigJson() {}

    /** Reads the fields that name a document in a request. */
    static DocumentId documentId(ObjectNode json) {
        return new DocumentId(
                RegistryJson.field(json, "namespace", DocumentId.DEFAULT_NAMESPACE),
                RegistryJson.field(json, "group", DocumentId.DEFAULT_GROUP),
                RegistryJson.field(json, "name", ""));
    }

    static ObjectNode of(DocumentId id) {
        return RegistryJson.object()
                .put("namespace", id.namespace())
                .put("group", id.group())
                .put("document", id.name());
    }

    static ObjectNode of(DocumentSnapshot snapshot) {
        ObjectNode json = of(snapshot.id()).put("revision", snapshot.revision());
        Document document = snapshot.document();
        if (document == null) {
            return json.put("deleted", true);
        }
        json.setAll(of(document.current()));
        document.grayRelease().ifPresent(gray -> json.set("gray", of(gray)));
        return json;
    }

    static ObjectNode of(ChangeResult changed) {
        ObjectNode json = of(changed.id()).put("revision", changed.revision());
        json.setAll(of(changed.version()));
        DocumentVersion gray = changed.gray();
        if (gray != null && gray.number() != changed.version().number()) {
            json.set("gray", of(gray));
            json.put(
                    "warning",
                    "the canary (gray) release stays active: its clients keep version " + gray.number()
                            + " until you withdraw or promote it");
        }
        return json;
    }

    static ObjectNode of(DocumentVersion version) {
        ObjectNode json = RegistryJson.object()
                .put("version", version.number())
                .put("action", version.action().name().toLowerCase(Locale.ROOT))
                .put("type", version.type().label())
                .put("time", Instant.ofEpochMilli(version.time()).toString())
                .put("user", version.author().user())
                .put("address", version.author().address())
                .put("comment", version.author().comment());
        if (version.hasContent()) {
            json.put("md5", version.md5());
        }
        for (String field : List.of(DocumentDetails.DESCRIPTION, DocumentDetails.APPLICATION)) {
            if (!version.details().get(field).isEmpty()) {
                json.put(field, version.details().get(field));
            }
        }
        if (!version.details().tags().isEmpty()) {
            json.set(DocumentDetails.TAGS, array(version.details().tags()));
        }
        if (version.base() > 0) {
            json.put("base", version.base());
        }
        GrayRule rule = version.rule();
        if (rule != null) {
            json.set("labels", array(rule.labels()));
            json.set("addresses", array(rule.addresses()));
            json.put("percent", rule.percent());
        }
        return json;
    }

    static ObjectNode of(DocumentMerger.Result merged) {
        Document document = merged.document();
        ObjectNode json = RegistryJson.object()
                .put("content", merged.draft().content())
                .put("type", merged.draft().type().label())
                .put("clean", merged.isClean())
                .put("conflicts", merged.conflicts())
                .put("version", merged.version())
                .put("canaryVersion", merged.canaryVersion())
                .put("from", merged.from())
                .put("published", document == null ? "" : document.current().content());
        return merged.isClean() ? json : json.put("problem", merged.problem());
    }

    static ArrayNode array(List<String> texts) {
        ArrayNode array = RegistryJson.array();
        texts.forEach(array::add);
        return array;
    }
}
