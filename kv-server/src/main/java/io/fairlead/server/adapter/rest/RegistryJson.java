package io.fairlead.server.adapter.rest;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.util.ByteArrayBuilder;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fairlead.server.api.http.HttpBody;
import io.fairlead.server.api.http.WebException;
import io.fairlead.server.api.http.WebResponse;
import io.fairlead.server.common.Json;
import io.fairlead.server.limits.RequestJson;
import io.fairlead.server.service.registry.InstanceJson;
import io.fairlead.server.service.registry.RegisteredInstance;
import io.fairlead.server.service.registry.RegistryEvent;
import io.fairlead.server.service.registry.RegistrySnapshot;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Converts registry data to JSON responses, and parses request bodies. */
final class RegistryJson {
    private static final int MAX_EXCERPT_LENGTH = 200;

    private RegistryJson() {}

    static ObjectNode object() {
        return Json.MAPPER.createObjectNode();
    }

    static ArrayNode array() {
        return Json.MAPPER.createArrayNode();
    }

    static WebResponse response(ObjectNode json) {
        ByteArrayBuilder bytes = new ByteArrayBuilder();
        try (JsonGenerator out = Json.MAPPER.createGenerator(bytes)) {
            json.serialize(out, Json.MAPPER.getSerializerProviderInstance());
            out.writeRaw('\n');
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return response(HttpBody.of(bytes.toByteArray()));
    }

    static WebResponse response(HttpBody json) {
        return WebResponse.of(200, WebResponse.JSON, json);
    }

    /** Shortens a piece of a request body for an error message. */
    static String excerpt(Object input) {
        String text = input.toString();
        return text.length() <= MAX_EXCERPT_LENGTH ? text : text.substring(0, MAX_EXCERPT_LENGTH) + "...";
    }

    static ObjectNode of(RegistryEvent event) {
        ObjectNode json = object();
        json.put("revision", event.revision());
        json.put("atMillis", event.atMillis());
        json.put("kind", event.kind().name().toLowerCase(Locale.ROOT));
        json.put("why", event.reason());
        json.set("instance", InstanceResponse.of(event.instance()));
        return json;
    }

    /** Estimates the heap of a snapshot that was loaded for one request. */
    static long heapBytes(RegistrySnapshot snapshot) {
        return snapshot.instances().mapToLong(RegisteredInstance::heapBytes).sum();
    }

    /** Rejects a field that is not in {@code known}, since it is probably misspelled. */
    static void rejectUnknownFields(ObjectNode json, List<String> known) {
        json.fieldNames().forEachRemaining(name -> {
            if (!known.contains(name)) {
                throw new WebException(
                        400, "unknown field '" + excerpt(name) + "': must be one of " + String.join(", ", known));
            }
        });
    }

    /** The objects in an array field; none if it is absent. */
    static List<ObjectNode> objectList(ObjectNode body, String name) {
        List<ObjectNode> objects = new ArrayList<>();
        JsonNode array = body.path(name);
        array.forEach(one -> {
            if (one instanceof ObjectNode object) {
                objects.add(object);
            }
        });
        if (body.hasNonNull(name) && (!array.isArray() || objects.size() < array.size())) {
            throw new WebException(400, "'" + name + "' must be an array of objects");
        }
        return objects;
    }

    /** The text of a field. It is required if the default value is empty. */
    static String field(ObjectNode json, String name, String defaultValue) {
        JsonNode text = json.path(name);
        if (text.isMissingNode() && defaultValue.isEmpty()) {
            throw new WebException(400, "'" + name + "' is missing in " + excerpt(json));
        }
        return text.asText(defaultValue);
    }

    /** The object in a request's body; an empty one for no body, which generated clients send as {@code null}. */
    static ObjectNode read(HttpBody body) {
        if (body.plain().length == 0) {
            return object();
        }
        try {
            JsonNode json = RequestJson.parse(body.plain());
            if (json instanceof ObjectNode object) {
                return object;
            }
            if (json.isNull()) {
                return object();
            }
            throw new WebException(400, "the body must be a JSON object");
        } catch (JsonProcessingException e) {
            throw new WebException(400, "the body is not valid JSON: " + InstanceJson.describeError(e));
        } catch (IOException e) {
            throw new WebException(400, "the body is not valid JSON: " + e.getMessage());
        }
    }
}
