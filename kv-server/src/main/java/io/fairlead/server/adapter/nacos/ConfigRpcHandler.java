package io.fairlead.server.adapter.nacos;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fairlead.kv.KeyRange;
import io.fairlead.server.limits.LimitExceededException;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.replica.ReplicaException;
import io.fairlead.server.service.configcenter.DocumentVersion;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/** Handles Nacos configuration requests over gRPC. */
record ConfigRpcHandler(Replica replica, NacosConfigService documents, ConfigListenerRegistry listeners) {
    private static final int CONFIG_NOT_FOUND = 300;

    /**
     * Identifies a listener on its connection.
     *
     * @param isDenied whether it only waits for the permission. It then watches nothing, and does not count toward the
     *     limits of a document that belongs to others.
     */
    private record Subject(ClientOwner owner, DataId document, boolean isDenied) {
        long bytes() {
            return document.listenerBytes();
        }
    }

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
                .put("contentType", version.declaredType())
                .put("md5", version.md5())
                .put("lastModified", version.time())
                .put("encryptedDataKey", "")
                .put("beta", reader.isBeta(version));
        return reader.hasTagOf(version) ? response.with("tag", reader.tag()) : response;
    }

    CompletionStage<NacosMessage> publish(NacosGrpcRequest request) {
        JsonNode additions = request.json().path("additionMap");
        NacosConfigService.rejectUnsupported(name -> additions.path(name).asText(""));
        NacosConfigService.Publication publication = new NacosConfigService.Publication(
                request.json().path("content").asText(""),
                additions.path("type").asText(""),
                request.text("casMd5"),
                additions.path("betaIps").asText(""),
                NacosLimits.checkField(additions.path("tag").asText("")),
                NacosConfigService.details(name -> additions.path(name).textValue()));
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
        ClientOwner owner = connection.ownerOf(replica, request.caller());
        if (!request.json().path("listen").asBoolean(true)) {
            subjects(owner, digests.keySet(), false).forEach(connection::unsubscribe);
            subjects(owner, digests.keySet(), true).forEach(connection::unsubscribe);
            return completedFuture(response);
        }
        return listeners.compare(request.reader(), digests).thenApply(comparison -> {
            try {
                subscribe(
                        connection, owner, comparison, request.reader().client().address(), digests);
            } catch (ReplicaException | LimitExceededException e) {
                // A client repeats refused listeners in every request, which must not hide the changes of the others.
                if (subjects(owner, comparison.changed(), false).stream().noneMatch(connection::isSubscribed)) {
                    throw e;
                }
            }
            comparison.changed().forEach(one -> writeDataId(one, changed.addObject()));
            return response;
        });
    }

    private static List<Subject> subjects(ClientOwner owner, Collection<DataId> documents, boolean isDenied) {
        return documents.stream().map(one -> new Subject(owner, one, isDenied)).toList();
    }

    private void subscribe(
            NacosConnection connection,
            ClientOwner owner,
            ConfigListenerRegistry.Comparison comparison,
            String address,
            Map<DataId, String> digests) {
        subjects(owner, comparison.denied(), false).forEach(connection::unsubscribe);
        subjects(owner, comparison.readable(), true).forEach(connection::unsubscribe);
        connection.subscribeAll(
                subjects(owner, comparison.readable(), false),
                Subject::bytes,
                one -> owner.countWatch(one.document.range()),
                one -> listeners.add(
                        ConfigListenerRegistry.Listening.of(one.document, address, digests),
                        comparison.revision(),
                        () -> pushChange(connection, one)));
        // The client believes that it listens. A notification makes it ask again when it has the permission.
        List<Subject> denied = subjects(owner, comparison.denied(), true);
        connection.subscribeAll(denied, Subject::bytes, one -> () -> {}, one -> () -> {});
        denied.forEach(one -> pushChange(connection, one));
    }

    private static void pushChange(NacosConnection connection, Subject changed) {
        Runnable resend = () -> pushChange(connection, changed);
        KeyRange range = changed.document.range();
        if (changed.isDenied ? changed.owner.rights().mayRead(range) : changed.owner.mayStillRead(range)) {
            NacosMessage push = NacosMessage.push("ConfigChangeNotifyRequest");
            writeDataId(changed.document, push.json());
            connection.push(changed, push, resend);
        } else {
            connection.withhold(changed, resend);
        }
    }

    private static void writeDataId(DataId one, ObjectNode json) {
        json.put("dataId", one.name()).put("group", one.group()).put("tenant", one.tenant());
    }
}
