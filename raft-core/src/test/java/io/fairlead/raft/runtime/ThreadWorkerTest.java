package io.fairlead.raft.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.raft.spi.Worker;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ThreadWorkerTest {
    private final Worker worker = ThreadWorker.start("test-worker");

    @AfterEach
    void close() {
        worker.close();
    }

    @Test
    void tasks_run_in_order_on_the_named_thread() {
        List<String> ran = new ArrayList<>();
        CompletableFuture<Void> done = new CompletableFuture<>();
        for (int i = 0; i < 1000; i++) {
            int number = i;
            worker.execute(() -> ran.add(Thread.currentThread().getName() + number));
        }
        worker.execute(() -> done.complete(null));
        TestCluster.awaitResult(done);
        assertThat(ran).hasSize(1000).startsWith("test-worker0", "test-worker1").endsWith("test-worker999");
    }

    @Test
    void no_wake_up_is_lost() throws InterruptedException {
        for (int i = 0; i < 20_000; i++) {
            CountDownLatch ran = new CountDownLatch(1);
            worker.execute(ran::countDown);
            ran.await();
        }
    }

    @Test
    void timers_run_in_the_order_of_their_time_even_while_the_queue_is_never_empty() {
        List<Integer> ran = new ArrayList<>();
        CompletableFuture<Void> done = new CompletableFuture<>();
        AtomicBoolean stop = new AtomicBoolean();
        Runnable busy = new Runnable() {
            @Override
            public void run() {
                if (!stop.get()) {
                    worker.execute(this);
                }
            }
        };
        worker.execute(() -> {
            worker.schedule(TimeUnit.HOURS.toNanos(1), () -> ran.add(3));
            worker.schedule(1_000_000, () -> ran.add(1));
            worker.schedule(1_500_000, () -> ran.add(-1)).cancel();
            worker.schedule(2_000_000, () -> {
                ran.add(2);
                stop.set(true);
                done.complete(null);
            });
            busy.run();
        });
        TestCluster.awaitResult(done);
        assertThat(ran).containsExactly(1, 2);
    }

    @Test
    void failing_task_does_not_stop_the_worker() {
        CompletableFuture<Void> done = new CompletableFuture<>();
        worker.execute(() -> {
            throw new IllegalStateException("on purpose");
        });
        worker.execute(() -> done.complete(null));
        TestCluster.awaitResult(done);
    }

    @Test
    void nothing_runs_after_close() {
        AtomicInteger lateTasks = new AtomicInteger();
        CompletableFuture<Void> closed = new CompletableFuture<>();
        worker.execute(() -> {
            worker.execute(lateTasks::incrementAndGet);
            worker.schedule(0, lateTasks::incrementAndGet);
            worker.close();
            worker.execute(lateTasks::incrementAndGet);
            closed.complete(null);
        });
        TestCluster.awaitResult(closed);

        worker.close(); // Called from another thread, close() waits until the worker's thread has ended.

        assertThat(lateTasks).hasValue(0);
    }

    @Test
    void stage_handles_queued_items_as_one_batch() {
        CompletableFuture<Void> resume = new CompletableFuture<>();
        CompletableFuture<Void> done = new CompletableFuture<>();
        List<Integer> sizes = new ArrayList<>();
        Stage<Integer> stage = new Stage<>(worker, batch -> {
            sizes.add(batch.size());
            if (batch.contains(9)) {
                done.complete(null);
            }
        });
        worker.execute(resume::join);
        for (int i = 0; i < 10; i++) {
            stage.offer(i);
        }
        resume.complete(null);
        TestCluster.awaitResult(done);
        assertThat(sizes).containsExactly(10);
    }

    @Test
    void stage_handles_all_items_from_concurrent_producers() throws InterruptedException {
        int threads = 4;
        int itemsPerThread = 20_000;
        CountDownLatch handled = new CountDownLatch(threads * itemsPerThread);
        AtomicInteger concurrentBatches = new AtomicInteger();
        Stage<Integer> stage = new Stage<>(worker, batch -> {
            assertThat(concurrentBatches.incrementAndGet()).isEqualTo(1);
            batch.forEach(item -> handled.countDown());
            concurrentBatches.decrementAndGet();
        });
        for (int t = 0; t < threads; t++) {
            new Thread(() -> {
                        for (int i = 0; i < itemsPerThread; i++) {
                            stage.offer(i);
                        }
                    })
                    .start();
        }
        handled.await();
    }
}
