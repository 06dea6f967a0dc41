package io.fairlead.chaos.join;

import io.fairlead.chaos.Scenario;
import io.fairlead.chaos.cluster.SimCluster;
import io.fairlead.chaos.cluster.SimMember;
import io.fairlead.chaos.faults.FaultKind;
import io.fairlead.chaos.workload.MapClients;
import io.fairlead.chaos.workload.MapMachine;
import io.fairlead.chaos.workload.Workload;
import io.fairlead.raft.spi.StateMachine;
import java.util.EnumSet;
import java.util.Set;

/** Combines the clients of the map with an {@link Operator} and crashes at steps. */
final class JoinWorkload implements Workload<MapMachine.Result> {
    private static final Set<FaultKind> DELAY_TIMERS =
            EnumSet.of(FaultKind.PROC_PAUSE, FaultKind.DISK_SLOW, FaultKind.DISK_STUCK);

    private final Scenario scenario;
    private final SimCluster<MapMachine.Result> cluster;
    private final StepCoverage coverage;
    private final MapClients clients;
    private final CallTracker calls;
    private final Operator operator;
    private final StepCrashInjector crashes;
    private final FileChecker files;

    JoinWorkload(Scenario scenario, SimCluster<MapMachine.Result> cluster, StepCoverage coverage) {
        this.scenario = scenario;
        this.cluster = cluster;
        this.coverage = coverage;
        this.clients = new MapClients(cluster, scenario.load());
        this.calls = new CallTracker(
                cluster, coverage, scenario.plan().kinds().stream().noneMatch(DELAY_TIMERS::contains));
        this.operator = new Operator(cluster, calls);
        this.crashes = new StepCrashInjector(cluster, operator::roleOf);
        this.files = new FileChecker(cluster, coverage);
        cluster.omitPreconfiguredAddresses();
    }

    FileMap openMachine(long member) {
        return new FileMap(scenario.seed(), cluster.member(member), files);
    }

    @Override
    public void start() {
        clients.start();
        operator.start();
        if (scenario.limits().kinds().contains(FaultKind.PROC_TRIGGER)) {
            crashes.start();
        }
    }

    @Override
    public void stop() {
        clients.stop();
        operator.stop();
        crashes.stop(coverage);
    }

    @Override
    public int pending() {
        return clients.pending() + calls.pendingCount() + operator.unfinished().size();
    }

    @Override
    public long ownPatience() {
        return scenario.config().catchUpTimeout().toNanos();
    }

    @Override
    public void writeOnce(SimMember<MapMachine.Result> member) {
        clients.writeOnce(member);
    }

    @Override
    public void readEverywhere() {
        clients.readEverywhere();
    }

    @Override
    public boolean alike(StateMachine<MapMachine.Result> first, StateMachine<MapMachine.Result> other) {
        return clients.alike(first, other);
    }

    @Override
    public void checkAtEnd() {
        clients.checkAtEnd();
        files.awaitCleanup(
                operator.committedConfiguration(), scenario.plan().kinds().contains(FaultKind.SNAPSHOT));
    }

    @Override
    public long acknowledged() {
        return clients.acknowledged();
    }

    @Override
    public String summary() {
        return clients.summary() + "; unfinished joins and leaves: " + operator.unfinished();
    }

    @Override
    public String options() {
        return JoinSimulation.OPTION;
    }
}
