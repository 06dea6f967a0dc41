package io.fairlead.server.adapter.rest;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fairlead.server.common.Json;
import io.fairlead.server.service.registry.Check;
import io.fairlead.server.service.registry.CheckSpec;
import io.fairlead.server.service.registry.CheckStatus;
import io.fairlead.server.service.registry.HealthCheck;
import io.fairlead.server.service.registry.Instance;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads the health checks of a registration. */
final class CheckJson {
    /** Response fields are included, so that a client can send back what it read. */
    private static final List<String> FIELDS =
            List.of("id", "name", "notes", "definition", "status", "output", "expired");

    private CheckJson() {}

    /**
     * The instance with the checks of a request. Those that stand for its field {@code check} are there already.
     *
     * <p>A response has a summary of {@code checks} in {@code check}. If a client sends both back, the one that it has
     * changed applies. For an instance that was registered with {@code check}, that field applies.
     *
     * @param isResponse whether the request is a response that is sent back
     * @throws IllegalArgumentException if a check is invalid
     */
    static Instance withChecks(
            Instance instance, @Nullable JsonNode json, boolean isResponse, @Nullable Instance stored) {
        if (json == null || json.isNull()) {
            return instance;
        }
        if (!json.isArray() || !json.valueStream().allMatch(JsonNode::isObject)) {
            throw new IllegalArgumentException("'checks' must be a list of objects");
        }
        HealthCheck summary = stored == null || stored.check() != null || !isResponse
                ? null
                : HealthCheck.summarizing(stored.checks());
        List<Check> listed = json.valueStream()
                .filter(one ->
                        summary != null || instance.findCheck(one.path("id").asText("")) == null)
                .map(one -> parse((ObjectNode) one))
                .toList();
        HealthCheck sent = instance.check();
        if (sent == null || sent.equals(summary) || (isResponse && sent.equals(HealthCheck.summarizing(listed)))) {
            return instance.toBuilder().checks(listed).check(null).build();
        }
        List<Check> checks = new ArrayList<>(instance.checks());
        listed.stream()
                .filter(one ->
                        summary == null || HealthCheck.of(one.definition()).isEmpty())
                .forEach(checks::add);
        return instance.withChecks(checks);
    }

    /** Whether {@code json} has another definition for a check that stands for the instance's field {@code check}. */
    static boolean contradicts(JsonNode json, Instance instance) {
        return json.valueStream().anyMatch(one -> {
            Check own = instance.findCheck(one.path("id").asText(""));
            try {
                return own != null && !own.definition().equals(definition(one.path("definition")));
            } catch (IllegalArgumentException e) {
                return true;
            }
        });
    }

    private static Check parse(ObjectNode json) {
        RegistryJson.rejectUnknownFields(json, FIELDS);
        CheckSpec spec = definition(json.path("definition"));
        CheckStatus status = CheckStatus.of(json.path("status").asText(CheckStatus.PASSING.text()));
        return Check.of(
                        json.path("id").asText(""),
                        json.path("name").asText(""),
                        json.path("notes").asText(""),
                        spec,
                        status)
                .withResult(
                        status,
                        spec.kind().isProbed() ? "" : json.path("output").asText(""));
    }

    private static CheckSpec definition(JsonNode json) {
        if (!json.isObject()) {
            throw new IllegalArgumentException("a check needs a 'definition', which is an object");
        }
        try {
            return Json.MAPPER.treeToValue(json, CheckSpec.class).toBuilder().build();
        } catch (JsonProcessingException e) {
            // Jackson's message can quote a header's value.
            throw new IllegalArgumentException(
                    e.getCause() instanceof IllegalArgumentException known
                            ? known.getMessage()
                            : "the definition of a check has an unknown or invalid field" + fieldOf(e));
        }
    }

    private static String fieldOf(JsonProcessingException e) {
        return e instanceof JsonMappingException mapping && !mapping.getPath().isEmpty()
                ? ": '"
                        + RegistryJson.excerpt(
                                String.valueOf(mapping.getPath().get(0).getFieldName())) + "'"
                : "";
    }
}
