package io.fairlead.server.service.registry;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The short form of a probe of an instance's own address. It stands for one or more {@link Check}s.
 *
 * @param kind {@code http}, {@code tcp} or {@code grpc}
 * @param port the port to probe; 0 for the instance's own port
 * @param path for HTTP, the path, which must return a status from 200 to 299; for gRPC, the service name
 * @param intervalSeconds the time between probes
 * @param timeoutSeconds the timeout of one probe
 * @param failures how many consecutive failures make the instance unhealthy; one success makes it healthy again
 * @param leaveAfterSeconds how long an unhealthy instance stays registered; 0 for no limit
 * @param further additional checks that run together with this one; all must succeed
 */
public record HealthCheck(
        String kind,
        int port,
        String path,
        int intervalSeconds,
        int timeoutSeconds,
        int failures,
        long leaveAfterSeconds,
        List<HealthCheck> further) {
    private static final String ID = "check";
    private static final Set<String> KINDS = Set.of("http", "tcp", "grpc");

    /** Validates the values and applies defaults. */
    public HealthCheck {
        path = Objects.requireNonNullElse(path, ""); // JSON may leave it out
        if (!KINDS.contains(String.valueOf(kind))) {
            throw new IllegalArgumentException("the check kind must be 'http', 'tcp' or 'grpc', not '" + kind + "'");
        }
        further = Objects.requireNonNullElse(further, List.of());
        if (RegistryLimits.FURTHER_CHECKS.isExceededBy(further.size())
                || further.stream().anyMatch(one -> one == null || !one.further.isEmpty())) {
            throw new IllegalArgumentException("'further' must list at most " + RegistryLimits.FURTHER_CHECKS.max()
                    + " checks, and these must not have" + " 'further' checks themselves");
        }
        if (port < 0 || port > 65535) {
            throw new IllegalArgumentException("the check port must be from 0 to 65535, not " + port);
        }
        intervalSeconds = intervalSeconds <= 0 ? 10 : shortened(intervalSeconds);
        timeoutSeconds = timeoutSeconds <= 0 ? 5 : shortened(timeoutSeconds);
        failures = failures <= 0 ? 3 : failures;
    }

    /** The short form of those checks that have one; null if none has. */
    public static @Nullable HealthCheck summarizing(List<Check> checks) {
        if (checks.isEmpty()) {
            return null;
        }
        return checks.stream()
                .flatMap(check -> of(check.definition()).stream())
                .limit(RegistryLimits.FURTHER_CHECKS.max() + 1)
                .reduce(HealthCheck::and)
                .orElse(null);
    }

    /** The short form of a probe without TLS. It lacks the host, and the details of an HTTP request. */
    public static Optional<HealthCheck> of(CheckSpec spec) {
        if (!spec.kind().isProbed() || spec.tls()) {
            return Optional.empty();
        }
        try {
            return Optional.of(CheckTarget.parse(spec.kind(), spec.target()))
                    .filter(target -> !target.isHttps())
                    .map(target -> new HealthCheck(
                            spec.kind().text(),
                            target.port(),
                            target.path(),
                            (int) seconds(spec.intervalMillis()),
                            (int) seconds(spec.timeoutMillis()),
                            Math.max(1, spec.failuresBeforeCritical()),
                            seconds(spec.deregisterAfterMillis())));
        } catch (IllegalArgumentException storedByAnEarlierRelease) {
            return Optional.empty();
        }
    }

    /** Whether a check with this id stands for a part of a short form. */
    static boolean isPart(String id) {
        return id.startsWith(ID) && id.matches(ID + "(:[2-8])?");
    }

    /** The checks that this stands for, with the status and output of {@code result}. */
    List<Check> toChecks(String host, int instancePort, Check result) {
        List<Check> checks = new ArrayList<>();
        for (HealthCheck part : Stream.concat(Stream.of(this), further.stream()).toList()) {
            CheckKind partKind = CheckKind.of(part.kind());
            String address = CheckTarget.address(host, part.port() == 0 ? instancePort : part.port());
            String target = switch (partKind) {
                case HTTP -> "http://" + address + (part.path().startsWith("/") ? "" : "/") + part.path();
                case GRPC -> address + (part.path().isEmpty() ? "" : "/" + part.path());
                default -> address;
            };
            CheckSpec spec = CheckSpec.builder(partKind)
                    .target(target)
                    .disableRedirects(partKind == CheckKind.HTTP)
                    .intervalMillis(intervalSeconds * 1000L)
                    .timeoutMillis(part.timeoutSeconds() * 1000L)
                    .failuresBeforeCritical(failures)
                    .deregisterAfterMillis(millis(leaveAfterSeconds))
                    .buildUnchecked();
            String id = checks.isEmpty() ? ID : ID + ":" + (checks.size() + 1);
            checks.add(new Check(id, "", "", spec, result.status(), result.output(), false, 0));
        }
        return checks;
    }

    /** The common result of the probes. In a stored record it has an output, so that the thresholds apply to it. */
    static Check commonResult(boolean isHealthy, boolean isStored) {
        String output = !isStored ? "" : isHealthy ? "health check passed" : "health check has not passed";
        return Check.of(ID, "", "", CheckSpec.NONE, CheckStatus.PASSING)
                .withResult(isHealthy ? CheckStatus.PASSING : CheckStatus.CRITICAL, output);
    }

    static long millis(long seconds) {
        return Math.min(seconds, Integer.MAX_VALUE) * 1000;
    }

    /** Whole seconds, rounded up. */
    static long seconds(long millis) {
        return (millis + 999) / 1000;
    }

    /** The definitions of those checks that stand for parts of a short form. */
    static List<CheckSpec> partsIn(List<Check> checks) {
        return checks.stream()
                .filter(one -> isPart(one.id()))
                .map(Check::definition)
                .toList();
    }

    private static int shortened(int seconds) {
        return RegistryLimits.CHECK_SECONDS.isExceededBy(seconds) ? RegistryLimits.CHECK_SECONDS.maxInt() : seconds;
    }

    /** Creates a check without additional checks. */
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

    /** Combines this check with another; both must succeed. */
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
