package io.fairlead.chaos.cluster;

import static java.util.Objects.requireNonNull;

import io.fairlead.raft.RaftGroup;
import io.fairlead.raft.core.RaftServer;
import java.util.function.BooleanSupplier;
import java.util.function.LongFunction;

/**
 * The steps of a simulation that follows a script instead of a fault plan. Each throws an {@link AssertionError} if an
 * invariant is violated.
 *
 * @param states returns a member's state, for comparison
 */
record ScriptedCluster(SimCluster<Long> cluster, LongFunction<Object> states) {
    static final long MILLIS = 1_000_000;

    static RaftGroup<Long> groupOf(SimMember<Long> member) {
        return requireNonNull(member.group());
    }

    void setIsolated(SimMember<Long> member, boolean isolated) {
        for (long other : cluster.members().keySet()) {
            cluster.network().linkFaults(member.id(), other).blocked = isolated;
            cluster.network().linkFaults(other, member.id()).blocked = isolated;
        }
    }

    SimMember<Long> awaitLeader() {
        simulateUntil(
                "L1 a leader is elected",
                () -> cluster.leader()
                        .map(SimMember::server)
                        .filter(RaftServer::isLeaderReady)
                        .isPresent());
        return cluster.leader().orElseThrow();
    }

    void awaitConvergence() {
        simulateUntil("L3 all members converge", this::haveMembersConverged);
    }

    private boolean haveMembersConverged() {
        SimMember<Long> leader = cluster.leader().orElse(null);
        RaftServer leading = leader == null ? null : leader.server();
        return leader != null
                && leading != null
                && leading.configuration().members().stream().allMatch(member -> {
                    RaftServer server = cluster.member(member.id()).server();
                    return server != null
                            && server.appliedIndex() == leading.lastIndex()
                            && states.apply(member.id()).equals(states.apply(leader.id()));
                });
    }

    private void simulateUntil(String rule, BooleanSupplier condition) {
        for (int steps = 0; !condition.getAsBoolean(); steps++) {
            if (steps == 2_000) {
                throw new AssertionError(rule + ": " + cluster.status());
            }
            advanceTime(10 * MILLIS);
        }
    }

    /** Restarts the members that have crashed, and lets time pass. */
    void advanceTime(long nanos) {
        for (long left = nanos; left > 0; left -= 10 * MILLIS) {
            cluster.startAll();
            if (!cluster.runUntil(cluster.scheduler().now() + 10 * MILLIS)) {
                Throwable failure = cluster.failure().orElseThrow();
                throw new AssertionError(failure.getMessage(), failure);
            }
        }
    }
}
