package io.fairlead.server.observability.metrics;

import io.fairlead.kv.KvStore;
import io.fairlead.server.tls.TlsPort;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.LongStream;

/** Exports when certificates and API tokens expire. Tokens are not named, because the metrics need no authentication. */
public final class ExpiryMetrics {
    private ExpiryMetrics() {}

    /** Registers the metric of the certificates of all client ports and of the peer port. */
    public static void register(PrometheusRegistry registry, Optional<TlsPort> clients, Optional<TlsPort> peers) {
        new Exports(registry)
                .gauges(
                        "fairlead_certificate_expiry_timestamp_seconds",
                        "Unix time at which a certificate expires. The port is client or peer. The usage is server or client for this member's chains, or ca for a trusted CA.",
                        List.of("port", "usage", "subject"),
                        series -> {
                            clients.ifPresent(tls -> add(series, "client", tls));
                            peers.ifPresent(tls -> add(series, "peer", tls));
                        });
    }

    /** Registers the metrics of API tokens. */
    public static void register(PrometheusRegistry registry, KvStore store, Clock clock) {
        Exports exports = new Exports(registry);
        exports.doubleGauge(
                "fairlead_api_token_next_expiry_timestamp_seconds",
                "Unix time at which the next API token expires; +Inf if none will.",
                () -> tokenExpiries(store)
                        .filter(millis -> millis > clock.millis())
                        .mapToDouble(millis -> millis / 1e3)
                        .min()
                        .orElse(Double.POSITIVE_INFINITY));
        exports.gauge(
                "fairlead_api_tokens_expired",
                "Number of API tokens that have expired and are not revoked.",
                () -> tokenExpiries(store)
                        .filter(millis -> millis <= clock.millis())
                        .count());
    }

    private static void add(Exports.Series series, String port, TlsPort tls) {
        tls.certificates().forEach((usage, certificates) -> {
            // During a rotation, two CAs can have the same subject, and the older one may still be in use.
            Map<String, Long> earliest = new HashMap<>();
            for (X509Certificate one : certificates) {
                earliest.merge(
                        one.getSubjectX500Principal().getName(),
                        one.getNotAfter().toInstant().getEpochSecond(),
                        Math::min);
            }
            earliest.forEach((subject, seconds) -> series.add(seconds, port, usage, subject));
        });
    }

    private static LongStream tokenExpiries(KvStore store) {
        return store.accounts().users().stream()
                .mapToLong(user -> user.getApiToken().getExpiresMillis())
                .filter(millis -> millis != 0);
    }
}
