package io.fairlead.kv.mvcc;

import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Holds a view for a long read whose pace a client controls. The store can abort the read to free disk space.
 *
 * <p><b>Threads:</b> any.
 */
public final class HeldView {
    private final View view;
    private final Runnable abort = this::abort;
    private final AtomicBoolean isReleased = new AtomicBoolean();
    private volatile boolean isAborted;

    /** Takes over one reference to {@code view}. */
    public HeldView(View view) {
        this.view = view;
    }

    /** Lets the store abort the read from now on. A read that finishes in one step does not need this call. */
    public void allowAbort() {
        view.database().abortableReads().put(abort, view.snapshotSequenceNumber());
    }

    private void abort() {
        isAborted = true;
        close();
    }

    /**
     * Takes a reference for one step, to be given back with {@link View#release}. Returns false after {@link #close}.
     *
     * @throws ReadAbortedException if the store has aborted the read, which must not look like its end
     */
    public boolean tryRetain() {
        if (!isReleased.get() && view.tryRetain()) {
            return true;
        }
        if (isAborted) {
            throw new ReadAbortedException();
        }
        return false;
    }

    /** Whether the reader has closed this object. */
    public boolean isClosed() {
        return isReleased.get() && !isAborted;
    }

    /** Releases the view. */
    public void close() {
        if (!isReleased.getAndSet(true)) {
            view.database().abortableReads().remove(abort);
            view.release();
        }
    }
}
