package io.fairlead.raft.runtime;

import io.fairlead.raft.spi.Worker;

/** A worker in virtual time that can be closed without the others. */
final class SteppedWorker implements Worker {
    private final VirtualWorker time;
    private boolean running;
    private boolean closed;

    SteppedWorker(VirtualWorker time) {
        this.time = time;
    }

    @Override
    public void execute(Runnable task) {
        schedule(0, task);
    }

    @Override
    public Timer schedule(long delayNanos, Runnable task) {
        return time.schedule(delayNanos, () -> {
            if (!closed) {
                running = true;
                task.run();
                running = false;
            }
        });
    }

    @Override
    public boolean isCurrent() {
        return running;
    }

    @Override
    public void close() {
        closed = true;
    }
}
