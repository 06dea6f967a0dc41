package io.fairlead.raft;

import java.time.Duration;

/** The consistency level of a read: how up to date its result must be. */
public sealed interface Consistency {
    /**
     * A linearizable read, which sees every write that was acknowledged to any client before the read began (Raft
     * dissertation, §6.4). The leader confirms its leadership with a quorum, once for all waiting reads. If the
     * membership enables leader leases, a valid lease replaces that confirmation.
     */
    Consistency LINEARIZABLE = new Linearizable();

    /** A read of the state that this member has applied. The state is committed, but it may be stale. */
    Consistency LOCAL = new Local();

    /**
     * Returns the level for a local read with bounded staleness. The read is served if this member had contact with the
     * leader within {@code maxStaleness} and has applied {@code minIndex}.
     *
     * @param maxStaleness the maximum time since the last contact with the leader; not negative
     * @param minIndex the index that must be applied first, or 0 for none; the read waits for it
     * @return a level that needs no network message; a read fails with {@link NotAcceptedException} if the last contact
     *     with the leader is too old
     */
    static Consistency bounded(Duration maxStaleness, long minIndex) {
        return new Bounded(maxStaleness, minIndex);
    }

    /** The type of the linearizable read level, {@link #LINEARIZABLE}. */
    record Linearizable() implements Consistency {}

    /** The type of the local read level, {@link #LOCAL}. */
    record Local() implements Consistency {}

    /**
     * A local read with bounded staleness. Create it with {@link #bounded}.
     *
     * @param maxStaleness the maximum time since the last contact with the leader
     * @param minIndex the index that must be applied first; the read waits for it
     */
    record Bounded(Duration maxStaleness, long minIndex) implements Consistency {}
}
