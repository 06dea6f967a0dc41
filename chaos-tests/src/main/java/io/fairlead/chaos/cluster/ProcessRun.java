package io.fairlead.chaos.cluster;

import io.fairlead.chaos.sim.Randomness;
import io.fairlead.chaos.sim.SimDisk;
import io.fairlead.chaos.sim.SimTransport;
import io.fairlead.chaos.sim.SimWorkers;
import io.fairlead.chaos.sim.Trace;
import io.fairlead.raft.Membership;
import io.fairlead.raft.Metric;
import io.fairlead.raft.RaftGroup;
import io.fairlead.raft.RaftListener;
import io.fairlead.raft.RaftNode;
import io.fairlead.raft.RaftStatus;
import io.fairlead.raft.core.RaftServer;
import io.fairlead.raft.runtime.Group;
import io.fairlead.raft.spi.Command;
import io.fairlead.raft.spi.Disk;
import io.fairlead.raft.spi.Metrics;
import io.fairlead.raft.spi.StateMachine;
import io.fairlead.raft.spi.Stores;
import io.fairlead.raft.storage.FileStores;
import java.io.IOException;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * One run of a member's process, from its start to its crash or exit. It owns a real {@link RaftNode}, its groups and
 * its workers.
 *
 * <p><b>Threads:</b> one.
 */
final class ProcessRun<R> {
    /**
     * In every n-th process run, the state machine declares that it never blocks, and so runs on the consensus loop.
     */
    private static final int NON_BLOCKING_RUN_INTERVAL = 3;

    private final SimCluster<R> cluster;
    private final SimMember<R> member;
    private final int number;
    private final SimWorkers workers;

    private @Nullable Group<R> group;
    private @Nullable StateMachine<R> machine;
    private ToLongFunction<Metric> gauges = metric -> 0;

    ProcessRun(SimCluster<R> cluster, SimMember<R> member, int number) {
        this.cluster = cluster;
        this.member = member;
        this.number = number;
        this.workers = new SimWorkers(
                member.id(),
                cluster.scheduler(),
                cluster.tasks(),
                member.clock(),
                Randomness.of(cluster.seed(), "workers-" + member.id(), number),
                cluster::reportFailure);
        DiskFaults faults = member.diskFaults();
        DiskQueue queue = member.diskQueue();
        workers.setIoWait(
                name -> name.startsWith("raft-log") ? faults.nextSyncLatency() + queue.syncQueueDelayNanos() : 0);
    }

    SimWorkers workers() {
        return workers;
    }

    @Nullable Group<R> group() {
        return group;
    }

    @Nullable StateMachine<R> machine() {
        return machine;
    }

    @Nullable RaftServer raftServer() {
        return group == null ? null : group.raftServer();
    }

    long metricValue(Metric metric) {
        return gauges.applyAsLong(metric);
    }

    /** Starts the node and opens its groups. */
    void startNodeAndOpenGroups(Membership initial, Randomness random) {
        Disk disk = member.disk().mount(this::beforeDiskOperation);
        StateMachine<R> created = cluster.newStateMachine(member.id());
        RaftNode node = RaftNode.builder()
                .clusterId(member.clusterId())
                .memberId(member.id())
                .disk(disk)
                .stores(new PerGroupStores(this::createObservedStores))
                .transport(cluster.network().createTransport(member.clusterId(), member.id(), workers))
                .config(cluster.config())
                .workers(workers)
                .loops(1)
                .clock(member.clock())
                .randomness(random::next)
                .metrics((groupId, measured) -> {
                    gauges = measured;
                    return Metrics.NONE.open(groupId, measured);
                })
                .build();
        for (Long peer : cluster.members().keySet()) {
            if (peer != member.id() && cluster.areAddressesPreconfigured()) {
                node.addPeer(peer, SimTransport.addressOf(peer));
            }
        }
        RaftGroup<R> opened = node.openGroup(
                SimCluster.GROUP,
                initial,
                new ObservedMachine<>(
                        created,
                        number % NON_BLOCKING_RUN_INTERVAL == NON_BLOCKING_RUN_INTERVAL - 1,
                        this::checkAppliedCommand));
        opened.addListener(new TracingListener());
        opened.addListener(new ListenerOrderChecker(cluster::reportFailure));
        group = (Group<R>) opened;
        machine = created;
        for (SecondaryGroup secondaryGroup : cluster.secondaryGroups()) {
            SecondaryGroupMember replica = secondaryGroup.member(member.id());
            if (replica != null) {
                replica.openRaftGroup(node, initial);
            }
        }
        node.start();
        cluster.runAndReportViolation(() -> {
            member.invariants().onStarted(member);
            cluster.secondaryGroups().forEach(secondaryGroup -> secondaryGroup.checkInvariantsAfterStart(member.id()));
        });
    }

    private void checkAppliedCommand(Command command) {
        if (cluster.hasNoFailure()) {
            try {
                member.invariants().onApplied(member, command);
            } catch (AssertionError violation) {
                cluster.reportFailure(violation);
            }
        }
    }

    private Stores createObservedStores(long groupId) {
        for (SecondaryGroup secondaryGroup : cluster.secondaryGroups()) {
            SecondaryGroupMember replica = secondaryGroup.member(member.id());
            if (replica != null && secondaryGroup.groupId() == groupId) {
                return new ObservedStores(
                        new FileStores(),
                        replica.durableLogModel(),
                        snapshot -> cluster.runAndReportViolation(
                                () -> secondaryGroup.invariants().onSnapshot(replica, snapshot)));
            }
        }
        return new ObservedStores(
                new FileStores(),
                member.durableLogModel(),
                snapshot ->
                        cluster.runAndReportViolation(() -> member.invariants().onSnapshot(member, snapshot)));
    }

    private void beforeDiskOperation(SimDisk.Operation operation, String path, int bytes) throws IOException {
        if (cluster.trace().isEchoing() && operation != SimDisk.Operation.READ) {
            cluster.trace().recordEvent(member.id(), "disk: " + operation + " " + bytes, path);
        }
        member.diskFaults().maybeInjectCrashOrError(member, operation, path, bytes);
        if (operation == SimDisk.Operation.SYNC && cluster.tasks().isOnConsensusLoop()) {
            // Add the disk latency to a sync on the consensus loop. The log writer's latency is added before its task
            // starts.
            cluster.tasks()
                    .consumeTime(member.diskFaults().nextSyncLatency()
                            + member.diskQueue().syncQueueDelayNanos());
        }
        member.diskQueue().chargeBandwidthForOperation(operation, path, bytes);
    }

    /** Records the group's events in the trace, and reports elections and stops to the cluster. */
    private final class TracingListener implements RaftListener {
        @Override
        public void onRoleChanged(RaftStatus.Role role, long term, long leader, String reason) {
            cluster.trace()
                    .recordStateChange(
                            member.id(),
                            toTraceState(role),
                            "is " + role + " in term " + term + ", leader " + leader + ":",
                            reason);
            if (number == member.processRun() && role == RaftStatus.Role.LEADER) {
                cluster.runAndReportViolation(() -> cluster.notifyLeaderObservers(member));
            }
        }

        @Override
        public void onSnapshotInstalled(long from, long index, long bytes, long tookNanos) {
            cluster.trace().recordEvent(member.id(), "installed a snapshot from member " + from + " at", index);
        }

        @Override
        public void onStopped(@Nullable Throwable cause) {
            member.onGroupStopped(number, cause);
        }
    }

    private static Trace.State toTraceState(RaftStatus.Role role) {
        return switch (role) {
            case LEADER -> Trace.State.LEADER;
            case PRE_CANDIDATE, CANDIDATE -> Trace.State.CANDIDATE;
            default -> Trace.State.FOLLOWER;
        };
    }

    /** Kills the process: stops its workers and discards its in-memory state. */
    void kill() {
        workers.kill();
        group = null;
        machine = null;
        for (SecondaryGroup secondaryGroup : cluster.secondaryGroups()) {
            SecondaryGroupMember replica = secondaryGroup.member(member.id());
            if (replica != null) {
                replica.onProcessEnded();
            }
        }
    }
}
