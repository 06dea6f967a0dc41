package io.fairlead.chaos.operations;

import io.fairlead.chaos.operations.LossTracker.Damage;
import java.util.HashMap;
import java.util.Map;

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
    private final Map<Long, State> statesBeforeWrites = new HashMap<>();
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
    }

    /** Begins a new history, for a seed or a forced recovery. Writes that are not in {@code state} may be lost. */
    void beginHistory(State state) {
        statesBeforeWrites.clear(); // A recovery commits entries whose writes the old group has repeated elsewhere.
        newestApplied = state;
        newestAcknowledged = state;
    }

    void onApplied(OperatedMember member, State before, State after, long index) {
        cluster.scheduler.addToHash(after.id());
        cluster.losses.onApplied(member, index);
        State first = statesBeforeWrites.putIfAbsent(after.lastWrite(), before);
        if (first != null && first.id() != before.id() && cluster.losses.damage() != Damage.SAME_HISTORY_FORKED) {
            cluster.fail("O2 histories merge: n" + member.id + " applies w" + after.lastWrite() + " to " + before
                    + ", but it was first applied to " + first);
        }
        onStateReached(member, after);
    }

    void onStateReached(OperatedMember member, State state) {
        State newest = newestOnDisk(member);
        boolean isUntouchedSeed = newest.lastWrite() < 0; // It has no write of its own, and may be replaced.
        if (state.includes(newest) || isUntouchedSeed) {
            newestOnDisk.put(member.id, state);
        } else if (!newest.includes(state) && cluster.losses.damage() != Damage.SAME_HISTORY_FORKED) {
            cluster.fail("O2 histories merge: n" + member.id + " had " + newest + ", and now has " + state);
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
