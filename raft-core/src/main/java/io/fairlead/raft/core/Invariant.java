package io.fairlead.raft.core;

import java.util.function.Supplier;

/** Assertions that are always enabled. A failure stops the member before it can spread incorrect state. */
final class Invariant {
    private Invariant() {}

    /** Stops the server when {@code condition} is false: its state can no longer be trusted. */
    static void check(boolean condition, String rule) {
        if (!condition) {
            throw new InvariantViolation(rule);
        }
    }

    /** Checks a condition, and builds the error message only if the check fails. */
    static void check(boolean condition, Supplier<String> rule) {
        if (!condition) {
            throw new InvariantViolation(rule.get());
        }
    }

    /** Requires two values to be equal. Allocates nothing unless the check fails. */
    static void checkEqual(String name, long value, String otherName, long other) {
        if (value != other) {
            throw new InvariantViolation(name + "=" + value + " must be " + otherName + "=" + other);
        }
    }

    /** Requires {@code smaller <= larger}; formats only on failure, so it is free on the hot path. */
    static void checkAtMost(String smallerName, long smaller, String largerName, long larger) {
        if (smaller > larger) {
            throw new InvariantViolation(smallerName + "=" + smaller + " must not exceed " + largerName + "=" + larger);
        }
    }
}
