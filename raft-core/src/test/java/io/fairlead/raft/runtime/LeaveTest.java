package io.fairlead.raft.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.raft.Membership;
import io.fairlead.raft.NotAcceptedException;
import io.fairlead.raft.RaftGroup;
import io.fairlead.raft.message.Member;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests how a member removes itself. */
class LeaveTest {
    private final SteppedCluster cluster = SteppedCluster.startThreeMembers();

    private RaftGroup<Long> group(long member) {
        return cluster.node(member).group();
    }

    @Test
    void leave_without_a_leader_names_the_timeout_that_ended_it() {
        var left = cluster.startNewNode(4).group().leave();
        cluster.advanceTime(cluster.config.membershipTimeout());

        assertThat(cluster.awaitFailure(left)).hasMessageContaining("within membershipTimeout");
    }

    @Test
    void all_members_leave_at_once_except_the_last_voter() {
        var leaves = cluster.nodes().stream()
                .map(node -> node.group().leave().handle((none, failure) -> String.valueOf(failure)))
                .toList();

        assertThat(leaves.stream().map(cluster::awaitResult).filter(failure -> !failure.equals("null")))
                .singleElement()
                .asString()
                .contains("last voter");
        cluster.writeValues(cluster.findLeaderId(), 1, 1);
        assertThat(cluster.nodes()).filteredOn(node -> node.group().isStopped()).hasSize(2);
    }

    @Test
    void learner_leaves_and_stops() {
        RaftGroup<Long> learner = cluster.startNewNode(4).group();
        cluster.awaitResult(group(1).changeMembership(
                        new Membership(cluster.initial.voters(), List.of(Member.of(4, "member-4"))), -1));

        cluster.awaitResult(learner.leave());

        assertThat(cluster.awaitFailure(learner.stopped())).hasMessageContaining("has left");
        assertThat(group(1).configuration().contains(4)).isFalse();
        cluster.awaitResult(learner.leave());
    }

    @Test
    void leave_can_be_repeated_after_a_crash() {
        for (long member : new long[] {3, 1}) {
            SteppedNode node = cluster.node(member);
            node.crashAtWrite(1);
            var unused = node.group().leave();
            cluster.advanceTime(Duration.ofSeconds(15));
            node.restart();
            cluster.awaitResult(node.group().leave());
            node.restart();
            cluster.awaitResult(node.group().leave());
        }

        assertThat(group(2).configuration().voters()).containsExactly(2L);
    }

    @Test
    void leave_of_a_removed_member_finds_a_leader_that_was_added_later() {
        cluster.node(3).crash();
        cluster.startNewNode(4);
        Membership remaining = cluster.initial.without(3);
        cluster.awaitResult(group(1).changeMembership(remaining, -1));
        cluster.awaitResult(group(1).changeMembership(remaining.withVoter(4, "member-4"), -1));
        cluster.awaitResult(group(1).transferLeadership(4));
        cluster.advanceTime(Duration.ofSeconds(1));
        cluster.node(3).restart();

        cluster.awaitResult(group(3).leave());

        assertThat(cluster.findLeaderId()).isEqualTo(4);
    }

    @Test
    void leave_is_refused_if_the_others_would_have_no_quorum() {
        cluster.node(3).crash();
        cluster.advanceTime(Duration.ofSeconds(1));

        assertThat(cluster.awaitFailure(group(2).leave()))
                .isInstanceOf(NotAcceptedException.class)
                .hasMessageContaining("no quorum");
    }

    @Test
    void isolated_member_gives_up() {
        cluster.isolate(2);
        var left = group(2).leave().toCompletableFuture();
        cluster.advanceTime(cluster.config.membershipTimeout().plusSeconds(1));

        assertThat(left).isCompletedExceptionally();
    }
}
