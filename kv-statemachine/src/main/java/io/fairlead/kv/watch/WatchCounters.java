package io.fairlead.kv.watch;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Counts watch streams, watchers and delivered events.
 *
 * <p><b>Threads:</b> any thread may read the counts and update the stream count. Only the watch worker thread updates
 * the others.
 */
final class WatchCounters {
    private final AtomicLong streams = new AtomicLong();
    private final AtomicLong watchers = new AtomicLong();
    private final AtomicLong slow = new AtomicLong();
    private final AtomicLong events = new AtomicLong();

    void addStreams(int delta) {
        streams.addAndGet(delta);
    }

    void addWatchers(int delta) {
        add(watchers, delta);
    }

    void addSlowWatchers(int delta) {
        add(slow, delta);
    }

    void addEvents(int delta) {
        add(events, delta);
    }

    /** Adds to a counter without an atomic update, which is safe because only one thread writes it. */
    private static void add(AtomicLong counter, int delta) {
        counter.lazySet(counter.get() + delta);
    }

    WatchCounts snapshot() {
        return new WatchCounts(streams.get(), watchers.get(), slow.get(), events.get());
    }
}
