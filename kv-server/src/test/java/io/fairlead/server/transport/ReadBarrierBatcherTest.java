package io.fairlead.server.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.server.replica.Barriers;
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
    private final List<CompletableFuture<Long>> begun = new CopyOnWriteArrayList<>();
    private final List<String> answered = new ArrayList<>();
    private final Barriers group = new Barriers() {
        @Override
        public CompletableFuture<Long> begin() {
            CompletableFuture<Long> barrier = new CompletableFuture<>();
            begun.add(barrier);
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
    void reads_of_one_turn_share_a_barrier_and_later_ones_wait_for_the_next() {
        inOneTurn(() -> List.of("a", "b").forEach(this::read));
        inOneTurn(() -> read("c"));
        assertThat(begun).hasSize(2);

        inOneTurn(() -> begun.get(0).complete(1L));
        assertThat(answered).containsExactly("a", "b");

        inOneTurn(() -> begun.get(1).complete(1L));
        assertThat(answered).containsExactly("a", "b", "c");
    }

    @Test
    void all_are_told_why_there_is_none() {
        inOneTurn(() -> List.of("a", "b").forEach(this::read));

        inOneTurn(() -> begun.get(0).completeExceptionally(new IllegalStateException("no leader")));

        assertThat(answered).containsExactly("a: no leader", "b: no leader");
    }

    @Test
    void when_very_many_wait_each_further_one_counts_for_the_group() {
        inOneTurn(() -> {
            for (int i = 0; i < ReadBarrierBatcher.MAX_BATCHED_READS; i++) {
                read("many");
            }
        });
        inOneTurn(() -> List.of("a", "b").forEach(this::read));
        assertThat(begun).hasSize(3);

        inOneTurn(() -> begun.get(0).complete(1L));
        inOneTurn(() -> List.of("c", "d").forEach(this::read));
        assertThat(begun).hasSize(4);
    }

    private void read(String name) {
        barriers.afterBarrier(
                group, failure -> answered.add(failure == null ? name : name + ": " + failure.getMessage()));
    }

    private void inOneTurn(Runnable reads) {
        loop.submit(reads).syncUninterruptibly();
        loop.submit(() -> {}).syncUninterruptibly(); // Also wait for the tasks that the first one has queued.
    }
}
