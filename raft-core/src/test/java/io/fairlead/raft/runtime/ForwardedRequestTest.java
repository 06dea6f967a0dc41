package io.fairlead.raft.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.raft.NotAcceptedException;
import io.fairlead.raft.OutcomeUnknownException;
import io.fairlead.raft.RaftGroup;
import io.fairlead.raft.message.AppendEntries;
import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.LeaderAnswer;
import io.fairlead.raft.message.LeaderQuestion;
import io.fairlead.raft.message.RaftMessage;
import io.fairlead.raft.runtime.AdminMessage.Reply;
import io.fairlead.raft.runtime.AdminMessage.Request;
import io.fairlead.raft.runtime.AdminMessage.State;
import io.fairlead.raft.runtime.AdminMessage.Token;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

/** Tests membership changes and leadership transfers that are requested at a follower. */
class ForwardedRequestTest {
    private final SteppedCluster cluster =
            SteppedCluster.startThreeMembers(settings -> settings.catchUpTimeout(Duration.ofSeconds(20)));

    private RaftGroup<Long> group(long member) {
        return cluster.node(member).group();
    }

    private static boolean isResult(RaftMessage message) {
        return message instanceof LeaderAnswer envelope
                && AdminMessage.unwrap(envelope) instanceof Reply reply
                && reply.state() == State.FINISHED;
    }

    @Test
    void follower_changes_the_membership_and_the_leader() {
        cluster.startNewNode(4);
        Configuration grown =
                cluster.awaitResult(group(2).changeMembership(cluster.initial.withVoter(4, "member-4"), -1));
        assertThat(group(2).configuration()).isEqualTo(grown);
        assertThat(cluster.awaitFailure(group(2).changeMembership(cluster.initial, 0)))
                .hasMessageContaining("not 0");

        cluster.awaitResult(group(2).transferLeadership(4));

        assertThat(group(2).status().leader()).isEqualTo(4);
    }

    @Test
    void request_whose_result_is_lost_runs_once() {
        cluster.dropMessages(ForwardedRequestTest::isResult);
        var changed = group(2).changeMembership(cluster.initial.withLeaderLease(true), -1);
        cluster.advanceTime(Duration.ofSeconds(1));
        cluster.awaitResult(group(1).changeMembership(cluster.initial, -1));
        cluster.heal();

        assertThat(cluster.awaitResult(changed).leaderLease()).isTrue();
        assertThat(group(1).configuration().leaderLease()).isFalse();
    }

    @Test
    void request_does_not_run_again_in_a_later_term_of_a_leader_that_has_forgotten_it() {
        cluster.dropMessages(ForwardedRequestTest::isResult);
        var changed = group(2).changeMembership(cluster.initial.withLeaderLease(true), -1);
        cluster.advanceTime(Duration.ofMillis(200));
        assertThat(group(1).configuration().leaderLease()).isTrue();
        cluster.awaitResult(group(1).changeMembership(cluster.initial, -1));
        cluster.awaitResult(group(1).transferLeadership(3));
        cluster.node(1).restart();
        cluster.awaitResult(group(3).transferLeadership(1));
        for (int i = 0; i < 5; i++) { // The restarted leader's tokens must overtake the one that the sender has.
            cluster.awaitResult(group(1).changeMembership(cluster.initial, -1));
        }
        cluster.heal();

        assertThat(cluster.awaitFailure(changed)).isInstanceOf(OutcomeUnknownException.class);
        assertThat(group(1).configuration().leaderLease()).isFalse();
    }

    @Test
    void late_request_does_not_undo_a_later_change() {
        cluster.holdMessages(message -> message instanceof LeaderAnswer envelope
                && AdminMessage.unwrap(envelope) instanceof Request request
                && !request.token().equals(Token.NONE));
        assertThat(cluster.awaitFailure(group(2).changeMembership(cluster.initial, -1)))
                .isInstanceOf(OutcomeUnknownException.class);
        cluster.awaitResult(group(1).changeMembership(cluster.initial.without(3), -1));

        cluster.heal();
        cluster.advanceTime(Duration.ofSeconds(1));

        assertThat(group(1).configuration().contains(3)).isFalse();
    }

    @Test
    void request_waits_for_the_next_leader() {
        cluster.node(1).crash();

        cluster.awaitResult(group(2).transferLeadership(3));

        assertThat(cluster.findLeaderId()).isEqualTo(3);
    }

    @Test
    void leader_of_an_earlier_release_is_named_quickly() {
        cluster.dropMessages(message -> message instanceof LeaderAnswer && message.to() == 1);
        List<CompletionStage<?>> requests = List.of(
                group(2).transferLeadership(0), group(2).changeMembership(cluster.initial, -1), group(3).leave());
        cluster.advanceTime(Duration.ofMillis(2_500));

        for (CompletionStage<?> request : requests) {
            assertThat(request.toCompletableFuture()).isDone();
            assertThat(cluster.awaitFailure(request))
                    .isInstanceOf(NotAcceptedException.class)
                    .hasMessageContaining("earlier release")
                    .hasMessageEndingWith("the leader is member 1");
        }
        assertThat(cluster.sent).noneMatch(LeaderQuestion.class::isInstance);
    }

    @Test
    void removed_member_can_request_nothing() {
        group(1).setLeaderQueryHandler(CompletableFuture::completedFuture);
        cluster.awaitResult(group(1).changeMembership(cluster.initial.without(3), -1));

        for (CompletionStage<?> request : List.of(
                group(3).changeMembership(cluster.initial, -1),
                group(3).transferLeadership(2),
                group(3).queryLeader(ByteBuffer.allocate(1)))) {
            assertThat(cluster.awaitFailure(request)).hasMessageContaining("member 3 is not in the group");
        }
    }

    @Test
    void change_is_aborted_if_a_responsive_member_never_catches_up() {
        cluster.startNewNode(4);
        cluster.dropMessages(message -> message instanceof AppendEntries && message.to() == 4);

        assertThat(cluster.awaitFailure(group(2).changeMembership(cluster.initial.withVoter(4, "member-4"), -1)))
                .isInstanceOf(NotAcceptedException.class)
                .hasMessageContaining("catchUpTimeout");
        assertThat(group(1).configuration().contains(4)).isFalse();
    }
}
