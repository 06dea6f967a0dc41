package io.fairlead.kv.local;

import io.fairlead.kv.KeyRange;
import io.fairlead.kv.KvError;
import io.fairlead.kv.KvResult;
import io.fairlead.kv.KvStore;
import io.fairlead.kv.proto.Event;
import io.fairlead.kv.watch.WatchEvents;
import io.fairlead.kv.watch.WatchListener;
import io.fairlead.kv.watch.WatchSpec;
import io.fairlead.kv.watch.WatchStream;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delivers every change of a range to application code, once and in order. It keeps its own position in the history,
 * and subscribes again from there after a restart of the member.
 *
 * <p><b>Threads:</b> any. The position belongs to the tasks of this watch, which run one at a time on the member's
 * callback executor. <b>Memory:</b> the stream pauses while 1 MiB of events is waiting, and catches up from disk later.
 */
public final class RangeWatch implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RangeWatch.class);
    private static final long MAX_QUEUED_BYTES = 1 << 20;
    private static final int EVENT_OVERHEAD_BYTES = 256;
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** The application's side of a watch. Calls do not overlap, and may block. An exception ends the watch. */
    public interface Receiver {
        /** Called with the next change. */
        void onEvent(Event event);

        /** Called once if the watch ends without having been closed. */
        void onEnd(Throwable cause);
    }

    /** A receiver that can start over. The watch of any other receiver ends if the history that it needs is gone. */
    public interface SnapshotReceiver extends Receiver {
        /** Called with all entries of the range. */
        void onSnapshot(KeyMap.Scan snapshot);
    }

    /** The position of a watch that needs a snapshot, because it has followed a wrong history. */
    private static final long NO_POSITION = Long.MIN_VALUE;

    private final LocalMember member;
    private final KeyRange range;
    private final Receiver receiver;
    private final LocalMember.Listener lifeCycle = new LifeCycle();
    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    private final AtomicInteger taskCount = new AtomicInteger();
    private final AtomicBoolean ended = new AtomicBoolean();
    private volatile @Nullable Subscription subscription;

    /** All changes up to this revision have been delivered. */
    private long position;

    /** How many changes of the next revision have been delivered. A very large revision arrives in parts. */
    private int deliveredOfNext;

    private RangeWatch(LocalMember member, KeyRange range, long after, Receiver receiver) {
        this.member = member;
        this.range = range;
        this.position = after;
        this.receiver = receiver;
    }

    /** Starts to deliver the changes after a revision, which this member need not have reached yet. */
    public static RangeWatch after(LocalMember member, KeyRange range, long revision, Receiver receiver) {
        RangeWatch watch = new RangeWatch(member, range, revision, receiver);
        watch.start(watch::subscribe);
        return watch;
    }

    /** Starts to deliver a snapshot, and then the changes after it. */
    public static RangeWatch from(LocalMember member, KeyRange range, KeyMap.Scan snapshot, SnapshotReceiver receiver) {
        RangeWatch watch = new RangeWatch(member, range, snapshot.revision(), receiver);
        watch.start(() -> watch.startOver(snapshot, receiver));
        return watch;
    }

    private void start(Runnable first) {
        // The first task is queued before a restart can add one, and runs only when no restart can be missed.
        tasks.add(guarded(first));
        taskCount.incrementAndGet();
        member.addListener(lifeCycle);
        scheduleTasks();
    }

    /** Returns whether the watch has neither been closed nor ended. */
    public boolean isOpen() {
        return !ended.get();
    }

    /** Ends the watch. A delivery that is in progress may still complete. */
    @Override
    public void close() {
        if (!ended.getAndSet(true)) {
            release();
        }
    }

    private void end(Throwable cause) {
        if (!ended.getAndSet(true)) {
            release();
            enqueue(() -> {
                try {
                    receiver.onEnd(cause);
                } catch (Throwable e) {
                    LOG.warn("a watch listener threw an exception when it was told that its watch has ended", e);
                }
            });
        }
    }

    private void release() {
        member.removeListener(lifeCycle);
        closeStream();
    }

    private void closeStream() {
        Subscription current = subscription;
        if (current != null) {
            current.stream.close();
        }
    }

    private void subscribe() {
        closeStream();
        Subscription next = new Subscription();
        subscription = next;
        if (position != NO_POSITION) {
            next.stream.create(WatchSpec.of(range, position + 1));
        } else {
            next.startOverOrEnd(KvResult.failed(
                    KvError.CORRUPT, "this member's data was wrong and has been replaced: read it again"));
        }
        if (!isOpen()) {
            closeStream(); // A concurrent close() may have seen the previous stream.
        }
    }

    private void skipTo(long revision) {
        position = revision;
        deliveredOfNext = 0;
        subscribe();
    }

    private void startOver(KeyMap.Scan snapshot, SnapshotReceiver target) {
        if (snapshot.revision() < position) {
            subscribe(); // The store is catching up after a repair, and the receiver must not go back in time.
        } else {
            skipTo(snapshot.revision());
            target.onSnapshot(snapshot);
        }
    }

    private Runnable guarded(Runnable task) {
        return () -> {
            try {
                if (isOpen()) {
                    task.run();
                }
            } catch (Throwable e) {
                if (isOpen()) {
                    LOG.warn("ending a watch because its listener or codec threw an exception", e);
                    end(e);
                }
            }
        };
    }

    private void enqueue(Runnable task) {
        tasks.add(task);
        if (taskCount.getAndIncrement() == 0) {
            scheduleTasks();
        }
    }

    private void scheduleTasks() {
        member.callbacks().execute(() -> {
            do {
                tasks.remove().run();
            } while (taskCount.decrementAndGet() > 0);
        });
    }

    private final class LifeCycle implements LocalMember.Listener {
        @Override
        public void onRestarted() {
            enqueue(guarded(RangeWatch.this::subscribe));
        }

        @Override
        public void onRestartedAfterDivergence() {
            enqueue(guarded(() -> skipTo(NO_POSITION)));
        }

        @Override
        public void onStopped(RuntimeException cause) {
            end(cause);
        }
    }

    /** One stream of the store. Its messages are dropped once another subscription has replaced it. */
    private final class Subscription implements WatchListener {
        private final AtomicLong queuedBytes = new AtomicLong();
        private final WatchStream stream = member.watch(this);
        private int duplicates = deliveredOfNext;

        private void submit(Runnable task) {
            enqueue(guarded(() -> {
                if (subscription == this) {
                    task.run();
                }
            }));
        }

        @Override
        public boolean isReady() {
            return queuedBytes.get() < MAX_QUEUED_BYTES;
        }

        @Override
        public void changed(long watchId, WatchEvents batch) {
            long bytes = batch.events().stream()
                    .mapToLong(event -> event.getSerializedSize() + EVENT_OVERHEAD_BYTES)
                    .sum();
            queuedBytes.addAndGet(bytes);
            submit(() -> {
                deliver(batch);
                long left = queuedBytes.addAndGet(-bytes);
                if (left < MAX_QUEUED_BYTES && left + bytes >= MAX_QUEUED_BYTES) {
                    stream.resume();
                }
            });
        }

        private void deliver(WatchEvents batch) {
            for (Event event : batch.events()) {
                if (duplicates > 0) {
                    duplicates--;
                } else if (isOpen()) {
                    long previous = event.getKv().getModRevision() - 1;
                    deliveredOfNext = previous == position ? deliveredOfNext + 1 : 1;
                    position = previous;
                    receiver.onEvent(event);
                }
            }
            if (!batch.isFragment() && deliveredOfNext > 0) {
                position++;
                deliveredOfNext = 0;
            }
        }

        @Override
        public void compacted(long watchId, long compactedRevision) {
            submit(() -> {
                long after = position;
                read(store -> store.unchangedThrough(range, after), this::continueAfterCompaction);
            });
        }

        private void continueAfterCompaction(long unchangedThrough) {
            if (unchangedThrough > position) {
                skipTo(unchangedThrough);
            } else {
                startOverOrEnd(KvResult.failed(KvError.COMPACTED));
            }
        }

        private void startOverOrEnd(KvResult error) {
            if (receiver instanceof SnapshotReceiver target) {
                read(
                        store -> KeyMap.scan(store, range, member.maxListingBytes()),
                        scan -> scan.ifPresentOrElse(
                                snapshot -> startOver(snapshot, target), () -> end(KeyMap.tooLarge(member))));
            } else {
                end(member.toException(error));
            }
        }

        private <T> void read(Function<KvStore, T> reader, Consumer<T> next) {
            var unused = member.read(position == NO_POSITION, true, reader).whenComplete((result, failure) -> {
                if (failure == null) {
                    submit(() -> next.accept(result));
                } else if (isOpen()) {
                    LOG.warn("a watch cannot read the store, and will try again: {}", failure.toString());
                    member.worker().schedule(RETRY_NANOS, () -> submit(RangeWatch.this::subscribe));
                }
            });
        }

        @Override
        public void refused(Refusal refusal, long revision) {
            end(new IllegalArgumentException("cannot create the watch: " + refusal));
        }

        @Override
        public void limitExceeded(String limit, long revision) {
            end(member.toException(KvResult.failed(KvError.LIMIT_EXCEEDED, limit)));
        }

        @Override
        public void aborted() {
            end(new IllegalStateException("the store could not deliver the changes of a watch; see the log"));
        }

        @Override
        public void created(long watchId, long revision) {
            // The start revision is already known.
        }

        @Override
        public void cancelled(long watchId, long revision) {
            // Only whole streams are closed.
        }

        @Override
        public void progress(long watchId, long revision) {
            // Progress notifications are not requested.
        }
    }
}
