package io.fairlead.server.adapter.rest;

import static io.fairlead.server.adapter.rest.RegistryRoutes.instanceOrNotFound;
import static io.fairlead.server.adapter.rest.RegistryRoutes.keyOf;
import static io.fairlead.server.api.http.WebException.validated;

import io.fairlead.kv.Feature;
import io.fairlead.kv.KeyRange;
import io.fairlead.server.adapter.shared.JsonStream;
import io.fairlead.server.adapter.shared.UnreachedCallers;
import io.fairlead.server.api.http.BodySource;
import io.fairlead.server.api.http.WebException;
import io.fairlead.server.api.http.WebRequest;
import io.fairlead.server.api.http.WebResponse;
import io.fairlead.server.api.http.WebRoutes;
import io.fairlead.server.limits.WorkerPools;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.replica.Replica.Freshness;
import io.fairlead.server.service.registry.Instance;
import io.fairlead.server.service.registry.InstanceKey;
import io.fairlead.server.service.registry.InstanceMapping;
import io.fairlead.server.service.registry.InstanceStatus;
import io.fairlead.server.service.registry.NodeLink;
import io.fairlead.server.service.registry.RegisteredInstance;
import io.fairlead.server.service.registry.Registry;
import io.fairlead.server.service.registry.Service;
import io.fairlead.server.service.registry.ServiceKey;
import io.netty.util.NetUtil;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The routes that take instances out of service, find those of a host, and dismiss a retired service. */
record MaintenanceRoutes(Registry registry, Replica replica, RequestBodies bodies, UnreachedCallers unreached) {
    private static final String NEEDS_UPGRADE =
            " needs feature level " + Feature.SERVICE_MAINTENANCE.level() + "; upgrade all members";

    void addTo(WebRoutes routes) {
        routes.add("POST", RegistryRoutes.INSTANCE + "/drain", this::drain)
                .add("PUT", RegistryRoutes.INSTANCE + "/status", this::overrideStatus)
                .add("DELETE", RegistryRoutes.INSTANCE + "/status", this::returnToService)
                .add("POST", RegistryRoutes.SERVICE + "/dismiss", this::dismiss)
                .add("GET", RegistryRoutes.ROOT + "/hosts/{host}", this::host);
    }

    private static String reasonOf(WebRequest request) {
        return request.query().find("why").orElse("").strip();
    }

    /** Only warns, because instances must still be taken out of service during an upgrade. */
    private boolean supportsOrWarns(WebRequest request, String what) {
        boolean isSupported = replica.supports(Feature.SERVICE_MAINTENANCE);
        if (!isSupported) {
            request.warnings().add(what + NEEDS_UPGRADE);
        }
        return isSupported;
    }

    private CompletionStage<WebResponse> drain(WebRequest request) {
        if (request.body().plain().length > "{}".length()) {
            request.warnings().add("the body is ignored; give a reason with the parameter 'why'");
        }
        String why = reasonOf(request);
        String stored = !why.isEmpty() && supportsOrWarns(request, "showing the reason outside the history") ? why : "";
        return change(request, "draining", old -> old.withOverrides(set -> set.drained(stored)));
    }

    private CompletionStage<WebResponse> overrideStatus(WebRequest request) {
        return request.query()
                .find("value")
                .map(value -> overrideStatus(request, value))
                .orElseGet(() -> bodies.parseFor(
                        keyOf(request),
                        request,
                        json -> overrideStatus(
                                request,
                                RegistryJson.excerpt(json.path("status").asText()))));
    }

    private CompletionStage<WebResponse> overrideStatus(WebRequest request, String value) {
        InstanceStatus status = validated(() -> InstanceStatus.of(value));
        boolean asksToKeep = request.query().isEnabled("keep");
        if (asksToKeep && status != InstanceStatus.OUT_OF_SERVICE) {
            throw new WebException(400, "'keep' applies only to the status OUT_OF_SERVICE, not " + status);
        }
        boolean keeps = asksToKeep && supportsOrWarns(request, "keeping the status after a deregistration");
        String why = reasonOf(request);
        return change(
                request,
                "status set to " + status,
                old -> old.withOverrides(set -> keeps
                        ? set.keptOutOfService(old.host(), why)
                        : set.withStatus(status, why.isEmpty() && status == set.status() ? set.reason() : why)));
    }

    private CompletionStage<WebResponse> change(WebRequest request, String what, UnaryOperator<Instance> change) {
        InstanceKey key = keyOf(request);
        String why = reasonOf(request);
        return registry.change(request.caller(), key, why.isEmpty() ? what : what + ": " + why, change)
                .thenApply(changed -> toChangeResponse(request, changed));
    }

    /** Responds with a changed instance. If it is not available now, warns of the callers that do not learn of that. */
    WebResponse toChangeResponse(WebRequest request, @Nullable RegisteredInstance changed) {
        if (changed != null
                && changed.instance().overrides() != null
                && !changed.instance().isAvailable()) {
            unreached.warn(changed.instance(), request.warnings());
        }
        return toResponse(changed, keyOf(request));
    }

    /** Responds with an instance, and the callers that taking it out of service does not reach. */
    WebResponse toResponse(@Nullable RegisteredInstance registered, InstanceKey key) {
        return registered == null
                ? instanceOrNotFound(null, key)
                : RegistryJson.response(InstanceResponse.of(registered, unreached.of(registered.instance())));
    }

    private CompletionStage<WebResponse> returnToService(WebRequest request) {
        InstanceKey key = keyOf(request);
        return registry.change(
                        request.caller(),
                        key,
                        "status override removed",
                        old -> old.withOverrides(set -> set.withStatus(null)))
                .thenCompose(changed -> changed != null
                        ? instanceOrNotFound(changed, key).toFuture()
                        : registry.returnAbsentToService(request.caller(), key)
                                .thenApply(
                                        wasKept -> wasKept ? WebResponse.empty(204) : instanceOrNotFound(null, key)));
    }

    /** Also dismisses a service that this member does not list: it may have restarted, and the others have not. */
    private CompletionStage<WebResponse> dismiss(WebRequest request) {
        if (!replica.supports(Feature.SERVICE_MAINTENANCE)) {
            throw new WebException(409, "dismissing a service" + NEEDS_UPGRADE);
        }
        ServiceKey key = RegistryRoutes.serviceOf(request);
        return registry.snapshot(request.caller(), key.range(), Freshness.LINEARIZABLE)
                .thenCompose(current -> registry.awaitListeners())
                .thenCompose(notified ->
                        dismiss(request, key, registry.lostServices().list().containsKey(key)));
    }

    private CompletionStage<WebResponse> dismiss(WebRequest request, ServiceKey key, boolean wasListed) {
        return validated(() -> registry.lostServices().dismiss(request.caller(), key))
                .thenApply(isDismissed -> {
                    if (!isDismissed) {
                        throw new WebException(
                                409, "service '" + key.service() + "' still has instances; deregister them first");
                    }
                    return RegistryJson.response(RegistryJson.object().put("wasListed", wasListed));
                });
    }

    /** Visits every instance, so it runs on the pool for costly work. */
    private CompletionStage<WebResponse> host(WebRequest request) {
        KeyRange range =
                request.query().find("namespace").map(InstanceKey::ofNamespace).orElseGet(InstanceKey::all);
        String group = request.query().find("group").orElse("");
        Predicate<RegisteredInstance> isOnHost = isOn(request.parameter("host").strip());
        Freshness freshness = PointInTimeParser.freshness(request);
        return registry.list(request.caller(), range, freshness)
                .thenCompose(snapshot -> WorkerPools.costly(BodySource.CHUNK_BYTES, () -> {
                    List<Service> services = snapshot.services().stream()
                            .filter(one -> range.overlaps(one.key().range())
                                    && (group.isEmpty()
                                            || group.equals(one.key().group())))
                            .filter(one -> one.instances().stream().anyMatch(isOnHost))
                            .toList();
                    return RegistryJson.response(toJson(services, isOnHost).render(replica.memory()));
                }));
    }

    private static JsonStream toJson(List<Service> services, Predicate<RegisteredInstance> isOnHost) {
        return JsonStream.text(RegistryJson.object())
                .add(
                        "instances",
                        () -> services.stream()
                                .flatMap(one -> one.instances().stream())
                                .filter(isOnHost)
                                .toList(),
                        InstanceResponse::of)
                .add(
                        "services",
                        () -> services,
                        one -> RegistryJson.object()
                                .put("namespace", one.key().namespace())
                                .put("group", one.key().group())
                                .put("service", one.key().service())
                                .put("available", one.health().available()));
    }

    private static Predicate<RegisteredInstance> isOn(String host) {
        byte[] address = NetUtil.createByteArrayFromIpAddressString(host);
        return one -> hostNames(one.instance())
                .anyMatch(name -> name.equalsIgnoreCase(host)
                        || (address != null
                                && Arrays.equals(address, NetUtil.createByteArrayFromIpAddressString(name))));
    }

    /** The node of a registration through Consul's agent API is a member, which is not where the instance runs. */
    private static Stream<String> hostNames(Instance instance) {
        NodeLink node = instance.node();
        return Stream.of(
                instance.host(),
                InstanceMapping.host(instance, true),
                node == null || node.byAgent() ? instance.host() : node.name());
    }
}
