package io.fairlead.raft.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.raft.spi.Worker;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class StageTest {
    private final Worker worker = ThreadWorker.start("stage");

    @AfterEach
    void close() {
        worker.close();
    }

    private static final class NumberedItem extends Stage.Queued {
        private final int number;

        NumberedItem(int number) {
            this.number = number;
        }
    }

    private static int numberOf(Object item) {
        return item instanceof NumberedItem numbered ? numbered.number : (Integer) item;
    }

    @Test
    void queued_items_are_handled_in_order_in_batches_of_limited_size() throws InterruptedException {
        List<List<Integer>> batches = new ArrayList<>();
        CountDownLatch handled = new CountDownLatch(10_000);
        CountDownLatch go = new CountDownLatch(1);
        Stage<Object> stage = new Stage<>(worker, batch -> {
            batches.add(batch.stream().map(StageTest::numberOf).toList());
            batch.forEach(item -> handled.countDown());
        });
        worker.execute(() -> {
            try {
                go.await();
            } catch (InterruptedException e) {
                throw new AssertionError(e);
            }
        });
        List<Integer> expected = new ArrayList<>();
        for (int i = 0; i < 10_000; i++) {
            stage.offer(i % 2 == 0 ? i : new NumberedItem(i));
            expected.add(i);
        }
        go.countDown();
        handled.await();
        // The batch size is limited, so that other groups on the worker are not starved.
        assertThat(batches).hasSize(3);
        assertThat(batches.stream().flatMap(List::stream)).containsExactlyElementsOf(expected);
    }

    @Test
    void batches_on_two_workers_never_overlap_and_keep_the_item_order() throws InterruptedException {
        int count = 100_000;
        CountDownLatch handled = new CountDownLatch(count);
        AtomicBoolean inBatch = new AtomicBoolean();
        AtomicInteger batchesOnOtherWorker = new AtomicInteger();
        int granted = 0;
        AtomicInteger ended = new AtomicInteger();
        List<Integer> order = new ArrayList<>();
        List<String> violations = Collections.synchronizedList(new ArrayList<>());
        Worker other = ThreadWorker.start("other");
        Stage<Integer> stage = new Stage<>(worker, batch -> {
            if (!inBatch.compareAndSet(false, true)) {
                violations.add("two batches overlap");
            }
            if (other.isCurrent()) {
                batchesOnOtherWorker.incrementAndGet();
            }
            order.addAll(batch);
            inBatch.set(false);
            batch.forEach(item -> handled.countDown());
        });
        for (int i = 0; i < count; i++) {
            stage.offerWithoutWakeUp(i);
            // The first call always succeeds, because no batch is scheduled yet.
            if (i % 2 == 0 && stage.tryScheduleOnWorker(other, ended::incrementAndGet)) {
                granted++;
            } else {
                stage.wakeWorker();
            }
        }
        handled.await();
        CountDownLatch drained = new CountDownLatch(1);
        other.execute(drained::countDown); // Wait for any remaining empty batch on the other worker.
        drained.await();
        other.close();
        assertThat(violations).isEmpty();
        assertThat(order).isEqualTo(IntStream.range(0, count).boxed().toList());
        assertThat(batchesOnOtherWorker).hasPositiveValue();
        assertThat(ended).hasValue(granted);
    }

    @Test
    void items_from_several_threads_are_all_handled_in_each_threads_order() throws InterruptedException {
        int itemsPerThread = 50_000;
        CountDownLatch handled = new CountDownLatch(3 * itemsPerThread);
        int[] last = {-1, -1, -1};
        List<String> violations = new ArrayList<>();
        Stage<Object> stage = new Stage<>(worker, batch -> {
            for (Object item : batch) {
                int from = numberOf(item) % 3;
                int number = numberOf(item) / 3;
                if (number != last[from] + 1) {
                    violations.add(number + " of " + from + " after " + last[from]);
                }
                last[from] = number;
                handled.countDown();
            }
        });
        for (int t = 0; t < 3; t++) {
            int from = t;
            new Thread(() -> {
                        for (int i = 0; i < itemsPerThread; i++) {
                            stage.offer(new NumberedItem(3 * i + from));
                        }
                    })
                    .start();
        }
        handled.await();
        assertThat(violations).isEmpty();
        assertThat(last).containsOnly(itemsPerThread - 1);
    }

    @Test
    void item_queued_without_a_wake_up_is_handled_first_in_the_next_batch() throws InterruptedException {
        List<List<Object>> batches = new ArrayList<>();
        CountDownLatch handled = new CountDownLatch(1);
        Stage<Object> stage = new Stage<>(worker, batch -> {
            batches.add(List.copyOf(batch));
            handled.countDown();
        });
        stage.offerWithoutWakeUp("report");
        CountDownLatch idle = new CountDownLatch(1);
        worker.execute(idle::countDown);
        idle.await();
        assertThat(batches).isEmpty();

        stage.offer("message");
        handled.await();
        assertThat(batches).containsExactly(List.of("report", "message"));
    }

    @Test
    void handler_can_be_run_immediately_even_if_the_queue_is_empty() throws InterruptedException {
        List<List<Object>> batches = new ArrayList<>();
        Stage<Object> stage = new Stage<>(worker, batch -> batches.add(List.copyOf(batch)));
        stage.offerWithoutWakeUp("report");
        CountDownLatch done = new CountDownLatch(1);
        worker.execute(() -> {
            stage.runHandlerNow();
            stage.runHandlerNow();
            done.countDown();
        });
        done.await();
        assertThat(batches).containsExactly(List.of("report"), List.of());
    }
}
