package io.fairlead.server.front;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Many answers that one task makes. An event loop that is woken by the first of them sends them one by one as they come, with a
 * system call each; so it is woken when the task ends, or has made very many.
 *
 * <p><b>Threads:</b> that of the task.
 */
public final class Burst {
    static final int MOST_ANSWERS = 512;

    private static final ThreadLocal<@Nullable Burst> CURRENT = new ThreadLocal<>();

    private final List<AnswerQueue> queues = new ArrayList<>();
    private int answers;

    private Burst() {}

    /** The same task as a burst. It must not wait for its answers to leave. */
    public static Runnable of(Runnable task) {
        return () -> {
            Burst outer = CURRENT.get();
            Burst burst = new Burst();
            CURRENT.set(burst);
            try {
                task.run();
            } finally {
                CURRENT.set(outer);
                burst.send();
            }
        };
    }

    /** Tells if this thread is in a burst, which then sees to it that the queue is drained. */
    static boolean includes(AnswerQueue queue) {
        Burst burst = CURRENT.get();
        if (burst == null) {
            return false;
        }
        if (!burst.queues.contains(queue)) {
            burst.queues.add(queue);
        }
        if (++burst.answers % MOST_ANSWERS == 0) {
            burst.send();
        }
        return true;
    }

    private void send() {
        queues.forEach(AnswerQueue::wakeUp);
        queues.clear();
    }
}
