package io.fairlead.server.api.http;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.fairlead.server.common.Failures;
import io.fairlead.server.replica.ReplicaException;
import io.fairlead.server.replica.WritePlan;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.ToLongFunction;

/**
 * The entries of an import, in batches of one transaction each. All batches are checked before the first is written.
 *
 * <p><b>Threads:</b> any; immutable.
 */
public final class BatchedImport<T> {
    private static final int MAX_BATCH_ENTRIES = 128;
    private static final int MAX_NAME_CHARACTERS = 200;

    private final List<T> entries;
    private final Function<T, String> name;
    private final List<Integer> batchEnds = new ArrayList<>();

    /** Splits the entries into batches of at most {@code maxBatchBytes}. A larger entry is a batch of its own. */
    public BatchedImport(List<T> entries, Function<T, String> name, ToLongFunction<T> bytes, long maxBatchBytes) {
        this.entries = entries;
        this.name = name;
        for (int start = 0; start < entries.size(); ) {
            int end = start + 1;
            long sum = bytes.applyAsLong(entries.get(start));
            for (; end < Math.min(entries.size(), start + MAX_BATCH_ENTRIES); end++) {
                sum += bytes.applyAsLong(entries.get(end));
                if (sum > maxBatchBytes) {
                    break;
                }
            }
            batchEnds.add(end);
            start = end;
        }
    }

    /** Runs an action that writes nothing on one batch after another. */
    public CompletionStage<?> forEach(Function<List<T>, CompletionStage<?>> action) {
        return inOrder(action, (start, end, failure) -> failure);
    }

    /**
     * Writes all batches, if the plan accepts them. If a write fails nevertheless, and others have or may have taken
     * effect, the stage fails with a {@link WebException} that says which.
     *
     * @param check adds a batch to {@code plan}
     */
    public CompletionStage<?> write(
            WritePlan plan, Function<List<T>, CompletionStage<?>> check, Function<List<T>, CompletionStage<?>> write) {
        return forEach(check).thenCompose(any -> plan.verify()).thenCompose(any -> inOrder(write, this::describe));
    }

    /** Turns the failure of the batch from {@code start} to {@code end} into that of the import. */
    private interface FailureMapper {
        Throwable map(int start, int end, Throwable failure);
    }

    private CompletionStage<?> inOrder(Function<List<T>, CompletionStage<?>> action, FailureMapper failures) {
        CompletionStage<?> done = completedFuture(true);
        for (int i = 0; i < batchEnds.size(); i++) {
            int start = i == 0 ? 0 : batchEnds.get(i - 1);
            int end = batchEnds.get(i);
            done = done.thenCompose(any -> completedFuture(entries.subList(start, end))
                    .thenCompose(batch -> action.apply(batch).thenApply(result -> true))
                    .exceptionallyCompose(failure -> failedFuture(failures.map(start, end, Failures.unwrap(failure)))));
        }
        return done;
    }

    private Throwable describe(int start, int end, Throwable failure) {
        boolean isUnknown = failure instanceof ReplicaException known && !known.isSafeToRetry();
        if (start == 0 && (!isUnknown || end == entries.size())) {
            return failure;
        }
        return new WebException(
                500,
                "the import is incomplete: " + start + " of " + entries.size() + " entries were written"
                        + (start == 0 ? "" : ", in the order of the file up to " + quote(start - 1))
                        + (isUnknown
                                ? "; the next " + (end - start) + ", up to " + quote(end - 1)
                                        + ", were either all written or not at all"
                                : "")
                        + "; the rest were not written. Repeat the import. Cause: " + failure.getMessage());
    }

    private String quote(int index) {
        String text = name.apply(entries.get(index));
        return "'" + (text.length() > MAX_NAME_CHARACTERS ? text.substring(0, MAX_NAME_CHARACTERS) + "..." : text)
                + "'";
    }
}
