package io.fairlead.kv.watch;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Counts watch streams, watchers and delivered events.
 *
 * <p><b>Threads:</b> any thread may read the counts and update the stream count. Only the watch worker thread updates
 * the others.
 */
final class Counters {
    private final AtomicLong streams = new AtomicLong();
    private final AtomicLong watchers = new AtomicLong();
    private final AtomicLong slow = new AtomicLong();
    private final AtomicLong events = new AtomicLong();

    void addStreams(int more) {
        streams.addAndGet(more);
    }

    void addWatchers(int more) {
        add(watchers, more);
    }

    void addSlow(int more) {
        add(slow, more);
    }

    void addEvents(int more) {
        add(events, more);
    }

    /** Adds to a counter without an atomic update, which is safe because only one thread writes it. */
    private static void add(AtomicLong counter, int more) {
        counter.lazySet(counter.get() + more);
    }

    WatchCounts read() {
        return new WatchCounts(streams.get(), watchers.get(), slow.get(), events.get());
    }
}
