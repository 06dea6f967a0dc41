package io.fairlead.raft.netty.codec;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.ProtocolMessageEnum;
import io.fairlead.raft.message.AppendEntries;
import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.EntryId;
import io.fairlead.raft.message.InstallSnapshot;
import io.fairlead.raft.message.InstallSnapshotReply;
import io.fairlead.raft.message.RaftMessage;
import io.fairlead.raft.message.RollCallReply;
import io.fairlead.raft.message.SnapshotMeta;
import io.fairlead.raft.message.TermStart;
import io.fairlead.raft.netty.proto.Frame.MessageCase;
import io.fairlead.raft.netty.proto.SnapshotStatus;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.TreeSet;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Compares the hand-written codec with the classes generated from {@code raft.proto}. */
@SuppressWarnings("EnumOrdinal")
class SchemaTest {
    static LongStream seeds() {
        Long only = Long.getLong("seed");
        return only == null ? LongStream.range(0, 1000) : LongStream.of(only);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    @Tag("extended")
    void generated_code_reads_each_message_and_writes_the_same_bytes(long seed) throws Exception {
        RaftMessage message = Samples.randomMessage(new Random(seed));

        io.fairlead.raft.netty.proto.Frame frame = encodeAndParseWithGeneratedCode(message);

        assertThat(ByteBufUtil.hexDump(frame.toByteArray())).isEqualTo(ByteBufUtil.hexDump(encodeBody(message)));
    }

    @Test
    void message_types_and_field_numbers_match_schema() throws Exception {
        TreeSet<MessageCase> seen = new TreeSet<>();
        for (RaftMessage message : Samples.fixedMessages()) {
            io.fairlead.raft.netty.proto.Frame frame = encodeAndParseWithGeneratedCode(message);
            seen.add(frame.getMessageCase());

            assertThat(frame.getMessageCase().name().replace("_", ""))
                    .isEqualTo(message.getClass().getSimpleName().toUpperCase(Locale.ROOT));
            assertThat(frame.getUnknownFields().asMap()).isEmpty();
        }
        assertThat(seen).hasSize(MessageCase.values().length - 1); // All cases except MESSAGE_NOT_SET.

        assertThat(encodeAndParseWithGeneratedCode(Samples.fixedMessages().get(0))
                        .toString())
                .contains("term: 7", "prev_term: 6", "prev_index: 40", "leader_commit: 39", "sent_at_nanos: -5");
        assertThat(encodeAndParseWithGeneratedCode(Samples.fixedMessages().get(1))
                        .toString())
                .contains("index: 40", "hint_term: 5", "hint_index: 33", "read_round: 12", "unsynced_nanos: 250000");
    }

    @Test
    void terms_match_schema_and_are_decoded() throws Exception {
        List<TermStart> terms = List.of(new TermStart(6, 30, -1), new TermStart(7, 42, 99));
        ByteString encoded = ByteString.copyFrom(TermStart.encode(terms));
        EntryId prev = new EntryId(6, 40);
        RaftMessage append = new AppendEntries(1, 2, 7, prev, 39, 0, 5, Samples.entriesWithTerms(40, 6, 7), terms);
        RaftMessage reply = new RollCallReply(1, 2, 3, 4, 7, false, Configuration.empty(), 39, 42, terms);
        RaftMessage offer =
                new InstallSnapshot(1, 2, 7, new SnapshotMeta(8, prev, Configuration.empty(), 0, 0, 0, terms));

        assertThat(List.of(
                        encodeAndParseWithGeneratedCode(append)
                                .getAppendEntries()
                                .getTerms(),
                        encodeAndParseWithGeneratedCode(reply)
                                .getRollCallReply()
                                .getTerms(),
                        encodeAndParseWithGeneratedCode(offer)
                                .getInstallSnapshot()
                                .getSnapshot()
                                .getTerms()))
                .containsOnly(encoded);
        for (RaftMessage message : List.of(append, reply, offer)) {
            ByteBuf bytes = Unpooled.buffer().writeInt(Wire.MAGIC);
            new MessageEncoder().encode(5, message, 4096, bytes);
            List<String> decoded = new ArrayList<>();
            new FrameAssembler(4096)
                    .readFrames(bytes, frame -> decoded.add(String.valueOf(new MessageDecoder(1, 2).decode(frame))));
            assertThat(decoded).containsExactly(message.toString());
        }
    }

    @Test
    void enum_ordinals_match_schema() {
        assertSameEnumConstants(
                io.fairlead.raft.message.Refusal.values(), io.fairlead.raft.netty.proto.Refusal.values());
        assertSameEnumConstants(InstallSnapshotReply.Status.values(), SnapshotStatus.values());
        assertThat(io.fairlead.raft.netty.proto.HandshakeRefusal.values().length - 1) // Excludes UNRECOGNIZED.
                .isEqualTo(HandshakeRefusal.OTHER.ordinal());
        for (HandshakeRefusal refusal : HandshakeRefusal.values()) {
            if (refusal != HandshakeRefusal.OTHER && refusal != HandshakeRefusal.NONE) {
                assertThat(io.fairlead.raft.netty.proto.HandshakeRefusal.forNumber(refusal.ordinal()))
                        .hasToString("HANDSHAKE_" + refusal);
            }
        }
    }

    private static <P extends Enum<P> & ProtocolMessageEnum> void assertSameEnumConstants(
            Enum<?>[] ours, P[] generated) {
        assertThat(Stream.of(ours).map(Enum::name).toList())
                .isEqualTo(Stream.of(generated)
                        .map(Enum::name)
                        .filter(name -> !name.equals("UNRECOGNIZED"))
                        .toList());
    }

    @Test
    void handshake_encoding_matches_schema() throws Exception {
        Hello hello = new Hello(1, 3, 5, -7, 9, 11, -13, 2, "host:1", 15, 17, new byte[] {19});
        HelloReply reply =
                new HelloReply(HandshakeRefusal.WRONG_MEMBER, "why", 1, 5, -7, 9, 11, 1 << 26, 15, new byte[] {21});
        ByteBuf helloBytes = Unpooled.buffer();
        ByteBuf replyBytes = Unpooled.buffer();
        HandshakeCodec.encode(hello, helloBytes);
        HandshakeCodec.encode(reply, replyBytes);

        io.fairlead.raft.netty.proto.Hello generatedHello = io.fairlead.raft.netty.proto.Hello.parseFrom(
                ByteBufUtil.getBytes(helloBytes.slice(12, helloBytes.readableBytes() - 12)));
        io.fairlead.raft.netty.proto.HelloReply generatedReply = io.fairlead.raft.netty.proto.HelloReply.parseFrom(
                ByteBufUtil.getBytes(replyBytes.slice(12, replyBytes.readableBytes() - 12)));

        assertThat(generatedHello)
                .isEqualTo(io.fairlead.raft.netty.proto.Hello.newBuilder()
                        .setMinVersion(1)
                        .setMaxVersion(3)
                        .setFeatures(5)
                        .setClusterId(-7)
                        .setMemberId(9)
                        .setIncarnation(11)
                        .setReceiverId(-13)
                        .setLane(io.fairlead.raft.netty.proto.Lane.LANE_SNAPSHOT)
                        .setAddress("host:1")
                        .setProcessId(15)
                        .setGroup(17)
                        .setRequest(ByteString.copyFrom(hello.request()))
                        .build());
        assertThat(generatedReply)
                .isEqualTo(io.fairlead.raft.netty.proto.HelloReply.newBuilder()
                        .setRefusal(io.fairlead.raft.netty.proto.HandshakeRefusal.HANDSHAKE_WRONG_MEMBER)
                        .setReason("why")
                        .setVersion(1)
                        .setFeatures(5)
                        .setClusterId(-7)
                        .setMemberId(9)
                        .setIncarnation(11)
                        .setMaxFrameBytes(1 << 26)
                        .setProcessId(15)
                        .setResponse(ByteString.copyFrom(reply.response()))
                        .build());
        new FrameAssembler(4096)
                .readFrames(
                        helloBytes,
                        frame -> assertThat(HandshakeCodec.decodeHello(frame))
                                .usingRecursiveComparison()
                                .isEqualTo(hello));
        new FrameAssembler(4096)
                .readFrames(
                        replyBytes,
                        frame -> assertThat(HandshakeCodec.decodeReply(frame))
                                .usingRecursiveComparison()
                                .isEqualTo(reply));
    }

    private static byte[] encodeBody(RaftMessage message) {
        ByteBuf frame = Unpooled.buffer();
        new MessageEncoder().encode(5, message, 1 << 20, frame);
        return ByteBufUtil.getBytes(frame.slice(Wire.HEADER_BYTES, frame.readableBytes() - Wire.HEADER_BYTES));
    }

    private static io.fairlead.raft.netty.proto.Frame encodeAndParseWithGeneratedCode(RaftMessage message)
            throws InvalidProtocolBufferException {
        return io.fairlead.raft.netty.proto.Frame.parseFrom(encodeBody(message));
    }
}
