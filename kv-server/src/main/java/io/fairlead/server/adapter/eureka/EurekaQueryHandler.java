package io.fairlead.server.adapter.eureka;

import io.fairlead.kv.KeyRange;
import io.fairlead.server.api.http.WebErrors;
import io.fairlead.server.api.http.WebRequest;
import io.fairlead.server.api.http.WebResponse;
import io.fairlead.server.limits.MemoryBudget;
import io.fairlead.server.limits.WorkerPools;
import io.fairlead.server.replica.Replica.Freshness;
import io.fairlead.server.service.registry.InstanceKey;
import io.fairlead.server.service.registry.RegisteredInstance;
import io.fairlead.server.service.registry.Registry;
import io.fairlead.server.service.registry.RegistrySnapshot;
import io.fairlead.server.service.registry.Service;
import io.fairlead.server.service.registry.ServiceKey;
import java.time.Clock;
import java.time.Duration;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Serves registry queries from this member's in-memory snapshot.
 *
 * <p><b>Threads:</b> any.
 */
final class EurekaQueryHandler {
    private static final KeyRange ALL = InstanceKey.ofNamespace(InstanceKey.DEFAULT_NAMESPACE);
    private static final long MAP_ENTRY_BYTES = 48;
    private static final long SCAN_COST_BYTES = 64 << 10;
    private static final Duration FULL_MAX_AGE = Duration.ofDays(1);
    private static final Duration DELTA_MAX_AGE = Duration.ofSeconds(30);

    /** Twice the longest time that Netflix's client waits between two fetches by default. */
    private static final Duration FULL_FETCHES_AFTER_RESTORE = Duration.ofMinutes(10);

    private final Registry registry;
    private final Clock clock;
    private final MemoryBudget memory;
    private final RecentChanges recent;
    private final Map<ResponseFormat, SharedResponseCache> all = new ConcurrentHashMap<>();
    private final Map<ResponseFormat, SharedResponseCache> deltaCaches = new ConcurrentHashMap<>();

    EurekaQueryHandler(Registry registry, Clock clock, MemoryBudget memory) {
        this.memory = memory;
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
        return directory(request, ALL)
                .thenCompose(directory -> WorkerPools.costly(SCAN_COST_BYTES, () -> responder.apply(directory)));
    }

    CompletionStage<WebResponse> allApplications(WebRequest request) {
        return cachedResponse(request, all, FULL_MAX_AGE, Applications::all);
    }

    CompletionStage<WebResponse> applicationsDelta(WebRequest request) {
        return cachedResponse(request, deltaCaches, DELTA_MAX_AGE, this::buildDelta);
    }

    /** No delta describes what a restore has undone, and the hash only counts instances, so it may not differ by itself. */
    private Applications buildDelta(RegistrySnapshot directory) {
        Applications delta = Applications.delta(directory, recent.delta(directory));
        long sinceRestore = clock.millis() - directory.restoredMillis();
        boolean isRestored = directory.restoredMillis() != 0 && sinceRestore < FULL_FETCHES_AFTER_RESTORE.toMillis();
        return isRestored || !recent.isComplete() ? delta.withUnmatchedHash() : delta;
    }

    private CompletionStage<WebResponse> cachedResponse(
            WebRequest request,
            Map<ResponseFormat, SharedResponseCache> caches,
            Duration maxAge,
            Function<RegistrySnapshot, Applications> builder) {
        ResponseFormat format = ResponseFormat.of(request);
        return directory(request, ALL)
                .thenCompose(directory -> caches.computeIfAbsent(format, any -> new SharedResponseCache(maxAge, memory))
                        .get(directory.revision(), () -> {
                            Applications applications = builder.apply(directory);
                            return SharedBody.render(() -> format.source(applications::write), memory);
                        }))
                .thenApply(body -> format.response(body.forClient(
                        request.headers().find("accept-encoding").orElse("").contains("gzip"))));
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
        return directory(request, KeyRange.of(key.storeKeyBytes()))
                .thenApply(directory -> instanceResponse(request, directory.find(key), key.id()));
    }

    CompletionStage<WebResponse> instanceById(WebRequest request) {
        String id = request.parameter("id");
        return scan(
                request,
                directory -> instanceResponse(
                        request,
                        Applications.visibleInstances(directory)
                                .filter(one -> one.instance().id().equals(id))
                                .findFirst()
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
