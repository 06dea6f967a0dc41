package io.fairlead.server.adapter.nacos;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fairlead.server.service.configcenter.DocumentVersion;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/** Handles Nacos configuration requests over gRPC. */
record ConfigRpcHandler(NacosConfigService documents, ConfigListenerRegistry listeners) {
    private static final int CONFIG_NOT_FOUND = 300;

    private static DataId parseDataId(JsonNode json) {
        return new DataId(
                json.path("tenant").asText(""),
                json.path("group").asText(""),
                json.path("dataId").asText(""));
    }

    CompletionStage<NacosMessage> query(NacosGrpcRequest request) {
        NacosConfigClient reader = request.reader();
        return documents
                .read(
                        reader,
                        parseDataId(request.json()).id(),
                        !request.text("tag").isEmpty())
                .thenApply(found -> found.map(version -> queryResponse(reader, version))
                        .orElseGet(() -> NacosMessage.failure(
                                "ConfigQueryResponse", CONFIG_NOT_FOUND, "config data not exist")));
    }

    static NacosMessage queryResponse(NacosConfigClient reader, DocumentVersion version) {
        NacosMessage response = NacosMessage.success("ConfigQueryResponse");
        response.json()
                .put("content", version.content())
                .put("contentType", version.type().label())
                .put("md5", version.md5())
                .put("lastModified", version.time())
                .put("encryptedDataKey", "")
                .put("beta", reader.isBeta(version));
        return reader.hasTagOf(version) ? response.with("tag", reader.tag()) : response;
    }

    CompletionStage<NacosMessage> publish(NacosGrpcRequest request) {
        JsonNode additions = request.json().path("additionMap");
        NacosConfigService.rejectEncrypted(additions.path("encryptedDataKey").asText(""));
        NacosConfigService.Publication publication = new NacosConfigService.Publication(
                request.json().path("content").asText(""),
                additions.path("type").asText(""),
                request.text("casMd5"),
                additions.path("betaIps").asText(""),
                NacosLimits.checkField(additions.path("tag").asText("")));
        return documents
                .publish(request.caller(), parseDataId(request.json()).id(), publication)
                .thenApply(any -> NacosMessage.success("ConfigPublishResponse"));
    }

    CompletionStage<NacosMessage> remove(NacosGrpcRequest request) {
        return documents
                .remove(request.caller(), parseDataId(request.json()).id(), request.text("tag"))
                .thenApply(any -> NacosMessage.success("ConfigRemoveResponse"));
    }

    CompletionStage<NacosMessage> listen(NacosConnection connection, NacosGrpcRequest request) {
        Map<DataId, String> digests = new LinkedHashMap<>();
        JsonNode contexts = request.json().path("configListenContexts");
        ConfigListenerRegistry.checkCount(contexts.size());
        contexts.forEach(
                context -> digests.put(parseDataId(context), context.path("md5").asText("")));
        NacosMessage response = NacosMessage.success("ConfigChangeBatchListenResponse");
        ArrayNode changed = response.json().putArray("changedConfigs");
        if (!request.json().path("listen").asBoolean(true)) {
            digests.keySet().forEach(connection::unsubscribe);
            return completedFuture(response);
        }
        return listeners.compare(request.reader(), digests).thenApply(comparison -> {
            connection.subscribeAll(
                    digests.keySet(),
                    DataId::listenerBytes,
                    one -> listeners.add(one.id(), comparison.revision(), () -> pushChange(connection, one)));
            comparison.changed().forEach(one -> writeDataId(one, changed.addObject()));
            return response;
        });
    }

    private static void pushChange(NacosConnection connection, DataId changed) {
        NacosMessage push = NacosMessage.push("ConfigChangeNotifyRequest");
        writeDataId(changed, push.json());
        connection.push(changed, push, () -> pushChange(connection, changed));
    }

    private static void writeDataId(DataId one, ObjectNode json) {
        json.put("dataId", one.name()).put("group", one.group()).put("tenant", one.tenant());
    }
}
