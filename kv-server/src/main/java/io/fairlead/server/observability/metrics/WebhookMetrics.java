package io.fairlead.server.observability.metrics;

import io.fairlead.server.service.webhook.WebhookDispatcher;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.List;

/** Exports the results of webhook deliveries. There are no names in them, because only administrators may see those. */
public final class WebhookMetrics {
    private WebhookMetrics() {}

    /** Registers the metrics. */
    public static void register(PrometheusRegistry registry, WebhookDispatcher dispatcher) {
        Exports exports = new Exports(registry);
        exports.counters(
                "fairlead_webhook_attempts",
                "Number of webhook delivery attempts, by result: delivered or failed.",
                List.of("result"),
                series -> {
                    series.add(dispatcher.counters().delivered().sum(), "delivered");
                    series.add(dispatcher.counters().failed().sum(), "failed");
                });
        exports.counter(
                "fairlead_webhook_dropped_events",
                "Number of webhook events that were dropped at a limit.",
                dispatcher.counters().dropped()::sum);
        exports.gauge(
                "fairlead_webhook_pending_events",
                "Number of queued events at each webhook's last attempt. 0 on followers.",
                dispatcher::pending);
        exports.gauge(
                "fairlead_webhook_failing_receivers",
                "Number of webhooks that are repeating a failed event. 0 on followers.",
                dispatcher::failing);
    }
}
