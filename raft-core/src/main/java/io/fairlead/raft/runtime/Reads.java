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
 * The loop's side of linearizable reads: all that arrive in one step share one question to the core; a question that the
 * core refuses or gives up is asked again, under a new number, until the reads' time is over.
 *
 * <p><b>Threads:</b> the loop. The applier answers, unless the answer is there and only handed on; the notifier refuses.
 *
 * <p><b>Memory:</b> the number of reads is bounded where they come in; batches are dropped at the next sweep after their
 * answer.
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
     * The reads of one life.
     *
     * @param firstReadId drawn anew for each life, so that a late answer to a read of a former life is not taken for the
     *     answer to one of this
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

    /** A read arrived in this step. */
    void add(ReadFuture read) {
        arrived.add(read);
    }

    /** A read that only waits until {@code index} is applied. */
    void addBounded(ReadFuture read, long index, long now) {
        List<ReadFuture> one = new ArrayList<>(1);
        one.add(read);
        ReadBatch batch = new ReadBatch(one, now + timeoutNanos, pendingReads);
        all.add(batch);
        release(batch, index);
    }

    /** All inputs of the step are in: asks once for all reads that arrived. */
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

    /** The core found the index. */
    void ready(long readId, long index) {
        List<ReadBatch> reads = asked.remove(readId);
        if (reads != null) {
            for (ReadBatch batch : reads) {
                release(batch, index);
            }
        }
    }

    private void release(ReadBatch batch, long index) {
        batch.readIndex = index;
        long applied = appliedIndex.getAsLong();
        if (batch.isRelayed && index <= applied) {
            batch.complete(applied);
        } else {
            applier.accept(new ApplierTask.Release(index, batch));
        }
    }

    /** The core cannot answer now. */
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

    /** Asks again for what was refused. */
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

    /** Ends those whose time is over; {@code inWords} says why the last refusal was one. */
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

    /** The group stops. */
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
