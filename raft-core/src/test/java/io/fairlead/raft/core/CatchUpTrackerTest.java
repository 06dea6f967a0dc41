package io.fairlead.raft.core;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Tests the rounds in which a learner catches up before it becomes a voter (dissertation §4.2.1). */
class CatchUpTrackerTest {
    private static final long TIMEOUT = 150;

    private final CatchUpTracker learner = new CatchUpTracker(4, 100, 0);

    /** Completes one catch-up round, during which the leader's log grows by 100 entries. */
    private void completeRound(int number, long nanos, long now) {
        learner.updateProgress(100L * number, 100L * (number + 1), TIMEOUT, now + nanos);
    }

    @Test
    void catch_up_round_ends_when_the_learner_reaches_the_target_index() {
        learner.updateProgress(99, 150, TIMEOUT, 10);
        assertThat(learner.isDone()).isFalse();
        learner.updateProgress(100, 150, TIMEOUT, 20);
        assertThat(learner.isDone()).isTrue();
        assertThat(learner.caughtUpNanos()).isEqualTo(20);
    }

    @Test
    void learner_is_too_slow_after_ten_rounds_of_one_election_timeout() {
        for (int number = 1; number <= 10; number++) {
            assertThat(learner.isTooSlow()).as("in round %d", number).isFalse();
            completeRound(number, TIMEOUT, (number - 1) * TIMEOUT);
        }
        assertThat(learner.isDone()).isFalse();
        assertThat(learner.isTooSlow()).isTrue();
    }

    @Test
    void learner_can_catch_up_in_the_last_allowed_round() {
        for (int number = 1; number < 10; number++) {
            completeRound(number, TIMEOUT, (number - 1) * TIMEOUT);
        }
        completeRound(10, TIMEOUT - 1, 9 * TIMEOUT);
        assertThat(learner.isDone()).isTrue();
        assertThat(learner.isTooSlow()).isFalse();
    }
}
