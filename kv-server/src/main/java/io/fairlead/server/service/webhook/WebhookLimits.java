package io.fairlead.server.service.webhook;

import io.fairlead.server.limits.Limit;
import io.fairlead.server.limits.LimitGroup;

/** The limits of webhooks. */
public final class WebhookLimits {
    public static final LimitGroup GROUP = new LimitGroup("Webhooks");

    static final Limit PER_NAMESPACE =
            GROUP.number("webhooks_per_namespace", "Number of webhooks in a namespace", 10, "");
    static final Limit TOTAL = GROUP.number("webhooks", "Number of webhooks in the cluster", 500, "");
    static final Limit HOSTS = GROUP.number("webhook_hosts", "Number of allowed hosts", 500, "");
    static final Limit SETTINGS =
            GROUP.bytes("webhook_bytes", "Size of a webhook's settings, with its URL and CA", 16 << 10);
    static final Limit ATTEMPT_SECONDS = GROUP.number(
            "webhook_attempt_seconds", "Duration of one delivery attempt", 10, "seconds", "The attempt fails.");
    static final Limit RETRY_HOURS = GROUP.number(
            "webhook_retry_hours",
            "Time for which an event is repeated",
            24,
            "hours",
            "The next failed attempt drops it.");
    static final Limit QUEUE = GROUP.number(
            "webhook_pending_events",
            "Number of pending events of a webhook",
            5_000,
            "",
            "The next attempt drops the oldest.");
    static final Limit QUEUE_BYTES = GROUP.bytes(
            "webhook_pending_bytes",
            "Size of the pending events of a webhook",
            4 << 20,
            "The next attempt drops the oldest.");
    static final Limit DOWN_SERVICES = GROUP.number(
            "webhook_down_services",
            "Number of services whose recovery a webhook awaits",
            5_000,
            "",
            "The oldest are forgotten.");
    static final Limit TESTS =
            GROUP.number("webhook_concurrent_tests", "Number of concurrent tests of a webhook on a member", 1, "");

    private WebhookLimits() {}
}
