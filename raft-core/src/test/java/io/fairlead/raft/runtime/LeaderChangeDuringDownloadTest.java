package io.fairlead.raft.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.raft.Membership;
import io.fairlead.raft.message.FetchSnapshotChunk;
import io.fairlead.raft.message.InstallSnapshot;
import io.fairlead.raft.message.Member;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests a snapshot download from member 1, during which member 2 becomes the leader and offers its own snapshot. */
class LeaderChangeDuringDownloadTest {
    private static final int VALUES = 5_000;

    private final SteppedCluster cluster = SteppedCluster.startThreeMembers(
            settings -> settings.retainedEntries(0).retainedBytes(0));

    @BeforeEach
    void changeLeaderDuringDownload() {
        cluster.writeValues(1, 1, VALUES);
        cluster.awaitConvergence();
        cluster.nodes().forEach(node -> cluster.awaitResult(node.group().takeSnapshot()));
        cluster.holdMessages(
                message -> message instanceof FetchSnapshotChunk request && request.to() == 1 && request.offset() > 0);
        cluster.startNewNode(4);
        cluster.awaitResult(cluster.node(1)
                .group()
                .changeMembership(new Membership(cluster.initial.voters(), List.of(Member.of(4, "member-4"))), -1));
        cluster.advanceTimeUntil("the download", () -> !cluster.held.isEmpty());
        cluster.advanceTime(Duration.ofSeconds(1));
        cluster.deliver(cluster.held.remove(0));
        cluster.awaitResult(cluster.node(1).group().transferLeadership(2));
        cluster.advanceTimeUntil(
                "the new offer",
                () -> !cluster.messagesSent(InstallSnapshot.class, 2).isEmpty());
    }

    @Test
    void download_finishes_from_its_sender_and_the_new_leader_keeps_the_log_after_it() {
        cluster.writeValues(2, 1, 10);
        cluster.awaitResult(cluster.node(2).group().takeSnapshot());
        cluster.heal();

        assertThat(sendersAfterCatchUp()).containsExactly(1L);
    }

    @Test
    void stalled_download_is_replaced_by_the_new_offer() {
        cluster.advanceTime(SteppedCluster.ELECTION_TIMEOUT.multipliedBy(12));

        assertThat(cluster.node(4).appliedValues()).hasSize(VALUES);
        assertThat(sendersAfterCatchUp()).containsExactly(1L, 2L);
    }

    private List<Long> sendersAfterCatchUp() {
        cluster.awaitConvergence();
        assertThat(cluster.node(4).appliedValues()).isEqualTo(cluster.node(2).appliedValues());
        return cluster.messagesSent(FetchSnapshotChunk.class, 4).stream()
                .map(FetchSnapshotChunk::to)
                .distinct()
                .toList();
    }
}
