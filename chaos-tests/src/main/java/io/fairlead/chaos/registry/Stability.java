package io.fairlead.chaos.registry;

import static io.fairlead.chaos.registry.Run.SECONDS;

import io.fairlead.chaos.cluster.SimMember;
import io.fairlead.chaos.faults.Fault;
import io.fairlead.raft.core.RaftServer;
import java.util.List;

/**
 * Tracks how long the cluster has had one ready leader and no fault, and derives the failure detection deadlines from
 * that.
 */
final class Stability {
    /** The time that failure detection may take in addition to the TTL. */
    private static final long SLACK = 2 * SECONDS;

    /** The time that is added to a fault's duration before a gracefully stopped member is restarted. */
    private static final long STOP_TIME = 3 * SECONDS;

    private final Run run;
    private final List<Fault> faults;
    private long term;
    private long since;

    Stability(Run run, List<Fault> faults) {
        this.run = run;
        this.faults = faults;
    }

    /** Samples the leader and the active faults. Must be called several times per election timeout. */
    void update() {
        long now = run.now();
        long present = run.cluster()
                .leader()
                .map(SimMember::server)
                .filter(RaftServer::isReady)
                .map(RaftServer::term)
                .orElse(0L);
        if (present == 0 || present != term) {
            since = now;
        }
        term = present;
        for (Fault fault : faults) {
            if (fault.at() <= now) {
                since = Math.max(since, Math.min(now, disturbsUntil(fault)));
            }
        }
    }

    /**
     * Returns the time until which a fault may delay failure detection. Clock faults must not delay it, and a
     * leadership transfer may only if the term changes.
     */
    private static long disturbsUntil(Fault fault) {
        return switch (fault.kind()) {
            case CLOCK_STEP, CLOCK_DRIFT, SNAPSHOT -> 0;
            case NET_RESET, CONFIG_TRANSFER -> fault.at();
            case PROC_STOP -> fault.at() + STOP_TIME + fault.duration();
            default -> fault.at() + fault.duration();
        };
    }

    /** Returns the time since which the cluster has been stable. */
    long since() {
        return since;
    }

    /**
     * Returns the time by which a timeout that began at {@code start} must have taken effect. A new leader may restart
     * the timeout.
     */
    long deadline(long start, long timeout) {
        long grace = run.cluster().config().electionTimeout().toNanos() * 9 / 8;
        return Math.max(start + run.atMost(timeout), since + run.atMost(timeout + grace)) + SLACK;
    }
}
