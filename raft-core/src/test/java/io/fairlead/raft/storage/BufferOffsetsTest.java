package io.fairlead.raft.storage;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.Entry;
import io.fairlead.raft.message.EntryId;
import io.fairlead.raft.message.EntryKind;
import io.fairlead.raft.message.HardState;
import io.fairlead.raft.message.SnapshotMeta;
import io.fairlead.raft.spi.DiskFile;
import io.fairlead.raft.spi.LogStore.Write;
import io.fairlead.raft.spi.SnapshotStore.Draft;
import io.fairlead.raft.spi.SnapshotStore.Incoming;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the stores with heap and direct buffers whose data does not start at offset 0. */
class BufferOffsetsTest {
    private static final byte[] DATA = randomBytes(10_000);

    private final PowerLossDisk disk = new PowerLossDisk();

    private static byte[] randomBytes(int length) {
        byte[] bytes = new byte[length];
        new Random(length).nextBytes(bytes);
        return bytes;
    }

    /** Copies the bytes into a slice with a non-zero offset and position, surrounded by unrelated data. */
    private static ByteBuffer copyToBufferAtNonZeroOffset(byte[] bytes, boolean direct) {
        int capacity = bytes.length + 20;
        ByteBuffer backing = direct ? ByteBuffer.allocateDirect(capacity) : ByteBuffer.allocate(capacity);
        backing.put(randomBytes(capacity)).put(10, bytes);
        return backing.slice(7, bytes.length + 10).position(3).limit(3 + bytes.length);
    }

    private static SnapshotMeta snapshotMeta() {
        CRC32C crc = new CRC32C();
        crc.update(DATA);
        return new SnapshotMeta(1, new EntryId(3, 12), Configuration.empty(), 0, DATA.length, (int) crc.getValue());
    }

    @ParameterizedTest(name = "direct {0}")
    @ValueSource(booleans = {false, true})
    void atomic_file_stores_only_remaining_bytes_of_buffer(boolean direct) throws IOException {
        AtomicFile file = new AtomicFile(disk, "", "file", 1);
        ByteBuffer body = copyToBufferAtNonZeroOffset(DATA, direct);

        file.write(body);

        assertThat(file.read()).contains(ByteBuffer.wrap(DATA));
        assertThat(body.remaining()).isEqualTo(DATA.length);
    }

    @ParameterizedTest(name = "direct {0}")
    @ValueSource(booleans = {false, true})
    void disk_file_writes_and_reads_at_buffer_position(boolean direct, @TempDir Path directory) throws IOException {
        ByteBuffer target = copyToBufferAtNonZeroOffset(new byte[100], direct);
        try (DiskFile file = new NioDisk(directory).open("file", true)) {
            file.write(copyToBufferAtNonZeroOffset(DATA, direct), 0);
            assertThat(file.read(target.duplicate(), 50)).isEqualTo(100);
        }

        assertThat(Files.readAllBytes(directory.resolve("file"))).isEqualTo(DATA);
        assertThat(target).isEqualTo(ByteBuffer.wrap(DATA, 50, 100));
    }

    @ParameterizedTest(name = "direct {0}")
    @ValueSource(booleans = {false, true})
    void snapshot_chunks_are_written_and_read_at_buffer_position(boolean direct) throws IOException {
        SnapshotDirectory snapshots = SnapshotDirectory.open(disk, "snapshots");
        try (Incoming download = snapshots.receive(snapshotMeta())) {
            download.write(copyToBufferAtNonZeroOffset(Arrays.copyOf(DATA, 4000), direct));
        }
        try (Incoming download = snapshots.receive(snapshotMeta())) {
            assertThat(download.receivedBytes()).isEqualTo(4000);
            download.write(copyToBufferAtNonZeroOffset(Arrays.copyOfRange(DATA, 4000, DATA.length), direct));
            download.publish();
        }

        disk.limitReadSize(7);
        ByteBuffer target = copyToBufferAtNonZeroOffset(new byte[100], direct);
        assertThat(snapshots.read(1, 3950, target.duplicate())).isTrue();
        assertThat(target).isEqualTo(ByteBuffer.wrap(DATA, 3950, 100));
    }

    @Test
    void snapshot_streams_respect_array_offsets() throws IOException {
        SnapshotDirectory snapshots = SnapshotDirectory.open(disk, "snapshots");
        byte[] source = new byte[DATA.length + 20];
        System.arraycopy(DATA, 0, source, 10, DATA.length);
        try (Draft draft = snapshots.create(snapshotMeta())) {
            draft.stream().write(source, 10, DATA.length);
            assertThat(draft.publish()).isEqualTo(snapshotMeta());
        }

        byte[] target = new byte[source.length];
        try (InputStream stream = snapshots.open(snapshotMeta())) {
            assertThat(stream.read(target, 10, DATA.length + 5)).isEqualTo(DATA.length);
            assertThat(stream.read())
                    .as("end of stream, after the checksum is verified")
                    .isEqualTo(-1);
        }
        assertThat(target).isEqualTo(source);
    }

    @Test
    void batch_is_decoded_from_slice_and_encoded_again_unchanged() {
        Entry entry = Entry.proposal(EntryKind.COMMAND, 1, 1, copyToBufferAtNonZeroOffset(DATA, false))
                .stamp(3, 9);
        Write write = new Write(new EntryId(2, 8), 9, List.of(entry, Writes.entry(3, 10, 5)), new HardState(3, 1, 7));
        ByteBuffer encoded = ByteBuffer.allocate(Batch.encodedLength(write));
        Batch.Header header = Batch.encode(write, false, 5, 4, 1234, 128, encoded);
        ByteBuffer slice = copyToBufferAtNonZeroOffset(encoded.array(), false);

        assertThat(Batch.decodeHeader(slice, slice.position(), 1234, 128)).isEqualTo(header);
        Write decoded =
                requireNonNull(Batch.decode(header, slice, slice.position())).write();
        assertThat(decoded.entries().get(0).payload()).isEqualTo(ByteBuffer.wrap(DATA));

        ByteBuffer reencoded =
                ByteBuffer.allocateDirect(encoded.capacity() + 10).position(5);
        Batch.encode(decoded, false, 5, 4, 1234, 128, reencoded);
        assertThat(reencoded).isEqualTo(encoded);
    }
}
