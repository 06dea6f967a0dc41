package io.fairlead.chaos.cluster;

import io.fairlead.chaos.invariant.AppliedIsDurable;
import io.fairlead.chaos.invariant.ConfigurationMatchesLog;
import io.fairlead.chaos.invariant.Invariants;
import io.fairlead.chaos.invariant.LeaderLeaseSafety;
import io.fairlead.chaos.invariant.OnlyVotersLead;
import io.fairlead.chaos.invariant.ReadIdsAreUnique;
import io.fairlead.chaos.invariant.ReadsAreConfirmed;
import io.fairlead.chaos.sim.Randomness;
import io.fairlead.chaos.sim.Scheduler;
import io.fairlead.chaos.sim.SimNetwork;
import io.fairlead.chaos.sim.SimTasks;
import io.fairlead.chaos.sim.SimTransport;
import io.fairlead.chaos.sim.Trace;
import io.fairlead.raft.Membership;
import io.fairlead.raft.RaftConfig;
import io.fairlead.raft.core.RaftServer;
import io.fairlead.raft.message.EntryId;
import io.fairlead.raft.message.Member;
import io.fairlead.raft.spi.StateMachine;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * A simulated cluster that runs in virtual time. Invariants are checked after every event, and the first failure stops
 * the run.
 *
 * <p><b>Threads:</b> one.
 *
 * @param <R> the result type of the state machine
 */
public final class SimCluster<R> {
    /** The ID of the main Raft group, which all members run. */
    public static final long GROUP = 1;

    /** The ID of the cluster that the initial members bootstrap. */
    public static final long CLUSTER = 1;

    /**
     * The maximum clock drift in runs with leader leases. The slowest clock then runs at 85% of the fastest, which is
     * the limit that leases tolerate (ADR 0009).
     */
    private static final double MAX_DRIFT_WITH_LEASES = 0.08;

    private static final int TRACED_EVENTS = 4096;

    private final boolean hasDifferentPriorities;
    private final long seed;
    private final RaftConfig config;
    private final LongFunction<StateMachine<R>> machines;
    private final Scheduler scheduler;
    private final SimTasks tasks;
    private final Trace trace;
    private final SimNetwork network;
    private final TreeMap<Long, SimMember<R>> members = new TreeMap<>();
    private final List<SimMember<R>> byId;
    private final int initialVoterCount;
    private final TreeMap<Long, Invariants> checks = new TreeMap<>();
    private final List<SecondaryGroup> secondaryGroups = new ArrayList<>();
    private final List<Consumer<SimMember<R>>> leaderObservers = new ArrayList<>();
    private @Nullable Throwable failure;
    private boolean addressesPreconfigured = true;

    /**
     * Creates a cluster without starting its members.
     *
     * @param voters the number of initial voters, with IDs from 1
     * @param spares the number of members that may join later
     * @param maxDrift the maximum clock drift, as a fraction
     * @param machines creates a member's state machine at each start
     */
    public SimCluster(
            long seed,
            RaftConfig config,
            int voters,
            int spares,
            double maxDrift,
            LongFunction<StateMachine<R>> machines) {
        this.seed = seed;
        this.config = config;
        this.machines = machines;
        this.scheduler = new Scheduler(seed);
        this.tasks = new SimTasks(scheduler);
        this.trace = new Trace(scheduler, TRACED_EVENTS);
        this.network = new SimNetwork(scheduler, tasks, trace, Randomness.of(seed, "network"));
        Randomness drift = Randomness.of(seed, "drift");
        Randomness preferences = Randomness.of(seed, "preferences");
        List<Member> first = new ArrayList<>();
        for (long id = 1; id <= voters; id++) {
            int priority = preferences.chance(0.2) ? preferences.between(1, 3) : Member.DEFAULT_PRIORITY;
            first.add(new Member(id, SimTransport.addressOf(id), 0, priority));
        }
        this.hasDifferentPriorities =
                first.stream().mapToInt(Member::priority).distinct().count() > 1;
        Membership initialMembership = new Membership(first, List.of())
                .withLeaderLease(Randomness.of(seed, "leases").chance(0.4));
        Membership joining = new Membership(List.of(), List.of());
        double spread = initialMembership.leaderLease() ? Math.min(maxDrift, MAX_DRIFT_WITH_LEASES) : maxDrift;
        for (long id = 1; id <= voters + spares; id++) {
            double rate = 1 + (2 * drift.unit() - 1) * spread;
            members.put(id, new SimMember<>(this, id, id <= voters ? initialMembership : joining, rate));
        }
        byId = List.copyOf(members.values());
        this.initialVoterCount = voters;
        Invariants invariants = new Invariants(members);
        invariants.add(new LeaderLeaseSafety(config.electionTimeout().toNanos()));
        invariants.add(new ReadIdsAreUnique());
        invariants.add(new ReadsAreConfirmed());
        invariants.add(new AppliedIsDurable());
        invariants.add(new OnlyVotersLead());
        invariants.add(new ConfigurationMatchesLog(invariants.clusterLog()));
        checks.put(CLUSTER, invariants);
        network.addSendObserver((message, group) -> {
            if (group == GROUP) {
                member(message.from()).checkSentMessage(message);
            } else if (group > GROUP && group <= GROUP + secondaryGroups.size()) {
                runAndReportViolation(
                        () -> secondaryGroups.get((int) (group - GROUP) - 1).checkSentMessage(message));
            }
        });
        scheduler.addEventObserver(this::checkInvariantsAfterEvent);
    }

    /** Adds secondary Raft groups to the processes of the initial members. Must be called before any member starts. */
    public void addSecondaryGroups(int count) {
        for (int i = 0; i < count; i++) {
            SecondaryGroup secondaryGroup = new SecondaryGroup(this, GROUP + secondaryGroups.size() + 1);
            byId.subList(0, initialVoterCount).forEach(secondaryGroup::addMember);
            secondaryGroups.add(secondaryGroup);
        }
    }

    List<SecondaryGroup> secondaryGroups() {
        return secondaryGroups;
    }

    /** Starts sending occasional requests to the secondary groups. */
    public void startSecondaryGroupClients() {
        secondaryGroups.forEach(SecondaryGroup::startClientRequests);
    }

    /** Stops sending requests to the secondary groups. */
    public void stopSecondaryGroupClients() {
        secondaryGroups.forEach(SecondaryGroup::stopClientRequests);
    }

    /** Returns true if every secondary group has converged, or cannot converge because a member is permanently down. */
    public boolean haveSecondaryGroupsConverged() {
        return byId.subList(0, initialVoterCount).stream().anyMatch(SimMember::isPermanentlyDown)
                || secondaryGroups.stream().allMatch(SecondaryGroup::hasConverged);
    }

    /** Returns whether the initial members have different election priorities, which can cause leadership transfers. */
    public boolean hasDifferentPriorities() {
        return hasDifferentPriorities;
    }

    /** Makes members that start from now on learn the addresses of their peers from the group alone. */
    public void omitPreconfiguredAddresses() {
        addressesPreconfigured = false;
    }

    boolean areAddressesPreconfigured() {
        return addressesPreconfigured;
    }

    /** Returns the member descriptor, with its simulated address, for an ID. */
    public static Member memberOf(long id) {
        return Member.of(id, SimTransport.addressOf(id));
    }

    /** Returns the seed from which all random choices of the run are derived. */
    public long seed() {
        return seed;
    }

    /** Returns the Raft configuration that all members use. */
    public RaftConfig config() {
        return config;
    }

    /** Returns the scheduler, which advances virtual time. */
    public Scheduler scheduler() {
        return scheduler;
    }

    /** Returns the simulated network that connects the members. */
    public SimNetwork network() {
        return network;
    }

    /** Returns the trace of the most recent events. */
    public Trace trace() {
        return trace;
    }

    /** Returns all members by ID, including those that are down. */
    public SortedMap<Long, SimMember<R>> members() {
        return Collections.unmodifiableSortedMap(members);
    }

    /** Returns the member with the given ID. */
    public SimMember<R> member(long id) {
        if (id < 1 || id > byId.size()) {
            throw new IllegalArgumentException("no member " + id);
        }
        return byId.get((int) id - 1);
    }

    /** Returns the number of initial voters. Their IDs start at 1. */
    public int initialVoterCount() {
        return initialVoterCount;
    }

    /** Returns the invariants of the original cluster. */
    public Invariants invariants() {
        return invariants(CLUSTER);
    }

    /** Returns the invariants of the cluster with the given ID. */
    public Invariants invariants(long clusterId) {
        return Objects.requireNonNull(checks.get(clusterId));
    }

    /**
     * Starts checking a cluster that disaster recovery has created. See {@link Invariants#Invariants(Map, EntryId,
     * long)}.
     */
    public void addRecoveredCluster(long clusterId, EntryId beforeFirst, long forcedIndex) {
        checks.computeIfAbsent(clusterId, any -> new Invariants(members, beforeFirst, forcedIndex));
    }

    /** Registers an observer that is called whenever a member becomes leader. */
    public void addLeaderObserver(Consumer<SimMember<R>> observer) {
        leaderObservers.add(observer);
    }

    SimTasks tasks() {
        return tasks;
    }

    StateMachine<R> newStateMachine(long member) {
        return machines.apply(member);
    }

    void notifyLeaderObservers(SimMember<R> leader) {
        leaderObservers.forEach(observer -> observer.accept(leader));
    }

    /** Stops the run with a failure. Only the first failure is kept. */
    public void reportFailure(Throwable cause) {
        if (failure == null) {
            failure = cause;
            trace.recordEvent(0, "FAILED:", cause);
        }
    }

    /** Returns the failure that stopped the run, if any. */
    public Optional<Throwable> failure() {
        return Optional.ofNullable(failure);
    }

    /** Returns whether the run has had no failure so far. */
    boolean hasNoFailure() {
        return failure == null;
    }

    /**
     * Runs a check. A violation stops the run instead of being thrown into the code of the member that is executing.
     */
    void runAndReportViolation(Runnable check) {
        if (failure == null) {
            try {
                check.run();
            } catch (AssertionError violation) {
                reportFailure(violation);
            }
        }
    }

    private void checkInvariantsAfterEvent() {
        long steppedMember = tasks.takeLastSteppedMemberId();
        if (steppedMember == 0 || !hasNoFailure()) {
            return;
        }
        SimMember<R> member = member(steppedMember);
        if (!member.isUp()) {
            return;
        }
        try {
            member.invariants().afterStep(member);
            member.checkStaysIntact();
            for (int i = 0; i < secondaryGroups.size(); i++) {
                secondaryGroups.get(i).checkInvariantsAfterStep(steppedMember);
            }
        } catch (AssertionError violation) {
            reportFailure(violation);
        }
    }

    /** Starts every member that is not running. */
    public void startAll() {
        members.values().forEach(SimMember::start);
    }

    /** Advances virtual time to {@code time}, or to the first failure. Returns false if the run has failed. */
    public boolean runUntil(long time) {
        while (failure == null && scheduler.runNextEvent(time)) {}
        if (failure == null) {
            scheduler.runUntil(time);
        }
        return failure == null;
    }

    /** Returns the running leader with the highest term, if there is one. */
    public Optional<SimMember<R>> leader() {
        SimMember<R> best = null;
        long bestTerm = 0;
        for (SimMember<R> member : members.values()) {
            RaftServer server = member.server();
            if (server != null && member.isLeader() && server.term() > bestTerm) {
                best = member;
                bestTerm = server.term();
            }
        }
        return Optional.ofNullable(best);
    }

    /** Returns a status report with one line per member. */
    public String status() {
        StringBuilder text = new StringBuilder();
        members.values().forEach(member -> text.append(member.statusLine()).append('\n'));
        return text.toString();
    }
}
