package io.fairlead.raft.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.raft.message.Heartbeat;
import org.junit.jupiter.api.Test;

/** Tests when followers are notified that an entry is committed. */
class CommitNotifierTest {
    private final ScriptedCluster cluster = ScriptedCluster.withLeader(3);

    /** Simulates a client that writes to the leader again as soon as it has a response. */
    private ScriptedCluster writeInALoop() {
        for (int i = 0; i < 20; i++) {
            cluster.advanceClock(ScriptedCluster.MILLIS / 10).propose(1).runUntilIdle();
        }
        return cluster.clearSentMessages();
    }

    private long commitLagOf(long follower) {
        return cluster.raftServer(1).commitIndex()
                - cluster.raftServer(follower).commitIndex();
    }

    @Test
    void commit_of_an_infrequent_write_is_sent_to_followers_immediately() {
        for (int i = 0; i < 20; i++) {
            cluster.advanceClock(3 * ScriptedCluster.MILLIS).propose(1).runUntilIdle();

            assertThat(commitLagOf(2)).isZero();
        }
    }

    @Test
    void back_to_back_writes_carry_the_commit_index_in_the_next_append() {
        writeInALoop().propose(1).runUntilIdle();

        assertThat(cluster.sent).noneMatch(Heartbeat.class::isInstance);
        assertThat(commitLagOf(2)).isOne();
    }

    @Test
    void last_commit_of_a_burst_reaches_followers_within_five_milliseconds() {
        writeInALoop().runFor(5 * ScriptedCluster.MILLIS);

        assertThat(commitLagOf(2)).isZero();
        assertThat(commitLagOf(3)).isZero();
        assertThat(cluster.raftServer(1).nextDeadlineNanos()).isGreaterThan(cluster.now() + 2 * ScriptedCluster.MILLIS);
    }

    @Test
    void commit_notification_is_immediate_again_after_a_pause() {
        writeInALoop().runFor(5 * ScriptedCluster.MILLIS).propose(1).runUntilIdle();

        assertThat(commitLagOf(2)).isZero();
    }

    @Test
    void follower_with_a_pending_proposal_is_notified_of_the_commit_immediately() {
        writeInALoop().propose(2).runUntilIdle();

        assertThat(commitLagOf(2)).isZero();
        assertThat(commitLagOf(3)).isPositive();
    }

    @Test
    void follower_with_a_pending_read_is_notified_of_the_commit_immediately() {
        ScriptedCluster leased = ScriptedCluster.of("1 lease:\n2:\n3:").elect(1).runFor(ScriptedCluster.HEARTBEAT);
        for (int i = 0; i < 20; i++) {
            leased.propose(1).runUntilIdle();
        }

        leased.startRead(2, 7).runUntilIdle();

        assertThat(leased.member(2).reads)
                .containsEntry(7L, leased.raftServer(2).commitIndex());
        assertThat(leased.raftServer(3).commitIndex())
                .isLessThan(leased.raftServer(2).commitIndex());
    }
}
