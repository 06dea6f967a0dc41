package io.fairlead.kv.mvcc;

import org.jspecify.annotations.Nullable;

/**
 * Publishes the latest view of the store to readers.
 *
 * <p><b>Threads:</b> only the applier thread calls {@link #publish} and {@link #close}; any thread may call
 * {@link #acquire}.
 */
public final class Views {
    private volatile @Nullable View current;

    /** Replaces the current view. All earlier writes are visible to a thread that acquires the new one. */
    public void publish(View next) {
        View previous = current;
        current = next;
        if (previous != null) {
            previous.release();
        }
    }

    /** Returns the latest view, which the caller must {@linkplain View#release release}. */
    public View acquire() {
        while (true) {
            View view = current;
            if (view == null) {
                throw new StoreClosedException();
            }
            if (view.tryRetain()) {
                return view;
            }
            Thread.onSpinWait(); // The view was just replaced; retry with the new one.
        }
    }

    /**
     * Returns whether a restored store has yet to advance its revision to the clock. Every linearizable read calls this
     * method, so it avoids retaining the view.
     */
    public boolean awaitsRevisionSkip() {
        View view = current;
        return view != null && view.state().skipped().isProvisional();
    }

    public boolean isOpen() {
        return current != null;
    }

    /** Rejects new reads. Views that were already acquired stay valid. */
    public void close() {
        View last = current;
        current = null;
        if (last != null) {
            last.release();
        }
    }
}
