package io.fairlead.server.replica;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.IntFunction;

/** Repeats a read followed by a conditional write until the write's compares hold, a bounded number of times. */
public final class OptimisticUpdate {
    /** Each failed attempt means that another writer has succeeded, so this many fail only under extreme contention. */
    public static final int MAX_ATTEMPTS = 64;

    private OptimisticUpdate() {}

    /**
     * Runs attempts until one has a result. After {@value #MAX_ATTEMPTS} the stage fails with a {@link ReplicaException} that is safe
     * to retry.
     *
     * @param what names the data in that failure
     * @param attempt is given its number, from 1; its result is empty if it had no effect because the data had changed
     */
    public static <T> CompletionStage<T> run(String what, IntFunction<CompletionStage<Optional<T>>> attempt) {
        return run(what, attempt, 1);
    }

    private static <T> CompletionStage<T> run(
            String what, IntFunction<CompletionStage<Optional<T>>> attempt, int number) {
        return attempt.apply(number).thenCompose(result -> {
            if (result.isPresent()) {
                return CompletableFuture.completedFuture(result.get());
            }
            return !StoreLimits.UPDATE_ATTEMPTS.isExceededBy(number + 1L)
                    ? run(what, attempt, number + 1)
                    : CompletableFuture.failedFuture(new ReplicaException(
                            ReplicaException.Reason.OVERLOADED,
                            true,
                            "concurrent writes changed " + what + " in each of " + MAX_ATTEMPTS
                                    + " attempts; retry later"));
        });
    }
}
