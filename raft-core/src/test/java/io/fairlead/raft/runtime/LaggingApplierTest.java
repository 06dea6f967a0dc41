package io.fairlead.raft.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.raft.Consistency;
import io.fairlead.raft.Membership;
import io.fairlead.raft.RaftException;
import io.fairlead.raft.RaftException.Effect;
import io.fairlead.raft.RaftGroup;
import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.Member;
import io.fairlead.raft.message.SnapshotMeta;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a follower whose state machine falls behind, and then applies many committed entries as one batch. */
class LaggingApplierTest {
    private final SteppedCluster cluster = SteppedCluster.startThreeMembers(
            settings -> settings.retainedEntries(0).retainedBytes(1));
    private final SteppedNode leader = cluster.node(1);
    private final SteppedNode lagging = cluster.node(2);

    LaggingApplierTest() {
        lagging.pauseWorker(SteppedNode.APPLIER);
    }

    private void awaitCommitOnFollower() {
        cluster.advanceTime(SteppedCluster.ELECTION_TIMEOUT);
        assertThat(lagging.status().commitIndex()).isEqualTo(leader.status().lastIndex());
    }

    private void resumeApplierAndCatchUp() {
        awaitCommitOnFollower();
        lagging.resumeWorker(SteppedNode.APPLIER);
        cluster.runDueTasks();
    }

    private Configuration replaceLearner(long id) {
        return cluster.awaitResult(leader.group()
                .changeMembership(
                        new Membership(cluster.initial.voters(), List.of(Member.of(id, "member-" + id))), -1));
    }

    /** Proposes a value on the lagging member, with a callback that records the result by index and then throws. */
    private void proposeWithThrowingCallback(long value, Map<Long, Long> results) {
        RaftGroup<Long> group = lagging.group();
        group.propose(group.newProposal(TestCluster.incrementCommand(value)), new RaftGroup.ProposalCallback<Long>() {
            @Override
            public void onApplied(long index, Long result) {
                results.put(index, result);
                throw new IllegalStateException("injected callback failure");
            }

            @Override
            public void onFailed(RaftException failure) {
                throw new AssertionError(failure);
            }
        });
        awaitCommitOnFollower();
    }

    @Test
    void each_callback_in_a_mixed_batch_gets_its_own_index_and_result_even_if_one_throws() {
        Map<Long, Long> results = new TreeMap<>();
        cluster.writeValues(1, 1, 1);
        proposeWithThrowingCallback(2, results);
        long firstIndex = leader.status().lastIndex();
        replaceLearner(4);
        proposeWithThrowingCallback(3, results);
        long secondIndex = leader.status().lastIndex();
        cluster.writeValues(3, 4, 4);

        resumeApplierAndCatchUp();

        assertThat(results).isEqualTo(Map.of(firstIndex, 2L, secondIndex, 3L));
        assertThat(lagging.appliedValues()).isEqualTo(ValueList.rangeClosed(1, 4));
    }

    @ParameterizedTest(name = "{0} commands")
    @ValueSource(ints = {16, 17, 33, 4096, 4097})
    void every_command_gets_its_result_at_the_batch_size_boundaries(int count) {
        List<CompletableFuture<Long>> results =
                LongStream.rangeClosed(1, count).mapToObj(lagging::propose).toList();

        resumeApplierAndCatchUp();

        assertThat(results.stream().map(cluster::awaitResult).toList()).isEqualTo(ValueList.rangeClosed(1, count));
        assertThat(lagging.appliedValues()).isEqualTo(ValueList.rangeClosed(1, count));
    }

    @Test
    void failure_in_the_middle_of_a_batch_names_its_entry_and_fails_all_proposals() {
        long failingIndex = leader.status().lastIndex() + 2;
        List<CompletableFuture<Long>> results = List.of(lagging.propose(1), lagging.propose(2), lagging.propose(3));
        lagging.stateMachine().beforeApply = () -> {
            if (lagging.appliedValues().size() == 1) {
                throw new IllegalStateException("injected error");
            }
        };

        resumeApplierAndCatchUp();

        for (CompletableFuture<Long> result : results) {
            assertThat(cluster.awaitFailure(result)).hasMessageContaining("failed at entry " + failingIndex + " ");
            assertThat(cluster.awaitFailure(result).effect()).isEqualTo(Effect.UNKNOWN);
        }
    }

    @Test
    void snapshot_has_the_last_configuration_and_term_of_a_batch() {
        replaceLearner(4);
        Configuration last = replaceLearner(5);
        cluster.awaitResult(leader.group().transferLeadership(3));
        resumeApplierAndCatchUp();

        cluster.awaitResult(lagging.group().takeSnapshot());

        SnapshotMeta snapshot = lagging.snapshotStore().latest().orElseThrow();
        assertThat(snapshot.configuration()).isEqualTo(last);
        assertThat(snapshot.configurationIndex()).isEqualTo(leader.status().configurationIndex());
        assertThat(snapshot.lastIncluded())
                .isEqualTo(leader.syncedLog().recovered().last());
    }

    @Test
    void read_that_waits_for_a_later_index_does_not_block_other_reads() {
        cluster.writeValues(1, 1, 2);
        long committed = leader.status().commitIndex();
        CompletionStage<Long> ahead =
                lagging.group().readBarrier(Consistency.bounded(Duration.ofHours(1), committed + 1));
        CompletionStage<Long> current =
                lagging.group().readBarrier(Consistency.bounded(Duration.ofHours(1), committed), Runnable::run);
        awaitCommitOnFollower();
        assertThat(current).isNotDone();

        resumeApplierAndCatchUp();

        assertThat(current).isCompletedWithValue(committed);
        assertThat(ahead).isNotDone();
    }

    @Test
    void plain_read_in_a_batch_with_executor_reads_still_waits_for_the_applier() {
        CompletionStage<Long> onExecutor = lagging.group().readBarrier(Consistency.LINEARIZABLE, Runnable::run);
        CompletionStage<Long> plain = lagging.group().readBarrier(Consistency.LINEARIZABLE);
        cluster.runDueTasks();
        assertThat(plain).isNotDone();

        resumeApplierAndCatchUp();

        assertThat(onExecutor).isCompleted();
        assertThat(plain).isCompleted();
    }

    @Test
    void read_waits_until_a_downloaded_snapshot_is_restored() {
        cluster.writeValues(1, 1, 2);
        awaitCommitOnFollower();
        cluster.isolate(2);
        cluster.writeValues(1, 3, 5);
        cluster.awaitResult(leader.group().takeSnapshot());
        cluster.advanceTime(Duration.ofSeconds(4));
        cluster.heal();
        cluster.advanceTimeUntil(
                "the download", () -> lagging.snapshotStore().latest().isPresent());
        CompletionStage<List<Long>> read = lagging.group()
                .readBarrier(Consistency.LINEARIZABLE, Runnable::run)
                .thenApply(index -> lagging.appliedValues());
        cluster.advanceTime(SteppedCluster.ELECTION_TIMEOUT);
        assertThat(read).isNotDone();

        lagging.resumeWorker(SteppedNode.APPLIER);

        assertThat(cluster.awaitResult(read)).isEqualTo(ValueList.rangeClosed(1, 5));
    }
}
