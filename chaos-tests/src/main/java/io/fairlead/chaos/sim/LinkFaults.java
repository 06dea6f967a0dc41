package io.fairlead.chaos.sim;

import io.fairlead.raft.message.RaftMessage;
import org.jspecify.annotations.Nullable;

/** The delays and faults of one direction of a network link. Times are in nanoseconds. */
public final class LinkFaults {
    /** The minimum delay of a message. */
    public long minDelay = 50_000;

    /** The mean of the exponentially distributed delay that is added to the minimum. */
    public double meanExtraDelay = 100_000;

    /** Chance that a message is lost. */
    public double loss;

    /** Chance that a message arrives twice. */
    public double duplicate;

    /** The maximum delay between a message and its duplicate. */
    public long duplicateSpread = 1_000_000;

    /** The probability that a message is delivered again seconds later, when the term may have changed. */
    public double replayLate;

    /** The number of in-flight messages at which further ones are dropped at random; 0 for no limit. */
    public int capacity;

    /** Whether the link drops all messages. */
    public boolean blocked;

    /** The virtual time until which the link holds back all messages. */
    public long cloggedUntil;

    /** A message type that the link always drops, or null. */
    public @Nullable Class<? extends RaftMessage> droppedKind;

    int inFlight;
    int connection;

    /** Resets the connection, which drops all messages in flight. */
    public void resetConnection() {
        connection++;
    }

    /** Removes all faults of the link, except for its delays. */
    public void clearFaults() {
        loss = 0;
        duplicate = 0;
        replayLate = 0;
        capacity = 0;
        blocked = false;
        cloggedUntil = 0;
        droppedKind = null;
    }
}
