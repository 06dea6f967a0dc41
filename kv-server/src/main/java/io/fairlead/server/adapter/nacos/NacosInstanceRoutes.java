package io.fairlead.server.adapter.nacos;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fairlead.kv.KeyRange;
import io.fairlead.kv.auth.Need;
import io.fairlead.server.api.http.WebException;
import io.fairlead.server.api.http.WebResponse;
import io.fairlead.server.replica.Replica.Freshness;
import io.fairlead.server.service.registry.Instance;
import io.fairlead.server.service.registry.InstanceKey;
import io.fairlead.server.service.registry.InstanceStatus;
import io.fairlead.server.service.registry.RegisteredInstance;
import io.fairlead.server.service.registry.Registry;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Nacos HTTP routes for instances, both ephemeral (kept alive by heartbeats) and persistent. */
record NacosInstanceRoutes(Registry registry, NacosCatalog catalog, UdpPushService pushes, NacosAccess access) {
    private static final int CODE_OK = 10200;
    private static final int CODE_NOT_FOUND = 20404;
    private static final int CODE_NOT_FOUND_V3 = 21003;

    void addTo(NacosHttpApi api) {
        String[] instance = {"/v1/ns/instance", "/v2/ns/instance"};
        api.addResultRoutes("POST", this::register, instance)
                .addResultRoutes("DELETE", this::deregister, instance)
                .addResultRoutes("PUT", this::update, instance)
                .addResultRoutes("PATCH", this::update, instance)
                .addResultRoutes("GET", this::get, instance)
                .addResultRoutes("PUT", this::update, "/v1/ns/health/instance", "/v2/ns/health/instance")
                .addResultRoutes("PUT", this::heartbeat, "/v1/ns/instance/beat")
                .addResultRoutes("GET", this::list, "/v1/ns/instance/list", "/v2/ns/instance/list")
                .add("POST", "/v3/client/ns/instance", this::registerOrHeartbeat)
                .addResultRoutes("DELETE", this::deregister, "/v3/client/ns/instance")
                .addResultRoutes(
                        "GET",
                        request -> list(request).thenApply(info -> info.path("hosts")),
                        "/v3/client/ns/instance/list");
    }

    /** Builds an instance from the request parameters, with {@code known} supplying the defaults. */
    private static Instance parseInstance(NacosHttpRequest request, ObjectNode known) {
        if (!request.longParam("metadata").isEmpty()) {
            known.set("metadata", request.objectParam("metadata"));
        }
        return parseShortParams(request, known);
    }

    /** The instance that a request names. It lacks the metadata, which is parsed only for a caller with permission. */
    private static Instance parseAddress(NacosHttpRequest request) {
        return parseShortParams(request, NacosHttpApi.object());
    }

    private CompletionStage<?> requireWrite(NacosHttpRequest request, InstanceKey key) {
        return access.require(request.caller(), Need.writing(KeyRange.of(key.storeKeyBytes())));
    }

    private CompletionStage<Instance> parseIfWritable(NacosHttpRequest request, InstanceKey key) {
        return requireWrite(request, key)
                .thenCompose(allowed -> NacosAccess.parse(
                        request.longParam("metadata").length(), () -> parseInstance(request, NacosHttpApi.object())));
    }

    private static Instance parseShortParams(NacosHttpRequest request, ObjectNode known) {
        for (String name : List.of("ip", "port")) {
            if (!known.has(name)) {
                known.put(name, request.requiredParam(name));
            }
        }
        known.put("port", request.form().number("port", known.path("port").asInt(), 0, 65535));
        Map.of(
                        "clusterName",
                        request.param("clusterName", "cluster"),
                        "enabled",
                        request.param("enabled", "enable").toLowerCase(Locale.ROOT),
                        "healthy",
                        request.param("healthy").toLowerCase(Locale.ROOT))
                .forEach((name, value) -> {
                    if (!value.isEmpty()) {
                        known.put(name, value);
                    }
                });
        if (!request.param("weight").isEmpty()) {
            known.put("weight", request.doubleParam("weight"));
        }
        return NacosInstanceMapper.fromJson(request.service(), known);
    }

    private CompletionStage<String> register(NacosHttpRequest request) {
        return parseIfWritable(request, parseAddress(request).key())
                .thenCompose(instance -> request.param("ephemeral").equalsIgnoreCase("false")
                        ? new ClusterHealthCheckers(catalog).register(request.caller(), instance)
                        : registry.register(request.caller(), NacosInstanceMapper.withHeartbeatTtl(instance)))
                .thenApply(any -> "ok");
    }

    private CompletionStage<WebResponse> registerOrHeartbeat(NacosHttpRequest request) {
        CompletionStage<Boolean> done = request.booleanParam("heartBeat")
                ? registry.renew(request.caller(), parseAddress(request).key())
                : register(request).thenApply(any -> true);
        return done.thenApply(exists -> NacosHttpApi.jsonResponse(
                exists
                        ? NacosHttpApi.envelope(0, "success", "ok")
                        : NacosHttpApi.envelope(CODE_NOT_FOUND_V3, "instance not found", null)));
    }

    /** Finds an instance by its address, whichever protocol registered it. */
    private CompletionStage<Optional<RegisteredInstance>> find(NacosHttpRequest request, Freshness freshness) {
        Instance wanted = parseAddress(request);
        return registry.snapshot(request.caller(), request.service().range(), freshness)
                .thenCompose(snapshot -> {
                    RegisteredInstance exact = snapshot.find(wanted.key());
                    Collection<RegisteredInstance> all =
                            snapshot.instances(request.service().key());
                    return exact != null
                            ? completedFuture(Optional.of(exact))
                            : NacosCatalog.scan(
                                    all.size(),
                                    () -> all.stream()
                                            .filter(one -> NacosInstanceMapper.hasSameAddress(one.instance(), wanted))
                                            .findFirst());
                });
    }

    private CompletionStage<RegisteredInstance> findOrThrow(NacosHttpRequest request, Freshness freshness) {
        return find(request, freshness)
                .thenApply(found -> found.orElseThrow(() -> new WebException(404, "no matched ip found!")));
    }

    private CompletionStage<String> deregister(NacosHttpRequest request) {
        return access.requireAnyWrite(request.caller(), request.service())
                .thenCompose(allowed -> find(request, Freshness.LINEARIZABLE))
                .thenCompose(found -> found.isEmpty()
                        ? completedFuture(false)
                        : registry.disconnect(
                                request.caller(),
                                found.get().instance().key(),
                                "deregistered by its client",
                                any -> true))
                .thenApply(any -> "ok");
    }

    private CompletionStage<String> update(NacosHttpRequest request) {
        return access.requireAnyWrite(request.caller(), request.service())
                .thenCompose(allowed -> findOrThrow(request, Freshness.LINEARIZABLE))
                .thenCompose(found -> parseIfWritable(request, found.instance().key())
                        .thenCompose(requested -> registry.change(
                                request.caller(),
                                found.instance().key(),
                                "updated through the Nacos API",
                                old -> applyUpdate(old, requested, request))))
                .thenApply(changed -> {
                    if (changed == null) {
                        throw new WebException(404, "no matched ip found!");
                    }
                    return "ok";
                });
    }

    /**
     * As in Nacos 2, weight, metadata and {@code enabled} override what the client reports; health is set on the
     * instance itself.
     */
    private static Instance applyUpdate(Instance old, Instance requested, NacosHttpRequest request) {
        Instance updated = old;
        InstanceStatus reportedStatus = old.withoutOverrides().status();
        if (!request.param("healthy").isEmpty() && reportedStatus != InstanceStatus.OUT_OF_SERVICE) {
            updated = updated.toBuilder()
                    .status(request.booleanParam("healthy") ? InstanceStatus.UP : InstanceStatus.DOWN)
                    .build();
        }
        if (!request.param("enabled", "enable").isEmpty()) {
            InstanceStatus enabled = reportedStatus == InstanceStatus.OUT_OF_SERVICE ? InstanceStatus.UP : null;
            updated = requested.status() == InstanceStatus.OUT_OF_SERVICE
                    ? updated.withOverrides(set -> set.withStatus(InstanceStatus.OUT_OF_SERVICE))
                    : updated.undrained().withOverrides(set -> set.withStatus(enabled));
        }
        if (!request.param("weight").isEmpty()) {
            updated = updated.withOverrides(set -> set.withWeight(requested.weight()));
        }
        return request.longParam("metadata").isEmpty()
                ? updated
                : updated.withOverrides(set -> set.withMetadata(requested.metadata()));
    }

    private CompletionStage<ObjectNode> get(NacosHttpRequest request) {
        return findOrThrow(request, Freshness.LOCAL)
                .thenApply(found -> NacosInstanceMapper.toJson(found, request.service())
                        .put("service", request.service().groupedName()));
    }

    /** The first heartbeat carries the full instance, and re-registers it if it has expired. */
    private CompletionStage<ObjectNode> heartbeat(NacosHttpRequest request) {
        // Only the beat names the instance, but the response needs this permission.
        return access.require(request.caller(), Need.reading(request.service().range()))
                .thenCompose(allowed ->
                        NacosAccess.parse(request.longParam("beat").length(), () -> request.objectParam("beat")))
                .thenCompose(beat -> heartbeat(request, beat));
    }

    private CompletionStage<ObjectNode> heartbeat(NacosHttpRequest request, ObjectNode beat) {
        boolean hasFullInstance = !beat.isEmpty();
        Instance instance = parseInstance(
                request, beat.put("clusterName", beat.path("cluster").asText("")));
        return registry.renew(request.caller(), instance.key())
                .thenCompose(exists -> exists || !hasFullInstance
                        ? completedFuture(exists)
                        : registry.register(
                                        request.caller(),
                                        instance.key(),
                                        found -> found == null
                                                ? NacosInstanceMapper.withHeartbeatTtl(instance)
                                                : found.withTimedOut(false))
                                .thenApply(any -> true))
                .thenCompose(exists -> registry.snapshot(
                                request.caller(), request.service().range(), Freshness.LOCAL)
                        .thenApply(snapshot -> {
                            RegisteredInstance known = snapshot.find(instance.key());
                            return NacosHttpApi.object()
                                    .put(
                                            "clientBeatInterval",
                                            NacosInstanceMapper.heartbeatIntervalMillis(
                                                    known == null ? instance : known.instance()))
                                    .put("code", exists ? CODE_OK : CODE_NOT_FOUND)
                                    .put("lightBeatEnabled", true);
                        }));
    }

    private CompletionStage<ObjectNode> list(NacosHttpRequest request) {
        ServiceQuery lookup = new ServiceQuery(
                request.service(), request.param("clusters", "clusterName"), request.booleanParam("healthyOnly"), true);
        int port = (int) request.form().number("udpPort", 0, -1, 65535);
        return catalog.find(request.caller(), lookup).thenApply(info -> {
            if (port > 0) {
                pushes.recordQuery(
                        request.caller(), lookup, request.reader().client().address(), port);
            }
            return info;
        });
    }
}
