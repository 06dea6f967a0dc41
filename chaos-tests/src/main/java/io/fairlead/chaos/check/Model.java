package io.fairlead.chaos.check;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The sequential specification of an object: its correct behavior when operations run one at a time.
 *
 * <p>States must be immutable and must implement {@code equals} and {@code hashCode}.
 */
public interface Model<S, I, O> {
    /** Returns the initial state. */
    S initial();

    /**
     * Returns the state after an operation.
     *
     * @param output the observed result; null if none was observed, which is valid in every state
     * @return the new state, or null if a correct object in {@code state} could not have returned {@code output}
     */
    @Nullable S step(S state, I input, @Nullable O output);

    /**
     * Returns the partition of an operation. Operations in different partitions must not affect each other. Each
     * partition is checked as a separate object.
     */
    default Object partition(I input) {
        return "";
    }

    /** Returns whether an operation with this result leaves <em>every</em> state in which it is legal unchanged. */
    default boolean isReadOnly(I input, O output) {
        return false;
    }

    /**
     * Returns whether an operation never changes the state, whatever its result. Such an operation is ignored if its
     * outcome is unknown.
     */
    default boolean isRead(I input) {
        return false;
    }

    /**
     * Returns an equivalent model that may use the results in {@code partition} to shorten the search. Its
     * {@link #step} may reject a step that is legal by itself but is not part of any valid order of {@code partition}.
     * The verdict must not change.
     */
    default Model<S, I, O> specializeFor(List<Operation<I, O>> partition) {
        return knowing(partition);
    }

    /** @deprecated Use {@link #specializeFor(List)}. */
    @Deprecated
    default Model<S, I, O> knowing(List<Operation<I, O>> partition) {
        return this;
    }

    /**
     * Describes an operation as a register access, if the partitions of this model are registers. The state of a
     * register is the last value written. Histories of registers are checked without a search where possible.
     *
     * @param output the observed result; null if none was observed, in which case the operation is described as if it
     *     had succeeded
     * @return the access, or null if the partition is not a register
     */
    default @Nullable Access<S> access(I input, @Nullable O output) {
        return null;
    }
}
