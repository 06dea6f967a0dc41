package io.fairlead.raft.core;

/**
 * The core's only random number generator. A seed produces the same sequence on every JVM.
 *
 * <p><b>Threads:</b> not thread-safe.
 *
 * <p><b>Source:</b> Steele, Lea, Flood: Fast splittable pseudorandom number generators (2014), the SplitMix64 mixer.
 */
public final class SplitMix {
    private long state;

    /** Creates a generator with the given seed. */
    public SplitMix(long seed) {
        state = seed;
    }

    /** Returns the next random 64-bit value. */
    long next() {
        state += 0x9E3779B97F4A7C15L;
        long z = state;
        z = (z ^ (z >>> 30)) * 0xBF58476D1CE4E5B9L;
        z = (z ^ (z >>> 27)) * 0x94D049BB133111EBL;
        return z ^ (z >>> 31);
    }

    /** Returns a random ID. It is never 0, which means "none". */
    public long nextId() {
        long id = next();
        return id != 0 ? id : next();
    }

    /** Returns a uniformly distributed value in {@code [0, bound)}. */
    long nextBelow(long bound) {
        return Math.floorMod(next() >>> 1, bound);
    }

    long state() {
        return state;
    }
}
