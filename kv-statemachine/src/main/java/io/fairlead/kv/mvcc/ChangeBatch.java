package io.fairlead.kv.mvcc;

import java.util.ArrayList;
import java.util.List;

/**
 * The key changes of one RocksDB write batch, in order. A batch that is too large for memory drops its changes, which
 * must then be read from disk with {@link ChangeReader}.
 *
 * <p><b>Memory:</b> immutable once published.
 */
public final class ChangeBatch {
    private static final int MAX_BYTES = 16 << 20;
    private static final int OVERHEAD_BYTES = 100;

    private final long baseRevision;
    private long lastRevision;
    private List<Change> changes = new ArrayList<>();
    private long bytes;
    private boolean complete = true;

    ChangeBatch(long baseRevision) {
        this.baseRevision = baseRevision;
        this.lastRevision = baseRevision;
    }

    void add(Change change) {
        lastRevision = change.revision();
        bytes += change.keyValue().length + OVERHEAD_BYTES;
        if (bytes <= MAX_BYTES) {
            changes.add(change);
        } else if (complete) {
            complete = false;
            changes = List.of();
        }
    }

    /** Extends the batch over skipped revisions, which have no events for watchers. */
    void skipTo(long revision) {
        lastRevision = revision;
    }

    /** The revision before the first change. */
    public long baseRevision() {
        return baseRevision;
    }

    /** The revision of the last change or skip; {@link #baseRevision} if there is none. */
    public long lastRevision() {
        return lastRevision;
    }

    /** Returns whether the batch holds its changes in memory. If not, they must be read from disk. */
    public boolean holdsAllChanges() {
        return complete;
    }

    /** Returns the changes, or an empty list if the batch is not {@linkplain #holdsAllChanges complete}. */
    public List<Change> changes() {
        return changes;
    }
}
