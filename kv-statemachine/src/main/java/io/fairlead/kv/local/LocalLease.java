package io.fairlead.kv.local;

import io.fairlead.kv.KvCommand;
import io.fairlead.kv.KvResult;
import io.fairlead.kv.proto.LeaseGrantRequest;
import io.fairlead.kv.proto.LeaseRevokeRequest;
import io.fairlead.raft.spi.Worker;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A lease that this member renews, and that ends here before it can expire in the cluster.
 *
 * <p>The leader keeps a lease for its time to live (TTL), counted from when an acknowledged renewal was sent. This class
 * relies on 90% of that time. The rest is the margin for clock drift and for notifying the application. A renewal is
 * sent after 25% of the TTL, so the lease survives 65% of its TTL without a leader.
 *
 * <p><b>Threads:</b> any thread may call the public methods. The rest runs on the member's worker.
 */
public final class LocalLease {
    private static final Logger LOG = LoggerFactory.getLogger(LocalLease.class);

    /** Limits the TTL that the timers use, so that deadlines cannot overflow. */
    private static final long MAX_TIMER_NANOS = Long.MAX_VALUE / 4;

    private final Backend member;
    private final long id = ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE);
    private final long ttlNanos;
    private final LossNotice notice;
    private final Backend.Listener stopListener = new Backend.Listener() {
        // A backup may have this lease with the locks that it has since released, and without those that it holds.
        @Override
        public void onHistoryChanged() {
            if (granted.isDone()) {
                lose();
            }
        }

        @Override
        public void onStopped(RuntimeException cause) {
            LocalLease.this.onStopped(cause);
        }
    };
    private final CompletableFuture<LocalLease> granted = new CompletableFuture<>();
    private final CompletableFuture<Void> revokeAttempted = new CompletableFuture<>();
    private final Set<Runnable> endListeners = new LinkedHashSet<>();
    private Worker.Timer renewalTimer = () -> {};
    private Worker.Timer deadlineTimer = () -> {};
    private boolean isRevoking;
    private volatile boolean isStopped;

    /** Guarded by this, so that a lease that one thread has seen as expired is never extended. */
    private long deadlineNanos;

    private LocalLease(Backend member, long seconds) {
        this.member = member;
        ttlNanos = Math.min(MAX_TIMER_NANOS, TimeUnit.SECONDS.toNanos(seconds));
        notice = new LossNotice(member.urgentCallbacks());
    }

    /**
     * Grants a lease. The result completes on the worker.
     *
     * @param ttl rounded up to whole seconds
     */
    public static CompletableFuture<LocalLease> grant(Backend member, Duration ttl) {
        long seconds = Math.max(1, Math.min(ttl.toSeconds(), Long.MAX_VALUE - 1) + (ttl.toNanosPart() > 0 ? 1 : 0));
        LocalLease lease = new LocalLease(member, seconds);
        member.addListener(lease.stopListener);
        member.worker().execute(() -> lease.requestGrant(seconds));
        return lease.granted;
    }

    /** Returns the lease ID. */
    public long id() {
        return id;
    }

    /** Returns whether the lease can still be relied on. It reads the clock, so it is correct after a pause. */
    public synchronized boolean isValid() {
        return !notice.isSent() && deadlineNanos - now() > 0;
    }

    /** Returns a future for the application that completes when the lease is closed or may expire. */
    public CompletableFuture<Void> ended() {
        return isValid() ? notice.subscribe() : CompletableFuture.completedFuture(null);
    }

    /** Ends and revokes the lease for the application, without waiting. */
    public void close() {
        notice.sendFromApplication();
        member.worker().execute(() -> {
            var unused = revoke();
        });
    }

    /** Adds a listener for the loss or revocation of the lease. */
    void addEndListener(Runnable listener) {
        endListeners.add(listener);
    }

    void removeEndListener(Runnable listener) {
        endListeners.remove(listener);
    }

    private void requestGrant(long seconds) {
        long sent = now();
        LeaseGrantRequest request =
                LeaseGrantRequest.newBuilder().setID(id).setTTL(seconds).build();
        WorkerSteps.after(
                member,
                member.write(KvCommand.Kind.LEASE_GRANT, request),
                result -> onGrantResult(result, sent),
                this::failGrant);
    }

    private void onGrantResult(KvResult result, long sent) {
        long received = now();
        if (result.isError()) {
            failGrant(member.toException(result));
        } else if (received - sent < renewalIntervalNanos()) {
            start(sent);
        } else {
            // The grant has waited, for example for a leader, and may have used up the time that it guarantees.
            WorkerSteps.after(
                    member, member.renew(id), seconds -> start(seconds > 0 ? received : sent), this::failGrant);
        }
    }

    /** A grant that commits after its failure leaves a lease without keys, which expires. */
    private void failGrant(Throwable failure) {
        member.removeListener(stopListener);
        granted.completeExceptionally(failure);
    }

    private void start(long sent) {
        extendFrom(sent);
        granted.complete(this);
    }

    private synchronized void extendFrom(long sent) {
        deadlineNanos = sent + ttlNanos - marginNanos();
        deadlineTimer.cancel();
        deadlineTimer = scheduleAt(deadlineNanos, this::lose);
        renewalTimer = scheduleAt(sent + renewalIntervalNanos(), this::renew);
    }

    private void renew() {
        if (isValid()) {
            long sent = now();
            WorkerSteps.after(
                    member,
                    member.renew(id),
                    seconds -> {
                        if (seconds <= 0 || !extendIfValid(sent)) {
                            lose();
                        }
                    },
                    failure -> renewalTimer = member.worker().schedule(WorkerSteps.RETRY_NANOS, this::renew));
        }
    }

    private synchronized boolean extendIfValid(long sent) {
        boolean isValid = isValid();
        if (isValid) {
            extendFrom(sent);
        }
        return isValid;
    }

    /** Ends the lease because it has expired or is about to. */
    void lose() {
        if (notice.isSent()) {
            return;
        }
        end();
        // An immediate revocation could pass a lock on while its holder is still being notified.
        member.worker().schedule(marginNanos(), () -> {
            var unused = revoke();
        });
        // A log appender may block.
        member.callbacks()
                .execute(() -> LOG.warn("lease lost because it could not be renewed: lease={}", Long.toHexString(id)));
    }

    /** Ends the lease and repeats its revocation until that succeeds. The result completes after the first attempt. */
    CompletableFuture<Void> revoke() {
        if (!isRevoking) {
            isRevoking = true;
            end();
            requestRevocation();
        }
        return revokeAttempted;
    }

    private void requestRevocation() {
        if (!isStopped) {
            WorkerSteps.after(
                    member,
                    member.write(
                            KvCommand.Kind.LEASE_REVOKE,
                            LeaseRevokeRequest.newBuilder().setID(id).build()),
                    result -> onRevocationResult(
                            WorkerSteps.isCleanedUp(result) || member.isDenial(member.toException(result))),
                    failure -> onRevocationResult(false));
        }
    }

    private void onRevocationResult(boolean isRevoked) {
        if (isRevoked) {
            member.removeListener(stopListener);
        } else {
            member.worker().schedule(WorkerSteps.RETRY_NANOS, this::requestRevocation);
        }
        revokeAttempted.complete(null);
    }

    private void end() {
        var unused = notice.send();
        renewalTimer.cancel();
        deadlineTimer.cancel();
        List<Runnable> listeners = List.copyOf(endListeners);
        endListeners.clear();
        listeners.forEach(Runnable::run);
    }

    private void onStopped(RuntimeException cause) {
        isStopped = true;
        end();
        granted.completeExceptionally(cause);
        revokeAttempted.complete(null);
    }

    private Worker.Timer scheduleAt(long nanos, Runnable task) {
        return member.worker().schedule(Math.max(0, nanos - now()), task);
    }

    private long renewalIntervalNanos() {
        return ttlNanos / 4;
    }

    private long marginNanos() {
        return ttlNanos / 10;
    }

    private long now() {
        return member.clock().nanoTime();
    }
}
