package io.fairlead.chaos.sim;

/** Counters of the messages that the simulated network has sent, delivered, dropped and duplicated. */
public final class NetworkCounts {
    long sent;
    long delivered;
    long lost;
    long unreachable;
    long duplicated;
    long replayed;

    /** Returns the number of messages passed to the network. */
    public long sentCount() {
        return sent;
    }

    /** Returns the number of delivered messages, including duplicates. */
    public long deliveredCount() {
        return delivered;
    }

    /** Returns the number of messages dropped by link faults. */
    public long lostCount() {
        return lost;
    }

    /** Returns the number of messages dropped because of a partition or a receiver that was down. */
    public long unreachableCount() {
        return unreachable;
    }

    /** Returns the number of duplicated messages. */
    public long duplicatedCount() {
        return duplicated;
    }

    /** Returns the number of messages delivered again after a long delay. */
    public long replayedCount() {
        return replayed;
    }
}
