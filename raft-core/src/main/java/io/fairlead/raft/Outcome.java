package io.fairlead.raft;

import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;

/**
 * The outcome of a proposal, which is one of exactly three cases. It carries the same information as the proposal's
 * result or {@link RaftException}, for callers that prefer matching cases to catching exceptions.
 *
 * <table>
 * <caption>Outcomes and retries</caption>
 * <tr><th>Outcome</th><th>Effect</th><th>Retry</th></tr>
 * <tr><td>{@link Committed}</td><td>Applied once</td><td>Not needed</td></tr>
 * <tr><td>{@link NotAccepted}</td><td>Not applied, and never will be</td><td>Safe</td></tr>
 * <tr><td>{@link Unknown}</td><td>May be applied once, now or later</td><td>Only if the command is idempotent;
 * otherwise use a {@link io.fairlead.raft.session.Session session}</td></tr>
 * </table>
 *
 * @param <R> the result type of the state machine
 */
public sealed interface Outcome<R> {
    /**
     * The command was committed, and the member on which it was proposed has applied it.
     *
     * @param <R> the result type of the state machine
     * @param result the result of the command
     */
    record Committed<R>(R result) implements Outcome<R> {}

    /**
     * The command has no effect and never will have one.
     *
     * @param <R> the result type of the state machine
     * @param cause the failure, whose effect is {@link RaftException.Effect#NONE}
     */
    record NotAccepted<R>(RaftException cause) implements Outcome<R> {
        /**
         * @return the same as the new name
         * @deprecated Use {@link #cause()}.
         */
        @Deprecated
        public RaftException why() {
            return cause;
        }
    }

    /**
     * It is unknown whether the command has taken effect or will take effect.
     *
     * @param <R> the result type of the state machine
     * @param cause the failure, whose effect is {@link RaftException.Effect#UNKNOWN}
     */
    record Unknown<R>(RaftException cause) implements Outcome<R> {
        /**
         * @return the same as the new name
         * @deprecated Use {@link #cause()}.
         */
        @Deprecated
        public RaftException why() {
            return cause;
        }
    }

    /**
     * Converts the stage of a proposal to its outcome. The returned stage fails only if {@code proposal} fails with an
     * exception that is not a {@link RaftException}.
     *
     * @param <R> the result type of the state machine
     * @param proposal the stage that {@link RaftGroup#propose} or a session returned
     * @return a stage that completes when {@code proposal} does, on the same thread
     */
    static <R> CompletionStage<Outcome<R>> of(CompletionStage<R> proposal) {
        return proposal.<Outcome<R>>thenApply(Committed::new).exceptionally(Outcome::ofFailure);
    }

    private static <R> Outcome<R> ofFailure(Throwable failure) {
        Throwable cause =
                failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
        if (cause instanceof RaftException raft) {
            return raft.effect() == RaftException.Effect.NONE ? new NotAccepted<>(raft) : new Unknown<>(raft);
        }
        throw failure instanceof CompletionException wrapped ? wrapped : new CompletionException(failure);
    }
}
