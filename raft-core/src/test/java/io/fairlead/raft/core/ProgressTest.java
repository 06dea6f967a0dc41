package io.fairlead.raft.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.raft.message.Standing;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests how a peer's responses update its replication progress on the leader. */
class ProgressTest {
    private final Progress progress = new Progress(2, 10, 100, 16, 1 << 20);

    @ParameterizedTest
    @EnumSource(Standing.class)
    void who_may_have_forgotten_a_vote_is_heard_and_does_not_count(Standing standing) {
        long acked = progress.ackedSendNanos;
        long round = progress.ackedRound;
        progress.heard(500, 7, 3, standing, 550);
        progress.matched(4, 600);
        assertThat(progress.contactNanos).isEqualTo(500);
        assertThat(progress.unsyncedNanos).isEqualTo(3);
        assertThat(progress.matchIndex()).isEqualTo(4);
        assertThat(progress.countingContactNanos).isEqualTo(standing.counts() ? 500 : 100);
        assertThat(progress.countingArrivalNanos).isEqualTo(standing.counts() ? 550 : 100);
        assertThat(progress.ackedSendNanos).isEqualTo(standing.counts() ? 500 : acked);
        assertThat(progress.ackedRound).isEqualTo(standing.counts() ? 7 : round);
        assertThat(progress.acknowledgedIndex()).isEqualTo(standing.counts() ? 4 : 0);
        assertThat(progress.isWhole()).isEqualTo(standing == Standing.WHOLE);
        assertThat(progress.isUnproven()).isEqualTo(standing == Standing.UNPROVEN);
    }

    /** A monotonic clock can be negative, so the placeholder 0 could be mistaken for a time in the future. */
    @Test
    void an_answer_to_no_question_does_not_tell_when_it_was_there() {
        Progress early = new Progress(2, 10, -900, 16, 1 << 20);
        long acked = early.ackedSendNanos;
        early.heard(0, 0, 0, Standing.WHOLE, 550);
        assertThat(early.contactNanos).isEqualTo(-900);
        assertThat(early.countingContactNanos).isEqualTo(-900);
        assertThat(early.ackedSendNanos).isEqualTo(acked);
    }

    @Test
    void what_it_acknowledges_again_is_news_only_when_it_begins_to_count() {
        progress.heard(500, 0, 0, Standing.IN_DOUBT, 550);
        assertThat(progress.matched(4, 600)).isTrue();
        progress.heard(501, 0, 0, Standing.WHOLE, 550);
        assertThat(progress.matched(4, 600)).isTrue();
        assertThat(progress.matched(4, 600)).isFalse();
        assertThat(progress.matched(3, 600)).isFalse();
        assertThat(progress.matched(5, 600)).isTrue();
    }

    @Test
    void nothing_is_sent_while_entries_are_read_for_it() {
        assertThat(progress.maySend()).isTrue();
        progress.reading = true;
        assertThat(progress.maySend()).isFalse();
        progress.becomeReplicate();
        assertThat(progress.maySend()).isFalse();
        progress.reading = false;
        assertThat(progress.maySend()).isTrue();
    }

    @Test
    void who_has_lost_what_it_had_is_asked_anew_from_there() {
        progress.heard(500, 0, 0, Standing.WHOLE, 550);
        progress.matched(20, 600);
        progress.becomeReplicate();
        progress.sent(30, 100, 700);
        progress.lost(12);
        assertThat(progress.state()).isEqualTo(Progress.State.PROBE);
        assertThat(progress.matchIndex()).isZero();
        assertThat(progress.nextIndex()).isEqualTo(13);
        assertThat(progress.inflights.count()).isZero();
        assertThat(progress.matched(15, 800))
                .as("the peer has recovered the entries")
                .isTrue();
    }

    @Test
    void the_last_common_entry_is_looked_for_where_the_refusal_points_to() {
        assertThat(progress.refused(9, 6)).isTrue();
        assertThat(progress.nextIndex()).isEqualTo(7);
        assertThat(progress.refused(9, 3)).as("a stale rejection").isFalse();
        assertThat(progress.nextIndex()).isEqualTo(7);
    }

    @Test
    void a_refusal_of_what_was_acknowledged_since_is_an_old_one() {
        progress.heard(500, 0, 0, Standing.WHOLE, 550);
        progress.matched(20, 600);
        progress.becomeReplicate();
        assertThat(progress.refused(20, 5)).isFalse();
        assertThat(progress.state()).isEqualTo(Progress.State.REPLICATE);
        assertThat(progress.refused(21, 5)).isTrue();
        assertThat(progress.state()).isEqualTo(Progress.State.PROBE);
    }

    @Test
    void behind_a_snapshot_it_goes_on_where_that_ends_unless_it_never_arrived() {
        progress.heard(500, 0, 0, Standing.WHOLE, 550);
        progress.matched(4, 600);
        progress.becomeSnapshot(50, 700);
        progress.becomeProbe();
        assertThat(progress.nextIndex()).isEqualTo(51);

        progress.becomeSnapshot(60, 700);
        progress.matched(80, 800);
        progress.becomeProbe();
        assertThat(progress.nextIndex()).as("the peer is ahead of the snapshot").isEqualTo(81);

        progress.becomeSnapshot(90, 900);
        progress.snapshotFailed();
        assertThat(progress.nextIndex()).isEqualTo(81);
    }

    @Test
    void nothing_is_sent_again_that_it_has_acknowledged() {
        progress.matched(20, 600);
        assertThat(progress.nextIndex()).isEqualTo(21);

        progress.refused(20, 3);
        assertThat(progress.nextIndex()).isEqualTo(21);
    }
}
