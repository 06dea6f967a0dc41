package io.fairlead.raft.core;

import static io.fairlead.raft.core.QuiescenceScenariosTest.markAllNodesReachable;
import static io.fairlead.raft.core.QuiescenceScenariosTest.reportNodeStatus;
import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.raft.message.Heartbeat;
import io.fairlead.raft.message.HeartbeatReply;
import io.fairlead.raft.message.RepairState;
import io.fairlead.raft.message.TimeoutNow;
import org.junit.jupiter.api.Test;

/** Tests the conditions that prevent a group from quiescing (ADR 0012). */
class QuiescenceConditionsTest {
    private static void assertDoesNotQuiesce(ScriptedCluster cluster) {
        cluster.runFor(10 * ScriptedCluster.TIMEOUT);
        assertThat(cluster.leader()).isEqualTo(1);
        assertThat(cluster.raftServer(1).isQuiesced()).isFalse();
        assertThat(cluster.sentMessages(Heartbeat.class))
                .as("no follower is asked to quiesce")
                .allMatch(heartbeat -> heartbeat.quiesceRunId() == 0);
    }

    private static void assertQuiesces(ScriptedCluster cluster) {
        cluster.runFor(5 * ScriptedCluster.TIMEOUT);
        assertThat(cluster.raftServer(cluster.leader()).isQuiesced()).isTrue();
    }

    @Test
    void group_does_not_quiesce_while_the_leader_has_unsynced_entries() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(3);
        markAllNodesReachable(cluster);
        cluster.member(1).diskPaused = true;
        cluster.propose(1).runUntilIdle();
        assertThat(cluster.raftServer(1).commitIndex())
                .as("committed by the followers")
                .isEqualTo(2);
        assertDoesNotQuiesce(cluster);

        cluster.member(1).diskPaused = false;
        assertQuiesces(cluster.runUntilIdle());
    }

    @Test
    void group_does_not_quiesce_while_a_member_is_in_repair() {
        ScriptedCluster cluster = ScriptedCluster.of("1 term=2: 1\n2 doubt term=2: 1\n3 term=2: 1");
        cluster.member(2).repairPaused = true;
        cluster.elect(1);
        markAllNodesReachable(cluster);
        assertDoesNotQuiesce(cluster);

        cluster.member(2).repairPaused = false;
        assertQuiesces(cluster.runUntilIdle());
    }

    /** A quiesced leader would never transfer leadership to the preferred member. */
    @Test
    void group_does_not_quiesce_while_a_follower_has_a_higher_priority() {
        ScriptedCluster cluster = ScriptedCluster.of("1:\n2:\n3 priority=5:")
                .isolate(3)
                .elect(1)
                .healNetwork()
                .dropMessages(TimeoutNow.class::isInstance);
        markAllNodesReachable(cluster);
        assertDoesNotQuiesce(cluster);

        cluster.healNetwork().runFor(25 * ScriptedCluster.TIMEOUT);
        assertThat(cluster.leader()).isEqualTo(3);
        assertQuiesces(cluster);
    }

    /** The leader must keep looking for a successor with a healthy disk. */
    @Test
    void group_does_not_quiesce_while_the_leaders_disk_is_stalled() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(3);
        markAllNodesReachable(cluster);
        for (long id : new long[] {2, 3, 1}) {
            cluster.runFor(ScriptedCluster.HEARTBEAT);
            cluster.member(id).runStep(core -> core.onDiskDelay(3 * ScriptedCluster.TIMEOUT, cluster.now()));
        }
        assertDoesNotQuiesce(cluster);
    }

    @Test
    void group_does_not_quiesce_without_node_heartbeats_from_the_leader() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(3);
        markAllNodesReachable(cluster);
        reportNodeStatus(cluster, 1, 1, 0);
        assertDoesNotQuiesce(cluster);
    }

    @Test
    void leader_unquiesces_when_a_follower_reports_that_it_is_active() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(3);
        markAllNodesReachable(cluster);
        assertQuiesces(cluster);
        cluster.deliver(new HeartbeatReply(2, 1, 1, 0, 0, 0, RepairState.INTACT.toWire(), false));
        assertThat(cluster.raftServer(1).isQuiesced()).isFalse();
    }
}
