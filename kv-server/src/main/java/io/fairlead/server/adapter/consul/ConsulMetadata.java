package io.fairlead.server.adapter.consul;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.ByteString;
import io.fairlead.server.common.Json;
import io.fairlead.server.limits.MalformedRecords;
import io.fairlead.server.limits.RequestJson;
import io.fairlead.server.service.registry.RegisteredInstance;
import java.util.List;
import java.util.function.Function;

/**
 * Consul attributes that the registry has no field for. They are stored in an instance's extras and returned unchanged.
 */
final class ConsulMetadata {
    static final String TAGS = "consul.tags";
    static final String ADDRESSES = "consul.taggedAddresses";
    static final String TAG_OVERRIDE = "consul.enableTagOverride";
    static final String WARNING_WEIGHT = "consul.weights.warning";
    static final String NODE = "consul.node";

    /** The reason for maintenance mode. */
    static final String MAINTENANCE = "consul.maintenance";

    private ConsulMetadata() {}

    static List<String> tags(RegisteredInstance registered) {
        return read(registered, TAGS, List.of(), text -> List.of(fromJson(text, String[].class)));
    }

    static ObjectNode taggedAddresses(RegisteredInstance registered) {
        return read(registered, ADDRESSES, Json.MAPPER.createObjectNode(), text -> {
            // Deep nesting would make the whole list that contains it unwritable.
            RequestJson.check(text.getBytes(UTF_8));
            return fromJson(text, ObjectNode.class);
        });
    }

    /** A malformed value, which a client of another protocol may have written, is treated as absent. */
    private static <T> T read(RegisteredInstance registered, String name, T absent, Function<String, T> parser) {
        String text = registered.instance().extras().get(name);
        try {
            return text == null ? absent : parser.apply(text);
        } catch (RuntimeException e) {
            MalformedRecords.report(
                    "Consul service",
                    ByteString.copyFrom(registered.instance().key().storeKeyBytes()),
                    registered.revision(),
                    "only its invalid extra " + name + " is ignored");
            return absent;
        }
    }

    /** Parses stored JSON. The exception does not quote it. */
    static <T> T fromJson(String text, Class<T> type) {
        try {
            return requireNonNull(Json.MAPPER.readValue(text, type), "the value is null");
        } catch (JsonProcessingException e) {
            throw new IllegalArgumentException("the value is not JSON of the expected form", e);
        }
    }

    static String toJson(Object value) {
        try {
            return Json.MAPPER.writeValueAsString(value);
        } catch (JsonProcessingException e) {
            throw new IllegalStateException("cannot serialize Consul metadata", e);
        }
    }
}
