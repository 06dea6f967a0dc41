package io.fairlead.chaos.operations;

import io.fairlead.chaos.operations.LossTracker.Damage;
import io.fairlead.raft.spi.Command;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Checks what clients and state machines see.
 *
 * <ul>
 *   <li>O1: there is one history. It has every acknowledged write, and a read has all that was acknowledged before it.
 *   <li>O2: histories never merge. A write is always applied to the same state, and a disk stays in its history.
 * </ul>
 */
final class StateChecker {
    private final OperatedCluster cluster;
    /** The states that each member has applied and still knows to be committed, by index. */
    private final Map<Long, TreeMap<Long, State>> committedOnDisk = new HashMap<>();

    /** The state before each write, by the term of its entry. After a fork, both sides may get a repeated write. */
    private final Map<Long, Map<Long, State>> statesBeforeWrites = new HashMap<>();

    private final Map<Long, State> newestOnDisk = new HashMap<>();
    private State newestApplied;
    private State newestAcknowledged;

    StateChecker(OperatedCluster cluster) {
        this.cluster = cluster;
        this.newestApplied = cluster.emptyState;
        this.newestAcknowledged = cluster.emptyState;
    }

    /** Returns the newest state that a client has seen. */
    State newestAcknowledged() {
        return newestAcknowledged;
    }

    /** Returns the newest state that the member has had since its disk was last replaced. */
    State newestOnDisk(OperatedMember member) {
        return newestOnDisk.getOrDefault(member.id, cluster.emptyState);
    }

    void onDiskReplaced(OperatedMember member) {
        newestOnDisk.remove(member.id);
        committedOnDisk.remove(member.id);
    }

    private NavigableMap<Long, State> committedStates(OperatedMember member) {
        return committedOnDisk.computeIfAbsent(member.id, id -> new TreeMap<>());
    }

    /** Returns the newest state that the member knows to be committed. */
    private State committedOnDisk(OperatedMember member) {
        Map.Entry<Long, State> newest = committedStates(member).lastEntry();
        return newest == null ? cluster.emptyState : newest.getValue();
    }

    /** Stops expecting the entries that a fork may have replaced in the member's log, and returns the remaining state. */
    State forgetUncommitted(OperatedMember member) {
        newestOnDisk.put(member.id, committedOnDisk(member));
        return newestOnDisk(member);
    }

    void onStarted(OperatedMember member, long commitIndex) {
        committedStates(member).tailMap(commitIndex, false).clear();
    }

    /** Begins a new history, for a seed or a forced recovery. Writes that are not in {@code state} may be lost. */
    void beginHistory(State state) {
        statesBeforeWrites.clear(); // A recovery commits entries whose writes the old group has repeated elsewhere.
        newestApplied = state;
        newestAcknowledged = state;
    }

    void onApplied(OperatedMember member, State before, State after, Command command) {
        cluster.scheduler.addToHash(after.id());
        cluster.losses.onApplied(member, command.index());
        Map<Long, State> earlier = statesBeforeWrites.computeIfAbsent(after.lastWrite(), write -> new TreeMap<>());
        earlier.forEach((term, first) -> {
            if (first.id() != before.id()
                    && (term == command.term() || !isForked())
                    && !cluster.losses.excusesMerge()) {
                cluster.fail("O2 histories merge: n" + member.id + " applies w" + after.lastWrite() + " to " + before
                        + ", but it was first applied to " + first);
            }
        });
        earlier.putIfAbsent(command.term(), before);
        onStateReached(member, after, command.index());
    }

    private boolean isForked() {
        return cluster.losses.damage() == Damage.SAME_HISTORY_FORKED;
    }

    void onStateReached(OperatedMember member, State state, long index) {
        State newest = newestOnDisk(member);
        boolean isUntouchedSeed = newest.lastWrite() < 0; // It has no write of its own, and may be replaced.
        if (state.includes(newest) || isUntouchedSeed) {
            newestOnDisk.put(member.id, state);
        } else if (!newest.includes(state)) {
            if (isForked() && !state.conflictsWith(committedOnDisk(member))) {
                cluster.count("replaced entries whose commit was not on disk");
            } else if (!cluster.losses.excusesMerge()) {
                cluster.fail("O2 histories merge: n" + member.id + " had " + newest + ", and now has " + state);
            }
            newestOnDisk.put(member.id, state);
        }
        if (state.lastWrite() > 0) {
            committedStates(member).put(index, state);
        }
        if (cluster.losses.mustBeInHistory(member)) {
            if (state.includes(newestApplied)) {
                newestApplied = state;
            } else if (!newestApplied.includes(state)) {
                cluster.fail("O1 a committed write is lost: n" + member.id + " has " + state + ", which conflicts with "
                        + newestApplied);
            }
        }
    }

    /** Checks the result of a write or a linearizable read, which began when {@code known} was acknowledged. */
    void onResponse(OperatedMember member, State known, State result) {
        if (!cluster.losses.mustBeInHistory(member)) {
            return;
        }
        if (!result.includes(known) || result.conflictsWith(newestAcknowledged)) {
            cluster.fail("O1 an acknowledged write is lost: n" + member.id + " responds with " + result + " after "
                    + known + " was acknowledged");
        } else if (result.includes(newestAcknowledged)) {
            newestAcknowledged = result;
        }
    }
}
