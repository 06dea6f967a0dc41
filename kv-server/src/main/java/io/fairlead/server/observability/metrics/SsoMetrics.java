package io.fairlead.server.observability.metrics;

import io.fairlead.server.service.sso.FailedChecks;
import io.prometheus.metrics.model.registry.PrometheusRegistry;

/** Exports the failing checks of single sign-on users. */
public final class SsoMetrics {
    private SsoMetrics() {}

    /** Registers the metrics. */
    public static void register(PrometheusRegistry metrics, FailedChecks failures) {
        Exports exports = new Exports(metrics);
        exports.gauge(
                "fairlead_sso_unconfirmed_users",
                "Number of single sign-on users with a session or API token whose last check by this member has failed.",
                () -> failures.summary().users());
        exports.gauge(
                "fairlead_sso_unconfirmed_seconds",
                "Longest time for which this member's checks of a single sign-on user have been failing.",
                () -> failures.summary().seconds());
    }
}
