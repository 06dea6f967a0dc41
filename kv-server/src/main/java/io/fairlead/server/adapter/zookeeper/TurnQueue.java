package io.fairlead.server.adapter.zookeeper;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Gives one turn per iteration of the event loop to the connections whose requests are costly. However many of them
 * there are, other connections wait for only one.
 */
final class TurnQueue {
    private final ScheduledExecutorService loop;
    private final Queue<Runnable> turns = new ArrayDeque<>();

    TurnQueue(ScheduledExecutorService loop) {
        this.loop = loop;
    }

    boolean isEmpty() {
        return turns.isEmpty();
    }

    void add(Runnable turn) {
        turns.add(turn);
        if (turns.size() == 1) {
            scheduleNext();
        }
    }

    /** Unlike a submitted task, a scheduled one runs only after the loop has polled its sockets. */
    private void scheduleNext() {
        var unused = loop.schedule(this::runNext, 0, TimeUnit.NANOSECONDS);
    }

    private void runNext() {
        Runnable turn = turns.remove();
        if (!turns.isEmpty()) {
            scheduleNext();
        }
        turn.run();
    }
}
