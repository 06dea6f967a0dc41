package io.fairlead.raft.netty.codec;

import io.fairlead.chaos.input.Decoder;
import io.fairlead.kv.wire.MalformedMessageException;
import io.fairlead.kv.wire.ProtoReader;
import io.fairlead.raft.message.AppendEntries;
import io.fairlead.raft.message.AppendEntriesReply;
import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.Entry;
import io.fairlead.raft.message.EntryId;
import io.fairlead.raft.message.EntryKind;
import io.fairlead.raft.message.ForwardProposals;
import io.fairlead.raft.message.ForwardProposalsReply;
import io.fairlead.raft.message.Heartbeat;
import io.fairlead.raft.message.HeartbeatBundle;
import io.fairlead.raft.message.HeartbeatReply;
import io.fairlead.raft.message.InstallSnapshot;
import io.fairlead.raft.message.LeaderAnswer;
import io.fairlead.raft.message.LeaderQuestion;
import io.fairlead.raft.message.Member;
import io.fairlead.raft.message.RaftMessage;
import io.fairlead.raft.message.Refusal;
import io.fairlead.raft.message.RequestVote;
import io.fairlead.raft.message.RequestVoteReply;
import io.fairlead.raft.message.RollCallReply;
import io.fairlead.raft.message.SnapshotChunk;
import io.fairlead.raft.message.SnapshotMeta;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Fuzz targets for the peer protocol. Mutated frames get valid checksums, because a malicious peer can compute them
 * too.
 */
public final class PeerInput {
    private static final int MAX_FRAME_BYTES = 1 << 20;
    private static final long GROUP = 5;

    private PeerInput() {}

    /** Returns fuzz targets for handshake requests, handshake responses, Raft messages and raw bytes. */
    public static List<Decoder> decoders() {
        return List.of(
                new Decoder(
                        "peer: hello",
                        List.of(encodeWithoutFrameHeader(out -> HandshakeCodec.encode(
                                new Hello(1, 1, 3, 0xC1, 0xA, 0xF00D, 0xB, 2, "10.0.0.1:2380", 0), out))),
                        MalformedFrameException.class,
                        body -> encodeWithoutFrameHeader(
                                out -> HandshakeCodec.encode(decodeFrame(body, HandshakeCodec::decodeHello), out))),
                new Decoder(
                        "peer: hello response",
                        List.of(encodeWithoutFrameHeader(out -> HandshakeCodec.encode(
                                new HelloReply(HandshakeRefusal.VERSION, "too old", 1, 0, 0xC1, 0xB, 7, 1 << 20, 0),
                                out))),
                        MalformedFrameException.class,
                        body -> encodeWithoutFrameHeader(
                                out -> HandshakeCodec.encode(decodeFrame(body, HandshakeCodec::decodeReply), out))),
                new Decoder(
                        "peer: messages",
                        sampleMessages().stream().map(PeerInput::encode).toList(),
                        MalformedFrameException.class,
                        PeerInput::roundTrip),
                new Decoder(
                        "peer: any bytes",
                        sampleMessages().stream()
                                .map(PeerInput::encode)
                                .map(body -> ByteBufUtil.getBytes(wrapInFrame(body, payloadLength(body))))
                                .toList(),
                        MalformedFrameException.class,
                        bytes -> {
                            MessageDecoder decoder = new MessageDecoder(1, 2);
                            new FrameAssembler(MAX_FRAME_BYTES)
                                    .readFrames(Unpooled.wrappedBuffer(bytes), decoder::decode);
                            return null;
                        }));
    }

    private static List<RaftMessage> sampleMessages() {
        Configuration configuration = Configuration.ofVoters(List.of(Member.of(1, "a:1"), Member.of(2, "b:2")));
        EntryId last = new EntryId(7, 1234);
        List<Entry> entries = List.of(
                newProposalEntry("put").stamp(6, 41), newProposalEntry("delete").stamp(7, 42));
        return List.of(
                new AppendEntries(1, 2, 7, new EntryId(6, 40), 39, 12, -5, entries),
                new AppendEntriesReply(1, 2, 7, false, 40, last, 12, 123_456_789, 250_000),
                new HeartbeatBundle(
                        1,
                        2,
                        0xBEEF,
                        0,
                        List.of(
                                new HeartbeatBundle.Part(6, new Heartbeat(1, 2, 7, 39, 0, 123, 0xBEEF)),
                                new HeartbeatBundle.Part(9, new HeartbeatReply(1, 2, 7, 12, 123, 250)))),
                new RequestVote(1, 2, 8, last, true),
                new RequestVoteReply(1, 2, 8, Refusal.NONE, 0),
                new ForwardProposals(1, 2, 7, 0x11, 5, List.of(newProposalEntry("put"))),
                new ForwardProposalsReply(1, 2, 0xCAFE, List.of(1L, 2L, 300L), Refusal.NOT_LEADER),
                new InstallSnapshot(1, 2, 7, new SnapshotMeta(0xFEED, last, configuration, 3, 1 << 20, 7)),
                new SnapshotChunk(1, 2, 0xFEED, 4096, utf8Buffer("snapshot"), 0x12345678),
                new RollCallReply(1, 2, 0x11, 0xCAFE, 7, true, configuration),
                new LeaderQuestion(1, 2, 0x11, utf8Buffer("renew")),
                new LeaderAnswer(1, 2, 0x11, Refusal.NONE, true, utf8Buffer("renewed")));
    }

    private static Entry newProposalEntry(String command) {
        return Entry.proposal(EntryKind.COMMAND, 0xCAFE, 1, utf8Buffer(command));
    }

    private static ByteBuffer utf8Buffer(String text) {
        return ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
    }

    /** Encodes a frame, and returns it without the leading magic number, length and checksum. */
    private static byte[] encodeWithoutFrameHeader(Consumer<ByteBuf> encoding) {
        ByteBuf frame = Unpooled.buffer();
        encoding.accept(frame);
        return ByteBufUtil.getBytes(frame.skipBytes(Integer.BYTES + Wire.HEADER_BYTES));
    }

    private static byte[] encode(RaftMessage message) {
        return encode(GROUP, message);
    }

    private static byte[] encode(long group, RaftMessage message) {
        ByteBuf frame = Unpooled.buffer();
        new MessageEncoder().encode(group, message, Integer.MAX_VALUE, frame);
        return ByteBufUtil.getBytes(frame.skipBytes(Wire.HEADER_BYTES));
    }

    private static byte @Nullable [] roundTrip(byte[] body) {
        MessageDecoder decoder = new MessageDecoder(1, 2);
        RaftMessage message = decodeFrame(body, decoder::decode);
        return message == null ? null : encode(decoder.lastDecodedGroupId(), message);
    }

    private static <T extends @Nullable Object> T decodeFrame(byte[] body, Function<Frame, T> decoding) {
        Object[] decoded = new Object[1];
        new FrameAssembler(MAX_FRAME_BYTES)
                .readFrames(wrapInFrame(body, payloadLength(body)), frame -> decoded[0] = decoding.apply(frame));
        @SuppressWarnings("unchecked") // The array holds the decoded value of the only frame.
        T result = (T) decoded[0];
        return result;
    }

    /**
     * Wraps a body in a frame. The frame's checksum excludes entries and snapshot chunks, which have their own
     * checksums.
     */
    private static ByteBuf wrapInFrame(byte[] body, int payloadBytes) {
        CRC32C crc = new CRC32C();
        crc.update(body, 0, body.length - payloadBytes);
        return Unpooled.buffer()
                .writeInt(Wire.MAGIC)
                .writeInt(body.length)
                .writeInt((int) crc.getValue())
                .writeBytes(body);
    }

    private static int payloadLength(byte[] body) {
        ProtoReader fields = new ProtoReader();
        try {
            fields.reset(body, 0, body.length);
            int payloadField = 0;
            while (fields.nextField()) {
                payloadField = fields.fieldNumber() == Wire.APPEND_ENTRIES
                        ? 8
                        : fields.fieldNumber() == Wire.SNAPSHOT_CHUNK ? 4 : 0;
            }
            int bytes = 0;
            fields.reset(body, fields.valueOffset(), fields.valueLength());
            while (payloadField != 0 && fields.nextField()) {
                bytes = fields.fieldNumber() == payloadField ? fields.valueLength() : bytes;
            }
            return bytes;
        } catch (MalformedMessageException e) {
            return 0;
        }
    }
}
