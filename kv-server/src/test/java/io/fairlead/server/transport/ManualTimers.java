package io.fairlead.server.transport;

import java.util.ArrayList;
import java.util.List;

/** Virtual time in steps of 50 ms. Every scheduled task runs at the next step. */
final class ManualTimers implements Timers {
    private final List<Runnable> tasks = new ArrayList<>();
    private long nanos;

    @Override
    public long nanoTime() {
        return nanos;
    }

    @Override
    public void schedule(long millis, Runnable task) {
        tasks.add(task);
    }

    void advance(long millis) {
        for (long left = millis; left > 0; left -= 50) {
            nanos += 50_000_000;
            List<Runnable> due = List.copyOf(tasks);
            tasks.clear();
            due.forEach(Runnable::run);
        }
    }
}
