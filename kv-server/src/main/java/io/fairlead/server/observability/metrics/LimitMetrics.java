package io.fairlead.server.observability.metrics;

import io.fairlead.kv.keys.SystemKeys;
import io.fairlead.server.limits.IndexAllowance;
import io.fairlead.server.limits.LimitGroup;
import io.fairlead.server.limits.MalformedRecords;
import io.fairlead.server.limits.MemoryBudget;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.List;
import java.util.Locale;

/** Exports how often each limit was exceeded, and the use of the memory budget. */
public final class LimitMetrics {
    private LimitMetrics() {}

    /** Registers the metrics. */
    public static void register(PrometheusRegistry registry, List<LimitGroup> groups, MemoryBudget budget) {
        Exports exports = new Exports(registry);
        exports.counters(
                "fairlead_limit_exceeded",
                "Number of times that a limit was exceeded, by its name on the manual's page of limits.",
                List.of("limit"),
                series -> groups.stream()
                        .flatMap(group -> group.limits().stream())
                        .forEach(limit -> series.add(limit.timesExceeded(), limit.name())));
        exports.counter(
                "fairlead_malformed_records",
                "Number of keys below " + SystemKeys.ROOT
                        + " that were skipped because they could not be read. The log names them.",
                MalformedRecords::count);
        exports.gauge(
                "fairlead_memory_budget_bytes",
                "Size of the memory budget for requests, responses, caches and subscriptions.",
                budget::maxBytes);
        exports.gauges(
                "fairlead_memory_budget_used_bytes",
                "Bytes of the memory budget in use, by use: requests, responses, caches, subscriptions.",
                List.of("use"),
                series -> {
                    for (MemoryBudget.Use use : MemoryBudget.Use.values()) {
                        series.add(budget.bytes(use), use.name().toLowerCase(Locale.ROOT));
                    }
                });
    }

    /** Registers the metrics of the in-memory indexes. */
    public static void register(PrometheusRegistry registry, IndexAllowance indexes) {
        Exports exports = new Exports(registry);

        exports.gauge(
                "fairlead_index_needed_bytes",
                "Estimated heap that the stored service instances and znodes need.",
                indexes::neededBytes);
        exports.gauge(
                "fairlead_index_allowed_bytes",
                "Heap for service instances and znodes above which writes that add to them are rejected.",
                indexes::allowedBytes);
        exports.gauge(
                "fairlead_dropped_indexes",
                "Number of indexes (service registry, ZooKeeper tree) that are not served because the heap is too small.",
                indexes::droppedIndexes);
    }
}
