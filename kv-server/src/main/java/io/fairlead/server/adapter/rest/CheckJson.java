package io.fairlead.server.adapter.rest;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fairlead.server.common.Json;
import io.fairlead.server.service.registry.Check;
import io.fairlead.server.service.registry.CheckSpec;
import io.fairlead.server.service.registry.CheckStatus;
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
     * @throws IllegalArgumentException if a check is invalid
     */
    static Instance withChecks(Instance instance, @Nullable JsonNode json) {
        if (json == null || json.isNull()) {
            return instance;
        }
        if (!json.isArray() || !json.valueStream().allMatch(JsonNode::isObject)) {
            throw new IllegalArgumentException("'checks' must be a list of objects");
        }
        List<Check> checks = new ArrayList<>(instance.checks());
        json.valueStream()
                .filter(one -> instance.findCheck(one.path("id").asText("")) == null)
                .forEach(one -> checks.add(parse((ObjectNode) one)));
        return instance.toBuilder().checks(checks).build();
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
