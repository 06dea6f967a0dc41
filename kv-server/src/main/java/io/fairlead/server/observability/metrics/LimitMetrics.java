package io.fairlead.server.observability.metrics;

import io.fairlead.kv.keys.SystemKeys;
import io.fairlead.server.limits.IndexAllowance;
import io.fairlead.server.limits.LimitGroup;
import io.fairlead.server.limits.MalformedRecords;
import io.fairlead.server.limits.MemoryBudget;
import io.prometheus.metrics.core.metrics.CounterWithCallback;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.List;
import java.util.Locale;
import java.util.function.LongSupplier;

/** Exports how often each limit was exceeded, and the use of the memory budget. */
public final class LimitMetrics {
    private LimitMetrics() {}

    /** Registers the metrics. */
    public static void register(PrometheusRegistry registry, List<LimitGroup> groups, MemoryBudget budget) {
        CounterWithCallback.builder()
                .name("fairlead_limit_exceeded")
                .help("Number of times that a limit was exceeded, by its name on the manual's page of limits.")
                .labelNames("limit")
                .callback(callback -> groups.stream()
                        .flatMap(group -> group.limits().stream())
                        .forEach(limit -> callback.call((double) limit.timesExceeded(), limit.name())))
                .register(registry);
        CounterWithCallback.builder()
                .name("fairlead_malformed_records")
                .help("Number of keys below " + SystemKeys.ROOT
                        + " that were skipped because they could not be read. The log names them.")
                .callback(callback -> callback.call((double) MalformedRecords.count()))
                .register(registry);
        GaugeWithCallback.builder()
                .name("fairlead_memory_budget_bytes")
                .help("Size of the memory budget for requests, responses, caches and subscriptions.")
                .callback(callback -> callback.call((double) budget.maxBytes()))
                .register(registry);
        GaugeWithCallback.builder()
                .name("fairlead_memory_budget_used_bytes")
                .help("Bytes of the memory budget in use, by use: requests, responses, caches, subscriptions.")
                .labelNames("use")
                .callback(callback -> {
                    for (MemoryBudget.Use use : MemoryBudget.Use.values()) {
                        callback.call((double) budget.bytes(use), use.name().toLowerCase(Locale.ROOT));
                    }
                })
                .register(registry);
    }

    /** Registers the metrics of the in-memory indexes. */
    public static void register(PrometheusRegistry registry, IndexAllowance indexes) {
        gauge(
                registry,
                "fairlead_index_needed_bytes",
                "Estimated heap that the stored service instances and znodes need.",
                indexes::neededBytes);
        gauge(
                registry,
                "fairlead_index_allowed_bytes",
                "Heap for service instances and znodes above which writes that add to them are rejected.",
                indexes::allowedBytes);
        gauge(
                registry,
                "fairlead_dropped_indexes",
                "Number of indexes (service registry, ZooKeeper tree) that are not served because the heap is too small.",
                indexes::droppedIndexes);
    }

    private static void gauge(PrometheusRegistry registry, String name, String help, LongSupplier value) {
        GaugeWithCallback.builder()
                .name(name)
                .help(help)
                .callback(callback -> callback.call((double) value.getAsLong()))
                .register(registry);
    }
}
