package io.fairlead.server.adapter.nacos;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.JsonNode;
import io.fairlead.server.adapter.nacos.proto.Metadata;
import io.fairlead.server.adapter.nacos.proto.Payload;
import io.fairlead.server.common.Json;
import io.fairlead.server.limits.LimitExceededException;
import io.fairlead.server.limits.RequestJson;
import io.fairlead.server.replica.Caller;
import java.io.IOException;
import java.util.Map;

/**
 * A decoded Nacos gRPC request.
 *
 * @param metadata the metadata of the payload
 * @param json the body
 * @param caller the sender, with the access token from the message
 */
record NacosGrpcRequest(Metadata metadata, JsonNode json, Caller caller) {
    /**
     * Decodes a payload.
     *
     * @throws IllegalArgumentException if the body is not JSON, or exceeds a limit
     */
    static NacosGrpcRequest of(Caller caller, Payload payload) {
        byte[] body = payload.getBody().getValue().toByteArray();
        try {
            JsonNode json = RequestJson.parse(body.length == 0 ? new byte[] {'{', '}'} : body);
            String inMetadata = tokenInMetadata(payload);
            String token = inMetadata.isEmpty()
                    ? json.path("headers").path("accessToken").asText("")
                    : inMetadata;
            return new NacosGrpcRequest(payload.getMetadata(), json, TokenCaller.of(caller, token));
        } catch (IOException e) {
            // The parser's message may quote a token.
            throw new IllegalArgumentException("the body is not valid JSON", e);
        } catch (LimitExceededException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    /** Returns the token in the headers of a payload, whose names are not case-sensitive. Empty if there is none. */
    static String tokenInMetadata(Payload payload) {
        String bearer = "";
        for (Map.Entry<String, String> header :
                payload.getMetadata().getHeadersMap().entrySet()) {
            if (header.getKey().equalsIgnoreCase("accessToken") && TokenCaller.isToken(header.getValue())) {
                return header.getValue();
            }
            if (header.getKey().equalsIgnoreCase("authorization")) {
                bearer = Caller.tokenIn(header.getValue());
            }
        }
        return bearer;
    }

    static NacosPassword passwordInMetadata(Payload payload) {
        Metadata metadata = payload.getMetadata();
        return new NacosPassword(
                NacosLimits.checkField(metadata.getHeadersOrDefault("username", "")),
                NacosLimits.checkField(metadata.getHeadersOrDefault("password", "")));
    }

    /** Finds the token that some clients put into the body, without building a tree. Empty if there is none. */
    static String tokenInBody(Payload payload) {
        try (JsonParser parser =
                Json.MAPPER.createParser(payload.getBody().getValue().newInput())) {
            parser.nextToken();
            return findField(parser, "headers") && findField(parser, "accessToken") ? parser.getValueAsString("") : "";
        } catch (IOException e) {
            return "";
        }
    }

    /** Advances from the start of an object to the value of a field. */
    private static boolean findField(JsonParser parser, String wanted) throws IOException {
        if (!parser.isExpectedStartObjectToken()) {
            return false;
        }
        for (String name = parser.nextFieldName(); name != null; name = parser.nextFieldName()) {
            parser.nextToken();
            if (name.equals(wanted)) {
                return true;
            }
            parser.skipChildren();
        }
        return false;
    }

    /** Estimates the heap of the parsed body, apart from its text. */
    long treeBytes() {
        return treeBytes(json);
    }

    private static long treeBytes(JsonNode node) {
        long bytes = 96;
        for (JsonNode child : node) {
            bytes += treeBytes(child);
        }
        return bytes;
    }

    /** Returns a short string field; empty if it is missing or null. */
    String text(String field) {
        JsonNode value = json.path(field);
        return NacosLimits.checkField(value.isNull() ? "" : value.asText(""));
    }

    NacosConfigClient reader() {
        return new NacosConfigClient(
                caller,
                metadata.getClientIp(),
                text("tag").isEmpty() ? metadata.getHeadersOrDefault("Vipserver-Tag", "") : text("tag"));
    }

    /** The name of the Nacos request class. */
    String type() {
        return metadata.getType();
    }
}
