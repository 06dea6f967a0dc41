package io.fairlead.raft.core;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Tests the rounds in which a learner catches up before it becomes a voter (dissertation §4.2.1). */
class CatchUpTest {
    private static final long E = 150;

    private final CatchUp newcomer = new CatchUp(4, 100, 0);

    /** Completes one catch-up round, during which the leader's log grows by 100 entries. */
    private void round(int number, long nanos, long now) {
        newcomer.look(100L * number, 100L * (number + 1), E, now + nanos);
    }

    @Test
    void a_round_ends_when_the_newcomer_has_what_there_was_when_it_began() {
        newcomer.look(99, 150, E, 10);
        assertThat(newcomer.isDone()).isFalse();
        newcomer.look(100, 150, E, 20);
        assertThat(newcomer.isDone()).isTrue();
        assertThat(newcomer.doneAt()).isEqualTo(20);
    }

    @Test
    void who_needs_an_election_timeout_for_each_of_ten_rounds_is_too_slow() {
        for (int number = 1; number <= 10; number++) {
            assertThat(newcomer.isTooSlow()).as("in round %d", number).isFalse();
            round(number, E, (number - 1) * E);
        }
        assertThat(newcomer.isDone()).isFalse();
        assertThat(newcomer.isTooSlow()).isTrue();
    }

    @Test
    void who_catches_up_in_the_last_round_gets_its_vote() {
        for (int number = 1; number < 10; number++) {
            round(number, E, (number - 1) * E);
        }
        round(10, E - 1, 9 * E);
        assertThat(newcomer.isDone()).isTrue();
        assertThat(newcomer.isTooSlow()).isFalse();
    }
}
