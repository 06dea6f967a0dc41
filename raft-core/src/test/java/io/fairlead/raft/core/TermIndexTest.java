package io.fairlead.raft.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.raft.message.EntryId;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Compares {@link TermIndex} with a plain list that holds the term of every entry. */
class TermIndexTest {
    private final SplitMix random = new SplitMix(3);
    private final TermIndex terms = new TermIndex(EntryId.ZERO, List.of());

    /** The expected term of each entry, starting at index {@link #first}. */
    private final List<Long> expected = new ArrayList<>(List.of(0L));

    private long first;

    @Test
    void terms_are_those_of_the_entries_however_the_log_changes() {
        for (int step = 0; step < 3_000; step++) {
            long what = random.below(100);
            if (what < 80) {
                append();
            } else if (what < 90) {
                truncate();
            } else if (what < 99) {
                compact();
            } else {
                reset();
            }
            compare();
        }
    }

    private void append() {
        long term = expected.get(expected.size() - 1) + random.below(3);
        terms.append(first + expected.size(), term);
        expected.add(term);
    }

    private void truncate() {
        int kept = Math.max(1, expected.size() - (int) random.below(6));
        terms.truncateFrom(first + kept);
        expected.subList(kept, expected.size()).clear();
    }

    private void compact() {
        int gone = (int) random.below(Math.min(8, expected.size()));
        terms.compactTo(first + gone);
        expected.subList(0, gone).clear();
        first += gone;
    }

    private void reset() {
        long term = expected.get(expected.size() - 1) + 1;
        first += expected.size() + 10;
        terms.reset(new EntryId(term, first));
        expected.clear();
        expected.add(term);
    }

    private void compare() {
        assertThat(terms.termAt(first - 1)).as("term of a compacted entry").isEqualTo(TermIndex.UNKNOWN);
        for (int i = 0; i < expected.size(); i++) {
            assertThat(terms.termAt(first + i)).isEqualTo(expected.get(i));
        }
        long bound = expected.get(0) - 1 + random.below(6);
        long within = expected.stream().filter(term -> term <= bound).count();
        assertThat(terms.lastIndexOfTermAtMost(bound, first + expected.size() - 1))
                .isEqualTo(first + within - 1);
    }
}
