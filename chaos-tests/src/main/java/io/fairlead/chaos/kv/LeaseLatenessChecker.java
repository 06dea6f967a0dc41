package io.fairlead.chaos.kv;

import io.fairlead.chaos.cluster.SimCluster;
import io.fairlead.chaos.cluster.SimMember;
import io.fairlead.kv.KvResult;
import io.fairlead.kv.lease.LeaseKeeper;
import io.fairlead.raft.core.RaftServer;
import java.util.HashMap;
import java.util.Map;

/**
 * Checks that leases on the lease clock expire within the documented bound. It counts the time for which a leader
 * has had a quorum and has committed promptly, in milliseconds of that leader's clock.
 *
 * <p><b>Threads:</b> one.
 */
final class LeaseLatenessChecker {
    private static final long LABEL = 14;
    private static final long SAMPLE_NANOS = 100_000_000;

    /** The lateness that is allowed once, in addition to the grace period of a new leader. */
    private static final long ONCE_MILLIS = 2_000;

    private static final long PER_LEADER_CHANGE_MILLIS = 1_000;

    /** The first leader change after a renewal may restart the time to live, if it comes within this time. */
    private static final long RESTART_MILLIS = 36_000;

    private final SimCluster<KvResult> cluster;
    private final MemberServices services;
    private final StoreOracle oracle;
    private final Map<Long, Timer> timersByGrant = new HashMap<>();
    private long nowMillis;
    private long term;
    private long leaderMillis;
    private long lastIndex;

    /** The latest time from which the time to live of one lease may count. */
    private static final class Timer {
        long startMillis;
        int leaderChanges;
        int renewalsInFlight;
        boolean mayRestart;
    }

    LeaseLatenessChecker(SimCluster<KvResult> cluster, MemberServices services, StoreOracle oracle) {
        this.cluster = cluster;
        this.services = services;
        this.oracle = oracle;
    }

    /** Checks all leases now, and then periodically. */
    void start() {
        cluster.scheduler().scheduleAfter(SAMPLE_NANOS, LABEL, this::start);
        cluster.leader().ifPresent(this::countTime);
        if (oracle.model().hasLeaseClock()) {
            oracle.model().leases().forEach(this::checkLease);
        }
    }

    /** Records that a renewal was sent. Run the result when it has completed. */
    Runnable onRenewalSent(long lease) {
        if (!oracle.model().hasLeaseClock()) {
            return () -> restart(lease);
        }
        Timer timer = timerOf(lease);
        timer.renewalsInFlight++;
        boolean[] isDone = {false};
        Runnable complete = () -> {
            timer.renewalsInFlight -= isDone[0] ? 0 : 1;
            isDone[0] = true;
            restart(lease);
        };
        // A member that crashes never responds.
        cluster.scheduler().scheduleAfter(2 * cluster.config().requestTimeout().toNanos(), LABEL, () -> {
            if (!isDone[0]) {
                complete.run();
            }
        });
        return complete;
    }

    private void restart(long lease) {
        if (oracle.model().hasLeaseClock() && oracle.model().grantNumberOf(lease) != 0) {
            Timer timer = timerOf(lease);
            timer.startMillis = nowMillis;
            timer.leaderChanges = 0;
            timer.mayRestart = true;
        }
    }

    private Timer timerOf(long lease) {
        return timersByGrant.computeIfAbsent(oracle.model().grantNumberOf(lease), grant -> {
            Timer timer = new Timer();
            timer.startMillis = nowMillis;
            timer.mayRestart = true;
            return timer;
        });
    }

    private void countTime(SimMember<KvResult> leader) {
        RaftServer server = leader.server();
        LeaseKeeper keeper = services.leaseKeeper(leader);
        if (server == null || keeper == null || !server.isLeaderReady() || server.term() < term) {
            return;
        }
        long millis = keeper.leaseClock().confirmedMillis();
        if (server.term() != term) {
            term = server.term();
            timersByGrant.values().forEach(this::onLeaderChanged);
        } else if (server.commitIndex() >= lastIndex) {
            nowMillis += millis - leaderMillis;
        }
        leaderMillis = millis;
        lastIndex = server.lastIndex();
    }

    private void onLeaderChanged(Timer timer) {
        if (timer.mayRestart && nowMillis - timer.startMillis <= RESTART_MILLIS) {
            timer.startMillis = nowMillis;
        }
        timer.mayRestart = false;
        timer.leaderChanges++;
    }

    private void checkLease(long lease) {
        Timer timer = timerOf(lease);
        long lateMillis = nowMillis - timer.startMillis - oracle.model().ttlSecondsOf(lease) * 1000;
        long graceMillis = cluster.config().electionTimeout().toMillis() * 9 / 8;
        long allowed = ONCE_MILLIS + graceMillis + timer.leaderChanges * PER_LEADER_CHANGE_MILLIS;
        if (timer.renewalsInFlight == 0 && lateMillis > allowed) {
            oracle.reportViolation(
                    "S8",
                    "a lease that is not renewed expires on time",
                    "lease " + lease + " is " + lateMillis + " ms late after " + timer.leaderChanges
                            + " leader changes");
        }
    }
}
