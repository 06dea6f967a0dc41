package io.fairlead.raft.runtime;

import io.fairlead.raft.GroupStoppedException;
import io.fairlead.raft.ProposalTimes;
import io.fairlead.raft.RaftException.Effect;
import io.fairlead.raft.message.Entry;
import io.fairlead.raft.spi.Clock;
import io.fairlead.raft.spi.Command;
import io.fairlead.raft.spi.StateMachine;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.RandomAccess;
import org.jspecify.annotations.Nullable;

/**
 * A batch of committed commands, with their results and the local proposals that wait for those results.
 *
 * <p><b>Threads:</b> the applier's worker, which also runs the callers' callbacks.
 *
 * <p><b>Memory:</b> the object is reused for every batch. Apply the batch when {@link #isFull} returns true.
 */
final class CommandBatch<R> {

    static final int MAX_BYTES = 4 << 20;
    private static final int MAX_COMMANDS = 4096;

    private final PendingProposals<R> pending;
    private final CallbackFailures callbackFailures;
    private final Clock clock;
    private final Listeners listeners;
    private final ArrayList<Entry> entries = new ArrayList<>();
    private final ArrayList<@Nullable Proposal<R>> proposals = new ArrayList<>();
    private final Commands commands = new Commands(entries, proposals);
    private final Results<R> results = new Results<>();
    private int bytes;

    CommandBatch(PendingProposals<R> pending, CallbackFailures callbackFailures, Clock clock, Listeners listeners) {
        this.pending = pending;
        this.callbackFailures = callbackFailures;
        this.clock = clock;
        this.listeners = listeners;
    }

    /** Adds a command to the batch. {@code proposal} is null if no caller on this member waits for the result. */
    void add(Entry entry, @Nullable Proposal<R> proposal) {
        entries.add(entry);
        proposals.add(proposal);
        bytes += entry.encodedLength();
    }

    int size() {
        return entries.size();
    }

    int bytes() {
        return bytes;
    }

    boolean isFull() {
        return bytes >= MAX_BYTES || entries.size() >= MAX_COMMANDS;
    }

    /** Applies all commands of the batch to the state machine. */
    void apply(StateMachine<R> stateMachine) {
        results.resetForBatch(entries.size());
        if (!entries.isEmpty()) {
            invokeStateMachine(stateMachine);
            CallbackFailures.clearInterrupt();
        }
        results.requireAwaitedResults(proposals);
    }

    private void invokeStateMachine(StateMachine<R> stateMachine) {
        commands.lastAccessed = 0;
        try {
            stateMachine.applyAll(commands, results);
        } catch (Throwable e) {
            Entry failed = entries.get(commands.lastAccessed);
            // Attach the details as a suppressed exception, so that the application still gets its own exception type.
            e.addSuppressed(new GroupStoppedException(
                    "the state machine failed at entry " + failed.index() + " of term " + failed.term()
                            + ", a command of " + failed.payloadLength() + " bytes: " + e
                            + ". If the cause is local, such as a full disk, correct it and restart this member."
                            + " If the command is the cause, it fails on every member: change the state machine to"
                            + " return a result for this command, even an error result, and restart the members:"
                            + " they will apply the command again",
                    Effect.UNKNOWN));
            throw e;
        }
    }

    /**
     * Delivers the results to the waiting callers. The effects of the batch must already be visible.
     *
     * @param startNanos the time at which the state machine started to apply the batch
     */
    void completeProposals(long startNanos) {
        long appliedNanos = clock.nanoTime();
        for (int i = 0; i < proposals.size(); i++) {
            Proposal<R> proposal = proposals.get(i);
            if (proposal != null && pending.finishApplying(entries.get(i).sequence())) {
                try {
                    proposal.callback.onApplied(entries.get(i).index(), results.get(i));
                } catch (Throwable e) {
                    callbackFailures.report("proposal callback", e);
                }
                CallbackFailures.clearInterrupt();
                if (proposal.isSampledForLatency()) {
                    reportLatencies(proposal, startNanos, appliedNanos);
                }
            }
        }
    }

    private void reportLatencies(Proposal<R> proposal, long startNanos, long appliedNanos) {
        ProposalTimes times = new ProposalTimes(
                proposal.submittedNanos - proposal.proposedNanos,
                proposal.committedNanos - proposal.submittedNanos,
                startNanos - proposal.committedNanos,
                appliedNanos - startNanos,
                clock.nanoTime() - appliedNanos);
        listeners.notifyListeners(listener -> listener.onProposalTimed(times));
    }

    /** Empties the batch for reuse. */
    void clear() {
        entries.clear();
        proposals.clear();
        results.clear();
        bytes = 0;
    }

    /** Frees the arrays of an empty batch. */
    void shrink() {
        entries.trimToSize();
        proposals.trimToSize();
        results.results = new @Nullable Object[0];
    }

    /**
     * A view of the batch's entries as commands. Each command is created on access, so the JIT compiler can avoid the
     * allocation if the state machine does not keep it.
     */
    private static final class Commands extends AbstractList<Command> implements RandomAccess {
        private final List<Entry> entries;
        private final List<? extends @Nullable Object> proposals;
        /**
         * The position of the command that was accessed last. If the state machine throws, the error names this
         * command.
         */
        private int lastAccessed;

        Commands(List<Entry> entries, List<? extends @Nullable Object> proposals) {
            this.entries = entries;
            this.proposals = proposals;
        }

        @Override
        public Command get(int position) {
            lastAccessed = Objects.checkIndex(position, entries.size());
            return new Command(entries.get(position), proposals.get(position) != null);
        }

        @Override
        public int size() {
            return entries.size();
        }
    }

    /**
     * Holds the results of a batch until all of it is applied, so that no caller gets a result before its effect is
     * visible.
     */
    private static final class Results<R> implements StateMachine.Results<R> {
        private static final Object MISSING = new Object();
        private @Nullable Object[] results = new @Nullable Object[16];
        private int size;

        void resetForBatch(int commands) {
            if (commands > results.length) {
                results = new @Nullable Object[Math.max(commands, 2 * results.length)];
            }
            size = commands;
            Arrays.fill(results, 0, size, MISSING);
        }

        @Override
        public void complete(int position, R result) {
            results[Objects.checkIndex(position, size)] = result;
        }

        void clear() {
            Arrays.fill(results, 0, size, null);
            size = 0;
        }

        void requireAwaitedResults(List<? extends @Nullable Object> awaited) {
            for (int i = 0; i < size; i++) {
                if (results[i] == MISSING && awaited.get(i) != null) {
                    throw new IllegalStateException("the state machine returned no result for command " + i + " of "
                            + size
                            + " in a batch, although a caller is waiting for it");
                }
            }
        }

        @SuppressWarnings({"unchecked", "NullAway"}) // complete() stores only values of type R, which may be nullable.
        R get(int position) {
            return (R) results[position];
        }
    }
}
