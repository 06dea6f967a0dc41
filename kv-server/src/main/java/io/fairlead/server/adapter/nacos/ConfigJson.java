package io.fairlead.server.adapter.nacos;

import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fairlead.server.service.configcenter.DocumentDetails;
import io.fairlead.server.service.configcenter.DocumentId;
import io.fairlead.server.service.configcenter.DocumentVersion;
import io.fairlead.server.service.configcenter.GrayRule;
import java.time.Instant;
import java.util.Map;

/** Documents and their versions in the forms of Nacos' HTTP API. Version 3 renamed fields and writes times as numbers. */
record ConfigJson(boolean isV3) {
    static ConfigJson of(NacosHttpRequest request) {
        return new ConfigJson(request.version() == 3);
    }

    /** A published document in a list without content. */
    ObjectNode summary(DocumentId id, DocumentVersion version) {
        return common(id, version)
                .put("id", Long.toString(NacosConfigIds.of(id)))
                .put("desc", version.details().fields().get(DocumentDetails.DESCRIPTION))
                .put("configTags", version.details().fields().get(DocumentDetails.TAGS))
                .put(isV3 ? "modifyTime" : "lastModified", version.time());
    }

    /** A published document. Unlike an entry of the history, it is identified by its own number. */
    ObjectNode document(DocumentId id, DocumentVersion version) {
        if (isV3) {
            return summary(id, version).put("content", version.content()).put("encryptedDataKey", "");
        }
        Map<String, String> details = version.details().fields();
        ObjectNode json = entry(id, version).setAll(summary(id, version));
        return json.put("use", details.get("use"))
                .put("effect", details.get("effect"))
                .put("schema", details.get("schema"))
                .put("modifyTime", version.time());
    }

    /** Adds who published the first version, and when. */
    static ObjectNode withCreation(ObjectNode json, DocumentVersion first) {
        return json.put("createTime", first.time())
                .put("createUser", first.author().user())
                .put("createIp", first.author().address());
    }

    ObjectNode beta(DocumentId id, DocumentVersion version) {
        if (!isV3) {
            return entry(id, version);
        }
        ObjectNode rule = NacosHttpApi.object()
                .put("type", "beta")
                .put("version", "1.0.0")
                .put("expr", String.join(",", requireNonNull(version.rule()).addresses()))
                .put("priority", Integer.MAX_VALUE);
        return withCreation(document(id, version), version)
                .put("grayName", "beta")
                .put("grayRule", rule.toString());
    }

    /** An entry of the history. */
    ObjectNode entry(DocumentId id, DocumentVersion version) {
        GrayRule rule = version.rule();
        ObjectNode json = common(id, version)
                .put("id", Long.toString(version.number()))
                .put("content", version.content())
                .put("srcUser", version.author().user())
                .put("srcIp", version.author().address())
                .put("opType", !version.hasContent() ? "D" : version.number() == 1 ? "I" : "U")
                .put(
                        "publishType",
                        rule != null || version.action() == DocumentVersion.Action.WITHDRAWN ? "gray" : "formal");
        if (isV3) {
            return json.put("createTime", version.time()).put("modifyTime", version.time());
        }
        String time = Instant.ofEpochMilli(version.time()).toString();
        json.put("createdTime", time).put("lastModifiedTime", time);
        return rule == null ? json : json.put("betaIps", String.join(",", rule.addresses()));
    }

    private ObjectNode common(DocumentId id, DocumentVersion version) {
        return NacosHttpApi.object()
                .put("dataId", id.name())
                .put(isV3 ? "groupName" : "group", id.group())
                .put(isV3 ? "namespaceId" : "tenant", id.namespace())
                .put("md5", version.md5())
                .put("type", version.declaredType())
                .put("appName", version.details().get(DocumentDetails.APPLICATION));
    }
}
