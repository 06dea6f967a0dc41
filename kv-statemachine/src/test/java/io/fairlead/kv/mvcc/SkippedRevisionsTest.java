package io.fairlead.kv.mvcc;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Tests the revision gap of a store that was restored at revision 10 and continues at revision 14. */
class SkippedRevisionsTest {
    private final SkippedRevisions skipped = new SkippedRevisions(10, 14, false);

    @Test
    void revisions_on_both_sides_of_the_gap_can_be_read() {
        assertThat(LongStream.range(1, 20).filter(skipped::contains)).containsExactly(11L, 12L, 13L);
    }

    /** A watcher that starts at revision 11 is accepted, because all revisions that it has seen were restored. */
    @Test
    void watcher_is_rejected_if_the_revision_before_its_start_was_skipped() {
        assertThat(LongStream.range(1, 20).filter(skipped::invalidatesWatchFrom))
                .containsExactly(12L, 13L, 14L);
    }
}
