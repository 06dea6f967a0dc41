package io.fairlead.server.observability.metrics;

import io.fairlead.server.replica.StaleReads;
import io.prometheus.metrics.core.metrics.CounterWithCallback;
import io.prometheus.metrics.model.registry.PrometheusRegistry;

/** Exports how often this member has served configuration without a quorum. */
public final class StaleReadMetrics {
    private StaleReadMetrics() {}

    /** Registers the metric. */
    public static void register(PrometheusRegistry registry, StaleReads staleReads) {
        CounterWithCallback.builder()
                .name("fairlead_config_stale_reads")
                .help("Number of configuration requests that were served from this member's data because no quorum"
                        + " was reachable.")
                .callback(callback -> callback.call((double) staleReads.served()))
                .register(registry);
    }
}
