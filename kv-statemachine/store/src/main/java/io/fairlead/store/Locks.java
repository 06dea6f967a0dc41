package io.fairlead.store;

import com.google.protobuf.ByteString;
import io.fairlead.kv.local.LocalLocks;
import io.fairlead.kv.local.LocalMember;
import io.fairlead.kv.local.LockLeasing;
import io.fairlead.kv.local.MemberLease;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The locks, singleton tasks and lease of a store. <b>Threads:</b> any. */
final class Locks {
    /** How long closing waits for the callbacks of holders and the bodies of singleton tasks. */
    static final Duration STOP_TIMEOUT = Duration.ofSeconds(5);

    /** How long closing waits for the revocation. Without a quorum, the lease expires later. */
    private static final Duration REVOKE_TIMEOUT = Duration.ofSeconds(2);

    private static final ByteString GUARD_PREFIX = ByteString.copyFromUtf8("g");

    private final LocalMember member;
    private final Calls calls;
    private final LocalLocks locks;
    private final MemberLease lease;
    private final LockLeasing leasing;
    private final Set<SingletonTask> tasks = ConcurrentHashMap.newKeySet();

    /** Guarded by this, so that no task starts after the others were stopped. */
    private @Nullable RuntimeException stopCause;

    Locks(LocalMember member, Calls calls, Duration ttl) {
        this.member = member;
        this.calls = calls;
        locks = new LocalLocks(member);
        lease = new MemberLease(member, ttl);
        leasing = LockLeasing.shared(member, lease, GUARD_PREFIX);
        member.addListener(this::stopTasks);
    }

    CompletionStage<Long> memberLease() {
        return lease.id();
    }

    CompletableFuture<Void> leaseLost() {
        return lease.lost();
    }

    FencedLock lock(String name) {
        return tryLock(name, LocalLocks.NO_TIMEOUT).orElseThrow();
    }

    CompletableFuture<FencedLock> lockAsync(String name) {
        return acquire(prefixOf(name), LocalLocks.NO_TIMEOUT, member.callbacks(), Optional::orElseThrow);
    }

    Optional<FencedLock> tryLock(String name, Duration timeout) {
        CompletableFuture<Optional<FencedLock>> request = acquire(prefixOf(name), timeout, Runnable::run, lock -> lock);
        try {
            return calls.await(request, false);
        } catch (StoreException e) {
            // After an interrupt, the request is still waiting or has just succeeded.
            request.cancel(false);
            if (!request.isCompletedExceptionally()) {
                request.join().ifPresent(FencedLock::close);
            }
            throw e;
        }
    }

    CompletableFuture<Optional<FencedLock>> tryLockAsync(String name, Duration timeout) {
        return acquire(prefixOf(name), timeout, member.callbacks(), lock -> lock);
    }

    synchronized SingletonTask runSingleton(String name, SingletonTask.Body body) {
        Objects.requireNonNull(body, "body");
        ByteString prefix = prefixOf(name);
        if (stopCause != null) {
            throw stopCause;
        }
        SingletonTask task = new SingletonTask(
                name, body, () -> acquire(prefix, LocalLocks.NO_TIMEOUT, Runnable::run, Optional::orElseThrow));
        tasks.removeIf(SingletonTask::hasEnded);
        task.start();
        tasks.add(task);
        return task;
    }

    private <T> CompletableFuture<T> acquire(
            ByteString prefix, Duration timeout, Executor executor, Function<Optional<FencedLock>, T> toResult) {
        return locks.acquire(
                prefix,
                leasing,
                timeout,
                new LocalLocks.Delivery<>(
                        executor, holder -> toResult.apply(holder.map(claim -> new FencedLock(member, calls, claim)))));
    }

    private static ByteString prefixOf(String name) {
        return Names.prefix('l', name);
    }

    private synchronized void stopTasks(RuntimeException cause) {
        if (stopCause == null) {
            stopCause = cause;
            tasks.forEach(SingletonTask::stop);
        }
    }

    /**
     * Notifies the holders, waits for them, and then revokes the lease. If a singleton body is still running, the lease is
     * left to expire instead. The member must still be open.
     */
    void close(RuntimeException cause) {
        stopTasks(cause);
        long deadline = System.nanoTime() + STOP_TIMEOUT.toNanos();
        awaitAtMost(CompletableFuture.allOf(locks.beginClose(cause), lease.beginClose(cause)), STOP_TIMEOUT);
        tasks.forEach(task -> task.awaitEnd(deadline - System.nanoTime()));
        if (tasks.stream().noneMatch(SingletonTask::isRunning)) {
            awaitAtMost(lease.revoke(), REVOKE_TIMEOUT);
        }
    }

    /** Waits for the threads that only the stop of the member has woken up. */
    void awaitThreads() {
        tasks.stream().filter(task -> !task.isRunning()).forEach(task -> task.awaitEnd(STOP_TIMEOUT.toNanos()));
    }

    private static void awaitAtMost(CompletableFuture<Void> future, Duration timeout) {
        try {
            future.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException e) {
            // The store must close regardless.
        }
    }
}
