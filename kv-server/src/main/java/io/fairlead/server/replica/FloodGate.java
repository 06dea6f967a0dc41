package io.fairlead.server.replica;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps floods of writes in front of the log, where others can pass them: nothing overtakes what has been proposed. A connection
 * with a few writes under way is never held. Those with many take turns in one {@link FloodWindow}, each in its own order.
 *
 * <p><b>Threads:</b> any; what waits is guarded by this, which nobody touches who does not flood.
 */
public final class FloodGate {
    /** A connection with more unanswered writes floods. */
    static final int FEW = 16;

    static final int MAX_WAITING = 8192;

    private final LongSupplier nanoTime;
    private final FloodWindow window;
    private final Queue<Lane> turns = new ArrayDeque<>();
    private int waiting;
    private int underWay;
    private boolean isReleasing;
    private boolean releasesAll;

    /** The writes of one connection. */
    public static final class Lane {
        private final AtomicInteger unanswered = new AtomicInteger();
        private final AtomicInteger notProposed = new AtomicInteger();
        private final Queue<Ticket> waiting = new ArrayDeque<>(0);

        /** One without writes. */
        public Lane() {}
    }

    /** One write, from the gate to its answer. */
    static final class Ticket {
        private final Lane lane;
        private final Runnable propose;
        private boolean isOfFlood;
        private long proposedNanos;

        Ticket(Lane lane, Runnable propose) {
            this.lane = lane;
            this.propose = propose;
        }
    }

    FloodGate(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        this.window = new FloodWindow(nanoTime.getAsLong());
    }

    /** Proposes a write now or in its turn. Returns false, and never does, if too many wait. */
    boolean enter(Ticket ticket) {
        Lane lane = ticket.lane;
        if (lane.unanswered.incrementAndGet() <= FEW && lane.notProposed.get() == 0) {
            ticket.propose.run();
            return true;
        }
        synchronized (this) {
            if (waiting == MAX_WAITING) {
                lane.unanswered.decrementAndGet();
                return false;
            }
            ticket.isOfFlood = true;
            waiting++;
            lane.notProposed.incrementAndGet();
            if (lane.waiting.isEmpty()) {
                turns.add(lane);
            }
            lane.waiting.add(ticket);
        }
        release();
        return true;
    }

    /** A linearizable read waits for what is committed to be applied, so floods keep that short as they do for a write. */
    void reads(@Nullable Lane lane) {
        if (lane == null || lane.unanswered.get() == 0) {
            window.noteReader();
        }
    }

    /** A write was applied, at an index of the log. */
    void applied(Ticket ticket, long index) {
        ticket.lane.unanswered.decrementAndGet();
        if (ticket.isOfFlood) {
            synchronized (this) {
                underWay--;
                window.applied(index, ticket.proposedNanos, nanoTime.getAsLong());
            }
            release();
        }
    }

    /**
     * A write was not applied.
     *
     * @param isClustersFault if so, all that wait are let go: a window at a time, the last would hear of it after many timeouts
     */
    void failed(Ticket ticket, boolean isClustersFault) {
        ticket.lane.unanswered.decrementAndGet();
        if (ticket.isOfFlood) {
            synchronized (this) {
                underWay--;
                releasesAll |= isClustersFault && waiting > 0;
            }
            release();
        }
    }

    /** One thread at a time proposes, which keeps each connection's order; and outside the lock, since answers may come at once. */
    private void release() {
        for (List<Ticket> due = due(false); !due.isEmpty(); due = due(true)) {
            for (Ticket ticket : due) {
                ticket.propose.run();
                ticket.lane.notProposed.decrementAndGet();
            }
        }
    }

    private synchronized List<Ticket> due(boolean hasTurn) {
        if (isReleasing && !hasTurn) {
            return List.of();
        }
        int room = releasesAll ? waiting : window.size() - underWay;
        releasesAll = false;
        // Half a window at once, so that it shares a sync.
        isReleasing = waiting > 0 && room >= Math.min(waiting, window.size() / 2);
        if (!isReleasing) {
            return List.of();
        }
        long now = nanoTime.getAsLong();
        List<Ticket> due = new ArrayList<>(Math.min(room, waiting));
        while (due.size() < room && !turns.isEmpty()) {
            Lane lane = turns.remove();
            Ticket next = lane.waiting.remove();
            next.proposedNanos = now;
            due.add(next);
            if (!lane.waiting.isEmpty()) {
                turns.add(lane);
            }
        }
        waiting -= due.size();
        underWay += due.size();
        return due;
    }
}
