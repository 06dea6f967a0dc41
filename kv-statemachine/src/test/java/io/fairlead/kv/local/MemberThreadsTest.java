package io.fairlead.kv.local;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests the worker and the callback executor of a local member. */
@Timeout(60)
class MemberThreadsTest {
    private final MemberThreads threads = new MemberThreads("threads-test-");
    private final CallbackExecutor callbacks = new CallbackExecutor(threads);
    private final MemberWorker worker = new MemberWorker(threads.factory("worker"));

    @AfterEach
    void stopAndExpectNoThread() {
        worker.close();
        callbacks.endWhenIdle();
        threads.join(Duration.ofSeconds(60));
        assertThat(Thread.getAllStackTraces().keySet())
                .noneMatch(thread -> thread.getName().startsWith("threads-test-"));
    }

    @Test
    void blocked_callbacks_do_not_starve_others() throws Exception {
        CompletableFuture<Boolean> released = new CompletableFuture<>();
        for (int i = 0; i < 20; i++) {
            callbacks.execute(released::join);
        }
        callbacks.execute(() -> released.complete(true));

        assertThat(released.get()).isTrue();
    }

    @Test
    void burst_of_callbacks_shares_threads() throws Exception {
        Set<Thread> used = ConcurrentHashMap.newKeySet();
        CountDownLatch done = new CountDownLatch(50_000);
        for (int i = 0; i < 50_000; i++) {
            callbacks.execute(() -> {
                used.add(Thread.currentThread());
                done.countDown();
            });
        }
        done.await();

        assertThat(used).hasSizeLessThan(100);
    }

    @Test
    void tasks_run_after_the_stop_but_timers_keep_no_thread() throws Exception {
        worker.schedule(TimeUnit.HOURS.toNanos(1), () -> {});
        stopAndExpectNoThread();
        worker.schedule(TimeUnit.HOURS.toNanos(1), () -> {});

        assertThat(CompletableFuture.supplyAsync(worker::isCurrent, worker::execute)
                        .get())
                .isTrue();
        assertThat(CompletableFuture.supplyAsync(worker::isCurrent, callbacks).get())
                .isFalse();
    }
}
