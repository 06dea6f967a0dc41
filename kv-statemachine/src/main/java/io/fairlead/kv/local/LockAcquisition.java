package io.fairlead.kv.local;

import com.google.protobuf.ByteString;
import io.fairlead.raft.spi.Worker;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * One call that acquires a lock. It makes {@linkplain LockClaim claims} until one holds the lock, the timeout has
 * passed, or the caller completes the future itself.
 *
 * <p><b>Threads:</b> the member's worker, except for {@link #start}.
 */
final class LockAcquisition<T> implements Backend.Listener {
    /** How long the report of a timeout waits for the withdrawal, so that the caller's next request finds it done. */
    private static final long WITHDRAWAL_NANOS = 250_000_000;

    /** The least time that a request with a timeout has to find out whether the lock is free. */
    private static final long MIN_ATTEMPT_NANOS = 1_000_000_000;

    private final LocalLocks locks;
    private final Backend member;
    private final ByteString prefix;
    private final LockLeasing leasing;
    private final LocalLocks.Delivery<T> delivery;
    private final CompletableFuture<T> result = new CompletableFuture<>();
    private Worker.Timer timer = () -> {};
    private @Nullable LockClaim claim;
    private boolean isOverdue;
    private boolean hasWaited;
    private boolean hasRetried;
    private volatile boolean isDecided;

    LockAcquisition(LocalLocks locks, ByteString prefix, LockLeasing leasing, LocalLocks.Delivery<T> delivery) {
        this.locks = locks;
        this.prefix = prefix;
        this.leasing = leasing;
        this.delivery = delivery;
        member = locks.member();
    }

    CompletableFuture<T> start(long timeoutNanos) {
        member.addListener(this);
        member.worker().execute(() -> begin(timeoutNanos));
        var unused = result.whenComplete((value, failure) -> {
            if (!isDecided) {
                member.worker().execute(this::abandon);
            }
        });
        return result;
    }

    private void begin(long timeoutNanos) {
        if (isDecided) {
            return;
        }
        if (timeoutNanos <= 0) {
            isOverdue = true;
        } else if (timeoutNanos < Long.MAX_VALUE / 4) {
            timer = member.worker().schedule(timeoutNanos, () -> onDeadline(timeoutNanos));
        }
        locks.register(this);
        attempt();
    }

    private void attempt() {
        if (!isDecided) {
            WorkerSteps.after(member, leasing.lease(), this::onLease, this::onFailure);
        }
    }

    private void onLease(LocalLease lease) {
        LockClaim next = new LockClaim(locks, this, prefix, leasing, lease);
        if (isDecided) {
            next.withdraw();
        } else if (member.lockDelayNanos() > 0) {
            next.withdraw();
            member.worker().schedule(member.lockDelayNanos(), this::attempt);
            onWaiting();
        } else {
            claim = next;
            next.enqueue(!isOverdue);
        }
    }

    private void onDeadline(long timeoutNanos) {
        isOverdue = true;
        if (hasWaited || timeoutNanos >= MIN_ATTEMPT_NANOS) {
            timeOut();
        } else {
            timer = member.worker().schedule(MIN_ATTEMPT_NANOS - timeoutNanos, this::timeOut);
        }
    }

    /** Called when another request is known to be ahead. */
    void onWaiting() {
        hasWaited = true;
        if (isOverdue) {
            timeOut();
        }
    }

    /** A waiter outlasts any outage. A new request gets a second attempt, which is enough for a failover. */
    void onFailure(Throwable failure) {
        if (!member.isDenial(failure) && (hasWaited || !(hasRetried || isOverdue))) {
            retry();
        } else {
            fail(failure);
        }
    }

    /** Starts again at the end of the queue. */
    void retry() {
        if (isOverdue && hasRetried) {
            timeOut();
        } else if (!isDecided) {
            hasRetried = true;
            withdraw();
            member.worker().schedule(WorkerSteps.RETRY_NANOS, this::attempt);
        }
    }

    void onAcquired(LockClaim holder) {
        if (decide()) {
            delivery.executor().execute(() -> {
                if (!result.complete(delivery.toResult().apply(Optional.of(holder)))) {
                    member.worker().execute(holder::withdraw);
                }
            });
        }
    }

    void fail(Throwable failure) {
        if (decide()) {
            withdraw();
            delivery.executor().execute(() -> result.completeExceptionally(failure));
        }
    }

    /** Only a lock that is known to be busy gives an empty result. Otherwise all callers would skip their work silently. */
    private void timeOut() {
        if (!hasWaited || !member.isReady()) {
            fail(member.unavailable("cannot find out in time whether the lock is free"));
        } else if (decide()) {
            withdraw();
            CompletableFuture<Void> withdrawn = claimRemoved().copy();
            member.worker().schedule(WITHDRAWAL_NANOS, () -> withdrawn.complete(null));
            var unused = withdrawn.thenRunAsync(
                    () -> result.complete(delivery.toResult().apply(Optional.empty())), delivery.executor());
        }
    }

    private void abandon() {
        if (decide()) {
            withdraw();
        }
    }

    /** Returns true for the first caller, which determines the result. */
    private boolean decide() {
        if (isDecided) {
            return false;
        }
        isDecided = true;
        timer.cancel();
        var unused = claimRemoved().thenRun(() -> {
            member.removeListener(this);
            locks.unregister(this);
        });
        return true;
    }

    private void withdraw() {
        if (claim != null) {
            claim.withdraw();
        }
    }

    private CompletableFuture<Void> claimRemoved() {
        return claim == null ? CompletableFuture.completedFuture(null) : claim.removed();
    }

    /** Fails a waiter or notifies a holder. The result completes when the holder's callbacks have returned. */
    CompletableFuture<Void> beginClose(RuntimeException cause) {
        fail(cause);
        return claim == null ? CompletableFuture.completedFuture(null) : claim.notifyHolder();
    }

    @Override
    public void onStopped(RuntimeException cause) {
        var unused = beginClose(cause);
        claimRemoved().complete(null);
    }
}
