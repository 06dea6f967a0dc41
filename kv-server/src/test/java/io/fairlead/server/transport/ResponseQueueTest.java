package io.fairlead.server.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.DefaultEventLoop;
import io.netty.channel.EventLoop;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ResponseQueueTest {
    private final EventLoop loop = new DefaultEventLoop();
    private final ResponseQueue queue = new ResponseQueue(loop);
    private final List<Integer> written = new ArrayList<>();

    @AfterEach
    void stopLoop() {
        loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
    }

    @Test
    void responses_from_another_thread_are_written_in_order_on_the_event_loop() throws Exception {
        CountDownLatch busy = new CountDownLatch(1);
        loop.execute(() -> awaitLatch(busy));
        for (int i = 0; i < 100; i++) {
            queue.push(numberedResponse(i));
        }
        busy.countDown();

        loop.submit(() -> {}).get();
        queue.push(numberedResponse(100));
        loop.submit(() -> {}).get();

        assertThat(written).hasSize(101).isSorted();
    }

    @Test
    void response_from_the_event_loop_does_not_overtake_queued_responses() throws Exception {
        loop.submit(() -> {
                    Thread other = new Thread(() -> queue.push(numberedResponse(1)));
                    other.start();
                    joinThread(other);
                    queue.push(numberedResponse(2));
                })
                .get();
        loop.submit(() -> {}).get();

        assertThat(written).containsExactly(1, 2);
    }

    @Test
    void failed_response_write_does_not_affect_later_responses() throws Exception {
        CountDownLatch busy = new CountDownLatch(1);
        loop.execute(() -> awaitLatch(busy));
        queue.push(new ResponseQueue.Entry() {
            @Override
            void write() {
                throw new IllegalStateException("on purpose");
            }
        });
        queue.push(numberedResponse(2));
        busy.countDown();
        loop.submit(() -> {}).get();

        assertThat(written).containsExactly(2);
    }

    @Test
    void batched_responses_are_flushed_when_the_batch_ends_or_fills_or_another_thread_pushes() {
        WakeupBatch.wrap(() -> {
                    queue.push(numberedResponse(0));
                    assertThat(writtenResponseCount()).isZero();
                    Thread other = new Thread(() -> queue.push(numberedResponse(1)));
                    other.start();
                    joinThread(other);
                    assertThat(writtenResponseCount()).isEqualTo(2);
                    for (int i = 0; i < WakeupBatch.MAX_RESPONSES; i++) {
                        queue.push(numberedResponse(2 + i));
                    }
                    assertThat(writtenResponseCount()).isGreaterThan(WakeupBatch.MAX_RESPONSES);
                    queue.push(numberedResponse(Integer.MAX_VALUE));
                })
                .run();

        assertThat(writtenResponseCount()).isEqualTo(WakeupBatch.MAX_RESPONSES + 3);
        assertThat(written).isSorted();
    }

    private int writtenResponseCount() {
        return CompletableFuture.supplyAsync(written::size, loop).join();
    }

    private static void joinThread(Thread thread) {
        try {
            thread.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private ResponseQueue.Entry numberedResponse(int number) {
        return new ResponseQueue.Entry() {
            @Override
            void write() {
                assertThat(loop.inEventLoop()).isTrue();
                written.add(number);
            }
        };
    }

    private static void awaitLatch(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
