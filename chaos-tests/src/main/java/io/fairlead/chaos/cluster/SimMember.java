package io.fairlead.chaos.cluster;

import io.fairlead.chaos.invariant.DurableImage;
import io.fairlead.chaos.invariant.Invariants;
import io.fairlead.chaos.invariant.MemberView;
import io.fairlead.chaos.sim.Randomness;
import io.fairlead.chaos.sim.SimClock;
import io.fairlead.chaos.sim.SimDisk;
import io.fairlead.chaos.sim.SimWorkers;
import io.fairlead.chaos.sim.SimulatedCrash;
import io.fairlead.chaos.sim.Trace;
import io.fairlead.raft.GroupStoppedException;
import io.fairlead.raft.Membership;
import io.fairlead.raft.Metric;
import io.fairlead.raft.RaftGroup;
import io.fairlead.raft.core.RaftServer;
import io.fairlead.raft.message.RaftMessage;
import io.fairlead.raft.message.RepairState;
import io.fairlead.raft.runtime.Group;
import io.fairlead.raft.spi.StateMachine;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One member of a simulated cluster. Its disk and clock persist, while each {@linkplain ProcessRun process run} has a new,
 * real {@link io.fairlead.raft.RaftNode}.
 *
 * <p><b>Threads:</b> one.
 */
public final class SimMember<R> implements MemberView {
    private final SimCluster<R> cluster;
    private final long id;
    private final SimDisk disk;
    private final SimClock clock;
    private final Randomness random;
    private final ObservedLog.DurableLogModel durableLogModel;
    private int stateLossCount;
    private final DiskFaults diskFaults;
    private final DiskQueue diskQueue;

    private long clusterId = SimCluster.CLUSTER;
    private Membership initial;
    private @Nullable Invariants invariants;
    private int processRun;
    private int stoppingRun;
    private int intactRun;
    private @Nullable ProcessRun<R> currentProcess;
    private boolean mayFail;
    private boolean corrupt;
    private boolean permanentlyDown;
    private boolean mayBeRefused;

    SimMember(SimCluster<R> cluster, long id, Membership initialMembers, double clockRate) {
        this.cluster = cluster;
        this.id = id;
        this.initial = initialMembers;
        long seed = cluster.seed();
        this.random = Randomness.of(seed, "member", id);
        this.disk = new SimDisk(Randomness.of(seed, "disk", id));
        this.clock = new SimClock(cluster.tasks(), random.below(1_000_000_000_000L), clockRate);
        this.durableLogModel = new ObservedLog.DurableLogModel(id);
        this.diskQueue = new DiskQueue(cluster.scheduler(), cluster.tasks());
        this.diskFaults = new DiskFaults(Randomness.of(seed, "disk-faults", id), cluster.scheduler());
    }

    @Override
    public long id() {
        return id;
    }

    @Override
    public int processRun() {
        return processRun;
    }

    @Override
    public @Nullable RaftServer server() {
        return currentProcess == null ? null : currentProcess.raftServer();
    }

    @Override
    public DurableImage durableState() {
        return durableLogModel.durableImage();
    }

    /** Returns whether the member's process is running. */
    public boolean isUp() {
        return currentProcess != null && currentProcess.workers().isAlive();
    }

    /** Returns whether the member considers itself the leader. */
    public boolean isLeader() {
        RaftServer server = server();
        return server != null && isUp() && server.isLeader();
    }

    /** Returns whether the member's process is still running but is shutting down. */
    public boolean isStopping() {
        return isUp() && stoppingRun == processRun;
    }

    /** Returns the member's Raft group, or null while the member is down. */
    public @Nullable RaftGroup<R> group() {
        return currentProcess != null && isUp() ? currentProcess.group() : null;
    }

    /** Returns the state machine of the running process, or null while the member is down. */
    public @Nullable StateMachine<R> machine() {
        return currentProcess != null && isUp() ? currentProcess.machine() : null;
    }

    /** Returns the workers of the running process, or null while the member is down. */
    public @Nullable SimWorkers workers() {
        return currentProcess != null && isUp() ? currentProcess.workers() : null;
    }

    /** Returns the current value of a metric of the member's Raft group. */
    public long metricValue(Metric metric) {
        return currentProcess == null ? 0 : currentProcess.metricValue(metric);
    }

    /** Returns the member's disk, which survives restarts. */
    public SimDisk disk() {
        return disk;
    }

    /** Returns the member's local clock. */
    public SimClock clock() {
        return clock;
    }

    ObservedLog.DurableLogModel durableLogModel() {
        return durableLogModel;
    }

    /** Returns the faults that are injected into the member's disk. */
    public DiskFaults diskFaults() {
        return diskFaults;
    }

    /** Returns the bandwidth model of the member's disk. */
    public DiskQueue diskQueue() {
        return diskQueue;
    }

    /**
     * Starts the member's process, unless it is running or permanently down. A crash during startup also counts as a
     * process run.
     */
    public void start() {
        if (isUp() || permanentlyDown) {
            return;
        }
        processRun++;
        ProcessRun<R> process = new ProcessRun<>(cluster, this, processRun);
        currentProcess = process;
        mayFail = corrupt || diskFaults.isFailing() || disk.hasCapacityLimit();
        cluster.trace().recordStateChange(id, Trace.State.UP, "starts", "run " + processRun);
        try {
            process.startNodeAndOpenGroups(initial, random);
        } catch (SimulatedCrash crash) {
            cluster.trace().recordStateChange(id, Trace.State.DOWN, "crashes during startup", crash.getMessage());
        } catch (RuntimeException | AssertionError failure) {
            onStartFailed(failure);
        }
    }

    /**
     * Attempts a start that the data directory should cause to be rejected. Returns true if the member started anyway.
     */
    public boolean startExpectingRejection() {
        mayBeRefused = true;
        start();
        mayBeRefused = false;
        return isUp();
    }

    /** Returns the ID of the cluster for which the member is configured. */
    public long clusterId() {
        return clusterId;
    }

    /** Configures the member to join the given cluster at its next start. Its disk is kept. */
    public void configureToJoin(long newClusterId) {
        clusterId = newClusterId;
        invariants = null;
        initial = new Membership(List.of(), List.of());
    }

    /**
     * Records that a tool has modified the disk while the member was down, so that the next recovered log is accepted
     * unchecked.
     */
    public void onDiskModified() {
        durableLogModel.reset();
    }

    /** Returns the invariants of the cluster for which the member is configured. */
    Invariants invariants() {
        Invariants known = invariants;
        if (known == null) {
            known = cluster.invariants(clusterId);
            invariants = known;
        }
        return known;
    }

    private void onStartFailed(Throwable failure) {
        cluster.trace().recordStateChange(id, Trace.State.DOWN, "cannot start", failure);
        kill();
        disk.crash();
        if (failure instanceof AssertionError) {
            cluster.reportFailure(failure);
        } else if (corrupt) {
            permanentlyDown = true;
        } else if (!mayFail && !mayBeRefused) {
            cluster.reportFailure(new AssertionError("member " + id + " cannot start: " + failure, failure));
        }
    }

    /** Handles the stop of one of the member's Raft groups. If an error caused the stop, the process crashes. */
    void onGroupStopped(int expectedRun, @Nullable Throwable cause) {
        if (expectedRun != processRun || !isUp() || cause == null) {
            return;
        }
        cluster.trace().recordEvent(id, "stops:", cause);
        if (cluster.config().stopsWhenRemoved() && cause instanceof GroupStoppedException stop && stop.isRemoval()) {
            return;
        }
        if (!mayFail) {
            cluster.reportFailure(
                    cause instanceof AssertionError
                            ? cause
                            : new AssertionError("member " + id + " stopped: " + cause, cause));
        }
        cluster.scheduler().scheduleAfter(1_000_000, id, () -> {
            if (expectedRun == processRun && isUp()) {
                crash("its group has stopped");
            }
        });
    }

    /** Allows the current process to stop with an error, because a fault was injected. */
    public void allowStopWithError(String reason) {
        cluster.trace().recordEvent(id, "may fail:", reason);
        mayFail = true;
    }

    /**
     * Records that the member's durable data was corrupted. The member may then stop or refuse to start, but must not
     * violate safety.
     */
    public void markCorrupt(String reason) {
        cluster.trace().recordEvent(id, "has corrupt data:", reason);
        corrupt = true;
        mayFail = true;
    }

    /** Returns whether the member refused to start with corrupt data, and is therefore permanently down. */
    public boolean isPermanentlyDown() {
        return permanentlyDown;
    }

    /** Checks that a running member finds no loss, which a repair would hide. Faults destroy data only between runs. */
    void checkStaysIntact() {
        RaftServer server = server();
        if (server != null && server.repairState() == RepairState.INTACT) {
            intactRun = processRun;
        } else if (server != null && intactRun == processRun && !mayFail) {
            throw new AssertionError("member " + id + " lacks entries that the leader counts as acknowledged");
        }
    }

    /** Checks the invariants for an outgoing message before it enters the network. */
    void checkSentMessage(RaftMessage message) {
        if (cluster.hasNoFailure()) {
            try {
                invariants().onSend(this, message);
            } catch (AssertionError violation) {
                cluster.reportFailure(violation);
            }
        }
    }

    private void kill() {
        if (currentProcess != null) {
            currentProcess.kill();
        }
        cluster.network().disconnect(id);
    }

    /** Simulates a power loss: kills the process, and may lose or tear its unsynced writes. */
    public void crash(String reason) {
        if (isUp()) {
            cluster.trace().recordStateChange(id, Trace.State.DOWN, "CRASHES:", reason);
            kill();
            disk.crash();
        }
    }

    /** Kills the process. The machine keeps running, so unsynced writes are preserved. */
    public void exitProcess(String reason) {
        if (isUp()) {
            cluster.trace().recordStateChange(id, Trace.State.DOWN, "EXITS:", reason);
            kill();
            disk.simulateProcessExit();
        }
    }

    /** Shuts the member down gracefully, transferring leadership first. */
    public void stopGracefully(Duration timeout) {
        Group<R> stopping = currentProcess == null ? null : currentProcess.group();
        if (stopping == null) {
            return;
        }
        int currentRun = processRun;
        stoppingRun = processRun;
        cluster.trace().recordEvent(id, "is asked to stop", null);
        stopping.beginClose(timeout);
        stopping.stopped()
                .handle((none, failure) -> {
                    if (processRun == currentRun) {
                        exitProcess(failure == null ? "graceful shutdown" : "its log could not be closed");
                    }
                    return failure == null;
                })
                .isDone();
    }

    /**
     * Crashes the member and flips one bit of its log. The bit is never in the last segment, so the corruption cannot
     * be mistaken for a torn write.
     */
    public void corruptLogBit(Randomness choice) {
        crash("log corruption is injected");
        List<String> segments =
                logFiles().stream().filter(path -> path.endsWith(".log")).toList();
        if (segments.size() > 1) {
            String path = choice.pick(segments.subList(0, segments.size() - 1));
            disk.flipBit(path, choice.below(disk.lengthWithoutTrailingZeros(path) + 1L), choice.between(0, 7));
            durableLogModel.recordDataLoss();
        }
    }

    /** Crashes the member and deletes all its log files. */
    public void crashAndLoseLog() {
        crash("its log is lost");
        logFiles().forEach(disk::loseFile);
        durableLogModel.recordDataLoss();
    }

    /** Crashes the member, and deletes its snapshots and the persistent data of its state machine. */
    public void crashAndLoseSnapshots() {
        crash("its state is lost");
        filesIn("/snapshot/").forEach(disk::loseFile);
        durableLogModel.recordDataLoss();
        stateLossCount++;
    }

    /** Returns how often the persistent data of the state machine has been deleted. */
    public int stateLossCount() {
        return stateLossCount;
    }

    private List<String> logFiles() {
        return filesIn("/log/");
    }

    private List<String> filesIn(String directory) {
        return disk.fileSizesByPath().keySet().stream()
                .filter(path -> path.contains(directory))
                .toList();
    }

    /**
     * Crashes the member and replaces its disk with an empty one. A sole initial voter is reconfigured to join, as an
     * operator would do, because it would otherwise bootstrap a second cluster.
     */
    public void wipeDisk() {
        crash("its disk is lost");
        disk.wipe();
        durableLogModel.recordDataLoss();
        if (initial.voters().size() == 1) {
            initial = new Membership(List.of(), List.of());
        }
    }

    /** Returns one line with the member's ID, role, term and log indexes. */
    public String statusLine() {
        RaftServer server = server();
        if (server == null) {
            return String.format("n%d run %-3d down      disk: %s", id, processRun, durableState());
        }
        return String.format(
                "n%d run %-3d %-13s term %-4d vote %-2d leader %-2d log %d..%d durable %d commit %d applied %d"
                        + " config %s voters %s%s",
                id,
                processRun,
                server.role(),
                server.term(),
                server.votedFor(),
                server.leader(),
                server.firstIndex(),
                server.lastIndex(),
                server.durableIndex(),
                server.commitIndex(),
                server.appliedIndex(),
                server.configurationEntryId(),
                server.configuration().voters(),
                server.configuration().isJoint()
                        ? " + " + server.configuration().outgoingVoters()
                        : "");
    }

    @Override
    public String toString() {
        return statusLine();
    }
}
