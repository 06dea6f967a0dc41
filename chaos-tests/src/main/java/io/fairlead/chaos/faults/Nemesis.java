package io.fairlead.chaos.faults;

import io.fairlead.chaos.cluster.DiskFaults;
import io.fairlead.chaos.cluster.SimCluster;
import io.fairlead.chaos.cluster.SimMember;
import io.fairlead.chaos.sim.LinkFaults;
import io.fairlead.chaos.sim.Randomness;
import io.fairlead.chaos.sim.SimWorkers;
import io.fairlead.raft.RaftGroup;
import io.fairlead.raft.message.AppendEntries;
import io.fairlead.raft.message.AppendEntriesReply;
import io.fairlead.raft.message.Heartbeat;
import io.fairlead.raft.message.InstallSnapshot;
import io.fairlead.raft.message.RaftMessage;
import io.fairlead.raft.message.ReadIndexReply;
import io.fairlead.raft.message.RequestVote;
import io.fairlead.raft.message.RequestVoteReply;
import io.fairlead.raft.message.SnapshotChunk;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Injects the faults of a plan into a cluster, and removes them again.
 *
 * <p><b>Threads:</b> one.
 */
public final class Nemesis {
    private static final long LABEL = 8;
    private static final long MILLIS = 1_000_000;
    private static final long MAX_PAUSE = 4_000 * MILLIS;
    private static final List<Class<? extends RaftMessage>> FILTERED = List.of(
            AppendEntries.class,
            AppendEntriesReply.class,
            Heartbeat.class,
            RequestVote.class,
            RequestVoteReply.class,
            InstallSnapshot.class,
            SnapshotChunk.class,
            ReadIndexReply.class);

    private final SimCluster<?> cluster;
    private final List<Long> ids;
    private final Partitions partitions;
    private final CrashPointInjector triggers;
    private final MembershipNemesis membership;
    private final DataLossInjector dataLoss;
    private final Map<FaultKind, Long> faultCounts = new EnumMap<>(FaultKind.class);
    private boolean active = true;

    /** Creates a fault injector for a cluster. It also changes the membership if the plan says so. */
    public Nemesis(SimCluster<?> cluster) {
        this.cluster = cluster;
        this.ids = List.copyOf(cluster.members().keySet());
        this.partitions = new Partitions(cluster.network(), ids);
        this.triggers = new CrashPointInjector(this, cluster);
        this.membership = new MembershipNemesis(cluster);
        this.dataLoss = new DataLossInjector(this, cluster, membership);
    }

    /** Schedules all faults of a plan. */
    public void scheduleFaults(FaultPlan plan) {
        for (Fault fault : plan.faults()) {
            cluster.scheduler().scheduleAt(fault.at(), LABEL, () -> {
                if (active) {
                    injectFault(fault);
                }
            });
        }
    }

    /** Returns how often each kind of fault was injected. */
    public Map<FaultKind, Long> faultCounts() {
        return faultCounts;
    }

    void countFault(FaultKind kind) {
        faultCounts.merge(kind, 1L, Long::sum);
    }

    private void injectFault(Fault fault) {
        countFault(fault.kind());
        Randomness random = Randomness.of(fault.choice(), "fault");
        cluster.trace().recordEvent(0, "fault:", fault);
        switch (fault.kind()) {
            case NET_DELAY, NET_LOSS, NET_DUPLICATE, NET_OLD_TERM, NET_CAPACITY -> degradeLinks(fault.kind(), random);
            case NET_CLOG -> pickLink(random).cloggedUntil = cluster.scheduler().now() + fault.duration();
            case NET_RESET -> cluster.network().resetConnection(random.pick(ids), random.pick(ids));
            case NET_TYPE_FILTER -> dropMessageType(fault, random);
            case PART_HALVES, PART_SPLIT, PART_ISOLATE, PART_ASYMMETRIC, PART_BRIDGE, PART_RING ->
                partitionNetwork(fault, random);
            case PROC_TRIGGER -> triggers.enable(random);
            case PROC_CRASH ->
                killAndRestart(pickTarget(random), member -> member.crash("planned fault"), fault, random);
            case PROC_CRASH_ALL ->
                ids.forEach(id -> killAndRestart(
                        cluster.member(id), member -> member.crash("power loss on all machines"), fault, random));
            case PROC_EXIT ->
                killAndRestart(pickTarget(random), member -> member.exitProcess("planned fault"), fault, random);
            case PROC_STOP -> stopAndRestart(pickTarget(random), fault, random);
            case PROC_PAUSE, PROC_SLOW -> pauseOrSlowDown(pickTarget(random), fault, random);
            case DISK_CRASH ->
                cluster.members()
                        .values()
                        .forEach(member ->
                                member.diskFaults().crashAtOperation = random.chance(0.5) ? random.unit() * 0.01 : 0);
            case DISK_SLOW, DISK_STUCK, DISK_ERROR, DISK_READ_ERROR, DISK_FULL ->
                injectDiskFault(pickTarget(random), fault, random);
            case DISK_ROT, DISK_MISDIRECT, DISK_WIPE -> dataLoss.injectCorruption(fault, pickTarget(random), random);
            case CLOCK_DRIFT -> {} // Clock drift is set when the cluster is created.
            case CLOCK_STEP -> pickTarget(random).clock().shiftWallClock(random.between(-288_000, 288_000));
            case CLOCK_JUMP -> pickTarget(random).clock().jumpForward(random.logUniform(MILLIS, 5_000 * MILLIS));
            case CONFIG_CHANGE -> {
                if (!dataLoss.hasRecentLoss()) {
                    membership.requestRandomChange(random);
                }
            }
            case CONFIG_TRANSFER -> transferLeadership(random);
            case SNAPSHOT -> takeSnapshot(pickTarget(random));
            case LOSS_BIT, LOSS_LOG, LOSS_STATE, LOSS_DISK -> dataLoss.injectDataLoss(fault, random);
        }
    }

    private void scheduleUnlessFaultsEnded(long delay, Runnable action) {
        cluster.scheduler().scheduleAfter(delay, LABEL, () -> {
            if (active) {
                action.run();
            }
        });
    }

    /** Picks the target of a fault. Prefers the leader, where faults have the greatest effect. */
    private SimMember<?> pickTarget(Randomness random) {
        SimMember<?> leader = cluster.leader().orElse(null);
        return leader != null && random.chance(0.5) ? leader : cluster.member(random.pick(ids));
    }

    // Network faults

    private LinkFaults pickLink(Randomness random) {
        return cluster.network().linkFaults(random.pick(ids), random.pick(ids));
    }

    private void degradeLinks(FaultKind kind, Randomness random) {
        double strength = random.unit();
        for (Long from : ids) {
            for (Long to : ids) {
                LinkFaults link = cluster.network().linkFaults(from, to);
                double share = strength * random.unit();
                switch (kind) {
                    case NET_DELAY -> {
                        link.minDelay = (long) (share * 20 * MILLIS);
                        link.meanExtraDelay = random.unit() * strength * 60 * MILLIS;
                    }
                    case NET_LOSS -> link.loss = share * 0.3;
                    case NET_DUPLICATE -> {
                        link.duplicate = share * 0.5;
                        link.duplicateSpread = random.logUniform(MILLIS, 10_000 * MILLIS);
                    }
                    case NET_OLD_TERM -> link.replayLate = share * 0.02;
                    default -> link.capacity = random.between(2, 20);
                }
            }
        }
    }

    private void dropMessageType(Fault fault, Randomness random) {
        LinkFaults link = pickLink(random);
        link.droppedKind = random.pick(FILTERED);
        scheduleUnlessFaultsEnded(fault.duration(), () -> link.droppedKind = null);
    }

    private void partitionNetwork(Fault fault, Randomness random) {
        Partitions.Partition partition = randomPartition(fault.kind(), random);
        partitions.add(partition);
        scheduleUnlessFaultsEnded(fault.duration(), () -> partitions.remove(partition));
    }

    private Partitions.Partition randomPartition(FaultKind kind, Randomness random) {
        List<Long> order = new ArrayList<>(ids);
        random.shuffle(order);
        long isolated = pickTarget(random).id();
        int half = 1 + (int) random.below(Math.max(1, ids.size() - 1));
        boolean blocksInbound = random.chance(0.5);
        return switch (kind) {
            case PART_SPLIT -> (from, to) -> order.indexOf(from) < half != order.indexOf(to) < half;
            case PART_HALVES ->
                (from, to) -> order.indexOf(from) < ids.size() / 2 != order.indexOf(to) < ids.size() / 2;
            case PART_ISOLATE -> (from, to) -> from == isolated || to == isolated;
            case PART_ASYMMETRIC -> (from, to) -> blocksInbound ? to == isolated : from == isolated;
            case PART_BRIDGE ->
                (from, to) -> order.indexOf(from) > 0
                        && order.indexOf(to) > 0
                        && order.indexOf(from) <= ids.size() / 2 != order.indexOf(to) <= ids.size() / 2;
            default ->
                (from, to) -> {
                    int distance = Math.abs(order.indexOf(from) - order.indexOf(to));
                    return Math.min(distance, ids.size() - distance) > (ids.size() / 2 + 1) / 2;
                };
        };
    }

    // Process and disk faults

    private void killAndRestart(SimMember<?> member, Consumer<SimMember<?>> kill, Fault fault, Randomness random) {
        kill.accept(member);
        restartLater(member, random.chance(0.3) ? random.below(5 * MILLIS) : fault.duration());
    }

    /** Restarts a member after a delay, if it is down then. If fault injection ends first, the restart is skipped. */
    void restartLater(SimMember<?> member, long delay) {
        scheduleUnlessFaultsEnded(delay, member::start);
    }

    private void stopAndRestart(SimMember<?> member, Fault fault, Randomness random) {
        member.stopGracefully(Duration.ofMillis(random.below(2_000)));
        scheduleUnlessFaultsEnded(3_000 * MILLIS + fault.duration(), () -> {
            member.exitProcess("it did not stop in time");
            member.start();
        });
    }

    private void pauseOrSlowDown(SimMember<?> member, Fault fault, Randomness random) {
        SimWorkers workers = member.workers();
        if (workers == null) {
            return;
        }
        if (fault.kind() == FaultKind.PROC_PAUSE) {
            workers.pauseUntil(cluster.scheduler().now() + Math.min(MAX_PAUSE, fault.duration()));
        } else {
            workers.slowDown(2 + 50 * random.unit());
            scheduleUnlessFaultsEnded(fault.duration(), () -> workers.slowDown(1));
        }
    }

    private void injectDiskFault(SimMember<?> member, Fault fault, Randomness random) {
        DiskFaults disk = member.diskFaults();
        switch (fault.kind()) {
            case DISK_SLOW -> {
                disk.meanExtraLatency = random.logUniform(MILLIS, 500 * MILLIS);
                scheduleUnlessFaultsEnded(fault.duration(), () -> disk.meanExtraLatency = 100_000);
            }
            case DISK_STUCK -> disk.stallUntil(cluster.scheduler().now() + fault.duration());
            case DISK_ERROR -> {
                disk.failure = random.unit() * 0.2;
                scheduleUnlessFaultsEnded(fault.duration(), () -> {
                    disk.failure = 0;
                    restartLater(member, 10 * MILLIS);
                });
            }
            case DISK_READ_ERROR -> {
                disk.readFailure = random.unit() * 0.2;
                scheduleUnlessFaultsEnded(fault.duration(), () -> {
                    disk.readFailure = 0;
                    restartLater(member, 10 * MILLIS);
                });
            }
            default -> {
                member.allowStopWithError("its disk gets full");
                member.disk().setCapacity(member.disk().usedBytes() + random.below(20_000));
                scheduleUnlessFaultsEnded(fault.duration(), () -> {
                    member.disk().setCapacity(Long.MAX_VALUE);
                    restartLater(member, 10 * MILLIS);
                });
            }
        }
    }

    // Administrative operations

    private void transferLeadership(Randomness random) {
        RaftGroup<?> group = pickTarget(random).group();
        if (group != null) {
            ignoreResult(group.transferLeadership(random.chance(0.5) ? 0 : random.pick(ids)));
        }
    }

    private static void takeSnapshot(SimMember<?> member) {
        RaftGroup<?> group = member.group();
        if (group != null) {
            ignoreResult(group.takeSnapshot());
        }
    }

    static void ignoreResult(java.util.concurrent.CompletionStage<?> stage) {
        stage.exceptionally(failure -> null).toCompletableFuture().isDone();
    }

    /** Returns whether a requested membership change is still pending. */
    public boolean pollForPendingMembershipChange() {
        return membership.pruneAndCheckPendingChanges();
    }

    /** Ends all faults, and restarts the members that are down. */
    public void healAll() {
        endFaults();
        cluster.members().values().forEach(SimMember::start);
    }

    /** Ends all faults, without restarting the members that are down. */
    public void endFaults() {
        active = false;
        triggers.disable();
        partitions.clear();
        cluster.network().stopReplays();
        for (Long from : ids) {
            for (Long to : ids) {
                LinkFaults link = cluster.network().linkFaults(from, to);
                link.clearFaults();
                link.minDelay = 50_000;
                link.meanExtraDelay = 200_000;
            }
        }
        for (SimMember<?> member : cluster.members().values()) {
            member.diskFaults().clearFaults();
            member.disk().setCapacity(Long.MAX_VALUE);
            SimWorkers workers = member.workers();
            if (workers != null) {
                workers.slowDown(1);
            }
        }
    }
}
