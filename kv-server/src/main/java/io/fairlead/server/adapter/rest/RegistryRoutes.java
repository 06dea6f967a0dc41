package io.fairlead.server.adapter.rest;

import static io.fairlead.server.api.http.WebException.validated;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fairlead.kv.KeyRange;
import io.fairlead.server.adapter.shared.JsonStream;
import io.fairlead.server.adapter.shared.ResponseCache;
import io.fairlead.server.adapter.shared.UnreachedCallers;
import io.fairlead.server.api.http.BodySource;
import io.fairlead.server.api.http.HttpBody;
import io.fairlead.server.api.http.WebException;
import io.fairlead.server.api.http.WebRequest;
import io.fairlead.server.api.http.WebResponse;
import io.fairlead.server.api.http.WebRoutes;
import io.fairlead.server.limits.MemoryBudget;
import io.fairlead.server.limits.WorkerPools;
import io.fairlead.server.replica.QuorumMonitor;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.service.registry.CheckStatus;
import io.fairlead.server.service.registry.Instance;
import io.fairlead.server.service.registry.InstanceKey;
import io.fairlead.server.service.registry.LoadBalancingPolicy;
import io.fairlead.server.service.registry.RegisteredInstance;
import io.fairlead.server.service.registry.Registry;
import io.fairlead.server.service.registry.RegistryLimits;
import io.fairlead.server.service.registry.RegistrySnapshot;
import io.fairlead.server.service.registry.Service;
import io.fairlead.server.service.registry.ServiceKey;
import java.lang.ref.WeakReference;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** The routes to register, discover and update instances: {@code /registry/v1/services/...}. */
public final class RegistryRoutes {
    static final String ROOT = "/registry/v1";
    private static final String SERVICES = ROOT + "/services";
    static final String SERVICE = SERVICES + "/{service}";
    static final String INSTANCE = SERVICE + "/instances/{id}";

    private final Registry registry;
    private final PointInTimeParser pointInTime;
    private final MemoryBudget memory;
    private final QuorumMonitor quorum;
    private final ResponseCache responseCache;
    private final RenderedServices renderedServices;
    private WeakReference<@Nullable RegistrySnapshot> cachedSnapshot = new WeakReference<>(null);
    private long generation;
    private final RequestBodies bodies;
    private final MaintenanceRoutes maintenance;

    /** Routes to {@code registry}, for a cluster without Eureka peers. */
    public RegistryRoutes(Registry registry, Replica replica) {
        this(registry, replica, new UnreachedCallers(replica, false));
    }

    RegistryRoutes(Registry registry, Replica replica, UnreachedCallers unreached) {
        this.memory = replica.memory();
        this.quorum = replica.staleReads().quorum();
        this.responseCache = new ResponseCache(memory);
        this.renderedServices = new RenderedServices(memory);
        this.bodies = new RequestBodies(replica);
        this.maintenance = new MaintenanceRoutes(registry, replica, bodies, unreached);
        this.registry = registry;
        this.pointInTime = new PointInTimeParser(registry);
    }

    /** Adds the routes. */
    public void addTo(WebRoutes routes) {
        new EventRoutes(registry, pointInTime, memory, quorum).addTo(routes);
        new SummaryRoutes(registry, memory).addTo(routes);
        maintenance.addTo(routes);
        routes.add("GET", SERVICES, this::list)
                .add("GET", SERVICE, this::service)
                .add("GET", SERVICE + "/resolve", this::resolve)
                .add("GET", INSTANCE, this::instance)
                .add("PUT", INSTANCE, this::register)
                .add("POST", INSTANCE + "/heartbeat", this::renew)
                .add("PUT", INSTANCE + "/checks/{check}/status", this::reportCheck)
                .add("DELETE", INSTANCE + "/drain", request -> removeOverride(request, "drain"))
                .add(
                        "DELETE",
                        INSTANCE + "/overrides",
                        request -> request.query()
                                .find("field")
                                .map(field -> removeOverride(request, field))
                                .orElseGet(() -> change(request, "overrides removed", Instance::withoutOverrides)))
                .add("PATCH", INSTANCE, this::patch)
                .add("DELETE", INSTANCE, this::deregister);
    }

    static ServiceKey serviceOf(WebRequest request) {
        return new ServiceKey(namespaceOf(request), groupOf(request), request.parameter("service"));
    }

    static String namespaceOf(WebRequest request) {
        return request.query().find("namespace").orElse(InstanceKey.DEFAULT_NAMESPACE);
    }

    private static String groupOf(WebRequest request) {
        return request.query().find("group").orElse(InstanceKey.DEFAULT_GROUP);
    }

    static InstanceKey keyOf(WebRequest request) {
        return validated(() -> new InstanceKey(
                namespaceOf(request), groupOf(request), request.parameter("service"), request.parameter("id")));
    }

    private CompletionStage<WebResponse> read(
            WebRequest request, KeyRange range, Function<RegistrySnapshot, WebResponse> response) {
        return pointInTime.snapshot(request, range).thenApply(response);
    }

    private CompletionStage<WebResponse> list(WebRequest request) {
        String namespace = namespaceOf(request);
        String search = request.query().find("q").orElse("").toLowerCase(Locale.ROOT);
        return pointInTime.list(request, InstanceKey.ofNamespace(namespace)).thenCompose(snapshot -> {
            JsonStream json = JsonStream.text(head(snapshot))
                    .add(
                            "services",
                            snapshot::services,
                            service -> service.key().namespace().equals(namespace)
                                            && service.key().service().contains(search)
                                    ? summary(service)
                                    : null);
            // A filtered list is not shared, and even counting its services may be too slow for an event loop.
            return snapshot.filteredBy() == null
                    ? respond(request, snapshot, List.of(namespace, search), isSmall(snapshot.size()), json)
                    : CompletableFuture.supplyAsync(json::toResponse, WorkerPools.RENDER);
        });
    }

    private static boolean isSmall(int entries) {
        return entries * WorkerPools.ITEM_BYTES <= WorkerPools.INLINE_BYTES;
    }

    private static ObjectNode head(RegistrySnapshot snapshot) {
        return RegistryJson.object().put("revision", snapshot.revision());
    }

    private static ObjectNode summary(Service service) {
        return RegistryJson.object()
                .put("service", service.name())
                .put("group", service.key().group())
                .put("instances", service.instances().size())
                .put("available", service.health().available());
    }

    /** A past snapshot serves one request, so it is neither cached nor kept for a slow client. */
    private CompletionStage<WebResponse> respond(
            WebRequest request, RegistrySnapshot snapshot, List<Object> cacheKey, boolean mayBeSmall, JsonStream json) {
        if (PointInTimeParser.isPast(request)) {
            return json.toResponse(memory, RegistryJson.heapBytes(snapshot));
        }
        byte[] small = mayBeSmall ? json.renderer().renderIfSmall() : null;
        if (small != null) {
            return RegistryJson.response(HttpBody.of(small)).toFuture();
        }
        ResponseCache.Source source = client ->
                RegistryJson.response(HttpBody.streamed(BodySource.of(json))).toFuture();
        return responseCache.get(
                request,
                cacheKey,
                2L * cacheKey.toString().length(),
                generationOf(snapshot),
                () -> CompletableFuture.completedFuture(source));
    }

    /** Numbers the snapshots. The revision would not do, because a large revision is published in parts. */
    private synchronized long generationOf(RegistrySnapshot snapshot) {
        if (snapshot != cachedSnapshot.get()) {
            cachedSnapshot = new WeakReference<>(snapshot);
            generation++;
            responseCache.clear();
        }
        return generation;
    }

    private CompletionStage<WebResponse> service(WebRequest request) {
        ServiceKey key = serviceOf(request);
        String name = request.parameter("service");
        boolean onlyAvailable = request.query().isEnabled("available");
        return pointInTime.snapshot(request, key.range()).thenCompose(snapshot -> {
            Service service = snapshot.find(key);
            Collection<RegisteredInstance> instances = service == null ? List.of() : service.instances();
            List<Object> cacheKey = List.of(key, name, onlyAvailable);
            Supplier<JsonStream> json = () -> JsonStream.text(head(snapshot).put("service", name))
                    .add(
                            "instances",
                            () -> instances,
                            one -> !onlyAvailable || one.instance().isAvailable() ? InstanceResponse.of(one) : null);
            WebResponse rendered = service == null || !isSmall(instances.size()) || PointInTimeParser.isPast(request)
                    ? null
                    : renderedServices.get(
                            cacheKey,
                            service,
                            snapshot.revision(),
                            () -> json.get().renderer().renderIfSmall());
            return rendered != null
                    ? rendered.toFuture()
                    : respond(request, snapshot, cacheKey, service == null, json.get());
        });
    }

    private CompletionStage<WebResponse> resolve(WebRequest request) {
        ServiceKey key = serviceOf(request);
        LoadBalancingPolicy policy = validated(
                () -> LoadBalancingPolicy.of(request.query().find("policy").orElse("weighted-round-robin")));
        String zone = request.query().find("zone").orElse("");
        String source = request.query().find("source").orElse(request.caller().address());
        int count = (int) request.query().number("count", 1, 1, RegistryLimits.RESOLVED_INSTANCES.max());
        return read(request, key.range(), snapshot -> {
            Service service = snapshot.find(key);
            if (service == null) {
                throw new WebException(404, "service not found: '" + key.service() + "'");
            }
            List<RegisteredInstance> chosen = registry.resolve(service, policy, zone, source, count);
            if (chosen.isEmpty()) {
                throw new WebException(
                        503,
                        "none of the " + service.instances().size() + " instances of '" + key.service()
                                + "' is available");
            }
            return JsonStream.text(head(snapshot))
                    .add("instances", () -> chosen, InstanceResponse::of)
                    .toResponse();
        });
    }

    private CompletionStage<WebResponse> instance(WebRequest request) {
        InstanceKey key = keyOf(request);
        return read(request, key.range(), snapshot -> maintenance.toResponse(snapshot.find(key), key));
    }

    static WebResponse instanceOrNotFound(@Nullable RegisteredInstance instance, InstanceKey key) {
        if (instance == null) {
            throw new WebException(404, "service '" + key.service() + "' has no instance '" + key.id() + "'");
        }
        return RegistryJson.response(InstanceResponse.of(instance));
    }

    private CompletionStage<WebResponse> register(WebRequest request) {
        InstanceKey key = keyOf(request);
        return bodies.parseFor(key, request, json -> register(request, key, json));
    }

    private CompletionStage<WebResponse> register(WebRequest request, InstanceKey key, ObjectNode json) {
        RegistrationJson body = validated(() -> new RegistrationJson(request, key, json));
        return registry.register(request.caller(), key, stored -> validated(() -> body.toInstance(stored)))
                .thenApply(registered -> withDigest(instanceOrNotFound(registered, key), registered));
    }

    /** Lets an instance see in a heartbeat that its registration was overwritten. Overrides do not change the digest. */
    private WebResponse withDigest(WebResponse response, @Nullable RegisteredInstance registered) {
        if (registered == null || !registry.separatesOverrides()) {
            return response;
        }
        return response.withHeader("x-fairlead-registration", RegistrationDigest.of(registered.instance()));
    }

    private CompletionStage<WebResponse> renew(WebRequest request) {
        InstanceKey key = keyOf(request);
        return bodies.parseFor(key, request, json -> renew(request, key, json.path("connections")));
    }

    private CompletionStage<WebResponse> renew(WebRequest request, InstanceKey key, JsonNode connections) {
        if (!connections.isMissingNode() && !(connections.canConvertToExactIntegral() && connections.asLong() >= 0)) {
            throw new WebException(
                    400, "connections must be a non-negative integer, not " + RegistryJson.excerpt(connections));
        }
        return registry.renew(request.caller(), key).thenCompose(isKnown -> {
            if (!isKnown) {
                return instanceOrNotFound(null, key).toFuture();
            }
            WebResponse renewed = withDigest(WebResponse.empty(204), registry.peek(key));
            return connections.isMissingNode()
                    ? renewed.toFuture()
                    : registry.reportConnections(request.caller(), key, connections.asLong())
                            .thenApply(written -> renewed);
        });
    }

    private CompletionStage<WebResponse> reportCheck(WebRequest request) {
        InstanceKey key = keyOf(request);
        String id = request.parameter("check");
        return bodies.parseFor(key, request, json -> {
            RegistryJson.rejectUnknownFields(json, List.of("status", "output"));
            CheckStatus status =
                    validated(() -> CheckStatus.of(json.path("status").asText("")));
            return registry.reportCheck(
                            request.caller(),
                            key,
                            id,
                            status,
                            json.path("output").asText(""))
                    .thenApply(isKnown -> {
                        if (!isKnown) {
                            throw new WebException(
                                    404,
                                    "instance '" + key.id() + "' is not registered, or has no check '"
                                            + RegistryJson.excerpt(id) + "' of the kind 'ttl' or 'none'");
                        }
                        return WebResponse.empty(204);
                    });
        });
    }

    private CompletionStage<WebResponse> removeOverride(WebRequest request, String field) {
        UnaryOperator<Instance> undo = switch (field) {
            case "status" -> old -> old.withOverrides(set -> set.withStatus(null));
            case "drain" -> Instance::undrained;
            case "weight" -> old -> old.withOverrides(set -> set.withWeight(null));
            case "zone" -> old -> old.withOverrides(set -> set.withZone(null));
            case "metadata" -> old -> old.withOverrides(set -> set.withMetadata(Map.of()));
            default ->
                throw new WebException(
                        400, "unknown override '" + field + "': must be status, drain, weight, zone or metadata");
        };
        return change(request, field.equals("drain") ? "drain undone" : field + " override removed", undo);
    }

    private CompletionStage<WebResponse> patch(WebRequest request) {
        return bodies.parseFor(keyOf(request), request, patch -> {
            RegistryJson.rejectUnknownFields(patch, InstancePatcher.FIELDS);
            return change(
                    request,
                    InstancePatcher.describe(patch),
                    old -> validated(() -> InstancePatcher.apply(old, patch)));
        });
    }

    private CompletionStage<WebResponse> change(WebRequest request, String reason, UnaryOperator<Instance> change) {
        return registry.change(request.caller(), keyOf(request), reason, change)
                .thenApply(changed -> maintenance.toChangeResponse(request, changed));
    }

    private CompletionStage<WebResponse> deregister(WebRequest request) {
        InstanceKey key = keyOf(request);
        String reason = request.query().find("why").orElse("deregistered");
        return registry.deregister(request.caller(), key, reason)
                .thenApply(existed -> existed ? WebResponse.empty(204) : instanceOrNotFound(null, key));
    }
}
