package io.fairlead.client;

import com.grack.nanojson.JsonArray;
import com.grack.nanojson.JsonObject;
import com.grack.nanojson.JsonParser;
import com.grack.nanojson.JsonParserException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The JSON forms of the native HTTP API, which the disk cache uses too. Malformed input is an {@link IOException}. */
final class Json {
    private Json() {}

    static JsonObject parse(String text) throws IOException {
        try {
            return JsonParser.object().from(text);
        } catch (JsonParserException e) {
            throw new IOException("expected a JSON object", e);
        }
    }

    static String string(JsonObject json, String field) throws IOException {
        if (!json.isString(field)) {
            throw new IOException("the field '" + field + "' is missing");
        }
        return json.getString(field);
    }

    static List<JsonObject> objects(JsonObject json, String field) throws IOException {
        if (!(json.get(field) instanceof JsonArray array)) {
            throw new IOException("the field '" + field + "' is missing");
        }
        List<JsonObject> objects = new ArrayList<>();
        for (Object element : array) {
            if (!(element instanceof JsonObject object)) {
                throw new IOException("'" + field + "' must contain objects");
            }
            objects.add(object);
        }
        return objects;
    }

    static Map<String, String> strings(JsonObject json, String field) {
        Map<String, String> strings = new HashMap<>();
        json.getObject(field, new JsonObject()).forEach((key, value) -> strings.put(key, String.valueOf(value)));
        return strings;
    }

    static JsonObject of(Key key) {
        JsonObject json = new JsonObject();
        json.put("namespace", key.name().namespace());
        json.put("group", key.name().group());
        json.put(key.isService() ? "service" : "name", key.name().name());
        return json;
    }

    static Key key(JsonObject json) throws IOException {
        boolean isService = json.has("service");
        return new Key(
                isService,
                new Name(
                        string(json, "namespace"),
                        string(json, "group"),
                        string(json, isService ? "service" : "name")));
    }

    static JsonObject of(Instance instance) {
        return JsonObject.builder()
                .value("id", instance.id())
                .value("host", instance.host())
                .value("port", instance.port())
                .value("securePort", instance.securePort())
                .value("effectiveStatus", instance.status())
                .value("weight", instance.weight())
                .value("zone", instance.zone())
                .object("metadata", instance.metadata())
                .value("revision", instance.revision())
                .done();
    }

    static Instance instance(JsonObject json) throws IOException {
        return new Instance(
                string(json, "id"),
                string(json, "host"),
                json.getInt("port"),
                json.getInt("securePort"),
                string(json, "effectiveStatus"),
                json.getDouble("weight", 1),
                json.getString("zone", ""),
                strings(json, "metadata"),
                json.getLong("revision"));
    }

    static JsonObject of(Document document) {
        return JsonObject.builder()
                .value("version", document.version())
                .value("type", document.type())
                .value("canary", document.isCanary())
                .value("md5", document.md5())
                .value("content", document.content())
                .done();
    }

    static Document document(Name name, JsonObject json) throws IOException {
        return new Document(
                name,
                json.getLong("version"),
                string(json, "type"),
                json.getBoolean("canary"),
                string(json, "md5"),
                string(json, "content"));
    }
}
