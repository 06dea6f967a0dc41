package io.fairlead.server.consul;

import io.fairlead.kv.KeyRange;
import io.fairlead.kv.KvStore;
import io.fairlead.kv.auth.Need;
import io.fairlead.kv.watch.WatchEvents;
import io.fairlead.kv.watch.WatchListener;
import io.fairlead.kv.watch.WatchSpec;
import io.fairlead.kv.watch.WatchStream;
import io.fairlead.raft.spi.Worker;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.replica.Replica.Freshness;
import io.fairlead.server.replica.Replica.Length;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Waits for keys to change, as blocking queries do.
 *
 * <p><b>Threads:</b> any; nothing blocks.
 */
final class Waiting {
    private static final long TICK_NANOS = 50_000_000;

    private final Replica replica;
    private final Worker worker;
    private final long startNanos = System.nanoTime();
    private final AtomicLong number = new AtomicLong();
    private final AtomicBoolean isTicking = new AtomicBoolean();
    private final ConcurrentNavigableMap<Deadline, Watcher> waiting = new ConcurrentSkipListMap<>();

    /** Whether something has changed within the client's patience. */
    enum End {
        CHANGED,
        NOTHING
    }

    Waiting(Replica replica, Worker worker) {
        this.replica = replica;
        this.worker = worker;
    }

    /**
     * The store's revision, as new as is asked for. An index that lies behind it is that of a cluster that is no more: it would
     * be waited for in vain.
     */
    CompletionStage<Long> revision(Caller caller, Wait wait) {
        return revision(caller, wait.freshness())
                .thenCompose(present -> present >= wait.index()
                        ? CompletableFuture.completedFuture(present)
                        : revision(caller, Freshness.LINEARIZABLE)); // This member may not be so far yet.
    }

    CompletionStage<Long> revision(Caller caller, Freshness freshness) {
        return replica.read(caller, Need.USER, freshness, Length.SHORT, KvStore::currentRevision);
    }

    /** Completes when something happens to a key of {@code ranges} at a revision from {@code from} on, or patience is over. */
    CompletionStage<End> until(Caller caller, Wait wait, List<KeyRange> ranges, long from) {
        Watcher watcher = new Watcher(
                new Deadline(System.nanoTime() - startNanos + wait.patience().toNanos(), number.incrementAndGet()));
        waiting.put(watcher.deadline, watcher);
        if (isTicking.compareAndSet(false, true)) {
            worker.schedule(TICK_NANOS, this::tick);
        }
        caller.whenGivenUp(() -> watcher.end(End.NOTHING));
        watcher.begin(ranges, from);
        return watcher.over;
    }

    /** Ends those whose time is over; as long as anybody waits. */
    private void tick() {
        long now = System.nanoTime() - startNanos;
        while (true) {
            Map.Entry<Deadline, Watcher> first = waiting.firstEntry();
            if (first == null || first.getKey().nanos > now) {
                break;
            }
            first.getValue().end(End.NOTHING);
        }
        isTicking.set(false);
        if (!waiting.isEmpty() && isTicking.compareAndSet(false, true)) {
            worker.schedule(TICK_NANOS, this::tick);
        }
    }

    /** When a client's patience ends; no two are the same. */
    private record Deadline(long nanos, long number) implements Comparable<Deadline> {
        @Override
        public int compareTo(Deadline other) {
            int byTime = Long.compare(nanos, other.nanos);
            return byTime != 0 ? byTime : Long.compare(number, other.number);
        }
    }

    private final class Watcher implements WatchListener {
        private final Deadline deadline;
        private final CompletableFuture<End> over = new CompletableFuture<>();
        private final CompletableFuture<WatchStream> stream = new CompletableFuture<>();

        Watcher(Deadline deadline) {
            this.deadline = deadline;
        }

        void begin(List<KeyRange> ranges, long from) {
            WatchStream opened = replica.watch(Caller.SERVER, this);
            for (KeyRange range : ranges) {
                opened.create(WatchSpec.of(range, from));
            }
            stream.complete(opened);
        }

        void end(End how) {
            if (waiting.remove(deadline) != null) {
                var unused = stream.thenAccept(WatchStream::close);
                worker.execute(() -> over.complete(how)); // Others wait for whoever tells of changes.
            }
        }

        @Override
        public boolean isReady() {
            return true;
        }

        @Override
        public void changed(long watchId, WatchEvents events) {
            end(End.CHANGED);
        }

        /** The index is older than what is kept: whatever there is now is news. */
        @Override
        public void compacted(long watchId, long compactedRevision) {
            end(End.CHANGED);
        }

        @Override
        public void abandoned() {
            end(End.CHANGED);
        }

        @Override
        public void refused(Refusal refusal, long revision) {
            end(End.CHANGED);
        }

        @Override
        public void created(long watchId, long revision) {
            // Now it is waited for.
        }

        @Override
        public void cancelled(long watchId, long revision) {
            // The client has its answer.
        }

        @Override
        public void progress(long watchId, long revision) {
            // Nobody has asked.
        }
    }
}
