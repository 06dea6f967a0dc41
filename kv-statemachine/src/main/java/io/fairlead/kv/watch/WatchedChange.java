package io.fairlead.kv.watch;

import io.fairlead.kv.mvcc.Change;
import org.jspecify.annotations.Nullable;

/**
 * A change of a watched key, with its sub-revision.
 *
 * <p><b>Threads:</b> passed between threads; only the current owner may set the previous version.
 */
final class WatchedChange {
    private static final long OVERHEAD_BYTES = 150;

    private final Change change;
    private final int sub;
    private byte @Nullable [] previous;

    WatchedChange(Change change, int sub) {
        this.change = change;
        this.sub = sub;
    }

    Change change() {
        return change;
    }

    byte[] key() {
        return change.key();
    }

    long revision() {
        return change.revision();
    }

    int subRevision() {
        return sub;
    }

    /** Returns whether the key had a previous version that has not been loaded yet. */
    boolean needsPreviousVersion() {
        return change.previousRevision() != 0 && previous == null;
    }

    /** Returns the key's serialized previous version, or null if there was none or it is not loaded. */
    byte @Nullable [] previousKeyValue() {
        return previous;
    }

    void setPreviousKeyValue(byte[] keyValue) {
        previous = keyValue;
    }

    /** Returns the approximate memory size of this change. */
    long estimatedBytes() {
        byte[] previousVersion = previous;
        long bytes = OVERHEAD_BYTES + change.key().length;
        return bytes + change.keyValue().length + (previousVersion == null ? 0 : previousVersion.length);
    }
}
