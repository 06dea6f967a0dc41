package io.fairlead.kv.local;

import com.google.protobuf.TextFormat;
import io.fairlead.kv.KeyRange;
import io.fairlead.kv.KvError;
import io.fairlead.kv.KvResult;
import io.fairlead.kv.proto.Event;
import io.fairlead.kv.proto.RangeRequest;
import io.fairlead.kv.proto.RangeResponse;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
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
    private static final int PAGE_ENTRIES = 5_000;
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
        /** Called with all entries of the range, or with the first ones if they are too large. */
        void onSnapshot(KeyMap.Scan snapshot);

        /** Called with the next page after a snapshot, or a page, that has a rest. */
        void onSnapshotPage(KeyMap.Scan page);
    }

    /** The position of a watch that needs a snapshot, because it has followed a wrong history. */
    private static final long NO_POSITION = Long.MIN_VALUE;

    private final Backend member;
    private final KeyRange range;
    private final Receiver receiver;
    private final Backend.Listener lifeCycle = new LifeCycle();
    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    private final AtomicInteger taskCount = new AtomicInteger();
    private final AtomicBoolean ended = new AtomicBoolean();
    private volatile @Nullable Subscription subscription;

    /** All changes up to this revision have been delivered. */
    private long position;

    /** How many changes of the next revision have been delivered. A very large revision arrives in parts. */
    private int deliveredOfNext;

    /** The part of the snapshot at {@link #position} that is still to be delivered. */
    private @Nullable KeyRange snapshotRest;

    private RangeWatch(Backend member, KeyRange range, long after, Receiver receiver) {
        this.member = member;
        this.range = range;
        this.position = after;
        this.receiver = receiver;
    }

    /** Starts to deliver the changes after a revision, which this member need not have reached yet. */
    public static RangeWatch after(Backend member, KeyRange range, long revision, Receiver receiver) {
        RangeWatch watch = new RangeWatch(member, range, revision, receiver);
        watch.start(watch::subscribe);
        return watch;
    }

    /** Starts to deliver a snapshot, and then the changes after it. */
    public static RangeWatch from(Backend member, KeyRange range, KeyMap.Scan snapshot, SnapshotReceiver receiver) {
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

    private void end(Throwable cause, boolean isExpected) {
        if (!ended.getAndSet(true)) {
            release();
            enqueue(() -> {
                if (isExpected) {
                    LOG.info("a watch has ended: prefix={} reason={}", describeRange(), cause.getMessage());
                } else {
                    LOG.warn("a watch has failed, and delivers no more changes: prefix={}", describeRange(), cause);
                }
                try {
                    receiver.onEnd(cause);
                } catch (Throwable e) {
                    LOG.warn("a watch listener threw an exception when it was told that its watch has ended", e);
                }
            });
        }
    }

    private String describeRange() {
        return TextFormat.escapeBytes(range.from());
    }

    private void release() {
        member.removeListener(lifeCycle);
        closeStream();
    }

    private void closeStream() {
        Subscription current = subscription;
        Backend.Subscription stream = current == null ? null : current.stream;
        if (stream != null) {
            stream.close();
        }
    }

    private void subscribe() {
        closeStream();
        Subscription next = new Subscription();
        subscription = next;
        if (snapshotRest != null) {
            next.readPage(snapshotRest);
        } else if (position != NO_POSITION) {
            next.stream = member.watch(range, position + 1, next);
        } else {
            next.startOverOrEnd(KvResult.failed(
                    KvError.CORRUPT, "this member's data was wrong and has been replaced: read it again"));
        }
        if (!isOpen()) {
            closeStream(); // A concurrent close() may have seen the previous stream.
        }
    }

    private void skipTo(long revision, @Nullable KeyRange rest) {
        snapshotRest = rest;
        position = revision;
        deliveredOfNext = 0;
        subscribe();
    }

    private void startOver(KeyMap.Scan snapshot, SnapshotReceiver target) {
        if (snapshot.revision() < position) {
            subscribe(); // The store is catching up after a repair, and the receiver must not go back in time.
        } else {
            skipTo(snapshot.revision(), snapshot.rest());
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
                end(e, false);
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

    private final class LifeCycle implements Backend.Listener {
        @Override
        public void onRestarted() {
            enqueue(guarded(RangeWatch.this::subscribe));
        }

        @Override
        public void onRestartedAfterDivergence() {
            enqueue(guarded(() -> skipTo(NO_POSITION, null)));
        }

        @Override
        public void onStopped(RuntimeException cause) {
            end(cause, true);
        }
    }

    /** One stream of the store. Its messages are dropped once another subscription has replaced it. */
    private final class Subscription implements Backend.Subscriber {
        private final AtomicLong queuedBytes = new AtomicLong();
        private volatile Backend.@Nullable Subscription stream;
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
        public void onEvents(List<Event> events, boolean isFragment) {
            long bytes = events.stream()
                    .mapToLong(event -> event.getSerializedSize() + EVENT_OVERHEAD_BYTES)
                    .sum();
            queuedBytes.addAndGet(bytes);
            submit(() -> {
                deliver(events, isFragment);
                long left = queuedBytes.addAndGet(-bytes);
                if (left < MAX_QUEUED_BYTES && left + bytes >= MAX_QUEUED_BYTES) {
                    Objects.requireNonNull(stream).resume();
                }
            });
        }

        private void deliver(List<Event> events, boolean isFragment) {
            for (Event event : events) {
                if (duplicates > 0) {
                    duplicates--;
                } else if (isOpen()) {
                    long previous = event.getKv().getModRevision() - 1;
                    deliveredOfNext = previous == position ? deliveredOfNext + 1 : 1;
                    position = previous;
                    receiver.onEvent(event);
                }
            }
            if (!isFragment && deliveredOfNext > 0) {
                position++;
                deliveredOfNext = 0;
            }
        }

        @Override
        public void onCompacted() {
            submit(() -> after(member.unchangedThrough(range, position), this::continueAfterCompaction));
        }

        private void continueAfterCompaction(long unchangedThrough) {
            if (unchangedThrough > position) {
                skipTo(unchangedThrough, null);
            } else {
                startOverOrEnd(KvResult.failed(KvError.COMPACTED));
            }
        }

        private void startOverOrEnd(KvResult error) {
            if (receiver instanceof SnapshotReceiver target) {
                after(
                        member.scan(range, member.maxListingBytes(), position == NO_POSITION),
                        snapshot -> startOver(snapshot, target));
            } else {
                onFailed(member.toException(error));
            }
        }

        private void readPage(KeyRange rest) {
            RangeRequest request = KeyMap.request(rest)
                    .setRevision(position)
                    .setLimit(PAGE_ENTRIES)
                    .build();
            after(member.page(request, true), result -> {
                if (result.isError() && result.error() == KvError.COMPACTED) {
                    LOG.warn(
                            "a watch starts its snapshot again, because it took longer than the history is kept: prefix={}",
                            describeRange());
                    skipTo(NO_POSITION, null);
                    return;
                }
                RangeResponse response = KeyMap.parse(member, result, RangeResponse.parser());
                KeyMap.Scan page = KeyMap.Scan.of(rest, response.getKvsList(), position, response.getMore());
                skipTo(position, page.rest());
                ((SnapshotReceiver) receiver).onSnapshotPage(page);
            });
        }

        private <T> void after(CompletionStage<T> read, Consumer<T> next) {
            var unused = read.whenComplete((result, failure) -> {
                if (failure == null) {
                    submit(() -> next.accept(result));
                } else if (member.isDenial(failure)) {
                    submit(() -> end(Objects.requireNonNullElse(failure.getCause(), failure), false));
                } else if (isOpen()) {
                    LOG.warn("a watch cannot read the store, and will try again: {}", failure.toString());
                    member.worker().schedule(RETRY_NANOS, this::onInterrupted);
                }
            });
        }

        @Override
        public void onInterrupted() {
            submit(RangeWatch.this::subscribe);
        }

        @Override
        public void onFailed(RuntimeException cause) {
            submit(() -> end(cause, false));
        }
    }
}
