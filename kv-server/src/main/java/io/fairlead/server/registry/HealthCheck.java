package io.fairlead.server.registry;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/**
 * How members find out whether an instance works, beside its own heartbeats.
 *
 * @param kind {@code http}, {@code tcp} or {@code grpc}
 * @param port where it is asked; 0 for the instance's own port
 * @param path for HTTP, the path, answered with a status from 200 to 299; for gRPC, the service
 * @param intervalSeconds how often
 * @param timeoutSeconds how long it may take
 * @param failures after how many failures in a row it counts as broken; one success mends it
 * @param leaveAfterSeconds how long it stays registered while it is broken; 0 for ever
 * @param further asked together with this one, and all have to succeed
 */
@JsonInclude(JsonInclude.Include.NON_EMPTY)
public record HealthCheck(
        String kind,
        int port,
        String path,
        int intervalSeconds,
        int timeoutSeconds,
        int failures,
        long leaveAfterSeconds,
        List<HealthCheck> further) {
    private static final int MAX_FURTHER = 7;
    private static final int MAX_SECONDS = 3600;
    private static final Set<String> KINDS = Set.of("http", "tcp", "grpc");

    /** Fills in what is usual. */
    public HealthCheck {
        path = Objects.requireNonNullElse(path, ""); // JSON may leave it out
        if (!KINDS.contains(String.valueOf(kind))) {
            throw new IllegalArgumentException("a check is 'http', 'tcp' or 'grpc', not '" + kind + "'");
        }
        further = Objects.requireNonNullElse(further, List.of());
        if (further.size() > MAX_FURTHER || further.stream().anyMatch(one -> one == null || !one.further.isEmpty())) {
            throw new IllegalArgumentException(
                    "a check has " + MAX_FURTHER + " further ones at most, which have none themselves");
        }
        if (port < 0 || port > 65535) {
            throw new IllegalArgumentException("there is no port " + port + " to check");
        }
        intervalSeconds = intervalSeconds <= 0 ? 10 : Math.min(intervalSeconds, MAX_SECONDS);
        timeoutSeconds = timeoutSeconds <= 0 ? 5 : Math.min(timeoutSeconds, MAX_SECONDS);
        failures = failures <= 0 ? 3 : failures;
    }

    /** One that is asked alone. */
    public HealthCheck(
            String kind,
            int port,
            String path,
            int intervalSeconds,
            int timeoutSeconds,
            int failures,
            long leaveAfterSeconds) {
        this(kind, port, path, intervalSeconds, timeoutSeconds, failures, leaveAfterSeconds, List.of());
    }

    /** This one and another. */
    public HealthCheck and(HealthCheck other) {
        return new HealthCheck(
                kind,
                port,
                path,
                Math.min(intervalSeconds, other.intervalSeconds),
                timeoutSeconds,
                failures,
                Math.max(leaveAfterSeconds, other.leaveAfterSeconds),
                Stream.concat(further.stream(), Stream.of(other)).toList());
    }
}
