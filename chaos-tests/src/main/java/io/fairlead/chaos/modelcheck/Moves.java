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
final class Moves {
    private final Map<Long, Move> known = new HashMap<>();

    /**
     * A state transition of one member.
     *
     * @param after the member's new state
     * @param sent the messages that the member sent
     */
    record Move(Slot after, List<Sent> sent) {}

    /** A message and its fingerprint. */
    record Sent(RaftMessage message, long print) {}

    /**
     * Returns the transition that an input causes in a member, from the cache if possible.
     *
     * @param key uniquely identifies the input
     */
    Move give(Slot slot, long key, Consumer<CoreMember> input) {
        Long both = Fingerprint.mix(slot.fingerprint, key);
        Move move = known.get(both);
        if (move == null) {
            move = take(slot, input);
            known.put(both, move);
        }
        return move;
    }

    private static Move take(Slot slot, Consumer<CoreMember> input) {
        CoreMember member = slot.wake();
        input.accept(member);
        List<RaftMessage> sent = member.takeSent();
        Slot after = slot.after(input, member);
        Laws.checkPromises(after, sent);
        return new Move(
                after,
                sent.stream()
                        .map(message -> new Sent(message, Fingerprint.of(message)))
                        .toList());
    }

    /** Returns a member's state after a crash in which {@code writes} pending writes reached the disk. */
    Slot crash(Slot slot, int writes) {
        return known.computeIfAbsent(
                        Fingerprint.mix(slot.fingerprint, -100L - writes),
                        key -> new Move(slot.crashed(writes), List.of()))
                .after();
    }

    /** Returns a member's state after a restart. */
    Slot restart(Slot slot) {
        return known.computeIfAbsent(
                        Fingerprint.mix(slot.fingerprint, -200L), key -> new Move(slot.started(), List.of()))
                .after();
    }

    /** Returns the number of cached transitions. */
    int size() {
        return known.size();
    }
}
