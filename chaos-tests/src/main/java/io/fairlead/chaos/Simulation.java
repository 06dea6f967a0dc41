package io.fairlead.chaos;

import io.fairlead.chaos.cluster.SimCluster;
import io.fairlead.chaos.cluster.SimMember;
import io.fairlead.chaos.faults.Nemesis;
import io.fairlead.chaos.sim.SimDisk;
import io.fairlead.chaos.sim.SimWorkers;
import io.fairlead.chaos.workload.Subject;
import io.fairlead.chaos.workload.Workload;
import io.fairlead.raft.Metric;
import io.fairlead.raft.core.RaftServer;
import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.spi.StateMachine;
import java.util.List;
import java.util.Optional;

/**
 * One simulation run of a cluster with real members and clients. It injects the faults of the scenario, ends all
 * faults, and then checks that the cluster recovers and converges.
 *
 * <p><b>Threads:</b> not thread-safe.
 *
 * @param <R> the result type of the state machine
 */
public final class Simulation<R> {
    private static final long MILLIS = 1_000_000;
    private static final int MAX_ELECTIONS_WHEN_CALM = 1;
    private static final int MAX_IDLE_TASKS = 2;
    private static final int MAX_TIMES_OPEN = 2;
    private static final int IDLE_TIMEOUTS = 12;
    private static final int MAX_FAILOVER_TIMEOUTS = 24;

    private final Scenario scenario;
    private final SimCluster<R> cluster;
    private final Workload<R> workload;
    private final Nemesis nemesis;
    private long elections;
    private int priorityTransfers;
    private int leadersPriority = Integer.MAX_VALUE;

    private Simulation(Scenario scenario, Subject<R> subject) {
        this.scenario = scenario;
        this.cluster = new SimCluster<>(
                scenario.seed(),
                scenario.config(),
                scenario.voters(),
                scenario.spares(),
                scenario.maxDrift(),
                subject.machines());
        cluster.addSecondaryGroups(scenario.companions());
        this.workload = subject.workload().apply(cluster);
        this.nemesis = new Nemesis(cluster);
    }

    /**
     * Runs the scenario of a seed, with clients of a replicated map.
     *
     * @param seed any number
     * @return the result of the run
     */
    public static SimulationResult run(long seed) {
        return run(Scenario.of(seed), false);
    }

    /**
     * Runs a scenario, with clients of a replicated map.
     *
     * @param scenario the scenario to run
     * @param echo whether to print every event
     * @return the result of the run
     */
    public static SimulationResult run(Scenario scenario, boolean echo) {
        return run(scenario, Subject.map(scenario.seed(), scenario.load()), echo);
    }

    /**
     * Runs a scenario with a custom state machine and custom clients.
     *
     * @param <R> the result type of the state machine
     * @param scenario the scenario to run
     * @param subject the clients and the state machine; use a new subject for each run
     * @param echo whether to print every event
     * @return the result of the run
     */
    public static <R> SimulationResult run(Scenario scenario, Subject<R> subject, boolean echo) {
        Simulation<R> simulation = new Simulation<>(scenario, subject);
        simulation.cluster.trace().setEcho(echo);
        try {
            return simulation.runAllPhases();
        } finally {
            simulation.workload.releaseResources();
        }
    }

    private SimulationResult runAllPhases() {
        cluster.addLeaderObserver(this::countElection);
        cluster.startAll();
        nemesis.scheduleFaults(scenario.plan());
        workload.start();
        cluster.startSecondaryGroupClients();
        boolean succeeded = cluster.runUntil(scenario.faultyTime());
        if (succeeded) {
            checkNoUnnecessaryElection();
            workload.stop();
            cluster.stopSecondaryGroupClients();
            nemesis.healAll();
            checkConvergence();
        }
        if (cluster.failure().isEmpty()) {
            checkHistory();
        }
        return new SimulationResult(
                scenario.seed(),
                scenario.profile(),
                cluster.scheduler().now(),
                cluster.scheduler().executedEvents(),
                cluster.invariants().checkCount(),
                nemesis.faultCounts(),
                workload.acknowledged(),
                cluster.scheduler().eventHistoryHash(),
                cluster.failure().map(failure -> FailureReport.of(scenario, cluster, workload, failure)));
    }

    private void countElection(SimMember<R> leader) {
        RaftServer server = leader.server();
        int priority = server == null ? 0 : server.configuration().priority(leader.id());
        elections++;
        priorityTransfers += priority > leadersPriority ? 1 : 0;
        leadersPriority = priority;
    }

    /**
     * Checks that a run without faults had no unnecessary election. Transfers to a member with a higher priority are
     * allowed. There can be several, if the member with the highest priority lagged at first, but the number of
     * priorities limits them.
     */
    private void checkNoUnnecessaryElection() {
        boolean calm = scenario.profile() == Scenario.Profile.CALM
                // Explicitly requested faults are injected even with the CALM profile.
                && scenario.plan().kinds().isEmpty();
        if (calm && elections > MAX_ELECTIONS_WHEN_CALM + priorityTransfers) {
            cluster.reportFailure(new AssertionError(
                    "L0 stable leadership: no fault was injected, but there were " + elections + " elections"));
        }
    }

    // --------------------------------------------------------------------------------------------- liveness

    /**
     * Checks liveness after the faults have ended: within a time limit a leader is elected, every request completes,
     * and all members reach the same state.
     */
    private void checkConvergence() {
        long electionTimeout = scenario.config().electionTimeout().toNanos();
        long timeLimit = 100 * electionTimeout + 10_000 * MILLIS;
        if (!simulateUntil(timeLimit, () -> readyLeader().isPresent())) {
            reportLivenessFailure("L1 a leader is elected");
            return;
        }
        if (!simulateUntil(timeLimit + workload.ownPatience(), () -> workload.pending() == 0)) {
            reportLivenessFailure("L2 every request completes; " + workload.pending() + " are still pending");
            return;
        }
        readyLeader().ifPresent(workload::writeOnce);
        if (!simulateUntil(timeLimit, () -> workload.pending() == 0 && haveMembersConverged())) {
            reportLivenessFailure("L3 all members converge; calls pending: " + workload.pending());
            return;
        }
        // A member that is still shutting down refuses reads.
        if (!areAllMembersRunning()
                && !simulateUntil(timeLimit, () -> areAllMembersRunning() && haveMembersConverged())) {
            reportLivenessFailure("L9 graceful shutdowns complete");
            return;
        }
        workload.readEverywhere();
        if (!simulateUntil(timeLimit, () -> workload.pending() == 0)) {
            reportLivenessFailure("L4 every member serves reads; pending: " + workload.pending());
            return;
        }
        if (!simulateUntil(timeLimit, cluster::haveSecondaryGroupsConverged)) {
            reportLivenessFailure("L6 the secondary groups converge");
            return;
        }
        if (scenario.config().quiesceIdleGroups() && !checkQuiescenceAndFailover(electionTimeout, timeLimit)) {
            return;
        }
        if (!simulateUntil(timeLimit, () -> describeLeakedResources().isEmpty())) {
            reportLivenessFailure("L5 queues are empty and files closed: " + describeLeakedResources());
        }
    }

    /**
     * Leaves the group idle until it quiesces, and checks that no member starts an election. Then crashes the leader
     * and checks that a new one is elected. Returns false if a check failed.
     */
    private boolean checkQuiescenceAndFailover(long electionTimeout, long timeLimit) {
        if (!simulateUntil(timeLimit, this::areAllMembersRunning)) {
            reportLivenessFailure("L9 graceful shutdowns complete");
            return false;
        }
        // A pending membership change may replace the leader.
        if (!simulateUntil(timeLimit, () -> !nemesis.pollForPendingMembershipChange())) {
            reportLivenessFailure("L2 every request completes; a membership change is still pending");
            return false;
        }
        SimMember<R> leader = readyLeader().orElse(null);
        RaftServer leading = leader == null ? null : leader.server();
        if (leading == null || leading.configuration().voters().size() < 3 || !haveMembersConverged()) {
            return true;
        }
        long term = leading.term();
        long leaderId = leading.leader();
        cluster.runUntil(cluster.scheduler().now() + IDLE_TIMEOUTS * electionTimeout);
        long termNow =
                readyLeader().map(SimMember::server).map(RaftServer::term).orElse(0L);
        // A member that joins has the default priority, whatever the initial members have.
        boolean prefersAnotherLeader = leading.configuration().members().stream()
                .anyMatch(member -> member.priority() > leading.configuration().priority(leaderId));
        if (!cluster.hasDifferentPriorities() && !prefersAnotherLeader && termNow != term) {
            reportLivenessFailure("L7 an idle group keeps its leader");
            return false;
        }
        readyLeader().ifPresent(after -> after.crash("to test failover after quiescence"));
        long end = cluster.scheduler().now() + MAX_FAILOVER_TIMEOUTS * electionTimeout;
        while (cluster.scheduler().now() < end && readyLeader().isEmpty()) {
            if (!cluster.runUntil(cluster.scheduler().now() + 20 * MILLIS)) {
                return false;
            }
        }
        if (readyLeader().isEmpty()) {
            reportLivenessFailure("L8 a quiescent group replaces a crashed leader");
            return false;
        }
        if (!simulateUntil(timeLimit, () -> haveMembersConverged() && cluster.haveSecondaryGroupsConverged())) {
            reportLivenessFailure("L3 all members converge after the failover");
            return false;
        }
        return true;
    }

    /** Returns whether every member that can start is running and is not shutting down. */
    private boolean areAllMembersRunning() {
        return cluster.members().values().stream()
                .allMatch(member -> member.isPermanentlyDown() || (member.isUp() && !member.isStopping()));
    }

    /** Describes the queued tasks, pending requests and open files that idle members should have released. */
    private String describeLeakedResources() {
        StringBuilder held = new StringBuilder();
        for (SimMember<R> member : cluster.members().values()) {
            SimWorkers workers = member.workers();
            int queued = workers == null ? 0 : workers.queuedTasks();
            if (queued > MAX_IDLE_TASKS * (1 + scenario.companions())) {
                held.append(String.format("n%d has %d tasks; ", member.id(), queued));
            }
            for (Metric calls : List.of(Metric.PENDING_PROPOSALS, Metric.PENDING_READS)) {
                if (isInConfiguration(member) && member.metricValue(calls) != 0) {
                    held.append(String.format("n%d has %d %s; ", member.id(), member.metricValue(calls), calls));
                }
            }
            member.disk().openHandleCounts().forEach((file, times) -> {
                if (times > MAX_TIMES_OPEN || file.equals(SimDisk.DELETED)) {
                    held.append(String.format("n%d has %s open %d times; ", member.id(), file, times));
                }
            });
        }
        return held.toString();
    }

    /**
     * Returns whether a member is in both its own and the leader's configuration. A removed member gets no responses,
     * so its requests may stay pending until they time out.
     */
    private boolean isInConfiguration(SimMember<R> member) {
        RaftServer server = member.server();
        RaftServer leading = readyLeader().map(SimMember::server).orElse(server);
        return server != null
                && leading != null
                && server.configuration().contains(member.id())
                && leading.configuration().contains(member.id());
    }

    private void reportLivenessFailure(String description) {
        if (cluster.failure().isEmpty()) {
            cluster.reportFailure(new AssertionError(description));
        }
    }

    private interface Condition {
        boolean holds();
    }

    private boolean simulateUntil(long timeLimit, Condition condition) {
        long end = cluster.scheduler().now() + timeLimit;
        while (cluster.scheduler().now() < end) {
            if (!cluster.runUntil(cluster.scheduler().now() + 20 * MILLIS)) {
                return false;
            }
            if (condition.holds()) {
                return true;
            }
            cluster.startAll(); // Restart members that were still shutting down when the faults ended.
        }
        return false;
    }

    private Optional<SimMember<R>> readyLeader() {
        return cluster.leader().filter(leader -> {
            RaftServer server = leader.server();
            return server != null && server.isLeaderReady();
        });
    }

    private boolean haveMembersConverged() {
        SimMember<R> leader = readyLeader().orElse(null);
        RaftServer leading = leader == null ? null : leader.server();
        StateMachine<R> expected = leader == null ? null : leader.machine();
        if (leading == null || expected == null) {
            return false;
        }
        Configuration configuration = leading.configuration();
        if (configuration.isJoint() || leading.commitIndex() < leading.lastIndex()) {
            return false;
        }
        for (SimMember<R> member : cluster.members().values()) {
            RaftServer server = member.server();
            StateMachine<R> machine = member.machine();
            if (!configuration.contains(member.id()) || member.isPermanentlyDown()) {
                continue;
            }
            boolean same = server != null
                    && server.appliedIndex() == leading.lastIndex()
                    && machine != null
                    && workload.alike(machine, expected);
            if (!same) {
                return false;
            }
        }
        return true;
    }

    private void checkHistory() {
        try {
            workload.checkAtEnd();
        } catch (AssertionError violation) {
            cluster.reportFailure(violation);
        }
    }
}
