package io.fairlead.raft.runtime;

import static io.fairlead.raft.runtime.TestCluster.awaitResult;
import static io.fairlead.raft.runtime.TestCluster.incrementCommand;
import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.raft.Consistency;
import io.fairlead.raft.RaftException;
import io.fairlead.raft.RaftException.Effect;
import io.fairlead.raft.RaftGroup;
import io.fairlead.raft.RaftGroup.ProposalCallback;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks that retrying proposals across leader changes neither duplicates nor loses them. */
class LeaderChangesTest {
    private static final int CLIENTS = 24;

    private final AtomicBoolean stopRequested = new AtomicBoolean();
    private final AtomicLong applied = new AtomicLong();
    private final AtomicLong unknown = new AtomicLong();
    private final AtomicLong rejected = new AtomicLong();
    private final CountDownLatch ended = new CountDownLatch(CLIENTS);

    /** A client that proposes one command after another through the same member. */
    private final class Client implements ProposalCallback<Long> {
        private final RaftGroup<Long> group;

        Client(RaftGroup<Long> group) {
            this.group = group;
        }

        void proposeNext() {
            if (stopRequested.get()) {
                ended.countDown();
            } else {
                group.propose(group.newProposal(incrementCommand(1)), this);
            }
        }

        @Override
        public void onApplied(long index, Long result) {
            applied.incrementAndGet();
            proposeNext();
        }

        @Override
        public void onFailed(RaftException failure) {
            (failure.effect() == Effect.NONE ? rejected : unknown).incrementAndGet();
            proposeNext();
        }
    }

    @Test
    @Tag("extended")
    void no_proposal_is_applied_twice_or_lost_across_leader_changes() throws InterruptedException {
        try (TestCluster cluster =
                TestCluster.startCluster(3, TestCluster.testConfigBuilder().build())) {
            cluster.awaitLeader();
            for (int i = 0; i < CLIENTS; i++) {
                new Client(cluster.group(1 + i % 3)).proposeNext();
            }
            for (int change = 0; change < 8; change++) {
                long leader = cluster.awaitLeader();
                long term = cluster.group(leader).status().term();
                long before = applied.get();
                if (change % 2 == 1) {
                    // The transfer may fail. In that case, isolating the leader below forces the change.
                    boolean ended = awaitResult(
                            cluster.group(leader).transferLeadership(0).handle((done, failure) -> true));
                    assertThat(ended).isTrue();
                }
                if (cluster.awaitLeader()
                        // Isolate only a leader: an isolated follower would lose its forwarded proposals without
                        // noticing.
                        == leader) {
                    cluster.network.isolate(leader);
                    cluster.awaitLeaderAfterTerm(term);
                    cluster.network.heal(leader);
                }
                cluster.await(() -> applied.get() > before + 100);
            }
            stopRequested.set(true);
            ended.await();
            for (long reader = 1; reader <= 3; reader++) {
                long id = reader;
                long count =
                        awaitResult(cluster.group(id).read(Consistency.LINEARIZABLE, () -> cluster.counter(id).count));
                assertThat(count).isBetween(applied.get(), applied.get() + unknown.get());
            }
            assertThat(rejected.get())
                    .as("proposals that were rejected instead of retried")
                    .isZero();
            assertThat(unknown.get()).as("proposals of unknown outcome").isZero();
        }
    }

    /** A proposal callback that the test can cancel. It completes with the proposal's failure. */
    private static final class CancelableCallback extends CompletableFuture<RaftException>
            implements ProposalCallback<Long> {
        private volatile boolean isCanceled;

        @Override
        public boolean isCancelled() {
            return isCanceled;
        }

        @Override
        public void onApplied(long index, Long result) {
            completeExceptionally(new AssertionError("applied"));
        }

        @Override
        public void onFailed(RaftException failure) {
            complete(failure);
        }
    }

    @Test
    void proposal_canceled_without_a_leader_is_not_sent_to_the_next_leader() {
        try (TestCluster cluster =
                TestCluster.startCluster(3, TestCluster.testConfigBuilder().build())) {
            cluster.awaitLeader();
            long member = cluster.anyFollowerId();
            RaftGroup<Long> group = cluster.group(member);
            cluster.network.isolate(member);
            cluster.await(() -> group.status().leader() == 0);
            CancelableCallback canceled = new CancelableCallback();
            group.propose(group.newProposal(incrementCommand(1)), canceled);
            CompletionStage<Long> active = group.propose(incrementCommand(10));

            canceled.isCanceled = true;
            cluster.network.heal(member);

            assertThat(awaitResult(active)).isEqualTo(10);
            assertThat(awaitResult(canceled).effect()).isEqualTo(Effect.NONE);
        }
    }
}
