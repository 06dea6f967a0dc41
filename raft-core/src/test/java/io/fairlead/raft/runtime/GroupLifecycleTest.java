package io.fairlead.raft.runtime;

import static io.fairlead.raft.runtime.TestCluster.awaitResult;
import static io.fairlead.raft.runtime.TestCluster.incrementCommand;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fairlead.raft.Consistency;
import io.fairlead.raft.Membership;
import io.fairlead.raft.NotAcceptedException;
import io.fairlead.raft.RaftGroup;
import io.fairlead.raft.RaftListener;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

/** Tests leader readiness, leader leases, retries and timeouts through a group's public API. */
class GroupLifecycleTest {
    /** A listener that is notified of a ready leader must see all entries applied, up to the first of the new term. */
    @Test
    void leader_is_announced_after_applying_the_first_entry_of_its_term() {
        try (TestCluster cluster =
                TestCluster.startCluster(3, TestCluster.testConfigBuilder().build())) {
            for (int i = 0; i < 10; i++) {
                awaitResult(cluster.group(1).propose(incrementCommand(1)));
            }
            long firstTerm = cluster.group(cluster.awaitLeader()).status().term();
            CompletableFuture<Long> appliedWhenReady = new CompletableFuture<>();
            for (long id = 1; id <= 3; id++) {
                RaftGroup<Long> group = cluster.group(id);
                group.addListener(new RaftListener() {
                    @Override
                    public void onLeaderReady(long term) {
                        if (term > firstTerm) {
                            appliedWhenReady.complete(group.status().appliedIndex());
                        }
                    }
                });
            }
            cluster.network.isolate(cluster.awaitLeader());
            assertThat(awaitResult(appliedWhenReady))
                    .as("11 entries of the first term, and its own")
                    .isGreaterThanOrEqualTo(12);
        }
    }

    @Test
    void membership_change_enables_the_leader_lease_and_explain_reports_it() {
        try (TestCluster cluster =
                TestCluster.startCluster(3, TestCluster.testConfigBuilder().build())) {
            awaitResult(cluster.group(1).propose(incrementCommand(5)));
            Membership leased =
                    new Membership(cluster.group(1).configuration().members(), List.of()).withLeaderLease(true);

            assertThat(cluster.callLeader(group -> group.changeMembership(leased, -1))
                            .leaderLease())
                    .isTrue();

            cluster.await(() -> cluster.callLeader(RaftGroup::explain).stream()
                    .anyMatch(line -> line.startsWith("the leader lease is valid for another")));
            assertThat(awaitResult(cluster.group(1).readBarrier(Consistency.LINEARIZABLE)))
                    .isPositive();
        }
    }

    /** A proposal that the transport reports as never sent cannot have taken effect, so it is safe to retry. */
    @Test
    void proposal_that_the_transport_never_sent_is_retried() {
        try (TestCluster cluster =
                TestCluster.startCluster(3, TestCluster.testConfigBuilder().build())) {
            cluster.awaitLeader();
            long follower = cluster.anyFollowerId();
            awaitResult(cluster.group(follower).propose(incrementCommand(1)));
            cluster.network.failSendsFrom(follower);
            CompletionStage<Long> result = cluster.group(follower).propose(incrementCommand(2));
            // explain() runs on the loop, so two calls ensure that the first attempt to send has been made.
            awaitResult(cluster.group(follower).explain());
            awaitResult(cluster.group(follower).explain());
            cluster.network.heal(follower);

            assertThat(awaitResult(result)).isEqualTo(3);
        }
    }

    @Test
    void isolated_member_rejects_requests_after_the_no_leader_timeout() {
        try (TestCluster cluster = TestCluster.startCluster(
                3,
                TestCluster.testConfigBuilder()
                        .leaderWaitTimeout(Duration.ofMillis(500))
                        .requestTimeout(Duration.ofMinutes(5))
                        .build())) {
            cluster.awaitLeader();
            long follower = cluster.anyFollowerId();
            awaitResult(cluster.group(follower).propose(incrementCommand(1)));
            cluster.network.isolate(follower);
            cluster.await(() -> cluster.group(follower).status().leader() == 0);

            assertThatThrownBy(() -> awaitResult(cluster.group(follower).propose(incrementCommand(1))))
                    .isInstanceOf(NotAcceptedException.class)
                    .hasMessageContaining("no leader is known");
            assertThatThrownBy(() -> awaitResult(cluster.group(follower).readBarrier(Consistency.LINEARIZABLE)))
                    .isInstanceOf(NotAcceptedException.class);
        }
    }
}
