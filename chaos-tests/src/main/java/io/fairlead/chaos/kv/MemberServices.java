package io.fairlead.chaos.kv;

import io.fairlead.chaos.cluster.SimCluster;
import io.fairlead.chaos.cluster.SimMember;
import io.fairlead.chaos.sim.SimWorkers;
import io.fairlead.kv.KvResult;
import io.fairlead.kv.lease.LeaseKeeper;
import io.fairlead.raft.RaftGroup;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Runs watch delivery and lease expiry on each member, as a server does. Both start shortly after the member's process,
 * run on its workers and end with it.
 *
 * <p><b>Threads:</b> one.
 */
final class MemberServices {
    private static final long LABEL = 12;
    private static final long POLL_NANOS = 10_000_000;

    private final SimCluster<KvResult> cluster;
    private final Map<Long, RunningServices> running = new HashMap<>();

    private record RunningServices(int processRun, LeaseKeeper leaseKeeper) {}

    MemberServices(SimCluster<KvResult> cluster) {
        this.cluster = cluster;
    }

    /** Starts the services on all running members, and repeats that periodically for members that restart. */
    void start() {
        cluster.members().values().forEach(this::startServicesOn);
        cluster.scheduler().scheduleAfter(POLL_NANOS, LABEL, this::start);
    }

    private void startServicesOn(SimMember<KvResult> member) {
        SimWorkers workers = member.workers();
        RaftGroup<KvResult> group = member.group();
        if (workers != null
                && group != null
                && !isRunning(member)
                && member.machine() instanceof ModelledStore store
                && !store.isClosed()) {
            store.delegate().watches().start(workers);
            running.put(
                    member.id(),
                    new RunningServices(
                            member.processRun(),
                            new LeaseKeeper(group, store.store(), workers, member.clock(), cluster.config())));
        }
    }

    /** Returns whether the services are running in the member's current process. */
    boolean isRunning(SimMember<KvResult> member) {
        RunningServices known = running.get(member.id());
        return known != null && known.processRun == member.processRun() && member.isUp();
    }

    /** Returns the lease keeper of the member's current process, or null if it has not started yet. */
    @Nullable LeaseKeeper leaseKeeper(SimMember<KvResult> member) {
        RunningServices known = running.get(member.id());
        return known == null || !isRunning(member) ? null : known.leaseKeeper;
    }
}
