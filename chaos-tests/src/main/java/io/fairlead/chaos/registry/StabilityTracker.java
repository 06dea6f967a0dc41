package io.fairlead.chaos.registry;

import static io.fairlead.chaos.registry.RunContext.SECONDS;

import io.fairlead.chaos.cluster.SimMember;
import io.fairlead.chaos.faults.Fault;
import io.fairlead.chaos.sim.SimWorkers;
import io.fairlead.raft.core.RaftServer;
import java.util.List;

/**
 * Tracks how long the cluster has had one ready leader and no fault, and derives the failure detection deadlines from
 * that.
 */
final class StabilityTracker {
    /** The time that failure detection may take in addition to the TTL. */
    private static final long SLACK = 2 * SECONDS;

    /** What the lease clock may add at a leader change, in addition to the grace period. */
    private static final long LEASE_CLOCK_DELAY = 3 * SECONDS / 2;

    /** The time that is added to a fault's duration before a gracefully stopped member is restarted. */
    private static final long STOP_TIME = 3 * SECONDS;

    /** The time that the leader may take to notice that it has no quorum. */
    private static final long QUORUM_DETECTION = SECONDS;

    private final RunContext run;
    private final List<Fault> faults;
    private long term;
    private long stableSince;
    private long sampledAt;
    private long stableTime;
    private int disruptions;
    private long lastQuorum;
    private long timeWithoutQuorum;

    StabilityTracker(RunContext run, List<Fault> faults) {
        this.run = run;
        this.faults = faults;
    }

    /** Samples the leader and the active faults. Must be called several times per election timeout. */
    void updateStableSince() {
        long now = run.now();
        boolean wasStable = stableSince < sampledAt;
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
        if (stableSince <= sampledAt) {
            stableTime += now - sampledAt;
        } else if (wasStable) {
            disruptions++;
        }
        if (run.cluster().members().values().stream().anyMatch(this::leadsQuorum)) {
            lastQuorum = now;
        } else if (sampledAt - lastQuorum > QUORUM_DETECTION) {
            timeWithoutQuorum += now - sampledAt;
        }
        sampledAt = now;
    }

    private boolean leadsQuorum(SimMember<?> leader) {
        if (!leader.isLeader() || !isRunning(leader)) {
            return false;
        }
        long responding = run.cluster().members().values().stream()
                .filter(member -> member == leader
                        || (isRunning(member) && !run.cluster().network().linkFaults(member.id(), leader.id()).blocked))
                .count();
        return 2 * responding > run.cluster().initialVoterCount();
    }

    private boolean isRunning(SimMember<?> member) {
        SimWorkers workers = member.workers();
        return member.isUp() && workers != null && workers.pausedUntil() <= run.now();
    }

    /** Returns the total time for which the cluster has been stable. */
    long stableTime() {
        return stableTime;
    }

    /** Returns how often a fault or a leader change has ended a stable period. */
    int disruptions() {
        return disruptions;
    }

    /** Returns a lower bound of the total time in which no leader had a quorum. It must not count toward a TTL. */
    long timeWithoutQuorum() {
        return timeWithoutQuorum;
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

    /** Returns the time by which a timeout that began at {@code start} must have taken effect. */
    long failureDetectionDeadline(long start, long timeout) {
        return Math.max(timeoutEnd(start, timeout), timeoutEnd(0, timeout) + LEASE_CLOCK_DELAY) + SLACK;
    }

    /** Returns the latest end of a timeout that began at {@code start}. A new leader may restart the timeout. */
    long timeoutEnd(long start, long timeout) {
        long grace = run.cluster().config().electionTimeout().toNanos() * 9 / 8;
        return Math.max(
                start + run.maxDurationWithClockDrift(timeout),
                stableSince + run.maxDurationWithClockDrift(timeout + grace));
    }
}
