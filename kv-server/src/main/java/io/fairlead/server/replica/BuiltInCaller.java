package io.fairlead.server.replica;

import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A caller that the server implements. Applications may still call the deprecated methods of {@link Caller} on it, so
 * they lead to their replacements here, which is the reverse of {@code Caller}'s own defaults.
 */
public interface BuiltInCaller extends Caller {
    @Override
    boolean isCancelled();

    @Override
    void whenCancelled(Runnable action);

    @Override
    default boolean hasBackpressure() {
        return false;
    }

    @Override
    default void afterReadBarrier(Barriers barriers, Consumer<@Nullable Throwable> then) {
        if (barriers instanceof GroupBarriers ofGroup) {
            ofGroup.after(then);
        } else {
            barriers.begin().whenComplete((any, failure) -> then.accept(failure));
        }
    }

    /** @deprecated Use {@link #isCancelled}. */
    @Deprecated
    @Override
    default boolean hasGivenUp() {
        return isCancelled();
    }

    /** @deprecated Use {@link #whenCancelled}. */
    @Deprecated
    @Override
    default void whenGivenUp(Runnable action) {
        whenCancelled(action);
    }

    /** @deprecated Use {@link #hasBackpressure}. */
    @Deprecated
    @Override
    default boolean isBehind() {
        return hasBackpressure();
    }

    /** @deprecated Use {@link #afterReadBarrier}. */
    @Deprecated
    @Override
    default void behind(Barriers barriers, Consumer<@Nullable Throwable> then) {
        afterReadBarrier(barriers, then);
    }
}
