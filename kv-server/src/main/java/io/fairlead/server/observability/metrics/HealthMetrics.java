package io.fairlead.server.observability.metrics;

import io.prometheus.metrics.core.metrics.Counter;
import io.prometheus.metrics.core.metrics.Gauge;
import io.prometheus.metrics.model.registry.PrometheusRegistry;

/** Counts the results of the health endpoints under etcd's names. <b>Threads:</b> any. */
public final class HealthMetrics {
    private final Counter successes;
    private final Counter failures;
    private final Counter checks;
    private final Gauge lastResults;

    /** Registers the metrics. */
    public HealthMetrics(PrometheusRegistry registry) {
        successes = counter("etcd_server_health_success", "Number of /health requests that succeeded.")
                .register(registry);
        failures = counter("etcd_server_health_failures", "Number of /health requests that failed.")
                .register(registry);
        checks = counter("etcd_server_healthchecks", "Number of checks of /livez and /readyz, by result.")
                .labelNames("type", "name", "status")
                .register(registry);
        lastResults = Gauge.builder()
                .withoutExemplars()
                .name("etcd_server_healthcheck")
                .help("1 if a check of /livez or /readyz passed when it last ran, otherwise 0.")
                .labelNames("type", "name")
                .register(registry);
    }

    private static Counter.Builder counter(String name, String help) {
        return Counter.builder().withoutExemplars().name(name).help(help);
    }

    /** Counts a response of {@code /health}. */
    public void countHealth(boolean isHealthy) {
        (isHealthy ? successes : failures).inc();
    }

    /** Counts one check of the endpoint {@code livez} or {@code readyz}. */
    public void countCheck(String endpoint, String check, boolean isHealthy) {
        checks.labelValues(endpoint, check, isHealthy ? "success" : "error").inc();
        lastResults.labelValues(endpoint, check).set(isHealthy ? 1 : 0);
    }
}
