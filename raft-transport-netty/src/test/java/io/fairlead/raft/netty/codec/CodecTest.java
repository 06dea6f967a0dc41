package io.fairlead.raft.netty.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fairlead.raft.message.AppendEntries;
import io.fairlead.raft.message.Entry;
import io.fairlead.raft.message.EntryId;
import io.fairlead.raft.message.EntryKind;
import io.fairlead.raft.message.ForwardProposals;
import io.fairlead.raft.message.Heartbeat;
import io.fairlead.raft.message.HeartbeatBundle;
import io.fairlead.raft.message.LeaderAnswer;
import io.fairlead.raft.message.LeaderQuestion;
import io.fairlead.raft.message.RaftMessage;
import io.fairlead.raft.message.Refusal;
import io.fairlead.raft.message.SnapshotChunk;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests the encoding of frames and messages. {@code -Dseed=N} repeats one random run. */
class CodecTest {
    private static final int MAX_FRAME = 1 << 20;
    private static final long GROUP = 5;

    static LongStream seeds() {
        Long only = Long.getLong("seed");
        return only == null ? LongStream.range(0, 300) : LongStream.of(only);
    }

    @Nested
    class Encoding {
        @ParameterizedTest(name = "seed {0}")
        @MethodSource("io.fairlead.raft.netty.codec.CodecTest#seeds")
        @Tag("extended")
        void messages_round_trip_with_any_stream_fragmentation(long seed) {
            Random random = new Random(seed);
            List<String> sent = new ArrayList<>();
            ByteBuf wire = bufferWithMagic();
            MessageEncoder encoder = new MessageEncoder();
            for (int i = 0; i < 40; i++) {
                RaftMessage message = Samples.randomMessage(random);
                sent.add(Samples.describe(message));
                assertThat(encoder.encode(GROUP, message, MAX_FRAME, wire)).isTrue();
            }

            List<String> received = new ArrayList<>();
            Receiver receiver = new Receiver();
            while (wire.isReadable()) {
                int part = Math.min(1 + random.nextInt(random.nextBoolean() ? 10 : 5000), wire.readableBytes());
                receiver.decodeFrames(wire.readRetainedSlice(part));
            }
            receiver.messages.forEach(message -> received.add(Samples.describe(message)));

            assertThat(received).isEqualTo(sent);
            wire.release();
        }

        @Test
        void encoded_messages_match_golden_frames() throws IOException {
            Map<String, String> expected = readGoldenFrames();
            Map<String, String> actual = new LinkedHashMap<>();
            for (RaftMessage message : Samples.fixedMessages()) {
                ByteBuf frame = Unpooled.buffer();
                new MessageEncoder().encode(GROUP, message, MAX_FRAME, frame);
                actual.put(message.getClass().getSimpleName(), ByteBufUtil.hexDump(frame));
            }

            ByteBuf call = Unpooled.buffer();
            HandshakeCodec.encode(new Hello(1, 1, 0, 7, 4, 0, 0, 0, "", 9).asCall(GROUP, new byte[] {1, 2}), call);
            actual.put("Hello", ByteBufUtil.hexDump(call));
            ByteBuf reply = Unpooled.buffer();
            HandshakeCodec.encode(
                    new HelloReply(HandshakeRefusal.NONE, "", 1, 0, 7, 1, 0, 64, 8, new byte[] {3}), reply);
            actual.put("HelloReply", ByteBufUtil.hexDump(reply));

            assertThat(actual).as("the wire format is frozen").isEqualTo(expected);
        }

        @Test
        void history_tags_of_frames_and_bundle_parts_round_trip() {
            Heartbeat heartbeat = new Heartbeat(1, 2, 3, 4, 0, 5);
            HeartbeatBundle bundle =
                    new HeartbeatBundle(1, 2, 0, 0, List.of(new HeartbeatBundle.Part(6, heartbeat, -7)));
            MessageDecoder decoder = new MessageDecoder(1, 2);
            for (RaftMessage message : List.of(heartbeat, bundle)) {
                ByteBuf out = bufferWithMagic();
                new MessageEncoder().encode(6, Long.MAX_VALUE, message, 1 << 10, out);
                List<RaftMessage> decoded = new ArrayList<>();
                new FrameAssembler(1 << 10).readFrames(out, frame -> decoded.add(decoder.decode(frame)));

                assertThat(decoded).containsExactly(message);
                assertThat(decoder.lastDecodedHistoryTag()).isEqualTo(Long.MAX_VALUE);
            }
        }

        @Test
        void golden_frames_decode_to_expected_messages() throws IOException {
            Map<String, String> golden = readGoldenFrames();
            for (RaftMessage message : Samples.fixedMessages()) {
                String hex = golden.get(message.getClass().getSimpleName());
                Receiver receiver = new Receiver();
                receiver.decodeFrames(bufferWithMagic());
                receiver.decodeFrames(Unpooled.wrappedBuffer(ByteBufUtil.decodeHexDump(String.valueOf(hex))));

                assertThat(receiver.messages).hasSize(1);
                assertThat(Samples.describe(receiver.messages.get(0))).isEqualTo(Samples.describe(message));
                assertThat(receiver.groups).containsExactly(GROUP);
            }
        }

        @Test
        void oversized_message_is_not_written() {
            ByteBuf wire = Unpooled.buffer();

            boolean written =
                    new MessageEncoder().encode(GROUP, Samples.fixedMessages().get(0), 50, wire);

            assertThat(written).isFalse();
            assertThat(wire.isReadable()).isFalse();
        }

        private Map<String, String> readGoldenFrames() throws IOException {
            Map<String, String> frames = new LinkedHashMap<>();
            try (InputStream in = CodecTest.class.getResourceAsStream("golden-frames.txt")) {
                assertThat(in).isNotNull();
                new String(in.readAllBytes(), StandardCharsets.US_ASCII)
                        .lines()
                        .filter(line -> !line.startsWith("#"))
                        .forEach(line -> {
                            int space = line.indexOf(' ');
                            frames.put(line.substring(0, space), line.substring(space + 1));
                        });
            }
            return frames;
        }
    }

    @Nested
    class InvalidFrames {
        @Test
        void stream_without_magic_number_is_rejected() {
            assertRejected(
                    Unpooled.copiedBuffer("GET / HTTP/1.1\r\n\r\n", StandardCharsets.US_ASCII),
                    "the Fairlead" + " peer protocol");
        }

        @Test
        void oversized_frame_is_rejected() {
            ByteBuf wire = bufferWithMagic().writeInt(MAX_FRAME + 1).writeInt(0);

            assertThatThrownBy(() -> new Receiver().decodeFrames(wire))
                    .isInstanceOfSatisfying(
                            MalformedFrameException.class,
                            e -> assertThat(e.isOversized()).isTrue());
        }

        @Test
        void non_positive_frame_length_is_rejected() {
            assertRejected(bufferWithMagic().writeInt(0).writeInt(0), "0 bytes");
            assertRejected(bufferWithMagic().writeInt(-1).writeInt(0), "4294967295 bytes");
        }

        @ParameterizedTest(name = "seed {0}")
        @MethodSource("io.fairlead.raft.netty.codec.CodecTest#seeds")
        @Tag("extended")
        void frame_with_flipped_bit_is_rejected(long seed) {
            Random random = new Random(seed);
            RaftMessage message = Samples.randomMessage(random);
            ByteBuf wire = bufferWithMagic();
            new MessageEncoder().encode(GROUP, message, MAX_FRAME, wire);
            int bit = (8 + random.nextInt(wire.readableBytes() - 8)) * 8 + random.nextInt(8);
            boolean ownChecksum = message instanceof SnapshotChunk;
            wire.setByte(bit / 8, wire.getByte(bit / 8) ^ 1 << bit % 8);

            Receiver receiver = new Receiver();
            Throwable failure = null;
            try {
                receiver.decodeFrames(wire);
            } catch (MalformedFrameException e) {
                failure = e;
            }

            if (failure == null && ownChecksum) {
                assertThat(receiver.messages).hasSize(1); // Snapshot data is verified when it is stored.
            } else {
                assertThat(failure).isNotNull();
            }
        }

        @ParameterizedTest(name = "seed {0}")
        @MethodSource("io.fairlead.raft.netty.codec.CodecTest#seeds")
        @Tag("extended")
        void random_frame_body_causes_no_unexpected_exception(long seed) {
            Random random = new Random(seed);
            byte[] noise = new byte[1 + random.nextInt(300)];
            random.nextBytes(noise);
            java.util.zip.CRC32C crc = new java.util.zip.CRC32C();
            crc.update(noise);
            ByteBuf wire = bufferWithMagic();
            wire.writeInt(noise.length).writeInt((int) crc.getValue()).writeBytes(noise);
            Receiver receiver = new Receiver();

            try {
                receiver.decodeFrames(wire);
            } catch (MalformedFrameException expected) {
                return; // This is the only exception that the decoder may throw.
            }
            assertThat(receiver.messages.size() + receiver.unknown).isEqualTo(1);
        }

        @Test
        void entries_with_index_gap_are_rejected() {
            AppendEntries gap =
                    new AppendEntries(1, 2, 7, new EntryId(6, 40), 0, 0, 0, Samples.entriesWithTerms(41, 7));

            assertRejected(encodeFrame(gap), "index 41 was expected");
        }

        @Test
        void entries_with_decreasing_or_future_term_are_rejected() {
            EntryId prev = new EntryId(6, 40);

            assertRejected(
                    encodeFrame(new AppendEntries(1, 2, 7, prev, 0, 0, 0, Samples.entriesWithTerms(40, 5))),
                    "has a term that is not" + " between");
            assertRejected(
                    encodeFrame(new AppendEntries(1, 2, 7, prev, 0, 0, 0, Samples.entriesWithTerms(40, 8))),
                    "has a term that is not" + " between");
        }

        @Test
        void heartbeat_bundle_with_too_many_parts_is_rejected() {
            BackwardWriter bundle = new BackwardWriter();
            for (int i = 0; i <= HeartbeatBundle.MAX_PARTS; i++) {
                bundle.writeLengthAndTag(2, 0);
            }
            BackwardWriter fields = new BackwardWriter();
            fields.writeBytes(Wire.HEARTBEAT_BUNDLE, bundle.toByteArray());

            assertRejected(wrapInFrame(fields.toByteArray()), "more than 4096 times");
        }

        @Test
        void truncated_heartbeat_bundle_is_rejected() {
            BackwardWriter fields = new BackwardWriter();
            // The heartbeat inside the bundle is truncated.
            fields.writeBytes(Wire.HEARTBEAT_BUNDLE, new byte[] {0x12, 3, 0x08, 5, 0x12});

            assertRejected(wrapInFrame(fields.toByteArray()), "truncated");
        }

        private void assertRejected(ByteBuf wire, String reason) {
            assertThatThrownBy(() -> new Receiver().decodeFrames(wire))
                    .isInstanceOf(MalformedFrameException.class)
                    .hasMessageContaining(reason);
        }
    }

    @Nested
    class ForwardCompatibility {
        @Test
        void unknown_frame_fields_and_message_types_are_skipped() {
            BackwardWriter fields = new BackwardWriter();
            fields.writeVarint(90, 1);
            fields.writeBytes(30, new byte[] {1, 2, 3});
            fields.writeVarint(1, GROUP);
            Receiver receiver = new Receiver();

            receiver.decodeFrames(wrapInFrame(fields.toByteArray()));

            assertThat(receiver.unknown).isEqualTo(1);
            assertThat(receiver.messages).isEmpty();
        }

        @Test
        void unknown_message_fields_are_skipped() {
            BackwardWriter heartbeat = new BackwardWriter();
            heartbeat.writeFixed32(30, 7);
            heartbeat.writeBytes(9, new byte[300]);
            heartbeat.writeVarint(2, 11);
            heartbeat.writeVarint(1, 3);
            BackwardWriter fields = new BackwardWriter();
            fields.writeBytes(Wire.HEARTBEAT, heartbeat.toByteArray());
            Receiver receiver = new Receiver();

            receiver.decodeFrames(wrapInFrame(fields.toByteArray()));

            assertThat(receiver.messages).containsExactly(new Heartbeat(Samples.FROM, Samples.TO, 3, 11, 0, 0));
        }

        @Test
        void unknown_parts_of_heartbeat_bundle_are_skipped() {
            BackwardWriter part = new BackwardWriter();
            part.writeBytes(7, new byte[] {8, 1});
            part.writeVarint(1, GROUP);
            BackwardWriter bundle = new BackwardWriter();
            bundle.writeBytes(2, part.toByteArray());
            bundle.writeFixed64(1, 77);
            BackwardWriter fields = new BackwardWriter();
            fields.writeBytes(Wire.HEARTBEAT_BUNDLE, bundle.toByteArray());
            Receiver receiver = new Receiver();

            receiver.decodeFrames(wrapInFrame(fields.toByteArray()));

            assertThat(receiver.messages).containsExactly(new HeartbeatBundle(1, 2, 77, 0, List.of()));
        }

        @Test
        void message_with_unknown_rejection_code_is_dropped() {
            BackwardWriter reply = new BackwardWriter();
            reply.writeVarint(2, 200);
            BackwardWriter fields = new BackwardWriter();
            fields.writeBytes(Wire.REQUEST_VOTE_REPLY, reply.toByteArray());
            Receiver receiver = new Receiver();

            receiver.decodeFrames(wrapInFrame(fields.toByteArray()));

            assertThat(receiver.unknown).isEqualTo(1);
        }
    }

    @Test
    void decoded_entries_stay_valid_after_next_frame() {
        ByteBuf wire = bufferWithMagic();
        MessageEncoder encoder = new MessageEncoder();
        Entry tiny = Entry.noOp().stamp(1, 1);
        encoder.encode(1, new AppendEntries(1, 2, 1, EntryId.ZERO, 0, 0, 0, List.of(tiny)), MAX_FRAME, wire);
        encoder.encode(1, new Heartbeat(1, 2, -1, -1, -1, -1), MAX_FRAME, wire);
        encoder.encode(
                1,
                new ForwardProposals(1, 2, -1, -1, -1, List.of(Samples.proposalEntry(-1, -1, "x"))),
                MAX_FRAME,
                wire);
        Receiver receiver = new Receiver();

        receiver.decodeFrames(wire);

        AppendEntries append = (AppendEntries) receiver.messages.get(0);
        assertThat(append.entries().get(0).isIntact()).isTrue();
        assertThat(append.entries().get(0).index()).isEqualTo(1);
    }

    @Test
    void snapshot_data_is_encoded_from_buffer_position_without_moving_it() {
        ByteBuffer data = ByteBuffer.wrap(new byte[] {1, 2, 3, 4}, 1, 2);
        ByteBuf wire = bufferWithMagic();
        new MessageEncoder().encode(1, new SnapshotChunk(1, 2, 3, 0, data, 0), MAX_FRAME, wire);
        Receiver receiver = new Receiver();

        receiver.decodeFrames(wire);

        ByteBuffer received = ((SnapshotChunk) receiver.messages.get(0)).data();
        assertThat(received).isEqualTo(ByteBuffer.wrap(new byte[] {2, 3}));
        assertThat(data.position()).isEqualTo(1);
    }

    /** The sizes cover both small frames, which share a reused array, and large frames, which get their own. */
    @ParameterizedTest(name = "direct {0}, {1} bytes")
    @CsvSource({"false, 5", "false, 500", "true, 5", "true, 500"})
    void payloads_round_trip_from_buffers_with_offsets(boolean direct, int size) {
        byte[] bytes = new byte[size + 20];
        new Random(size).nextBytes(bytes);
        ByteBuffer backing = direct ? ByteBuffer.allocateDirect(bytes.length) : ByteBuffer.allocate(bytes.length);
        ByteBuffer payload = backing.put(bytes).slice(7, size + 10).position(3).limit(3 + size);
        ByteBuf wire = direct ? Unpooled.directBuffer(4096) : Unpooled.buffer(4096);
        wire = wire.slice(11, 4000).setIndex(13, 13).writeInt(Wire.MAGIC);
        MessageEncoder encoder = new MessageEncoder();
        for (RaftMessage message : messagesWithPayload(payload)) {
            assertThat(encoder.encode(GROUP, message, MAX_FRAME, wire)).isTrue();
        }

        Receiver receiver = new Receiver();
        receiver.decodeFrames(wire);

        List<String> expected = messagesWithPayload(ByteBuffer.wrap(Arrays.copyOfRange(bytes, 10, 10 + size))).stream()
                .map(Samples::describe)
                .toList();
        assertThat(receiver.messages).map(Samples::describe).isEqualTo(expected);
        assertThat(payload.position()).isEqualTo(3);

        // Decoded payloads are views into a frame, so encoding them again must respect their offsets too.
        for (RaftMessage decoded : receiver.messages) {
            Receiver next = new Receiver();
            next.decodeFrames(encodeFrame(decoded));
            assertThat(next.messages).map(Samples::describe).containsExactly(Samples.describe(decoded));
        }
    }

    private static List<RaftMessage> messagesWithPayload(ByteBuffer payload) {
        Entry stamped = Entry.proposal(EntryKind.COMMAND, 1, 1, payload).stamp(1, 1);
        return List.of(
                new AppendEntries(1, 2, 1, EntryId.ZERO, 0, 0, 0, List.of(stamped)),
                new ForwardProposals(1, 2, 1, 1, 1, List.of(Entry.proposal(EntryKind.COMMAND, 1, 2, payload))),
                new SnapshotChunk(1, 2, 3, 0, payload, 0),
                new LeaderQuestion(1, 2, 4, payload),
                new LeaderAnswer(1, 2, 4, Refusal.NONE, false, payload));
    }

    private static ByteBuf bufferWithMagic() {
        return Unpooled.buffer().writeInt(Wire.MAGIC);
    }

    private static ByteBuf encodeFrame(RaftMessage message) {
        ByteBuf wire = bufferWithMagic();
        new MessageEncoder().encode(GROUP, message, MAX_FRAME, wire);
        return wire;
    }

    private static ByteBuf wrapInFrame(byte[] body) {
        java.util.zip.CRC32C crc = new java.util.zip.CRC32C();
        crc.update(body);
        return bufferWithMagic()
                .writeInt(body.length)
                .writeInt((int) crc.getValue())
                .writeBytes(body);
    }

    /** Reads frames as a connection does. */
    private static final class Receiver {
        final List<RaftMessage> messages = new ArrayList<>();
        final List<Long> groups = new ArrayList<>();
        int unknown;
        private final FrameAssembler assembler = new FrameAssembler(MAX_FRAME);
        private final MessageDecoder decoder = new MessageDecoder(Samples.FROM, Samples.TO);

        void decodeFrames(ByteBuf bytes) {
            try {
                assembler.readFrames(bytes, frame -> {
                    RaftMessage message = decoder.decode(frame);
                    if (message == null) {
                        unknown++;
                    } else {
                        messages.add(message);
                        groups.add(decoder.lastDecodedGroupId());
                    }
                });
            } finally {
                bytes.release();
            }
        }
    }
}
