package io.fairlead.chaos.modelcheck;

import io.fairlead.raft.message.RaftMessage;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Caches the state transitions of single members. A member has far fewer states than a cluster, so most transitions are
 * cache hits.
 */
final class TransitionCache {
    private final Map<Long, Transition> cache = new HashMap<>();

    /**
     * A state transition of one member.
     *
     * @param after the member's new state
     * @param sent the messages that the member sent
     */
    record Transition(MemberState after, List<SentMessage> sent) {}

    /** A message and its fingerprint. */
    record SentMessage(RaftMessage message, long hash) {}

    /**
     * Returns the transition that an input causes in a member, from the cache if possible.
     *
     * @param key uniquely identifies the input
     */
    Transition getOrComputeTransition(MemberState state, long key, Consumer<CoreMember> input) {
        Long cacheKey = Fingerprint.mix(state.fingerprint, key);
        Transition transition = cache.get(cacheKey);
        if (transition == null) {
            transition = computeTransition(state, input);
            cache.put(cacheKey, transition);
        }
        return transition;
    }

    private static Transition computeTransition(MemberState state, Consumer<CoreMember> input) {
        CoreMember member = state.rebuildMember();
        input.accept(member);
        List<RaftMessage> sent = member.drainSentMessages();
        MemberState after = state.stateAfterInput(input, member);
        SafetyProperties.checkDurableBeforeSend(after, sent);
        return new Transition(
                after,
                sent.stream()
                        .map(message -> new SentMessage(message, Fingerprint.of(message)))
                        .toList());
    }

    /** Returns a member's state after a crash in which {@code writes} pending writes reached the disk. */
    MemberState stateAfterCrash(MemberState state, int writes) {
        return cache.computeIfAbsent(
                        Fingerprint.mix(state.fingerprint, -100L - writes),
                        key -> new Transition(state.stateAfterCrash(writes), List.of()))
                .after();
    }

    /** Returns a member's state after a restart. */
    MemberState stateAfterRestart(MemberState state) {
        return cache.computeIfAbsent(
                        Fingerprint.mix(state.fingerprint, -200L),
                        key -> new Transition(state.stateAfterStart(), List.of()))
                .after();
    }
}
