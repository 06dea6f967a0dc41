package io.fairlead.raft.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.raft.OutcomeUnknownException;
import io.fairlead.raft.RaftException;
import io.fairlead.raft.RaftException.Effect;
import io.fairlead.raft.RaftGroup;
import io.fairlead.raft.message.AppendEntries;
import io.fairlead.raft.message.AppendEntriesReply;
import io.fairlead.raft.message.Entry;
import io.fairlead.raft.message.ForwardProposals;
import io.fairlead.raft.message.ForwardProposalsReply;
import io.fairlead.raft.message.HeartbeatReply;
import io.fairlead.raft.message.Refusal;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** A proposal is acknowledged only when it is durable, takes effect at most once, and reports its outcome correctly. */
class ProposalOutcomeTest {
    private final SteppedCluster cluster = SteppedCluster.startThreeMembers(
            settings -> settings.retainedEntries(0).retainedBytes(1));
    private final SteppedNode leader = cluster.node(1);
    private final SteppedNode follower = cluster.node(2);

    private void assertAllMembersApplied(Long... values) {
        cluster.heal();
        cluster.advanceTime(SteppedCluster.ELECTION_TIMEOUT.multipliedBy(4));
        cluster.awaitConvergence();
        assertThat(cluster.nodes())
                .allSatisfy(node -> assertThat(node.appliedValues()).containsExactly(values));
    }

    private void stopReplicationToFollower() {
        cluster.dropMessages(message -> message instanceof AppendEntries && message.to() == 2);
    }

    @Test
    void proposal_completes_only_when_a_majority_has_synced_it() {
        follower.pauseWorker(SteppedNode.LOG_WRITER);
        cluster.node(3).pauseWorker(SteppedNode.LOG_WRITER);
        CompletableFuture<Long> proposal = leader.propose(1);
        cluster.runDueTasks();
        assertThat(proposal).isNotDone();

        follower.resumeWorker(SteppedNode.LOG_WRITER);

        assertThat(cluster.awaitResult(proposal)).isEqualTo(1);
        assertThat(follower.syncedLog().recovered().last().index())
                .isEqualTo(leader.status().commitIndex());
    }

    @Test
    void follower_whose_sync_fails_acknowledges_nothing_and_stops() {
        cluster.isolate(3);
        follower.failingWrites = write -> {
            // Fail only one sync. The follower must not trust a second one that succeeds.
            follower.failingWrites = later -> false;
            return true;
        };
        follower.writes.clear();
        cluster.sent.clear();

        RaftException failure = cluster.awaitFailure(leader.propose(1));

        assertThat(failure.effect()).isEqualTo(Effect.UNKNOWN);
        assertThat(cluster.messagesSent(AppendEntriesReply.class, 2)).isEmpty();
        assertThat(follower.writes).isEmpty();
        assertThat(follower.group().stopped()).isCompletedExceptionally();
    }

    @Test
    void entries_are_synced_when_a_later_write_of_the_same_batch_needs_no_sync() {
        cluster.dropMessages(message -> message.from() == 2 && message instanceof HeartbeatReply);
        follower.pauseWorker(SteppedNode.LOG_WRITER);
        cluster.writeValues(1, 1, 1);
        cluster.advanceTime(Duration.ofMillis(100));

        follower.resumeWorker(SteppedNode.LOG_WRITER);
        cluster.runDueTasks();

        assertThat(follower.syncedLog().recovered().last().index())
                .isEqualTo(leader.status().commitIndex());
    }

    @Test
    void proposal_that_times_out_while_it_waits_for_a_batch_never_takes_effect() {
        leader.pauseWorker(SteppedNode.APPLIER);
        var first = leader.propose(1);
        var second = leader.propose(2);
        cluster.runDueTasks();

        assertThat(cluster.awaitFailure(leader.propose(3)).effect()).isEqualTo(Effect.NONE);

        assertThat(List.of(first, second))
                .allMatch(proposal -> cluster.awaitFailure(proposal).effect() == Effect.UNKNOWN);
        leader.resumeWorker(SteppedNode.APPLIER);
        assertThat(cluster.awaitResult(leader.propose(4))).isEqualTo(4);
        assertAllMembersApplied(1L, 2L, 4L);
    }

    @Test
    void state_machine_that_omits_an_awaited_result_stops_its_member() {
        follower.stateMachine().omitsResults = true;
        cluster.writeValues(1, 1, 1);
        assertThat(follower.group().isStopped()).isFalse();

        RaftException failure = cluster.awaitFailure(follower.propose(2));

        assertThat(failure).hasMessageContaining("returned no result");
        assertThat(failure.effect()).isEqualTo(Effect.UNKNOWN);
        cluster.advanceTimeUntil("the member to stop", follower.group()::isStopped);
    }

    @Test
    void proposals_of_different_members_get_their_own_results() {
        List<CompletableFuture<Long>> proposals =
                cluster.nodes().stream().map(node -> node.propose(node.id)).toList();

        assertThat(proposals.stream().map(cluster::awaitResult)).containsExactly(1L, 2L, 3L);
    }

    @Test
    void entry_from_before_a_restart_does_not_complete_a_proposal_after_it() {
        stopReplicationToFollower();
        CompletableFuture<Long> before = follower.propose(1);
        cluster.runDueTasks();
        follower.restart();
        cluster.advanceTime(SteppedCluster.ELECTION_TIMEOUT);
        CompletableFuture<Long> after = follower.propose(2);
        cluster.runDueTasks();

        cluster.heal();

        assertThat(cluster.awaitResult(after)).isEqualTo(2);
        assertThat(before).isNotDone();
        assertAllMembersApplied(1L, 2L);
    }

    @Test
    void proposals_that_a_new_leader_has_overwritten_are_retried_once_and_in_order() {
        cluster.isolate(1);
        List<CompletableFuture<Long>> proposals = List.of(leader.propose(1), leader.propose(2));
        cluster.isolateLeaderAndAwaitNext();

        cluster.heal();

        assertThat(proposals.stream().map(cluster::awaitResult)).containsExactly(1L, 2L);
        assertAllMembersApplied(1L, 2L);
    }

    @Test
    void forwarded_proposal_that_was_lost_is_retried_at_the_next_leader() {
        cluster.dropMessages(message -> message instanceof ForwardProposals && message.to() == 1);
        CompletableFuture<Long> proposal = follower.propose(1);
        cluster.runDueTasks();

        cluster.awaitResult(leader.group().transferLeadership(3));

        assertThat(cluster.awaitResult(proposal)).isEqualTo(1);
        assertAllMembersApplied(1L);
    }

    @Test
    void committed_proposal_is_not_retried_when_the_leader_changes_before_it_is_applied() {
        follower.pauseWorker(SteppedNode.APPLIER);
        CompletableFuture<Long> proposal = follower.propose(1);
        cluster.runDueTasks();
        cluster.awaitResult(leader.group().transferLeadership(3));
        cluster.advanceTime(SteppedCluster.ELECTION_TIMEOUT);

        follower.resumeWorker(SteppedNode.APPLIER);

        assertThat(cluster.awaitResult(proposal)).isEqualTo(1);
        assertAllMembersApplied(1L);
    }

    @Test
    void proposal_for_the_new_leader_is_not_retried_when_the_first_entry_of_its_term_is_applied() {
        follower.pauseWorker(SteppedNode.APPLIER);
        cluster.awaitResult(leader.group().transferLeadership(3));
        cluster.advanceTime(SteppedCluster.ELECTION_TIMEOUT);
        stopReplicationToFollower();
        CompletableFuture<Long> proposal = follower.propose(1);
        cluster.runDueTasks();

        follower.resumeWorker(SteppedNode.APPLIER);
        cluster.advanceTime(SteppedCluster.ELECTION_TIMEOUT);

        assertAllMembersApplied(1L);
        assertThat(proposal).isCompletedWithValue(1L);
    }

    @Test
    void proposal_that_a_snapshot_may_contain_has_an_unknown_outcome_and_is_not_retried() {
        cluster.dropMessages(message -> message.to() == 2);
        CompletableFuture<Long> proposal = follower.propose(1);
        cluster.runDueTasks();
        cluster.awaitResult(leader.group().transferLeadership(3));
        cluster.advanceTime(SteppedCluster.ELECTION_TIMEOUT.multipliedBy(2));
        cluster.awaitResult(cluster.node(3).group().takeSnapshot());
        cluster.advanceTime(SteppedCluster.ELECTION_TIMEOUT);

        cluster.heal();

        assertThat(cluster.awaitFailure(proposal))
                .isInstanceOf(OutcomeUnknownException.class)
                .hasMessageContaining("snapshot");
        assertAllMembersApplied(1L);
    }

    @Test
    void proposal_that_timed_out_without_a_leader_never_takes_effect() {
        cluster.isolate(2);
        cluster.advanceTimeUntil("no leader", () -> follower.status().leader() == 0);

        assertThat(cluster.awaitFailure(follower.propose(1)).effect()).isEqualTo(Effect.NONE);

        assertAllMembersApplied();
    }

    @Test
    void forwarded_proposal_that_timed_out_has_an_unknown_outcome() {
        stopReplicationToFollower();

        assertThat(cluster.awaitFailure(follower.propose(1)).effect()).isEqualTo(Effect.UNKNOWN);

        assertAllMembersApplied(1L);
    }

    @Test
    void proposals_that_waited_for_a_leader_precede_later_ones() {
        cluster.isolate(2);
        cluster.advanceTimeUntil("no leader", () -> follower.status().leader() == 0);
        CompletableFuture<Long> first = follower.propose(1);
        cluster.runDueTasks();
        follower.pauseWorker(SteppedNode.LOOP);
        cluster.heal();
        cluster.advanceTime(Duration.ofMillis(100));
        CompletableFuture<Long> second = follower.propose(2);

        follower.resumeWorker(SteppedNode.LOOP);

        assertThat(List.of(cluster.awaitResult(first), cluster.awaitResult(second)))
                .containsExactly(1L, 2L);
        assertAllMembersApplied(1L, 2L);
    }

    @Test
    void stop_reports_an_unknown_outcome_only_for_proposals_that_were_sent() {
        cluster.isolate(2);
        CompletableFuture<Long> sent = follower.propose(1);
        cluster.advanceTimeUntil("no leader", () -> follower.status().leader() == 0);
        CompletableFuture<Long> waiting = follower.propose(2);
        cluster.runDueTasks();

        ((Group<Long>) follower.group()).beginClose(Duration.ZERO);

        assertThat(cluster.awaitFailure(sent).effect()).isEqualTo(Effect.UNKNOWN);
        assertThat(cluster.awaitFailure(waiting).effect()).isEqualTo(Effect.NONE);
        assertThat(cluster.awaitFailure(follower.propose(3)).effect()).isEqualTo(Effect.NONE);
        assertThat(follower.group().stopped()).isCompleted();
    }

    @Test
    void proposal_whose_command_fails_in_the_state_machine_has_an_unknown_outcome() {
        leader.stateMachine().beforeApply = () -> {
            throw new IllegalStateException("injected error");
        };

        assertThat(cluster.awaitFailure(leader.propose(1)).effect()).isEqualTo(Effect.UNKNOWN);

        assertThat(cluster.awaitResult(follower.readValuesLinearizably())).containsExactly(1L);
    }

    @Test
    void committed_entries_that_are_not_cached_are_applied_from_the_log() {
        SteppedCluster uncached = SteppedCluster.startThreeMembers(settings -> settings.logCacheBytes(0));
        uncached.isolate(2);
        uncached.writeValues(1, 1, 5);
        uncached.heal();
        uncached.awaitConvergence();

        uncached.node(2).restart();
        uncached.awaitConvergence();

        assertThat(uncached.node(2).appliedValues()).isEqualTo(ValueList.rangeClosed(1, 5));
    }

    @Test
    void proposal_that_timed_out_is_not_sent_when_a_leader_appears() {
        cluster.isolate(2);
        cluster.advanceTimeUntil("no leader", () -> follower.status().leader() == 0);
        CompletableFuture<Long> expired = follower.propose(1);
        assertThat(cluster.awaitFailure(expired).effect()).isEqualTo(Effect.NONE);
        CompletableFuture<Long> later = follower.propose(2);
        cluster.runDueTasks();

        assertAllMembersApplied(2L);
        assertThat(later).isCompletedWithValue(2L);
    }

    @Test
    void proposal_during_a_failed_leadership_transfer_is_retried_once() {
        cluster.isolate(3);
        var unused = leader.group().transferLeadership(3);
        cluster.runDueTasks();

        CompletableFuture<Long> local = leader.propose(1);
        cluster.runDueTasks();
        assertThat(local).isNotDone();

        assertThat(cluster.awaitResult(local)).isEqualTo(1);
        assertThat(cluster.awaitResult(follower.propose(2))).isEqualTo(2);
        assertAllMembersApplied(1L, 2L);
    }

    /** If the first attempt's rejection were matched to the retry, another retry would apply the command twice. */
    @Test
    void late_rejection_of_an_earlier_copy_does_not_cause_another_retry() {
        cluster.dropMessages(message -> message instanceof ForwardProposals && message.to() == 1);
        CompletableFuture<Long> proposal = follower.propose(1);
        cluster.runDueTasks();
        Entry first = cluster.messagesSent(ForwardProposals.class, 2)
                .get(0)
                .proposals()
                .get(0);
        cluster.holdMessages(message -> message instanceof ForwardProposals);
        cluster.awaitResult(leader.group().transferLeadership(3));
        cluster.advanceTimeUntil("the retry", () -> !cluster.held.isEmpty());

        cluster.deliver(new ForwardProposalsReply(1, 2, first.source(), List.of(first.sequence()), Refusal.NOT_LEADER));
        cluster.advanceTime(SteppedCluster.ELECTION_TIMEOUT);

        assertAllMembersApplied(1L);
        assertThat(proposal).isCompletedWithValue(1L);
    }

    @Test
    void cancelling_the_stage_of_a_proposal_does_not_withdraw_it() {
        cluster.isolate(2);
        cluster.advanceTimeUntil("no leader", () -> follower.status().leader() == 0);
        CompletableFuture<Long> stage =
                follower.group().propose(TestCluster.incrementCommand(1)).toCompletableFuture();
        cluster.runDueTasks();

        stage.cancel(false);

        assertAllMembersApplied(1L);
    }

    @Test
    void cancelling_a_callback_that_is_a_future_does_not_withdraw_its_proposal() {
        class FutureCallback extends CompletableFuture<Long> implements RaftGroup.ProposalCallback<Long> {
            @Override
            public void onApplied(long index, Long result) {}

            @Override
            public void onFailed(RaftException failure) {}
        }
        FutureCallback callback = new FutureCallback();
        callback.cancel(false);

        follower.group().propose(follower.group().newProposal(TestCluster.incrementCommand(1)), callback);

        assertAllMembersApplied(1L);
    }

    @Test
    void proposal_that_is_cancelled_while_it_waits_for_a_leader_never_takes_effect() {
        cluster.isolate(2);
        cluster.advanceTimeUntil("no leader", () -> follower.status().leader() == 0);
        CompletableFuture<Long> outcome = new CompletableFuture<>();
        boolean[] isCancelled = {false};
        follower.group()
                .propose(
                        follower.group().newProposal(TestCluster.incrementCommand(1)),
                        new RaftGroup.ProposalCallback<>() {
                            @Override
                            public boolean isCancelled() {
                                return isCancelled[0];
                            }

                            @Override
                            public void onApplied(long index, Long result) {
                                outcome.complete(result);
                            }

                            @Override
                            public void onFailed(RaftException failure) {
                                outcome.completeExceptionally(failure);
                            }
                        });
        cluster.runDueTasks();

        isCancelled[0] = true;

        assertAllMembersApplied();
        assertThat(cluster.awaitFailure(outcome).effect()).isEqualTo(Effect.NONE);
    }
}
