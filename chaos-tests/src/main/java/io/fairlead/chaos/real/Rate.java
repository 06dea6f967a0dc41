package io.fairlead.chaos.real;

import java.time.Duration;

/**
 * The rate of calls after the warm-up and outside faults.
 *
 * @param asked the requested number of calls per second
 * @param clients the number of clients that share the rate
 * @param calls the number of calls that they started
 * @param time the length of the measured periods together
 * @param waiting the time that the clients together spent waiting for responses in these periods
 */
public record Rate(int asked, int clients, long calls, Duration time, Duration waiting) {
    private static final double REQUIRED_SHARE = 0.95;

    /** Returns the number of calls per second. */
    public double reached() {
        return calls * 1e9 / time.toNanos();
    }

    /** Returns whether the clients made clearly fewer calls than requested. One call may be due just at the end. */
    public boolean isMissed() {
        return calls + 1 < REQUIRED_SHARE * asked * time.toNanos() / 1e9;
    }

    /** Returns the share of their time that the clients waited for responses, from 0 to 1. */
    public double waitingShare() {
        return (double) waiting.toNanos() / clients / time.toNanos();
    }
}
