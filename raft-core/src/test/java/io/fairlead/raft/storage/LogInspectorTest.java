package io.fairlead.raft.storage;

import static io.fairlead.raft.storage.Writes.append;
import static io.fairlead.raft.storage.Writes.entries;
import static io.fairlead.raft.storage.Writes.entry;
import static io.fairlead.raft.storage.Writes.state;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.raft.message.EntryId;
import io.fairlead.raft.message.HardState;
import io.fairlead.raft.spi.Stores.LogSettings;
import io.fairlead.raft.storage.LogInspector.Begin;
import io.fairlead.raft.storage.LogInspector.End;
import io.fairlead.raft.storage.LogInspector.SegmentInfo;
import io.fairlead.raft.storage.LogInspector.Verdict;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the inspection of logs that are closed, corrupt or being written. */
class LogInspectorTest {
    private static final LogSettings SETTINGS = new LogSettings(4096, 1 << 20, 1, 1, 2, 7);
    private static final String FIRST = "log/0000000000000001.log";
    private static final String SECOND = "log/0000000000000002.log";

    private final ForgetfulDisk disk = new ForgetfulDisk();
    private final LogInspector inspector = new LogInspector(disk, "log");

    private SegmentedLog open() throws IOException {
        return SegmentedLog.open(disk, "log", SETTINGS);
    }

    @Test
    void files_are_described_by_their_headers_and_footers() throws IOException {
        SegmentedLog log = open();
        log.append(state(1, 2, 0));
        append(log, 1, 8);
        disk.operations();

        List<SegmentInfo> segments = inspector.segments();

        String owner = "member 2 (incarnation 7) in group 1 of cluster 1";
        SegmentInfo sealed = segments.get(0);
        End end = requireNonNull(sealed.end());
        assertThat(sealed.path()).isEqualTo(FIRST);
        assertThat(sealed.bytes()).isEqualTo(4096);
        assertThat(sealed.begin()).isEqualTo(new Begin(1, owner, 1, EntryId.ZERO, HardState.INITIAL));
        assertThat(end.last()).isEqualTo(new EntryId(1, 6));
        assertThat(end.lastBatch()).isEqualTo(7);
        assertThat(end.marks()).isEqualTo(1);
        SegmentInfo newest = segments.get(1);
        assertThat(newest.begin()).isEqualTo(new Begin(2, owner, 8, new EntryId(1, 6), new HardState(1, 2, 0)));
        assertThat(newest.end()).isNull();

        List<Long> numbers = new ArrayList<>();
        assertThat(inspector.visit(sealed, batch -> numbers.add(batch.number())))
                .isEqualTo(end.bytes());
        assertThat(numbers).containsExactly(1L, 2L, 3L, 4L, 5L, 6L, 7L);
        assertThat(disk.operations()).as("changes").isEmpty();
        assertThat(disk.open()).as("the log itself").hasSize(2);
    }

    @Test
    void a_tour_ends_when_the_visitor_has_seen_enough() throws IOException {
        SegmentedLog log = open();
        append(log, 1, 5);
        List<Long> offsets = new ArrayList<>();
        SegmentInfo segment = inspector.segments().get(0);
        long end = inspector.visit(segment, batch -> {
            offsets.add(batch.offset());
            assertThat(batch.synced()).isEqualTo(batch.number() - 1);
            assertThat(batch.closing()).isFalse();
            return batch.number() < 3;
        });
        assertThat(offsets).hasSize(3).startsWith((long) SegmentHeader.BYTES);
        assertThat(end).isEqualTo(offsets.get(2) + offsets.get(1) - offsets.get(0));
    }

    @Test
    void a_verdict_tells_a_log_that_was_closed_from_one_that_was_left() throws IOException {
        SegmentedLog log = open();
        log.append(state(1, 2, 0));
        append(log, 1, 8);
        Verdict left =
                new Verdict(EntryId.ZERO, new EntryId(1, 8), new HardState(1, 2, 0), 2, 9, false, List.of(), null);
        assertThat(inspector.verify()).isEqualTo(left);
        log.close();
        assertThat(inspector.verify())
                .isEqualTo(new Verdict(
                        EntryId.ZERO, new EntryId(1, 8), new HardState(1, 2, 0), 2, 9, true, List.of(), null));
        assertThat(inspector.recovered().last()).isEqualTo(new EntryId(1, 8));
        assertThat(inspector.recovered().tail()).as("no entries are kept").isEmpty();
        assertThat(disk.open()).isEmpty();
    }

    @Test
    void a_damaged_footer_costs_nothing_and_is_named() throws IOException {
        append(open(), 1, 8);
        byte[] whole = disk.bytes(FIRST);
        int footer = 16 + SegmentFooter.TRAILER_BYTES;
        for (int at = whole.length - footer; at < whole.length; at++) {
            disk.put(FIRST, whole);
            disk.flipBit(FIRST, at);
            Verdict verdict = inspector.verify();
            assertThat(verdict.damage()).isNull();
            assertThat(verdict.brokenFooters()).as("byte %d", at).containsExactly(FIRST);
            assertThat(inspector.segments().get(0).end()).isNull();
        }
    }

    @Test
    void damage_is_named_and_whose_log_it_is_as_well() throws IOException {
        append(open(), 1, 20);
        disk.flipBit(FIRST, 20);
        assertThat(requireNonNull(inspector.verify().damage()).file()).isEqualTo(FIRST);
        SegmentInfo first = inspector.segments().get(0);
        assertThat(first.begin()).isNull();
        assertThat(first.end()).isNull();
        assertThat(inspector.visit(first, batch -> true)).isZero();
        assertThat(requireNonNull(inspector.segments().get(1).begin()).owner()).startsWith("member 2");
    }

    @Test
    void what_changed_under_the_readers_eyes_is_looked_at_again() throws IOException {
        append(open(), 1, 20);
        byte[] whole = disk.bytes(SECOND);
        disk.flipBit(SECOND, 2000);
        int[] openings = {0};
        disk.before(operation -> {
            if (operation.equals("open " + SECOND) && ++openings[0] == 3) {
                disk.put(SECOND, whole);
            }
        });
        assertThat(inspector.verify().damage()).isNull();
    }

    @Test
    void files_that_are_given_up_meanwhile_are_left_out() throws IOException {
        append(open(), 1, 20);
        disk.before(operation -> {
            if (operation.equals("open " + SECOND) && disk.exists(FIRST)) {
                disk.before(any -> {});
                disk.delete(FIRST);
                disk.delete(SECOND);
            }
        });
        Verdict verdict = inspector.verify();
        assertThat(verdict.damage()).isNull();
        assertThat(verdict.beforeFirst()).isEqualTo(new EntryId(1, 12));
        assertThat(inspector.segments()).hasSize(2);
    }

    @Test
    void no_log_is_an_empty_one() throws IOException {
        assertThat(inspector.segments()).isEmpty();
        assertThat(inspector.verify())
                .isEqualTo(new Verdict(EntryId.ZERO, EntryId.ZERO, HardState.INITIAL, 0, 0, false, List.of(), null));
        open().append(entries(entry(1, 1, 10)));
        assertThat(inspector.verify().last()).isEqualTo(new EntryId(1, 1));
    }

    @Test
    void a_file_that_is_given_up_while_the_files_are_listed_is_left_out() throws IOException {
        append(open(), 1, 14);
        disk.before(operation -> {
            if (operation.equals("open " + FIRST)) {
                disk.delete(SECOND);
            }
        });
        assertThat(inspector.segments())
                .extracting(SegmentInfo::path)
                .containsExactly(FIRST, "log/0000000000000003.log");
    }

    @Test
    void other_files_in_the_directory_are_no_segments() throws IOException {
        open().prepareNextSegment();
        disk.put(SECOND + ".damaged", new byte[10]);
        assertThat(inspector.segments()).extracting(SegmentInfo::path).containsExactly(FIRST);
    }

    @Test
    void a_log_that_was_found_whole_is_not_looked_at_again() throws IOException {
        append(open(), 1, 20);
        int[] openings = {0};
        disk.before(operation -> {
            if (operation.equals("open " + SECOND)) {
                openings[0]++;
            }
        });
        assertThat(inspector.verify().damage()).isNull();
        assertThat(openings[0]).isEqualTo(1);
    }
}
