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
final class SessionJudge {
    /** The log index at which a command took effect, and its result. */
    private record Effect(long index, long answer) {}

    private final Map<Long, Effect> effects = new HashMap<>();
    private final Set<Long> withoutEffect = new HashSet<>();
    private final Map<Long, Integer> states = new HashMap<>();
    private @Nullable SimCluster<Answer<Long>> cluster;

    void watch(SimCluster<Answer<Long>> watched) {
        cluster = watched;
    }

    /**
     * Records the execution of a command. Every other execution, on another member or after a restart, must have the
     * same index and result.
     */
    void executed(long member, long serial, long index, long answer) {
        Effect effect = new Effect(index, answer);
        Effect known = effects.putIfAbsent(serial, effect);
        if (known != null && !known.equals(effect)) {
            violated(
                    "I15", "exactly once", member, "command " + serial + " took effect as " + known + " and " + effect);
        }
        if (withoutEffect.contains(serial)) {
            violated(
                    "I15", "exactly once", member, "command " + serial + " was rejected, but took effect as " + effect);
        }
    }

    /** Checks that a client received the result of the command's execution. */
    void answered(long member, long serial, long answer) {
        Effect effect = effects.get(serial);
        if (effect == null || effect.answer() != answer) {
            violated(
                    "X5",
                    "retries return the original result",
                    member,
                    "command " + serial + " took effect as " + effect + ", but the client received " + answer);
        }
    }

    /** Records that a command was rejected, and checks that it has had no effect. */
    void refused(long member, long serial) {
        withoutEffect.add(serial);
        Effect effect = effects.get(serial);
        if (effect != null) {
            violated(
                    "X3",
                    "reported outcomes are correct",
                    member,
                    "command " + serial + " was reported as having no effect, but has " + effect);
        }
    }

    /** Checks that all members have the same state after applying the log up to {@code index}. */
    void applied(long member, long index, byte[] state) {
        int digest = Arrays.hashCode(state);
        Integer other = states.putIfAbsent(index, digest);
        if (other != null && other != digest) {
            violated(
                    "I16",
                    "equal logs make equal states",
                    member,
                    "different state or session table at index " + index);
        }
    }

    void violated(String id, String name, long member, String what) {
        SimCluster<Answer<Long>> watched = cluster;
        if (watched != null) {
            watched.failed(new SafetyViolation(id, name, "member " + member + ": " + what));
        }
    }
}
