package io.fairlead.chaos.session;

import io.fairlead.chaos.cluster.SimCluster;
import io.fairlead.chaos.invariant.SafetyViolation;
import io.fairlead.raft.session.Answer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Records the log index and result of every executed command, and checks the clients' responses against them. A
 * violation stops the run.
 *
 * <p><b>Threads:</b> one.
 */
final class SessionChecker {
    /** The log index at which a command took effect, and its result. */
    private record Effect(long index, long result) {}

    private final Map<Long, Effect> effects = new HashMap<>();
    private final Set<Long> withoutEffect = new HashSet<>();
    private final Map<Long, Integer> states = new HashMap<>();
    private @Nullable SimCluster<Answer<Long>> cluster;

    void attachTo(SimCluster<Answer<Long>> watched) {
        cluster = watched;
    }

    /**
     * Records the execution of a command. Every other execution, on another member or after a restart, must have the
     * same index and result.
     */
    void recordExecution(long member, long serial, long index, long result) {
        Effect effect = new Effect(index, result);
        Effect known = effects.putIfAbsent(serial, effect);
        if (known != null && !known.equals(effect)) {
            reportViolation(
                    "I15", "exactly once", member, "command " + serial + " took effect as " + known + " and " + effect);
        }
        if (withoutEffect.contains(serial)) {
            reportViolation(
                    "I15", "exactly once", member, "command " + serial + " was rejected, but took effect as " + effect);
        }
    }

    /** Checks that a client received the result of the command's execution. */
    void checkResult(long member, long serial, long result) {
        Effect effect = effects.get(serial);
        if (effect == null || effect.result() != result) {
            reportViolation(
                    "X5",
                    "retries return the original result",
                    member,
                    "command " + serial + " took effect as " + effect + ", but the client received " + result);
        }
    }

    /** Records that a command was rejected, and checks that it has had no effect. */
    void recordRejection(long member, long serial) {
        withoutEffect.add(serial);
        Effect effect = effects.get(serial);
        if (effect != null) {
            reportViolation(
                    "X3",
                    "reported outcomes are correct",
                    member,
                    "command " + serial + " was reported as having no effect, but has " + effect);
        }
    }

    /** Checks that all members have the same state after applying the log up to {@code index}. */
    void recordAndCompareState(long member, long index, byte[] state) {
        int digest = Arrays.hashCode(state);
        Integer other = states.putIfAbsent(index, digest);
        if (other != null && other != digest) {
            reportViolation(
                    "I16",
                    "equal logs make equal states",
                    member,
                    "different state or session table at index " + index);
        }
    }

    void reportViolation(String id, String name, long member, String description) {
        SimCluster<Answer<Long>> watched = cluster;
        if (watched != null) {
            watched.reportFailure(new SafetyViolation(id, name, "member " + member + ": " + description));
        }
    }
}
