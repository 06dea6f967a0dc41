package io.fairlead.server.adapter.etcd2;

import io.prometheus.metrics.core.metrics.Counter;
import io.prometheus.metrics.core.metrics.Histogram;
import io.prometheus.metrics.model.registry.PrometheusRegistry;

/** Counts requests under the names that the alert rules of etcd 3.4 and 3.5 use. <b>Threads:</b> any. */
final class KeysMetrics {
    private static final double NANOS = 1e-9;

    private final Counter received;
    private final Counter failed;
    private final Histogram durations;

    KeysMetrics(PrometheusRegistry registry) {
        received = Counter.builder()
                .withoutExemplars()
                .name("etcd_http_received")
                .help("Number of requests to /v2/keys.")
                .labelNames("method")
                .register(registry);
        failed = Counter.builder()
                .withoutExemplars()
                .name("etcd_http_failed")
                .help("Number of requests to /v2/keys that failed, by HTTP status.")
                .labelNames("method", "code")
                .register(registry);
        durations = Histogram.builder()
                .withoutExemplars()
                .name("etcd_http_successful_duration_seconds")
                .help("Duration of successful requests to /v2/keys, in seconds. Watches are not included.")
                .labelNames("method")
                .classicOnly()
                .classicExponentialUpperBounds(0.0005, 2, 13)
                .register(registry);
    }

    void countReceived(String method) {
        received.labelValues(method).inc();
    }

    void countFailure(String method, int status) {
        failed.labelValues(method, Integer.toString(status)).inc();
    }

    void recordSuccess(String method, long startNanos) {
        durations.labelValues(method).observe((System.nanoTime() - startNanos) * NANOS);
    }
}
