package io.fairlead.raft.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.raft.message.Heartbeat;
import org.junit.jupiter.api.Test;

/** Tests when followers are notified that an entry is committed. */
class CommitNoticesTest {
    private final Scene scene = Scene.led(3);

    /** Simulates a client that writes to the leader again as soon as it has a response. */
    private Scene writeInALoop() {
        for (int i = 0; i < 20; i++) {
            scene.pass(Scene.MILLIS / 10).propose(1).settle();
        }
        return scene.forget();
    }

    private long unknownTo(long follower) {
        return scene.core(1).commitIndex() - scene.core(follower).commitIndex();
    }

    @Test
    void writesThatDoNotFollowCloselyAreToldAtOnce() {
        for (int i = 0; i < 20; i++) {
            scene.pass(2 * Scene.MILLIS).propose(1).settle();

            assertThat(unknownTo(2)).isZero();
        }
    }

    @Test
    void inALoopTheNextEntriesSayIt() {
        writeInALoop().propose(1).settle();

        assertThat(scene.sent).noneMatch(Heartbeat.class::isInstance);
        assertThat(unknownTo(2)).isOne();
    }

    @Test
    void theLastOfALoopIsToldWithinTwoMilliseconds() {
        writeInALoop().elapse(2 * Scene.MILLIS);

        assertThat(unknownTo(2)).isZero();
        assertThat(unknownTo(3)).isZero();
        assertThat(scene.core(1).nextDeadlineNanos()).isGreaterThan(scene.now() + 2 * Scene.MILLIS);
    }

    @Test
    void afterAPauseTheNextWriteIsToldAtOnce() {
        writeInALoop().elapse(2 * Scene.MILLIS).propose(1).settle();

        assertThat(unknownTo(2)).isZero();
    }

    @Test
    void aFollowerAtWhichSomebodyHasProposedDoesNotWait() {
        writeInALoop().propose(2).settle();

        assertThat(unknownTo(2)).isZero();
        assertThat(unknownTo(3)).isOne();
    }

    @Test
    void aFollowerAtWhichSomebodyReadsDoesNotWait() {
        Scene leased = Scene.of("1 lease:\n2:\n3:").elect(1).elapse(Scene.HEARTBEAT);
        for (int i = 0; i < 20; i++) {
            leased.propose(1).settle();
        }

        leased.read(2, 7).settle();

        assertThat(leased.actor(2).reads).containsEntry(7L, leased.core(2).commitIndex());
        assertThat(leased.core(3).commitIndex()).isLessThan(leased.core(2).commitIndex());
    }
}
