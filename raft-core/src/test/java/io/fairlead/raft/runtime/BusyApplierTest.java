package io.fairlead.raft.runtime;

import static io.fairlead.raft.runtime.TestCluster.add;
import static io.fairlead.raft.runtime.TestCluster.get;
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
            TestCluster.started(3, TestCluster.quickConfig().build());
    private final RaftGroup<Long> leader = cluster.group(cluster.leader());
    private final RaftGroup<Long> follower = cluster.group(cluster.follower());
    private final ExecutorService own = Executors.newSingleThreadExecutor(task -> new Thread(task, "own"));
    private final CompletableFuture<Boolean> free = new CompletableFuture<>();

    @BeforeEach
    void occupyTheApplier() {
        CompletableFuture<Boolean> busy = new CompletableFuture<>();
        get(leader.propose(add(1)));
        var unused = leader.read(Consistency.LINEARIZABLE, () -> busy.complete(true) && free.join());
        get(busy);
    }

    @AfterEach
    void stop() {
        free.complete(true);
        cluster.close();
        own.shutdown();
    }

    @Test
    void a_barrier_for_an_executor_does_not_wait_if_all_is_applied() {
        CompletableFuture<Boolean> asked = new CompletableFuture<>();
        // Block the executor, so that the barrier cannot complete before the callback is attached.
        own.execute(asked::join);

        CompletionStage<String> thread = leader.readBarrier(Consistency.LINEARIZABLE, own)
                .thenApply(index -> Thread.currentThread().getName());
        CompletableFuture<String> seen = new CompletableFuture<>();
        var unused = thread.thenAccept(seen::complete);
        asked.complete(true);

        assertThat(get(seen)).isEqualTo("own");
    }

    @Test
    void it_waits_for_a_write_that_another_member_has_answered() {
        get(follower.propose(add(10)));
        Counter counter = cluster.counter(leader.memberId());

        CompletionStage<Long> sum =
                leader.readBarrier(Consistency.LINEARIZABLE, own).thenApply(index -> counter.sum);
        // These reads ensure that the leader has completed a ReadIndex round.
        get(follower.readBarrier(Consistency.LINEARIZABLE));
        get(follower.readBarrier(Consistency.LINEARIZABLE));
        get(CompletableFuture.runAsync(() -> {}, own));
        free.complete(true);

        assertThat(get(sum)).isEqualTo(11);
    }

    @Test
    void a_read_that_times_out_names_the_apply_thread() {
        RaftConfig config =
                TestCluster.quickConfig().requestTimeout(Duration.ofSeconds(1)).build();
        try (TestCluster alone = TestCluster.started(1, config)) {
            RaftGroup<Long> group = alone.group(alone.leader());
            CompletableFuture<Boolean> busy = new CompletableFuture<>();
            var unused = group.read(Consistency.LOCAL, () -> busy.complete(true) && free.join());
            get(busy);
            try {
                assertThatThrownBy(() -> get(group.readBarrier(Consistency.LINEARIZABLE)))
                        .hasMessageEndingWith("apply thread is slow or blocked");
            } finally {
                free.complete(true);
            }
        }
    }

    @Test
    void proposals_of_other_members_do_not_wait_and_take_the_leaders_along() {
        long before = leader.status().commitIndex();
        List<CompletionStage<Long>> atLeader = new ArrayList<>();
        for (int i = 0; i < 10; i++) {
            atLeader.add(leader.propose(add(1)));
            long committed = before + 2L * (i + 1);
            get(follower.propose(add(1)));
            cluster.await(() -> leader.status().commitIndex() == committed);
        }
        free.complete(true);

        assertThat(get(atLeader.get(9))).isEqualTo(20);
    }
}
