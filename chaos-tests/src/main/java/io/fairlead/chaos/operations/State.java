package io.fairlead.chaos.operations;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A state of the replicated state machine: the sequence of writes that it has applied. Equal sequences are the same
 * object, so the states of a run form a tree, and a second history is a branch.
 */
final class State {
    private final List<State> all;
    private final Map<Long, State> children = new HashMap<>();
    private final @Nullable State parent;
    private final int id;
    private final int length;
    private final long lastWrite;

    private State(List<State> all, @Nullable State parent, long lastWrite) {
        this.all = all;
        this.parent = parent;
        this.id = all.size();
        this.length = parent == null ? 0 : parent.length + 1;
        this.lastWrite = lastWrite;
    }

    /** Returns the root of a new tree. */
    static State empty() {
        return create(new ArrayList<>(), null, 0);
    }

    private static State create(List<State> all, @Nullable State parent, long lastWrite) {
        State state = new State(all, parent, lastWrite);
        all.add(state);
        return state;
    }

    State after(long write) {
        return children.computeIfAbsent(write, added -> create(all, this, added));
    }

    /** Returns the number that represents this state in a snapshot. */
    int id() {
        return id;
    }

    State withId(int other) {
        return all.get(other);
    }

    /** Returns the last write, or 0. Writes are numbered in the order in which they were proposed. */
    long lastWrite() {
        return lastWrite;
    }

    /** Returns whether this state is {@code earlier}, or follows from it by further writes. */
    boolean includes(State earlier) {
        State state = this;
        while (state.length > earlier.length && state.parent != null) {
            state = state.parent;
        }
        return state.id == earlier.id;
    }

    boolean conflictsWith(State other) {
        return !includes(other) && !other.includes(this);
    }

    @Override
    public String toString() {
        return "[" + length + " writes, last w" + lastWrite + "]";
    }
}
