package io.fairlead.raft.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.Entry;
import io.fairlead.raft.message.EntryId;
import io.fairlead.raft.message.EntryKind;
import io.fairlead.raft.message.HardState;
import io.fairlead.raft.message.RepairState;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Tests the in-memory cache of log entries. */
class LogCacheTest {
    private static final int CACHE_BYTES = 64 * 49;

    /** The recorded apply calls, each with its index range and the number of entries passed. */
    private final List<String> applyCalls = new ArrayList<>();

    private final Outbox outbox = new NoOpOutbox() {
        @Override
        public void apply(long from, long to, List<Entry> entries) {
            applyCalls.add(from + ".." + to + " with " + entries.size());
        }
    };

    private static Entry newEntry(long term, long index) {
        return Entry.proposal(EntryKind.COMMAND, 0, 0, ByteBuffer.allocate(8)).stamp(term, index);
    }

    /** Returns a log of {@code last} committed entries of term 1, of which the newest {@code inMemory} are cached. */
    private static ReplicatedLog newLog(long last, int inMemory, long applied) {
        List<Entry> tail = new ArrayList<>();
        for (long index = last - inMemory + 1; index <= last; index++) {
            tail.add(newEntry(1, index));
        }
        return new ReplicatedLog(
                new RestoredState(
                        new HardState(1, 0, last),
                        EntryId.ZERO,
                        last == 0 ? EntryId.ZERO : new EntryId(1, last),
                        last == 0 ? List.of() : List.of(new EntryId(1, 1)),
                        List.of(new RestoredState.ConfigurationAt(EntryId.ZERO, Configuration.empty())),
                        tail,
                        applied,
                        RepairState.INTACT,
                        false),
                CACHE_BYTES);
    }

    private static ReplicatedLog logWithAppliedEntries(int entries) {
        ReplicatedLog log = newLog(0, 0, 0);
        for (int index = 1; index <= entries; index++) {
            log.append(newEntry(1, index));
        }
        log.onWriteSubmitted(1, 1);
        log.onPersisted(1);
        log.commitTo(entries);
        log.applyCommitted(Long.MAX_VALUE, new NoOpOutbox() {});
        log.onApplied(entries);
        return log;
    }

    @Test
    void entries_missing_from_the_cache_are_applied_from_disk_before_cached_ones() {
        ReplicatedLog log = newLog(9, 3, 2);
        log.applyCommitted(Long.MAX_VALUE, outbox);
        assertThat(applyCalls).containsExactly("3..6 with 0", "7..9 with 3");
        assertThat(log.hasMoreToApply()).isFalse();
    }

    @Test
    void applied_index_never_decreases() {
        ReplicatedLog log = logWithAppliedEntries(9);
        log.onApplied(4);
        assertThat(log.appliedIndex()).isEqualTo(9);
    }

    @Test
    void eviction_keeps_needed_entries_up_to_the_cache_size() {
        ReplicatedLog log = logWithAppliedEntries(100);
        assertThat(log.tail().isAboveEvictionThreshold()).isTrue();
        log.evictCachedEntries(1);
        assertThat(log.tail().firstIndex()).as("the cache holds 64 entries").isEqualTo(37);
        log.evictCachedEntries(60);
        assertThat(log.tail().firstIndex())
                .as("entries that a peer needs are kept")
                .isEqualTo(60);
        log.evictCachedEntries(101);
        assertThat(log.tail().firstIndex())
                .as("two recent entries are always kept")
                .isEqualTo(99);
        assertThat(log.tail().isAboveEvictionThreshold()).isFalse();
    }

    @Test
    void unapplied_and_unsynced_entries_are_not_evicted() {
        ReplicatedLog log = logWithAppliedEntries(50);
        for (int index = 51; index <= 200; index++) {
            log.append(newEntry(1, index));
        }
        log.evictCachedEntries(201);
        assertThat(log.tail().firstIndex()).isEqualTo(51);
    }

    /** The cache reuses its last slice, and must not return it for a different range. */
    @Test
    void log_cache_returns_the_requested_range_regardless_of_earlier_requests() {
        ReplicatedLog log = logWithAppliedEntries(9);
        int bytes = newEntry(1, 1).encodedLength();
        SplitMix random = new SplitMix(4);
        for (int i = 0; i < 1_000; i++) {
            long from = 1 + random.nextBelow(9);
            long count = 1 + random.nextBelow(10 - from);
            assertThat(log.tail().entries(from, (int) count * bytes))
                    .extracting(Entry::index)
                    .containsExactlyElementsOf(
                            LongStream.range(from, from + count).boxed().toList());
        }
    }

    @Test
    void compacted_entries_are_evicted_from_the_cache() {
        ReplicatedLog log = logWithAppliedEntries(50);
        log.compactTo(40);
        assertThat(log.tail().firstIndex()).isEqualTo(40);
        log.compactTo(51);
        assertThat(log.tail().firstIndex()).isEqualTo(51);
        log.append(newEntry(2, 51));
        assertThat(log.tail().entries(51, 1)).hasSize(1);
        assertThat(log.termAt(50)).isEqualTo(1);
    }

    @Test
    void log_reset_keeps_only_the_term_and_index_of_the_snapshot() {
        ReplicatedLog log = logWithAppliedEntries(50);
        log.append(newEntry(2, 51));
        log.onWriteSubmitted(2, 2);
        log.resetToSnapshot(new EntryId(7, 300), List.of());
        assertThat(log.lastEntryId()).isEqualTo(new EntryId(7, 300));
        assertThat(log.termAt(51)).isEqualTo(TermIndex.UNKNOWN);
        assertThat(log.tail().firstIndex()).isEqualTo(301);
        assertThat(log.firstIndex()).isEqualTo(301);
        assertThat(log.appliedIndex()).isEqualTo(300);

        log.onWriteSubmitted(3, 7);
        log.onPersisted(2);
        assertThat(log.durableIndex())
                .as("a write from before the reset is ignored")
                .isEqualTo(50);
        log.onPersisted(3);
        assertThat(log.durableIndex()).isEqualTo(300);
        log.append(newEntry(7, 301));
        assertThat(log.tail().entries(301, 1000)).extracting(Entry::id).containsExactly(new EntryId(7, 301));
    }

    @Test
    void log_cache_has_zero_bytes_after_a_reset() {
        LogTail tail = newLog(10, 10, 0).tail();

        tail.reset(5);

        assertThat(tail.bytesInRange(6, 5)).isZero();
    }
}
