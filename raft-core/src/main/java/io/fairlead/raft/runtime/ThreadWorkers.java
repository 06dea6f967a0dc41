package io.fairlead.raft.runtime;

import io.fairlead.raft.spi.Worker;
import io.fairlead.raft.spi.Workers;

/** Starts one platform thread per worker. <b>Threads:</b> any. */
public final class ThreadWorkers implements Workers {
    private final String prefix;

    /** Creates workers whose thread names consist of {@code prefix} and the worker's name. */
    public ThreadWorkers(String prefix) {
        this.prefix = prefix;
    }

    @Override
    public Worker start(String name) {
        return ThreadWorker.start(prefix + name);
    }
}
