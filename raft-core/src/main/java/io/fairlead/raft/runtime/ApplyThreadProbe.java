package io.fairlead.raft.runtime;

import io.fairlead.raft.RaftConfig;
import io.fairlead.raft.spi.Clock;
import io.fairlead.raft.spi.Worker;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Finds a blocked apply thread for {@code explain()}, by giving it a task. This costs nothing per commit, and also
 * works if another group blocks the thread. At most one such task is queued.
 *
 * <p><b>Threads:</b> the notifier owns all state, and runs the callbacks.
 */
final class ApplyThreadProbe {
    private static final long MAX_WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    private final Worker applier;
    private final Worker notifier;
    private final Clock clock;
    private final long waitNanos;
    private final List<Consumer<List<String>>> waiting = new ArrayList<>();
    private boolean queued;
    private long queuedNanos;

    ApplyThreadProbe(GroupWorkers workers, Clock clock, RaftConfig config) {
        this.applier = workers.applier();
        this.notifier = workers.notifier();
        this.clock = clock;
        this.waitNanos = Math.min(MAX_WAIT_NANOS, config.requestTimeout().toNanos() / 2);
    }

    /** Reports one finding if the thread does not respond in time, and otherwise none. May be called from any thread. */
    void check(Consumer<List<String>> report) {
        notifier.execute(() -> {
            waiting.add(report);
            notifier.schedule(waitNanos, () -> onTimeout(report));
            if (!queued) {
                queued = true;
                queuedNanos = clock.nanoTime();
                applier.execute(() -> notifier.execute(this::onResponse));
            }
        });
    }

    /** Ends the waiting checks, because the apply thread has run a task. */
    void onResponse() {
        queued = false;
        waiting.forEach(report -> report.accept(List.of()));
        waiting.clear();
    }

    private void onTimeout(Consumer<List<String>> report) {
        if (waiting.remove(report)) {
            report.accept(List.of("the apply thread (raft-apply) has been busy or blocked for at least "
                    + TimeUnit.NANOSECONDS.toMillis(clock.nanoTime() - queuedNanos)
                    + " ms: a thread dump shows the state machine, read function or callback that it runs,"
                    + " which may belong to another group"));
        }
    }
}
