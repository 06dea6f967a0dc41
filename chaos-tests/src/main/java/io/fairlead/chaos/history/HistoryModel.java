package io.fairlead.chaos.history;

import io.fairlead.chaos.check.LinearizabilityChecker;
import io.fairlead.chaos.check.Model;
import io.fairlead.chaos.check.Operation;
import io.fairlead.chaos.check.Verdict;
import java.io.BufferedReader;
import java.io.IOException;
import java.util.List;
import java.util.function.Function;

/** The models that a history file can be checked against; docs/testing/histories.md has their formats. */
public enum HistoryModel {
    /** Independent registers: read, write, compare-and-set. */
    REGISTER,
    /** Registers that also support appending to a string and deleting a key. */
    MAP,
    /** A key-value store whose responses carry revisions, like etcd. */
    REVISIONS,
    /** Transactions on several lists, strictly serializable. */
    TRANSACTIONS,
    /** Locks with one owner at a time, with optional fencing tokens. */
    LOCK,
    /** Leases, or the instances of a registry, which live as long as they are renewed. */
    LEASES,
    /** Sets that only grow. */
    SETS,
    /** Accounts between which money is moved. */
    ACCOUNTS,
    /** Writes by lock owners or elected leaders, each with the writer's fencing token. */
    FENCES,
    /** Key changes and the events that watchers receive for them. */
    WATCHES;

    /**
     * The result of checking a history file.
     *
     * @param calls the number of calls in the file
     */
    public record Judged(int calls, Verdict verdict) {}

    /**
     * Checks a history against this model.
     *
     * @param lines the history file, which is read to its end and left open
     * @throws IllegalArgumentException with the line number if a line is invalid
     * @throws IOException if the file cannot be read
     */
    public Judged judge(BufferedReader lines) throws IOException {
        return switch (this) {
            case REGISTER -> linearizable(lines, new JsonMap(false));
            case MAP -> linearizable(lines, new JsonMap(true));
            case REVISIONS -> judge(lines, new RevisionStore(), RevisionCheck::check);
            case TRANSACTIONS -> judge(lines, new Transaction.Lists(), SerialOrder::check);
            case LOCK -> linearizable(lines, new LockModel());
            case LEASES -> judge(lines, new Leases(), LeaseRules::check);
            case SETS -> judge(lines, GrowingSet.NOTATION, GrowingSet::check);
            case ACCOUNTS -> judge(lines, Accounts.NOTATION, Accounts::check);
            case FENCES -> judge(lines, FencedWrites.NOTATION, FencedWrites::check);
            case WATCHES -> judge(lines, WatchedChanges.NOTATION, WatchedChanges::check);
        };
    }

    private static <S, I, O, M extends Model<S, I, O> & Notation<I, O>> Judged linearizable(
            BufferedReader lines, M model) throws IOException {
        return judge(lines, model, new LinearizabilityChecker<>(model)::check);
    }

    private static <I, O> Judged judge(
            BufferedReader lines, Notation<I, O> notation, Function<List<Operation<I, O>>, Verdict> check)
            throws IOException {
        List<Operation<I, O>> history = HistoryFile.read(lines, notation);
        return new Judged(history.size(), check.apply(history));
    }
}
