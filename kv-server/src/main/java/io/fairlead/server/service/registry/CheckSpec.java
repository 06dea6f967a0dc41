package io.fairlead.server.service.registry;

import static java.util.Objects.requireNonNullElse;

import java.util.List;
import java.util.Map;

/**
 * The definition of a health check. The component names are part of the native API.
 *
 * @param kind where the status comes from
 * @param target a URL for HTTP, {@code HOST:PORT} for TCP, {@code HOST:PORT[/SERVICE]} for gRPC
 * @param localHost the address of the host that registered the check, which a loopback host in the target stands
 *     for; empty for the instance's host
 * @param method the HTTP method; empty for GET
 * @param headers the HTTP headers; empty after the check is stored, see {@link CheckSecrets}
 * @param body the HTTP request body; empty after the check is stored
 * @param confidential whether the check has headers or a body
 * @param disableRedirects whether a redirect is the result, instead of being followed
 * @param tls whether a TCP or gRPC probe uses TLS; for HTTP the URL decides
 * @param tlsSkipVerify whether any certificate is accepted
 * @param tlsServerName the name that is sent and verified; empty for the target's host
 * @param intervalMillis the time between probes
 * @param timeoutMillis the timeout of a probe
 * @param ttlMillis how long a reported status lasts
 * @param successesBeforePassing how many probes in a row must succeed to change the status
 * @param failuresBeforeWarning how many probes in a row must fail for a warning; 0 for no warning
 * @param failuresBeforeCritical how many probes in a row must fail to make the check critical
 * @param deregisterAfterMillis how long the instance stays registered while the check is critical; 0 for no limit
 */
public record CheckSpec(
        CheckKind kind,
        String target,
        String localHost,
        String method,
        Map<String, List<String>> headers,
        String body,
        boolean confidential,
        boolean disableRedirects,
        boolean tls,
        boolean tlsSkipVerify,
        String tlsServerName,
        long intervalMillis,
        long timeoutMillis,
        long ttlMillis,
        int successesBeforePassing,
        int failuresBeforeWarning,
        int failuresBeforeCritical,
        long deregisterAfterMillis) {
    /** The definition of a check whose status only a client sets. */
    public static final CheckSpec NONE = builder(CheckKind.NONE).build();

    private static final long MIN_INTERVAL_MILLIS = 1_000;
    private static final long DEFAULT_MILLIS = 10_000;

    /** About 30 years, so that sums of nanoseconds do not overflow. */
    private static final long MAX_MILLIS = 1_000_000_000_000L;

    /** Applies the defaults. */
    public CheckSpec {
        if (kind == null) {
            throw new IllegalArgumentException("the definition of a check needs a 'kind'");
        }
        target = requireNonNullElse(target, "");
        localHost = requireNonNullElse(localHost, "");
        method = requireNonNullElse(method, "");
        headers = requireNonNullElse(headers, Map.of());
        body = requireNonNullElse(body, "");
        tlsServerName = requireNonNullElse(tlsServerName, "");
        confidential |= !headers.isEmpty() || !body.isEmpty();
        if (kind.isProbed()) {
            intervalMillis = intervalMillis <= 0 ? DEFAULT_MILLIS : Math.max(MIN_INTERVAL_MILLIS, intervalMillis);
            timeoutMillis = timeoutMillis <= 0 ? DEFAULT_MILLIS : timeoutMillis;
        }
        intervalMillis = clamp(intervalMillis);
        timeoutMillis = Math.min(clamp(timeoutMillis), RegistryLimits.CHECK_SECONDS.max() * 1000);
        ttlMillis = kind == CheckKind.TTL ? clamp(ttlMillis) : 0;
        deregisterAfterMillis = clamp(deregisterAfterMillis);
        if (kind == CheckKind.TTL && ttlMillis == 0) {
            throw new IllegalArgumentException("the TTL of a TTL check must be positive");
        }
    }

    private static long clamp(long millis) {
        return Math.max(0, Math.min(millis, MAX_MILLIS));
    }

    /** Starts a definition. */
    public static CheckSpecBuilder builder(CheckKind kind) {
        return new CheckSpecBuilder(kind);
    }

    /** A builder initialized from this definition. */
    public CheckSpecBuilder toBuilder() {
        return new CheckSpecBuilder(kind)
                .target(target)
                .localHost(localHost)
                .method(method)
                .headers(headers)
                .body(body)
                .confidential(confidential)
                .disableRedirects(disableRedirects)
                .tls(tls)
                .tlsSkipVerify(tlsSkipVerify)
                .tlsServerName(tlsServerName)
                .intervalMillis(intervalMillis)
                .timeoutMillis(timeoutMillis)
                .ttlMillis(ttlMillis)
                .successesBeforePassing(successesBeforePassing)
                .failuresBeforeWarning(failuresBeforeWarning)
                .failuresBeforeCritical(failuresBeforeCritical)
                .deregisterAfterMillis(deregisterAfterMillis);
    }

    /** The definition as it is stored and shown: without its headers and body. */
    public CheckSpec withoutSecrets() {
        return headers.isEmpty() && body.isEmpty()
                ? this
                : toBuilder().headers(Map.of()).body("").buildUnchecked();
    }

    @Override
    public String toString() {
        return kind.text() + " check";
    }
}
