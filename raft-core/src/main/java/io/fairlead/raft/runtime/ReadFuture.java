package io.fairlead.raft.runtime;

import io.fairlead.raft.spi.GuardedFuture;

/** The future of a pending read. It is queued in the inbox directly, which saves a request object. */
final class ReadFuture extends GuardedFuture<Long> {
    /** Whether the read's callbacks run on an executor, so that the loop may complete it directly. */
    final boolean usesExecutor;

    ReadFuture(boolean usesExecutor, Runnable guard) {
        super(guard);
        this.usesExecutor = usesExecutor;
    }
}
