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
class FetchedSnapshotTest {
    private static final String PART = "snapshots/0000000000000001.part";
    private static final String NOTE = "snapshots/0000000000000001.note.part";
    private static final int PIECE = 1 << 20;
    private static final byte[] STATE = random(10 * PIECE);

    private final ForgetfulDisk disk = new ForgetfulDisk();

    private static byte[] random(int length) {
        byte[] bytes = new byte[length];
        new Random(length).nextBytes(bytes);
        return bytes;
    }

    private static SnapshotMeta meta(long id) {
        CRC32C crc = new CRC32C();
        crc.update(STATE);
        return new SnapshotMeta(id, new EntryId(3, 12), Configuration.empty(), 0, STATE.length, (int) crc.getValue());
    }

    private SnapshotDirectory open() throws IOException {
        return SnapshotDirectory.open(disk, "snapshots");
    }

    private static void fetch(Incoming incoming, int to) throws IOException {
        while (incoming.receivedBytes() < to) {
            int from = (int) incoming.receivedBytes();
            incoming.write(ByteBuffer.wrap(STATE, from, Math.min(PIECE, to - from)));
        }
    }

    private void fetchUntilClosed(int to) throws IOException {
        try (Incoming incoming = open().receive(meta(1))) {
            fetch(incoming, to);
        }
    }

    private long left() throws IOException {
        try (Incoming incoming = open().receive(meta(1))) {
            return incoming.receivedBytes();
        }
    }

    @Test
    void a_fetch_that_was_interrupted_goes_on_where_it_ended() throws IOException {
        fetchUntilClosed(3 * PIECE + 5);
        disk.losePower();

        SnapshotDirectory snapshots = open();
        try (Incoming incoming = snapshots.receive(meta(1))) {
            assertThat(incoming.receivedBytes()).isEqualTo(3 * PIECE + 5);
            fetch(incoming, STATE.length);
            incoming.publish();
        }
        assertThat(snapshots.latest()).contains(meta(1));
        assertThat(disk.open()).isEmpty();
        disk.losePower();
        assertThat(open().latest()).contains(meta(1));
        assertThat(disk.list("snapshots")).containsExactly("0000000000000001.data", "0000000000000001.meta");
    }

    @Test
    void what_was_left_behind_its_end_is_no_part_of_a_snapshot() throws IOException {
        SnapshotDirectory snapshots = open();
        disk.put(PART, new byte[STATE.length + 1]);

        try (Incoming incoming = snapshots.receive(meta(1))) {
            fetch(incoming, STATE.length);
            incoming.publish();
        }

        disk.losePower();
        assertThat(open().latest()).contains(meta(1));
    }

    @Test
    void a_read_that_brings_nothing_adds_nothing_to_a_snapshot() throws IOException {
        SnapshotDirectory snapshots = open();
        try (Incoming incoming = snapshots.receive(meta(1))) {
            fetch(incoming, STATE.length);
            incoming.publish();
        }

        try (InputStream stream = snapshots.open(meta(1))) {
            disk.readsNothingOnce();
            assertThat(stream.read()).isEqualTo(STATE[0] & 0xFF).isNotZero();
        }
    }

    @Test
    void a_loss_of_power_costs_less_than_four_mebibytes() throws IOException {
        fetch(open().receive(meta(1)), 3 * PIECE);
        disk.losePower();
        assertThat(left()).isZero();

        fetch(open().receive(meta(1)), 9 * PIECE);
        disk.losePower();
        assertThat(left()).isEqualTo(8 * PIECE);
    }

    @Test
    void bytes_that_are_not_what_was_fetched_are_fetched_again() throws IOException {
        fetchUntilClosed(3 * PIECE);
        disk.flipBit(PART, 2 * PIECE);
        assertThat(left()).as("a flipped bit").isZero();

        fetchUntilClosed(3 * PIECE);
        disk.put(PART, new byte[100]);
        assertThat(left()).as("fewer bytes").isZero();

        fetchUntilClosed(3 * PIECE);
        disk.flipBit(NOTE, 12);
        assertThat(left()).as("a corrupt checkpoint").isZero();

        new ReplacedFile(disk, "snapshots", NOTE.substring("snapshots/".length()), 0x464C4650)
                .write(ByteBuffer.allocate(3));
        assertThat(left()).as("a checkpoint of the wrong size").isZero();
        assertThat(disk.open()).isEmpty();
    }

    @Test
    void a_note_that_does_not_fit_is_gone_before_new_bytes_may_fit_it() throws IOException {
        fetchUntilClosed(3 * PIECE);
        disk.flipBit(PART, 0);
        Incoming incoming = open().receive(meta(1));
        disk.losePower();
        assertThat(disk.exists(NOTE)).isFalse();
        assertThat(incoming.receivedBytes()).isZero();
    }

    @Test
    void after_a_sync_that_failed_nothing_more_is_relied_on() throws IOException {
        Incoming incoming = open().receive(meta(1));
        fetch(incoming, 5 * PIECE);
        disk.failOnce("sync " + PART);
        assertThatIOException().isThrownBy(() -> fetch(incoming, 9 * PIECE));
        incoming.close();
        assertThat(left()).isEqualTo(4 * PIECE);
    }

    @Test
    void a_snapshot_that_arrives_damaged_is_thrown_away() throws IOException {
        SnapshotDirectory snapshots = open();
        try (Incoming incoming = snapshots.receive(meta(1))) {
            fetch(incoming, 9 * PIECE);
            assertThatIOException()
                    .isThrownBy(incoming::publish)
                    .withMessageContaining("arrived corrupt and was discarded: wrong size or checksum (9437184 of"
                            + " 10485760 bytes");
        }
        assertThat(left()).isZero();

        try (Incoming incoming = snapshots.receive(meta(1))) {
            fetch(incoming, 9 * PIECE);
            incoming.write(ByteBuffer.allocate(PIECE));
            assertThatIOException().isThrownBy(incoming::publish).withMessageContaining("wrong size or checksum");
        }
        assertThat(left()).isZero();
        assertThat(snapshots.latest()).isEmpty();
    }

    @Test
    void a_fetch_that_cannot_go_on_closes_its_file() throws IOException {
        fetchUntilClosed(3 * PIECE);
        disk.failOnce("read " + PART);
        assertThatIOException().isThrownBy(this::left).withMessage("Input/output error");
        assertThat(disk.open()).isEmpty();
        assertThat(left()).as("when it can be read again").isEqualTo(3 * PIECE);
    }

    @Test
    void whole_snapshots_stay_while_another_one_is_fetched() throws IOException {
        SnapshotDirectory snapshots = open();
        try (Incoming incoming = snapshots.receive(meta(1))) {
            fetch(incoming, STATE.length);
            incoming.publish();
        }
        try (Incoming other = snapshots.receive(meta(2))) {
            fetch(other, PIECE);
        }
        assertThat(open().latest()).contains(meta(1));
    }

    @Test
    void of_all_that_was_half_fetched_only_what_is_offered_again_stays() throws IOException {
        fetchUntilClosed(3 * PIECE);
        try (Incoming other = open().receive(meta(2))) {
            assertThat(other.receivedBytes()).isZero();
            assertThat(disk.list("snapshots")).containsExactly("0000000000000002.part");
        }
    }

    @Test
    void a_fetch_that_had_to_begin_again_goes_on_where_it_ended_too() throws IOException {
        fetchUntilClosed(1000);
        disk.flipBit(PART, 0);
        fetchUntilClosed(500);
        assertThat(left()).isEqualTo(500);
    }

    @Test
    void what_a_killed_process_fetched_last_does_not_spoil_what_was_noted_before() throws IOException {
        fetchUntilClosed(PIECE + 5);
        fetch(open().receive(meta(1)), PIECE + 500);
        assertThat(left()).isEqualTo(PIECE + 5);
    }

    @Test
    void a_fetch_that_brought_nothing_leaves_no_note() throws IOException {
        fetchUntilClosed(0);
        assertThat(disk.exists(NOTE)).isFalse();
    }

    @Test
    void a_snapshot_of_another_length_is_thrown_away_though_its_checksum_is_right() throws IOException {
        int ofNothing = (int) new CRC32C().getValue();
        SnapshotMeta meta = new SnapshotMeta(1, new EntryId(3, 12), Configuration.empty(), 0, 10, ofNothing);
        try (Incoming incoming = open().receive(meta)) {
            assertThatIOException().isThrownBy(incoming::publish).withMessageContaining("0 of 10 bytes");
        }
    }
}
