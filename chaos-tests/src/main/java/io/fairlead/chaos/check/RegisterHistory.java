package io.fairlead.chaos.check;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The operations on one register, without the writes that no client can have observed.
 *
 * <p>A write with an unknown outcome can be omitted if no operation observed its value. Proof: remove all such writes
 * from a valid order. An operation that observed a value follows a write of that value with no other write in between.
 * That write remains, so the remaining order is valid. Conversely, a write with an unknown outcome may never have taken
 * effect.
 *
 * <p>The argument fails if the history has a failed compare-and-set, because an unobserved write may have replaced the
 * expected value. Such writes are then kept in {@link #spare()}. They are interchangeable if no other operation refers
 * to their values.
 */
final class RegisterHistory<S, I, O> {
    /** An operation, together with the register values that it read and wrote. */
    record Use<S, I, O>(Operation<I, O> operation, Access<S> access) {
        long begin() {
            return operation.invokedAt();
        }

        long end() {
            return operation.returnedAt();
        }
    }

    /** The equivalence key of operations that write a value to which no other operation refers. */
    private record Unnoticed<S>(@Nullable S found) {}

    private final Model<S, I, O> model;
    private final List<Use<S, I, O>> noticed = new ArrayList<>();
    private final List<Use<S, I, O>> spare = new ArrayList<>();
    private final Set<S> needed = new HashSet<>();
    private final Set<S> missed = new HashSet<>();

    private RegisterHistory(Model<S, I, O> model, List<Use<S, I, O>> uses) {
        this.model = model;
        Map<S, List<Use<S, I, O>>> unanswered = new HashMap<>();
        Deque<S> wanted = new ArrayDeque<>();
        for (Use<S, I, O> use : uses) {
            Access<S> access = use.access();
            if (use.operation().outcome() == Operation.Outcome.UNKNOWN) {
                if (access.written() != null) {
                    unanswered
                            .computeIfAbsent(access.written(), value -> new ArrayList<>())
                            .add(use);
                }
                continue;
            }
            noticed.add(use);
            if (access.found() != null) {
                wanted.add(access.found());
            }
            if (access.missed() != null) {
                missed.add(access.missed());
            }
        }
        takeNeeded(unanswered, wanted);
        if (!missed.isEmpty()) {
            unanswered.values().forEach(spare::addAll);
        }
    }

    /** Creates the register history of a partition. Returns null if the partition is not a register. */
    static <S, I, O> @Nullable RegisterHistory<S, I, O> of(Model<S, I, O> model, List<Operation<I, O>> partition) {
        List<Use<S, I, O>> uses = new ArrayList<>(partition.size());
        for (Operation<I, O> operation : partition) {
            Access<S> access = model.access(operation.input(), operation.output());
            if (access == null) {
                return null;
            }
            uses.add(new Use<>(operation, access));
        }
        return new RegisterHistory<>(model, uses);
    }

    /**
     * Adds the writes with an unknown outcome whose values were observed. This is transitive, because a compare-and-set
     * depends on the write of its expected value.
     */
    private void takeNeeded(Map<S, List<Use<S, I, O>>> unanswered, Deque<S> wanted) {
        while (!wanted.isEmpty()) {
            S value = wanted.remove();
            if (!needed.add(value)) {
                continue;
            }
            for (Use<S, I, O> use : unanswered.getOrDefault(value, List.of())) {
                noticed.add(use);
                if (use.access().found() != null) {
                    wanted.add(use.access().found());
                }
            }
            unanswered.remove(value);
        }
    }

    /** Returns the completed operations, and the writes whose values they observed. */
    List<Use<S, I, O>> noticed() {
        return noticed;
    }

    /**
     * Returns the unobserved writes with an unknown outcome. They matter only as the cause of a failed compare-and-set.
     */
    List<Use<S, I, O>> spare() {
        return spare;
    }

    /** Returns all operations that can affect the verdict. */
    List<Operation<I, O>> operations() {
        List<Operation<I, O>> all = new ArrayList<>(noticed.size() + spare.size());
        noticed.forEach(use -> all.add(use.operation()));
        spare.forEach(use -> all.add(use.operation()));
        return all;
    }

    /** Returns a key that is equal for interchangeable operations with an unknown outcome. */
    Object kindOf(I input) {
        Access<S> access = model.access(input, null);
        return access == null || needed.contains(access.written()) || missed.contains(access.written())
                ? input
                : new Unnoticed<>(access.found());
    }
}
