package io.fairlead.server.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.util.concurrent.DefaultEventExecutor;
import io.netty.util.concurrent.EventExecutor;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests that reads share a read barrier, but never one that started before they arrived. */
class ReadBarrierBatcherTest {
    private final EventExecutor loop = new DefaultEventExecutor();
    private final ReadBarrierBatcher barriers = new ReadBarrierBatcher(loop);
    private final List<CompletableFuture<Long>> started = new CopyOnWriteArrayList<>();
    private final List<String> completed = new ArrayList<>();
    private final Barriers group = new Barriers() {
        @Override
        public CompletableFuture<Long> begin() {
            CompletableFuture<Long> barrier = new CompletableFuture<>();
            started.add(barrier);
            return barrier;
        }

        @Override
        public CompletableFuture<Long> begin(Executor executor) {
            assertThat(executor).isSameAs(loop);
            return begin();
        }
    };

    @AfterEach
    void stop() {
        loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
    }

    @Test
    void reads_in_one_event_loop_iteration_share_a_barrier() {
        runOnEventLoop(() -> List.of("a", "b").forEach(this::queueRead));
        runOnEventLoop(() -> queueRead("c"));
        assertThat(started).hasSize(2);

        runOnEventLoop(() -> started.get(0).complete(1L));
        assertThat(completed).containsExactly("a", "b");

        runOnEventLoop(() -> started.get(1).complete(1L));
        assertThat(completed).containsExactly("a", "b", "c");
    }

    @Test
    void barrier_failure_is_reported_to_all_batched_reads() {
        runOnEventLoop(() -> List.of("a", "b").forEach(this::queueRead));

        runOnEventLoop(() -> started.get(0).completeExceptionally(new IllegalStateException("no leader")));

        assertThat(completed).containsExactly("a: no leader", "b: no leader");
    }

    @Test
    void reads_above_the_batch_limit_get_their_own_barriers() {
        runOnEventLoop(() -> {
            for (int i = 0; i < ReadBarrierBatcher.MAX_BATCHED_READS; i++) {
                queueRead("many");
            }
        });
        runOnEventLoop(() -> List.of("a", "b").forEach(this::queueRead));
        assertThat(started).hasSize(3);

        runOnEventLoop(() -> started.get(0).complete(1L));
        runOnEventLoop(() -> List.of("c", "d").forEach(this::queueRead));
        assertThat(started).hasSize(4);
    }

    private void queueRead(String name) {
        barriers.afterBarrier(
                group, failure -> completed.add(failure == null ? name : name + ": " + failure.getMessage()));
    }

    private void runOnEventLoop(Runnable reads) {
        loop.submit(reads).syncUninterruptibly();
        loop.submit(() -> {}).syncUninterruptibly(); // Also wait for the tasks that the first one has queued.
    }
}
