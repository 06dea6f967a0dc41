package io.fairlead.server.limits;

import io.fairlead.server.limits.LimitExceededException.Kind;
import java.util.concurrent.atomic.LongAdder;

/**
 * One row of the manual's page of limits, with a counter of the times it was exceeded. Declare it as a constant, with a
 * {@link LimitGroup}. The counter belongs to the process, so that code without access to a member can enforce a limit.
 */
public final class Limit {
    private final String name;
    private final String description;
    private final long max;
    private final String maxText;
    private final String remark;
    private final LongAdder exceeded = new LongAdder();

    Limit(String name, String description, long max, String maxText, String remark) {
        this.name = name;
        this.description = description;
        this.max = max;
        this.maxText = maxText;
        this.remark = remark;
    }

    /** The name in error messages, in the metric's label and in the manual, such as {@code consul_value_bytes}. */
    public String name() {
        return name;
    }

    /** What is limited, such as "Size of a value". */
    public String description() {
        return description;
    }

    /** The largest allowed value. Throws for a limit that depends on a flag or the heap. */
    public long max() {
        if (max < 0) {
            throw new IllegalStateException("the limit " + name + " has no fixed maximum");
        }
        return max;
    }

    /** Like {@link #max}, for sizes of arrays and collections. */
    public int maxInt() {
        return Math.toIntExact(max());
    }

    /** The maximum as the manual states it, in Markdown. */
    public String maxText() {
        return maxText;
    }

    /** What happens above the limit, in Markdown; empty if the request is rejected. */
    public String remark() {
        return remark;
    }

    /** How often the limit was exceeded since the process started. */
    public long timesExceeded() {
        return exceeded.sum();
    }

    /** Counts a case that the caller handles itself: with its protocol's own error, or by cutting or disconnecting. */
    public void count() {
        exceeded.increment();
    }

    /** Returns whether a value is above the maximum, and {@linkplain #count counts} it if so. */
    public boolean isExceededBy(long value) {
        boolean isExceeded = value > max();
        if (isExceeded) {
            count();
        }
        return isExceeded;
    }

    /** Throws {@link #tooLarge} if a value is above the maximum. */
    public void check(long value) {
        if (value > max()) {
            throw tooLarge(maxText);
        }
    }

    /** Counts and returns the error for a request that will never fit. {@code actualMax} includes the unit. */
    public LimitExceededException tooLarge(String actualMax) {
        count();
        return new LimitExceededException(this, message(actualMax), Kind.TOO_LARGE);
    }

    /** Counts and returns the error for a request that may succeed later. {@code actualMax} includes the unit. */
    public LimitExceededException busy(String actualMax) {
        count();
        return uncountedBusy(actualMax);
    }

    /** Like {@link #busy}, for an error that may never reach a client. */
    LimitExceededException uncountedBusy(String actualMax) {
        return new LimitExceededException(this, message(actualMax) + "; retry later", Kind.BUSY);
    }

    /** Counts and returns the error for a request that fits only after data has been deleted. */
    public LimitExceededException full(String actualMax) {
        count();
        return new LimitExceededException(this, message(actualMax), Kind.FULL);
    }

    private String message(String actualMax) {
        String what = Character.toLowerCase(description.charAt(0)) + description.substring(1);
        return "limit " + name + " exceeded: " + what.replace("`", "") + " is limited to " + actualMax;
    }
}
