package io.fairlead.raft.netty.codec;

import static io.fairlead.raft.netty.codec.BackwardWriter.BYTES;
import static io.fairlead.raft.netty.codec.BackwardWriter.FIXED64;
import static io.fairlead.raft.netty.codec.BackwardWriter.VARINT;

import io.fairlead.raft.netty.codec.FieldReader.Schema;
import io.netty.buffer.ByteBuf;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.zip.CRC32C;

/** Encodes and decodes the handshake request and response. */
@SuppressWarnings("EnumOrdinal") // The enum ordinals are part of the wire format; a test pins them.
public final class HandshakeCodec {
    private static final Schema HELLO = new Schema(
            VARINT, VARINT, VARINT, FIXED64, FIXED64, FIXED64, FIXED64, VARINT, BYTES, FIXED64, VARINT, BYTES);
    private static final Schema REPLY =
            new Schema(VARINT, BYTES, VARINT, VARINT, FIXED64, FIXED64, FIXED64, VARINT, FIXED64, BYTES);

    private static final HandshakeRefusal[] REFUSALS = HandshakeRefusal.values();

    private HandshakeCodec() {}

    /** Appends the magic and a frame with {@code hello} to {@code out}. */
    public static void encode(Hello hello, ByteBuf out) {
        BackwardWriter fields = new BackwardWriter();
        fields.writeBytes(12, hello.request());
        fields.writeVarint(11, hello.groupId());
        fields.writeFixed64(10, hello.processId());
        fields.writeBytes(9, hello.address().getBytes(StandardCharsets.UTF_8));
        fields.writeVarint(8, hello.lane());
        fields.writeFixed64(7, hello.receiverId());
        fields.writeFixed64(6, hello.incarnation());
        fields.writeFixed64(5, hello.memberId());
        fields.writeFixed64(4, hello.clusterId());
        fields.writeVarint(3, hello.features());
        fields.writeVarint(2, hello.maxVersion());
        fields.writeVarint(1, hello.minVersion());
        writeFrame(fields, out);
    }

    /** Appends the magic and a frame with {@code reply} to {@code out}. */
    public static void encode(HelloReply reply, ByteBuf out) {
        BackwardWriter fields = new BackwardWriter();
        fields.writeBytes(10, reply.response());
        fields.writeFixed64(9, reply.processId());
        fields.writeVarint(8, reply.maxFrameBytes());
        fields.writeFixed64(7, reply.incarnation());
        fields.writeFixed64(6, reply.memberId());
        fields.writeFixed64(5, reply.clusterId());
        fields.writeVarint(4, reply.features());
        fields.writeVarint(3, reply.version());
        fields.writeBytes(2, reply.reason().getBytes(StandardCharsets.UTF_8));
        fields.writeVarint(1, reply.refusal().ordinal());
        writeFrame(fields, out);
    }

    private static void writeFrame(BackwardWriter fields, ByteBuf out) {
        CRC32C crc = new CRC32C();
        crc.update(fields.array(), fields.position(), fields.length());
        out.writeInt(Wire.MAGIC);
        out.writeInt(fields.length());
        out.writeInt((int) crc.getValue());
        out.writeBytes(fields.array(), fields.position(), fields.length());
    }

    /**
     * Decodes the handshake request, which is the first frame of an inbound connection.
     *
     * @throws MalformedFrameException if it is not a {@link Hello}
     */
    public static Hello decodeHello(Frame frame) {
        FieldReader in = verifyAndParseFields(frame, HELLO);
        return new Hello(
                in.getNonNegativeInt(1),
                in.getNonNegativeInt(2),
                in.getLong(3),
                in.getLong(4),
                in.getLong(5),
                in.getLong(6),
                in.getLong(7),
                in.getNonNegativeInt(8),
                readString(frame, in, 9),
                in.getLong(10),
                in.getLong(11),
                readBytes(frame, in, 12));
    }

    /**
     * Decodes the handshake response.
     *
     * @throws MalformedFrameException if it is not a {@link HelloReply}
     */
    public static HelloReply decodeReply(Frame frame) {
        FieldReader in = verifyAndParseFields(frame, REPLY);
        HandshakeRefusal refusal = REFUSALS[Math.min(in.getNonNegativeInt(1), HandshakeRefusal.OTHER.ordinal())];
        return new HelloReply(
                refusal,
                readString(frame, in, 2),
                in.getNonNegativeInt(3),
                in.getLong(4),
                in.getLong(5),
                in.getLong(6),
                in.getLong(7),
                in.getLong(8),
                in.getLong(9),
                readBytes(frame, in, 10));
    }

    private static FieldReader verifyAndParseFields(Frame frame, Schema schema) {
        new PayloadDecoder().verifyChecksum(frame, 0);
        FieldReader in = new FieldReader();
        in.parseFields(frame.array(), frame.offset(), frame.endOffset(), schema);
        return in;
    }

    private static String readString(Frame frame, FieldReader in, int field) {
        return new String(readBytes(frame, in, field), StandardCharsets.UTF_8);
    }

    private static byte[] readBytes(Frame frame, FieldReader in, int field) {
        int length = in.fieldLength(field);
        return length == 0
                ? new byte[0]
                : Arrays.copyOfRange(frame.array(), in.fieldOffset(field), in.fieldOffset(field) + length);
    }
}
