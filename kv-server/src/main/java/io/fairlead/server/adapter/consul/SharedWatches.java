package io.fairlead.server.adapter.consul;

import com.google.protobuf.ByteString;
import io.fairlead.kv.KeyRange;
import io.fairlead.kv.watch.WatchEvents;
import io.fairlead.kv.watch.WatchSpec;
import io.fairlead.kv.watch.WatchStream;
import io.fairlead.raft.message.Refusal;
import io.fairlead.raft.spi.Worker;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.ChangeListener;
import io.fairlead.server.replica.LongPoll.ChangeSource;
import io.fairlead.server.replica.LongPoll.Waiter;
import io.fairlead.server.replica.Replica;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The store watches of blocking queries. Queries for the same ranges and start revision share one watch.
 *
 * <p><b>Threads:</b> any; nothing blocks. Waiters are woken on the worker.
 */
final class SharedWatches {
    private final Replica replica;
    private final Worker worker;
    private final Map<WatchKey, Watcher> watchers = new ConcurrentHashMap<>();

    SharedWatches(Replica replica, Worker worker) {
        this.replica = replica;
        this.worker = worker;
    }

    /** The heap that a watch of these ranges uses. Each query reserves it, because it may be the last to share it. */
    static long heapBytes(List<KeyRange> ranges) {
        return ranges.stream()
                .mapToLong(range -> 768 + 6L * range.from().length)
                .sum();
    }

    /** Reports that a key in {@code ranges} may have changed after a revision. */
    ChangeSource<Boolean> changesAfter(List<KeyRange> ranges, long revision) {
        WatchKey watchKey = WatchKey.of(ranges, revision + 1);
        return waiter -> {
            watchers.compute(watchKey, (same, present) -> {
                Watcher watcher = present == null ? new Watcher(watchKey, ranges) : present;
                watcher.waiters.add(waiter);
                return watcher;
            });
            return () -> watchers.computeIfPresent(watchKey, (same, watcher) -> watcher.remove(waiter));
        };
    }

    /** Identifies a shared watch by its ranges and start revision. */
    private record WatchKey(List<ByteString> bounds, long from) {
        static WatchKey of(List<KeyRange> ranges, long from) {
            List<ByteString> bounds = new ArrayList<>();
            for (KeyRange range : ranges) {
                bounds.add(ConsulKvSnapshot.startOf(range));
                bounds.add(range.isSingle() ? ByteString.EMPTY : ConsulKvSnapshot.endOf(range));
            }
            return new WatchKey(bounds, from);
        }
    }

    /**
     * A store watch shared by all queries with the same watch key. Waiters are added and removed only within the map's
     * {@code compute} methods.
     */
    private final class Watcher implements ChangeListener {
        private final Set<Waiter<Boolean>> waiters = new HashSet<>();
        private final WatchKey watchKey;
        private final WatchStream stream;
        private volatile boolean hasFired;

        Watcher(WatchKey watchKey, List<KeyRange> ranges) {
            this.watchKey = watchKey;
            stream = replica.watch(Caller.SERVER, this);
            ranges.forEach(range -> stream.create(WatchSpec.of(range, watchKey.from)));
        }

        @Nullable Watcher remove(Waiter<Boolean> waiter) {
            waiters.remove(waiter);
            if (!waiters.isEmpty()) {
                return this;
            }
            stream.close();
            return null;
        }

        /** Hands off to the worker, so that the thread that delivers watch events is not delayed. */
        private void wakeAll() {
            hasFired = true;
            worker.execute(() -> {
                watchers.compute(watchKey, (same, present) -> present == this ? null : present);
                stream.close();
                waiters.forEach(waiter -> waiter.wake(true));
            });
        }

        /** One event is enough, so no more history is read while the worker is busy. */
        @Override
        public boolean isReady() {
            return !hasFired;
        }

        @Override
        public void changed(long watchId, WatchEvents events) {
            wakeAll();
        }

        /** The index has been compacted, so the current state is treated as a change. */
        @Override
        public void compacted(long watchId, long compactedRevision) {
            wakeAll();
        }

        @Override
        public void aborted() {
            wakeAll();
        }

        @Override
        public void refused(Refusal refusal, long revision) {
            wakeAll();
        }
    }
}
