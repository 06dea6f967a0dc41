package io.fairlead.server.observability.metrics;

import io.fairlead.server.service.healthcheck.TaskStatistics;
import io.fairlead.server.service.registry.CheckStatus;
import io.fairlead.server.service.registry.SelfPreservation;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.List;

/** Exports the state of self-preservation, and this member's health probes. */
public final class RegistryMetrics {
    private RegistryMetrics() {}

    /** Registers the metrics of this member's share of the health probes. */
    public static void register(PrometheusRegistry registry, TaskStatistics probes) {
        Exports exports = new Exports(registry);

        exports.gauge(
                "fairlead_registry_probed_checks", "Number of health checks that this member probes.", probes::jobs);
        exports.gauge("fairlead_registry_running_probes", "Number of health probes in progress.", probes::running);
        exports.gauge(
                "fairlead_registry_waiting_probes",
                "Number of health probes that are due and wait for others to end.",
                probes::waiting);
        exports.counter(
                "fairlead_registry_late_probes",
                "Number of health probes that started more than 1 s late.",
                probes::late);
        exports.counters(
                "fairlead_registry_probes",
                "Number of health probes, by result: passing, warning, critical, skipped.",
                List.of("result"),
                series -> {
                    series.add(probes.skipped(), "skipped");
                    for (CheckStatus status : CheckStatus.values()) {
                        series.add(probes.results(status), status.text());
                    }
                });
    }

    /** Registers gauges for the state of {@code selfPreservation}. */
    public static void register(PrometheusRegistry registry, SelfPreservation selfPreservation) {
        Exports exports = new Exports(registry);

        exports.gauge(
                "fairlead_registry_instances",
                "Number of registered service instances that have a lease, which heartbeats renew.",
                selfPreservation::leaseCount);
        exports.gauge(
                "fairlead_registry_held_instances",
                "Number of service instances that missed their heartbeats or checks but stay registered"
                        + " because self-preservation is active. 0 while it is inactive.",
                () -> selfPreservation.state().held());
        exports.gauges(
                "fairlead_registry_namespace_held_instances",
                "Number of instances that self-preservation keeps, for each namespace in which it is active.",
                List.of("namespace"),
                series -> selfPreservation.state().holds().forEach(hold -> series.add(hold.held(), hold.namespace())));
    }
}
