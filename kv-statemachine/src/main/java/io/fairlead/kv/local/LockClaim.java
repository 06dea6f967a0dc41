package io.fairlead.kv.local;

import com.google.protobuf.ByteString;
import io.fairlead.kv.KvCommand;
import io.fairlead.kv.KvError;
import io.fairlead.kv.KvResult;
import io.fairlead.kv.proto.Compare;
import io.fairlead.kv.proto.RequestOp;
import io.fairlead.kv.proto.ResponseHeader;
import io.fairlead.kv.proto.TxnRequest;
import io.fairlead.kv.proto.TxnResponse;
import io.fairlead.raft.spi.Worker;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * One key in the queue of a lock, from its write to its removal. Callers outside this package get it when it holds the
 * lock.
 *
 * <p><b>Threads:</b> any thread may call the public methods. The rest runs on the member's worker.
 */
public final class LockClaim {
    /** A holder watches for a forced release only after this time, so that a short hold costs no watch. */
    private static final long UNWATCHED_NANOS = 500_000_000;

    private final LocalLocks locks;
    private final Backend member;
    private final LockAcquisition<?> request;
    private final ByteString prefix;
    private final LocalLease lease;
    private final LockLeasing.Ticket ticket;
    private final boolean ownsQueue;
    private final LossNotice notice;
    private final Runnable leaseListener = this::onLost;
    private final Position position = new Position();
    private final CompletableFuture<Void> removed = new CompletableFuture<>();
    private LockLeasing.Written written = LockLeasing.Written.NO;
    private Worker.Timer watchTimer = () -> {};
    private @Nullable Runnable remoteWatch;
    private boolean isWriting;
    private boolean isWithdrawn;

    // Constant once the claim holds the lock.
    private long createRevision;
    private long token;

    LockClaim(LocalLocks locks, LockAcquisition<?> request, ByteString prefix, LockLeasing leasing, LocalLease lease) {
        this.locks = locks;
        this.request = request;
        this.prefix = prefix;
        this.lease = lease;
        member = locks.member();
        ticket = leasing.newTicket(prefix, lease);
        ownsQueue = leasing.ownsQueues();
        notice = new LossNotice(member.urgentCallbacks());
    }

    /** Returns the fencing token: a revision at which this claim held the lock. */
    public long token() {
        return token;
    }

    /** Returns whether the lock is certainly still held. */
    public boolean isHeld() {
        return !notice.isSent() && lease.isValid();
    }

    /** Returns a future for the application that completes when the lock is released or may be lost. */
    public CompletableFuture<Void> lost() {
        return isHeld() ? notice.subscribe() : CompletableFuture.completedFuture(null);
    }

    /** Returns a comparison that is true until the cluster has released the lock. */
    public Compare heldCondition() {
        return LockKeys.createRevisionEquals(ticket.key(), createRevision);
    }

    /** Releases the lock for the application. The result completes normally, on the worker, after the first attempt. */
    public CompletionStage<Void> release() {
        notice.sendFromApplication();
        member.worker().execute(this::withdraw);
        return removed;
    }

    /** Returns whether the {@link #release} found that someone else had removed the key. */
    public boolean wasRemovedByOthers() {
        return ticket.wasMissing();
    }

    /** Writes the key. If the request does not wait, and can do without, it stays out of a queue that is not empty. */
    void enqueue(boolean waits) {
        if (!lease.isValid()) {
            onLost();
            return;
        }
        lease.addEndListener(leaseListener);
        RequestOp put = LockKeys.put(ticket.key(), ticket.value(), lease.id());
        TxnRequest.Builder append =
                TxnRequest.newBuilder().addCompare(LockKeys.isEmpty(prefix)).addSuccess(put);
        if (waits || !ownsQueue) {
            append.addFailure(put);
        }
        List<Compare> guards = ticket.guards();
        TxnRequest guarded = guards.isEmpty()
                ? append.build()
                : TxnRequest.newBuilder()
                        .addAllCompare(guards)
                        .addSuccess(RequestOp.newBuilder().setRequestTxn(append))
                        .build();
        isWriting = true;
        WorkerSteps.after(
                member,
                member.write(KvCommand.Kind.TXN, guarded),
                result -> onWriteResult(result, !guards.isEmpty()),
                failure -> {
                    if (endWrite(LockLeasing.Written.UNKNOWN)) {
                        request.onFailure(failure);
                    }
                });
    }

    private void onWriteResult(KvResult result, boolean hasGuards) {
        if (result.isError()) {
            if (result.error() == KvError.LEASE_NOT_FOUND) {
                lease.lose();
            }
            if (endWrite(LockLeasing.Written.NO)) {
                request.fail(member.toException(result));
            }
            return;
        }
        TxnResponse guarded = result.toMessage(ResponseHeader.getDefaultInstance(), TxnResponse.parser());
        if (hasGuards && !guarded.getSucceeded()) {
            if (endWrite(LockLeasing.Written.NO)) {
                request.retry();
            }
            return;
        }
        TxnResponse append = hasGuards ? guarded.getResponses(0).getResponseTxn() : guarded;
        if (append.getResponsesCount() == 0) {
            if (endWrite(LockLeasing.Written.NO)) {
                request.onWaiting();
            }
        } else if (endWrite(LockLeasing.Written.YES)) {
            onQueued(result.revision(), append.getSucceeded());
        }
    }

    /** Records the outcome of the write, and returns whether the claim is still wanted. */
    private boolean endWrite(LockLeasing.Written outcome) {
        isWriting = false;
        written = outcome;
        if (isWithdrawn) {
            removeKey();
        }
        return !isWithdrawn;
    }

    private void onQueued(long revision, boolean wasEmpty) {
        createRevision = revision;

        if (wasEmpty) {
            position.onFirst(revision);
        } else if (ownsQueue) {
            position.onWaiting();
        }
        if (isWithdrawn) {
            return;
        }
        if (wasEmpty && ownsQueue) {
            watchTimer = member.worker().schedule(UNWATCHED_NANOS, this::observe);
        } else {
            observe();
        }
    }

    private void observe() {
        if (!isWithdrawn) {
            remoteWatch = member.watchLock(ticket.key(), createRevision, position, this::observe);
            if (remoteWatch == null) {
                locks.viewOf(prefix).add(ticket.key(), createRevision, position);
            }
        }
    }

    private void onLost() {
        if (!isWithdrawn) {
            withdraw();
            request.retry();
        }
    }

    /** Leaves the queue. A write that is in flight must end first, because its outcome decides what to remove. */
    void withdraw() {
        if (isWithdrawn) {
            return;
        }
        isWithdrawn = true;
        var unused = notice.send();
        watchTimer.cancel();
        lease.removeEndListener(leaseListener);
        locks.stopObserving(prefix, ticket.key(), createRevision, position);
        if (remoteWatch != null) {
            remoteWatch.run();
        }
        if (!isWriting) {
            removeKey();
        }
    }

    private void removeKey() {
        var unused = ticket.remove(written).thenRun(() -> removed.complete(null));
    }

    /** Returns the future that completes after the first attempt to remove the key, or when the member stops. */
    CompletableFuture<Void> removed() {
        return removed;
    }

    /** Notifies the holder without releasing the lock. The result completes when its callbacks have returned. */
    public CompletableFuture<Void> notifyHolder() {
        return notice.send();
    }

    private final class Position implements LockPositions.Observer {
        @Override
        public void onFirst(long revision) {
            if (!lease.isValid()) {
                onLost();
            } else if (token == 0 && !isWithdrawn) {
                token = revision;
                request.onAcquired(LockClaim.this);
            }
        }

        @Override
        public void onWaiting() {
            request.onWaiting();
        }

        @Override
        public void onDeleted() {
            onLost();
        }
    }
}
