package io.fairlead.server.adapter.nacos;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fairlead.kv.auth.Need;
import io.fairlead.server.adapter.shared.JsonStream;
import io.fairlead.server.api.http.WebException;
import io.fairlead.server.limits.RequestJson;
import io.fairlead.server.limits.WorkerPools;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.service.registry.Overrides;
import io.fairlead.server.service.registry.RegisteredInstance;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Predicate;

/** Nacos HTTP routes that set or remove metadata overrides of several instances. */
record NacosMetadataRoutes(NacosCatalog catalog, Replica replica) {
    private record Batch(Map<String, String> metadata, Predicate<RegisteredInstance> targets) {}

    void addTo(NacosHttpApi api) {
        String[] paths = {
            "/v1/ns/instance/metadata/batch", "/v2/ns/instance/metadata/batch", "/v3/admin/ns/instance/metadata/batch"
        };
        api.addResultRoutes("PUT", request -> run(request, NacosMetadataRoutes::add), paths)
                .addResultRoutes("DELETE", request -> run(request, this::remove), paths);
    }

    private static Overrides add(Overrides set, Map<String, String> metadata) {
        return set.mergeMetadata(metadata, Set.of());
    }

    /** As in Nacos 2, what the instance reports stays. Below feature level 2 that is not stored separately. */
    private Overrides remove(Overrides set, Map<String, String> metadata) {
        if (!catalog.registry().separatesOverrides()) {
            return set.mergeMetadata(Map.of(), metadata.keySet());
        }
        Map<String, String> kept = new HashMap<>(set.metadata());
        kept.keySet().removeAll(metadata.keySet());
        return set.withMetadata(kept).mergeMetadata(Map.of(), set.removedMetadata());
    }

    private CompletionStage<ObjectNode> run(
            NacosHttpRequest request, BiFunction<Overrides, Map<String, String>, Overrides> change) {
        NacosServiceName service = request.service();
        int length = request.longParam("metadata").length()
                + request.longParam("instances").length();
        return replica.require(request.caller(), Need.writing(service.range()))
                .thenCompose(allowed -> WorkerPools.parse(length, () -> parse(request)))
                .thenCompose(batch -> catalog.changeEach(
                        request.caller(),
                        service,
                        batch.targets,
                        "metadata updated through the Nacos API",
                        NacosInstanceMapper.shortLived(
                                replica, old -> old.withOverrides(set -> change.apply(set, batch.metadata)))))
                .thenApply(changed -> NacosHttpApi.object()
                        .putPOJO(
                                "updated",
                                JsonStream.lazy(
                                        changed,
                                        one -> NacosInstanceMapper.address(one.instance()) + ":unknown:"
                                                + NacosInstanceMapper.cluster(one.instance()) + ":" + typeOf(one))));
    }

    private static String typeOf(RegisteredInstance instance) {
        return instance.lease() == 0 ? "persist" : "ephemeral";
    }

    private static Batch parse(NacosHttpRequest request) {
        if (request.longParam("metadata").isEmpty()) {
            request.requiredParam("metadata");
        }
        Set<String> listed = parseInstances(request);
        String type = request.param("consistencyType");
        if (!List.of("", "ephemeral", "persist").contains(type)) {
            throw new WebException(400, "Param 'consistencyType' must be ephemeral or persist, not " + type);
        }
        return new Batch(
                NamingParams.metadata(request),
                one -> listed.isEmpty()
                        ? type.isEmpty() || type.equals(typeOf(one))
                        : NacosInstanceMapper.hasId(one.instance(), listed::contains));
    }

    /** Nacos takes an invalid list to mean all instances, which the caller hardly wants. */
    private static Set<String> parseInstances(NacosHttpRequest request) {
        String text = request.longParam("instances");
        NacosLimits.METADATA.check(text.length());
        Set<String> ids = new HashSet<>();
        try {
            JsonNode list = RequestJson.parse((text.isEmpty() ? "[]" : text).getBytes(UTF_8));
            if (!list.isArray()) {
                throw new WebException(400, "Param 'instances' must be a JSON list of objects with ip and port");
            }
            list.forEach(one ->
                    ids.add(NacosInstanceMapper.fromJson(request.service(), one).id()));
        } catch (IOException e) {
            throw new WebException(400, "Param 'instances' is not valid JSON");
        }
        return ids;
    }
}
