package io.fairlead.server.observability.metrics;

import io.fairlead.server.replica.StaleReads;
import io.prometheus.metrics.model.registry.PrometheusRegistry;

/** Exports how often this member has served configuration without a quorum. */
public final class StaleReadMetrics {
    private StaleReadMetrics() {}

    /** Registers the metric. */
    public static void register(PrometheusRegistry registry, StaleReads staleReads) {
        new Exports(registry)
                .counter(
                        "fairlead_config_stale_reads",
                        "Number of configuration requests that were served from this member's data because no quorum"
                                + " was reachable.",
                        staleReads::served);
    }
}
