package io.fairlead.server.adapter.eureka;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fairlead.kv.KeyRange;
import io.fairlead.kv.auth.Rights;
import io.fairlead.server.adapter.shared.RequestScopes;
import io.fairlead.server.adapter.shared.ResponseCache;
import io.fairlead.server.api.http.HttpBody;
import io.fairlead.server.api.http.WebErrors;
import io.fairlead.server.api.http.WebRequest;
import io.fairlead.server.api.http.WebResponse;
import io.fairlead.server.limits.MemoryBudget;
import io.fairlead.server.limits.WorkerPools;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.replica.Replica.Freshness;
import io.fairlead.server.service.registry.InstanceKey;
import io.fairlead.server.service.registry.RegisteredInstance;
import io.fairlead.server.service.registry.Registry;
import io.fairlead.server.service.registry.RegistryScope;
import io.fairlead.server.service.registry.RegistrySnapshot;
import io.fairlead.server.service.registry.Service;
import io.fairlead.server.service.registry.ServiceKey;
import io.fairlead.server.service.registry.ServiceWeights;
import java.time.Clock;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Serves registry queries from this member's in-memory snapshot. Lists have what the caller may read.
 *
 * <p><b>Threads:</b> any.
 */
final class EurekaQueryHandler {

    private static final long MAP_ENTRY_BYTES = 48;
    private static final long CACHE_KEY_BYTES = 256;
    private static final long SCAN_COST_BYTES = 64 << 10;

    /** Heartbeats change no revision, but the full registry shows their times. */
    private static final Duration FULL_MAX_AGE = Duration.ofSeconds(2);

    private static final Duration DELTA_MAX_AGE = Duration.ofSeconds(30);

    /** Twice the longest time that Netflix's client waits between two fetches by default. */
    private static final Duration FULL_FETCHES_AFTER_RESTORE = Duration.ofMinutes(10);

    private final Replica replica;
    private final Registry registry;
    private final Clock clock;
    private final RecentChanges recent;
    private final RenewalTimes renewals;
    private final ResponseCache fullResponses;
    private final ResponseCache deltaResponses;

    /** What a cached response depends on, apart from the registry. The user is empty for those who may read all. */
    private record CacheKey(RegistryScope scope, ResponseFormat format, String user, long authRevision) {
        long heapBytes() {
            return CACHE_KEY_BYTES
                    + 2L
                            * (user.length()
                                    + scope.namespace().length()
                                    + scope.group().length());
        }
    }

    EurekaQueryHandler(Replica replica, Registry registry, Clock clock, RenewalTimes renewals) {
        this.renewals = renewals;
        this.replica = replica;
        this.fullResponses = new ResponseCache(replica.memory(), FULL_MAX_AGE);
        this.deltaResponses = new ResponseCache(replica.memory(), DELTA_MAX_AGE);
        this.registry = registry;
        this.clock = clock;
        this.recent = new RecentChanges(clock, replica.memory());
        registry.addListener(recent::add);
    }

    private CompletionStage<RegistrySnapshot> directory(WebRequest request, KeyRange range) {
        return registry.snapshot(request.caller(), range, Freshness.LOCAL);
    }

    /** Answers a request that visits all instances, which is too slow for an event loop. */
    private <T> CompletionStage<T> scan(WebRequest request, BiFunction<RegistrySnapshot, RegistryScope, T> responder) {
        RegistryScope scope = RequestScopes.of(replica, request);
        return registry.list(request.caller(), scope.range(), Freshness.LOCAL)
                .thenCompose(directory -> WorkerPools.costly(SCAN_COST_BYTES, () -> responder.apply(directory, scope)));
    }

    /** Completes when the times of the instances' last heartbeats are as recent as this member can get them. */
    private CompletionStage<?> refreshRenewals(ResponseFormat format, Collection<RegisteredInstance> instances) {
        return format.isCompact() || !replica.raftStatus().hasLeader()
                ? completedFuture(true)
                : renewals.refresh(instances);
    }

    private Function<InstanceDelta, ObjectNode> toJson(ResponseFormat format) {
        return instance -> format.instanceJson(instance, renewals::lastRenewalMillis);
    }

    CompletionStage<WebResponse> allApplications(WebRequest request) {
        return cachedResponse(request, false, Applications::all);
    }

    CompletionStage<WebResponse> applicationsDelta(WebRequest request) {
        return cachedResponse(request, true, this::buildDelta);
    }

    /** No delta describes what a restore has undone, and the hash only counts instances, so it may not differ by itself. */
    private Applications buildDelta(RegistrySnapshot directory, RegistryScope scope) {
        Applications delta = Applications.delta(directory, scope, recent.delta(directory, scope));
        long sinceRestore = clock.millis() - directory.restoredMillis();
        boolean isRestored = directory.restoredMillis() != 0 && sinceRestore < FULL_FETCHES_AFTER_RESTORE.toMillis();
        return isRestored || !recent.isComplete() ? delta.withUnmatchedHash() : delta;
    }

    private CompletionStage<WebResponse> cachedResponse(
            WebRequest request, boolean isDelta, BiFunction<RegistrySnapshot, RegistryScope, Applications> builder) {
        RegistryScope scope = RequestScopes.of(replica, request);
        ResponseFormat format = ResponseFormat.of(request);
        return registry.list(request.caller(), scope.range(), Freshness.LOCAL).thenCompose(directory -> {
            CacheKey key = cacheKey(scope, format, directory.filteredBy());
            return (isDelta ? deltaResponses : fullResponses)
                    .get(
                            request,
                            key,
                            key.heapBytes(),
                            directory.revision(),
                            // The recent changes of a delta come from a listener.
                            () -> (isDelta ? registry.awaitListeners() : completedFuture(null))
                                    .thenComposeAsync(
                                            any -> toSource(builder.apply(directory, scope), isDelta, format),
                                            WorkerPools.RENDER));
        });
    }

    private CompletionStage<ResponseCache.Source> toSource(
            Applications applications, boolean isDelta, ResponseFormat format) {
        ResponseCache.Source source = client -> format.response(
                        HttpBody.streamed(format.source(out -> applications.write(out, toJson(format)))))
                .toFuture();
        CompletionStage<?> refreshed = refreshRenewals(format, applications.instances());
        // A delta carries changes to clients, so it does not wait for the leader.
        return isDelta ? completedFuture(source) : refreshed.thenApply(any -> source);
    }

    /** The clients of a team have the same user, so they share responses too. */
    private CacheKey cacheKey(RegistryScope scope, ResponseFormat format, @Nullable Rights filter) {
        if (filter == null) {
            return new CacheKey(scope, format, "", -1);
        }
        if (recent.notePermissions(filter.revision())) {
            fullResponses.clear();
            deltaResponses.clear();
        }
        return new CacheKey(scope, format, filter.user(), filter.revision());
    }

    CompletionStage<WebResponse> application(WebRequest request) {
        String name = request.parameter("app");
        ResponseFormat format = ResponseFormat.of(request);
        ServiceKey key = RequestScopes.of(replica, request).service(name);
        return directory(request, key.range()).thenCompose(directory -> {
            Service service = directory.find(key);
            if (service == null) {
                return completedFuture(WebErrors.of(404, "application not found: '" + name + "'"));
            }
            Applications.Application application = Applications.Application.of(service, any -> true);
            return refreshRenewals(format, service.instances())
                    .thenApply(any -> format.response(out -> application.write(out, toJson(format))));
        });
    }

    CompletionStage<WebResponse> instance(WebRequest request, InstanceKey key) {
        return directory(request, key.range())
                .thenCompose(directory -> instanceResponse(request, directory.find(key), key.id()));
    }

    /** An ID is unique only within an application, and an instance must not displace another team's by taking it. */
    CompletionStage<WebResponse> instanceById(WebRequest request) {
        Rights rights = replica.rights(request.caller());
        Comparator<RegisteredInstance> ownThenOldest = Comparator.comparing((RegisteredInstance one) ->
                        !rights.mayWrite(one.instance().key().range()))
                .thenComparing(one -> one.instance().registeredMillis() <= 0)
                .thenComparingLong(one -> one.instance().registeredMillis());
        String id = request.parameter("id");
        return scan(
                        request,
                        (directory, scope) -> Applications.visibleInstances(directory, scope)
                                .filter(one -> one.instance().id().equals(id))
                                .min(ownThenOldest))
                .thenCompose(found -> instanceResponse(request, found.orElse(null), id));
    }

    private CompletionStage<WebResponse> instanceResponse(
            WebRequest request, @Nullable RegisteredInstance instance, String id) {
        if (instance == null) {
            return completedFuture(instanceNotFound(id));
        }
        ResponseFormat format = ResponseFormat.of(request);
        return refreshRenewals(format, List.of(instance))
                .thenApply(any -> format.response(out -> {
                    out.write("instance", toJson(format).apply(InstanceDelta.of(instance, ServiceWeights.UNSCALED)));
                    return () -> false;
                }));
    }

    static WebResponse instanceNotFound(String id) {
        return WebErrors.of(404, "instance not found: '" + id + "'");
    }

    /** Finds instances by VIP address. An instance may have several, separated by commas. */
    CompletionStage<WebResponse> byVipAddress(WebRequest request, String field) {
        String vip = request.parameter("vip");
        ResponseFormat format = ResponseFormat.of(request);
        return scan(request, (directory, scope) -> {
                    Applications found = Applications.matching(
                            directory, scope, one -> InstanceInfoJson.hasVipAddress(vip, one.instance(), field));
                    return refreshRenewals(format, found.instances())
                            .thenApply(any -> format.response(out -> found.write(out, toJson(format))));
                })
                .thenCompose(response -> response);
    }

    /** Lists the status overrides by instance ID. */
    CompletionStage<WebResponse> statusOverrides(WebRequest request) {
        return scan(request, (directory, scope) -> {
            Map<String, String> byId = new LinkedHashMap<>();
            Applications.visibleInstances(directory, scope)
                    .map(RegisteredInstance::instance)
                    .forEach(instance -> {
                        if (instance.override() != null) {
                            byId.put(instance.id(), instance.override().name());
                        }
                    });
            if (byId.size() * MAP_ENTRY_BYTES > MemoryBudget.SMALL_BYTES) {
                request.caller().reserveForWait(byId.size() * MAP_ENTRY_BYTES);
            }
            return ResponseFormat.JSON.response(out -> {
                Iterator<Map.Entry<String, String>> rest = byId.entrySet().iterator();
                return () -> {
                    if (rest.hasNext()) {
                        Map.Entry<String, String> override = rest.next();
                        out.write(override.getKey(), override.getValue());
                    }
                    return rest.hasNext();
                };
            });
        });
    }

    CompletionStage<WebResponse> serverStatus(WebRequest request) {
        List<String> alarms = registry.alarms();
        ResponseFormat format = ResponseFormat.of(request);
        return scan(request, (directory, scope) -> {
            Applications all = Applications.all(directory, scope);
            WebResponse response = format.response(out -> {
                out.beginObject("status");
                out.beginObject("instanceInfo");
                out.write("status", alarms.isEmpty() ? "UP" : "DOWN");
                out.endObject();
                if (!alarms.isEmpty()) {
                    out.write("alarm", alarms.get(0));
                }
                out.write("versions__delta", all.version());
                out.write("applications", Integer.toString(all.applications().size()));
                out.write("apps__hashcode", all.hash());
                out.endObject();
                return () -> false;
            });
            return alarms.isEmpty()
                    ? response
                    : new WebResponse(503, response.headers(), response.contentType(), response.content(), null);
        });
    }
}
