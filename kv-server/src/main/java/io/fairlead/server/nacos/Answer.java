package io.fairlead.server.nacos;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fairlead.server.registry.InstanceJson;

/**
 * An answer, or something that a client is told: the name of a class of its own, and the fields of that.
 *
 * @param type the class
 * @param json its fields
 */
record Answer(String type, ObjectNode json) {
    private static final int FAILED = 500;

    /** The request has an unknown type, or the connection has not been set up: 301 has a client begin anew. */
    static final int UNREGISTERED = 301;

    static final int UNKNOWN_TYPE = 302;
    static final int NOT_READY = 300;

    /** Something that a client is told unasked. */
    static Answer push(String type) {
        ObjectNode json = InstanceJson.MAPPER.createObjectNode();
        json.putObject("headers");
        return new Answer(type, json);
    }

    /** It went well. */
    static Answer done(String type) {
        ObjectNode json = InstanceJson.MAPPER.createObjectNode();
        json.put("resultCode", 200).put("errorCode", 0).put("success", true);
        return new Answer(type, json);
    }

    static Answer failed(String type, int errorCode, String message) {
        ObjectNode json = InstanceJson.MAPPER.createObjectNode();
        json.put("resultCode", FAILED)
                .put("errorCode", errorCode)
                .put("success", false)
                .put("message", message);
        return new Answer(type, json);
    }

    /** The same with one more text. */
    Answer with(String field, String value) {
        json.put(field, value);
        return this;
    }
}
