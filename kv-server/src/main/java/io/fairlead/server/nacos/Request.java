package io.fairlead.server.nacos;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.Any;
import com.google.protobuf.ByteString;
import io.fairlead.server.nacos.proto.Metadata;
import io.fairlead.server.nacos.proto.Payload;
import io.fairlead.server.registry.InstanceJson;
import io.fairlead.server.replica.Caller;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Map;

/**
 * What a client has sent.
 *
 * @param metadata what stands before it
 * @param json its fields
 * @param caller who has sent it, with the token that stands inside
 */
record Request(Metadata metadata, JsonNode json, Caller caller) {
    /**
     * Reads what came over the network.
     *
     * @throws IllegalArgumentException if it is no JSON
     */
    static Request of(Caller caller, Payload payload) {
        byte[] body = payload.getBody().getValue().toByteArray();
        try {
            JsonNode json = InstanceJson.MAPPER.readTree(body.length == 0 ? new byte[] {'{', '}'} : body);
            Map<String, String> headers = payload.getMetadata().getHeadersMap();
            String token = headers.getOrDefault(
                    "accessToken", json.path("headers").path("accessToken").asText(""));
            return new Request(payload.getMetadata(), json, SignedIn.of(caller, token));
        } catch (IOException e) {
            throw new IllegalArgumentException("the body is no JSON: " + e.getMessage(), e);
        }
    }

    static byte[] written(Answer answer) {
        try {
            return Payload.newBuilder()
                    .setMetadata(Metadata.newBuilder().setType(answer.type()))
                    .setBody(Any.newBuilder()
                            .setValue(ByteString.copyFrom(InstanceJson.MAPPER.writeValueAsBytes(answer.json()))))
                    .build()
                    .toByteArray();
        } catch (IOException e) {
            throw new UncheckedIOException("an answer cannot be written", e);
        }
    }

    /** A text; empty if there is none. */
    String text(String field) {
        JsonNode value = json.path(field);
        return value.isNull() ? "" : value.asText("");
    }

    Reader reader() {
        return new Reader(
                caller,
                metadata.getClientIp(),
                text("tag").isEmpty() ? metadata.getHeadersOrDefault("Vipserver-Tag", "") : text("tag"));
    }

    /** The name of its class. */
    String type() {
        return metadata.getType();
    }
}
