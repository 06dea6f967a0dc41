package io.fairlead.kv.watch;

import io.fairlead.kv.mvcc.Change;
import io.fairlead.kv.mvcc.ChangeReader;
import io.fairlead.kv.mvcc.View;
import java.util.ArrayList;
import java.util.List;

/**
 * A chunk of the store's history, read for all lagging watchers. It holds whole revisions, unless one is too large.
 *
 * <p><b>Threads:</b> created by the worker that reads, then handed off.
 */
final class HistoryChunk implements ChangeReader.Visitor {
    private final RangeIndex watched;
    private final WatchLimits limits;
    private final ChangeReader reader;
    private final List<WatchedChange> changes = new ArrayList<>();
    private final long compacted;
    private long main;
    private int sub;
    private boolean complete = true;
    private int scanned;
    private int revisions;
    private long bytes;
    private long bytesBefore; // The size of the chunk before the current revision.

    private HistoryChunk(View view, long compacted, RangeIndex watched, WatchLimits limits) {
        this.watched = watched;
        this.limits = limits;
        reader = new ChangeReader(view);
        this.compacted = compacted;
    }

    /**
     * Reads the changes of watched keys from position {@code main.sub}, or from the compacted revision if that is
     * later.
     */
    static HistoryChunk read(View view, long compacted, RangeIndex watched, WatchLimits limits, long main, int sub) {
        HistoryChunk chunk = new HistoryChunk(view, compacted, watched, limits);
        boolean isCompacted = main < compacted;
        chunk.reader.read(isCompacted ? compacted : main, isCompacted ? 0 : sub, chunk);
        if (chunk.complete) {
            chunk.main = view.state().revision() + 1;
            chunk.sub = 0;
        }
        return chunk;
    }

    @Override
    public boolean advanceTo(long nextMain, int nextSub) {
        boolean isFull = nextMain == main
                ? bytes - bytesBefore > limits.maxRevisionBytes()
                : scanned >= limits.maxScannedChanges() || revisions >= limits.revisions() || bytes > limits.bytes();
        if (isFull) {
            complete = false;
            sub = nextMain == main ? nextSub : 0;
        }
        if (nextMain != main) {
            main = nextMain;
            bytesBefore = bytes;
        }
        scanned++;
        return !isFull;
    }

    @Override
    public boolean acceptsKey(byte[] key) {
        return watched.isKeyWatched(key);
    }

    @Override
    public void visit(Change change, int changeSub) {
        WatchedChange found = new WatchedChange(change, changeSub);
        if (watched.needsPreviousVersions() && found.needsPreviousVersion() && change.revision() - 1 >= compacted) {
            found.setPreviousKeyValue(reader.readPreviousVersion(change));
        }
        if (changes.isEmpty() || changes.get(changes.size() - 1).revision() != change.revision()) {
            revisions++;
        }
        changes.add(found);
        bytes += found.estimatedBytes();
    }

    List<WatchedChange> changes() {
        return changes;
    }

    /** The oldest revision that could be read. */
    long compactedRevision() {
        return compacted;
    }

    /** Returns the position of the first change after this chunk. */
    EndPosition endPosition() {
        return new EndPosition(main, sub);
    }
}
