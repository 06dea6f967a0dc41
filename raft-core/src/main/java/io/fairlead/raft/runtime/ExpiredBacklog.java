package io.fairlead.raft.runtime;

import io.fairlead.raft.spi.Worker;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits the requests that have timed out but are still queued for a blocked worker. Without it, callers that retry
 * would fill the heap.
 *
 * <p><b>Threads:</b> any.
 */
final class ExpiredBacklog {
    private final Worker worker;
    private final long limit;
    private final AtomicLong size = new AtomicLong();

    ExpiredBacklog(Worker worker, long limit) {
        this.worker = worker;
        this.limit = limit;
    }

    /** Adds a request, in the unit of the limit. It counts until the worker runs again. */
    void add(long amount) {
        if (size.getAndAdd(amount) == 0) {
            worker.execute(() -> size.set(0));
        }
    }

    boolean isFull() {
        return size.get() >= limit;
    }
}
