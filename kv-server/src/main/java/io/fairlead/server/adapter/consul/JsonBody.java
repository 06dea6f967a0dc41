package io.fairlead.server.adapter.consul;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fairlead.server.api.http.HttpBody;
import io.fairlead.server.api.http.Warnings;
import io.fairlead.server.api.http.WebException;
import io.fairlead.server.common.Durations;
import io.fairlead.server.common.Json;
import io.fairlead.server.limits.LimitExceededException;
import io.fairlead.server.limits.RequestJson;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * A JSON request body, or a value within one. Field names may be written as {@code EnableTagOverride} or
 * {@code enable_tag_override}. A value of the wrong type is an error, unless it is empty.
 *
 * @param warnings those of the request
 */
record JsonBody(JsonNode json, Warnings warnings) {
    private static final long NANOS_PER_SECOND = 1_000_000_000;
    private static final List<String> BOOLEANS = List.of("true", "false", "1");
    private static final List<String> EMPTY_VALUES = List.of("", "0");

    /** Parses a request body; an empty body yields an empty object. */
    static JsonBody parse(HttpBody body, Warnings warnings) {
        if (body.plain().length == 0) {
            return new JsonBody(Json.MAPPER.createObjectNode(), warnings);
        }
        try {
            return new JsonBody(RequestJson.parse(body.plain()), warnings);
        } catch (LimitExceededException e) {
            throw new WebException(413, "Request decode failed: " + e.getMessage());
        } catch (IOException e) {
            throw new WebException(400, "Request decode failed: " + e.getMessage());
        }
    }

    /** A value within this one. */
    JsonBody child(JsonNode value) {
        return new JsonBody(value, warnings);
    }

    static String normalize(String name) {
        return name.replace("_", "").toLowerCase(Locale.ROOT);
    }

    static boolean isSameName(String one, String other) {
        return (one.indexOf('_') < 0 && other.indexOf('_') < 0)
                ? one.equalsIgnoreCase(other)
                : one.replace("_", "").equalsIgnoreCase(other.replace("_", ""));
    }

    /** Returns a field, which may be missing. */
    JsonBody get(String name) {
        JsonNode exact = require(json.isObject(), "an object").path(name);
        if (!exact.isMissingNode() || !json.isObject()) {
            return child(exact.isNull() ? MissingNode.getInstance() : exact);
        }

        for (Map.Entry<String, JsonNode> field : json.properties()) {
            if (isSameName(field.getKey(), name) && !field.getValue().isNull()) {
                return child(field.getValue());
            }
        }
        return child(MissingNode.getInstance());
    }

    /** Whether a field is there, even if it is null. */
    boolean has(String name) {
        return json.propertyStream().anyMatch(field -> isSameName(field.getKey(), name));
    }

    boolean isPresent() {
        return !json.isMissingNode();
    }

    String text() {
        return require(json.isValueNode(), "a string").asText("");
    }

    String textOr(String ifEmpty) {
        return text().isEmpty() ? ifEmpty : text();
    }

    List<String> asStrings() {
        List<JsonBody> elements = elements();
        return elements.isEmpty()
                ? List.of()
                : elements.stream().map(JsonBody::text).toList();
    }

    boolean asBoolean() {
        return require(BOOLEANS.contains(json.asText()), "true or false").asBoolean(false);
    }

    /** Returns the value as an integer, or the default if it is missing. */
    int asInt(int defaultValue) {
        if (json.isMissingNode()) {
            return defaultValue;
        }
        if (!json.canConvertToInt()) {
            throw new WebException(400, "Request decode failed: '" + json + "' is not an integer");
        }
        return json.asInt();
    }

    /** Parses a Go duration string or a number of nanoseconds; zero if the value is missing. */
    Duration duration() {
        if (json.isNumber()) {
            return Duration.ofNanos(json.asLong());
        }
        if (text().isEmpty()) {
            return Duration.ZERO;
        }
        return Durations.parse(text())
                .orElseThrow(() -> new WebException(400, "Request decode failed: invalid duration \"" + text() + "\""));
    }

    /** The duration in seconds, rounded up; 0 if it is missing or not positive. */
    long seconds() {
        long nanos = duration().toNanos();
        return nanos <= 0 ? 0 : Math.max(1, (nanos + NANOS_PER_SECOND - 1) / NANOS_PER_SECOND);
    }

    List<JsonBody> elements() {
        return require(json.isArray(), "a list").isEmpty()
                ? List.of()
                : json.valueStream().map(this::child).toList();
    }

    Map<String, String> asStringMap() {
        Map<String, String> texts = new LinkedHashMap<>();
        for (Map.Entry<String, JsonNode> field :
                require(json.isObject(), "an object").properties()) {
            texts.put(field.getKey(), child(field.getValue()).text());
        }
        return texts;
    }

    /** Returns HTTP headers. A single value may stand for a list. */
    Map<String, List<String>> asStringLists() {
        Map<String, List<String>> lists = new LinkedHashMap<>();
        for (Map.Entry<String, JsonNode> field : asObject().properties()) {
            JsonBody value = child(field.getValue());
            lists.put(field.getKey(), value.json.isTextual() ? List.of(value.text()) : value.asStrings());
        }
        return lists;
    }

    /** Returns the unmodified JSON object; an empty one if the value is missing. */
    ObjectNode asObject() {
        return require(json.isObject(), "an object") instanceof ObjectNode object
                ? object
                : Json.MAPPER.createObjectNode();
    }

    private JsonNode require(boolean hasType, String type) {
        if (!hasType && !json.isMissingNode() && !(json.isEmpty() && EMPTY_VALUES.contains(json.asText("")))) {
            throw new WebException(400, "Request decode failed: '" + json + "' is not " + type);
        }
        return json;
    }
}
