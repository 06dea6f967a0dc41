package io.fairlead.raft.runtime;

import static io.fairlead.raft.runtime.TestCluster.add;
import static io.fairlead.raft.runtime.TestCluster.get;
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
class GroupLifeTest {
    /** A listener that is notified of a ready leader must see all entries applied, up to the first of the new term. */
    @Test
    void b26_a_leader_is_announced_when_it_has_applied_the_first_entry_of_its_term() {
        try (TestCluster cluster =
                TestCluster.started(3, TestCluster.quickConfig().build())) {
            for (int i = 0; i < 10; i++) {
                get(cluster.group(1).propose(add(1)));
            }
            long firstTerm = cluster.group(cluster.leader()).status().term();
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
            cluster.network.isolate(cluster.leader());
            assertThat(get(appliedWhenReady))
                    .as("11 entries of the first term, and its own")
                    .isGreaterThanOrEqualTo(12);
        }
    }

    @Test
    void leases_are_switched_on_by_a_membership_and_explained() {
        try (TestCluster cluster =
                TestCluster.started(3, TestCluster.quickConfig().build())) {
            get(cluster.group(1).propose(add(5)));
            Membership leased =
                    new Membership(cluster.group(1).configuration().members(), List.of()).withLeaderLease(true);

            assertThat(cluster.atLeader(group -> group.changeMembership(leased, -1))
                            .leaderLease())
                    .isTrue();

            cluster.await(() -> cluster.atLeader(RaftGroup::explain).stream()
                    .anyMatch(line -> line.startsWith("the leader lease is valid for another")));
            assertThat(get(cluster.group(1).readBarrier(Consistency.LINEARIZABLE)))
                    .isPositive();
        }
    }

    /** A proposal that the transport reports as never sent cannot have taken effect, so it is safe to retry. */
    @Test
    void a_command_that_never_left_is_proposed_again() {
        try (TestCluster cluster =
                TestCluster.started(3, TestCluster.quickConfig().build())) {
            cluster.leader();
            long follower = cluster.follower();
            get(cluster.group(follower).propose(add(1)));
            cluster.network.mute(follower);
            CompletionStage<Long> answer = cluster.group(follower).propose(add(2));
            // explain() runs on the loop, so two calls ensure that the first attempt to send has been made.
            get(cluster.group(follower).explain());
            get(cluster.group(follower).explain());
            cluster.network.heal(follower);

            assertThat(get(answer)).isEqualTo(3);
        }
    }

    @Test
    void who_is_cut_off_answers_when_its_patience_is_over() {
        try (TestCluster cluster = TestCluster.started(
                3,
                TestCluster.quickConfig()
                        .leaderPatience(Duration.ofMillis(500))
                        .requestTimeout(Duration.ofMinutes(5))
                        .build())) {
            cluster.leader();
            long follower = cluster.follower();
            get(cluster.group(follower).propose(add(1)));
            cluster.network.isolate(follower);
            cluster.await(() -> cluster.group(follower).status().leader() == 0);

            assertThatThrownBy(() -> get(cluster.group(follower).propose(add(1))))
                    .isInstanceOf(NotAcceptedException.class)
                    .hasMessageContaining("no leader is known");
            assertThatThrownBy(() -> get(cluster.group(follower).readBarrier(Consistency.LINEARIZABLE)))
                    .isInstanceOf(NotAcceptedException.class);
        }
    }
}
