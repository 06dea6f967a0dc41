package io.fairlead.server.limits;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DiscardUnknownFieldsParser;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import com.google.protobuf.WireFormat;
import java.io.IOException;

/**
 * Parses a protobuf message that a client has sent. A field of 2 bytes can become an object of 100, so the fields are
 * counted first, and unknown ones are dropped.
 */
public final class RequestProto {
    private static final long MAX_FIELDS = Runtime.getRuntime().maxMemory() / 2048;
    /** The parser rejects deeper messages. */
    private static final int MAX_DEPTH = 100;

    private final CodedInputStream input;
    private long fields;

    private RequestProto(CodedInputStream input) {
        this.input = input;
    }

    /** Returns a message of the same type as {@code type}. Throws {@link LimitExceededException} past the limit. */
    public static <M extends Message> M parse(M type, byte[] bytes, int offset, int length)
            throws InvalidProtocolBufferException {
        return parse(type, bytes, offset, length, MAX_FIELDS);
    }

    static <M extends Message> M parse(M type, byte[] bytes, int offset, int length, long maxFields)
            throws InvalidProtocolBufferException {
        if (length > maxFields && countFields(type, bytes, offset, length) > maxFields) {
            throw MemoryLimits.PROTOBUF_FIELDS.tooLarge(maxFields + " on this member");
        }
        @SuppressWarnings("unchecked") // A message's parser returns messages of the same type.
        Parser<M> parser = (Parser<M>) type.getParserForType();
        return DiscardUnknownFieldsParser.wrap(parser).parseFrom(bytes, offset, length);
    }

    private static long countFields(Message type, byte[] bytes, int offset, int length)
            throws InvalidProtocolBufferException {
        RequestProto counter = new RequestProto(CodedInputStream.newInstance(bytes, offset, length));
        try {
            counter.count(type.getDescriptorForType(), 0);
        } catch (InvalidProtocolBufferException e) {
            throw e;
        } catch (IOException e) {
            throw new InvalidProtocolBufferException(e);
        }
        return counter.fields;
    }

    private void count(Descriptor type, int depth) throws IOException {
        for (int tag = input.readTag(); tag != 0; tag = input.readTag()) {
            fields++;
            FieldDescriptor field = WireFormat.getTagWireType(tag) == WireFormat.WIRETYPE_LENGTH_DELIMITED
                    ? type.findFieldByNumber(WireFormat.getTagFieldNumber(tag))
                    : null;
            if (field != null && field.getType() == FieldDescriptor.Type.MESSAGE && depth < MAX_DEPTH) {
                int outerLimit = input.pushLimit(input.readRawVarint32());
                count(field.getMessageType(), depth + 1);
                input.popLimit(outerLimit);
            } else if (field != null && field.isPackable()) {
                int packedBytes = input.readRawVarint32();
                input.skipRawBytes(packedBytes);
                fields += packedBytes;
            } else if (!input.skipField(tag)) {
                throw new InvalidProtocolBufferException("a group ends that has not begun");
            }
        }
    }
}
