package io.fairlead.raft.runtime;

import static io.fairlead.raft.runtime.TestCluster.incrementCommand;
import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.raft.Membership;
import io.fairlead.raft.RaftException;
import io.fairlead.raft.RaftGroup;
import io.fairlead.raft.RaftNode;
import io.fairlead.raft.message.Member;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that proposal callbacks run on the thread that applies commands, and may propose further commands. */
class CallbackThreadTest {
    private static final int CONCURRENCY = 150;
    private static final int TOTAL_PROPOSALS = 5_000;

    private final AtomicInteger proposed = new AtomicInteger();
    private final AtomicInteger completed = new AtomicInteger();
    private final Set<String> threads = ConcurrentHashMap.newKeySet();
    private final CompletableFuture<Void> done = new CompletableFuture<>();

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void callbacks_run_on_the_applying_thread_and_can_propose_again(boolean isNonBlocking) {
        Counter counter = new Counter();
        counter.isNonBlocking = isNonBlocking;
        try (RaftNode node = RaftNode.builder()
                .clusterId(1)
                .memberId(1)
                .config(TestCluster.testConfigBuilder().build())
                .disk(new MemoryDisk())
                .stores(new MemoryStores())
                .transport(new MemoryNetwork().newTransport(1))
                .build()) {
            RaftGroup<Long> group = node.openGroup(Membership.of(Member.of(1, "a")), counter);
            node.start();
            for (int i = 0; i < CONCURRENCY; i++) {
                proposeNext(group);
            }
            TestCluster.awaitResult(done);
        }
        assertThat(counter.count).isEqualTo(TOTAL_PROPOSALS);
        assertThat(threads).singleElement().asString().startsWith(isNonBlocking ? "raft-loop" : "raft-apply");
    }

    private void proposeNext(RaftGroup<Long> group) {
        if (proposed.incrementAndGet() > TOTAL_PROPOSALS) {
            return;
        }
        group.propose(group.newProposal(incrementCommand(1)), new RaftGroup.ProposalCallback<Long>() {
            @Override
            public void onApplied(long index, Long result) {
                threads.add(Thread.currentThread().getName());
                proposeNext(group);
                if (completed.incrementAndGet() == TOTAL_PROPOSALS) {
                    done.complete(null);
                }
            }

            @Override
            public void onFailed(RaftException failure) {
                done.completeExceptionally(failure);
            }
        });
    }
}
