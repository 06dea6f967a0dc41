package io.fairlead.server.adapter.nacos;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fairlead.kv.KeyRange;
import io.fairlead.kv.auth.Need;
import io.fairlead.server.api.http.WebException;
import io.fairlead.server.api.http.WebResponse;
import io.fairlead.server.limits.WorkerPools;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.replica.Replica.Freshness;
import io.fairlead.server.service.registry.Instance;
import io.fairlead.server.service.registry.InstanceKey;
import io.fairlead.server.service.registry.InstanceStatus;
import io.fairlead.server.service.registry.RegisteredInstance;
import io.fairlead.server.service.registry.Registry;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/** Nacos HTTP routes for instances, both ephemeral (kept alive by heartbeats) and persistent. */
record NacosInstanceRoutes(Registry registry, NacosCatalog catalog, UdpPushService pushes, Replica replica) {
    private static final int CODE_OK = 10200;
    private static final int CODE_NOT_FOUND = 20404;
    private static final int CODE_NOT_FOUND_V3 = 21003;
    private static final int MAX_WEIGHT = 10_000;

    void addTo(NacosHttpApi api) {
        String[] instance = {"/v1/ns/instance", "/v2/ns/instance", "/v3/admin/ns/instance"};
        api.addResultRoutes("POST", this::register, instance)
                .addResultRoutes("DELETE", this::deregister, instance)
                .addResultRoutes("PUT", this::update, instance)
                .addResultRoutes("PUT", this::update, "/v3/admin/ns/instance/partial", "/v3/console/ns/instance")
                .addResultRoutes("PATCH", this::update, "/v1/ns/instance", "/v2/ns/instance")
                .addResultRoutes("GET", this::get, instance)
                .addResultRoutes(
                        "PUT",
                        this::setHealth,
                        "/v1/ns/health",
                        "/v1/ns/health/instance",
                        "/v2/ns/health",
                        "/v2/ns/health/instance",
                        "/v3/admin/ns/health/instance")
                .addResultRoutes("PUT", this::heartbeat, "/v1/ns/instance/beat")
                // Unlike the other routes of version 2, this one has no envelope.
                .add(
                        "PUT",
                        "/v2/ns/instance/beat",
                        request -> heartbeat(request).thenApply(NacosHttpApi::jsonResponse))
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
            NamingParams.metadata(request).forEach(known.putObject("metadata")::put);
        }
        return parseShortParams(request, known);
    }

    /** The instance that a request names. It lacks the metadata, which is parsed only for a caller with permission. */
    private static Instance parseAddress(NacosHttpRequest request) {
        return parseShortParams(request, NacosHttpApi.object());
    }

    private CompletionStage<?> requireWrite(NacosHttpRequest request, InstanceKey key) {
        return replica.require(request.caller(), Need.writing(KeyRange.of(key.storeKeyBytes())));
    }

    private CompletionStage<Instance> parseIfWritable(NacosHttpRequest request, InstanceKey key) {
        return requireWrite(request, key)
                .thenCompose(allowed -> WorkerPools.parse(
                        request.longParam("metadata").length(), () -> parseInstance(request, NacosHttpApi.object())));
    }

    private static Instance parseShortParams(NacosHttpRequest request, ObjectNode known) {
        for (String name : List.of("ip", "port")) {
            if (!known.has(name)) {
                known.put(name, request.requiredParam(name));
            }
        }
        known.put("port", request.form().number("port", known.path("port").asInt(), 0, 65535));
        if (!request.param("clusterName", "cluster").isEmpty()) {
            known.put("clusterName", request.param("clusterName", "cluster"));
        }
        NamingParams.flag(request, "enabled", "enable").ifPresent(value -> known.put("enabled", value));
        NamingParams.flag(request, "healthy").ifPresent(value -> known.put("healthy", value));
        if (!request.param("weight").isEmpty()) {
            double weight = request.doubleParam("weight");
            // The older routes have always accepted any weight that the registry accepts.
            if (!(weight >= 0) || (weight > MAX_WEIGHT && request.path().matches("/v3/(admin|console)/.*"))) {
                throw NacosError.WEIGHT_ERROR.failure(
                        "instance format invalid: The weights range from 0.0 to " + (double) MAX_WEIGHT);
            }
            known.put("weight", weight);
        }
        return NacosInstanceMapper.fromJson(request.service(), known);
    }

    private CompletionStage<String> register(NacosHttpRequest request) {
        return parseIfWritable(request, parseAddress(request).key()).thenCompose(instance -> {
            // The other routes have always accepted any name, as early versions of Nacos did.
            String cluster = NacosInstanceMapper.cluster(instance);
            if (request.path().startsWith("/v3/admin/") && !cluster.matches("[0-9a-zA-Z-]+")) {
                throw NacosError.INSTANCE_ERROR.failure(
                        "Instance 'clusterName' should be characters with only 0-9a-zA-Z-. (current: " + cluster + ")");
            }
            CompletionStage<?> done = NamingParams.flag(request, "ephemeral").orElse(true)
                    ? registry.register(request.caller(), NacosInstanceMapper.withHeartbeatTtl(instance))
                    : catalog.registerPersistent(request.caller(), instance);
            return done.thenApply(any -> "ok");
        });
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

    /** Finds the instances at an address, whichever protocol registered them. A batch can have several. */
    private CompletionStage<List<RegisteredInstance>> find(
            NacosHttpRequest request, Caller caller, Freshness freshness) {
        Instance wanted = parseAddress(request);
        return registry.snapshot(caller, request.service().range(), freshness).thenCompose(snapshot -> {
            RegisteredInstance exact = snapshot.find(wanted.key());
            if (exact != null && !exact.instance().extras().containsKey(NacosInstanceMapper.CONNECTION)) {
                return completedFuture(List.of(exact));
            }
            Collection<RegisteredInstance> all =
                    snapshot.instances(request.service().key());
            return WorkerPools.renderItems(
                    all.size(),
                    () -> all.stream()
                            .filter(one -> NacosInstanceMapper.hasId(one.instance(), wanted.id()::equals))
                            .filter(one -> exact == null || one.instance().id().startsWith(wanted.id()))
                            .limit(exact == null ? 1 : all.size())
                            .toList());
        });
    }

    /** A rate limit counts the write, which it allows for a change of health, or else the lookup that finds nothing. */
    private CompletionStage<List<RegisteredInstance>> findForWrite(NacosHttpRequest request) {
        return replica.require(request.caller(), request.service().anyWrite())
                .thenCompose(
                        allowed -> find(request, replica.withoutRateLimit(request.caller()), Freshness.LINEARIZABLE))
                .thenCompose(found ->
                        found.isEmpty() ? find(request, request.caller(), Freshness.LOCAL) : completedFuture(found));
    }

    private static <T> List<T> orNotFound(List<T> found) {
        if (found.isEmpty()) {
            throw new WebException(404, "no matched ip found!");
        }
        return found;
    }

    private static CompletionStage<String> forEach(
            List<RegisteredInstance> instances, Function<InstanceKey, CompletionStage<?>> write) {
        return CompletableFuture.allOf(instances.stream()
                        .map(one -> write.apply(one.instance().key()).toCompletableFuture())
                        .toArray(CompletableFuture<?>[]::new))
                .thenApply(none -> "ok");
    }

    private CompletionStage<String> deregister(NacosHttpRequest request) {
        return findForWrite(request)
                .thenCompose(found -> forEach(
                        found,
                        key -> registry.disconnect(request.caller(), key, "deregistered by its client", any -> true)));
    }

    private CompletionStage<String> change(
            NacosHttpRequest request, List<RegisteredInstance> instances, UnaryOperator<Instance> change) {
        return forEach(
                instances,
                key -> registry.change(request.caller(), key, "updated through the Nacos API", change)
                        .thenApply(changed -> orNotFound(changed == null ? List.of() : List.of(changed))));
    }

    private CompletionStage<String> update(NacosHttpRequest request) {
        return findForWrite(request)
                .thenCompose(found -> parseIfWritable(
                                request, orNotFound(found).get(0).instance().key())
                        .thenCompose(requested -> change(
                                request,
                                found,
                                NacosInstanceMapper.shortLived(replica, old -> applyUpdate(old, requested, request)))));
    }

    /** Earlier releases did not probe, so on their routes a client can take over from the default checker. */
    private CompletionStage<String> setHealth(NacosHttpRequest request) {
        return findForWrite(request).thenCompose(found -> {
            boolean isHealthy = NamingParams.flag(request, "healthy", "valid")
                    .orElseGet(() -> NamingParams.requiredFlag(request, "healthy"));
            return catalog.hasChosenChecker(orNotFound(found).get(0).instance())
                    .thenCompose(isChosen -> change(request, found, old -> {
                        if (ClusterSettings.isProbed(old) && (isChosen || request.version() == 3)) {
                            throw new WebException(
                                    400,
                                    "health check is still working, service: "
                                            + request.service().groupedName()
                                            + ", cluster: " + NacosInstanceMapper.cluster(old)
                                            + "; set the healthChecker of the cluster to NONE first");
                        }
                        if (!isHealthy && old.withoutOverrides().status() == InstanceStatus.OUT_OF_SERVICE) {
                            throw new WebException(
                                    400,
                                    "healthy=false is not supported for an instance that has registered as disabled");
                        }
                        return withHealth(ClusterSettings.withoutChecker(old), isHealthy);
                    }));
        });
    }

    private static Instance withHealth(Instance instance, boolean isHealthy) {
        return instance.withoutOverrides().status() == InstanceStatus.OUT_OF_SERVICE
                ? instance
                : instance.toBuilder()
                        .status(isHealthy ? InstanceStatus.UP : InstanceStatus.DOWN)
                        .build();
    }

    /**
     * As in Nacos 2, weight, metadata and {@code enabled} override what the client reports. Nacos does not take the
     * health from an update, and the maintainer client always sends it; the older routes do. A client that sends back
     * the result of a failed probe must not keep the instance down.
     */
    private static Instance applyUpdate(Instance old, Instance requested, NacosHttpRequest request) {
        Instance updated = NamingParams.flag(request, "healthy")
                .filter(isHealthy ->
                        request.version() < 3 && (isHealthy || old.healthy() || !ClusterSettings.isProbed(old)))
                .map(isHealthy -> withHealth(old, isHealthy))
                .orElse(old);
        InstanceStatus reportedStatus = old.withoutOverrides().status();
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
        return find(request, request.caller(), request.version() == 3 ? Freshness.LINEARIZABLE : Freshness.LOCAL)
                .thenApply(found -> {
                    ObjectNode json =
                            NacosInstanceMapper.toJson(orNotFound(found).get(0), request.service());
                    return request.version() == 3
                            ? json
                            : json.put("service", request.service().groupedName());
                });
    }

    /** The first heartbeat carries the full instance, and re-registers it if it has expired. */
    private CompletionStage<ObjectNode> heartbeat(NacosHttpRequest request) {
        // Only the beat names the instance, but the response needs this permission.
        return replica.require(request.caller(), Need.reading(request.service().range()))
                .thenCompose(allowed ->
                        WorkerPools.parse(request.longParam("beat").length(), () -> request.objectParam("beat")))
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
                                replica.withoutRateLimit(request.caller()),
                                request.service().range(),
                                Freshness.LOCAL)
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
                        request.caller(),
                        lookup,
                        request.reader().client().address(),
                        port,
                        request.param("app"),
                        request.headers().find("User-Agent").orElse(""));
            }
            return info;
        });
    }
}
