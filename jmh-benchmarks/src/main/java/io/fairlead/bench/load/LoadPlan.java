package io.fairlead.bench.load;

import java.time.Duration;
import java.util.List;

/**
 * The parameters of a load run.
 *
 * @param workload the contents of the requests
 * @param connections the number of connections to the servers
 * @param clients the number of requests in flight in closed-loop mode
 * @param rate the requests per second in open-loop mode, or 0 for closed-loop mode
 * @param randomArrivals whether open-loop requests are sent at random instead of fixed intervals
 * @param maxInFlight the maximum number of requests in flight in open-loop mode
 * @param threads the number of event loops that send requests
 * @param warmUpOps the number of warm-up requests
 * @param ops the number of measured requests, or 0 for no limit
 * @param duration the duration of the measurement, or zero for no limit
 * @param pids the processes whose CPU time and memory are measured
 * @param fill whether every key is written, or every lease granted, before the run
 * @param watchSettings the watches that are open during the run
 */
public record LoadPlan(
        Workload workload,
        int connections,
        int clients,
        double rate,
        boolean randomArrivals,
        int maxInFlight,
        int threads,
        long warmUpOps,
        long ops,
        Duration duration,
        List<Long> pids,
        boolean fill,
        WatchSettings watchSettings) {
    /** Validates the parameters. */
    public LoadPlan {
        if (ops <= 0 && (duration.isZero() || duration.isNegative())) {
            throw new IllegalArgumentException("either ops or duration must be positive");
        }
        requirePositive("connections", connections);
        requirePositive("clients", clients);
        requirePositive("threads", threads);
        requirePositive("max-in-flight", maxInFlight);
        if (threads > connections) {
            throw new IllegalArgumentException(
                    "threads is " + threads + ", must be at most connections (" + connections + ")");
        }
        pids = List.copyOf(pids);
    }

    /** Creates a plan without watches. */
    public LoadPlan(
            Workload workload,
            int connections,
            int clients,
            double rate,
            boolean randomArrivals,
            int maxInFlight,
            int threads,
            long warmUpOps,
            long ops,
            Duration duration,
            List<Long> pids,
            boolean fill) {
        this(
                workload,
                connections,
                clients,
                rate,
                randomArrivals,
                maxInFlight,
                threads,
                warmUpOps,
                ops,
                duration,
                pids,
                fill,
                WatchSettings.NONE);
    }

    private static void requirePositive(String name, int value) {
        if (value < 1) {
            throw new IllegalArgumentException(name + " is " + value + ", must be at least 1");
        }
    }

    /**
     * Returns whether requests are sent on a schedule (open loop) instead of after the previous response (closed loop).
     */
    public boolean isOpenLoop() {
        return rate > 0;
    }

    LoadPlan buildPreloadPlan() {
        boolean leases = workload.mix().contains(Operation.RENEW)
                || workload.mix().contains(Operation.ATTACH)
                || workload.mix().contains(Operation.LOCK);
        Workload fill = workload.withOperation(leases ? Operation.GRANT : Operation.PUT, true);
        int width = (int) Math.min(Math.max(clients, 64L), fill.keySpace());
        return new LoadPlan(
                fill, connections, width, 0, false, width, 1, 0, fill.keySpace(), Duration.ZERO, List.of(), false);
    }
}
