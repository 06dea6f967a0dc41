package io.fairlead.server.replica;

import com.google.protobuf.MessageLite;
import io.fairlead.kv.KvResult;
import io.fairlead.kv.KvStore;
import io.fairlead.kv.limit.DefaultLimit;
import io.fairlead.kv.limit.NamespaceGrowth;
import io.fairlead.kv.proto.AtomicWriteRequest;
import io.fairlead.kv.proto.LeaseGrantRequest;
import io.fairlead.kv.proto.PutRequest;
import io.fairlead.kv.proto.RangeRequest;
import io.fairlead.kv.proto.RangeResponse;
import io.fairlead.kv.proto.RequestOp;
import io.fairlead.kv.proto.TreeOp;
import io.fairlead.kv.proto.TreeRequest;
import io.fairlead.kv.proto.TxnRequest;
import io.fairlead.server.limits.IndexAllowance;
import io.fairlead.server.limits.IndexAllowance.Index;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Rejects writes that would take this member's indexes beyond their {@link IndexAllowance}, before they are proposed.
 * A write counts from its admission until the index contains it, so that a burst cannot exceed the allowance.
 *
 * <p><b>Threads:</b> any; the reservations are guarded by this object.
 */
final class IndexAdmission {
    /** An index does not learn of a revision that changed none of its keys, so a reservation also ends by time. */
    private static final long MAX_LAG_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** The leader's timer for a lease takes about 35 bytes, so the timers stay below a tenth of the heap. */
    private final long maxLeases;

    private final IndexAllowance allowance;
    private final KvStore store;
    private final LongSupplier nanoTime;
    private final Queue<Applied> applied = new ArrayDeque<>();
    private long reservedBytes;

    /** A put or a tree operation that concerns an index. */
    private record Change(Index index, MessageLite operation) {}

    /** A write that the store has, but the index may not have yet. */
    private record Applied(Index index, long revision, long deadlineNanos, long bytes) {}

    IndexAdmission(IndexAllowance allowance, KvStore store, long heapBytes, LongSupplier nanoTime) {
        this.maxLeases = heapBytes / 512;
        this.allowance = allowance;
        this.store = store;
        this.nanoTime = nanoTime;
    }

    /** Reserves memory for a request, whose result will be {@code proposed}, or throws a {@code LimitExceededException}. */
    void admit(MessageLite request, CompletionStage<KvResult> proposed) {
        if (request instanceof LeaseGrantRequest
                && store.limits().usage(DefaultLimit.CLUSTER).keys() >= maxLeases) {
            throw StoreLimits.LEASES_IN_HEAP.full(
                    maxLeases + " on this member; revoke leases, or raise the maximum heap (-Xmx)");
        }
        List<Change> changes = new ArrayList<>();
        collect(request, changes);
        if (changes.isEmpty()) {
            return;
        }
        long bytes = reserve(changes, WriteEffects.changesHealth(request));
        Index index = changes.get(0).index;
        var unused = proposed.whenComplete((result, failure) -> {
            boolean hasChanged = failure == null && !result.isError() && WriteEffects.mayHaveChanged(request, result);
            finish(index, hasChanged ? result.revision() : 0, bytes);
        });
    }

    /** Keeps one user from taking all the leases that fit into the heap, which other users' clients register with. */
    @SuppressWarnings("deprecation") // Deprecated only for applications.
    void checkLeaseShare(String user, MessageLite request) {
        if (user.isEmpty()) {
            return;
        }
        if (request instanceof LeaseGrantRequest
                || (request instanceof AtomicWriteRequest write
                        && write.getGrantsCount() > 0
                        && !write.getIgnoresQuota()
                        && !NamespaceGrowth.putsInstance(write))) {
            store.limits().leaseShareRefusal(user, maxLeases).ifPresent(RefusedException::throwIfError);
        }
    }

    /** Throws unless a request fits in addition to {@code plannedBytes}, and returns what it adds. Reserves nothing. */
    long checkRoom(MessageLite request, long plannedBytes) {
        List<Change> changes = new ArrayList<>();
        collect(request, changes);
        long bytes = changes.stream()
                .mapToLong(change -> Math.max(0, growth(change)))
                .sum();
        if (bytes > 0) {
            if (!tryReserve(plannedBytes + bytes, bytes <= IndexAllowance.SMALL_GROWTH_BYTES)) {
                throw allowance.full();
            }
            finish(changes.get(0).index, 0, plannedBytes + bytes);
        }
        return bytes;
    }

    /** Includes both branches of a transaction. The parser of requests limits their nesting. */
    private void collect(MessageLite request, List<Change> changes) {
        if (request instanceof PutRequest put) {
            for (Index index : allowance.indexes()) {
                if (put.getKey().startsWith(index.prefix()) && !put.getIgnoreValue()) {
                    changes.add(new Change(index, put));
                }
            }
        } else if (request instanceof AtomicWriteRequest write) {
            collect(write.getTxn(), changes);
        } else if (request instanceof TxnRequest txn) {
            txn.getSuccessList().forEach(op -> collect(op, changes));
            txn.getFailureList().forEach(op -> collect(op, changes));
        } else if (request instanceof RequestOp op && (op.hasRequestPut() || op.hasRequestTxn())) {
            collect(op.hasRequestPut() ? op.getRequestPut() : op.getRequestTxn(), changes);
        } else if (request instanceof TreeRequest tree) {
            tree.getWritesList().forEach(write -> write.getOpsList().forEach(op -> collect(op, changes)));
        } else if (request instanceof TreeOp op) {
            for (Index index : allowance.indexes()) {
                if (index.estimator().growth(op) > 0) {
                    changes.add(new Change(index, op));
                }
            }
        }
    }

    private long reserve(List<Change> changes, boolean changesHealth) {
        long bound = 0;
        boolean isAnyDropped = false;
        for (Change change : changes) {
            isAnyDropped |= change.index.isDropped();
            bound += change.operation instanceof PutRequest put
                    ? change.index.estimator().maxGrowth(put.getKey(), put.getValue())
                    : growth(change);
        }
        if (!isAnyDropped && tryReserve(bound, false)) {
            return bound;
        }
        long bytes = 0;
        boolean isSmall = true;
        for (Change change : changes) {
            long growth = Math.max(0, growth(change));
            bytes += growth;
            if (growth > IndexAllowance.SMALL_GROWTH_BYTES) {
                isSmall = false;
                if (change.index.isDropped() && !changesHealth) {
                    change.index.countRefusal();
                    throw change.index.unavailable();
                }
            }
        }
        if (bytes == 0 || tryReserve(bytes, isSmall || changesHealth)) {
            return bytes;
        }
        if (changesHealth && isSmall) {
            return 0; // Only long outputs of checks could fill the heap, and a status can be written without them.
        }
        throw allowance.full();
    }

    private long growth(Change change) {
        if (!(change.operation instanceof PutRequest put)) {
            return change.index.estimator().growth((TreeOp) change.operation);
        }
        if (change.index.isDropped()) {
            RangeResponse old = StoreOps.read(store, RangeRequest.newBuilder().setKey(put.getKey()));
            if (old.getKvsCount() > 0) {
                return (long) put.getValue().size() - old.getKvs(0).getValue().size();
            }
        }
        return change.index.estimator().growth(put.getKey(), put.getValue());
    }

    private synchronized boolean tryReserve(long bytes, boolean isSmall) {
        long now = nanoTime.getAsLong();
        for (Applied oldest = applied.peek();
                oldest != null && (oldest.revision <= oldest.index.revision() || now - oldest.deadlineNanos >= 0);
                oldest = applied.peek()) {
            reservedBytes -= applied.remove().bytes;
        }
        boolean fits = allowance.hasRoom(reservedBytes + bytes, isSmall);
        reservedBytes += fits ? bytes : 0;
        return fits;
    }

    private synchronized void finish(Index index, long revision, long bytes) {
        if (revision <= index.revision() || bytes == 0) {
            reservedBytes -= bytes;
        } else {
            applied.add(new Applied(index, revision, nanoTime.getAsLong() + MAX_LAG_NANOS, bytes));
        }
    }
}
