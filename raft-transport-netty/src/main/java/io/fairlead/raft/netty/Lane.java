package io.fairlead.raft.netty;

import io.fairlead.raft.message.AppendEntries;
import io.fairlead.raft.message.ForwardProposals;
import io.fairlead.raft.message.RaftMessage;
import io.fairlead.raft.message.SnapshotChunk;

/**
 * A traffic class. Each lane has its own connection, so that large messages cannot delay those of another lane.
 * Messages within a lane keep their order. The lane numbers are part of the wire format.
 */
enum Lane {
    /** Carries votes, heartbeats, ReadIndex requests, application requests to the leader, and all responses. */
    URGENT(0),
    /**
     * Carries entries and proposals. An empty AppendEntries uses this lane too: if it overtook earlier entries, the
     * follower would reject it and the leader would fall back to probing.
     */
    ENTRIES(1),
    /** Carries snapshot chunks. The connection is opened on demand and closed when idle. */
    SNAPSHOT(2);

    private static final Lane[] BY_NUMBER = values();

    private final int number;

    Lane(int number) {
        this.number = number;
    }

    /** Returns the number that identifies this lane in the handshake. */
    int wireNumber() {
        return number;
    }

    static boolean isValidLaneNumber(int number) {
        return number >= 0 && number < BY_NUMBER.length;
    }

    static Lane of(int number) {
        return BY_NUMBER[number];
    }

    static Lane of(RaftMessage message) {
        if (message instanceof AppendEntries || message instanceof ForwardProposals) {
            return ENTRIES;
        }
        return message instanceof SnapshotChunk ? SNAPSHOT : URGENT;
    }

    boolean connectsOnDemand() {
        return this == SNAPSHOT;
    }
}
