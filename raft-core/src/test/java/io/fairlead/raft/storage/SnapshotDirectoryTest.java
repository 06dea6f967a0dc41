package io.fairlead.raft.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.EntryId;
import io.fairlead.raft.message.Member;
import io.fairlead.raft.message.SnapshotMeta;
import io.fairlead.raft.spi.SnapshotStore.Draft;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;

/** Tests publishing, reading and deleting local snapshots. */
class SnapshotDirectoryTest {
    private static final String DATA = "snapshots/0000000000000001.data";
    private static final String META = "snapshots/0000000000000001.meta";
    private static final String TAKING = "snapshots/0000000000000001.taking";
    private static final byte[] STATE = randomBytes(700_000);

    private final PowerLossDisk disk = new PowerLossDisk();

    private static byte[] randomBytes(int length) {
        byte[] bytes = new byte[length];
        new Random(length).nextBytes(bytes);
        return bytes;
    }

    private SnapshotDirectory openSnapshotDirectory() throws IOException {
        return SnapshotDirectory.open(disk, "snapshots");
    }

    private static SnapshotMeta draftSnapshotMetadata(long id, long index) {
        Configuration configuration = Configuration.ofVoters(List.of(Member.of(7, "seven:1")));
        return new SnapshotMeta(id, new EntryId(3, index), configuration, 5, 0, 0);
    }

    private static SnapshotMeta takeSnapshot(SnapshotDirectory snapshots, long id, long index, byte[] state)
            throws IOException {
        try (Draft taken = snapshots.create(draftSnapshotMetadata(id, index))) {
            taken.stream().write(state);
            return taken.publish();
        }
    }

    @Test
    void published_snapshot_survives_power_loss() throws IOException {
        SnapshotMeta taken = takeSnapshot(openSnapshotDirectory(), 1, 12, STATE);

        disk.simulatePowerLoss();

        SnapshotDirectory snapshots = openSnapshotDirectory();
        assertThat(snapshots.latest()).contains(taken);
        CRC32C crc = new CRC32C();
        crc.update(STATE);
        SnapshotMeta draft = draftSnapshotMetadata(1, 12);
        assertThat(taken)
                .isEqualTo(new SnapshotMeta(
                        1, draft.lastIncluded(), draft.configuration(), 5, STATE.length, (int) crc.getValue()));
        try (InputStream stream = snapshots.open(taken)) {
            assertThat(stream.readAllBytes()).isEqualTo(STATE);
        }
        assertThat(disk.openFilePaths()).isEmpty();
    }

    @Test
    void snapshot_is_not_visible_until_data_and_metadata_are_durable() throws IOException {
        for (String step : List.of(
                "sync " + TAKING,
                "rename " + TAKING,
                "sync snapshots/0000000000000001.meta.taking",
                "rename snapshots/0000000000000001.meta.taking",
                "sync directory snapshots")) {
            SnapshotDirectory snapshots = openSnapshotDirectory();
            disk.failNextMatchingOperation(step);
            assertThatIOException()
                    .as(step)
                    .isThrownBy(() -> takeSnapshot(snapshots, 1, 12, STATE))
                    .withMessage("Input/output error");
            assertThat(snapshots.latest()).as(step).isEmpty();
            assertThat(disk.openFilePaths()).as(step).isEmpty();
            disk.simulatePowerLoss();
            assertThat(openSnapshotDirectory().latest()).as(step).isEmpty();
        }
    }

    @Test
    void open_makes_unsynced_snapshot_rename_durable() throws IOException {
        SnapshotDirectory snapshots = openSnapshotDirectory();
        disk.setOperationHook(operation -> {
            if (operation.startsWith("rename") && operation.contains(META)) {
                disk.failNextMatchingOperation("sync directory snapshots");
            }
        });
        assertThatIOException().isThrownBy(() -> takeSnapshot(snapshots, 1, 12, STATE));
        assertThat(openSnapshotDirectory().latest()).isPresent();

        disk.simulatePowerLoss();

        assertThat(openSnapshotDirectory().latest()).isPresent();
    }

    @Test
    void unpublished_snapshot_leaves_no_files() throws IOException {
        SnapshotDirectory snapshots = openSnapshotDirectory();
        try (Draft taken = snapshots.create(draftSnapshotMetadata(1, 12))) {
            taken.stream().write(STATE);
            taken.stream().flush();
            assertThat(disk.list("snapshots")).hasSize(1);
        }
        assertThat(disk.list("snapshots")).isEmpty();
        assertThat(disk.openFilePaths()).isEmpty();
        assertThat(snapshots.latest()).isEmpty();
    }

    @Test
    void temporary_snapshot_of_crashed_process_is_deleted() throws IOException {
        disk.replaceFileContents(TAKING, randomBytes(2_000_000));
        openSnapshotDirectory();
        assertThat(disk.exists(TAKING)).isFalse();

        SnapshotDirectory snapshots = openSnapshotDirectory();
        disk.replaceFileContents(TAKING, randomBytes(2_000_000));
        takeSnapshot(snapshots, 1, 12, STATE);
        assertThat(disk.readFileBytes(DATA)).isEqualTo(STATE);
    }

    @Test
    void large_snapshot_is_synced_every_four_mebibytes() throws IOException {
        try (Draft taken = openSnapshotDirectory().create(draftSnapshotMetadata(1, 12))) {
            disk.drainRecordedOperations();
            for (int i = 0; i < 8; i++) {
                taken.stream().write(new byte[1 << 20]);
            }
            assertThat(disk.drainRecordedOperations().stream().filter(operation -> operation.startsWith("sync")))
                    .hasSize(2);
        }
    }

    @Test
    void snapshot_streams_write_and_read_single_bytes() throws IOException {
        SnapshotDirectory snapshots = openSnapshotDirectory();
        SnapshotMeta taken;
        try (Draft draft = snapshots.create(draftSnapshotMetadata(1, 12))) {
            draft.stream().write(0xFF);
            draft.stream().write(5);
            draft.stream().write(new byte[] {9, 8, 7, 6}, 1, 2);
            taken = draft.publish();
        }
        try (InputStream stream = snapshots.open(taken)) {
            assertThat(stream.read()).isEqualTo(0xFF);
            assertThat(stream.read(new byte[0])).isZero();
            assertThat(stream.read()).isEqualTo(5);
            assertThat(stream.readAllBytes()).containsExactly(8, 7);
            assertThat(stream.read()).isEqualTo(-1);
        }
    }

    @Test
    void latest_snapshot_is_chosen_by_log_index() throws IOException {
        SnapshotDirectory snapshots = openSnapshotDirectory();
        SnapshotMeta later = takeSnapshot(snapshots, 2, 20, STATE);
        takeSnapshot(snapshots, 1, 10, STATE);
        takeSnapshot(snapshots, 4, 10, STATE);
        assertThat(snapshots.latest()).contains(later);
        assertThat(openSnapshotDirectory().latest()).contains(later);

        SnapshotMeta again = takeSnapshot(snapshots, 3, 20, new byte[1]);
        assertThat(snapshots.latest()).as("of the same entry, the last one").contains(again);
    }

    @Test
    void corrupt_snapshot_falls_back_to_older_snapshot() throws IOException {
        SnapshotDirectory snapshots = openSnapshotDirectory();
        SnapshotMeta older = takeSnapshot(snapshots, 2, 10, STATE);
        SnapshotMeta newer = takeSnapshot(snapshots, 1, 20, STATE);
        byte[] data = disk.readFileBytes(DATA);
        byte[] meta = disk.readFileBytes(META);

        disk.flipBit(DATA, STATE.length - 1);
        assertThat(latestAfterVerifying()).as("a bit of its data").contains(older);
        disk.replaceFileContents(DATA, Arrays.copyOf(data, data.length + 1));
        assertThat(latestAfterVerifying()).as("a byte more").contains(older);
        disk.delete(DATA);
        assertThat(latestAfterVerifying()).as("no data").contains(older);
        disk.replaceFileContents(DATA, data);
        for (int at = 0; at < meta.length; at++) {
            disk.replaceFileContents(META, meta);
            disk.flipBit(META, at);
            assertThat(openSnapshotDirectory().latest())
                    .as("byte %d of the metadata", at)
                    .contains(older);
        }
        for (int length = 0; length < meta.length; length++) {
            disk.replaceFileContents(META, Arrays.copyOf(meta, length));
            assertThat(openSnapshotDirectory().latest())
                    .as("%d bytes of the metadata", length)
                    .contains(older);
        }
        disk.replaceFileContents(META, meta);
        assertThat(openSnapshotDirectory().latest()).contains(newer);
        assertThat(disk.openFilePaths()).isEmpty();
    }

    private Optional<SnapshotMeta> latestAfterVerifying() throws IOException {
        SnapshotDirectory snapshots = openSnapshotDirectory();
        snapshots.verify(snapshots.latest().orElseThrow());
        return snapshots.latest();
    }

    @Test
    void opening_does_not_read_the_contents() throws IOException {
        takeSnapshot(openSnapshotDirectory(), 1, 12, STATE);
        disk.failNextMatchingOperation("read " + DATA);

        assertThat(openSnapshotDirectory().latest()).isPresent();
    }

    @Test
    void download_starts_again_if_its_file_shrinks_while_it_is_checked() throws IOException {
        SnapshotDirectory snapshots = openSnapshotDirectory();
        SnapshotMeta meta = takeSnapshot(snapshots, 1, 12, STATE);
        try (var incoming = snapshots.receive(meta)) {
            incoming.write(ByteBuffer.wrap(STATE, 0, 1000));
        }
        String part = DATA.replace(".data", ".part");
        disk.setOperationHook(operation -> {
            if (operation.startsWith("read " + part)) {
                disk.replaceFileContents(part, new byte[0]);
            }
        });

        try (var incoming = snapshots.receive(meta)) {
            assertThat(incoming.receivedBytes()).isZero();
        }
    }

    @Test
    void data_without_metadata_is_deleted_with_the_partial_downloads() throws IOException {
        takeSnapshot(openSnapshotDirectory(), 1, 12, STATE);
        disk.delete(META);

        openSnapshotDirectory().deleteObsolete(null);

        assertThat(disk.list("snapshots")).isEmpty();
    }

    @Test
    void reading_corrupt_snapshot_stream_throws() throws IOException {
        SnapshotDirectory snapshots = openSnapshotDirectory();
        SnapshotMeta taken = takeSnapshot(snapshots, 1, 12, STATE);
        disk.flipBit(DATA, 300_000);
        try (InputStream stream = snapshots.open(taken)) {
            assertThatIOException().isThrownBy(stream::readAllBytes).withMessageContaining(DATA + " is corrupt");
        }
        disk.replaceFileContents(DATA, Arrays.copyOf(STATE, 1000));
        try (InputStream stream = snapshots.open(taken)) {
            assertThatExceptionOfType(EOFException.class)
                    .isThrownBy(stream::readAllBytes)
                    .withMessageContaining("ends at 1000 of 700000 bytes");
        }
        assertThat(disk.openFilePaths()).isEmpty();
    }

    @Test
    void chunk_read_stops_at_end_of_snapshot() throws IOException {
        SnapshotDirectory snapshots = openSnapshotDirectory();
        takeSnapshot(snapshots, 1, 12, STATE);
        disk.limitReadSize(7);

        ByteBuffer chunk = ByteBuffer.allocate(100);
        assertThat(snapshots.read(1, 50, chunk)).isTrue();
        assertThat(chunk.array()).isEqualTo(Arrays.copyOfRange(STATE, 50, 150));

        ByteBuffer end = ByteBuffer.allocate(100);
        assertThat(snapshots.read(1, STATE.length - 30, end)).isTrue();
        assertThat(end.position()).isEqualTo(30);

        assertThat(snapshots.read(2, 0, ByteBuffer.allocate(100))).isFalse();
        assertThat(disk.openFilePaths()).isEmpty();
    }

    @Test
    void cleanup_deletes_older_snapshots_and_keeps_those_in_progress() throws IOException {
        SnapshotDirectory snapshots = openSnapshotDirectory();
        takeSnapshot(snapshots, 2, 10, STATE);
        SnapshotMeta kept = takeSnapshot(snapshots, 1, 20, STATE);
        disk.replaceFileContents("snapshots/0000000000000003.part", new byte[10]);
        disk.replaceFileContents("snapshots/0000000000000004.taking", new byte[10]);

        snapshots.deleteObsolete(kept);
        disk.simulatePowerLoss();
        assertThat(disk.list("snapshots"))
                .containsExactly(
                        "0000000000000001.data",
                        "0000000000000001.meta",
                        "0000000000000003.part",
                        "0000000000000004.taking");

        snapshots.deleteObsolete(null);
        assertThat(disk.list("snapshots"))
                .containsExactly("0000000000000001.data", "0000000000000001.meta", "0000000000000004.taking");
    }

    @Test
    void metadata_file_with_wrong_suffix_is_ignored() throws IOException {
        takeSnapshot(openSnapshotDirectory(), 1, 12, new byte[10]);
        disk.rename(META, META + ".old");
        assertThat(openSnapshotDirectory().latest()).isEmpty();
    }

    @Test
    void warning_is_logged_only_for_corrupt_snapshot() throws IOException {
        takeSnapshot(openSnapshotDirectory(), 1, 12, new byte[10]);
        assertThat(LogCapture.captureOutput(this::latestAfterVerifying)).doesNotContain(DATA);
        disk.flipBit(DATA, 5);
        assertThat(LogCapture.captureOutput(this::latestAfterVerifying)).contains(DATA);
    }

    @Test
    void zero_length_disk_read_is_not_treated_as_end_of_snapshot() throws IOException {
        SnapshotDirectory snapshots = openSnapshotDirectory();
        takeSnapshot(snapshots, 1, 12, new byte[] {1, 2, 3});

        disk.makeNextReadEmpty();
        ByteBuffer chunk = ByteBuffer.allocate(3);
        assertThat(snapshots.read(1, 0, chunk)).isTrue();
        assertThat(chunk.array()).containsExactly(1, 2, 3);

        disk.makeNextReadEmpty();
        try (InputStream stream = snapshots.open(snapshots.latest().orElseThrow())) {
            assertThat(stream.readAllBytes()).containsExactly(1, 2, 3);
        }
    }
}
