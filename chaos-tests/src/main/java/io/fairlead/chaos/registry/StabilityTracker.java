package io.fairlead.chaos.registry;

import static io.fairlead.chaos.registry.RunContext.SECONDS;

import io.fairlead.chaos.cluster.SimMember;
import io.fairlead.chaos.faults.Fault;
import io.fairlead.raft.core.RaftServer;
import java.util.List;

/**
 * Tracks how long the cluster has had one ready leader and no fault, and derives the failure detection deadlines from
 * that.
 */
final class StabilityTracker {
    /** The time that failure detection may take in addition to the TTL. */
    private static final long SLACK = 2 * SECONDS;

    /** The time that is added to a fault's duration before a gracefully stopped member is restarted. */
    private static final long STOP_TIME = 3 * SECONDS;

    private final RunContext run;
    private final List<Fault> faults;
    private long term;
    private long stableSince;

    StabilityTracker(RunContext run, List<Fault> faults) {
        this.run = run;
        this.faults = faults;
    }

    /** Samples the leader and the active faults. Must be called several times per election timeout. */
    void updateStableSince() {
        long now = run.now();
        long currentTerm = run.cluster()
                .leader()
                .map(SimMember::server)
                .filter(RaftServer::isLeaderReady)
                .map(RaftServer::term)
                .orElse(0L);
        if (currentTerm == 0 || currentTerm != term) {
            stableSince = now;
        }
        term = currentTerm;
        for (Fault fault : faults) {
            if (fault.at() <= now) {
                stableSince = Math.max(stableSince, Math.min(now, disruptionEndTime(fault)));
            }
        }
    }

    /**
     * Returns the time until which a fault may delay failure detection. Clock faults must not delay it, and a
     * leadership transfer may only if the term changes.
     */
    private static long disruptionEndTime(Fault fault) {
        return switch (fault.kind()) {
            case CLOCK_STEP, CLOCK_DRIFT, SNAPSHOT -> 0;
            case NET_RESET, CONFIG_TRANSFER -> fault.at();
            case PROC_STOP -> fault.at() + STOP_TIME + fault.duration();
            default -> fault.at() + fault.duration();
        };
    }

    /** Returns the time since which the cluster has been stable. */
    long stableSince() {
        return stableSince;
    }

    /**
     * Returns the time by which a timeout that began at {@code start} must have taken effect. A new leader may restart
     * the timeout.
     */
    long failureDetectionDeadline(long start, long timeout) {
        long grace = run.cluster().config().electionTimeout().toNanos() * 9 / 8;
        return Math.max(
                        start + run.maxDurationWithClockDrift(timeout),
                        stableSince + run.maxDurationWithClockDrift(timeout + grace))
                + SLACK;
    }
}
