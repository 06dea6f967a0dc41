package io.fairlead.chaos.sim;

import java.util.List;

/**
 * The simulator's random number generator: xoshiro256**, seeded by splitmix64. A seed gives the same numbers on every
 * JVM. Each purpose has its own stream, so removing one fault does not change the others.
 *
 * <p><b>Threads:</b> one.
 */
public final class Randomness {
    private long s0;
    private long s1;
    private long s2;
    private long s3;

    private Randomness(long seed) {
        long z = seed;
        s0 = splitMix(z += GOLDEN);
        s1 = splitMix(z += GOLDEN);
        s2 = splitMix(z += GOLDEN);
        s3 = splitMix(z + GOLDEN);
    }

    private static final long GOLDEN = 0x9E3779B97F4A7C15L;

    /**
     * Applies the output function of splitmix64, which is also a good hash mixer.
     *
     * @param z any number
     * @return the mixed value; different inputs give different values
     */
    public static long splitMix(long z) {
        z = (z ^ (z >>> 30)) * 0xBF58476D1CE4E5B9L;
        z = (z ^ (z >>> 27)) * 0x94D049BB133111EBL;
        return z ^ (z >>> 31);
    }

    /**
     * {@return the random stream of a seed for one purpose, such as {@code "network"}}
     *
     * @param seed the seed of the run
     * @param concern the name of the purpose; streams with different names are independent
     */
    public static Randomness of(long seed, String concern) {
        return of(seed, concern, 0);
    }

    /**
     * {@return the random stream of a seed for one purpose and entity, such as the disk of member 3}
     *
     * @param seed the seed of the run
     * @param concern the name of the purpose
     * @param entity the ID of the entity
     */
    public static Randomness of(long seed, String concern, long entity) {
        long stream = splitMix(seed + GOLDEN);
        for (int i = 0; i < concern.length(); i++) {
            stream = splitMix(stream ^ concern.charAt(i)) + GOLDEN;
        }
        return new Randomness(splitMix(stream ^ splitMix(entity + GOLDEN)));
    }

    /** {@return 64 random bits} */
    public long next() {
        long result = Long.rotateLeft(s1 * 5, 7) * 9;
        long t = s1 << 17;
        s2 ^= s0;
        s3 ^= s1;
        s1 ^= s2;
        s0 ^= s3;
        s2 ^= t;
        s3 = Long.rotateLeft(s3, 45);
        return result;
    }

    /**
     * {@return a number uniform in {@code [0, bound)}; the bias of the multiplication is below 2^-32 for the bounds
     * used here}
     *
     * @param bound 1 or more
     */
    public long below(long bound) {
        if (bound <= 0) {
            throw new IllegalArgumentException("bound " + bound + " must be positive");
        }
        return Math.multiplyHigh(next() >>> 1, bound << 1);
    }

    /**
     * {@return a number uniform in {@code [from, to]}, both inclusive}
     *
     * @param from the smallest
     * @param to the largest, {@code from} or more
     */
    public long between(long from, long to) {
        return from + below(to - from + 1);
    }

    /**
     * {@return a size or count uniform in {@code [from, to]}, both inclusive}
     *
     * @param from the smallest
     * @param to the largest, {@code from} or more
     */
    public int between(int from, int to) {
        return (int) between((long) from, (long) to);
    }

    /** {@return a number uniform in {@code [0, 1)}} */
    public double unit() {
        return (next() >>> 11) * 0x1.0p-53;
    }

    /**
     * {@return true with this probability}
     *
     * @param probability 0 to 1
     */
    public boolean chance(double probability) {
        return unit() < probability;
    }

    /**
     * {@return a number exponentially distributed with this mean, at most 20 times the mean}
     *
     * @param mean 0 or more
     */
    public long exponential(double mean) {
        return (long) (mean * Math.min(20, -StrictMath.log(1 - unit())));
    }

    /**
     * {@return a number between {@code from} and {@code to} such that every order of magnitude is as likely as every
     * other}
     *
     * @param from the smallest, 1 or more
     * @param to the largest, {@code from} or more
     */
    public long logUniform(long from, long to) {
        double low = StrictMath.log((double) from);
        double high = StrictMath.log(to + 1.0);
        return Math.max(from, Math.min(to, (long) StrictMath.exp(low + unit() * (high - low))));
    }

    /**
     * {@return an element chosen uniformly at random}
     *
     * @param <T> the element type
     * @param choices a list that is not empty
     */
    public <T> T pick(List<? extends T> choices) {
        return choices.get((int) below(choices.size()));
    }

    /**
     * Shuffles a list in place.
     *
     * @param <T> the element type
     * @param list the list to shuffle
     */
    public <T> void shuffle(List<T> list) {
        for (int i = list.size() - 1; i > 0; i--) {
            int j = (int) below(i + 1);
            T swapped = list.get(i);
            list.set(i, list.get(j));
            list.set(j, swapped);
        }
    }
}
