package io.fairlead.raft.core;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.raft.message.AppendEntries;
import io.fairlead.raft.message.TimeoutNow;
import org.junit.jupiter.api.Test;

/** Tests the cases in which a leadership transfer is rejected, delayed or not attempted. */
class TransferConditionsTest {
    private static final String PREFERRING_3 = "1:\n2:\n3 priority=5:";

    @Test
    void follower_rejects_a_leadership_transfer_request() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(3).transferLeadership(2, 3);
        assertThat(cluster.member(2).changes.get(103L)).startsWith("NOT_LEADER");
    }

    @Test
    void transfer_results_are_reported_only_for_requested_transfers() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(3).transferLeadership(1, 1);
        cluster.changeMembership(1, 1, ClusterDiagram.parseMembers("1 2"))
                .runUntilIdle()
                .transferLeadership(1, 2)
                .runUntilIdle();
        assertThat(cluster.leader()).isEqualTo(2);
        assertThat(cluster.member(1).changes).containsOnlyKeys(101L, 1L, 102L);
        cluster.expireTimer(1).isolate(2).runFor(3 * ScriptedCluster.TIMEOUT);
        assertThat(cluster.member(2).changes).as("it lost its leadership").isEmpty();
    }

    @Test
    void transfer_target_receives_timeout_now_only_once() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(3)
                .dropMessages(TimeoutNow.class::isInstance)
                .transferLeadership(1, 2);
        cluster.deliverAppendAck(2, 1, 1).deliverAppendAck(3, 1, 1).deliverAppendAck(2, 1, 1);
        assertThat(cluster.sentMessages(TimeoutNow.class)).hasSize(1);
    }

    @Test
    void leadership_transfer_waits_until_the_target_is_repaired() {
        ScriptedCluster cluster = ScriptedCluster.of("1 term=2: 1\n2 doubt term=2: 1\n3 term=2: 1");
        cluster.member(2).repairPaused = true;
        cluster.elect(1)
                .runFor(2 * ScriptedCluster.TIMEOUT)
                .transferLeadership(1, 2)
                .runFor(ScriptedCluster.HEARTBEAT);
        assertThat(cluster.sentMessages(TimeoutNow.class)).isEmpty();

        cluster.member(2).repairPaused = false;
        cluster.runFor(ScriptedCluster.HEARTBEAT);
        assertThat(cluster.leader()).isEqualTo(2);
    }

    /** The only member with a higher priority is down. */
    @Test
    void leadership_is_not_transferred_to_a_member_with_equal_priority() {
        ScriptedCluster cluster =
                ScriptedCluster.of(PREFERRING_3).crash(3).elect(1).runFor(30 * ScriptedCluster.TIMEOUT);
        assertThat(cluster.leader()).isEqualTo(1);
        assertThat(cluster.sentMessages(TimeoutNow.class)).isEmpty();
    }

    /** A transfer blocks proposals, so the leader does not start one that cannot succeed. */
    @Test
    void leadership_is_not_transferred_to_an_unreachable_or_lagging_preferred_member() {
        ScriptedCluster gone = ScriptedCluster.of(PREFERRING_3)
                .isolate(3)
                .elect(1)
                .healNetwork()
                .runFor(ScriptedCluster.TIMEOUT);
        assertNoTransferStarts(gone.isolate(3).runFor(ScriptedCluster.TIMEOUT / 2));

        ScriptedCluster behind =
                ScriptedCluster.of(PREFERRING_3).isolate(3).elect(1).healNetwork();
        assertNoTransferStarts(behind.dropMessages(message -> message instanceof AppendEntries && message.to() == 3));
    }

    private static void assertNoTransferStarts(ScriptedCluster cluster) {
        for (int i = 0; i < 20; i++) {
            cluster.runFor(ScriptedCluster.HEARTBEAT);
            assertThat(requireNonNull(cluster.raftServer(1).leadership())
                            .leadershipTransfer()
                            .isPending())
                    .isFalse();
        }
        assertThat(cluster.leader()).isEqualTo(1);
    }

    @Test
    void leadership_transfer_survives_a_membership_change_that_keeps_its_target() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(4).dropMessages(TimeoutNow.class::isInstance);
        cluster.changeMembership(1, 1, ClusterDiagram.parseMembers("1 2"))
                .transferLeadership(1, 2)
                .runUntilIdle();
        assertThat(cluster.member(1).changes).containsEntry(1L, "NONE: done").doesNotContainKey(102L);
    }
}
