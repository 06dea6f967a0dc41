package io.fairlead.store;

import io.fairlead.kv.local.LocalLocks;
import io.fairlead.store.StoreException.Reason;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import java.util.function.Supplier;

/**
 * A distributed {@link Lock} that its thread can acquire again. All objects that one store returns for a name are the
 * same lock. It is fair, and has no conditions.
 *
 * <p>Unlike a local lock, it can be {@linkplain FencedLock lost}. The thread must then still unlock it as often as it
 * has locked it. Until it has, locking again fails with {@code EXPIRED}. Without a majority, the methods that acquire
 * the lock throw a {@link StoreException}, as those of {@link FairleadStore#lock} do.
 *
 * <p><b>Threads:</b> thread-safe.
 */
public final class ReentrantFencedLock implements Lock {
    private final Locks locks;
    private final String name;
    private final Map<Owner, Hold> holds;
    private final boolean throwsIfLost;

    /** A thread that has lost a lock keeps its hold while another one acquires it, so the thread is part of the key. */
    record Owner(String name, Thread thread) {}

    record Hold(FencedLock lock, long count) {}

    ReentrantFencedLock(Locks locks, String name, Map<Owner, Hold> holds, boolean throwsIfLost) {
        this.throwsIfLost = throwsIfLost;
        this.locks = locks;
        this.name = name;
        this.holds = holds;
    }

    /**
     * {@return the same lock, whose last {@link #unlock} throws an {@link IllegalMonitorStateException} if it was lost}
     * The thread can then lock it again.
     */
    public ReentrantFencedLock throwingIfLost() {
        return new ReentrantFencedLock(locks, name, holds, true);
    }

    @Override
    public void lock() {
        acquire(() -> locks.tryLockUninterruptibly(name, LocalLocks.NO_TIMEOUT));
    }

    @Override
    public void lockInterruptibly() throws InterruptedException {
        acquireInterruptibly(LocalLocks.NO_TIMEOUT);
    }

    @Override
    public boolean tryLock() {
        return acquire(() -> locks.tryLockUninterruptibly(name, Duration.ZERO));
    }

    @Override
    public boolean tryLock(long time, TimeUnit unit) throws InterruptedException {
        return acquireInterruptibly(Duration.ofNanos(unit.toNanos(time)));
    }

    @Override
    public void unlock() {
        Hold hold = requireHold();
        if (hold.count() > 1) {
            holds.put(owner(), new Hold(hold.lock(), hold.count() - 1));
        } else {
            holds.remove(owner());
            if (throwsIfLost) {
                hold.lock().closeOrThrow();
            } else {
                hold.lock().close();
            }
        }
    }

    @Override
    public Condition newCondition() {
        throw new UnsupportedOperationException("a distributed lock has no conditions: watch a map instead");
    }

    /**
     * {@return the {@linkplain FencedLock#token fencing token}, which stays the same when the thread locks again}
     *
     * @throws IllegalMonitorStateException if this thread has not acquired the lock
     */
    public long token() {
        return fencedLock().token();
    }

    /**
     * {@return the underlying lock, for {@link Transaction#ifHeld} and {@link FencedLock#lost}}
     *
     * @throws IllegalMonitorStateException if this thread has not acquired the lock
     */
    public FencedLock fencedLock() {
        return requireHold().lock();
    }

    /** {@return whether this thread has acquired the lock, and has not lost it} */
    public boolean isHeldByCurrentThread() {
        Hold hold = holds.get(owner());
        return hold != null && hold.lock().isHeld();
    }

    private boolean acquireInterruptibly(Duration timeout) throws InterruptedException {
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
        try {
            return acquire(() -> locks.tryLock(name, timeout));
        } catch (StoreException e) {
            if (e.reason() == Reason.INTERRUPTED && Thread.interrupted()) {
                throw new InterruptedException();
            }
            throw e;
        }
    }

    private boolean acquire(Supplier<Optional<FencedLock>> request) {
        Hold hold = holds.get(owner());
        if (hold != null && !hold.lock().isHeld()) {
            throw new StoreException(
                    Reason.EXPIRED,
                    "this thread has lost the lock \"" + name + "\": unlock it before locking it again");
        }
        Optional<Hold> next = hold == null
                ? request.get().map(lock -> new Hold(lock, 1))
                : Optional.of(new Hold(hold.lock(), hold.count() + 1));
        next.ifPresent(acquired -> holds.put(owner(), acquired));
        return next.isPresent();
    }

    private Hold requireHold() {
        Hold hold = holds.get(owner());
        if (hold == null) {
            throw new IllegalMonitorStateException("this thread has not acquired the lock \"" + name + "\"");
        }
        return hold;
    }

    private Owner owner() {
        return new Owner(name, Thread.currentThread());
    }
}
