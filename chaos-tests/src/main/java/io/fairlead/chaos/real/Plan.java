package io.fairlead.chaos.real;

import java.time.Duration;

/**
 * The size of an experiment.
 *
 * @param members how many there are at first
 * @param program what they run at first
 * @param upgrade what they are upgraded to; the same if there is nothing newer
 * @param clients how many call at once, in each workload
 * @param rate how many calls they make in a second, all together, if none has to wait
 * @param duration how long faults are made
 * @param seed decides what faults are made, and what clients ask
 * @param isSecure whether TLS and authentication are enabled
 */
public record Plan(
        int members,
        Program program,
        Program upgrade,
        int clients,
        int rate,
        Duration duration,
        long seed,
        boolean isSecure) {
    /** A plan without TLS and authentication. */
    public Plan(int members, Program program, Program upgrade, int clients, int rate, Duration duration, long seed) {
        this(members, program, upgrade, clients, rate, duration, seed, false);
    }

    /** How long a client waits between two calls, if this many workloads share the rate. */
    Duration pause(int workloads) {
        return Duration.ofSeconds((long) clients * workloads).dividedBy(rate);
    }
}
