package io.fairlead.raft.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.raft.InvalidConfigException;
import io.fairlead.raft.Membership;
import io.fairlead.raft.NotAcceptedException;
import io.fairlead.raft.OutcomeUnknownException;
import io.fairlead.raft.RaftConfig;
import io.fairlead.raft.RaftGroup;
import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.LeaderAnswer;
import io.fairlead.raft.message.Member;
import io.fairlead.raft.runtime.AdminMessage.Kind;
import io.fairlead.raft.runtime.AdminMessage.Reply;
import io.fairlead.raft.runtime.AdminMessage.Request;
import io.fairlead.raft.runtime.AdminMessage.State;
import io.fairlead.raft.runtime.AdminMessage.Token;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Tests how a new process joins a group. */
class JoinTest {

    private SteppedCluster cluster = SteppedCluster.startThreeMembers(JoinTest::allowJoining);

    private static RaftConfig.Builder allowJoining(RaftConfig.Builder settings) {
        return settings.allowsJoining(true).membershipTimeout(Duration.ofSeconds(10));
    }

    private static CompletableFuture<Configuration> join(SteppedNode node) {
        return node.group().join("dead", "old", node.address, "member-2").toCompletableFuture();
    }

    private static SteppedNode restart(SteppedNode node) {
        node.crash();
        node.start(Membership.of());
        return node;
    }

    private SteppedNode joinedMember() {
        SteppedNode node = cluster.startNewNode(4);
        cluster.awaitResult(join(node));
        return node;
    }

    private Configuration configuration() {
        return cluster.node(cluster.findLeaderId()).group().configuration();
    }

    private void removeNewMembers() {
        cluster.awaitResult(cluster.node(1).group().changeMembership(cluster.initial, -1));
    }

    @Test
    void several_processes_join_a_quiescent_group_at_once() {
        cluster = SteppedCluster.startThreeMembers(
                settings -> allowJoining(settings).quiesceIdleGroups(true));
        cluster.writeValues(1, 1, 3);
        cluster.advanceTime(Duration.ofSeconds(20));

        List.of(
                        join(cluster.startNewNode(4)),
                        join(cluster.startNewNode(5)),
                        cluster.startNewNode(6).group().joinAsLearner("member-3"))
                .forEach(cluster::awaitResult);

        assertThat(configuration().voters()).containsExactly(1L, 2L, 3L, 4L, 5L);
        assertThat(configuration().learners()).containsExactly(6L);
        assertThat(cluster.node(6).appliedValues()).containsExactly(1L, 2L, 3L);
    }

    @Test
    void joining_is_refused_by_default() {
        cluster = SteppedCluster.startThreeMembers();

        assertThat(cluster.awaitFailure(join(cluster.startNewNode(4))))
                .isInstanceOf(NotAcceptedException.class)
                .hasMessageContaining("allowsJoining");
        assertThat(configuration().contains(4)).isFalse();
    }

    @Test
    void id_or_address_in_use_is_refused() {
        SteppedNode wiped = joinedMember();
        wiped.loseDisk();
        assertThat(cluster.awaitFailure(join(restart(wiped)))).hasMessageContaining("member ID 4 is in use");

        SteppedNode sameAddress = cluster.startNewNode(5);
        sameAddress.address = "member-3";
        assertThat(cluster.awaitFailure(join(sameAddress))).hasMessageContaining("member-3 is in use by member 3");

        cluster.isolate(3);
        SteppedNode sameId = cluster.startNewNode(3);
        sameId.address = "elsewhere";
        assertThat(cluster.awaitFailure(join(sameId))).hasMessageContaining("member ID 3 is in use");
    }

    @Test
    void voter_that_joins_again_at_another_address_is_told_how_to_move() {
        SteppedNode node = joinedMember();
        node.address = "moved";
        cluster.awaitResult(join(restart(node)));
        assertThat(cluster.awaitResult(node.group().explain()))
                .anyMatch(finding -> finding.contains("advertises moved, but the group contacts it at member-4"));

        cluster.advanceTime(Duration.ofSeconds(1));
        cluster.awaitResult(cluster.node(1).group().changeMembership(cluster.initial.withVoter(4, "moved"), -1));
        cluster.awaitConvergence();
        assertThat(cluster.awaitResult(node.group().explain())).noneMatch(finding -> finding.contains("advertises"));
    }

    @Test
    void finished_join_succeeds_again_without_any_other_member() {
        SteppedNode node = joinedMember();
        cluster.nodes().forEach(SteppedNode::crash);

        assertThat(cluster.awaitResult(join(restart(node))).voters()).contains(4L);
    }

    @Test
    void join_continues_after_a_crash_at_any_write() {
        boolean crashed = true;
        for (int write = 1; crashed; write++) {
            cluster = SteppedCluster.startThreeMembers(JoinTest::allowJoining);
            SteppedNode node = cluster.startNewNode(4);
            node.crashAtWrite(write);
            var first = join(node);
            cluster.advanceTimeUntil("a crash or a result", () -> first.isDone() || !node.isUp());
            crashed = !node.isUp();
            node.crashAtWrite(0);

            assertThat(cluster.awaitResult(join(restart(node))).voters()).contains(4L);
        }
    }

    @Test
    void slow_joiner_blocks_no_other_change_and_outlasts_the_leader() {
        SteppedNode slow = cluster.startNewNode(4);
        slow.pauseWorker(SteppedNode.APPLIER);
        var joined = join(slow);
        cluster.advanceTime(Duration.ofMinutes(2));
        cluster.awaitResult(join(cluster.startNewNode(5)));
        assertThat(configuration().learners()).containsExactly(4L);
        assertThat(cluster.awaitResult(slow.group().explain()).get(0)).contains("catching up");

        cluster.node(1).crash();
        slow.resumeWorker(SteppedNode.APPLIER);

        assertThat(cluster.awaitResult(joined).voters()).contains(4L);
    }

    @Test
    void timed_out_join_leaves_a_learner_that_can_continue_at_another_address() {
        SteppedNode node = cluster.startNewNode(4);
        cluster.isolate(4);
        assertThat(cluster.awaitFailure(join(node)))
                .isInstanceOf(OutcomeUnknownException.class)
                .hasMessageContaining("membershipTimeout");
        assertThat(configuration().learners()).containsExactly(4L);

        node.address = "corrected";
        var joined = join(restart(node));
        cluster.advanceTime(Duration.ofSeconds(1));
        cluster.heal();

        assertThat(Membership.of(cluster.awaitResult(joined)).addressOf(4)).isEqualTo("corrected");
    }

    @Test
    void failure_names_each_address_and_its_problem() {
        RaftGroup<Long> group = cluster.startNewNode(4).group();

        assertThat(cluster.awaitFailure(group.join("dead", "old")))
                .isInstanceOf(NotAcceptedException.class)
                .hasMessageContaining("dead (no reply), old (it runs an earlier release)");
        assertThat(cluster.awaitFailure(group.join("old"))).hasMessageNotContaining("membershipTimeout");
        assertThat(cluster.awaitFailure(group.join())).isInstanceOf(InvalidConfigException.class);
    }

    @Test
    void member_that_bootstrapped_its_own_group_cannot_join() {
        cluster = new SteppedCluster(1, JoinTest::allowJoining).start();

        assertThat(cluster.awaitFailure(cluster.node(1).group().join("member-2")))
                .hasMessageContaining("a group of its own");
    }

    @Test
    void member_that_was_removed_while_down_stops_instead_of_joining_again() {
        SteppedNode voter = joinedMember();
        SteppedNode learner = cluster.startNewNode(5);
        cluster.awaitResult(learner.group().joinAsLearner("member-1"));
        voter.crash();
        learner.crash();
        removeNewMembers();
        cluster.advanceTime(Duration.ofSeconds(5));

        cluster.awaitResult(join(restart(voter)));
        cluster.awaitResult(restart(learner).group().joinAsLearner("member-1"));

        assertThat(cluster.awaitFailure(voter.group().stopped())).hasMessageContaining("was removed");
        assertThat(cluster.awaitFailure(learner.group().stopped())).hasMessageContaining("was removed");
        assertThat(configuration().members()).hasSize(3);
    }

    @Test
    void member_that_left_joins_again_only_with_an_empty_disk() {
        SteppedNode node = joinedMember();
        cluster.awaitResult(node.group().leave());
        assertThat(cluster.awaitFailure(join(restart(node)))).hasMessageContaining("was removed");

        node.loseDisk();

        assertThat(cluster.awaitResult(join(restart(node))).voters()).contains(4L);
    }

    @Test
    void late_requests_do_not_undo_a_removal() {
        joinedMember();
        removeNewMembers();

        List.copyOf(cluster.calls).forEach(request -> cluster.awaitResult(cluster.call(4, "member-1", request)));
        cluster.messagesSent(LeaderAnswer.class, 4).forEach(cluster::deliver);
        cluster.advanceTime(Duration.ofSeconds(1));

        assertThat(configuration().contains(4)).isFalse();
    }

    @Test
    void call_can_request_nothing_but_the_callers_own_join() {
        Configuration nine = Configuration.ofVoters(List.of(Member.of(9, "nine")));
        byte[] valid = new Request(1, Kind.JOIN, Token.NONE, 0, nine).encode();
        assertRejected(8, valid);
        assertRejected(9, new Request(1, Kind.CHANGE, Token.NONE, -1, nine).encode());
        for (int length = 0; length < valid.length; length++) {
            assertRejected(9, Arrays.copyOf(valid, length));
        }
    }

    private void assertRejected(long caller, byte[] request) {
        assertThat(AdminMessage.decode(cluster.awaitResult(cluster.call(caller, "member-1", request))))
                .isInstanceOfSatisfying(
                        Reply.class, reply -> assertThat(reply.state()).isEqualTo(State.REJECTED));
    }
}
