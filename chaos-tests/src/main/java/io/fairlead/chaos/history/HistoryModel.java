package io.fairlead.chaos.history;

import io.fairlead.chaos.check.LinearizabilityChecker;
import io.fairlead.chaos.check.Model;
import io.fairlead.chaos.check.Operation;
import io.fairlead.chaos.check.Verdict;
import java.io.BufferedReader;
import java.io.IOException;
import java.util.List;
import java.util.function.Function;

/**
 * The models that a history file can be checked against; docs/testing/histories.md has the file format and
 * the fields of the first six.
 *
 * <p>For {@code sets}, {@code add} has a {@code key} and a unique {@code value}. {@code read} has a {@code key}, and
 * returns the list of all elements as {@code value}.
 *
 * <p>For {@code accounts}, one {@code open} has an object with the balances as {@code value}. {@code transfer} returns
 * {@code done}, and {@code read} the balances as {@code value}.
 *
 * <p>For {@code fences}, {@code acquire} and {@code write} have a {@code key}, and return the caller's {@code fence}.
 * {@code write} also returns the {@code revision} of the change, and {@code done} (default: true).
 *
 * <p>For {@code watches}, {@code put} has a unique {@code value}, and a {@code key} if there are snapshots, and returns
 * a {@code revision}. {@code watch} has its first revision as {@code from}, and returns {@code events}, a list of
 * {@code [revision, value]}. With {@code snapshot}, a revision, they are the last change of each key up to it.
 *
 * <p>For {@code counter}, which starts at 0, {@code increment} and {@code read} return its {@code value}.
 */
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
    /** The model of grow-only sets, whose reads must contain every value added earlier. */
    SETS,
    /** The model of bank accounts, whose total balance must be preserved by transfers. */
    ACCOUNTS,
    /** The model of fenced writes: a lock owner or leader must not write after one with a greater fencing token has. */
    FENCES,
    /** The model of watches, which must deliver every key change exactly once and in order. */
    WATCHES,
    /** The model of a counter, which must count every increment exactly once. */
    COUNTER;

    /**
     * The result of checking a history file.
     *
     * @param calls the number of calls in the file
     */
    public record CheckResult(int calls, Verdict verdict) {}

    /**
     * Checks a history against this model.
     *
     * @param lines the history file, which is read to its end and left open
     * @throws IllegalArgumentException with the line number if a line is invalid
     * @throws IOException if the file cannot be read
     */
    public CheckResult check(BufferedReader lines) throws IOException {
        return switch (this) {
            case REGISTER -> checkLinearizability(lines, new JsonMapModel(false));
            case MAP -> checkLinearizability(lines, new JsonMapModel(true));
            case REVISIONS -> parseAndCheck(lines, new RevisionStoreModel(), RevisionChecker::check);
            case TRANSACTIONS ->
                parseAndCheck(lines, new Transaction.ListAppendFormat(), SerializabilityChecker::check);
            case LOCK -> checkLinearizability(lines, new LockModel());
            case LEASES -> parseAndCheck(lines, new LeaseFormat(), LeaseChecker::check);
            case SETS -> parseAndCheck(lines, GrowOnlySetChecker.FORMAT, GrowOnlySetChecker::check);
            case ACCOUNTS -> parseAndCheck(lines, AccountsChecker.FORMAT, AccountsChecker::check);
            case FENCES -> parseAndCheck(lines, FencingChecker.FORMAT, FencingChecker::check);
            case WATCHES -> parseAndCheck(lines, WatchChecker.FORMAT, WatchChecker::check);
            case COUNTER -> parseAndCheck(lines, CounterChecker.FORMAT, CounterChecker::check);
        };
    }

    private static <S, I, O, M extends Model<S, I, O> & HistoryFormat<I, O>> CheckResult checkLinearizability(
            BufferedReader lines, M model) throws IOException {
        return parseAndCheck(lines, model, new LinearizabilityChecker<>(model)::check);
    }

    private static <I, O> CheckResult parseAndCheck(
            BufferedReader lines, HistoryFormat<I, O> format, Function<List<Operation<I, O>>, Verdict> check)
            throws IOException {
        List<Operation<I, O>> history = HistoryParser.read(lines, format);
        return new CheckResult(history.size(), check.apply(history));
    }
}
