package io.fairlead.server.adapter.nacos;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.Any;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.WireFormat;
import io.fairlead.server.adapter.nacos.proto.Metadata;
import io.fairlead.server.adapter.nacos.proto.Payload;
import io.fairlead.server.common.Json;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * A gRPC response or server push for a Nacos client.
 *
 * @param type the name of the Nacos message class
 * @param json its fields
 */
record NacosMessage(String type, ObjectNode json) {
    private static final int FAILED = 500;

    /** The connection has not been set up. This code makes the client reconnect. */
    static final int UNREGISTERED = 301;

    static final int UNKNOWN_TYPE = 302;
    static final int NOT_READY = 300;

    /** Creates a server push. */
    static NacosMessage push(String type) {
        ObjectNode json = Json.MAPPER.createObjectNode();
        json.putObject("headers");
        return new NacosMessage(type, json);
    }

    /** Creates a success response. */
    static NacosMessage success(String type) {
        ObjectNode json = Json.MAPPER.createObjectNode();
        json.put("resultCode", 200).put("errorCode", 0).put("success", true);
        return new NacosMessage(type, json);
    }

    static NacosMessage failure(String type, int errorCode, String message) {
        ObjectNode json = Json.MAPPER.createObjectNode();
        json.put("resultCode", FAILED)
                .put("errorCode", errorCode)
                .put("success", false)
                .put("message", message);
        return new NacosMessage(type, json);
    }

    /** Returns the parts of a {@code Payload} whose body is the given text. The parts of the text are not copied. */
    static byte[][] frame(String type, List<byte[]> text) {
        int size = text.stream().mapToInt(part -> part.length).sum();
        ByteArrayOutputStream head = new ByteArrayOutputStream();
        try {
            CodedOutputStream out = CodedOutputStream.newInstance(head, 128);
            out.writeMessage(
                    Payload.METADATA_FIELD_NUMBER,
                    Metadata.newBuilder().setType(type).build());
            out.writeTag(Payload.BODY_FIELD_NUMBER, WireFormat.WIRETYPE_LENGTH_DELIMITED);
            out.writeUInt32NoTag(CodedOutputStream.computeUInt32Size(Any.VALUE_FIELD_NUMBER, size) + size);
            out.writeTag(Any.VALUE_FIELD_NUMBER, WireFormat.WIRETYPE_LENGTH_DELIMITED);
            out.writeUInt32NoTag(size);
            out.flush();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return Stream.concat(Stream.of(head.toByteArray()), text.stream()).toArray(byte[][]::new);
    }

    /** Joins the parts of a text or a message. */
    static byte[] join(List<byte[]> parts) {
        ByteBuffer whole =
                ByteBuffer.allocate(parts.stream().mapToInt(part -> part.length).sum());
        parts.forEach(whole::put);
        return whole.array();
    }

    /** Returns the parts of a small message. */
    byte[][] encode() {
        return frame(type, List.of(json.toString().getBytes(UTF_8)));
    }

    /** Returns the parts of this message with one more field, whose value is JSON that many messages share. */
    byte[][] encodeWith(String field, List<byte[]> value) {
        String own = json.toString();
        List<byte[]> text = new ArrayList<>();
        text.add((own.substring(0, own.length() - 1) + ",\"" + field + "\":").getBytes(UTF_8));
        text.addAll(value);
        text.add(new byte[] {'}'});
        return frame(type, text);
    }

    /** Adds a string field and returns this message. */
    NacosMessage with(String field, String value) {
        json.put(field, value);
        return this;
    }
}
