package io.fairlead.raft.runtime;

import io.fairlead.raft.spi.Worker;
import java.util.List;

/**
 * Prevents deadlocks: throws if a caller waits for a result on a worker that is needed to produce it. That would block
 * the worker forever, and with it every group that shares it.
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
