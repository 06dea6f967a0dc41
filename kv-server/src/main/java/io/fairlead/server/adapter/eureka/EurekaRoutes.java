package io.fairlead.server.adapter.eureka;

import static io.fairlead.server.api.http.WebException.validated;

import io.fairlead.kv.KeyRange;
import io.fairlead.kv.auth.Need;
import io.fairlead.server.adapter.shared.RequestScopes;
import io.fairlead.server.adapter.shared.UnreachedCallers;
import io.fairlead.server.api.http.HttpBody;
import io.fairlead.server.api.http.RoutePolicy;
import io.fairlead.server.api.http.WebErrors;
import io.fairlead.server.api.http.WebException;
import io.fairlead.server.api.http.WebHandler;
import io.fairlead.server.api.http.WebRequest;
import io.fairlead.server.api.http.WebResponse;
import io.fairlead.server.api.http.WebRoutes;
import io.fairlead.server.eureka.EurekaRules;
import io.fairlead.server.limits.WorkerPools;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.replica.Replica.Freshness;
import io.fairlead.server.replica.Replica.Length;
import io.fairlead.server.service.registry.Alias;
import io.fairlead.server.service.registry.Instance;
import io.fairlead.server.service.registry.InstanceKey;
import io.fairlead.server.service.registry.InstanceStatus;
import io.fairlead.server.service.registry.RegisteredInstance;
import io.fairlead.server.service.registry.Registry;
import io.fairlead.server.service.registry.RegistryScope;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Supplier;

/** Serves the Eureka REST API under {@code /eureka}, {@code /eureka/v1} and {@code /eureka/v2}. */
public final class EurekaRoutes {
    /** The first segment of all paths. */
    public static final String ROOT = "eureka";

    private static final List<String> BASES = List.of("/" + ROOT, "/" + ROOT + "/v2", "/" + ROOT + "/v1");
    private static final String DIRTY_TIMESTAMP = "lastDirtyTimestamp";

    private final Replica replica;
    private final Registry registry;
    private final EurekaRegistrar registrations;
    private final EurekaQueryHandler queries;
    private final ReplicationBatchHandler replicationHandler;
    private final EurekaReplicator replicator;

    /** Creates routes backed by {@code registry}. */
    public EurekaRoutes(Replica replica, Registry registry, Clock clock, EurekaRules rules) {
        this.replica = replica;
        this.registry = registry;
        RenewalTimes renewals = new RenewalTimes(
                lease -> replica.timeToLive(Caller.SERVER, lease),
                clock,
                replica::nanoTime,
                WorkerPools.RENDER,
                replica.memory());
        registry.addListener(renewals::onChanges);
        this.registrations = new EurekaRegistrar(registry, rules, renewals);
        this.queries = new EurekaQueryHandler(replica, registry, clock, renewals);
        this.replicationHandler = new ReplicationBatchHandler(registrations, replica.memory());
        this.replicator = new EurekaReplicator(rules.peers(), registrations, replica.memory());
    }

    /** Adds the routes. */
    public void addTo(WebRoutes table) {
        RoutePolicy policy = RoutePolicy.DEFAULT.withScopePrefix();
        WebRoutes routes = table.with(policy);
        for (String root : BASES) {
            String app = root + "/apps/{app}";
            String instance = app + "/{id}";
            routes.with(policy.withErrors(EurekaRoutes::errorWithoutBody))
                    .add("PUT", instance, onInstance(this::renew));
            routes.add("GET", root + "/apps", queries::allApplications)
                    .add("GET", root + "/apps/delta", queries::applicationsDelta)
                    .add("GET", app, queries::application)
                    .add("POST", app, this::register)
                    .add("GET", instance, onInstance(queries::instance))
                    .add("DELETE", instance, onInstance(this::cancel))
                    .add("PUT", instance + "/status", onInstance(this::overrideStatus))
                    .add("DELETE", instance + "/status", onInstance(this::deleteStatusOverride))
                    .add("PUT", instance + "/metadata", onInstance(this::addMetadata))
                    .add("GET", root + "/instances/{id}", queries::instanceById)
                    .add("GET", root + "/vips/{vip}", request -> queries.byVipAddress(request, EurekaMetadata.VIP))
                    .add(
                            "GET",
                            root + "/svips/{vip}",
                            request -> queries.byVipAddress(request, EurekaMetadata.SECURE_VIP))
                    .add(
                            "POST",
                            root + "/peerreplication/batch",
                            request -> replicationHandler.respond(request, RequestScopes.of(replica, request)))
                    .add("GET", root + "/status", queries::serverStatus)
                    .add("GET", root + "/serverinfo/statusoverrides", queries::statusOverrides)
                    .add("PUT", root + "/asg/{name}/status", request -> {
                        throw new WebException(400, "AWS Auto Scaling groups are not supported");
                    });
        }
    }

    /** Resolves the instance once, because the token that selects its scope may be revoked during the request. */
    private WebHandler onInstance(BiFunction<WebRequest, InstanceKey, CompletionStage<WebResponse>> handler) {
        return request -> handler.apply(
                request,
                validated(() -> RequestScopes.of(replica, request)
                        .instance(request.parameter("app"), request.parameter("id"))));
    }

    private static long dirtyTimestamp(WebRequest request) {
        return request.query().number(DIRTY_TIMESTAMP, EurekaRegistrar.NO_TIMESTAMP, 0, Long.MAX_VALUE);
    }

    /** Waits for a change to complete, queues it for replication to the peers, and responds. */
    private CompletionStage<WebResponse> replicateAndRespond(
            WebRequest request, InstanceKey key, ReplicationAction action, CompletionStage<Boolean> change) {
        return change.thenApply(existed -> {
            if (!existed) {
                return EurekaQueryHandler.instanceNotFound(request.parameter("id"));
            }
            replicator.replicate(request, key, action);
            return WebResponse.empty(200);
        });
    }

    private CompletionStage<WebResponse> register(WebRequest request) {
        return parseInstance(request)
                .thenApply(sent -> Alias.withoutForbiddenDefaults(
                        replica.rights(request.caller()),
                        sent,
                        EurekaMetadata.get(sent, EurekaMetadata.HOST_NAME, sent.host())))
                .thenCompose(instance -> registrations
                        .register(request.caller(), instance)
                        .thenApply(done -> {
                            replicator.replicate(request, instance.key(), ReplicationAction.REGISTER);
                            return WebResponse.empty(204);
                        }));
    }

    /** A caller who may not write the whole application may have a permission on one instance, which the body names. */
    private CompletionStage<Instance> parseInstance(WebRequest request) {
        RegistryScope scope = RequestScopes.of(replica, request);
        KeyRange application = scope.service(request.parameter("app")).range();
        Need mayWriteAll = Need.writing(application);
        int size = request.body().plain().length;
        Supplier<CompletionStage<Instance>> parse = () -> WorkerPools.parse(size, () -> {
            EurekaLimits.REGISTRATION.check(size);
            return scope.place(EurekaBodyParser.parseInstance(request));
        });
        if (replica.allows(request.caller(), mayWriteAll)) {
            return parse.get();
        }
        Supplier<CompletionStage<Instance>> authorizeAndParse =
                () -> replica.read(request.caller(), mayWriteAll, Freshness.LOCAL, Length.SHORT, store -> true)
                        .thenCompose(any -> parse.get());
        return size > WorkerPools.INLINE_BYTES
                ? authorizeAndParse.get()
                : parse.get().exceptionallyCompose(malformed -> authorizeAndParse.get());
    }

    /** Netflix's client parses any body of a heartbeat's response as an instance, even an error message. */
    private static WebResponse errorWithoutBody(Throwable failure) {
        WebResponse response = WebErrors.of(failure);
        return new WebResponse(response.status(), response.headers(), "", HttpBody.NONE, null);
    }

    private CompletionStage<WebResponse> renew(WebRequest request, InstanceKey key) {
        return registrations
                .renew(request.caller(), key, dirtyTimestamp(request))
                .handle((isKnown, failure) -> {
                    if (failure != null) {
                        return errorWithoutBody(failure);
                    }
                    if (isKnown) {
                        replicator.replicate(request, key, ReplicationAction.HEARTBEAT);
                    }
                    return WebResponse.empty(isKnown ? 200 : 404);
                });
    }

    private CompletionStage<WebResponse> cancel(WebRequest request, InstanceKey key) {
        return replicateAndRespond(request, key, ReplicationAction.CANCEL, registrations.cancel(request.caller(), key));
    }

    private static InstanceStatus requestedStatus(WebRequest request, String defaultStatus) {
        return validated(() -> InstanceStatus.of(request.query().find("value").orElse(defaultStatus)));
    }

    private CompletionStage<WebResponse> overrideStatus(WebRequest request, InstanceKey key) {
        InstanceStatus status = requestedStatus(request, "");
        CompletionStage<Boolean> changed = registrations
                .overrideStatus(request.caller(), key, status, dirtyTimestamp(request))
                .thenApply(existed -> {
                    RegisteredInstance registered = registry.peek(key);
                    if (registered != null && status != InstanceStatus.UP) {
                        // The peers get this change.
                        new UnreachedCallers(replica, false).warn(registered.instance(), request.warnings());
                    }
                    return existed;
                });
        return replicateAndRespond(request, key, ReplicationAction.STATUS_UPDATE, changed);
    }

    private CompletionStage<WebResponse> deleteStatusOverride(WebRequest request, InstanceKey key) {
        return replicateAndRespond(
                request,
                key,
                ReplicationAction.DELETE_STATUS_OVERRIDE,
                registrations.deleteStatusOverride(
                        request.caller(),
                        key,
                        requestedStatus(request, InstanceStatus.UNKNOWN.name()),
                        dirtyTimestamp(request)));
    }

    private CompletionStage<WebResponse> addMetadata(WebRequest request, InstanceKey key) {
        Map<String, String> entries = new TreeMap<>();
        request.query().all().forEach(entry -> entries.putIfAbsent(entry.getKey(), entry.getValue()));
        return replicateAndRespond(
                request, key, ReplicationAction.REGISTER, registrations.addMetadata(request.caller(), key, entries));
    }
}
