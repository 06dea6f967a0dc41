package io.fairlead.chaos.real;

import java.time.Duration;

/**
 * The parameters of an experiment.
 *
 * @param members the initial number of members
 * @param program the server that the members start with
 * @param upgrade the server to upgrade to; equal to {@code program} if there is no upgrade
 * @param clients the number of concurrent clients per workload
 * @param rate the number of calls per second of all clients together
 * @param duration how long faults are injected
 * @param seed the seed for faults and requests
 * @param isSecure whether TLS and authentication are enabled
 * @param applications the number of processes that connect to the members with {@code fairlead-store}
 */
public record ExperimentPlan(
        int members,
        Program program,
        Program upgrade,
        int clients,
        int rate,
        Duration duration,
        long seed,
        boolean isSecure,
        int applications) {
    /** A plan without connected applications. */
    public ExperimentPlan(
            int members,
            Program program,
            Program upgrade,
            int clients,
            int rate,
            Duration duration,
            long seed,
            boolean isSecure) {
        this(members, program, upgrade, clients, rate, duration, seed, isSecure, 0);
    }

    /** A plan without TLS and authentication. */
    public ExperimentPlan(
            int members, Program program, Program upgrade, int clients, int rate, Duration duration, long seed) {
        this(members, program, upgrade, clients, rate, duration, seed, false);
    }

    /** Returns a number of clients per workload that reaches the rate while calls take 100 ms, from 10 to 200. */
    public static int clientsFor(int rate, int workloads) {
        return Math.max(10, Math.min(200, rate / workloads / 10));
    }
}
