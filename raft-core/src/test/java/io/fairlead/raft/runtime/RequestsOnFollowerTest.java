package io.fairlead.raft.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fairlead.raft.NotAcceptedException;
import io.fairlead.raft.RaftConfig;
import io.fairlead.raft.RaftGroup;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

/** Checks that a follower names the leader when it rejects a request that only the leader can serve. */
class RequestsOnFollowerTest {
    @Test
    void membership_changes_and_transfers_on_a_follower_name_the_leader() {
        RaftConfig config = TestCluster.testConfigBuilder().build();

        try (TestCluster cluster = TestCluster.startCluster(3, config)) {
            long leader = cluster.awaitLeader();
            RaftGroup<Long> follower = cluster.group(cluster.anyFollowerId());
            TestCluster.awaitResult(follower.propose(TestCluster.incrementCommand(1)));

            for (CompletionStage<?> request : List.of(
                    follower.transferLeadershipIfLeader(0),
                    follower.changeMembershipIfLeader(cluster.initialMembers, -1))) {
                assertThatThrownBy(() -> TestCluster.awaitResult(request))
                        .hasMessageEndingWith("this member is not the leader; the leader is member " + leader)
                        .isInstanceOfSatisfying(
                                NotAcceptedException.class,
                                refused -> assertThat(refused.leader()).isEqualTo(leader));
            }
        }
    }
}
