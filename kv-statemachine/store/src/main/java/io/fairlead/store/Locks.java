package io.fairlead.store;

import com.google.protobuf.ByteString;
import io.fairlead.kv.local.KeyLayout;
import io.fairlead.kv.local.LocalLocks;
import io.fairlead.kv.local.LockLeasing;
import io.fairlead.kv.local.MemberLease;
import java.time.Duration;
import java.util.Map;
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

    private final StoreBackend member;
    private final Calls calls;
    private final Duration ttl;
    private final String instance;
    private final Map<ReentrantFencedLock.Owner, ReentrantFencedLock.Hold> reentrantHolds = new ConcurrentHashMap<>();
    private final Set<SingletonTask> tasks = ConcurrentHashMap.newKeySet();
    private volatile Session session;

    /** Guarded by this, so that no task starts after the others were stopped. */
    private @Nullable RuntimeException stopCause;

    /** The parts that cannot be used again after a release. */
    private record Session(LocalLocks locks, MemberLease lease, LockLeasing leasing) {
        static Session open(StoreBackend member, Duration ttl, String instance) {
            MemberLease lease = new MemberLease(member, ttl);
            return new Session(
                    new LocalLocks(member),
                    lease,
                    LockLeasing.shared(member, lease, member.layout.guardPrefix(), instance));
        }

        CompletableFuture<Void> notifyHolders(RuntimeException cause) {
            return CompletableFuture.allOf(locks.beginClose(cause), lease.beginClose(cause));
        }
    }

    Locks(StoreBackend member, Calls calls, Duration ttl, String instance) {
        this.member = member;
        this.calls = calls;
        this.ttl = ttl;
        this.instance = instance;
        session = Session.open(member, ttl, instance);
        member.addListener(this::stopTasks);
    }

    CompletionStage<Long> memberLease() {
        return session.lease().id();
    }

    CompletableFuture<Void> leaseLost() {
        return session.lease().lost();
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

    Optional<FencedLock> tryLockUninterruptibly(String name, Duration timeout) {
        CompletableFuture<Optional<FencedLock>> request = acquire(prefixOf(name), timeout, Runnable::run, lock -> lock);
        request.handle((lock, failure) -> true).join();
        return calls.await(request, false); // A completed future ignores the interrupt flag.
    }

    ReentrantFencedLock reentrant(String name) {
        var unused = prefixOf(name);
        return new ReentrantFencedLock(this, name, reentrantHolds, false);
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
        Session current = session;
        return current.locks()
                .acquire(
                        prefix,
                        current.leasing(),
                        timeout,
                        new LocalLocks.Delivery<>(
                                executor,
                                holder -> toResult.apply(holder.map(claim -> new FencedLock(member, calls, claim)))));
    }

    private ByteString prefixOf(String name) {
        return member.layout.prefixOf(KeyLayout.Kind.LOCK, name);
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
        awaitAtMost(session.notifyHolders(cause), STOP_TIMEOUT);
        tasks.forEach(task -> task.awaitEnd(deadline - System.nanoTime()));
        if (tasks.stream().noneMatch(SingletonTask::isRunning)) {
            awaitAtMost(session.lease().revoke(), REVOKE_TIMEOUT);
        }
    }

    /** Works like {@link #close}, but keeps the singleton tasks for a {@link #resume}. */
    void suspend(RuntimeException cause) {
        Session ending = session;
        long deadline = System.nanoTime() + STOP_TIMEOUT.toNanos();
        awaitAtMost(ending.notifyHolders(cause), STOP_TIMEOUT);
        CompletableFuture<Void> idle = CompletableFuture.allOf(
                tasks.stream().map(SingletonTask::runEnded).toArray(CompletableFuture<?>[]::new));
        awaitAtMost(
                idle.thenCompose(ended -> ending.lease().revoke()),
                REVOKE_TIMEOUT.plusNanos(deadline - System.nanoTime()));
    }

    /** Accepts requests again, with a new lease. */
    synchronized void resume() {
        if (stopCause == null) {
            session = Session.open(member, ttl, instance);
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
