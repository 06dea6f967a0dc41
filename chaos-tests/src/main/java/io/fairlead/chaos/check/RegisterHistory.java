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
 * expected value. Such writes are then kept in {@link #unobservedWrites()}. They are interchangeable if no other operation refers
 * to their values.
 */
final class RegisterHistory<S, I, O> {
    /** An operation, together with the register values that it read and wrote. */
    record RegisterOperation<S, I, O>(Operation<I, O> operation, Access<S> access) {
        long invokedAt() {
            return operation.invokedAt();
        }

        long returnedAt() {
            return operation.returnedAt();
        }
    }

    /** The equivalence key of operations that write a value to which no other operation refers. */
    private record UnobservedWrite<S>(@Nullable S found) {}

    private final Model<S, I, O> model;
    private final List<RegisterOperation<S, I, O>> observedOperations = new ArrayList<>();
    private final List<RegisterOperation<S, I, O>> unobservedWrites = new ArrayList<>();
    private final Set<S> needed = new HashSet<>();
    private final Set<S> missed = new HashSet<>();

    private RegisterHistory(Model<S, I, O> model, List<RegisterOperation<S, I, O>> uses) {
        this.model = model;
        Map<S, List<RegisterOperation<S, I, O>>> unknownWrites = new HashMap<>();
        Deque<S> valuesToVisit = new ArrayDeque<>();
        for (RegisterOperation<S, I, O> use : uses) {
            Access<S> access = use.access();
            if (use.operation().outcome() == Operation.Outcome.UNKNOWN) {
                if (access.written() != null) {
                    unknownWrites
                            .computeIfAbsent(access.written(), value -> new ArrayList<>())
                            .add(use);
                }
                continue;
            }
            observedOperations.add(use);
            if (access.found() != null) {
                valuesToVisit.add(access.found());
            }
            if (access.missed() != null) {
                missed.add(access.missed());
            }
        }
        addObservedWrites(unknownWrites, valuesToVisit);
        if (!missed.isEmpty()) {
            unknownWrites.values().forEach(unobservedWrites::addAll);
        }
    }

    /** Creates the register history of a partition. Returns null if the partition is not a register. */
    static <S, I, O> @Nullable RegisterHistory<S, I, O> of(Model<S, I, O> model, List<Operation<I, O>> partition) {
        List<RegisterOperation<S, I, O>> uses = new ArrayList<>(partition.size());
        for (Operation<I, O> operation : partition) {
            Access<S> access = model.access(operation.input(), operation.output());
            if (access == null) {
                return null;
            }
            uses.add(new RegisterOperation<>(operation, access));
        }
        return new RegisterHistory<>(model, uses);
    }

    /**
     * Adds the writes with an unknown outcome whose values were observed. This is transitive, because a compare-and-set
     * depends on the write of its expected value.
     */
    private void addObservedWrites(Map<S, List<RegisterOperation<S, I, O>>> unknownWrites, Deque<S> valuesToVisit) {
        while (!valuesToVisit.isEmpty()) {
            S value = valuesToVisit.remove();
            if (!needed.add(value)) {
                continue;
            }
            for (RegisterOperation<S, I, O> use : unknownWrites.getOrDefault(value, List.of())) {
                observedOperations.add(use);
                if (use.access().found() != null) {
                    valuesToVisit.add(use.access().found());
                }
            }
            unknownWrites.remove(value);
        }
    }

    /** Returns the completed operations, and the writes whose values they observed. */
    List<RegisterOperation<S, I, O>> observedOperations() {
        return observedOperations;
    }

    /**
     * Returns the unobserved writes with an unknown outcome. They matter only as the cause of a failed compare-and-set.
     */
    List<RegisterOperation<S, I, O>> unobservedWrites() {
        return unobservedWrites;
    }

    /** Returns all operations that can affect the verdict. */
    List<Operation<I, O>> operations() {
        List<Operation<I, O>> all = new ArrayList<>(observedOperations.size() + unobservedWrites.size());
        observedOperations.forEach(use -> all.add(use.operation()));
        unobservedWrites.forEach(use -> all.add(use.operation()));
        return all;
    }

    /** Returns a key that is equal for interchangeable operations with an unknown outcome. */
    Object equivalenceKey(I input) {
        Access<S> access = model.access(input, null);
        return access == null || needed.contains(access.written()) || missed.contains(access.written())
                ? input
                : new UnobservedWrite<>(access.found());
    }
}
