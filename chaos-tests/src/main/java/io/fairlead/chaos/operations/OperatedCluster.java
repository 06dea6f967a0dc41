package io.fairlead.chaos.operations;

import io.fairlead.chaos.sim.LinkFaults;
import io.fairlead.chaos.sim.Randomness;
import io.fairlead.chaos.sim.Scheduler;
import io.fairlead.chaos.sim.SimNetwork;
import io.fairlead.chaos.sim.SimTasks;
import io.fairlead.chaos.sim.Trace;
import io.fairlead.raft.Membership;
import io.fairlead.raft.RaftConfig;
import io.fairlead.raft.message.Member;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The members of one run, their network and their checkers. The first failure stops the run. */
final class OperatedCluster {
    static final long GROUP = 1;
    static final long MILLIS = 1_000_000;
    static final long LABEL = 15;
    static final long ELECTION_MILLIS = 100;
    private static final long POLL_MILLIS = 10;

    final OperatorPlan plan;
    final Scheduler scheduler;
    final SimTasks tasks;
    final Trace trace;
    final SimNetwork network;
    final RaftConfig config;
    final State emptyState = State.empty();
    final List<OperatedMember> members = new ArrayList<>();
    final LossTracker losses;
    final StateChecker checker;
    final SortedMap<String, Long> counts = new TreeMap<>();

    /** The cluster ID in the members' options. Only a forced recovery changes it. */
    long clusterId = 1;

    /** The addresses that the operator has announced after an exchange. */
    Membership newAddresses = Membership.of();

    /** The member with priority 0, or 0 for none. */
    final long tieBreaker;

    /** The time at which a blocked link was last unblocked. */
    long healedAt;

    private @Nullable Throwable failure;

    OperatedCluster(OperatorPlan plan) {
        this.plan = plan;
        this.scheduler = new Scheduler(plan.seed());
        this.tasks = new SimTasks(scheduler);
        this.trace = new Trace(scheduler, 1024);
        this.network = new SimNetwork(scheduler, tasks, trace, random("network"));
        Randomness random = random("settings");
        this.config = RaftConfig.builder()
                .electionTimeout(Duration.ofMillis(ELECTION_MILLIS))
                .heartbeatInterval(Duration.ofMillis(ELECTION_MILLIS / 4))
                .requestTimeout(Duration.ofMillis(4 * ELECTION_MILLIS))
                .membershipTimeout(Duration.ofSeconds(2))
                .catchUpTimeout(Duration.ofSeconds(2))
                .maxAppendBytes((int) random.logUniform(256, 1 << 16))
                .segmentBytes(4096)
                .snapshotEveryEntries(random.logUniform(5, 200))
                .retainedEntries(random.chance(0.6) ? 0 : random.logUniform(1, 100))
                .quiesceIdleGroups(random.chance(0.3))
                .inlineLogSync(random.chance(0.3))
                .allowsJoining(true)
                .build();
        this.tieBreaker = random("priorities").chance(0.2) ? 3 : 0;
        this.losses = new LossTracker(this);
        this.checker = new StateChecker(this);
        for (long id = 1; id <= plan.voters(); id++) {
            members.add(new OperatedMember(this, id));
        }
        double loss = random.chance(0.2) ? 0.03 : 0;
        double delay = random.logUniform(50_000, 3 * MILLIS);
        forEachLink(link -> {
            link.loss = loss;
            link.duplicate = loss;
            link.meanExtraDelay = delay;
        });
    }

    Randomness random(String concern) {
        return Randomness.of(plan.seed(), concern);
    }

    OperatedMember member(long id) {
        return members.get((int) id - 1);
    }

    OperatedMember next(OperatedMember member) {
        return member(member.id % members.size() + 1);
    }

    List<OperatedMember> others(OperatedMember member) {
        return members.stream().filter(other -> other.id != member.id).toList();
    }

    boolean isMajority(Predicate<OperatedMember> condition) {
        return 2 * members.stream().filter(condition).count() > members.size();
    }

    void heal() {
        forEachLink(link -> {
            healedAt = link.blocked ? scheduler.now() : healedAt;
            link.blocked = false;
        });
    }

    /** Returns whether the member can exchange messages with all others. */
    boolean isConnected(OperatedMember member) {
        return !counts.containsKey(Action.EXCHANGE_ADDRESSES.name())
                && others(member).stream().noneMatch(other -> network.linkFaults(member.id, other.id).blocked);
    }

    /** Returns all members as voters, at their current addresses. */
    Membership allVoters() {
        return new Membership(
                members.stream()
                        .map(member -> new Member(member.id, member.address, 0, member.id == tieBreaker ? 0 : 1))
                        .toList(),
                List.of());
    }

    void forEachLink(Consumer<LinkFaults> change) {
        for (OperatedMember from : members) {
            others(from).forEach(to -> change.accept(network.linkFaults(from.id, to.id)));
        }
    }

    void after(long millis, Runnable action) {
        scheduler.scheduleAfter(millis * MILLIS, LABEL, action);
    }

    /** Counts something that has happened, for the totals of many runs. */
    void count(String what) {
        counts.merge(what, 1L, Long::sum);
    }

    void fail(String violation) {
        fail(new AssertionError(violation));
    }

    void fail(Throwable cause) {
        if (failure == null) {
            failure = cause;
            trace.recordEvent(0, "FAILURE:", cause.getMessage());
        }
    }

    @Nullable Throwable failure() {
        return failure;
    }

    /** Runs until the condition holds, for at most this long. Returns whether it holds. */
    boolean runUntil(long millis, BooleanSupplier condition) {
        long end = scheduler.now() + millis * MILLIS;
        while (failure == null) {
            members.forEach(losses::observe);
            if (condition.getAsBoolean()) {
                return true;
            }
            if (scheduler.now() >= end) {
                return false;
            }
            long until = Math.min(end, scheduler.now() + POLL_MILLIS * MILLIS);
            while (failure == null && scheduler.runNextEvent(until)) {}
            if (failure == null) {
                scheduler.runUntil(until);
            }
        }
        return false;
    }
}
