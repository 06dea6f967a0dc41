package io.fairlead.raft.core;

import static io.fairlead.raft.core.QuiescenceScenariosTest.markAllNodesReachable;
import static io.fairlead.raft.core.QuiescenceScenariosTest.reportNodeStatus;
import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.raft.message.Heartbeat;
import io.fairlead.raft.message.HeartbeatReply;
import io.fairlead.raft.message.RepairState;
import org.junit.jupiter.api.Test;

/** Tests the phase in which the leader has asked its followers to quiesce, but not all have confirmed (ADR 0012). */
class QuiescenceHandshakeTest {
    private final ScriptedCluster cluster = ScriptedCluster.withLeader(3);

    QuiescenceHandshakeTest() {
        markAllNodesReachable(cluster);
    }

    private boolean wasQuiesceRequested() {
        return cluster.sentMessages(Heartbeat.class).stream().anyMatch(heartbeat -> heartbeat.quiesceRunId() != 0);
    }

    /** Runs until the leader asks its followers to quiesce. All such requests to member 3 are dropped. */
    private void runUntilQuiesceRequested() {
        cluster.dropMessages(
                message -> message instanceof Heartbeat beat && beat.quiesceRunId() != 0 && beat.to() == 3);
        for (int millis = 0; millis < 1000 && !wasQuiesceRequested(); millis++) {
            cluster.runFor(ScriptedCluster.MILLIS);
        }
        assertThat(wasQuiesceRequested()).isTrue();
    }

    private static HeartbeatReply heartbeatReplyFromMember3(long sentAt, boolean isQuiesced) {
        return new HeartbeatReply(3, 1, 1, 0, sentAt, 0, RepairState.INTACT.toWire(), isQuiesced);
    }

    @Test
    void regular_writes_prevent_quiescence() {
        for (int i = 0; i < 10; i++) {
            cluster.propose(2).runFor(ScriptedCluster.TIMEOUT);
        }
        assertThat(wasQuiesceRequested()).isFalse();
    }

    @Test
    void regular_reads_prevent_quiescence() {
        for (int i = 1; i <= 10; i++) {
            cluster.startRead(2, i).runFor(ScriptedCluster.TIMEOUT);
        }
        assertThat(wasQuiesceRequested()).isFalse();
    }

    @Test
    void unsynced_entry_on_a_follower_prevents_quiescence() {
        cluster.member(3).diskPaused = true;
        cluster.propose(1).runFor(10 * ScriptedCluster.TIMEOUT);
        assertThat(wasQuiesceRequested()).isFalse();
    }

    /** If the leader stopped its heartbeats while a follower still expects them, that follower would campaign. */
    @Test
    void confirmation_of_an_earlier_quiesce_request_is_ignored() {
        long earlier = cluster.now();
        runUntilQuiesceRequested();
        cluster.deliver(heartbeatReplyFromMember3(earlier, true)).runFor(ScriptedCluster.HEARTBEAT);
        assertThat(cluster.raftServer(1).isQuiesced()).isFalse();
    }

    @Test
    void confirmation_of_the_first_quiesce_request_is_accepted() {
        runUntilQuiesceRequested();
        cluster.deliver(heartbeatReplyFromMember3(cluster.now(), true)).runFor(ScriptedCluster.HEARTBEAT);
        assertThat(cluster.raftServer(1).isQuiesced()).isTrue();
    }

    @Test
    void quiesce_request_is_repeated_if_a_follower_declines() {
        runUntilQuiesceRequested();
        cluster.deliver(heartbeatReplyFromMember3(cluster.now(), false))
                .clearSentMessages()
                .runFor(ScriptedCluster.HEARTBEAT);
        assertThat(wasQuiesceRequested()).isTrue();
    }

    /** Check-quorum excuses missing responses only after all followers have quiesced (dissertation §6.2). */
    @Test
    void leader_isolated_while_quiescing_steps_down_on_time() {
        runUntilQuiesceRequested();
        cluster.isolate(1).runFor(3 * ScriptedCluster.TIMEOUT / 2).propose(1).runFor(ScriptedCluster.TIMEOUT);
        assertThat(cluster.role(1)).isNotEqualTo("LEADER");
    }

    @Test
    void quiesced_follower_on_an_unreachable_node_does_not_count_toward_the_quorum() {
        cluster.changeMembership(1, 1, ClusterDiagram.parseMembers("1 2")).runFor(40 * ScriptedCluster.TIMEOUT);
        assertThat(cluster.raftServer(1).isQuiesced()).isTrue();
        reportNodeStatus(cluster.crash(2), 1, 2, 0);
        assertThat(cluster.runFor(ScriptedCluster.TIMEOUT).role(1)).isNotEqualTo("LEADER");
    }
}
