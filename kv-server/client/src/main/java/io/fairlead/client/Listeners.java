package io.fairlead.client;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Calls the application's listeners on a thread of their own. A slow one delays the others, but not the view, and then
 * gets only the newest state.
 *
 * <p><b>Threads:</b> any.
 */
final class Listeners implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(FairleadClient.class);

    private final Supplier<Snapshot> snapshot;
    private final Worker worker = new Worker("listeners");
    private final List<Entry<?>> entries = new CopyOnWriteArrayList<>();
    private final AtomicBoolean isScheduled = new AtomicBoolean();

    Listeners(Supplier<Snapshot> snapshot) {
        this.snapshot = snapshot;
    }

    /** Adds a listener for the current value of a part of the snapshot, and each later one that differs. */
    <T> Watch add(Function<Snapshot, T> part, Consumer<T> listener) {
        Entry<T> entry = new Entry<>(part, listener);
        entries.add(entry);
        onChange();
        return entry;
    }

    void onChange() {
        if (!entries.isEmpty() && !isScheduled.getAndSet(true)) {
            worker.execute(() -> {
                isScheduled.set(false);
                Snapshot now = snapshot.get();
                entries.forEach(entry -> entry.deliver(now));
            });
        }
    }

    private final class Entry<T> implements Watch {
        private final Function<Snapshot, T> part;
        private final Consumer<T> listener;
        private volatile boolean isClosed;
        private @Nullable T delivered;

        Entry(Function<Snapshot, T> part, Consumer<T> listener) {
            this.part = part;
            this.listener = listener;
        }

        void deliver(Snapshot now) {
            T value;
            try {
                value = part.apply(now);
            } catch (IllegalArgumentException | FairleadException e) {
                return; // The listener is newer than this snapshot. The next round serves it.
            }
            if (!isClosed && !value.equals(delivered)) {
                delivered = value;
                try {
                    listener.accept(value);
                } catch (RuntimeException | Error e) {
                    LOG.error("a listener of the Fairlead client threw an exception", e);
                }
            }
        }

        @Override
        public void close() {
            isClosed = true;
            entries.remove(this);
        }
    }

    @Override
    public void close() {
        entries.forEach(Entry::close);
        worker.close();
    }
}
