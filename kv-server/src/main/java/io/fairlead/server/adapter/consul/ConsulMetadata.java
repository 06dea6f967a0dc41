package io.fairlead.server.adapter.consul;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fairlead.server.api.http.Warnings;
import io.fairlead.server.common.Json;
import io.fairlead.server.limits.RequestJson;
import io.fairlead.server.service.registry.ConsulAttributes;
import io.fairlead.server.service.registry.Instance;
import io.fairlead.server.service.registry.RegisteredInstance;
import java.util.HashMap;
import java.util.Map;

/** Consul attributes that only this adapter reads. They are stored in a record's extras and returned unchanged. */
final class ConsulMetadata {
    static final String ADDRESSES = "consul.taggedAddresses";
    static final String MESH = "consul.mesh";
    static final String TAG_OVERRIDE = "consul.enableTagOverride";
    private static final String DESCRIPTION_PREFIX = "consul.check.";

    private ConsulMetadata() {}

    static ObjectNode taggedAddresses(RegisteredInstance registered) {
        return readObject(registered, ADDRESSES);
    }

    static ObjectNode meshFields(RegisteredInstance registered) {
        return ConsulAttributes.read(
                registered,
                MESH,
                Json.MAPPER.createObjectNode(),
                text -> MeshFields.of(new JsonBody(parse(text), new Warnings())));
    }

    /** The extra that has a {@link CatalogCheck#description}. */
    static String descriptionKey(String checkId) {
        return DESCRIPTION_PREFIX + checkId;
    }

    static ObjectNode checkDescription(RegisteredInstance registered, String checkId) {
        return readObject(registered, descriptionKey(checkId)).retain("Type", "Definition");
    }

    static Map<String, String> checkDescriptions(Instance instance) {
        Map<String, String> descriptions = new HashMap<>(instance.extras());
        descriptions.keySet().removeIf(name -> !name.startsWith(DESCRIPTION_PREFIX));
        return descriptions;
    }

    private static ObjectNode readObject(RegisteredInstance registered, String name) {
        return ConsulAttributes.read(registered, name, Json.MAPPER.createObjectNode(), ConsulMetadata::parse);
    }

    private static ObjectNode parse(String text) {
        // Deep nesting would make the whole list that contains it unwritable.
        RequestJson.check(text.getBytes(UTF_8));
        return ConsulAttributes.fromJson(text, ObjectNode.class);
    }

    static String toJson(Object value) {
        try {
            return Json.MAPPER.writeValueAsString(value);
        } catch (JsonProcessingException e) {
            throw new IllegalStateException("cannot serialize Consul metadata", e);
        }
    }
}
