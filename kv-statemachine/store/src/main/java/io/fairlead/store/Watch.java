package io.fairlead.store;

import io.fairlead.kv.local.RangeWatch;

/** Delivers changes to a {@link MapListener} until it is closed. <b>Threads:</b> thread-safe. */
public final class Watch implements AutoCloseable {
    private final RangeWatch watch;

    Watch(RangeWatch watch) {
        this.watch = watch;
    }

    /** {@return whether the watch has neither been closed nor ended with an error} */
    public boolean isOpen() {
        return watch.isOpen();
    }

    /** Ends the watch without waiting. A delivery that is in progress may still complete. */
    @Override
    public void close() {
        watch.close();
    }
}
