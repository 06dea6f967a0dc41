package io.fairlead.raft.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.raft.message.ForwardProposalsReply;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests a follower in a crash loop, which forwards proposals with a new process run ID after each restart. */
@Tag("exhaustive")
class FollowerCrashLoopTest {
    @Test
    void forwarded_proposals_are_still_accepted_after_thousands_of_follower_restarts() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(3);
        for (long processRun = 1; processRun <= 20_000; processRun++) {
            long before = cluster.raftServer(1).lastIndex();
            cluster.clearSentMessages()
                    .deliver(ProposalForwarderTest.forwardedProposal(
                            processRun, cluster.raftServer(1).term()));
            if (cluster.raftServer(1).lastIndex() == before) {
                assertThat(cluster.sentMessages(ForwardProposalsReply.class))
                        .as("rejections for process run %d", processRun)
                        .hasSize(1);
                assertThat(cluster.raftServer(1).term())
                        .as("one new term is enough")
                        .isEqualTo(1);
                cluster.runUntilIdle().elect(1);
            }
        }
        assertThat(cluster.raftServer(1).lastIndex()).isGreaterThan(20_000 - 10);
        assertThat(cluster.raftServer(1).term())
                .as("the leader stepped down to discard its records of process runs")
                .isGreaterThan(1);
    }
}
