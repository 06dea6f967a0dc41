package io.fairlead.raft.core;

/**
 * The longest time that a quorum has recently taken to respond to this leader. On a slow network the leader waits
 * longer before it steps down: its successor would have the same network, and an election takes several round trips.
 */
final class QuorumLatency {
    private static final int ROUND_TRIPS = 4;
    private static final int MAX_EXTENSION_TIMEOUTS = 8;
    private static final int MEMORY_TIMEOUTS = 32;

    private final long timeoutNanos;
    private long peakNanos;
    private long peakUntil;

    /** Uses the duration of the election as the first latency estimate, because no heartbeat has had a response yet. */
    QuorumLatency(long timeoutNanos, long electionNanos, long now) {
        this.timeoutNanos = timeoutNanos;
        peakNanos = electionNanos;
        peakUntil = now + MEMORY_TIMEOUTS * timeoutNanos;
    }

    /** Records a round trip. A shorter one replaces the peak only after the peak has expired. */
    void recordRoundTrip(long roundTripNanos, long now) {
        if (roundTripNanos >= peakNanos || now >= peakUntil) {
            peakNanos = roundTripNanos;
            peakUntil = now + MEMORY_TIMEOUTS * timeoutNanos;
        }
    }

    /** Returns the extra time that the leader waits for a quorum before it steps down. */
    long extraQuorumTimeoutNanos() {
        return Math.min(ROUND_TRIPS * peakNanos, MAX_EXTENSION_TIMEOUTS * timeoutNanos);
    }
}
