package io.fairlead.raft.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.EntryId;
import io.fairlead.raft.message.SnapshotMeta;
import io.fairlead.raft.spi.SnapshotStore.Incoming;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Random;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;

/** Tests resuming and publishing a snapshot that is downloaded in chunks. */
class SnapshotDownloadTest {
    private static final String PART = "snapshots/0000000000000001.part";
    private static final String CHECKPOINT = "snapshots/0000000000000001.note.part";
    private static final int CHUNK_BYTES = 1 << 20;
    private static final byte[] STATE = randomBytes(10 * CHUNK_BYTES);

    private final PowerLossDisk disk = new PowerLossDisk();

    private static byte[] randomBytes(int length) {
        byte[] bytes = new byte[length];
        new Random(length).nextBytes(bytes);
        return bytes;
    }

    private static SnapshotMeta snapshotMetadata(long id) {
        CRC32C crc = new CRC32C();
        crc.update(STATE);
        return new SnapshotMeta(id, new EntryId(3, 12), Configuration.empty(), 0, STATE.length, (int) crc.getValue());
    }

    private SnapshotDirectory openSnapshotDirectory() throws IOException {
        return SnapshotDirectory.open(disk, "snapshots");
    }

    private static void writeChunksUpTo(Incoming incoming, int to) throws IOException {
        while (incoming.receivedBytes() < to) {
            int from = (int) incoming.receivedBytes();
            incoming.write(ByteBuffer.wrap(STATE, from, Math.min(CHUNK_BYTES, to - from)));
        }
    }

    private void downloadAndClose(int to) throws IOException {
        try (Incoming incoming = openSnapshotDirectory().receive(snapshotMetadata(1))) {
            writeChunksUpTo(incoming, to);
        }
    }

    private long reopenAndGetResumeOffset() throws IOException {
        try (Incoming incoming = openSnapshotDirectory().receive(snapshotMetadata(1))) {
            return incoming.receivedBytes();
        }
    }

    @Test
    void interrupted_download_resumes_at_last_offset() throws IOException {
        downloadAndClose(3 * CHUNK_BYTES + 5);
        disk.simulatePowerLoss();

        SnapshotDirectory snapshots = openSnapshotDirectory();
        try (Incoming incoming = snapshots.receive(snapshotMetadata(1))) {
            assertThat(incoming.receivedBytes()).isEqualTo(3 * CHUNK_BYTES + 5);
            writeChunksUpTo(incoming, STATE.length);
            incoming.publish();
        }
        assertThat(snapshots.latest()).contains(snapshotMetadata(1));
        assertThat(disk.openFilePaths()).isEmpty();
        disk.simulatePowerLoss();
        assertThat(openSnapshotDirectory().latest()).contains(snapshotMetadata(1));
        assertThat(disk.list("snapshots")).containsExactly("0000000000000001.data", "0000000000000001.meta");
    }

    @Test
    void stale_trailing_bytes_are_removed_from_downloaded_snapshot() throws IOException {
        SnapshotDirectory snapshots = openSnapshotDirectory();
        disk.replaceFileContents(PART, new byte[STATE.length + 1]);

        try (Incoming incoming = snapshots.receive(snapshotMetadata(1))) {
            writeChunksUpTo(incoming, STATE.length);
            incoming.publish();
        }

        disk.simulatePowerLoss();
        assertThat(openSnapshotDirectory().latest()).contains(snapshotMetadata(1));
    }

    @Test
    void zero_length_disk_read_does_not_corrupt_snapshot_stream() throws IOException {
        SnapshotDirectory snapshots = openSnapshotDirectory();
        try (Incoming incoming = snapshots.receive(snapshotMetadata(1))) {
            writeChunksUpTo(incoming, STATE.length);
            incoming.publish();
        }

        try (InputStream stream = snapshots.open(snapshotMetadata(1))) {
            disk.makeNextReadEmpty();
            assertThat(stream.read()).isEqualTo(STATE[0] & 0xFF).isNotZero();
        }
    }

    @Test
    void power_loss_discards_less_than_4_mib_of_download() throws IOException {
        writeChunksUpTo(openSnapshotDirectory().receive(snapshotMetadata(1)), 3 * CHUNK_BYTES);
        disk.simulatePowerLoss();
        assertThat(reopenAndGetResumeOffset()).isZero();

        writeChunksUpTo(openSnapshotDirectory().receive(snapshotMetadata(1)), 9 * CHUNK_BYTES);
        disk.simulatePowerLoss();
        assertThat(reopenAndGetResumeOffset()).isEqualTo(8 * CHUNK_BYTES);
    }

    @Test
    void corrupt_partial_download_restarts_from_beginning() throws IOException {
        downloadAndClose(3 * CHUNK_BYTES);
        disk.flipBit(PART, 2 * CHUNK_BYTES);
        assertThat(reopenAndGetResumeOffset()).as("a flipped bit").isZero();

        downloadAndClose(3 * CHUNK_BYTES);
        disk.replaceFileContents(PART, new byte[100]);
        assertThat(reopenAndGetResumeOffset()).as("fewer bytes").isZero();

        downloadAndClose(3 * CHUNK_BYTES);
        disk.flipBit(CHECKPOINT, 12);
        assertThat(reopenAndGetResumeOffset()).as("a corrupt checkpoint").isZero();

        new AtomicFile(disk, "snapshots", CHECKPOINT.substring("snapshots/".length()), 0x464C4650)
                .write(ByteBuffer.allocate(3));
        assertThat(reopenAndGetResumeOffset())
                .as("a checkpoint of the wrong size")
                .isZero();
        assertThat(disk.openFilePaths()).isEmpty();
    }

    @Test
    void mismatched_checkpoint_is_durably_deleted_before_download_restarts() throws IOException {
        downloadAndClose(3 * CHUNK_BYTES);
        disk.flipBit(PART, 0);
        Incoming incoming = openSnapshotDirectory().receive(snapshotMetadata(1));
        disk.simulatePowerLoss();
        assertThat(disk.exists(CHECKPOINT)).isFalse();
        assertThat(incoming.receivedBytes()).isZero();
    }

    @Test
    void download_checkpoint_does_not_advance_after_failed_sync() throws IOException {
        Incoming incoming = openSnapshotDirectory().receive(snapshotMetadata(1));
        writeChunksUpTo(incoming, 5 * CHUNK_BYTES);
        disk.failNextMatchingOperation("sync " + PART);
        assertThatIOException().isThrownBy(() -> writeChunksUpTo(incoming, 9 * CHUNK_BYTES));
        incoming.close();
        assertThat(reopenAndGetResumeOffset()).isEqualTo(4 * CHUNK_BYTES);
    }

    @Test
    void corrupt_downloaded_snapshot_is_discarded() throws IOException {
        SnapshotDirectory snapshots = openSnapshotDirectory();
        try (Incoming incoming = snapshots.receive(snapshotMetadata(1))) {
            writeChunksUpTo(incoming, 9 * CHUNK_BYTES);
            assertThatIOException()
                    .isThrownBy(incoming::publish)
                    .withMessageContaining("arrived corrupt and was discarded: wrong size or checksum (9437184 of"
                            + " 10485760 bytes");
        }
        assertThat(reopenAndGetResumeOffset()).isZero();

        try (Incoming incoming = snapshots.receive(snapshotMetadata(1))) {
            writeChunksUpTo(incoming, 9 * CHUNK_BYTES);
            incoming.write(ByteBuffer.allocate(CHUNK_BYTES));
            assertThatIOException().isThrownBy(incoming::publish).withMessageContaining("wrong size or checksum");
        }
        assertThat(reopenAndGetResumeOffset()).isZero();
        assertThat(snapshots.latest()).isEmpty();
    }

    @Test
    void failure_to_resume_download_closes_file() throws IOException {
        downloadAndClose(3 * CHUNK_BYTES);
        disk.failNextMatchingOperation("read " + PART);
        assertThatIOException().isThrownBy(this::reopenAndGetResumeOffset).withMessage("Input/output error");
        assertThat(disk.openFilePaths()).isEmpty();
        assertThat(reopenAndGetResumeOffset()).as("when it can be read again").isEqualTo(3 * CHUNK_BYTES);
    }

    @Test
    void published_snapshot_is_kept_during_another_download() throws IOException {
        SnapshotDirectory snapshots = openSnapshotDirectory();
        try (Incoming incoming = snapshots.receive(snapshotMetadata(1))) {
            writeChunksUpTo(incoming, STATE.length);
            incoming.publish();
        }
        try (Incoming other = snapshots.receive(snapshotMetadata(2))) {
            writeChunksUpTo(other, CHUNK_BYTES);
        }
        assertThat(openSnapshotDirectory().latest()).contains(snapshotMetadata(1));
    }

    @Test
    void new_download_deletes_partial_downloads_of_other_snapshots() throws IOException {
        downloadAndClose(3 * CHUNK_BYTES);
        try (Incoming other = openSnapshotDirectory().receive(snapshotMetadata(2))) {
            assertThat(other.receivedBytes()).isZero();
            assertThat(disk.list("snapshots")).containsExactly("0000000000000002.part");
        }
    }

    @Test
    void restarted_download_can_be_resumed() throws IOException {
        downloadAndClose(1000);
        disk.flipBit(PART, 0);
        downloadAndClose(500);
        assertThat(reopenAndGetResumeOffset()).isEqualTo(500);
    }

    @Test
    void download_resumes_at_last_checkpoint_after_crash() throws IOException {
        downloadAndClose(CHUNK_BYTES + 5);
        writeChunksUpTo(openSnapshotDirectory().receive(snapshotMetadata(1)), CHUNK_BYTES + 500);
        assertThat(reopenAndGetResumeOffset()).isEqualTo(CHUNK_BYTES + 5);
    }

    @Test
    void empty_download_writes_no_checkpoint() throws IOException {
        downloadAndClose(0);
        assertThat(disk.exists(CHECKPOINT)).isFalse();
    }

    @Test
    void snapshot_with_wrong_size_is_rejected_despite_matching_checksum() throws IOException {
        int emptyChecksum = (int) new CRC32C().getValue();
        SnapshotMeta meta = new SnapshotMeta(1, new EntryId(3, 12), Configuration.empty(), 0, 10, emptyChecksum);
        try (Incoming incoming = openSnapshotDirectory().receive(meta)) {
            assertThatIOException().isThrownBy(incoming::publish).withMessageContaining("0 of 10 bytes");
        }
    }
}
