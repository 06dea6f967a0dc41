package io.fairlead.raft.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.raft.message.Refusal;
import io.fairlead.raft.message.RepairState;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests a group of three in which several members are down or have lost data (ADR 0008). */
class LostQuorumTest {
    private static final long SECOND = 1_000 * CoreCluster.MILLIS;

    private final CoreCluster cluster = new CoreCluster(5, 3);
    private final CoreCluster.Node leader = cluster.awaitLeader();
    private final List<CoreCluster.Node> followers =
            cluster.nodes.values().stream().filter(node -> node != leader).toList();

    private void commitTwentyEntries() {
        cluster.runFor(SECOND);
        for (int i = 1; i <= 20; i++) {
            leader.propose(i);
            cluster.runFor(20 * CoreCluster.MILLIS);
        }
        cluster.runFor(SECOND);
    }

    @Test
    void leader_rejects_proposals_and_explains_why_after_both_followers_are_wiped() {
        commitTwentyEntries();
        for (CoreCluster.Node follower : followers) {
            follower.crash();
            follower.wipeDisk();
            follower.start();
        }
        cluster.runFor(10 * SECOND);
        leader.propose(99);
        cluster.runFor(SECOND);

        assertThat(leader.rejectedProposals).containsEntry(99L, Refusal.NOT_LEADER);
        assertThat(leader.server.describeDiagnostics(cluster.now))
                .anyMatch(line -> line.startsWith("without members [" + followers.get(0).id + ", " + followers.get(1).id
                        + "] there is no majority"));
    }

    /** The member knows where its log ended before the loss, which is enough to compare it with a candidate's log. */
    @Test
    void member_that_lost_entries_votes_for_a_candidate_that_has_them() {
        commitTwentyEntries();
        CoreCluster.Node damaged = followers.get(0);
        followers.forEach(CoreCluster.Node::crash);
        damaged.loseWrites(damaged.batchesWritten() - 1, false);
        leader.crash();
        damaged.start();
        leader.start();
        cluster.runFor(10 * SECOND);

        assertThat(leader.server.isLeaderReady()).isTrue();
        assertThat(damaged.server.repairState()).isEqualTo(RepairState.INTACT);
        assertThat(damaged.state).isEqualTo(leader.state).hasSize(20);
    }

    @Test
    void member_that_lost_entries_rejects_a_candidate_that_lacks_them() {
        CoreCluster.Node damaged = followers.get(0);
        CoreCluster.Node behind = followers.get(1);
        cluster.runFor(SECOND);
        behind.crash();
        commitTwentyEntries();
        damaged.crash();
        damaged.loseWrites(damaged.batchesWritten() - 15, false);
        leader.crash();
        damaged.start();
        behind.start();
        cluster.runFor(10 * SECOND);

        assertThat(behind.server.isLeader()).isFalse();
        assertThat(damaged.server.leader()).isZero();
        leader.start();
        cluster.runFor(10 * SECOND);
        assertThat(behind.state).isEqualTo(leader.state).hasSize(20);
    }
}
