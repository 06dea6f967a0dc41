package io.fairlead.raft.runtime;

import io.fairlead.raft.NotAcceptedException;
import io.fairlead.raft.RaftException;
import io.fairlead.raft.core.RaftServer;
import io.fairlead.raft.message.Refusal;
import io.fairlead.raft.spi.Worker;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * Tracks linearizable reads. All reads that arrive in one step share one ReadIndex request (dissertation §6.4). A
 * rejected request is retried with a new ID until the reads time out.
 *
 * <p><b>Threads:</b> the loop. The applier completes reads, except that the loop completes those that use an executor
 * and need not wait. The notifier reports failures.
 *
 * <p><b>Memory:</b> {@link Group} limits the number of reads. Completed batches are dropped at the next timeout check.
 */
final class ReadTracker {
    private final long groupId;
    private final long timeoutNanos;
    private final AtomicInteger pendingReads;
    private final Consumer<ApplierTask> applier;
    private final LongSupplier appliedIndex;
    private final Worker notifier;
    private List<ReadFuture> arrived = new ArrayList<>();
    private final List<ReadBatch> batches = new ArrayList<>();
    private final TreeMap<Long, List<ReadBatch>> inFlight = new TreeMap<>();
    private List<ReadBatch> retryQueue = new ArrayList<>();
    private Refusal lastRefusal = Refusal.NOT_LEADER;
    private long lastReadId;

    /**
     * Creates the read tracker of a group.
     *
     * @param firstReadId a random number, so that a late response from before a restart cannot give a stale read index
     *     to a new read
     */
    ReadTracker(
            long groupId,
            long timeoutNanos,
            AtomicInteger pendingReads,
            Consumer<ApplierTask> applier,
            LongSupplier appliedIndex,
            Worker notifier,
            long firstReadId) {
        this.groupId = groupId;
        this.timeoutNanos = timeoutNanos;
        this.pendingReads = pendingReads;
        this.applier = applier;
        this.appliedIndex = appliedIndex;
        this.notifier = notifier;
        this.lastReadId = firstReadId;
    }

    /** Adds a read to the batch of the current step. */
    void add(ReadFuture read) {
        arrived.add(read);
    }

    /** Adds a bounded-staleness read, which waits until {@code index} is applied and does not contact the leader. */
    void addBoundedStalenessRead(ReadFuture read, long index, long now) {
        List<ReadFuture> singleRead = new ArrayList<>(1);
        singleRead.add(read);
        ReadBatch batch = new ReadBatch(singleRead, now + timeoutNanos, pendingReads);
        batches.add(batch);
        completeWhenApplied(batch, index);
    }

    /**
     * Requests one read index for all reads of this step. Reads never join an earlier request, because its index could
     * miss a write that completed before they began (dissertation §6.4).
     */
    void requestReadIndex(RaftServer server, long now) {
        if (arrived.isEmpty()) {
            return;
        }
        ReadBatch batch = new ReadBatch(arrived, now + timeoutNanos, pendingReads);
        arrived = new ArrayList<>();
        batches.add(batch);
        if (server.leader() == 0 && server.isRemoved()) {
            failBatch(
                    batch,
                    new NotAcceptedException(
                            Refusal.REMOVED, 0, "group " + groupId + ": " + RefusalMessages.describe(Refusal.REMOVED)));
        } else if (server.leader() == 0) {
            lastRefusal = Refusal.NOT_LEADER;
            retryQueue.add(batch);
        } else {
            requestReadIndex(List.of(batch), server, now);
        }
    }

    private void requestReadIndex(List<ReadBatch> reads, RaftServer server, long now) {
        long readId = ++lastReadId;
        inFlight.put(readId, reads);
        server.requestReadIndex(readId, now);
    }

    /** Handles a confirmed read index: its reads complete as soon as that index is applied. */
    void onReadIndex(long readId, long index) {
        List<ReadBatch> reads = inFlight.remove(readId);
        if (reads != null) {
            for (ReadBatch batch : reads) {
                completeWhenApplied(batch, index);
            }
        }
    }

    /**
     * Completes the reads once this member has applied {@code index}. Knowing that the index is committed is not
     * enough: a lagging state machine would return stale data (dissertation §6.4, step 4).
     */
    private void completeWhenApplied(ReadBatch batch, long index) {
        batch.readIndex = index;
        long applied = appliedIndex.getAsLong();
        if (batch.usesExecutor && index <= applied) {
            batch.complete(applied);
        } else {
            applier.accept(new ApplierTask.ReleaseReads(index, batch));
        }
    }

    /** Queues the reads of a rejected ReadIndex request for a retry. */
    void onRejected(long readId, Refusal refusal) {
        List<ReadBatch> reads = inFlight.remove(readId);
        if (reads != null) {
            lastRefusal = refusal;
            retryQueue.addAll(reads);
        }
    }

    boolean hasQueuedRetries() {
        return !retryQueue.isEmpty();
    }

    boolean isEmpty() {
        return batches.isEmpty();
    }

    /** Requests a new read index for the reads that are queued for a retry, if a leader is known. */
    void retryQueuedReads(RaftServer server, long now) {
        if (server.leader() != 0) {
            retryQueue.removeIf(ReadBatch::isDone);
            if (!retryQueue.isEmpty()) {
                List<ReadBatch> retries = retryQueue;
                retryQueue = new ArrayList<>();
                requestReadIndex(retries, server, now);
            }
        }
    }

    /** Fails the reads that have timed out, and drops completed batches. */
    void expireReads(long leader, long now, Function<Refusal, String> describeRefusal) {
        for (ReadBatch batch : batches) {
            if (batch.deadlineNanos - now <= 0 && !batch.isDone()) {
                failBatch(
                        batch,
                        new NotAcceptedException(
                                lastRefusal,
                                leader,
                                "group " + groupId + " could not serve the read in time: "
                                        + describeTimeoutCause(batch, describeRefusal)));
            }
        }
        Predicate<ReadBatch> hasEnded = batch -> batch.isDone() || batch.deadlineNanos - now <= 0;
        batches.removeIf(hasEnded);
        retryQueue.removeIf(hasEnded);
    }

    private String describeTimeoutCause(ReadBatch batch, Function<Refusal, String> describeRefusal) {
        if (batch.readIndex < 0) {
            return describeRefusal.apply(lastRefusal);
        }
        long applied = appliedIndex.getAsLong();
        return applied < batch.readIndex
                ? "it needs entry " + batch.readIndex + ", but this member has applied only entry " + applied
                        + "; the member is catching up, or its apply thread is slow or blocked"
                : "the apply thread is slow or blocked";
    }

    /** Fails all pending reads because the group is stopping. */
    void failAll(RaftException failure) {
        if (!arrived.isEmpty()) {
            batches.add(new ReadBatch(arrived, 0, pendingReads));
            arrived = new ArrayList<>();
        }
        batches.forEach(batch -> failBatch(batch, failure));
        batches.clear();
        inFlight.clear();
        retryQueue.clear();
    }

    private void failBatch(ReadBatch batch, RaftException failure) {
        notifier.execute(() -> batch.fail(failure));
    }
}
