package io.fairlead.raft.storage;

import static io.fairlead.raft.storage.Writes.append;
import static io.fairlead.raft.storage.Writes.entries;
import static io.fairlead.raft.storage.Writes.entry;
import static io.fairlead.raft.storage.Writes.state;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.catchIOException;

import io.fairlead.raft.message.HardState;
import io.fairlead.raft.spi.Damage;
import io.fairlead.raft.spi.LogStore.Recovered;
import io.fairlead.raft.spi.LogStore.Write;
import io.fairlead.raft.spi.Stores.LogSettings;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Tests that a corrupt log reports which acknowledged entries and votes it may have lost. */
class DamagedLogTest {
    private static final LogSettings SETTINGS = new LogSettings(4096, 1 << 20, 1, 1, 2, 7);
    private static final String FIRST = "log/0000000000000001.log";
    private static final String SECOND = "log/0000000000000002.log";

    private final ForgetfulDisk disk = new ForgetfulDisk();

    private SegmentedLog open() throws IOException {
        return SegmentedLog.open(disk, "log", SETTINGS);
    }

    private Recovered reopen() throws IOException {
        List<String> others = disk.open();
        try (SegmentedLog log = open()) {
            return log.recovered();
        } finally {
            assertThat(disk.open()).as("files left open").isEqualTo(others);
        }
    }

    private Damage damage() throws IOException {
        return requireNonNull(reopen().damage());
    }

    /** Appends and syncs a write, and returns its offset in the segment. */
    private static int write(SegmentedLog log, Write write) throws IOException {
        int offset = (int) log.newest().used();
        log.append(write);
        log.sync();
        return offset;
    }

    @Test
    void a_vote_that_cannot_be_read_is_in_doubt_until_a_later_one_is_found() throws IOException {
        SegmentedLog log = open();
        write(log, new Write(null, 0, List.of(entry(1, 1, 10)), new HardState(1, 1, 0)));
        int vote = write(log, state(2, 3, 0));
        write(log, entries(entry(2, 2, 10)));
        write(log, entries(entry(2, 3, 10)));
        disk.flipBit(FIRST, vote + Batch.HEADER_BYTES);

        assertThat(damage().hardStateInDoubt()).isTrue();
        assertThat(damage().openEnded()).isFalse();
        assertThat(damage().firstIndex()).isEqualTo(2);
        assertThat(damage().lastIndex()).isEqualTo(3);
        assertThat(reopen().hardState()).isEqualTo(new HardState(1, 1, 0));

        write(log, state(4, 1, 1));
        assertThat(damage().hardStateInDoubt()).isFalse();
        assertThat(reopen().hardState()).isEqualTo(new HardState(4, 1, 1));
    }

    @Test
    void entries_that_cannot_be_read_leave_the_vote_out_of_doubt_and_the_end_open() throws IOException {
        SegmentedLog log = open();
        write(log, new Write(null, 0, List.of(entry(1, 1, 10)), new HardState(1, 1, 0)));
        int lost = write(log, entries(entry(1, 2, 10)));
        log.append(new Write(null, 0, List.of(), null));
        disk.flipBit(FIRST, lost + Batch.HEADER_BYTES);

        Damage damage = damage();
        assertThat(damage.hardStateInDoubt()).isFalse();
        assertThat(damage.openEnded()).isTrue();
        assertThat(damage.lastIndex())
                .as("the number of lost entries is unknown")
                .isEqualTo(1);
        assertThat(damage.what()).endsWith("entries from index 2 may have been acknowledged and cannot be read");
        assertThat(reopen().acknowledgedIndex()).isEqualTo(1);
    }

    @Test
    void a_batch_whose_header_cannot_be_read_may_have_been_a_vote() throws IOException {
        SegmentedLog log = open();
        write(log, entries(entry(1, 1, 10)));
        int lost = write(log, entries(entry(1, 2, 10)));
        write(log, new Write(null, 0, List.of(), null));
        write(log, new Write(null, 0, List.of(), null));
        disk.flipBit(FIRST, lost + 8);

        assertThat(damage().hardStateInDoubt()).isTrue();
        assertThat(damage().openEnded()).isTrue();
    }

    @Test
    void a_snapshot_that_was_installed_behind_the_damage_tells_how_far_the_log_went() throws IOException {
        SegmentedLog log = open();
        int lost = write(log, entries(entry(1, 1, 10)));
        write(log, new Write(new io.fairlead.raft.message.EntryId(5, 100), 0, List.of(), null));
        write(log, state(5, 0, 100));
        disk.flipBit(FIRST, lost + Batch.HEADER_BYTES);

        assertThat(damage().lastIndex()).isEqualTo(100);
        assertThat(damage().openEnded()).isFalse();
    }

    @Test
    void bytes_behind_the_last_batch_may_have_been_one_unless_the_log_was_closed() throws IOException {
        for (boolean closed : new boolean[] {true, false}) {
            disk.wipe();
            SegmentedLog log = open();
            int lost = write(log, entries(entry(1, 1, 10)));
            write(log, entries(entry(1, 2, 10)));
            write(log, entries(entry(1, 3, 10)));
            if (closed) {
                log.close();
            }
            byte[] bytes = disk.bytes(FIRST);
            bytes[3000] = 1;
            disk.put(FIRST, bytes);
            SegmentedLog whole = open();
            assertThat(whole.recovered().damage()).as("a torn write").isNull();
            assertThat(whole.recovered().last().index()).isEqualTo(3);

            disk.put(FIRST, bytes);
            disk.flipBit(FIRST, lost + Batch.HEADER_BYTES);
            assertThat(damage().openEnded()).isEqualTo(!closed);
            assertThat(damage().hardStateInDoubt()).isEqualTo(!closed);
        }
    }

    @Test
    void a_file_that_is_missing_is_described_by_those_around_it() throws IOException {
        append(open(), 1, 20);
        disk.delete(SECOND);

        Damage damage = damage();
        assertThat(damage.file()).isEqualTo(FIRST);
        assertThat(damage.firstIndex()).isEqualTo(7);
        assertThat(damage.lastIndex()).isEqualTo(20);
        assertThat(damage.hardStateInDoubt()).isFalse();
        assertThat(damage.what())
                .startsWith(FIRST + " is corrupt at offset " + damage.offset() + ": it cannot be read from there on, up"
                        + " to batch 12 and entry")
                .endsWith("entries from index 7 to at least 20 may have been acknowledged and cannot be read");
    }

    @Test
    void a_file_whose_header_is_damaged_and_all_behind_it_are_kept_aside_until_the_log_is_whole() throws IOException {
        append(open(), 1, 20);
        disk.flipBit(SECOND, 20);
        assertThat(damage().file()).isEqualTo(SECOND);
        assertThat(damage().offset()).isZero();
        assertThat(damage().what()).contains("its header cannot be read");
        assertThat(damage().firstIndex()).isEqualTo(7);

        SegmentedLog log = open();
        assertThatIOException().isThrownBy(() -> append(log, 7, 7));
        log.beginRepair();
        assertThatIllegalStateException().isThrownBy(log::beginRepair).withMessageContaining("already being repaired");
        assertThat(disk.list("log"))
                .contains("0000000000000002.log.damaged", "0000000000000003.log.damaged")
                .doesNotContain("0000000000000002.log", "0000000000000003.log");
        append(log, 7, 20);
        log.endRepair();
        assertThat(disk.list("log")).noneMatch(name -> name.endsWith(".damaged"));

        disk.losePower();
        assertThat(reopen().damage()).isNull();
        assertThat(reopen().last().index()).isEqualTo(20);
        assertThatIllegalStateException()
                .isThrownBy(() -> open().beginRepair())
                .withMessageContaining("is not corrupt");
    }

    @Test
    void what_was_kept_aside_goes_though_the_power_fails_as_soon_as_the_log_is_whole() throws IOException {
        append(open(), 1, 20);
        disk.flipBit(SECOND, 20);
        SegmentedLog log = open();
        log.beginRepair();
        append(log, 7, 20);
        log.endRepair();
        disk.losePower();
        assertThat(disk.list("log")).anyMatch(name -> name.endsWith(".damaged"));

        open().close();

        disk.losePower();
        assertThat(disk.list("log")).noneMatch(name -> name.endsWith(".damaged"));
    }

    @Test
    void the_newest_file_is_missed_if_more_was_committed_than_is_there() throws IOException {
        SegmentedLog log = open();
        append(log, 1, 3);
        write(log, state(1, 0, 3));
        SegmentedLog whole = open();
        assertThat(whole.recovered().damage()).isNull();

        write(whole, state(1, 0, 5));
        Damage damage = damage();
        assertThat(damage.file()).isEqualTo(FIRST);
        assertThat(damage.firstIndex()).isEqualTo(4);
        assertThat(damage.lastIndex()).isEqualTo(5);
        assertThat(damage.openEnded()).isTrue();
        assertThat(damage.hardStateInDoubt()).isTrue();
        assertThat(damage.what()).contains("with entry 3, but entries up to 5 were committed");
    }

    @Test
    void a_file_that_was_cut_says_where() throws IOException {
        append(open(), 1, 3);
        disk.put(FIRST, Arrays.copyOf(disk.bytes(FIRST), 4000));
        assertThat(damage().what()).contains("it was cut to 4000 of 4096 bytes");
        assertThat(damage().openEnded()).isTrue();
        assertThat(damage().hardStateInDoubt()).isTrue();
    }

    @Test
    void a_repair_that_is_interrupted_anywhere_forgets_neither_the_damage_nor_the_vote() throws IOException {
        SegmentedLog log = open();
        append(log, 1, 20);
        write(log, state(4, 2, 0));
        write(log, entries(entry(4, 21, 10)));
        disk.flipBit(SECOND, 2000);
        Map<String, byte[]> files = new TreeMap<>();
        for (String name : disk.list("log")) {
            files.put("log/" + name, disk.bytes("log/" + name));
        }
        boolean done = false;
        for (int count = 0; !done; count++) {
            disk.wipe();
            files.forEach(disk::put);
            SegmentedLog repaired = open();
            disk.failAfter(count);
            try {
                repaired.beginRepair();
                done = true;
            } catch (IOException e) {
                assertThat(e).hasMessage("Input/output error");
            }
            disk.losePower();
            Recovered found = reopen();
            assertThat(requireNonNull(found.damage()).lastIndex())
                    .as("after %d operations", count)
                    .isEqualTo(21);
            assertThat(found.hardState()).as("after %d operations", count).isEqualTo(new HardState(4, 2, 0));
            assertThat(found.acknowledgedIndex()).isEqualTo(21);
        }
    }

    @Test
    void a_vote_that_was_found_behind_the_damage_is_known_when_the_damage_is_mended() throws IOException {
        for (int damagedAt : new int[] {20, 1000}) {
            disk.wipe();
            SegmentedLog log = open();
            append(log, 1, 3);
            write(log, state(4, 2, 0));
            write(log, entries(entry(4, 4, 10)));
            disk.flipBit(FIRST, damagedAt);

            SegmentedLog repaired = open();
            repaired.beginRepair();
            append(repaired, repaired.recovered().last().index() + 1, 4);
            repaired.endRepair();

            assertThat(reopen().damage()).isNull();
            assertThat(reopen().hardState()).isEqualTo(new HardState(4, 2, 0));
        }
    }

    @Test
    void what_is_lost_while_a_log_is_refilled_adds_to_the_damage() throws IOException {
        SegmentedLog log = open();
        write(log, new Write(null, 0, List.of(), new HardState(1, 2, 0)));
        append(log, 1, 20);
        disk.flipBit(SECOND, 2000);
        long first = damage().firstIndex();
        assertThat(first).isGreaterThan(7);

        SegmentedLog repaired = open();
        repaired.beginRepair();
        write(repaired, state(5, 3, 0));
        append(repaired, first, first + 1);
        assertThat(reopen().hardState())
                .as("hard state written during the repair")
                .isEqualTo(new HardState(5, 3, 0));
        assertThat(damage().firstIndex()).isEqualTo(first);

        disk.flipBit(FIRST, 2000);
        assertThat(damage().file()).isEqualTo(FIRST);
        assertThat(damage().firstIndex()).isLessThan(5);
        assertThat(damage().lastIndex()).isEqualTo(20);
        assertThat(reopen().hardState()).isEqualTo(new HardState(5, 3, 0));
    }

    @Test
    void a_note_of_damage_that_is_damaged_itself_stops_the_member() throws IOException {
        append(open(), 1, 20);
        disk.flipBit(SECOND, 2000);
        open().beginRepair();
        byte[] note = disk.bytes("log/damage");
        for (int at = 0; at < note.length; at++) {
            disk.put("log/damage", note);
            disk.flipBit("log/damage", at);
            assertThatIOException()
                    .as("byte %d", at)
                    .isThrownBy(this::open)
                    .withMessageContaining("add it again with an empty data directory");
        }
        disk.put("log/damage", Arrays.copyOf(note, 20));
        assertThatIOException().isThrownBy(this::open).withMessageContaining("is itself corrupt");
    }

    @Test
    void what_only_closing_made_durable_is_missed_like_the_rest() throws IOException {
        SegmentedLog log = open();
        log.append(entries(entry(1, 1, 10)));
        log.close();
        disk.flipBit(FIRST, SegmentHeader.BYTES + Batch.HEADER_BYTES);
        assertThat(damage().firstIndex()).isEqualTo(1);
    }

    /** A segment that was restored from a different backup has valid checksums. */
    @Test
    void a_file_that_goes_on_from_other_entries_is_damage() throws IOException {
        SegmentedLog other = open();
        for (int index = 1; index <= 8; index++) {
            write(other, entries(entry(2, index, 500)));
        }
        byte[] foreign = disk.bytes(SECOND);
        disk.wipe();
        append(open(), 1, 8);
        disk.put(SECOND, foreign);
        assertThat(damage().firstIndex()).isEqualTo(7);
    }

    @Test
    void so_is_a_batch_that_does_not_follow_the_one_before() throws IOException {
        SegmentedLog other = open();
        write(other, entries(entry(1, 1, 10)));
        write(other, state(1, 1, 0));
        int third = write(other, entries(entry(1, 2, 10)));
        write(other, entries(entry(1, 3, 10)));
        byte[] mixed = disk.bytes(FIRST);
        disk.wipe();
        write(open(), entries(entry(1, 1, 10 + Batch.encodedLength(state(1, 1, 0)))));
        System.arraycopy(disk.bytes(FIRST), 0, mixed, 0, third);
        disk.put(FIRST, mixed);
        assertThat(damage().what()).contains("batch 3 follows batch 1");
    }

    @Test
    void a_vote_that_is_lost_at_the_end_of_a_file_is_missed() throws IOException {
        SegmentedLog log = open();
        append(log, 1, 6);
        int vote = write(log, state(2, 3, 0));
        append(log, 7, 7);
        disk.flipBit(FIRST, vote + Batch.HEADER_BYTES);
        assertThat(damage().offset()).isEqualTo(vote);
        assertThat(reopen().hardState()).as("copy in the next segment header").isEqualTo(new HardState(2, 3, 0));
    }

    @Test
    void a_repair_that_loses_power_as_it_begins_keeps_what_was_readable_and_knows_what_was_not() throws IOException {
        boolean hasBegun = false;
        for (int count = 0; !hasBegun; count++) {
            disk.wipe();
            SegmentedLog log = open();
            append(log, 1, 8);
            int lost = write(log, entries(entry(1, 9, 500)));
            append(log, 10, 20);
            disk.flipBit(SECOND, lost + Batch.HEADER_BYTES);
            SegmentedLog damaged = open();
            disk.failAfter(count);
            hasBegun = catchIOException(damaged::beginRepair) == null;
            disk.losePower();

            assertThat(reopen().last().index()).as("after %d operations", count).isEqualTo(8);
            assertThat(damage().lastIndex()).as("after %d operations", count).isEqualTo(20);
        }
    }

    /** A file system may make renames durable in any order. */
    @Test
    void what_was_lost_is_on_disk_before_any_file_is_put_aside() throws IOException {
        append(open(), 1, 20);
        disk.flipBit(SECOND, 20);
        disk.put("log/damage.new", new byte[1000]); // Left over from an earlier attempt.
        SegmentedLog log = open();
        disk.operations();
        log.beginRepair();

        assertThat(disk.operations())
                .containsSequence("rename log/damage.new log/damage", "sync directory log")
                .containsSequence(
                        "rename log/0000000000000004.log log/0000000000000004.log.damaged", "sync directory log");
        assertThat(damage().lastIndex()).isEqualTo(20);
    }

    @Test
    void an_empty_note_of_damage_is_refused_in_words() {
        disk.put("log/damage", new byte[0]);
        assertThatIOException().isThrownBy(this::open).withMessageContaining("is itself corrupt");
    }

    @Test
    void a_disk_that_fails_while_the_log_is_read_is_left_with_no_file_open() throws IOException {
        try (SegmentedLog log = open()) {
            append(log, 1, 20);
        }
        disk.failOnce("read " + SECOND);
        assertThatIOException().isThrownBy(this::open);
        assertThat(disk.open()).isEmpty();
    }

    @Test
    void entries_that_were_cut_off_before_the_damage_are_not_missed() throws IOException {
        SegmentedLog log = open();
        append(log, 1, 8);
        write(log, new Write(null, 3, List.of(entry(2, 3, 10)), null));
        int lost = write(log, entries(entry(2, 4, 10)));
        write(log, entries(entry(2, 5, 10)));
        disk.flipBit(SECOND, lost + Batch.HEADER_BYTES);

        assertThat(damage().firstIndex()).isEqualTo(4);
        assertThat(damage().lastIndex()).as("last index after the truncation").isEqualTo(5);
    }

    @Test
    void a_full_file_that_has_lost_only_its_footer_is_no_damage_but_worth_a_warning() throws IOException {
        append(open(), 1, 20);
        disk.put(SECOND, Arrays.copyOf(disk.bytes(SECOND), 4090));
        assertThat(Warnings.during(this::reopen)).contains(SECOND).doesNotContain(FIRST);
        assertThat(reopen().damage()).isNull();
        assertThat(reopen().last().index()).isEqualTo(20);
    }

    @Test
    void a_repair_deletes_what_never_was_a_segment_and_keeps_what_an_earlier_one_put_aside() throws IOException {
        SegmentedLog log = open();
        append(log, 1, 3);
        log.prepareNextSegment();
        disk.put("log/0000000000000002.log.new", new byte[10]);
        disk.put("log/0000000000000003.log.damaged", new byte[10]);
        disk.flipBit(FIRST, 20);

        open().beginRepair();

        assertThat(disk.list("log"))
                .containsExactly(
                        "0000000000000001.log.damaged",
                        "0000000000000003.log.damaged",
                        "0000000000000004.log",
                        "damage");
    }

    @Test
    void a_vote_that_cannot_be_read_leaves_no_doubt_where_the_entries_end() throws IOException {
        SegmentedLog log = open();
        write(log, entries(entry(1, 1, 10)));
        int vote = write(log, state(2, 3, 0));
        log.close();
        disk.flipBit(FIRST, vote + Batch.HEADER_BYTES);

        assertThat(damage().hardStateInDoubt()).isTrue();
        assertThat(damage().openEnded()).isFalse();
    }

    @Test
    void a_batch_whose_number_was_seen_before_tells_nothing_of_the_vote() throws IOException {
        SegmentedLog other = open();
        write(other, entries(entry(1, 1, 10 + Batch.encodedLength(state(1, 1, 0)))));
        int stale = write(other, state(9, 3, 0));
        byte[] mixed = disk.bytes(FIRST);
        disk.wipe();
        SegmentedLog log = open();
        write(log, entries(entry(1, 1, 10)));
        write(log, state(1, 1, 0));
        System.arraycopy(disk.bytes(FIRST), 0, mixed, 0, stale);
        disk.put(FIRST, mixed);

        assertThat(damage().what()).contains("batch 2 follows batch 2");
        assertThat(reopen().hardState()).isEqualTo(new HardState(1, 1, 0));
    }

    @Test
    void a_description_that_is_too_long_for_the_note_of_damage_loses_only_its_end() throws IOException {
        String words = "x".repeat(200_000);
        disk.createDirectories("log");
        new DamageNote(new Damage("file", 9, 3, 30, false, false, words), HardState.INITIAL).write(disk, "log");
        assertThat(damage()).isEqualTo(new Damage("file", 9, 3, 30, false, false, words.substring(0, 0xFFFF)));
    }
}
