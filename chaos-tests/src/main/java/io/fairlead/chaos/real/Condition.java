package io.fairlead.chaos.real;

import java.io.IOException;
import java.time.Duration;

/** A condition on a cluster that can be polled until it becomes true. */
@FunctionalInterface
public interface Condition {
    /** The polling interval, in milliseconds. */
    long POLL_MILLIS = 50;

    /** Returns whether the condition is true. While polling, an {@link IOException} counts as false. */
    boolean evaluate() throws IOException, InterruptedException;

    /** Polls the condition, and returns whether it became true before the timeout. */
    default boolean awaitTrue(Duration timeout) throws InterruptedException {
        long deadline = System.nanoTime() + timeout.toNanos();
        while (!evaluateIgnoringErrors()) {
            if (System.nanoTime() > deadline) {
                return false;
            }
            Thread.sleep(POLL_MILLIS);
        }
        return true;
    }

    private boolean evaluateIgnoringErrors() throws InterruptedException {
        try {
            return evaluate();
        } catch (IOException e) {
            return false;
        }
    }
}
