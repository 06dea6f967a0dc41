package io.fairlead.raft.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.raft.Consistency;
import io.fairlead.raft.GroupStoppedException;
import io.fairlead.raft.NotAcceptedException;
import io.fairlead.raft.RaftListener;
import io.fairlead.raft.message.AppendEntries;
import io.fairlead.raft.message.RaftMessage;
import io.fairlead.raft.message.ReadIndexReply;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests reads on complete nodes while messages are delayed and workers are paused. */
class ReadBarrierTest {
    private final SteppedCluster cluster = SteppedCluster.startThreeMembers();
    private final SteppedNode leader = cluster.node(1);
    private final SteppedNode follower = cluster.node(2);

    private void stopReplicationToFollower() {
        cluster.dropMessages(message -> message instanceof AppendEntries && message.to() == 2);
    }

    @Test
    void late_read_index_from_before_a_restart_does_not_answer_a_read_after_it() {
        cluster.holdMessages(ReadIndexReply.class::isInstance);
        CompletableFuture<List<Long>> lost = follower.readValuesLinearizably();
        cluster.runDueTasks();
        RaftMessage oldReply = cluster.held.remove(0);
        follower.restart();
        cluster.advanceTime(SteppedCluster.ELECTION_TIMEOUT);
        stopReplicationToFollower();
        cluster.writeValues(1, 1, 1);

        CompletableFuture<List<Long>> read = follower.readValuesLinearizably();
        cluster.runDueTasks();
        assertThat(cluster.held).as("the reply to the new read").hasSize(1);
        cluster.deliver(oldReply);
        cluster.runDueTasks();

        assertThat(lost).isNotDone();
        assertThat(read).isNotDone();
        cluster.heal();
        assertThat(cluster.awaitResult(read)).containsExactly(1L);
    }

    @Test
    void duplicate_read_index_does_not_answer_a_later_read() {
        cluster.awaitResult(follower.readValuesLinearizably());
        RaftMessage oldReply = cluster.messagesSent(ReadIndexReply.class, 1).get(0);
        stopReplicationToFollower();
        cluster.writeValues(1, 1, 1);
        cluster.holdMessages(ReadIndexReply.class::isInstance);

        CompletableFuture<List<Long>> read = follower.readValuesLinearizably();
        cluster.runDueTasks();
        cluster.deliver(oldReply);
        cluster.runDueTasks();

        assertThat(read).isNotDone();
        cluster.heal();
        assertThat(cluster.awaitResult(read)).containsExactly(1L);
    }

    @Test
    void read_does_not_share_a_read_index_that_was_requested_before_it() {
        cluster.holdMessages(ReadIndexReply.class::isInstance);
        CompletableFuture<List<Long>> first = follower.readValuesLinearizably();
        cluster.runDueTasks();
        stopReplicationToFollower();
        cluster.writeValues(1, 1, 1);
        CompletableFuture<List<Long>> second = follower.readValuesLinearizably();
        cluster.runDueTasks();

        cluster.deliver(cluster.held.remove(0));
        cluster.runDueTasks();

        assertThat(first).isCompletedWithValue(List.of());
        assertThat(second).isNotDone();
        cluster.heal();
        assertThat(cluster.awaitResult(second)).containsExactly(1L);
    }

    @Test
    void barriers_wait_until_the_read_index_is_applied_and_not_only_committed() {
        follower.pauseWorker(SteppedNode.APPLIER);
        cluster.writeValues(1, 1, 1);
        cluster.advanceTime(SteppedCluster.ELECTION_TIMEOUT);
        long index = leader.status().commitIndex();
        assertThat(follower.status().commitIndex()).isEqualTo(index);

        CompletionStage<Long> onExecutor = follower.group().readBarrier(Consistency.LINEARIZABLE, Runnable::run);
        cluster.runDueTasks();
        CompletionStage<Long> plain = follower.group().readBarrier(Consistency.LINEARIZABLE);
        cluster.runDueTasks();

        assertThat(onExecutor).isNotDone();
        assertThat(plain).isNotDone();
        assertThat(follower.group().readBarrier(Consistency.LOCAL)).isCompletedWithValue(index - 1);
        follower.resumeWorker(SteppedNode.APPLIER);
        assertThat(cluster.awaitResult(onExecutor)).isEqualTo(index);
        assertThat(cluster.awaitResult(plain)).isEqualTo(index);
    }

    @Test
    void only_a_barrier_with_an_executor_completes_without_the_applier() {
        follower.pauseWorker(SteppedNode.APPLIER);

        CompletionStage<Long> onExecutor = follower.group().readBarrier(Consistency.LINEARIZABLE, Runnable::run);
        cluster.runDueTasks();
        CompletionStage<Long> plain = follower.group().readBarrier(Consistency.LINEARIZABLE);
        cluster.runDueTasks();

        assertThat(onExecutor).isCompletedWithValue(leader.status().commitIndex());
        assertThat(plain).isNotDone();
    }

    @Test
    void applied_index_is_published_after_the_state_machine_and_before_the_result() {
        long before = leader.status().appliedIndex();
        Supplier<Long> published = () -> leader.group()
                .readBarrier(Consistency.LOCAL)
                .toCompletableFuture()
                .join();
        List<Long> duringApply = new ArrayList<>();
        leader.stateMachine().beforeApply = () -> duringApply.add(published.get());

        long atResult = cluster.awaitResult(leader.propose(1).thenApply(result -> published.get()));

        assertThat(duringApply).containsExactly(before);
        assertThat(atResult).isEqualTo(before + 1);
    }

    @Test
    void isolated_leader_serves_no_read() {
        cluster.isolate(1);

        assertThat(cluster.awaitFailure(leader.readValuesLinearizably())).isInstanceOf(NotAcceptedException.class);
    }

    @Test
    void read_at_a_replaced_leader_is_retried_at_the_new_one() {
        cluster.isolate(1);
        CompletableFuture<List<Long>> read = leader.readValuesLinearizably();
        cluster.writeValues(cluster.isolateLeaderAndAwaitNext().id, 1, 1);

        cluster.heal();

        assertThat(cluster.awaitResult(read)).containsExactly(1L);
    }

    @Test
    void read_without_a_leader_waits_for_one() {
        cluster.writeValues(1, 1, 2);
        cluster.nodes().forEach(SteppedNode::restart);

        assertThat(cluster.awaitResult(follower.readValuesLinearizably())).containsExactly(1L, 2L);
    }

    @Test
    void read_times_out_if_its_index_is_never_applied() {
        stopReplicationToFollower();
        cluster.writeValues(1, 1, 1);
        CompletableFuture<List<Long>> read = follower.readValuesLinearizably();

        cluster.advanceTime(SteppedCluster.REQUEST_TIMEOUT.minusMillis(1));
        assertThat(read).isNotDone();

        assertThat(cluster.awaitFailure(read)).isInstanceOf(NotAcceptedException.class);
    }

    @Test
    void bounded_read_waits_for_its_minimum_index() {
        long next = leader.status().lastIndex() + 1;
        CompletionStage<List<Long>> read =
                follower.group().read(Consistency.bounded(Duration.ofSeconds(1), next), follower::appliedValues);
        cluster.advanceTime(SteppedCluster.ELECTION_TIMEOUT);
        assertThat(read).isNotDone();

        cluster.writeValues(1, 1, 1);

        assertThat(cluster.awaitResult(read)).containsExactly(1L);
    }

    @Test
    void bounded_read_is_rejected_if_the_last_leader_contact_is_too_old() {
        cluster.writeValues(1, 1, 1);
        cluster.isolate(2);
        cluster.advanceTime(Duration.ofMillis(200));
        assertThat(follower.status().leader()).isEqualTo(1);

        assertThat(cluster.awaitResult(follower.group().readBarrier(Consistency.bounded(Duration.ofMillis(350), 0))))
                .isEqualTo(follower.status().appliedIndex());
        assertThat(cluster.awaitFailure(follower.group().readBarrier(Consistency.bounded(Duration.ofMillis(150), 0))))
                .isInstanceOf(NotAcceptedException.class);
    }

    @Test
    void bounded_read_is_rejected_before_the_first_leader_contact() {
        cluster.isolate(2);
        follower.restart();

        assertThat(cluster.awaitFailure(follower.group().readBarrier(Consistency.bounded(Duration.ofDays(1), 0))))
                .isInstanceOf(NotAcceptedException.class);
    }

    @Test
    void completed_and_failed_reads_no_longer_count_toward_the_limit() {
        SteppedCluster small = SteppedCluster.startThreeMembers(settings -> settings.maxPendingProposals(1));
        Supplier<List<CompletableFuture<List<Long>>>> startNineReads = () -> IntStream.range(0, 9)
                .mapToObj(i -> small.node(2).readValuesLinearizably())
                .toList();

        for (boolean isolated : List.of(false, true, false, false)) {
            if (isolated) {
                small.isolate(2);
            }
            List<CompletableFuture<List<Long>>> reads = startNineReads.get();
            assertThat(reads.subList(0, 8)).noneMatch(CompletableFuture::isDone);
            assertThat(reads.get(8)).isCompletedExceptionally();
            small.advanceTimeUntil("the reads", () -> reads.stream().allMatch(CompletableFuture::isDone));
            small.heal();
        }
    }

    @Test
    void state_machine_that_failed_in_a_batch_is_not_read() {
        follower.pauseWorker(SteppedNode.APPLIER);
        CompletionStage<List<Long>> local = follower.group().read(Consistency.LOCAL, follower::appliedValues);
        cluster.writeValues(1, 1, 2);
        CompletableFuture<List<Long>> linearizable = follower.readValuesLinearizably();
        cluster.advanceTime(SteppedCluster.ELECTION_TIMEOUT);
        follower.stateMachine().beforeApply = () -> {
            if (!follower.appliedValues().isEmpty()) {
                throw new IllegalStateException("injected error");
            }
        };

        follower.resumeWorker(SteppedNode.APPLIER);

        assertThat(cluster.awaitFailure(local)).isInstanceOf(GroupStoppedException.class);
        assertThat(cluster.awaitFailure(linearizable)).isInstanceOf(GroupStoppedException.class);
        assertThat(cluster.awaitFailure(follower.group().readBarrier(Consistency.LOCAL)))
                .isInstanceOf(GroupStoppedException.class);
        assertThat(follower.appliedValues()).containsExactly(1L);
    }

    @Test
    void new_leader_is_announced_only_after_it_has_applied_all_earlier_entries() {
        List<List<Long>> valuesWhenReady = new ArrayList<>();
        follower.group().addListener(new RaftListener() {
            @Override
            public void onLeaderReady(long term) {
                valuesWhenReady.add(follower.appliedValues());
            }
        });
        follower.pauseWorker(SteppedNode.APPLIER);
        cluster.writeValues(1, 1, 2);
        cluster.awaitResult(leader.group().transferLeadership(2));
        cluster.advanceTime(SteppedCluster.ELECTION_TIMEOUT);
        assertThat(valuesWhenReady).isEmpty();

        follower.resumeWorker(SteppedNode.APPLIER);
        cluster.runDueTasks();
        cluster.writeValues(2, 3, 3);

        assertThat(valuesWhenReady).containsExactly(List.of(1L, 2L));
    }

    @Test
    void read_that_arrives_in_the_same_step_as_a_failure_of_the_group_fails() {
        follower.pauseWorker(SteppedNode.APPLIER);
        follower.stateMachine().beforeApply = () -> {
            throw new IllegalStateException("injected error");
        };
        cluster.writeValues(1, 1, 1);
        cluster.advanceTime(SteppedCluster.ELECTION_TIMEOUT);
        follower.pauseWorker(SteppedNode.LOOP);
        CompletableFuture<List<Long>> read = follower.readValuesLinearizably();
        follower.resumeWorker(SteppedNode.APPLIER);
        cluster.runDueTasks();

        follower.resumeWorker(SteppedNode.LOOP);

        assertThat(cluster.awaitFailure(read)).isInstanceOf(GroupStoppedException.class);
    }
}
