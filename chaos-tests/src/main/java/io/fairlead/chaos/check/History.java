package io.fairlead.chaos.check;

import java.util.ArrayList;
import java.util.List;

/**
 * Records client operations as they happen.
 *
 * <p><b>Threads:</b> thread-safe. Operations are recorded in the order in which they are reported. All times must come
 * from one clock.
 */
public final class History<I, O> {
    private final List<Operation<I, O>> operations = new ArrayList<>();
    private final List<Call<I, O>> open = new ArrayList<>();

    /** An operation that has been invoked. */
    public static final class Call<I, O> {
        private final History<I, O> history;
        private final long process;
        private final I input;
        private final long invokedAt;
        private boolean ended;

        private Call(History<I, O> history, long process, I input, long invokedAt) {
            this.history = history;
            this.process = process;
            this.input = input;
            this.invokedAt = invokedAt;
        }

        /** Records that the operation returned {@code output}. */
        public void ok(O output, long now) {
            recordOutcome(new Operation<>(process, input, output, Operation.Outcome.OK, invokedAt, now));
        }

        /** Records that the operation failed and certainly has no effect. */
        public void failed(long now) {
            recordOutcome(new Operation<>(process, input, null, Operation.Outcome.FAILED, invokedAt, now));
        }

        /** Records that the outcome is unknown. The client must continue with a new process ID. */
        public void unknown() {
            recordOutcome(new Operation<>(process, input, null, Operation.Outcome.UNKNOWN, invokedAt, Long.MAX_VALUE));
        }

        private void recordOutcome(Operation<I, O> operation) {
            history.recordOutcome(this, operation);
        }
    }

    /** Records the start of an operation. */
    public synchronized Call<I, O> invoke(long process, I input, long now) {
        Call<I, O> call = new Call<>(this, process, input, now);
        open.add(call);
        return call;
    }

    private synchronized void recordOutcome(Call<I, O> call, Operation<I, O> operation) {
        if (call.ended) {
            throw new IllegalStateException("the outcome of this operation was already recorded: " + operation);
        }
        call.ended = true;
        open.remove(call);
        operations.add(operation);
    }

    /** Returns the number of operations that have no recorded outcome yet. */
    public synchronized int openCalls() {
        return open.size();
    }

    /** Returns all operations. Those still in progress have the outcome {@link Operation.Outcome#UNKNOWN}. */
    public synchronized List<Operation<I, O>> operations() {
        List<Operation<I, O>> all = new ArrayList<>(operations);
        for (Call<I, O> call : open) {
            all.add(new Operation<>(
                    call.process, call.input, null, Operation.Outcome.UNKNOWN, call.invokedAt, Long.MAX_VALUE));
        }
        return all;
    }
}
