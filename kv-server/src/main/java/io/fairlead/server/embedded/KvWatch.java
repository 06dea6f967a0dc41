package io.fairlead.server.embedded;

import io.fairlead.kv.local.RangeWatch;

/** A watch that delivers changes to a {@link KvListener} until it is closed. <b>Threads:</b> thread-safe. */
public final class KvWatch implements AutoCloseable {
    private final RangeWatch watch;

    KvWatch(RangeWatch watch) {
        this.watch = watch;
    }

    /** Cancels the watch. A delivery that is already in progress may still complete. */
    @Override
    public void close() {
        watch.close();
    }
}
