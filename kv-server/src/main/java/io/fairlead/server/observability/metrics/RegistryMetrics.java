package io.fairlead.server.observability.metrics;

import io.fairlead.server.service.healthcheck.TaskStatistics;
import io.fairlead.server.service.registry.CheckStatus;
import io.fairlead.server.service.registry.SelfPreservation;
import io.prometheus.metrics.core.metrics.CounterWithCallback;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.model.registry.PrometheusRegistry;

/** Exports the state of self-preservation, and this member's health probes. */
public final class RegistryMetrics {
    private RegistryMetrics() {}

    /** Registers the metrics of this member's share of the health probes. */
    public static void register(PrometheusRegistry registry, TaskStatistics probes) {
        GaugeWithCallback.builder()
                .name("fairlead_registry_probed_checks")
                .help("Number of health checks that this member probes.")
                .callback(callback -> callback.call((double) probes.jobs()))
                .register(registry);
        GaugeWithCallback.builder()
                .name("fairlead_registry_running_probes")
                .help("Number of health probes in progress.")
                .callback(callback -> callback.call((double) probes.running()))
                .register(registry);
        GaugeWithCallback.builder()
                .name("fairlead_registry_waiting_probes")
                .help("Number of health probes that are due and wait for others to end.")
                .callback(callback -> callback.call((double) probes.waiting()))
                .register(registry);
        CounterWithCallback.builder()
                .name("fairlead_registry_late_probes")
                .help("Number of health probes that started more than 1 s late.")
                .callback(callback -> callback.call((double) probes.late()))
                .register(registry);
        CounterWithCallback.builder()
                .name("fairlead_registry_probes")
                .help("Number of health probes, by result: passing, warning, critical, skipped.")
                .labelNames("result")
                .callback(callback -> {
                    callback.call((double) probes.skipped(), "skipped");
                    for (CheckStatus status : CheckStatus.values()) {
                        callback.call((double) probes.results(status), status.text());
                    }
                })
                .register(registry);
    }

    /** Registers gauges for the state of {@code selfPreservation}. */
    public static void register(PrometheusRegistry registry, SelfPreservation selfPreservation) {
        GaugeWithCallback.builder()
                .name("fairlead_registry_instances")
                .help("Number of registered service instances that have a lease, which heartbeats renew.")
                .callback(callback -> callback.call(selfPreservation.leaseCount()))
                .register(registry);
        GaugeWithCallback.builder()
                .name("fairlead_registry_held_instances")
                .help("Number of service instances that missed their heartbeats or checks but stay registered"
                        + " because self-preservation is active. 0 while it is inactive.")
                .callback(callback -> callback.call(selfPreservation.state().held()))
                .register(registry);
        GaugeWithCallback.builder()
                .name("fairlead_registry_namespace_held_instances")
                .help("Number of instances that self-preservation keeps, for each namespace in which it is active.")
                .labelNames("namespace")
                .callback(callback ->
                        selfPreservation.state().holds().forEach(hold -> callback.call(hold.held(), hold.namespace())))
                .register(registry);
    }
}
