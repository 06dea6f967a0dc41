package io.fairlead.store;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * An operation that has started, for its blocking and its asynchronous method.
 *
 * @param finish makes the result; it may run application code, such as a codec
 */
record Operation<T, R>(Calls calls, CompletionStage<T> stage, boolean writes, Function<T, R> finish) {
    R await() {
        return finish.apply(calls.await(stage, writes));
    }

    CompletableFuture<R> async() {
        return calls.async(stage, finish);
    }
}
