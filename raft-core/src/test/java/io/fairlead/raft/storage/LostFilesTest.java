package io.fairlead.raft.storage;

import static io.fairlead.raft.storage.Writes.append;
import static io.fairlead.raft.storage.Writes.entries;
import static io.fairlead.raft.storage.Writes.entry;
import static io.fairlead.raft.storage.Writes.state;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.fairlead.raft.message.Entry;
import io.fairlead.raft.message.HardState;
import io.fairlead.raft.spi.Damage;
import io.fairlead.raft.spi.LogStore.Recovered;
import io.fairlead.raft.spi.Stores.LogSettings;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests logs with missing or swapped segment files, and corruption reports that persist across restarts. */
class LostFilesTest {
    private static final LogSettings SETTINGS = new LogSettings(4096, 1 << 20, 1, 1, 2, 7);
    private static final String FIRST = "log/0000000000000001.log";
    private static final String SECOND = "log/0000000000000002.log";

    private final ForgetfulDisk disk = new ForgetfulDisk();

    private SegmentedLog open() throws IOException {
        return SegmentedLog.open(disk, "log", SETTINGS);
    }

    private Damage damage() throws IOException {
        return requireNonNull(open().recovered().damage());
    }

    @Test
    void a_missing_file_is_noticed_though_it_had_nothing_but_votes() throws IOException {
        SegmentedLog log = open();
        for (int term = 1; term <= 200; term++) {
            log.append(state(term, 1, 0));
        }
        log.sync();
        disk.delete(SECOND);
        assertThat(damage().what()).contains("it cannot be read from there on");
        assertThat(damage().hardStateInDoubt())
                .as("a later segment has the hard state")
                .isFalse();
        assertThat(open().recovered().hardState()).isEqualTo(new HardState(200, 1, 0));
    }

    @Test
    void an_older_file_under_a_later_name_is_noticed() throws IOException {
        append(open(), 1, 20);
        disk.put(SECOND, disk.bytes(FIRST));
        assertThat(damage().file()).isEqualTo(SECOND);
        assertThat(damage().what()).contains("its header cannot be read");
        assertThat(damage().lastIndex()).isEqualTo(20);
    }

    @Test
    void a_vote_may_have_been_in_a_header_that_is_damaged_and_entries_are_still_counted() throws IOException {
        append(open(), 1, 7);
        disk.flipBit(SECOND, 20);
        assertThat(damage().firstIndex()).isEqualTo(7);
        assertThat(damage().lastIndex()).isEqualTo(7);
        assertThat(damage().openEnded()).isFalse();
        assertThat(damage().hardStateInDoubt()).isTrue();
        assertThat(damage().what()).contains("entries from index 7 to at least 7 may");
    }

    @Test
    void a_log_of_another_version_is_refused_and_says_which_is_needed() throws IOException {
        append(open(), 1, 1);
        byte[] bytes = disk.bytes(FIRST);
        bytes[11] = 1;
        disk.put(FIRST, bytes);
        assertThatIOException()
                .isThrownBy(this::open)
                .withMessageContaining("has format 1, this version reads format 2: start the version that wrote it");
        bytes[11] = 3;
        disk.put(FIRST, bytes);
        assertThat(damage().what()).as("a corrupt version number").contains("its header cannot be read");
    }

    /** The corruption marker of an earlier process run is merged with newly found corruption. */
    @ParameterizedTest
    @CsvSource({"true, false", "false, true", "false, false"})
    void doubts_of_an_earlier_life_are_not_forgotten_when_more_damage_is_found(boolean openEnded, boolean inDoubt)
            throws IOException {
        append(open(), 1, 20);
        disk.flipBit(SECOND, 2000);
        Damage found = damage();
        assertThat(found.openEnded() || found.hardStateInDoubt()).isFalse();
        Damage earlier = new Damage("file", 9, 3, 30, openEnded, inDoubt, "earlier");
        new DamageNote(earlier, HardState.INITIAL).write(disk, "log");
        assertThat(damage())
                .isEqualTo(new Damage(found.file(), found.offset(), 3, 30, openEnded, inDoubt, found.what()));
    }

    @Test
    void new_doubts_are_not_forgotten_beside_an_earlier_life_without() throws IOException {
        append(open(), 1, 7);
        disk.put(SECOND, new byte[4096]);
        new DamageNote(new Damage("file", 9, 3, 30, false, false, "earlier"), HardState.INITIAL).write(disk, "log");
        assertThat(damage().openEnded()).isTrue();
        assertThat(damage().hardStateInDoubt()).isTrue();
    }

    /**
     * Each row has the term, vote and commit index in the log, the same in the corruption marker, and the expected
     * winner.
     */
    @ParameterizedTest
    @CsvSource({
        "3, 1, 0,  2, 2, 5,  log",
        "3, 1, 5,  4, 0, 0, marker",
        "3, 0, 5,  3, 2, 0, marker",
        "3, 2, 0,  3, 0, 5,  log",
        "3, 2, 4,  3, 2, 5, marker",
        "3, 2, 5,  3, 2, 4,  log",
    })
    void of_two_votes_the_later_one_counts(
            long term, long vote, long commit, long notedTerm, long notedVote, long notedCommit, String right)
            throws IOException {
        SegmentedLog log = open();
        append(log, 1, 5);
        log.append(state(term, vote, commit));
        log.sync();
        HardState noted = new HardState(notedTerm, notedVote, notedCommit);
        new DamageNote(new Damage("file", 9, 3, 30, false, false, "earlier"), noted).write(disk, "log");
        assertThat(open().recovered().hardState())
                .isEqualTo(right.equals("log") ? new HardState(term, vote, commit) : noted);
    }

    @Test
    void the_newest_entries_are_there_at_once_as_far_as_there_is_memory_for_them() throws IOException {
        append(open(), 1, 20);
        long each = entry(1, 1, 500).encodedLength();
        for (int fit : new int[] {1, 7, 8, 15}) {
            LogSettings little = new LogSettings(4096, fit * each, 1, 1, 2, 7);
            Recovered found = SegmentedLog.open(disk, "log", little).recovered();
            assertThat(found.tail()).extracting(Entry::index).last().isEqualTo(20L);
            assertThat(found.tail()).as("%d fit", fit).hasSizeBetween(Math.min(fit, 2), fit);
        }
        LogSettings tiny = new LogSettings(4096, 1, 1, 1, 2, 7);
        assertThat(SegmentedLog.open(disk, "log", tiny).recovered().tail())
                .as("one in any case")
                .hasSize(1);
    }

    @Test
    void an_entry_that_is_damaged_while_the_log_is_in_use_is_not_handed_out() throws IOException {
        SegmentedLog log = open();
        append(log, 1, 3);
        int length = Batch.encodedLength(entries(entry(1, 1, 500)));
        int second = SegmentHeader.BYTES + length;
        for (int at : new int[] {second + 4, second + Batch.HEADER_BYTES + 1, second + length - 1}) {
            byte[] whole = disk.bytes(FIRST);
            disk.flipBit(FIRST, at);
            assertThatIOException()
                    .isThrownBy(() -> log.read(2, 3, 100))
                    .withMessageContaining("entry 2 in " + FIRST + " at offset")
                    .withMessageContaining("is corrupt");
            disk.put(FIRST, whole);
        }
        assertThat(log.read(2, 4, 1 << 20)).extracting(Entry::index).isEqualTo(List.of(2L, 3L));
    }
}
