package io.fairlead.chaos.sim;

import io.fairlead.raft.spi.Worker;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/**
 * An event queue that drives virtual time. Events run in time order, and the seed breaks ties. A running hash of all
 * events shows whether two runs were identical.
 *
 * <p><b>Threads:</b> one.
 */
public final class Scheduler {
    /** Each slot of the timing wheel covers 2^22 ns (about 4 ms). Its 2^11 slots cover about 9 s. */
    private static final int SLOT_BITS = 22;

    private static final int SLOTS = 1 << 11;

    private final Randomness ties;
    private final List<Runnable> observers = new ArrayList<>();
    private final ArrayDeque<Event> immediate = new ArrayDeque<>();
    /** A binary heap of the events that are due before {@link #sortedUntil}. */
    private Event[] heap = new Event[256];

    private int size;
    private long sortedUntil = 1L << SLOT_BITS;
    /** A timing wheel for later events. Most are timeouts, which would slow down every heap operation. */
    private final @Nullable Event[] wheel = new Event[SLOTS];

    private int wheelSize;
    /** The few events that are too far in the future for the timing wheel. */
    private final PriorityQueue<Event> overflow = new PriorityQueue<>();

    private long now;
    private long sequence;
    private long executedEvents;
    private long hash = 0x5EEDL;

    /**
     * An event that can be in the queue at most once at a time. A cancelled event stays in the queue and is skipped.
     */
    public abstract static class Event implements Worker.Timer, Comparable<Event> {
        private final long label;
        private long time;
        private long tieBreak;
        private long sequence;
        private boolean cancelled;
        private @Nullable Event nextInSlot;

        /**
         * Creates an event.
         *
         * @param label identifies the event's type and member in the hash of the run
         */
        protected Event(long label) {
            this.label = label;
        }

        /** Called when the event is due. */
        protected abstract void fire();

        private boolean isBefore(Event other) {
            if (time != other.time) {
                return time < other.time;
            }
            return tieBreak != other.tieBreak ? tieBreak < other.tieBreak : sequence < other.sequence;
        }

        @Override
        public final int compareTo(Event other) {
            return this == other ? 0 : isBefore(other) ? -1 : 1;
        }

        @Override
        public final void cancel() {
            cancelled = true;
        }

        /** Returns whether the event was cancelled, even if that happened after it was due. */
        protected final boolean isCancelled() {
            return cancelled;
        }
    }

    private static final class Action extends Event {
        private final Runnable action;

        Action(long label, Runnable action) {
            super(label);
            this.action = action;
        }

        @Override
        protected void fire() {
            action.run();
        }
    }

    /** Creates an empty scheduler at time 0. */
    public Scheduler(long seed) {
        ties = Randomness.of(seed, "ties");
    }

    /** Returns the virtual time since the start of the simulation, in nanoseconds. */
    public long now() {
        return now;
    }

    /** Returns the number of events executed so far. */
    public long executedEvents() {
        return executedEvents;
    }

    /** Returns a hash of the times and labels of all executed events, and of the values passed to {@link #addToHash}. */
    public long eventHistoryHash() {
        return hash;
    }

    /** Mixes a value into the hash of the run. The value must be the same in every run of this seed. */
    public void addToHash(long value) {
        hash = Randomness.splitMix(hash ^ value) + value;
    }

    /** Registers an observer that is called after every event. */
    public void addEventObserver(Runnable observer) {
        observers.add(observer);
    }

    /**
     * Schedules an action at {@code time}, or now if that time has passed.
     *
     * @param label identifies the event's type and member in the hash of the run
     */
    public Worker.Timer scheduleAt(long time, long label, Runnable action) {
        Event event = new Action(label, action);
        scheduleAt(time, event);
        return event;
    }

    /** Schedules an event at {@code time}, or now if that time has passed. The event must not be queued already. */
    public void scheduleAt(long time, Event event) {
        event.time = Math.max(time, now);
        event.tieBreak = ties.next();
        event.sequence = sequence++;
        if (event.time < sortedUntil) {
            pushToHeap(event);
        } else {
            addToWheel(event);
        }
    }

    /** Schedules an action after {@code delay} nanoseconds. */
    public Worker.Timer scheduleAfter(long delay, long label, Runnable action) {
        return scheduleAt(now + Math.max(0, delay), label, action);
    }

    /** Schedules an event at the current time, ahead of all timed events. The event must not be queued already. */
    public void scheduleImmediately(Event event) {
        event.time = now;
        event.tieBreak = 0;
        event.sequence = sequence++;
        immediate.addLast(event);
    }

    /** Executes the next event. Returns false if none is due by {@code limit}. */
    public boolean runNextEvent(long limit) {
        Event event = immediate.pollFirst();
        while (event == null && (size > 0 || refillHeap(limit)) && heap[0].time <= limit) {
            event = pollEarliestEvent();
            if (event.cancelled) {
                event = null;
            }
        }
        if (event == null) {
            return false;
        }
        now = event.time;
        executedEvents++;
        addToHash(event.time ^ (event.label << 40));
        event.fire();
        for (int i = 0; i < observers.size(); i++) {
            observers.get(i).run();
        }
        return true;
    }

    /** Executes all events that are due by {@code time}, and advances the clock to that time. */
    public void runUntil(long time) {
        while (runNextEvent(time)) {}
        now = Math.max(now, time);
    }

    private void addToWheel(Event event) {
        if (event.time >= sortedUntil + ((long) (SLOTS - 1) << SLOT_BITS)) {
            overflow.add(event);
        } else {
            int slot = timingWheelSlot(event.time);
            event.nextInSlot = wheel[slot];
            wheel[slot] = event;
            wheelSize++;
        }
    }

    private static int timingWheelSlot(long time) {
        return (int) (time >>> SLOT_BITS) & (SLOTS - 1);
    }

    /**
     * Refills the empty heap from the next occupied slot of the timing wheel. Returns false if no such slot starts by
     * {@code limit}.
     */
    private boolean refillHeap(long limit) {
        while (sortedUntil <= limit && wheelSize + overflow.size() > 0) {
            int slot = timingWheelSlot(sortedUntil);
            sortedUntil += 1L << SLOT_BITS;
            Event first = wheel[slot];
            wheel[slot] = null;
            for (Event event = first; event != null; event = event.nextInSlot) {
                pushToHeap(event);
                wheelSize--;
            }
            while (!overflow.isEmpty() && overflow.element().time < sortedUntil) {
                pushToHeap(overflow.remove());
            }
            if (size > 0) {
                return true;
            }
        }
        return false;
    }

    private void pushToHeap(Event event) {
        if (size == heap.length) {
            heap = Arrays.copyOf(heap, size * 2);
        }
        int hole = size++;
        while (hole > 0) {
            int parent = (hole - 1) >>> 1;
            if (!event.isBefore(heap[parent])) {
                break;
            }
            heap[hole] = heap[parent];
            hole = parent;
        }
        heap[hole] = event;
    }

    private Event pollEarliestEvent() {
        Event first = heap[0];
        Event last = heap[--size];
        Arrays.fill(heap, size, size + 1, null);
        if (size > 0) {
            siftDown(last);
        }
        return first;
    }

    private void siftDown(Event event) {
        int hole = 0;
        while (true) {
            int child = 2 * hole + 1;
            if (child >= size) {
                break;
            }
            if (child + 1 < size && heap[child + 1].isBefore(heap[child])) {
                child++;
            }
            if (!heap[child].isBefore(event)) {
                break;
            }
            heap[hole] = heap[child];
            hole = child;
        }
        heap[hole] = event;
    }
}
