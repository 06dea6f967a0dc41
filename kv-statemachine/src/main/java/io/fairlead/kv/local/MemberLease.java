package io.fairlead.kv.local;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * The lease of the locks and entries that end with this member. It is granted on first use, and again after a loss.
 *
 * <p><b>Threads:</b> any. The stages complete on the member's worker, except for that of {@link #lost}.
 */
public final class MemberLease {
    private final Backend member;
    private final Duration ttl;

    // Guarded by this, so that a caller gets a valid lease without waiting for the worker.
    private @Nullable CompletableFuture<LocalLease> latest;
    private @Nullable RuntimeException closeCause;
    private LossNotice nextLoss;

    private final CompletableFuture<Void> revoked = new CompletableFuture<>();

    /** Creates the lease without granting it. */
    public MemberLease(Backend member, Duration ttl) {
        this.member = member;
        this.ttl = ttl;
        nextLoss = new LossNotice(member.urgentCallbacks());
        member.addListener(cause -> {
            var unused = beginClose(cause);
            revoked.complete(null);
        });
    }

    /** Returns the ID of the current lease. */
    public CompletionStage<Long> id() {
        return current().thenApply(LocalLease::id);
    }

    /** Returns a future for the application that completes at the next loss of a lease, or when the member stops. */
    public synchronized CompletableFuture<Void> lost() {
        return nextLoss.subscribe();
    }

    synchronized CompletableFuture<LocalLease> current() {
        if (closeCause != null) {
            return CompletableFuture.failedFuture(closeCause);
        }
        CompletableFuture<LocalLease> lease = latest;
        if (lease == null
                || (lease.isDone()
                        && (lease.isCompletedExceptionally() || !lease.join().isValid()))) {
            lease = LocalLease.grant(member, ttl);
            latest = lease;
            WorkerSteps.after(member, lease, this::reportLossOf, failure -> {});
        }
        return lease;
    }

    private void reportLossOf(LocalLease lease) {
        if (lease.isValid()) {
            lease.addEndListener(this::reportLoss);
        } else {
            reportLoss();
        }
    }

    private synchronized void reportLoss() {
        if (closeCause == null) {
            var unused = nextLoss.send();
            nextLoss = new LossNotice(member.urgentCallbacks());
        }
    }

    /**
     * Rejects further use with {@code cause} and notifies the application. The lease is still renewed.
     *
     * @return completes when the callbacks of the application have returned
     */
    public synchronized CompletableFuture<Void> beginClose(RuntimeException cause) {
        if (closeCause == null) {
            closeCause = cause;
        }
        return nextLoss.send();
    }

    /** Revokes the lease after {@link #beginClose}. The result completes normally after one attempt. */
    public synchronized CompletableFuture<Void> revoke() {
        if (latest == null || !latest.isDone()) {
            revoked.complete(null);
        }
        if (latest != null) {
            WorkerSteps.after(
                    member,
                    latest,
                    lease -> {
                        var unused = lease.revoke().thenRun(() -> revoked.complete(null));
                    },
                    failure -> revoked.complete(null));
        }
        return revoked;
    }
}
