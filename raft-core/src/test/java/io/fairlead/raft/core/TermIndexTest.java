package io.fairlead.raft.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.raft.message.EntryId;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Compares {@link TermIndex} with a plain list that holds the term of every entry. */
class TermIndexTest {
    private final SplitMix random = new SplitMix(3);
    private final TermIndex terms = new TermIndex(EntryId.ZERO, List.of(), List.of());

    /** The expected term of each entry, starting at index {@link #first}. */
    private final List<Long> expected = new ArrayList<>(List.of(0L));

    private long first;

    @Test
    void term_index_matches_a_reference_model_under_random_log_changes() {
        for (int step = 0; step < 3_000; step++) {
            long operation = random.nextBelow(100);
            if (operation < 80) {
                appendRandomEntry();
            } else if (operation < 90) {
                truncateRandomSuffix();
            } else if (operation < 99) {
                compactRandomPrefix();
            } else {
                resetToLaterSnapshot();
            }
            assertMatchesModel();
        }
    }

    private void appendRandomEntry() {
        long term = expected.get(expected.size() - 1) + random.nextBelow(3);
        terms.append(first + expected.size(), term, 0);
        expected.add(term);
    }

    private void truncateRandomSuffix() {
        int kept = Math.max(1, expected.size() - (int) random.nextBelow(6));
        terms.truncateFrom(first + kept);
        expected.subList(kept, expected.size()).clear();
    }

    private void compactRandomPrefix() {
        int compacted = (int) random.nextBelow(Math.min(8, expected.size()));
        terms.compactTo(first + compacted);
        expected.subList(0, compacted).clear();
        first += compacted;
    }

    private void resetToLaterSnapshot() {
        long term = expected.get(expected.size() - 1) + 1;
        first += expected.size() + 10;
        terms.reset(new EntryId(term, first), List.of());
        expected.clear();
        expected.add(term);
    }

    private void assertMatchesModel() {
        assertThat(terms.termAt(first - 1)).as("term of a compacted entry").isEqualTo(TermIndex.UNKNOWN);
        for (int i = 0; i < expected.size(); i++) {
            assertThat(terms.termAt(first + i)).isEqualTo(expected.get(i));
        }
        long bound = expected.get(0) - 1 + random.nextBelow(6);
        long within = expected.stream().filter(term -> term <= bound).count();
        assertThat(terms.lastIndexOfTermAtMost(bound, first + expected.size() - 1))
                .isEqualTo(first + within - 1);
    }
}
