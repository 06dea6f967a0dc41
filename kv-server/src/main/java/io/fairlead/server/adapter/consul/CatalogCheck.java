package io.fairlead.server.adapter.consul;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fairlead.server.api.http.WebException;
import io.fairlead.server.common.Json;
import io.fairlead.server.service.registry.Check;
import io.fairlead.server.service.registry.CheckSpec;
import io.fairlead.server.service.registry.CheckStatus;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * A check that a client writes into the catalog. As in Consul, its status is what the client says, and its definition is
 * only kept for tools that run such checks.
 *
 * @param serviceId empty for a check of the node
 * @param description the JSON of its {@code Type} and {@code Definition}; empty if it has neither
 */
record CatalogCheck(String serviceId, Check check, String description) {
    private static final List<String> TARGETS = List.of("HTTP", "TCP", "GRPC");

    /** Clients send back what they have read, including the fields that are derived. */
    private static final Set<String> FIELDS = UnsupportedInput.normalized(
            "Node CheckID Name Status Notes Output ServiceID Type Definition ServiceName ServiceTags Interval Timeout"
                    + " CreateIndex ModifyIndex");

    static CatalogCheck parse(JsonBody body) {
        UnsupportedInput.checkOthers(body, FIELDS);
        String id = body.get("CheckID").textOr(body.get("Name").text());
        if (id.isEmpty()) {
            throw new WebException(500, "failed inserting check: it has neither a CheckID nor a Name");
        }
        CheckStatus status = CheckStatus.of(body.get("Status").textOr(CheckStatus.CRITICAL.text()));
        Check check = Check.of(id, body.get("Name").text(), body.get("Notes").text(), CheckSpec.NONE, status)
                .withResult(status, body.get("Output").text());
        ObjectNode definition = definition(body.get("Definition"));
        String type = body.get("Type")
                .textOr(TARGETS.stream()
                        .filter(definition::has)
                        .map(target -> target.toLowerCase(Locale.ROOT))
                        .findFirst()
                        .orElse(definition.has("TTL") ? "ttl" : ""));
        ObjectNode description = Json.MAPPER.createObjectNode().put("Type", type);
        description.set("Definition", definition);
        return new CatalogCheck(
                body.get("ServiceID").text(),
                check,
                type.isEmpty() && definition.isEmpty() ? "" : ConsulMetadata.toJson(description));
    }

    private static ObjectNode definition(JsonBody body) {
        ObjectNode json = Json.MAPPER.createObjectNode();
        for (String field : List.of("HTTP", "Method", "Body", "TLSServerName", "TCP", "GRPC")) {
            if (!body.get(field).text().isEmpty()) {
                json.put(field, body.get(field).text());
            }
        }
        if (!body.get("Header").asStringLists().isEmpty()) {
            json.set("Header", Json.MAPPER.valueToTree(body.get("Header").asStringLists()));
        }
        for (String field : List.of("TLSSkipVerify", "DisableRedirects", "TCPUseTLS", "GRPCUseTLS")) {
            if (body.get(field).asBoolean()) {
                json.put(field, true);
            }
        }
        for (String field : List.of("Interval", "Timeout", "DeregisterCriticalServiceAfter", "TTL")) {
            if (body.get(field).seconds() > 0) {
                json.put(field, inGoFormat(body.get(field).duration()));
            }
        }
        return json;
    }

    private static String inGoFormat(Duration duration) {
        if (duration.toSeconds() == 0) {
            return decimal(duration.toNanos(), 6) + "ms";
        }
        return (duration.toHours() > 0 ? duration.toHours() + "h" : "")
                + (duration.toMinutes() > 0 ? duration.toMinutesPart() + "m" : "")
                + decimal(duration.minusMinutes(duration.toMinutes()).toNanos(), 9) + "s";
    }

    private static String decimal(long unscaled, int scale) {
        return BigDecimal.valueOf(unscaled, scale).stripTrailingZeros().toPlainString();
    }
}
