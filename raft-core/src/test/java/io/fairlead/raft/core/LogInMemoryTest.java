package io.fairlead.raft.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.Entry;
import io.fairlead.raft.message.EntryId;
import io.fairlead.raft.message.EntryKind;
import io.fairlead.raft.message.HardState;
import io.fairlead.raft.message.Standing;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Tests the in-memory cache of log entries. */
class LogInMemoryTest {
    private static final int CACHE_BYTES = 64 * 49;

    /** The recorded apply calls, each with its index range and the number of entries passed. */
    private final List<String> handed = new ArrayList<>();

    private final Outbox outbox = new NoOutbox() {
        @Override
        public void apply(long from, long to, List<Entry> entries) {
            handed.add(from + ".." + to + " with " + entries.size());
        }
    };

    private static Entry entry(long term, long index) {
        return Entry.proposal(EntryKind.COMMAND, 0, 0, ByteBuffer.allocate(8)).stamp(term, index);
    }

    /** Returns a log of {@code last} committed entries of term 1, of which the newest {@code inMemory} are cached. */
    private static ReplicatedLog log(long last, int inMemory, long applied) {
        List<Entry> tail = new ArrayList<>();
        for (long index = last - inMemory + 1; index <= last; index++) {
            tail.add(entry(1, index));
        }
        return new ReplicatedLog(
                new Restored(
                        new HardState(1, 0, last),
                        EntryId.ZERO,
                        last == 0 ? EntryId.ZERO : new EntryId(1, last),
                        last == 0 ? List.of() : List.of(new EntryId(1, 1)),
                        List.of(new Restored.ConfigurationAt(EntryId.ZERO, Configuration.empty())),
                        tail,
                        applied,
                        Standing.WHOLE,
                        false),
                CACHE_BYTES);
    }

    private static ReplicatedLog applied(int entries) {
        ReplicatedLog log = log(0, 0, 0);
        for (int index = 1; index <= entries; index++) {
            log.append(entry(1, index));
        }
        log.issued(1, 1);
        log.persisted(1);
        log.commitTo(entries);
        log.handOut(Long.MAX_VALUE, new NoOutbox() {});
        log.applied(entries);
        return log;
    }

    @Test
    void what_is_not_in_memory_is_handed_out_without_its_entries_and_before_the_rest() {
        ReplicatedLog log = log(9, 3, 2);
        log.handOut(Long.MAX_VALUE, outbox);
        assertThat(handed).containsExactly("3..6 with 0", "7..9 with 3");
        assertThat(log.hasMoreToApply()).isFalse();
    }

    @Test
    void what_was_applied_stays_applied() {
        ReplicatedLog log = applied(9);
        log.applied(4);
        assertThat(log.appliedIndex()).isEqualTo(9);
    }

    @Test
    void what_nobody_needs_leaves_memory_and_what_is_needed_stays_as_long_as_there_is_room() {
        ReplicatedLog log = applied(100);
        assertThat(log.tail().isCrowded()).isTrue();
        log.evict(1);
        assertThat(log.tail().first()).as("the cache holds 64 entries").isEqualTo(37);
        log.evict(60);
        assertThat(log.tail().first()).as("entries that a peer needs are kept").isEqualTo(60);
        log.evict(101);
        assertThat(log.tail().first()).as("two recent entries are always kept").isEqualTo(99);
        assertThat(log.tail().isCrowded()).isFalse();
    }

    @Test
    void what_is_not_applied_or_not_durable_stays_in_memory() {
        ReplicatedLog log = applied(50);
        for (int index = 51; index <= 200; index++) {
            log.append(entry(1, index));
        }
        log.evict(201);
        assertThat(log.tail().first()).isEqualTo(51);
    }

    /** The cache reuses its last slice, and must not return it for a different range. */
    @Test
    void entries_are_those_that_are_asked_for_whatever_was_asked_before() {
        ReplicatedLog log = applied(9);
        int bytes = entry(1, 1).encodedLength();
        SplitMix random = new SplitMix(4);
        for (int i = 0; i < 1_000; i++) {
            long from = 1 + random.below(9);
            long count = 1 + random.below(10 - from);
            assertThat(log.tail().entries(from, (int) count * bytes))
                    .extracting(Entry::index)
                    .containsExactlyElementsOf(
                            LongStream.range(from, from + count).boxed().toList());
        }
    }

    @Test
    void what_is_compacted_leaves_memory() {
        ReplicatedLog log = applied(50);
        log.compactTo(40);
        assertThat(log.tail().first()).isEqualTo(40);
        log.compactTo(51);
        assertThat(log.tail().first()).isEqualTo(51);
        log.append(entry(2, 51));
        assertThat(log.tail().entries(51, 1)).hasSize(1);
        assertThat(log.termAt(50)).isEqualTo(1);
    }

    @Test
    void a_log_that_begins_anew_behind_a_snapshot_knows_its_term_and_nothing_of_before() {
        ReplicatedLog log = applied(50);
        log.append(entry(2, 51));
        log.issued(2, 2);
        log.reset(new EntryId(7, 300));
        assertThat(log.last()).isEqualTo(new EntryId(7, 300));
        assertThat(log.termAt(51)).isEqualTo(TermIndex.UNKNOWN);
        assertThat(log.tail().first()).isEqualTo(301);
        assertThat(log.firstIndex()).isEqualTo(301);
        assertThat(log.appliedIndex()).isEqualTo(300);

        log.issued(3, 7);
        log.persisted(2);
        assertThat(log.durableIndex())
                .as("a write from before the reset is ignored")
                .isEqualTo(50);
        log.persisted(3);
        assertThat(log.durableIndex()).isEqualTo(300);
        log.append(entry(7, 301));
        assertThat(log.tail().entries(301, 1000)).extracting(Entry::id).containsExactly(new EntryId(7, 301));
    }

    @Test
    void a_log_that_begins_anew_behind_a_snapshot_has_no_bytes_that_wait() {
        LogTail tail = log(10, 10, 0).tail();

        tail.reset(5);

        assertThat(tail.bytes(6, 5)).isZero();
    }
}
