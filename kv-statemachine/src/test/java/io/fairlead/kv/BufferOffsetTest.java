package io.fairlead.kv;

import static io.fairlead.kv.TestStore.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.UnsafeByteOperations;
import io.fairlead.kv.KvCommand.Kind;
import io.fairlead.kv.KvCommand.Origin;
import io.fairlead.kv.backup.ChunkedOutputStream;
import io.fairlead.kv.proto.PutRequest;
import io.fairlead.kv.wire.MalformedMessageException;
import io.fairlead.kv.wire.ProtoReader;
import io.fairlead.kv.wire.ProtoWriter;
import io.fairlead.kv.wire.ZeroCopyParser;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Encoders and decoders use exactly the bytes that they are given, wherever those are in a buffer or array. */
class BufferOffsetTest {
    private static final PutRequest PUT = PutRequest.newBuilder()
            .setKey(bytes("key"))
            .setValue(bytes("value"))
            .setLease(-3)
            .build();
    private static final int OFFSET = 5;

    @ParameterizedTest
    @EnumSource
    void command_round_trips_through_any_buffer_without_consuming_it(BufferLayout layout) throws IOException {
        for (String user : List.of("", "zoë", "u".repeat(0xFFFF))) {
            Origin origin = new Origin(1, 2, user, 3);
            ByteBuffer request = layout.copyOf(ByteBuffer.wrap(PUT.toByteArray()));
            ByteBuffer encoded = KvCommand.encode(Kind.PUT, origin, request);
            assertThat(encoded)
                    .isEqualTo(KvCommand.encode(Kind.PUT, origin, PUT))
                    .isEqualTo(KvCommand.encode(Kind.PUT, origin, PUT.toByteArray()));
            assertThat(request.remaining()).isEqualTo(PUT.getSerializedSize());

            ByteBuffer payload = layout.copyOf(encoded);
            KvCommand decoded = KvCommand.decode(payload);
            assertThat(decoded.origin()).isEqualTo(origin);
            assertThat(decoded.parseRequest()).isEqualTo(PUT);
            assertThat(payload).isEqualTo(encoded);
        }
    }

    @ParameterizedTest
    @EnumSource
    void truncated_command_is_rejected_even_if_bytes_follow_the_limit(BufferLayout layout) {
        ByteBuffer command = KvCommand.encode(Kind.PUT, new Origin(1, 2, "alice", 3), new byte[0]);
        assertThat(KvCommand.decode(layout.copyOf(command)).origin().user()).isEqualTo("alice");
        for (int length = 0; length < command.remaining(); length++) {
            ByteBuffer truncated = layout.copyOf(command.slice(0, length));
            assertThatThrownBy(() -> KvCommand.decode(truncated)).isInstanceOf(MalformedMessageException.class);
        }
    }

    @Test
    void protobuf_fields_are_copied_from_a_message_inside_a_larger_array() throws IOException {
        byte[] array = withPadding(PUT.toByteArray());
        ProtoReader reader = new ProtoReader();
        reader.reset(array, OFFSET, PUT.getSerializedSize());
        ProtoWriter writer = new ProtoWriter(0);
        while (reader.nextField()) {
            writer.writeBytes(reader.fieldNumber(), array, reader.valueOffset(), reader.valueLength());
            writer.writeInt64(reader.fieldNumber(), reader.int64Value());
        }
        assertThat(writer.finish()).isEqualTo(PUT.toByteArray());
        assertThat(ZeroCopyParser.parse(
                        PutRequest.parser(), UnsafeByteOperations.unsafeWrap(array, OFFSET, PUT.getSerializedSize())))
                .isEqualTo(PUT);
    }

    @Test
    void protobuf_reader_rejects_a_field_that_ends_after_the_message() {
        for (PutRequest put : List.of(
                PutRequest.newBuilder().setKey(bytes("key")).build(),
                PutRequest.newBuilder().setLease(-3).build())) {
            ProtoReader reader = new ProtoReader();
            reader.reset(withPadding(put.toByteArray()), OFFSET, put.getSerializedSize() - 1);
            assertThatThrownBy(reader::nextField).isInstanceOf(MalformedMessageException.class);
        }
    }

    @Test
    void range_end_is_compared_with_a_key_inside_a_larger_array() {
        KeyRange range = KeyRange.between(new byte[] {1}, new byte[] {2, 2});
        assertThat(range.endsAfter(withPadding(new byte[] {2}), OFFSET, 1)).isTrue();
        assertThat(range.endsAfter(withPadding(new byte[] {2, 2}), OFFSET, 2)).isFalse();
    }

    @Test
    void backup_chunks_contain_only_the_written_slices() {
        ChunkedOutputStream chunks = new ChunkedOutputStream(3);
        chunks.write(withPadding(new byte[] {1, 2}), OFFSET, 2);
        chunks.write(withPadding(new byte[] {3, 4, 5, 6, 7}), OFFSET, 5);
        chunks.close();
        assertThat(chunks.takeChunks()).containsExactly(new byte[] {1, 2, 3}, new byte[] {4, 5, 6}, new byte[] {7});
    }

    @Test
    void snapshot_is_restored_from_a_stream_with_short_reads(@TempDir Path directory) throws IOException {
        try (TestStore source = new TestStore(directory.resolve("source"));
                TestStore target = new TestStore(directory.resolve("target"))) {
            source.put("key", "value");
            ByteArrayInputStream stream = new ByteArrayInputStream(source.snapshot()) {
                @Override
                public synchronized int read(byte[] buffer, int offset, int length) {
                    return super.read(buffer, offset, Math.min(length, 7));
                }
            };
            target.stateMachine().restore(stream, source.lastLogIndex());
            assertThat(target.get("key")).isEqualTo(source.get("key"));
        }
    }

    private static byte[] withPadding(byte[] contents) {
        byte[] array = new byte[contents.length + 2 * OFFSET];
        Arrays.fill(array, (byte) 0x7F);
        System.arraycopy(contents, 0, array, OFFSET, contents.length);
        return array;
    }
}
