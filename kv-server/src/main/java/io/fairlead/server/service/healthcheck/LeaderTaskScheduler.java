package io.fairlead.server.service.healthcheck;

import io.fairlead.raft.spi.Worker;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.service.registry.InstanceKey;
import io.fairlead.server.service.registry.RegisteredInstance;
import io.fairlead.server.service.registry.Registry;
import io.fairlead.server.service.registry.RegistryEvent;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a recurring task for each instance that needs one, while this member is the leader. The registry is scanned once per term;
 * after that the cost is proportional to the changes and to the tasks that are due. Nothing is carried from one term to the next.
 *
 * <p><b>Threads:</b> its worker, which also calls the tasks.
 */
final class LeaderTaskScheduler {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderTaskScheduler.class);
    private static final long TICK_NANOS = 250_000_000;

    /** Longer delays are shortened to this, so that no sum overflows. */
    private static final long MAX_DELAY_NANOS = 86_400_000_000_000L;

    /** With more changes than this waiting for the worker, a scan replaces the further ones. */
    private static final int MAX_QUEUED_CHANGES = 4_096;

    private final Replica replica;
    private final Registry registry;
    private final Worker worker;
    private final int maxRunning;
    private final Runnable onSaturated;
    private final AtomicInteger queuedChanges = new AtomicInteger();
    private final Function<RegisteredInstance, @Nullable Task> taskFactory;
    private final long originNanos;
    private final Map<InstanceKey, Entry> entries = new HashMap<>();
    private final NavigableSet<Entry> waiting = new TreeSet<>(
            Comparator.<Entry>comparingLong(entry -> entry.dueNanos).thenComparingLong(entry -> entry.sequence));
    private volatile long term;
    private volatile boolean needsScan;
    private long sequence;
    private int running;

    /** The recurring work for one instance. */
    interface Task {
        /** Nanoseconds until the first run. */
        long firstDelayNanos();

        /** Whether the task continues after the record has changed. If not, a new one is created. */
        boolean appliesTo(RegisteredInstance instance);

        /** Runs once, in {@code term}, and returns the nanoseconds until the next run. */
        CompletionStage<Long> run(RegisteredInstance instance, long term);
    }

    private static final class Entry {
        private final InstanceKey key;
        private final Task task;
        private final long sequence;
        private long dueNanos;

        Entry(InstanceKey key, Task task, long sequence) {
            this.key = key;
            this.task = task;
            this.sequence = sequence;
        }
    }

    /**
     * Creates a scheduler, which does nothing until it is started.
     *
     * @param maxRunning further tasks wait, the most overdue first
     * @param onSaturated runs at each tick that leaves a task waiting for that reason
     * @param taskFactory creates the task for an instance, or null if it needs none
     */
    LeaderTaskScheduler(
            Replica replica,
            Registry registry,
            Worker worker,
            int maxRunning,
            Runnable onSaturated,
            Function<RegisteredInstance, @Nullable Task> taskFactory) {
        this.replica = replica;
        this.registry = registry;
        this.worker = worker;
        this.maxRunning = maxRunning;
        this.onSaturated = onSaturated;
        this.taskFactory = taskFactory;
        originNanos = replica.nanoTime();
    }

    void start() {
        registry.addListener(events -> {
            if (term != 0) {
                onEvents(events);
            }
        });
        worker.execute(this::tick);
    }

    /** Runs on the watch thread. Only keys are queued, because events would keep replaced instances in memory. */
    private void onEvents(List<RegistryEvent> events) {
        if (events.isEmpty() || queuedChanges.get() + events.size() > MAX_QUEUED_CHANGES) {
            needsScan = true;
            return;
        }
        List<InstanceKey> keys =
                events.stream().map(event -> event.instance().instance().key()).toList();
        queuedChanges.addAndGet(keys.size());
        worker.execute(() -> {
            queuedChanges.addAndGet(-keys.size());
            keys.forEach(this::refresh);
        });
    }

    private void tick() {
        worker.schedule(TICK_NANOS, this::tick);
        long leaderTerm = replica.leaderTerm();
        if (leaderTerm != term) {
            term = leaderTerm;
            entries.clear();
            waiting.clear();
            needsScan = true;
        }
        if (needsScan && leaderTerm != 0) {
            needsScan = false;
            var unused = registry.snapshot(Caller.SERVER, InstanceKey.all(), Replica.Freshness.LINEARIZABLE)
                    .whenCompleteAsync(
                            (snapshot, failure) -> {
                                if (failure == null) {
                                    List.copyOf(entries.keySet()).forEach(this::refresh);
                                    snapshot.records()
                                            .forEach(one ->
                                                    refresh(one.instance().key()));
                                } else {
                                    needsScan = true;
                                }
                            },
                            worker::execute);
        }
        runDue();
        if (running == maxRunning && !waiting.isEmpty() && waiting.first().dueNanos <= now()) {
            onSaturated.run();
        }
    }

    private void refresh(InstanceKey key) {
        RegisteredInstance instance = term == 0 ? null : registry.peek(key);
        Entry entry = entries.get(key);
        if (entry != null) {
            if (instance != null && entry.task.appliesTo(instance)) {
                return;
            }
            entries.remove(key);
            waiting.remove(entry);
        }
        Task task = instance == null ? null : taskFactory.apply(instance);
        if (task != null) {
            Entry added = new Entry(key, task, sequence++);
            entries.put(key, added);
            enqueue(added, task.firstDelayNanos());
        }
    }

    private void enqueue(Entry entry, long delayNanos) {
        entry.dueNanos = now() + Math.min(delayNanos, MAX_DELAY_NANOS);
        waiting.add(entry);
    }

    private long now() {
        return replica.nanoTime() - originNanos;
    }

    private void runDue() {
        long now = now();
        while (running < maxRunning && !waiting.isEmpty() && waiting.first().dueNanos <= now) {
            Entry entry = waiting.first();
            waiting.remove(entry);
            RegisteredInstance instance = registry.peek(entry.key);
            if (instance != null && entry.task.appliesTo(instance)) {
                run(entry, instance);
            } else {
                entries.remove(entry.key);
                refresh(entry.key);
            }
        }
    }

    private void run(Entry entry, RegisteredInstance instance) {
        running++;
        var unused = CompletableFuture.completedFuture(term)
                .thenCompose(leaderTerm -> entry.task.run(instance, leaderTerm))
                .whenCompleteAsync(
                        (delayNanos, failure) -> {
                            running--;
                            if (failure != null) {
                                LOG.debug(
                                        "health check task failed and will be retried: instance={}",
                                        entry.key,
                                        failure);
                            }
                            if (entries.get(entry.key) == entry) {
                                enqueue(entry, failure == null ? Math.max(delayNanos, TICK_NANOS / 2) : 4 * TICK_NANOS);
                            }
                            runDue();
                        },
                        worker::execute);
    }
}
