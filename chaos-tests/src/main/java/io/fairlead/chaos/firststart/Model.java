package io.fairlead.chaos.firststart;

import java.util.ArrayList;
import java.util.List;

/**
 * Three members with fixed options.
 *
 * @param <S> an immutable state, with {@code equals}
 */
interface Model<S> {
    int SIZE = 3;

    /** Why a step happens. */
    enum Kind {
        /** It happens eventually if there are no faults. */
        FAIR,
        /** It needs a crash, a lost request or unlucky timing. */
        UNLUCKY,
        /** A fault of the operator. */
        FAULT
    }

    /** One transition. */
    record Step<S>(Kind kind, int member, String what, S next) {
        @Override
        public String toString() {
            return "m" + member + " " + what;
        }
    }

    String name();

    /** The first state, from which the operator makes at most {@code faults} mistakes. */
    S initial(int faults);

    /** Returns all possible steps, in a fixed order. Throws a {@link Violation} if one of them breaks a rule. */
    List<Step<S>> steps(S state);

    /** Whether fair steps must lead from this state to a {@linkplain #isComplete complete} one. */
    boolean mustComplete(S state);

    /** Whether all members run, and have the data of the same cluster. */
    boolean isComplete(S state);

    static <T> List<T> with(List<T> list, int index, T element) {
        List<T> copy = new ArrayList<>(list);
        copy.set(index, element);
        return List.copyOf(copy);
    }

    static boolean has(int set, int member) {
        return (set & (1 << member)) != 0;
    }
}
