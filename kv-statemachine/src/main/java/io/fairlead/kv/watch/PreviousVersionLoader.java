package io.fairlead.kv.watch;

import io.fairlead.kv.mvcc.ChangeReader;
import io.fairlead.kv.mvcc.View;
import org.jspecify.annotations.Nullable;

/**
 * Reads the previous versions for a batch of changes from the batch's own view, where a later compaction cannot have
 * deleted them. The amount is limited, because all watchers wait during these reads.
 *
 * <p><b>Threads:</b> the watch worker thread only.
 */
final class PreviousVersionLoader {
    private final View view;
    private final WatchLimits limits;
    private @Nullable ChangeReader reader;
    private int versions;
    private long bytes;

    PreviousVersionLoader(View view, WatchLimits limits) {
        this.view = view;
        this.limits = limits;
    }

    /**
     * Loads the previous version of a change if it needs one. Returns false if the read budget is used up or the read
     * fails.
     */
    boolean tryLoadPreviousVersion(WatchedChange change) {
        if (!change.needsPreviousVersion()) {
            return true;
        }
        if (versions == limits.revisions() || bytes > limits.bytes()) {
            return false;
        }
        if (reader == null) {
            reader = new ChangeReader(view);
        }
        byte[] previous;
        try {
            previous = reader.readPreviousVersion(change.change());
        } catch (RuntimeException e) {
            return false; // The catch-up read from disk logs the error and retries.
        }
        change.setPreviousKeyValue(previous);
        versions++;
        bytes += previous.length;
        return true;
    }
}
