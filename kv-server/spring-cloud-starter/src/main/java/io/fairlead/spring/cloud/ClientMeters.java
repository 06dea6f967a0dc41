package io.fairlead.spring.cloud;

import io.fairlead.client.ClientMetrics;
import io.fairlead.client.FairleadClient;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import java.time.Duration;
import java.time.Instant;
import org.springframework.beans.factory.ObjectProvider;

/** Publishes the client's metrics to Micrometer, from the time when the registry exists. */
final class ClientMeters implements ClientMetrics {
    private final CompositeMeterRegistry registry = new CompositeMeterRegistry();

    void bindTo(MeterRegistry meters, FairleadClient client, ObjectProvider<ConfigRefresher> refresher) {
        registry.add(meters);
        Gauge.builder(
                        "fairlead.client.stale",
                        client,
                        own -> own.status()
                                .staleSince()
                                .map(since ->
                                        Duration.between(since, Instant.now()).toMillis() / 1000.0)
                                .orElse(0.0))
                .description("Time for which the client's view has been stale; 0 if it is current")
                .baseUnit("seconds")
                .register(meters);
        Gauge.builder(
                        "fairlead.client.rejected.configuration",
                        () -> refresher.stream()
                                .flatMap(own -> own.problem().stream())
                                .count())
                .description("1 while the published configuration cannot be applied, otherwise 0")
                .register(meters);
    }

    @Override
    public void onRequest(String operation, boolean isSuccess, Duration duration) {
        if (registry.getRegistries().isEmpty()) {
            return; // Micrometer would discard the measurement, and log a warning.
        }
        registry.timer("fairlead.client.requests", "operation", operation, "outcome", isSuccess ? "success" : "failure")
                .record(duration);
    }

    @Override
    public void onUpdate() {
        registry.counter("fairlead.client.updates").increment();
    }

    @Override
    public void onInstanceAvoided(String service) {
        registry.counter("fairlead.client.avoided.instances", "service", service)
                .increment();
    }
}
