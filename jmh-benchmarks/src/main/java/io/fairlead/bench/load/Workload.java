package io.fairlead.bench.load;

import java.util.SplittableRandom;

/**
 * Defines the contents of the generated requests.
 *
 * @param mix the operations and their weights
 * @param keyBytes the length of each key
 * @param valueBytes the length of each written value
 * @param keySpace the number of distinct keys
 * @param sequential whether keys are used in order instead of at random
 * @param seed the random seed
 * @param firstKey the number of the first key
 * @param leases the lease settings
 */
public record Workload(
        Mix mix,
        int keyBytes,
        int valueBytes,
        long keySpace,
        boolean sequential,
        long seed,
        long firstKey,
        Leases leases) {
    /**
     * The lease settings of a workload.
     *
     * @param ttlSeconds the TTL of each lease
     * @param keysPerLease the number of consecutive keys that share a lease
     */
    public record Leases(long ttlSeconds, long keysPerLease) {
        /** One lease per key, with a TTL that is longer than a run. */
        public static final Leases LONG_LIVED = new Leases(3600, 1);
    }

    /** Creates a workload that starts at key 0 and uses long-lived leases. */
    public Workload(Mix mix, int keyBytes, int valueBytes, long keySpace, boolean sequential, long seed) {
        this(mix, keyBytes, valueBytes, keySpace, sequential, seed, 0, Leases.LONG_LIVED);
    }

    /** Returns a copy that performs only the given operation on the same keys. */
    public Workload withOperation(Operation operation, boolean inOrder) {
        return new Workload(
                Mix.ofSingleOperation(operation), keyBytes, valueBytes, keySpace, inOrder, seed, firstKey, leases);
    }

    /** Returns a copy that uses {@code count} keys, starting at key number {@code first}. */
    public Workload withKeyRange(long first, long count) {
        return new Workload(mix, keyBytes, valueBytes, count, sequential, seed, first, leases);
    }

    /** Validates the sizes. The key length must be enough for the highest key number. */
    public Workload {
        int digits = Long.toString(Math.max(0, firstKey + keySpace - 1)).length();
        if (keySpace < 1) {
            throw new IllegalArgumentException("key-space is " + keySpace + ", must be at least 1");
        }
        if (keyBytes < digits + 1) {
            throw new IllegalArgumentException(
                    "key-size is " + keyBytes + ", " + keySpace + " keys need at least " + (digits + 1));
        }
        if (valueBytes < 0) {
            throw new IllegalArgumentException("val-size is " + valueBytes + ", must be at least 0");
        }
    }

    /** Generates the operations and keys of one driver. This class is not thread-safe. */
    public final class Source {
        private final SplittableRandom random;
        private final int step;
        private long next;

        private Source(int part, int parts) {
            random = new SplittableRandom(seed + part);
            next = part;
            step = parts;
        }

        /** Picks the next operation at random, according to the workload's weights. */
        public Operation nextOperation() {
            return mix.pickOperation(random);
        }

        /** Returns the number of the key for the next request, in sequence or at random. */
        public long nextKey() {
            if (sequential) {
                long key = firstKey + next % keySpace;
                next += step;
                return key;
            }
            return firstKey + random.nextLong(keySpace);
        }
    }

    /** Returns the request generator for driver number {@code part} out of {@code parts} drivers. */
    public Source createRequestGenerator(int part, int parts) {
        return new Source(part, parts);
    }
}
