package io.fairlead.server.replica;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The write throttle: queues write bursts before they are proposed, so that other clients' writes can overtake them,
 * which is impossible in the log. A connection with few writes in flight is never delayed. Connections with many share
 * one {@link AdaptiveWriteWindow} in round-robin order, and each keeps the order of its own writes.
 *
 * <p><b>Threads:</b> any; the queues are guarded by this object, whose lock only throttled writes take.
 */
public final class FloodGate {
    /** A connection with more outstanding writes than this is throttled. */
    static final int BURST_THRESHOLD = 16;

    static final int MAX_WAITING = StoreLimits.THROTTLED_WRITES.maxInt();

    private final LongSupplier nanoTime;
    private final AdaptiveWriteWindow window;
    private final Queue<Lane> readyLanes = new ArrayDeque<>();
    private int waiting;
    private int inFlight;
    private boolean isReleasing;
    private boolean releasesAll;

    /** The throttling state of one connection. */
    public static final class Lane {
        private final AtomicInteger outstanding = new AtomicInteger();
        private final AtomicInteger notProposed = new AtomicInteger();
        private final Queue<Ticket> waiting = new ArrayDeque<>(0);

        /** Creates a lane without writes. */
        public Lane() {}
    }

    /** One write, from its arrival at the throttle to its response. */
    static final class Ticket {
        private final Lane lane;
        private final Runnable propose;
        private boolean isThrottled;
        private long proposedNanos;

        /** Set before {@link #enter}, for a write that must not be refused. */
        boolean joinsFullQueue;

        Ticket(Lane lane, Runnable propose) {
            this.lane = lane;
            this.propose = propose;
        }
    }

    FloodGate(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        this.window = new AdaptiveWriteWindow(nanoTime.getAsLong());
    }

    /** Proposes a write now or queues it. Returns false, and never proposes it, if the queue is full. */
    boolean enter(Ticket ticket) {
        Lane lane = ticket.lane;
        if (lane.outstanding.incrementAndGet() <= BURST_THRESHOLD && lane.notProposed.get() == 0) {
            ticket.propose.run();
            return true;
        }
        synchronized (this) {
            if (waiting >= MAX_WAITING && !ticket.joinsFullQueue) {
                StoreLimits.THROTTLED_WRITES.count();
                lane.outstanding.decrementAndGet();
                return false;
            }
            ticket.isThrottled = true;
            waiting++;
            lane.notProposed.incrementAndGet();
            if (lane.waiting.isEmpty()) {
                readyLanes.add(lane);
            }
            lane.waiting.add(ticket);
        }
        release();
        return true;
    }

    /**
     * Notes a linearizable read. It waits for committed entries to be applied, so bursts are limited for it as for a
     * write.
     */
    void onRead(@Nullable Lane lane) {
        if (lane == null || lane.outstanding.get() == 0) {
            window.noteReader();
        }
    }

    /** A write was applied, at an index of the log. */
    void onApplied(Ticket ticket, long index) {
        ticket.lane.outstanding.decrementAndGet();
        if (ticket.isThrottled) {
            synchronized (this) {
                inFlight--;
                window.onApplied(index, ticket.proposedNanos, nanoTime.getAsLong());
            }
            release();
        }
    }

    /**
     * Called when a write has failed.
     *
     * @param isClusterFailure if true, all queued writes are released; one window at a time, the last would fail only
     *     after many timeouts
     */
    void onFailed(Ticket ticket, boolean isClusterFailure) {
        ticket.lane.outstanding.decrementAndGet();
        if (ticket.isThrottled) {
            synchronized (this) {
                inFlight--;
                releasesAll |= isClusterFailure && waiting > 0;
            }
            release();
        }
    }

    /**
     * Proposes queued writes. One thread does so at a time, to keep each connection's order, and outside the lock,
     * because a proposal may complete immediately.
     */
    private void release() {
        for (List<Ticket> batch = takeBatch(false); !batch.isEmpty(); batch = takeBatch(true)) {
            for (Ticket ticket : batch) {
                ticket.propose.run();
                ticket.lane.notProposed.decrementAndGet();
            }
        }
    }

    private synchronized List<Ticket> takeBatch(boolean isReleaser) {
        if (isReleasing && !isReleaser) {
            return List.of();
        }
        int capacity = releasesAll ? waiting : window.size() - inFlight;
        releasesAll = false;
        // Half a window at once, so that it shares a sync.
        isReleasing = waiting > 0 && capacity >= Math.min(waiting, window.size() / 2);
        if (!isReleasing) {
            return List.of();
        }
        long now = nanoTime.getAsLong();
        List<Ticket> batch = new ArrayList<>(Math.min(capacity, waiting));
        while (batch.size() < capacity && !readyLanes.isEmpty()) {
            Lane lane = readyLanes.remove();
            Ticket next = lane.waiting.remove();
            next.proposedNanos = now;
            batch.add(next);
            if (!lane.waiting.isEmpty()) {
                readyLanes.add(lane);
            }
        }
        waiting -= batch.size();
        inFlight += batch.size();
        return batch;
    }
}
