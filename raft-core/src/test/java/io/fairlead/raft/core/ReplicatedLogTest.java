package io.fairlead.raft.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.Entry;
import io.fairlead.raft.message.EntryId;
import io.fairlead.raft.message.EntryKind;
import io.fairlead.raft.message.HardState;
import io.fairlead.raft.message.RepairState;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the entries, terms and indexes of the in-memory log. */
class ReplicatedLogTest {
    private static Entry newEntry(long term, long index, int bytes) {
        return Entry.proposal(EntryKind.COMMAND, 0, 0, ByteBuffer.allocate(bytes))
                .stamp(term, index);
    }

    private static ReplicatedLog newLog(long... terms) {
        ReplicatedLog log = new ReplicatedLog(
                new RestoredState(
                        HardState.INITIAL,
                        EntryId.ZERO,
                        EntryId.ZERO,
                        List.of(),
                        List.of(new RestoredState.ConfigurationAt(EntryId.ZERO, Configuration.empty())),
                        List.of(),
                        0,
                        RepairState.INTACT,
                        true),
                1000);
        for (long term : terms) {
            log.append(newEntry(term, log.lastIndex() + 1, 8));
        }
        return log;
    }

    /** The commit index on disk is a hint, and may be ahead of the log that survived. */
    @Test
    void restored_commit_index_is_capped_at_the_last_log_index() {
        ReplicatedLog log = new ReplicatedLog(
                new RestoredState(
                        new HardState(1, 0, 9),
                        EntryId.ZERO,
                        new EntryId(1, 2),
                        List.of(new EntryId(1, 1)),
                        List.of(new RestoredState.ConfigurationAt(EntryId.ZERO, Configuration.empty())),
                        List.of(newEntry(1, 1, 0), newEntry(1, 2, 0)),
                        0,
                        RepairState.INTACT,
                        false),
                1000);
        assertThat(log.commitIndex()).isEqualTo(2);
    }

    /** The log has entries of terms 2, 2, 5, 5 and 5. */
    @ParameterizedTest
    @CsvSource({"5, 9, 5", "5, 5, 5", "5, 2, 2", "5, 1, 0", "3, 4, 2", "2, 2, 2", "2, 1, 0", "9, 2, 2"})
    void conflict_hint_is_the_last_index_with_at_most_the_given_term(long index, long term, long expected) {
        ReplicatedLog log = newLog(2, 2, 5, 5, 5);
        assertThat(log.conflictHint(new EntryId(term, index)).index()).isEqualTo(expected);
    }

    @Test
    void terms_are_known_from_the_last_compacted_entry_to_the_log_end() {
        ReplicatedLog log = newLog(1, 1, 2, 2, 3);
        commitAndApplyUpTo(log, 4);
        log.compactTo(4);
        assertThat(log.firstIndex()).isEqualTo(4);
        assertThat(log.termAt(2)).isEqualTo(TermIndex.UNKNOWN);
        assertThat(log.termAt(3)).isEqualTo(2);
        assertThat(log.termAt(5)).isEqualTo(3);
        assertThat(log.termAt(6)).isEqualTo(TermIndex.UNKNOWN);

        log.compactTo(2);
        assertThat(log.firstIndex()).as("backwards does nothing").isEqualTo(4);
        assertThatThrownBy(() -> log.compactTo(6)).as("beyond what is applied").isInstanceOf(InvariantViolation.class);
    }

    private static void commitAndApplyUpTo(ReplicatedLog log, long index) {
        log.onWriteSubmitted(index, 9);
        log.onPersisted(index);
        log.commitTo(index);
        log.applyCommitted(Long.MAX_VALUE, new CountingOutbox());
        log.onApplied(index);
    }

    @Test
    void log_rejects_gaps_decreasing_terms_and_invalid_commits_or_truncations() {
        ReplicatedLog log = newLog(1, 2);
        assertThatThrownBy(() -> log.append(newEntry(2, 4, 0))).isInstanceOf(InvariantViolation.class);
        assertThatThrownBy(() -> log.append(newEntry(1, 3, 0))).isInstanceOf(InvariantViolation.class);
        log.commitTo(1);
        assertThat(log.commitTo(0)).isFalse();
        assertThat(log.commitTo(1)).as("the commit index is unchanged").isFalse();
        assertThat(log.commitIndex()).isEqualTo(1);
        assertThatThrownBy(() -> log.truncateFrom(1)).isInstanceOf(InvariantViolation.class);
        assertThatThrownBy(() -> log.commitTo(3)).isInstanceOf(InvariantViolation.class);
    }

    @ParameterizedTest
    @CsvSource({"1, 1", "49, 1", "98, 2", "146, 2", "147, 3", "100000, 5"})
    void log_slice_respects_the_byte_limit_but_has_at_least_one_entry(int maxBytes, int expected) {
        assertThat(newLog(1, 1, 1, 1, 1).tail().entries(1, maxBytes)).hasSize(expected);
    }

    @Test
    void completed_write_makes_only_untruncated_entries_durable() {
        ReplicatedLog log = newLog(1, 1, 1);
        log.onWriteSubmitted(1, 1);
        log.truncateFrom(2);
        log.append(newEntry(2, 2, 0));
        log.append(newEntry(2, 3, 0));
        log.onWriteSubmitted(2, 2);

        assertThat(log.onPersisted(1)).isEqualTo(1);
        assertThat(log.durableIndex()).isEqualTo(1);
        assertThat(log.onPersisted(2)).isEqualTo(2);
        assertThat(log.durableIndex()).isEqualTo(3);
    }

    @Test
    void completion_of_a_disk_batch_covers_all_earlier_batches() {
        ReplicatedLog log = newLog(1);
        log.onWriteSubmitted(1, 1);
        log.append(newEntry(1, 2, 0));
        log.onWriteSubmitted(2, 1);
        log.onPersisted(2);
        assertThat(log.durableIndex()).isEqualTo(2);
        log.onPersisted(1);
        assertThat(log.durableIndex()).isEqualTo(2);
    }

    @Test
    void durable_entries_are_applied_in_order_within_the_byte_budget() {
        ReplicatedLog log = newLog(1, 1, 1, 1, 1, 1);
        CountingOutbox outbox = new CountingOutbox();
        log.commitTo(6);
        log.applyCommitted(100, outbox);
        assertThat(outbox.appliedIndexes).as("nothing is durable").isEmpty();

        log.onWriteSubmitted(1, 1);
        log.onPersisted(1);
        log.applyCommitted(100, outbox);
        assertThat(outbox.appliedIndexes).containsExactly(1L, 2L, 3L);
        log.applyCommitted(100, outbox);
        assertThat(outbox.appliedIndexes).hasSize(3);
        log.onApplied(1);
        log.applyCommitted(100, outbox);
        assertThat(outbox.appliedIndexes).containsExactly(1L, 2L, 3L, 4L);
        log.onApplied(4);
        log.applyCommitted(100, outbox);
        assertThat(outbox.appliedIndexes).containsExactly(1L, 2L, 3L, 4L, 5L, 6L);
        assertThatThrownBy(() -> log.onApplied(7)).isInstanceOf(InvariantViolation.class);
    }

    /** Each entry has 49 bytes. */
    @ParameterizedTest
    @CsvSource({"3, 98, 2", "6, 98, 2", "6, 99, 3"})
    void apply_batch_ends_when_the_byte_budget_is_reached(long committed, long budget, int expected) {
        ReplicatedLog log = newLog(1, 1, 1, 1, 1, 1);
        CountingOutbox outbox = new CountingOutbox();
        log.onWriteSubmitted(1, 1);
        log.onPersisted(1);
        log.commitTo(committed);
        log.applyCommitted(budget, outbox);
        assertThat(outbox.appliedIndexes).hasSize(expected);
        assertThat(outbox.batches).isOne();
    }

    /**
     * A follower cannot report the term of a compacted entry. The leader must not go back to index 0 because of that.
     */
    @Test
    void conflict_hint_without_a_term_is_used_unchanged() {
        assertThat(newLog(1, 1, 2, 2).probeIndexForHint(new EntryId(0, 3))).isEqualTo(3);
    }

    @Test
    void log_cache_shrinks_after_a_burst() {
        ReplicatedLog log = newLog();
        for (long index = 1; index <= 100_000; index++) {
            log.append(newEntry(1, index, 0));
        }
        assertThat(log.tail().capacity()).isGreaterThan(100_000);
        commitAndApplyUpTo(log, 100_000);
        for (int i = 0; i < 10; i++) {
            log.evictCachedEntries(1);
        }
        assertThat(log.tail().capacity()).isLessThan(1000);
        for (long index = log.tail().firstIndex(); index <= log.lastIndex(); index++) {
            assertThat(log.tail().entries(index, 1).get(0).index()).isEqualTo(index);
        }
        for (long index = 100_001; index <= 101_000; index++) {
            log.append(newEntry(1, index, 0));
        }
        assertThat(log.tail().entries(100_500, 1).get(0).index()).isEqualTo(100_500);
    }

    @Test
    void log_terms_and_indexes_match_a_reference_model() {
        SplitMix random = new SplitMix(11);
        for (int round = 0; round < 200; round++) {
            ReplicatedLog log = newLog();
            List<Long> model = new ArrayList<>();
            long term = 1;
            long batch = 0;
            for (int step = 0; step < 200; step++) {
                long operation = random.nextBelow(10);
                if (operation < 6) {
                    term += random.nextBelow(2);
                    log.append(newEntry(term, model.size() + 1L, (int) random.nextBelow(50)));
                    model.add(term);
                } else if (operation < 8 && model.size() > log.commitIndex()) {
                    long from = log.commitIndex() + 1 + random.nextBelow(model.size() - log.commitIndex());
                    log.truncateFrom(from);
                    model.subList((int) from - 1, model.size()).clear();
                } else if (operation == 8) {
                    log.onWriteSubmitted(++batch, term);
                } else {
                    log.onPersisted(batch);
                    log.commitTo(log.durableIndex() - Math.min(log.durableIndex(), random.nextBelow(5)));
                    CountingOutbox outbox = new CountingOutbox();
                    log.applyCommitted(Long.MAX_VALUE, outbox);
                    if (!outbox.appliedIndexes.isEmpty()) {
                        log.onApplied(outbox.appliedIndexes.get(outbox.appliedIndexes.size() - 1));
                    }
                    log.evictCachedEntries(1 + random.nextBelow(40));
                    log.compactTo(log.appliedIndex() - Math.min(log.appliedIndex(), random.nextBelow(20)));
                }
                assertThat(log.lastIndex()).isEqualTo(model.size());
                assertThat(log.durableIndex()).isLessThanOrEqualTo(log.lastIndex());
                for (long index = log.firstIndex(); index <= log.lastIndex(); index++) {
                    assertThat(log.termAt(index)).isEqualTo(model.get((int) index - 1));
                }
                for (long index = log.tail().firstIndex(); index <= log.lastIndex(); index++) {
                    assertThat(log.tail().entries(index, 1).get(0).index()).isEqualTo(index);
                }
            }
        }
    }

    /** Records the indexes that are passed to the state machine. */
    private static final class CountingOutbox extends NoOpOutbox {
        final List<Long> appliedIndexes = new ArrayList<>();
        int batches;

        @Override
        public void apply(long from, long to, List<Entry> entries) {
            batches++;
            for (long index = from; index <= to; index++) {
                appliedIndexes.add(index);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
    void cached_entries_match_a_reference_model(long seed) {
        Random random = new Random(seed);
        ReplicatedLog log = newLog();
        List<Entry> model = new ArrayList<>();
        for (int step = 1; step <= 3000; step++) {
            int burst = random.nextInt(40) == 0 ? 400 : random.nextInt(4);
            for (int i = 0; i < burst; i++) {
                Entry entry = newEntry(step, model.size() + 1, random.nextInt(60));
                model.add(entry);
                log.append(entry);
            }
            if (random.nextInt(10) == 0 && log.lastIndex() > log.commitIndex()) {
                long from = log.commitIndex() + 1 + random.nextInt((int) (log.lastIndex() - log.commitIndex()));
                log.truncateFrom(from);
                model.subList((int) from - 1, model.size()).clear();
            }
            if (random.nextInt(5) == 0) {
                commitAndApplyUpTo(
                        log, log.commitIndex() + random.nextInt((int) (log.lastIndex() - log.commitIndex() + 1)));
                log.evictCachedEntries(1 + random.nextInt(1000));
            }
            if (log.tail().firstIndex() <= log.lastIndex()) {
                int tail = (int) (log.lastIndex() - log.tail().firstIndex()) + 1;
                long from = log.tail().firstIndex() + random.nextInt(tail);
                int maxBytes = 1 + random.nextInt(2000);
                assertThat(log.tail().entries(from, maxBytes))
                        .isEqualTo(expectedEntriesWithinByteLimit(model, from, maxBytes));
                assertThat(log.tail().bytesInRange(from, log.lastIndex()))
                        .isEqualTo(model.subList((int) from - 1, model.size()).stream()
                                .mapToLong(Entry::encodedLength)
                                .sum());
            }
        }
        assertThat(log.tail().firstIndex()).isGreaterThan(1);
    }

    private static List<Entry> expectedEntriesWithinByteLimit(List<Entry> model, long from, int maxBytes) {
        List<Entry> expected = new ArrayList<>();
        int bytes = 0;
        for (Entry entry : model.subList((int) from - 1, model.size())) {
            bytes += entry.encodedLength();
            if (bytes > maxBytes && !expected.isEmpty()) {
                break;
            }
            expected.add(entry);
        }
        return expected;
    }
}
