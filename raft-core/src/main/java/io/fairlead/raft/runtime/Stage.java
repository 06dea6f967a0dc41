package io.fairlead.raft.runtime;

import io.fairlead.raft.spi.Worker;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A work queue whose worker handles all queued items as one batch. No timer delays a batch: it consists of the items
 * that arrived while the worker was busy.
 *
 * <p>The queue is a lock-free stack that the worker takes as a whole and reverses. Adding an item costs one atomic
 * operation, and no allocation if the item extends {@link Queued}.
 *
 * <p><b>Threads:</b> any thread may add items. Batches run one at a time on the worker, or on another one with
 * {@link #tryScheduleOnWorker}. A stage that is scheduled or running is not scheduled again, so a busy stage needs no
 * wake-ups.
 *
 * <p><b>Memory:</b> the queue has no limit of its own. Each user limits its items in flight.
 */
final class Stage<T> {
    /** The maximum number of items per batch. More would delay timers and the other groups that share the worker. */
    private static final int MAX_BATCH = 4096;

    private final Worker worker;
    private final Consumer<List<T>> handler;
    private final AtomicReference<@Nullable Queued> newest = new AtomicReference<>();
    private final AtomicBoolean scheduled = new AtomicBoolean();
    private final List<T> batch = new ArrayList<>();
    private final Runnable batchTask = this::runScheduledBatch;
    /** The items that were taken from the stack but not handled yet, oldest first. */
    private @Nullable Queued backlog;

    /** An item that contains its own queue link, so it can be in only one queue at a time. */
    abstract static class Queued {
        private @Nullable Queued next;
    }

    private static final class Box extends Queued {
        private final Object item;

        Box(Object item) {
            this.item = item;
        }
    }

    /** Creates a stage on {@code worker}. The list that {@code handler} receives is reused for the next batch. */
    Stage(Worker worker, Consumer<List<T>> handler) {
        this.worker = worker;
        this.handler = handler;
    }

    /** Queues {@code item} and makes sure that it will be handled. */
    void offer(T item) {
        offerWithoutWakeUp(item);
        wakeWorker();
    }

    /** Queues {@code item} without waking the worker. The item is handled with the next batch. */
    void offerWithoutWakeUp(T item) {
        Queued queued = item instanceof Queued linkable ? linkable : new Box(item);
        Queued head;
        do {
            head = newest.getPlain();
            queued.next = head;
        } while (!newest.weakCompareAndSetVolatile(head, queued));
    }

    /** Schedules the worker to handle the queued items, unless it is already scheduled or running. */
    void wakeWorker() {
        if (!scheduled.get() && scheduled.compareAndSet(false, true)) {
            worker.execute(batchTask);
        }
    }

    /**
     * Schedules the next batch on a different worker. Batches still run one at a time, and each sees the effects of the
     * earlier ones.
     *
     * @param other the worker to use for this batch only
     * @param afterBatch runs on that worker after the batch
     * @return false if a batch was already scheduled or running, in which case nothing is done
     */
    boolean tryScheduleOnWorker(Worker other, Runnable afterBatch) {
        if (scheduled.get() || !scheduled.compareAndSet(false, true)) {
            return false;
        }
        other.execute(() -> {
            try {
                runScheduledBatch();
            } finally {
                afterBatch.run();
            }
        });
        return true;
    }

    private void runScheduledBatch() {
        try {
            handleBatch(false);
        } finally {
            // Read `backlog` before clearing `scheduled`, because another worker may change the backlog after that.
            boolean hasBacklog = backlog != null;
            scheduled.set(false);
            rescheduleIfNotEmpty(hasBacklog);
        }
    }

    /** Calls the handler immediately, even if the queue is empty. Must run on the worker, outside the handler. */
    void runHandlerNow() {
        try {
            handleBatch(true);
        } finally {
            rescheduleIfNotEmpty(backlog != null);
        }
    }

    private void handleBatch(boolean evenIfEmpty) {
        try {
            fillBatch();
            if (evenIfEmpty || !batch.isEmpty()) {
                handler.accept(batch);
            }
        } finally {
            batch.clear();
        }
    }

    private void rescheduleIfNotEmpty(boolean hasBacklog) {
        if (hasBacklog || newest.get() != null) {
            wakeWorker();
        }
    }

    @SuppressWarnings("unchecked") // Only items of type T are ever queued.
    private void fillBatch() {
        Queued next = backlog != null ? backlog : reverseStack(newest.getAndSet(null));
        while (next != null && batch.size() < MAX_BATCH) {
            Queued queued = next;
            next = queued.next;
            queued.next = null;
            batch.add((T) (queued instanceof Box box ? box.item : queued));
        }
        backlog = next;
    }

    private static @Nullable Queued reverseStack(@Nullable Queued stack) {
        Queued reversed = null;
        Queued rest = stack;
        while (rest != null) {
            Queued next = rest.next;
            rest.next = reversed;
            reversed = rest;
            rest = next;
        }
        return reversed;
    }
}
