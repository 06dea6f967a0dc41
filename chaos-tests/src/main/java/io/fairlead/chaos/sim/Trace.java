package io.fairlead.chaos.sim;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A ring buffer of the most recent simulation events. Events are formatted only when they are printed.
 *
 * <p><b>Threads:</b> one.
 */
public final class Trace {
    private static final long NEVER = -1;

    private final Scheduler scheduler;
    private final long[] times;
    private final long[] sent;
    private final long[] actors;
    private final State[] states;
    private final String[] descriptions;
    private final @Nullable Object[] details;
    private long count;
    private boolean echo;

    /** The state of a member after an event. */
    public enum State {
        /** The member's state is unchanged. */
        SAME,
        /** The member is not running. */
        DOWN,
        /** The member is running, but its role is not known yet. */
        UP,
        /** The member is a follower. */
        FOLLOWER,
        /** The member is a candidate or pre-candidate. */
        CANDIDATE,
        /** The member is a leader. */
        LEADER
    }

    /**
     * One event of the trace. Times are in nanoseconds.
     *
     * @param time the virtual time of the event
     * @param sentAt the send time of an arriving message; -1 for other events
     * @param actor the member's ID, or 0 for the simulator
     * @param state the member's state after the event
     * @param description a description of the event
     * @param detail the related object, such as a message
     */
    public record TraceEvent(
            long time,
            long sentAt,
            long actor,
            State state,
            String description,
            @Nullable Object detail) {
        /** Formats the event's time, member and description as columns. */
        @Override
        public String toString() {
            long micros = time / 1000;
            String identity = actor == 0 ? "sim" : "n" + actor;
            return String.format("%6d.%06ds %-4s %s", micros / 1_000_000, micros % 1_000_000, identity, text());
        }

        /** Returns the event's description and detail, without its time and member. */
        public String text() {
            return detail == null ? description : description + " " + detail;
        }
    }

    /** Creates a trace that keeps the last {@code capacity} events. */
    public Trace(Scheduler scheduler, int capacity) {
        this.scheduler = scheduler;
        times = new long[capacity];
        sent = new long[capacity];
        actors = new long[capacity];
        states = new State[capacity];
        Arrays.fill(states, State.SAME);
        descriptions = new String[capacity];
        details = new Object[capacity];
    }

    /** Sets whether each event is also printed when it is recorded. */
    public void setEcho(boolean on) {
        echo = on;
    }

    /** Returns whether events are printed as they are recorded. Callers then record more details. */
    public boolean isEchoing() {
        return echo;
    }

    /**
     * Records an event of a member, or of the simulator if {@code actor} is 0. {@code detail} must not change later.
     */
    public void recordEvent(long actor, String description, @Nullable Object detail) {
        recordEvent(actor, State.SAME, NEVER, description, detail);
    }

    /** Records that a member has changed its state. */
    public void recordStateChange(long actor, State state, String description, @Nullable Object detail) {
        recordEvent(actor, state, NEVER, description, detail);
    }

    /** Records the arrival of a message at a member. */
    public void recordArrival(long actor, long sentAt, String description, Object message) {
        recordEvent(actor, State.SAME, sentAt, description, message);
    }

    private void recordEvent(long actor, State state, long sentAt, String description, @Nullable Object detail) {
        int slot = (int) (count++ % times.length);
        times[slot] = scheduler.now();
        sent[slot] = sentAt;
        actors[slot] = actor;
        states[slot] = state;
        descriptions[slot] = description;
        details[slot] = detail;
        if (echo) {
            System.out.println(eventAt(slot));
        }
    }

    /** Returns the last {@code limit} events, oldest first. */
    public List<TraceEvent> lastEvents(int limit) {
        List<TraceEvent> events = new ArrayList<>();
        long first = Math.max(0, count - Math.min(limit, times.length));
        for (long i = first; i < count; i++) {
            events.add(eventAt((int) (i % times.length)));
        }
        return events;
    }

    private TraceEvent eventAt(int slot) {
        return new TraceEvent(times[slot], sent[slot], actors[slot], states[slot], descriptions[slot], details[slot]);
    }
}
