package io.fairlead.raft.runtime;

import io.fairlead.raft.spi.Clock;
import java.util.concurrent.TimeUnit;

/** Limits bandwidth by computing how long each transfer must wait. <b>Threads:</b> one at a time. */
final class Throttle {
    private final Clock clock;
    private final long bytesPerSecond;
    private long freeAt;

    Throttle(long bytesPerSecond, Clock clock) {
        this.bytesPerSecond = bytesPerSecond;
        this.clock = clock;
        this.freeAt = clock.nanoTime();
    }

    /** Reserves bandwidth for {@code bytes} after all earlier reservations, and returns the nanoseconds to wait. */
    long reserveBytes(int bytes) {
        long now = clock.nanoTime();
        long begin = freeAt - now > 0 ? freeAt : now; // Unused bandwidth does not accumulate.
        freeAt = begin + (long) ((double) bytes / bytesPerSecond * TimeUnit.SECONDS.toNanos(1));
        return begin - now;
    }

    /** Returns the nanoseconds until all reserved transfers have ended. */
    long backlogNanos() {
        return Math.max(0, freeAt - clock.nanoTime());
    }
}
