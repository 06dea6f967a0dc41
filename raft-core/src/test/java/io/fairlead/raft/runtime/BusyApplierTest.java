package io.fairlead.raft.runtime;

import static io.fairlead.raft.runtime.TestCluster.awaitResult;
import static io.fairlead.raft.runtime.TestCluster.incrementCommand;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fairlead.raft.Consistency;
import io.fairlead.raft.RaftConfig;
import io.fairlead.raft.RaftGroup;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Checks which requests wait while the leader's apply thread is blocked. */
class BusyApplierTest {
    private final TestCluster cluster =
            TestCluster.startCluster(3, TestCluster.testConfigBuilder().build());
    private final RaftGroup<Long> leader = cluster.group(cluster.awaitLeader());
    private final RaftGroup<Long> follower = cluster.group(cluster.anyFollowerId());
    private final ExecutorService executor = Executors.newSingleThreadExecutor(task -> new Thread(task, "own"));
    private final CompletableFuture<Boolean> unblock = new CompletableFuture<>();

    @BeforeEach
    void blockApplier() {
        CompletableFuture<Boolean> busy = new CompletableFuture<>();
        awaitResult(leader.propose(incrementCommand(1)));
        var unused = leader.read(Consistency.LINEARIZABLE, () -> busy.complete(true) && unblock.join());
        awaitResult(busy);
    }

    @AfterEach
    void stopCluster() {
        unblock.complete(true);
        cluster.close();
        executor.shutdown();
    }

    @Test
    void read_barrier_with_an_executor_bypasses_a_blocked_applier_if_its_index_is_applied() {
        CompletableFuture<Boolean> callbackAttached = new CompletableFuture<>();
        // Block the executor, so that the barrier cannot complete before the callback is attached.
        executor.execute(callbackAttached::join);

        CompletionStage<String> thread = leader.readBarrier(Consistency.LINEARIZABLE, executor)
                .thenApply(index -> Thread.currentThread().getName());
        CompletableFuture<String> seen = new CompletableFuture<>();
        var unused = thread.thenAccept(seen::complete);
        callbackAttached.complete(true);

        assertThat(awaitResult(seen)).isEqualTo("own");
    }

    @Test
    void read_barrier_waits_for_a_write_that_another_member_acknowledged() {
        awaitResult(follower.propose(incrementCommand(10)));
        Counter counter = cluster.counter(leader.memberId());

        CompletionStage<Long> sum =
                leader.readBarrier(Consistency.LINEARIZABLE, executor).thenApply(index -> counter.sum);
        // These reads ensure that the leader has completed a ReadIndex round.
        awaitResult(follower.readBarrier(Consistency.LINEARIZABLE));
        awaitResult(follower.readBarrier(Consistency.LINEARIZABLE));
        awaitResult(CompletableFuture.runAsync(() -> {}, executor));
        unblock.complete(true);

        assertThat(awaitResult(sum)).isEqualTo(11);
    }

    @Test
    void read_timeout_message_names_the_blocked_apply_thread() {
        RaftConfig config = TestCluster.testConfigBuilder()
                .requestTimeout(Duration.ofSeconds(1))
                .build();
        try (TestCluster singleMember = TestCluster.startCluster(1, config)) {
            RaftGroup<Long> group = singleMember.group(singleMember.awaitLeader());
            CompletableFuture<Boolean> busy = new CompletableFuture<>();
            var unused = group.read(Consistency.LOCAL, () -> busy.complete(true) && unblock.join());
            awaitResult(busy);
            try {
                assertThatThrownBy(() -> awaitResult(group.readBarrier(Consistency.LINEARIZABLE)))
                        .hasMessageEndingWith("apply thread is slow or blocked");
            } finally {
                unblock.complete(true);
            }
        }
    }

    @Test
    void forwarded_proposals_release_the_batch_while_the_leaders_applier_is_blocked() {
        long before = leader.status().commitIndex();
        List<CompletionStage<Long>> atLeader = new ArrayList<>();
        for (int i = 0; i < 10; i++) {
            atLeader.add(leader.propose(incrementCommand(1)));
            long committed = before + 2L * (i + 1);
            awaitResult(follower.propose(incrementCommand(1)));
            cluster.await(() -> leader.status().commitIndex() == committed);
        }
        unblock.complete(true);

        assertThat(awaitResult(atLeader.get(9))).isEqualTo(20);
    }
}
