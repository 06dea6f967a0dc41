package io.fairlead.raft.runtime;

import io.fairlead.raft.spi.Worker;
import java.util.List;

/**
 * Throws if the current thread is one of the workers that a result needs. Waiting there would block that worker, and
 * every group that shares it, for good.
 *
 * <p><b>Threads:</b> any.
 */
record ThreadGuard(long groupId, List<Worker> needed) implements Runnable {
    @Override
    public void run() {
        if (needed.stream().anyMatch(Worker::isCurrent)) {
            throw new IllegalStateException("waiting for group " + groupId + " on thread "
                    + Thread.currentThread().getName() + " would never end, because the group needs this thread: in a"
                    + " listener, callback or state machine, continue with thenAccept, or wait on your own executor");
        }
    }
}
