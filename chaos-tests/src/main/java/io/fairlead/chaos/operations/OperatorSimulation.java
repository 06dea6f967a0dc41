package io.fairlead.chaos.operations;

import io.fairlead.chaos.FailureReport;
import io.fairlead.chaos.Scenario;
import io.fairlead.chaos.SimulationResult;
import io.fairlead.chaos.operations.LossTracker.Damage;
import io.fairlead.chaos.operations.OperatedMember.Run;
import io.fairlead.chaos.operations.OperatorPlan.Step;
import io.fairlead.chaos.report.SpaceTimePage;
import io.fairlead.chaos.sim.LinkFaults;
import io.fairlead.chaos.sim.Randomness;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.ObjLongConsumer;

/**
 * Runs a plan of operators' faults, and then ends all faults. {@link StateChecker} and {@link LossTracker} have the
 * checks O1 to O6. This class adds:
 *
 * <ul>
 *   <li>O7: all members become voters with all acknowledged writes. Only one that has stopped itself is replaced.
 *       After unavoidable damage, they do so once the manual's remedy has been applied.
 *   <li>O8: after an unavoidable second history, members of different histories report the conflict or stop.
 *   <li>O10: the application of a member with priority 0 never sees it lead.
 * </ul>
 *
 * <p><b>Threads:</b> one.
 */
public final class OperatorSimulation {
    /** The command-line option that selects this simulation, with a leading space. */
    public static final String OPTION = " --store operations";

    private static final long CONVERGENCE_MILLIS = 20_000;
    private static final long MEETING_MILLIS = 3_000;

    private final OperatedCluster cluster;
    private final Clients clients;
    private final Operator operator;
    private final Set<Long> restarted = new HashSet<>();

    private Damage damageBeforeRemedy = Damage.NONE;

    private OperatorSimulation(OperatorPlan plan) {
        this.cluster = new OperatedCluster(plan);
        this.clients = new Clients(cluster);
        this.operator = new Operator(cluster, clients);
    }

    /** Runs a plan. */
    public static SimulationResult run(OperatorPlan plan) {
        return run(plan, false, (what, count) -> {});
    }

    /**
     * Runs a plan.
     *
     * @param echo whether to print every event
     * @param counts receives how often each fault and each reaction has occurred
     */
    public static SimulationResult run(OperatorPlan plan, boolean echo, ObjLongConsumer<String> counts) {
        OperatorSimulation simulation = new OperatorSimulation(plan);
        OperatedCluster cluster = simulation.cluster;
        cluster.trace.setEcho(echo);
        try {
            simulation.simulate();
        } catch (IOException | RuntimeException e) {
            cluster.fail(new AssertionError("O4 a tool fails: " + e, e));
        }
        cluster.count("runs with unavoidable damage " + simulation.damageBeforeRemedy);
        cluster.counts.forEach(counts::accept);
        return new SimulationResult(
                plan.seed(),
                Scenario.Profile.DISKY,
                cluster.scheduler.now(),
                cluster.scheduler.executedEvents(),
                simulation.clients.responses(),
                Map.of(),
                simulation.clients.responses(),
                cluster.scheduler.eventHistoryHash(),
                Optional.ofNullable(cluster.failure()).map(simulation::report));
    }

    /** Removes the steps of a failing plan without which it still fails the check {@code failureId}. */
    public static OperatorPlan shrink(OperatorPlan plan, String failureId) {
        OperatorPlan smallest = plan;
        for (int i = plan.steps().size() - 1; i >= 0; i--) {
            List<Integer> numbers = new ArrayList<>(smallest.numbers());
            numbers.remove(/* index */ i);
            OperatorPlan candidate = plan.keeping(numbers);
            if (run(candidate)
                    .failure()
                    .filter(failure -> failure.id().equals(failureId))
                    .isPresent()) {
                smallest = candidate;
            }
        }
        return smallest;
    }

    private void simulate() throws IOException {
        operator.createGroup();
        clients.sendRequests();
        for (Step step : cluster.plan.steps()) {
            if (cluster.failure() != null) {
                return;
            }
            operator.perform(step);
        }
        endFaults();
        long lastWrite = clients.lastWrite();
        boolean converged = cluster.runUntil(
                CONVERGENCE_MILLIS, () -> cluster.losses.damage() != Damage.NONE || replaceAndCompare(lastWrite));
        if (!converged) {
            cluster.fail("O7 the members do not converge");
        } else if (cluster.losses.damage() != Damage.NONE) {
            cluster.runUntil(MEETING_MILLIS, () -> false);
            checkConflictsAreShown();
            damageBeforeRemedy = cluster.losses.damage();
            if (cluster.failure() == null) {
                applyRemedy();
            }
        }
    }

    /** Empties the members that a working majority has left behind, or else forces a new cluster from one member. */
    private void applyRemedy() throws IOException {
        Randomness random = cluster.random("remedy");
        List<OperatedMember> survivors =
                cluster.members.stream().filter(cluster.losses::isRecoverable).toList();
        List<OperatedMember> stopped =
                survivors.stream().filter(member -> !member.isUp()).toList();
        OperatedMember leader =
                cluster.members.stream().filter(this::leadsMajority).findFirst().orElse(null);
        if (leader != null && (stopped.isEmpty() || random.chance(0.7))) {
            cluster.count("remedies that keep the majority's data");
            cluster.members.stream()
                    .filter(member -> !follows(member, leader))
                    .toList()
                    .forEach(operator::replace);
        } else if (!survivors.isEmpty()) {
            cluster.count("remedies by a forced recovery");
            operator.recoverFrom(random.pick(stopped.isEmpty() ? survivors : stopped), Action.RECOVER);
        } else {
            cluster.count("runs in which no member has complete data");
            return;
        }
        long lastWrite = clients.lastWrite();
        if (!cluster.runUntil(
                CONVERGENCE_MILLIS,
                () -> cluster.members.stream().allMatch(member -> hasConverged(member, lastWrite)))) {
            cluster.fail("O7 the members do not converge after the remedy");
        }
    }

    private boolean leadsMajority(OperatedMember leader) {
        return cluster.isMajority(member -> follows(member, leader));
    }

    private static boolean follows(OperatedMember member, OperatedMember leader) {
        Run run = member.run();
        Run leading = leader.run();
        return run != null
                && leading != null
                && member.isFullVoter()
                && run.server().leader() == leader.id
                && !run.machine().state().conflictsWith(leading.machine().state());
    }

    private boolean hasConverged(OperatedMember member, long lastWrite) {
        Run run = member.run();
        return run != null
                && member.isFullVoter()
                && run.machine().state().lastWrite() > lastWrite
                && (cluster.losses.damage().compareTo(Damage.SECOND_HISTORY) >= 0
                        || run.machine().state().includes(cluster.checker.newestAcknowledged()));
    }

    private void endFaults() {
        cluster.trace.recordEvent(0, "the faults end", null);
        cluster.heal();
        cluster.forEachLink(LinkFaults::clearFaults);
        cluster.members.forEach(OperatedMember::cancelCrash);
        clients.setWriting(true);
        operator.announceAddresses();
        cluster.members.forEach(OperatedMember::start);
    }

    /** Replaces members that have stopped themselves. Returns whether all are voters that have a later write. */
    private boolean replaceAndCompare(long lastWrite) {
        boolean converged = true;
        for (OperatedMember member : cluster.members) {
            if (member.stopCause != null && restarted.add(member.id)) {
                member.start(); // A restart must not undo the stop.
            } else if (member.stopCause != null) {
                operator.replace(member);
            }
            converged &= hasConverged(member, lastWrite);
        }
        return converged;
    }

    /** Checks that no leader replicates to a member with a conflicting state without one of them reporting it. */
    private void checkConflictsAreShown() {
        for (OperatedMember member : cluster.members) {
            for (OperatedMember other : cluster.others(member)) {
                Run leader = member.run();
                Run follower = other.run();
                if (leader != null
                        && follower != null
                        && leader.server().isLeader()
                        && leader.server().configuration().contains(other.id)
                        && leader.machine()
                                .state()
                                .conflictsWith(follower.machine().state())
                        && ((other.isFullVoter() && leadsMajority(member))
                                || !(reportsConflict(leader) || reportsConflict(follower)))
                        && !cluster.losses.excusesMerge()) {
                    cluster.fail("O8 a conflict is not shown: n" + member.id + " and n" + other.id + " differ");
                }
            }
        }
    }

    private boolean reportsConflict(Run run) {
        List<String> findings = new ArrayList<>();
        var unused = run.group().explain().thenAccept(findings::addAll);
        cluster.runUntil(OperatedCluster.ELECTION_MILLIS, () -> !findings.isEmpty());
        return !run.workers().isAlive() || findings.stream().anyMatch(finding -> finding.contains("history"));
    }

    private FailureReport report(Throwable failure) {
        String what = String.valueOf(failure.getMessage()).lines().findFirst().orElse("");
        StringWriter text = new StringWriter();
        PrintWriter out = new PrintWriter(text);
        out.printf("%s%n%s%n", what, cluster.plan);
        out.printf("time %.6fs, %s%n", cluster.scheduler.now() / 1e9, cluster.losses.describeFaults());
        cluster.members.forEach(out::println);
        String head = text.toString();
        out.println("last events:");
        cluster.trace.lastEvents(30).forEach(out::println);
        if (failure.getCause() != null || !(failure instanceof AssertionError)) {
            failure.printStackTrace(out);
        }
        return new FailureReport(
                what.split(" ", 2)[0],
                what,
                text.toString(),
                new SpaceTimePage(
                                head,
                                cluster.members.stream()
                                        .map(member -> member.id)
                                        .toList(),
                                cluster.trace.lastEvents(600),
                                List.of())
                        .renderHtml());
    }
}
