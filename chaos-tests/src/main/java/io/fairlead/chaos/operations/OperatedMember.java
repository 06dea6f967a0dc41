package io.fairlead.chaos.operations;

import static io.fairlead.chaos.operations.OperatedCluster.GROUP;

import io.fairlead.chaos.operations.LedgerMachine.Contents;
import io.fairlead.chaos.sim.Randomness;
import io.fairlead.chaos.sim.SimClock;
import io.fairlead.chaos.sim.SimDisk;
import io.fairlead.chaos.sim.SimTransport;
import io.fairlead.chaos.sim.SimWorkers;
import io.fairlead.chaos.sim.SimulatedCrash;
import io.fairlead.chaos.sim.Trace;
import io.fairlead.raft.GroupStoppedException;
import io.fairlead.raft.Membership;
import io.fairlead.raft.RaftGroup;
import io.fairlead.raft.RaftListener;
import io.fairlead.raft.RaftNode;
import io.fairlead.raft.RaftStatus;
import io.fairlead.raft.core.RaftServer;
import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.RepairState;
import io.fairlead.raft.runtime.Group;
import io.fairlead.raft.spi.Disk;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** One machine: its disk, its database, its options, and the process that runs on it. */
final class OperatedMember {
    /** One run of the member's process. */
    record Run(SimWorkers workers, Group<State> group, LedgerMachine machine, long startedAt) {
        RaftServer server() {
            return group.raftServer();
        }
    }

    final long id;
    final SimDisk disk;
    String address;

    /** The flushed contents of the database, which are always empty for a state machine in memory. */
    Contents database;

    /** The initial membership in the member's options. */
    Membership initial = Membership.of();

    /** Whether the application calls {@code join} at every start. */
    boolean joins;

    /** Why the member has stopped itself or refused to start, until it is started again. */
    @Nullable Throwable stopCause;

    private final OperatedCluster cluster;
    private final Randomness random;
    private final SimClock clock;
    private @Nullable SimWorkers workers;
    private @Nullable Run run;
    private int runs;
    private int operationsUntilCrash;

    OperatedMember(OperatedCluster cluster, long id) {
        this.cluster = cluster;
        this.id = id;
        this.random = cluster.random("member " + id);
        this.disk = new SimDisk(cluster.random("disk " + id));
        this.clock = new SimClock(cluster.tasks, random.below(1_000_000_000_000L), 1);
        this.address = SimTransport.addressOf(id);
        this.database = new Contents(cluster.emptyState, 0, 0);
    }

    /** Returns the running process, or null if the member is down. */
    @Nullable Run run() {
        return run;
    }

    boolean isUp() {
        return run != null;
    }

    /** Returns whether the member runs, is not in repair mode, and knows that all members are voters. */
    boolean isFullVoter() {
        if (run == null) {
            return false;
        }
        RaftServer server = run.server();
        Configuration configuration = server.configuration();
        return server.repairState() == RepairState.INTACT
                && configuration.voters().size() == cluster.members.size()
                && !configuration.isJoint()
                && server.configurationEntryId().index() <= server.commitIndex();
    }

    /** Returns the disk for a tool. The member must be down. */
    Disk mountOffline() {
        return disk.mount((operation, path, bytes) -> {});
    }

    void start() {
        if (run != null) {
            return;
        }
        int number = ++runs;
        stopCause = null;
        cluster.trace.recordStateChange(id, Trace.State.UP, "starts", "run " + number);
        SimWorkers started = new SimWorkers(
                id,
                cluster.scheduler,
                cluster.tasks,
                clock,
                cluster.random("workers " + id + " " + number),
                cluster::fail);
        started.setIoWait(name -> name.startsWith("raft-log") ? random.exponential(OperatedCluster.MILLIS) : 0);
        workers = started;
        try {
            open(started);
        } catch (SimulatedCrash crash) {
            cluster.trace.recordEvent(id, "has crashed during startup", null);
        } catch (RuntimeException refusal) {
            onStopped(refusal);
        }
    }

    private void open(SimWorkers started) {
        RaftNode node = RaftNode.builder()
                .clusterId(cluster.clusterId)
                .memberId(id)
                .disk(disk.mount((operation, path, bytes) -> maybeCrash(operation, path)))
                .transport(new AddressedTransport(
                        cluster, this, cluster.network.createTransport(cluster.clusterId, id, started)))
                .newAddresses(cluster.newAddresses)
                .config(cluster.config)
                .workers(started)
                .loops(1)
                .clock(clock)
                .randomness(random::next)
                .build();
        LedgerMachine machine = new LedgerMachine(cluster, this, random);
        RaftGroup<State> group = node.openGroup(GROUP, initial, machine);
        Run opened = new Run(started, (Group<State>) group, machine, cluster.scheduler.now());
        run = opened;
        cluster.losses.onStarted(this, opened);
        cluster.checker.onStarted(this, opened.server().commitIndex());
        group.addListener(new RaftListener() {
            @Override
            public void onRoleChanged(RaftStatus.Role role, long term, long leader, String reason) {
                Trace.State shown = role == RaftStatus.Role.LEADER ? Trace.State.LEADER : Trace.State.FOLLOWER;
                cluster.trace.recordStateChange(id, shown, "is " + role + " in term " + term + ":", reason);
                if (role == RaftStatus.Role.LEADER
                        && group.configuration().isVoter(id)
                        && group.configuration().priority(id) == 0) {
                    cluster.fail("O10 an application sees its member lead with priority 0: n" + id);
                }
            }
        });
        var unused = group.stopped()
                .whenComplete((none, cause) -> cluster.after(0, () -> {
                    if (started.isAlive()) {
                        Throwable reported = group.status().stopCause();
                        onStopped(reported != null ? reported : new IllegalStateException("no cause", cause));
                    }
                }));
        node.start();
        if (joins) {
            join(opened);
        }
    }

    private void join(Run joining) {
        if (joins && joining.workers().isAlive()) {
            String[] addresses =
                    cluster.others(this).stream().map(other -> other.address).toArray(String[]::new);
            CompletionStage<Configuration> joined = joining.group().join(addresses);
            var unused = joined.whenComplete((configuration, failure) -> {
                if (failure != null) {
                    cluster.trace.recordEvent(id, "has not joined:", failure);
                    cluster.after(200, () -> join(joining));
                }
            });
        }
    }

    private void onStopped(Throwable cause) {
        cluster.trace.recordEvent(id, "stops itself:", cause);
        stop(random.chance(0.5));
        if (cause instanceof GroupStoppedException stop && stop.isRemoval() && !joins && cluster.losses.isGrowing()) {
            cluster.after(200, this::start); // An aborted membership change removes its learners.
        } else {
            stopCause = cause;
            cluster.losses.onStoppedItself(this, cause);
        }
    }

    /** Cuts the power at one of the next disk operations, and starts the member again. */
    void crashSoon() {
        operationsUntilCrash = (int) random.logUniform(1, 60);
    }

    void cancelCrash() {
        operationsUntilCrash = 0;
    }

    private void maybeCrash(SimDisk.Operation operation, String path) {
        if (operation != SimDisk.Operation.READ && operationsUntilCrash > 0 && --operationsUntilCrash == 0) {
            stop(true);
            cluster.after(random.logUniform(1, 200), this::start);
            throw new SimulatedCrash(operation + " " + path);
        }
    }

    /** Ends the process, if there is one. */
    void stop(boolean losesPower) {
        if (workers == null) {
            return;
        }
        if (run != null) {
            cluster.losses.onProcessEnding(this, run);
        }
        cluster.trace.recordStateChange(id, Trace.State.DOWN, losesPower ? "LOSES POWER" : "EXITS", null);
        workers.kill();
        workers = null;
        run = null;
        cluster.network.disconnect(id);
        if (losesPower) {
            disk.crash();
        } else {
            disk.simulateProcessExit();
        }
    }

    @Override
    public String toString() {
        if (run == null) {
            return "n" + id + " down" + (stopCause == null ? "" : ": " + stopCause);
        }
        RaftServer server = run.server();
        return String.format(
                "n%d %s %s term %d leader %d log %d..%d commit %d voters %s history %x state %s",
                id,
                server.role(),
                server.repairState(),
                server.term(),
                server.leader(),
                server.firstIndex(),
                server.lastIndex(),
                server.commitIndex(),
                server.configuration().voters(),
                server.configuration().historyId(),
                run.machine().state());
    }
}
