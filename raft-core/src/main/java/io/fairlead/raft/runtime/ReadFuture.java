package io.fairlead.raft.runtime;

import io.fairlead.raft.spi.GuardedFuture;

/** A linearizable read on its way; its own inbox item, so that a read costs one object. */
final class ReadFuture extends GuardedFuture<Long> {
    /** Whether its answer is only handed on to an executor, so that the loop may give it. */
    final boolean isRelayed;

    ReadFuture(boolean isRelayed, Runnable guard) {
        super(guard);
        this.isRelayed = isRelayed;
    }
}
