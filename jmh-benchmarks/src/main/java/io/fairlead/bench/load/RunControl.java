package io.fairlead.bench.load;

/**
 * Holds the current phase of a run. The thread that started the run sets it, and the drivers read it after every
 * response.
 *
 * <p><b>Threads:</b> one writer, any number of readers.
 */
final class RunControl {
    /** The phases of a run, in order. */
    enum Phase {
        /** Requests are sent but not recorded. */
        WARM_UP,
        /** Requests that were due in this phase are recorded. */
        MEASURE,
        /** No new requests are sent, but those in flight may complete. */
        STOP
    }

    private volatile Phase phase = Phase.WARM_UP;
    private long measureStartNanos;

    Phase phase() {
        return phase;
    }

    /** Returns the start time of the measurement. It is valid only after {@link #phase} has left the warm-up. */
    long measureStartNanos() {
        return measureStartNanos;
    }

    void startMeasuring(long now) {
        measureStartNanos = now;
        phase = Phase.MEASURE;
    }

    void stop() {
        phase = Phase.STOP;
    }
}
