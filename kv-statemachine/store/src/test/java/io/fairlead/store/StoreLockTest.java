package io.fairlead.store;

import static io.fairlead.store.StoreCluster.HANG_GUARD;
import static io.fairlead.store.StoreCluster.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fairlead.store.StoreException.Reason;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests locks and singleton tasks on real members. {@code LocalLocksTest} covers their timing. */
class StoreLockTest {
    private static final Duration LONG_TTL = Duration.ofHours(1);

    private final BlockingQueue<FencedLock> runs = new LinkedBlockingQueue<>();
    private Path directory;

    @BeforeEach
    void setDirectory(@TempDir Path temporary) {
        directory = temporary;
    }

    @Test
    void lock_excludes_its_own_thread_but_not_other_names() {
        try (FairleadStore store = openAlone()) {
            FencedLock first = store.tryLock("a/b", Duration.ZERO).orElseThrow();
            assertThat(store.tryLock("a/b", Duration.ZERO)).isEmpty();
            assertThat(store.tryLock("a", Duration.ZERO)).isPresent();
            CompletableFuture<Void> lost = first.lost();

            first.close();

            assertThat(lost).isCompleted();
            FencedLock second = store.tryLock("a/b", Duration.ZERO).orElseThrow();
            assertThat(second.token()).isGreaterThan(first.token());
            first.close();
            assertThat(store.tryLock("a/b", Duration.ZERO)).isEmpty();
        }
    }

    @Test
    void interrupt_withdraws_the_request() {
        try (FairleadStore store = openAlone()) {
            FencedLock holder = store.lock("job");
            Thread.currentThread().interrupt();
            assertThatThrownBy(() -> store.lock("job"))
                    .isInstanceOfSatisfying(
                            StoreException.class, e -> assertThat(e.reason()).isEqualTo(Reason.INTERRUPTED));
            holder.close();

            assertThat(Thread.interrupted()).isTrue();
            assertThat(store.tryLock("job", HANG_GUARD)).isPresent();
        }
    }

    @Test
    void many_waiters_each_get_the_lock() {
        try (FairleadStore store = openAlone()) {
            FencedLock holder = store.lock("job");
            BlockingQueue<Long> tokens = new LinkedBlockingQueue<>();
            int count = Integer.getInteger("locks.waiters", 100);
            for (int i = 0; i < count; i++) {
                var unused = store.lockAsync("job").thenAccept(lock -> {
                    tokens.add(lock.token());
                    lock.close();
                });
            }
            holder.close();

            await(() -> tokens.size() == count);
            assertThat(List.copyOf(tokens)).isSorted().doesNotHaveDuplicates();
        }
    }

    @Test
    void singleton_runs_again_after_an_exception_and_can_close_its_store() {
        FairleadStore store = openAlone();
        SingletonTask task = store.runSingleton("job", lock -> {
            runs.add(lock);
            if (runs.size() == 1) {
                throw new IllegalStateException("expected by the test");
            }
            store.close();
        });

        await(task::hasEnded);

        assertThat(runs).hasSize(2).noneMatch(FencedLock::isHeld);
        assertThatThrownBy(() -> store.runSingleton("job", runs::add)).isInstanceOf(StoreException.class);
        assertThatThrownBy(() -> store.lock("job")).isInstanceOf(StoreException.class);
    }

    @Test
    void stopped_singleton_keeps_the_lock_until_its_body_ends() {
        try (FairleadStore store = openAlone()) {
            Semaphore mayEnd = new Semaphore(0);
            SingletonTask task = store.runSingleton("job", lock -> {
                try {
                    runUntilInterrupted(lock);
                } finally {
                    mayEnd.acquire();
                }
            });
            await(task::isRunning);

            task.stop();
            await(mayEnd::hasQueuedThreads);

            assertThat(store.tryLock("job", Duration.ZERO)).isEmpty();
            mayEnd.release();
            assertThat(store.tryLock("job", HANG_GUARD)).isPresent();
            await(task::hasEnded);
        }
    }

    @Test
    @Tag("extended")
    void closing_the_leader_notifies_its_holders_and_passes_their_locks_on() {
        try (StoreCluster cluster = StoreCluster.start(directory, 3, builder -> builder.leaseTtl(LONG_TTL))) {
            int leader = cluster.leader();
            FairleadStore closing = cluster.store(leader);
            FairleadStore other = cluster.store((leader + 1) % 3);
            SingletonTask task = closing.runSingleton("task", this::runUntilInterrupted);
            await(task::isRunning);
            CompletableFuture<Void> lost = closing.lock("job").lost();
            CompletableFuture<FencedLock> waiter = closing.lockAsync("job");
            CompletableFuture<Boolean> wasNotified =
                    other.lockAsync("job").thenApply(lock -> lost.isDone() && !task.isRunning());

            cluster.stop(leader);

            assertThat(wasNotified).succeedsWithin(HANG_GUARD).isEqualTo(true);
            await(waiter::isCompletedExceptionally);
        }
    }

    @Test
    @Tag("extended") // Waits for a lease to expire.
    void singleton_leaves_an_isolated_leader_while_the_common_pool_is_busy() {
        Semaphore poolMayEnd = new Semaphore(0);
        int poolSize = ForkJoinPool.getCommonPoolParallelism();
        for (int i = 0; i < poolSize; i++) {
            ForkJoinPool.commonPool().execute(() -> poolMayEnd.acquireUninterruptibly());
        }
        try (StoreCluster cluster = StoreCluster.start(directory, 3)) {
            int leader = cluster.leader();
            FairleadStore other = cluster.store((leader + 1) % 3);
            FencedLock survivor = other.lock("other");
            CompletableFuture<Void> leaseLost = cluster.store(leader).leaseLost();
            SingletonTask first = cluster.store(leader).runSingleton("job", this::runUntilInterrupted);
            await(first::isRunning);
            SingletonTask second = other.runSingleton("job", this::runUntilInterrupted);

            cluster.isolate(leader);
            await(second::isRunning);

            assertThat(first.isRunning()).isFalse();
            assertThat(leaseLost).isCompleted();
            assertThat(survivor.isHeld()).isTrue();
            cluster.heal();
            second.close();
            await(() -> runs.size() == 3);
            assertThat(runs.stream().map(FencedLock::token).toList()).isSorted();
        } finally {
            poolMayEnd.release(poolSize);
        }
    }

    private void runUntilInterrupted(FencedLock lock) throws InterruptedException {
        runs.add(lock);
        new CountDownLatch(1).await();
    }

    private FairleadStore openAlone() {
        return FairleadStore.builder(directory)
                .leaseTtl(LONG_TTL)
                .requestTimeout(HANG_GUARD)
                .open();
    }
}
