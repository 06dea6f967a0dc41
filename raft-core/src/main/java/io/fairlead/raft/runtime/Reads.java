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
 * Tracks linearizable reads. All reads that arrive in one step share one ReadIndex request (D§6.4). A rejected request
 * is retried with a new ID until the reads time out.
 *
 * <p><b>Threads:</b> the loop. The applier completes reads, except that the loop completes those that use an executor
 * and need not wait. The notifier reports failures.
 *
 * <p><b>Memory:</b> {@link Group} limits the number of reads. Completed batches are dropped at the next timeout check.
 */
final class Reads {
    private final long groupId;
    private final long timeoutNanos;
    private final AtomicInteger pendingReads;
    private final Consumer<ApplierTask> applier;
    private final LongSupplier appliedIndex;
    private final Worker notifier;
    private List<ReadFuture> arrived = new ArrayList<>();
    private final List<ReadBatch> all = new ArrayList<>();
    private final TreeMap<Long, List<ReadBatch>> asked = new TreeMap<>();
    private List<ReadBatch> held = new ArrayList<>();
    private Refusal lastRefusal = Refusal.NOT_LEADER;
    private long lastReadId;

    /**
     * Creates the read tracker of a group.
     *
     * @param firstReadId a random number, so that a late response from before a restart cannot give a stale read index
     *     to a new read
     */
    Reads(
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
    void addBounded(ReadFuture read, long index, long now) {
        List<ReadFuture> one = new ArrayList<>(1);
        one.add(read);
        ReadBatch batch = new ReadBatch(one, now + timeoutNanos, pendingReads);
        all.add(batch);
        release(batch, index);
    }

    /**
     * Requests one read index for all reads of this step. Reads never join an earlier request, because its index could
     * miss a write that completed before they began (D§6.4).
     */
    void ask(RaftServer server, long now) {
        if (arrived.isEmpty()) {
            return;
        }
        ReadBatch batch = new ReadBatch(arrived, now + timeoutNanos, pendingReads);
        arrived = new ArrayList<>();
        all.add(batch);
        if (server.leader() == 0 && server.isRemoved()) {
            fail(
                    batch,
                    new NotAcceptedException(
                            Refusal.REMOVED, 0, "group " + groupId + ": " + Refusals.inWords(Refusal.REMOVED)));
        } else if (server.leader() == 0) {
            lastRefusal = Refusal.NOT_LEADER;
            held.add(batch);
        } else {
            ask(List.of(batch), server, now);
        }
    }

    private void ask(List<ReadBatch> reads, RaftServer server, long now) {
        long readId = ++lastReadId;
        asked.put(readId, reads);
        server.readIndex(readId, now);
    }

    /** Handles a confirmed read index: its reads complete as soon as that index is applied. */
    void ready(long readId, long index) {
        List<ReadBatch> reads = asked.remove(readId);
        if (reads != null) {
            for (ReadBatch batch : reads) {
                release(batch, index);
            }
        }
    }

    /**
     * Completes the reads once this member has applied {@code index}. Knowing that the index is committed is not
     * enough: a lagging state machine would return stale data (D§6.4, step 4).
     */
    private void release(ReadBatch batch, long index) {
        batch.readIndex = index;
        long applied = appliedIndex.getAsLong();
        if (batch.isRelayed && index <= applied) {
            batch.complete(applied);
        } else {
            applier.accept(new ApplierTask.Release(index, batch));
        }
    }

    /** Queues the reads of a rejected ReadIndex request for a retry. */
    void refused(long readId, Refusal refusal) {
        List<ReadBatch> reads = asked.remove(readId);
        if (reads != null) {
            lastRefusal = refusal;
            held.addAll(reads);
        }
    }

    boolean hasHeld() {
        return !held.isEmpty();
    }

    boolean isEmpty() {
        return all.isEmpty();
    }

    /** Requests a new read index for the reads that are queued for a retry, if a leader is known. */
    void retry(RaftServer server, long now) {
        if (server.leader() != 0) {
            held.removeIf(ReadBatch::isAnswered);
            if (!held.isEmpty()) {
                List<ReadBatch> again = held;
                held = new ArrayList<>();
                ask(again, server, now);
            }
        }
    }

    /** Fails the reads that have timed out, and drops completed batches. */
    void expire(long leader, long now, Function<Refusal, String> inWords) {
        for (ReadBatch batch : all) {
            if (batch.deadlineNanos - now <= 0 && !batch.isAnswered()) {
                fail(
                        batch,
                        new NotAcceptedException(
                                lastRefusal,
                                leader,
                                "group " + groupId + " could not serve the read in time: "
                                        + describeDelay(batch, inWords)));
            }
        }
        Predicate<ReadBatch> hasEnded = batch -> batch.isAnswered() || batch.deadlineNanos - now <= 0;
        all.removeIf(hasEnded);
        held.removeIf(hasEnded);
    }

    private String describeDelay(ReadBatch batch, Function<Refusal, String> inWords) {
        if (batch.readIndex < 0) {
            return inWords.apply(lastRefusal);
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
            all.add(new ReadBatch(arrived, 0, pendingReads));
            arrived = new ArrayList<>();
        }
        all.forEach(batch -> fail(batch, failure));
        all.clear();
        asked.clear();
        held.clear();
    }

    private void fail(ReadBatch batch, RaftException failure) {
        notifier.execute(() -> batch.fail(failure));
    }
}
