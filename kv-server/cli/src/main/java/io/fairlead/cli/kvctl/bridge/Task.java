package io.fairlead.cli.kvctl.bridge;

import java.time.Duration;
import java.util.function.Consumer;

/**
 * Work that a bridge repeats.
 *
 * @param pause the time between two rounds
 */
public record Task(String name, Duration pause, Consumer<Round> work) {
    /** Runs one round. A failure becomes one of its findings. */
    public Round run(Round round) {
        try {
            work.accept(round);
        } catch (RuntimeException e) {
            round.report(Finding.error(name, e));
        }
        return round;
    }
}
