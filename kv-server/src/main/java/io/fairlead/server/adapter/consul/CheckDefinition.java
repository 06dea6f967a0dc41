package io.fairlead.server.adapter.consul;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fairlead.server.api.http.WebException;
import io.fairlead.server.common.Json;
import io.fairlead.server.service.registry.HealthCheck;
import java.net.URI;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A service's health check, as its client defined it. Stored as JSON, so the component names are part of the storage
 * format.
 *
 * @param id the check ID, which the client uses to report its status
 * @param name the display name
 * @param notes free-form notes
 * @param kind {@code ttl}, {@code http}, {@code tcp} or {@code grpc}
 * @param target the URL or address to probe; empty for a TTL check
 * @param intervalSeconds the time between probes
 * @param timeoutSeconds the timeout of a probe
 * @param ttlSeconds how long a status update remains valid
 * @param leaveSeconds how long the service stays registered while it is critical; 0 for no limit
 * @param failures the number of consecutive failures that make the check critical
 * @param isPassingAtFirst whether the initial status is passing
 */
record CheckDefinition(
        String id,
        String name,
        String notes,
        String kind,
        String target,
        long intervalSeconds,
        long timeoutSeconds,
        long ttlSeconds,
        long leaveSeconds,
        int failures,
        boolean isPassingAtFirst) {
    static final String TTL = "ttl";
    private static final long MIN_DEREGISTER_SECONDS = 60;
    private static final List<String> STATUSES = List.of("", "passing", "warning", "critical");

    /**
     * Parses a check definition from a request.
     *
     * @param defaultId the ID to use if the definition has none
     * @param defaultName the name to use if the definition has none
     */
    static CheckDefinition parse(JsonBody body, String defaultId, String defaultName) {
        String status = body.get("Status").text();
        if (!STATUSES.contains(status)) {
            throw new WebException(400, "Status for checks must 'passing', 'warning', 'critical'");
        }
        String kind = kind(body);
        long interval = body.get("Interval").seconds();
        if (!kind.equals(TTL) && interval == 0) {
            throw new WebException(
                    400, "Invalid check: Interval must be > 0 for Script, HTTP, H2PING, TCP, UDP or OSService checks");
        }
        long deregisterAfter = body.get("DeregisterCriticalServiceAfter").seconds();
        return new CheckDefinition(
                orDefault(body.get("CheckID").text(), orDefault(body.get("ID").text(), defaultId)),
                orDefault(body.get("Name").text(), defaultName),
                body.get("Notes").text(),
                kind,
                kind.equals(TTL) ? "" : body.get(kind).text(),
                interval,
                body.get("Timeout").seconds(),
                body.get("TTL").seconds(),
                deregisterAfter == 0 ? 0 : Math.max(MIN_DEREGISTER_SECONDS, deregisterAfter),
                body.get("FailuresBeforeCritical").asInt(0) + 1,
                status.equals("passing"));
    }

    /** Whether a stored definition can be used. */
    boolean hasAllFields() {
        return Stream.of(id, name, notes, kind, target).allMatch(Objects::nonNull);
    }

    private static String orDefault(String one, String other) {
        return one.isEmpty() ? other : one;
    }

    private static String kind(JsonBody body) {
        for (String kind : List.of(TTL, "http", "tcp", "grpc")) {
            if (!body.get(kind).text().isEmpty()) {
                return kind;
            }
        }
        throw new WebException(
                400, "Invalid check: set one of TTL, HTTP, TCP or GRPC; script checks are not supported");
    }

    /** Converts this to a registry health check, which probes the instance's own address; null for a TTL check. */
    @Nullable HealthCheck toHealthCheck() {
        if (kind.equals(TTL)) {
            return null;
        }
        URI uri;
        try {
            uri = URI.create(kind.equals("http") ? target : kind + "://" + target);
        } catch (IllegalArgumentException e) {
            throw new WebException(400, "Invalid check: '" + target + "' is not a valid address");
        }
        if (kind.equals("http") && !"http".equals(uri.getScheme())) {
            throw new WebException(400, "Invalid check: unsupported URL scheme '" + uri.getScheme() + "'; use http");
        }
        String path = uri.getRawPath() == null ? "" : uri.getRawPath();
        String query = uri.getRawQuery() == null ? "" : "?" + uri.getRawQuery();
        return new HealthCheck(
                kind,
                uri.getPort() > 0 ? uri.getPort() : kind.equals("http") ? 80 : 0,
                kind.equals("grpc") ? path.replaceFirst("^/", "") : path + query,
                (int) Math.min(intervalSeconds, Integer.MAX_VALUE),
                (int) Math.min(timeoutSeconds == 0 ? 10 : timeoutSeconds, Integer.MAX_VALUE),
                failures,
                leaveSeconds);
    }

    /** The {@code Definition} object of API responses, with durations in Go's format. */
    ObjectNode toDefinitionJson() {
        ObjectNode json = Json.MAPPER.createObjectNode();
        if (!kind.equals(TTL)) {
            json.put(kind.equals("grpc") ? "GRPC" : kind.equals("tcp") ? "TCP" : "HTTP", target);
            json.put("Interval", intervalSeconds + "s");
            json.put("Timeout", (timeoutSeconds == 0 ? 10 : timeoutSeconds) + "s");
        }
        if (leaveSeconds > 0) {
            json.put("DeregisterCriticalServiceAfter", leaveSeconds + "s");
        }
        return json;
    }
}
