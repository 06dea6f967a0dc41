package io.fairlead.server.adapter.nacos;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fairlead.kv.auth.Need;
import io.fairlead.server.adapter.nacos.NacosClientRoutes.Clients;
import io.fairlead.server.api.http.WebException;
import io.fairlead.server.limits.WorkerPools;
import io.fairlead.server.logging.LogLevel;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.replica.Replica.Freshness;
import io.fairlead.server.service.registry.ServiceKey;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;

/** Nacos HTTP routes for the state of the naming module: its counts, switches and log levels. */
record NacosOperatorRoutes(Replica replica, NacosClientRoutes clients) {
    /** The packages that do the work of Nacos' logs. */
    private static final Map<String, String> LOGS = Map.of(
            "naming-server", "io.fairlead.server.adapter.nacos",
            "naming-push", "io.fairlead.server.adapter.nacos",
            "naming-event", "io.fairlead.server.service.registry",
            "naming-rt", "io.fairlead.server.service.healthcheck",
            "naming-raft", "io.fairlead.raft");

    void addTo(NacosHttpApi api) {
        // Clients ask for the status before they log in.
        api.forEverybody()
                .addResultRoutes(
                        "GET",
                        request -> wantsCounts(request)
                                ? api.authenticate(request).thenCompose(this::metrics)
                                : metrics(request),
                        "/v1/ns/operator/metrics");
        api.addResultRoutes("GET", this::metrics, "/v1/ns/ops/metrics")
                .addResultRoutes("GET", this::greet, "/v1/ns/health/server")
                .addResultRoutes(
                        "PUT", this::setLogLevel, "/v1/ns/operator/log", "/v1/ns/ops/log", "/v3/admin/ns/ops/log");
        for (String path :
                List.of("/v1/ns/operator", "/v1/ns/ops", "/v2/ns/operator", "/v2/ns/ops", "/v3/admin/ns/ops")) {
            api.addResultRoutes("GET", request -> completedFuture(switches()), path + "/switches")
                    .addResultRoutes("PUT", NacosOperatorRoutes::setSwitch, path + "/switches");
            if (!path.startsWith("/v1/")) {
                api.addResultRoutes("GET", this::metrics, path + "/metrics");
            }
        }
    }

    private static boolean wantsCounts(NacosHttpRequest request) {
        return !NamingParams.flag(request, "onlyStatus").orElse(true);
    }

    private CompletionStage<ObjectNode> metrics(NacosHttpRequest request) {
        ObjectNode json = NacosServerRoutes.unreadyReason(replica)
                .map(problem -> NacosHttpApi.object().put("status", "DOWN").put("reason", problem))
                .orElseGet(() -> NacosHttpApi.object().put("status", "UP"));
        return wantsCounts(request)
                ? clients.visible(request.caller(), Freshness.LOCAL)
                        .thenApplyAsync(all -> addCounts(json, all), WorkerPools.RENDER)
                : completedFuture(json);
    }

    private static ObjectNode addCounts(ObjectNode json, Clients all) {
        Set<String> ids = all.ids();
        return json.put("serviceCount", serviceCount(all))
                .put("instanceCount", all.instances().size())
                .put("subscribeCount", all.subscriptions().size())
                .put("clientCount", ids.size())
                .put(
                        "connectionBasedClientCount",
                        ids.stream().filter(ClientIdentity::isConnection).count())
                .put(
                        "ephemeralIpPortClientCount",
                        ids.stream().filter(id -> id.endsWith("#true")).count())
                .put(
                        "persistentIpPortClientCount",
                        ids.stream().filter(id -> id.endsWith("#false")).count())
                .put("responsibleClientCount", all.connections().size());
    }

    private static long serviceCount(Clients all) {
        return all.instances().stream()
                .map(one -> ServiceKey.of(one.instance().key()))
                .distinct()
                .count();
    }

    private CompletionStage<ObjectNode> greet(NacosHttpRequest request) {
        return clients.visible(request.caller(), Freshness.LINEARIZABLE)
                .thenApplyAsync(
                        all -> NacosHttpApi.object()
                                .put(
                                        "msg",
                                        "Hello! I am Nacos-Naming and healthy! total services: " + serviceCount(all)),
                        WorkerPools.RENDER);
    }

    /** The switches of Nacos that have a meaning here, with the values that describe this server. */
    private static ObjectNode switches() {
        return NacosHttpApi.object()
                .put("defaultPushCacheMillis", ServiceQuery.PUSH_CACHE_MILLIS)
                .put("defaultCacheMillis", ServiceQuery.POLL_CACHE_MILLIS)
                .put("clientBeatInterval", NacosInstanceMapper.DEFAULT_BEAT_MILLIS)
                .put("checkTimes", ClusterSettings.FAILURES)
                .put("healthCheckEnabled", true)
                .put("pushEnabled", true)
                .put("lightBeatEnabled", true)
                .put("defaultInstanceEphemeral", true)
                .put("distroEnabled", false)
                .put("disableAddIP", false)
                .put("sendBeatOnly", false)
                .putNull("overriddenServerStatus");
    }

    private static CompletionStage<String> setSwitch(NacosHttpRequest request) {
        String entry = request.requiredParam("entry");
        String value = request.requiredParam("value");
        JsonNode present = switches().get(entry);
        if (present == null || !present.asText().equals(value)) {
            throw NacosError.UNSUPPORTED.failure("changing the switch '" + entry + "' is not supported");
        }
        return completedFuture("ok");
    }

    private CompletionStage<String> setLogLevel(NacosHttpRequest request) {
        return replica.require(request.caller(), Need.ROOT).thenApply(allowed -> {
            String name = request.requiredParam("logName");
            String logger = LOGS.get(name);
            if (logger == null) {
                throw new WebException(
                        400, "the logName '" + name + "' is not supported; use one of " + new TreeSet<>(LOGS.keySet()));
            }
            if (!LogLevel.set(logger, request.requiredParam("logLevel"))) {
                throw new WebException(400, "Param 'logLevel' must be one of " + LogLevel.names());
            }
            return "ok";
        });
    }
}
