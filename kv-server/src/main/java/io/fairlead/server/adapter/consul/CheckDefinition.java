package io.fairlead.server.adapter.consul;

import io.fairlead.server.api.http.WebException;
import io.fairlead.server.service.registry.Check;
import io.fairlead.server.service.registry.CheckKind;
import io.fairlead.server.service.registry.CheckSpec;
import io.fairlead.server.service.registry.CheckSpecBuilder;
import io.fairlead.server.service.registry.CheckStatus;
import io.fairlead.server.service.registry.CheckTarget;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Parses the checks that an agent would run. */
final class CheckDefinition {
    private static final long MIN_DEREGISTER_MILLIS = 60_000;
    private static final List<String> STATUSES = List.of("", "passing", "warning", "critical");
    private static final Set<String> FIELDS = UnsupportedInput.normalized(
            "ID CheckID Name Notes ServiceID Status Token TTL Interval Timeout HTTP Method Header Body"
                    + " DisableRedirects TCP TCPUseTLS GRPC GRPCUseTLS TLSServerName TLSSkipVerify SuccessBeforePassing"
                    + " FailuresBeforeWarning FailuresBeforeCritical DeregisterCriticalServiceAfter Shell");

    private CheckDefinition() {}

    /**
     * Parses a check definition from a request.
     *
     * @param defaultId the ID to use if the definition has none
     * @param defaultName the name to use if the definition has none
     * @param localHost the address that a loopback host in the target stands for
     * @param port the port of the service, for a TCP or gRPC target that has none
     */
    static Check parse(JsonBody body, String defaultId, String defaultName, String localHost, int port) {
        UnsupportedInput.checkOthers(body, FIELDS);
        String status = body.get("Status").text();
        if (!STATUSES.contains(status)) {
            throw new WebException(400, "Status for checks must 'passing', 'warning', 'critical'");
        }
        try {
            return Check.of(
                    body.get("CheckID").textOr(body.get("ID").textOr(defaultId)),
                    body.get("Name").textOr(defaultName),
                    body.get("Notes").text(),
                    definition(body, localHost, port),
                    status.isEmpty() ? CheckStatus.CRITICAL : CheckStatus.of(status));
        } catch (IllegalArgumentException e) {
            throw new WebException(400, "Invalid check: " + e.getMessage());
        }
    }

    private static CheckSpec definition(JsonBody body, String localHost, int port) {
        CheckKind kind = kind(body);
        long deregisterAfter = millis(body.get("DeregisterCriticalServiceAfter"));
        CheckSpecBuilder spec = CheckSpec.builder(kind)
                .deregisterAfterMillis(deregisterAfter == 0 ? 0 : Math.max(MIN_DEREGISTER_MILLIS, deregisterAfter));
        if (kind == CheckKind.TTL) {
            return spec.ttlMillis(millis(body.get("TTL"))).build();
        }
        if (millis(body.get("Interval")) == 0) {
            throw new IllegalArgumentException(
                    "Interval must be > 0 for Script, HTTP, H2PING, TCP, UDP or OSService checks");
        }
        if (kind == CheckKind.HTTP) {
            spec.method(body.get("Method").text())
                    .headers(body.get("Header").asStringLists())
                    .body(body.get("Body").text())
                    .disableRedirects(body.get("DisableRedirects").asBoolean());
        } else {
            spec.tls(body.get(kind + "UseTLS").asBoolean());
        }
        return spec.target(CheckTarget.completed(kind, body.get(kind.text()).text(), port))
                .localHost(localHost)
                .tlsSkipVerify(body.get("TLSSkipVerify").asBoolean())
                .tlsServerName(body.get("TLSServerName").text())
                .intervalMillis(millis(body.get("Interval")))
                .timeoutMillis(millis(body.get("Timeout")))
                .successesBeforePassing(body.get("SuccessBeforePassing").asInt(0))
                .failuresBeforeWarning(body.get("FailuresBeforeWarning").asInt(0))
                .failuresBeforeCritical(body.get("FailuresBeforeCritical").asInt(0))
                .build();
    }

    private static long millis(JsonBody duration) {
        return duration.seconds() == 0 ? 0 : Math.max(1, duration.duration().toMillis());
    }

    private static CheckKind kind(JsonBody body) {
        boolean hasTtl = millis(body.get("TTL")) > 0;
        for (CheckKind kind : List.of(CheckKind.HTTP, CheckKind.TCP, CheckKind.GRPC)) {
            if (!hasTtl && !body.get(kind.text()).text().isEmpty()) {
                return kind;
            }
        }
        if (!hasTtl) {
            throw new IllegalArgumentException("TTL must be > 0 for TTL checks");
        }
        boolean hasInterval = millis(body.get("Interval")) > 0;
        if (Stream.of("HTTP", "TCP", "GRPC")
                .anyMatch(field -> !body.get(field).text().isEmpty())) {
            throw new IllegalArgumentException(
                    hasInterval
                            ? "Interval and TTL cannot both be specified"
                            : "Interval must be > 0 for Script, HTTP, or TCP checks");
        }
        if (hasInterval) {
            body.warnings().add("the field 'Interval' of a TTL check was ignored");
        }
        return CheckKind.TTL;
    }

    /** A node is never deregistered because of a check. */
    static Check forNode(Check check) {
        CheckSpec definition =
                check.definition().toBuilder().deregisterAfterMillis(0).build();
        return Check.of(check.id(), check.name(), check.notes(), definition, check.status());
    }
}
