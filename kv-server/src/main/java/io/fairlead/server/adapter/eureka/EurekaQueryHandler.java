package io.fairlead.server.adapter.eureka;

import io.fairlead.kv.KeyRange;
import io.fairlead.kv.auth.Rights;
import io.fairlead.server.api.http.WebErrors;
import io.fairlead.server.api.http.WebRequest;
import io.fairlead.server.api.http.WebResponse;
import io.fairlead.server.limits.BudgetedCache;
import io.fairlead.server.limits.MemoryBudget;
import io.fairlead.server.limits.WorkerPools;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.replica.Replica.Freshness;
import io.fairlead.server.service.registry.InstanceKey;
import io.fairlead.server.service.registry.RegisteredInstance;
import io.fairlead.server.service.registry.Registry;
import io.fairlead.server.service.registry.RegistrySnapshot;
import io.fairlead.server.service.registry.Service;
import io.fairlead.server.service.registry.ServiceKey;
import java.time.Clock;
import java.time.Duration;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Serves registry queries from this member's in-memory snapshot. Lists have what the caller may read.
 *
 * <p><b>Threads:</b> any.
 */
final class EurekaQueryHandler {
    private static final KeyRange ALL = InstanceKey.ofGroup(InstanceKey.DEFAULT_NAMESPACE, InstanceKey.DEFAULT_GROUP);
    private static final long MAP_ENTRY_BYTES = 48;
    private static final long USER_CACHE_BYTES = 256;
    private static final long SCAN_COST_BYTES = 64 << 10;
    private static final Duration FULL_MAX_AGE = Duration.ofDays(1);
    private static final Duration DELTA_MAX_AGE = Duration.ofSeconds(30);

    /** Twice the longest time that Netflix's client waits between two fetches by default. */
    private static final Duration FULL_FETCHES_AFTER_RESTORE = Duration.ofMinutes(10);

    private final Replica replica;
    private final Registry registry;
    private final Clock clock;
    private final MemoryBudget memory;
    private final RecentChanges recent;
    private final Map<CacheKey, SharedResponseCache> sharedCaches = new ConcurrentHashMap<>();
    private final BudgetedCache<CacheKey, SharedResponseCache> userCaches;
    private final BudgetedCache<Object, SharedResponseCache.Built> userResponses;

    /** What a cached response depends on, apart from the registry. The user is empty for those who may read all. */
    private record CacheKey(boolean isDelta, ResponseFormat format, String user, long authRevision) {
        Duration maxAge() {
            return isDelta ? DELTA_MAX_AGE : FULL_MAX_AGE;
        }
    }

    EurekaQueryHandler(Replica replica, Registry registry, Clock clock) {
        this.replica = replica;
        this.memory = replica.memory();
        this.userCaches = new BudgetedCache<>(memory);
        this.userResponses = new BudgetedCache<>(memory);
        this.registry = registry;
        this.clock = clock;
        this.recent = new RecentChanges(clock, memory);
        registry.addListener(recent::add);
    }

    private CompletionStage<RegistrySnapshot> directory(WebRequest request, KeyRange range) {
        return registry.snapshot(request.caller(), range, Freshness.LOCAL);
    }

    /** Answers a request that visits all instances, which is too slow for an event loop. */
    private CompletionStage<WebResponse> scan(WebRequest request, Function<RegistrySnapshot, WebResponse> responder) {
        return registry.list(request.caller(), ALL, Freshness.LOCAL)
                .thenCompose(directory -> WorkerPools.costly(SCAN_COST_BYTES, () -> responder.apply(directory)));
    }

    CompletionStage<WebResponse> allApplications(WebRequest request) {
        return cachedResponse(request, false, Applications::all);
    }

    CompletionStage<WebResponse> applicationsDelta(WebRequest request) {
        return cachedResponse(request, true, this::buildDelta);
    }

    /** No delta describes what a restore has undone, and the hash only counts instances, so it may not differ by itself. */
    private Applications buildDelta(RegistrySnapshot directory) {
        Applications delta = Applications.delta(directory, recent.delta(directory));
        long sinceRestore = clock.millis() - directory.restoredMillis();
        boolean isRestored = directory.restoredMillis() != 0 && sinceRestore < FULL_FETCHES_AFTER_RESTORE.toMillis();
        return isRestored || !recent.isComplete() ? delta.withUnmatchedHash() : delta;
    }

    private CompletionStage<WebResponse> cachedResponse(
            WebRequest request, boolean isDelta, Function<RegistrySnapshot, Applications> builder) {
        ResponseFormat format = ResponseFormat.of(request);
        return registry.list(request.caller(), ALL, Freshness.LOCAL)
                .thenCompose(directory -> cacheFor(isDelta, format, directory.filteredBy())
                        .get(directory.revision(), () -> {
                            Applications applications = builder.apply(directory);
                            return SharedBody.render(() -> format.source(applications::write), memory);
                        }))
                .thenApply(body -> format.response(body.forClient(
                        request.headers().find("accept-encoding").orElse("").contains("gzip"))));
    }

    private SharedResponseCache cacheFor(boolean isDelta, ResponseFormat format, @Nullable Rights filter) {
        return filter == null
                ? sharedCaches.computeIfAbsent(
                        new CacheKey(isDelta, format, "", 0), key -> new SharedResponseCache(key.maxAge(), memory))
                : userCache(new CacheKey(isDelta, format, filter.user(), filter.revision()));
    }

    /** The clients of a team have the same user, so they share responses too. */
    private synchronized SharedResponseCache userCache(CacheKey key) {
        if (recent.notePermissions(key.authRevision)) {
            userCaches.clear();
            userResponses.clear();
        }
        SharedResponseCache cache = userCaches.get(key);
        if (cache == null) {
            cache = new SharedResponseCache(key.maxAge(), userResponses, key);
            userCaches.put(key, cache, USER_CACHE_BYTES + 2L * key.user.length());
        }
        return cache;
    }

    CompletionStage<WebResponse> application(WebRequest request) {
        String name = request.parameter("app");
        ResponseFormat format = ResponseFormat.of(request);
        return directory(request, InstanceKey.ofService(InstanceKey.DEFAULT_NAMESPACE, InstanceKey.DEFAULT_GROUP, name))
                .thenApply(directory -> {
                    Service service = directory.find(ServiceKey.of(name));
                    return service == null
                            ? WebErrors.of(404, "application not found: '" + name + "'")
                            : format.response(Applications.Application.of(service, any -> true)::write);
                });
    }

    CompletionStage<WebResponse> instance(WebRequest request) {
        InstanceKey key = EurekaRoutes.instanceKey(request);
        return directory(request, key.range())
                .thenApply(directory -> instanceResponse(request, directory.find(key), key.id()));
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
                directory -> instanceResponse(
                        request,
                        Applications.visibleInstances(directory)
                                .filter(one -> one.instance().id().equals(id))
                                .min(ownThenOldest)
                                .orElse(null),
                        id));
    }

    private static WebResponse instanceResponse(WebRequest request, @Nullable RegisteredInstance instance, String id) {
        if (instance == null) {
            return instanceNotFound(id);
        }
        return ResponseFormat.of(request).response((out, format) -> {
            out.write("instance", format.instanceJson(InstanceDelta.of(instance)));
            return () -> false;
        });
    }

    static WebResponse instanceNotFound(String id) {
        return WebErrors.of(404, "instance not found: '" + id + "'");
    }

    /** Finds instances by VIP address. An instance may have several, separated by commas. */
    CompletionStage<WebResponse> byVipAddress(WebRequest request, String field) {
        String vip = request.parameter("vip");
        ResponseFormat format = ResponseFormat.of(request);
        return scan(
                request,
                directory -> format.response(Applications.matching(
                        directory, one -> InstanceInfoJson.hasVipAddress(vip, one.instance(), field))::write));
    }

    /** Lists the status overrides by instance ID. */
    CompletionStage<WebResponse> statusOverrides(WebRequest request) {
        return scan(request, directory -> {
            Map<String, String> byId = new LinkedHashMap<>();
            Applications.visibleInstances(directory)
                    .map(RegisteredInstance::instance)
                    .forEach(instance -> {
                        if (instance.override() != null) {
                            byId.put(instance.id(), instance.override().name());
                        }
                    });
            if (byId.size() * MAP_ENTRY_BYTES > MemoryBudget.SMALL_BYTES) {
                request.caller().reserveForWait(byId.size() * MAP_ENTRY_BYTES);
            }
            return ResponseFormat.JSON.response((out, format) -> {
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
        return scan(request, directory -> {
            Applications all = Applications.all(directory);
            WebResponse response = format.response((out, same) -> {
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
