package io.fairlead.server.service.healthcheck;

import io.fairlead.kv.KvError;
import io.fairlead.raft.spi.Worker;
import io.fairlead.server.common.Failures;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.RefusedException;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.service.registry.InstanceKey;
import io.fairlead.server.service.registry.RegisteredInstance;
import io.fairlead.server.service.registry.Registry;
import io.fairlead.server.service.registry.RegistryEvent;
import io.fairlead.server.service.registry.RegistrySnapshot;
import io.fairlead.server.service.registry.ServiceKey;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs recurring tasks for the instances that this member is responsible for. The registry is scanned when that
 * responsibility changes; otherwise the cost is proportional to the changes and to the tasks that are due.
 *
 * <p><b>Threads:</b> its worker, which also calls the tasks.
 */
final class TaskScheduler {
    private static final Logger LOG = LoggerFactory.getLogger(TaskScheduler.class);
    private static final long TICK_NANOS = 250_000_000;
    private static final long WARNING_NANOS = 10_000_000_000L;

    /** With more changes than this waiting for the worker, a scan replaces the further ones. */
    private static final int MAX_QUEUED_CHANGES = 4_096;

    private final Registry registry;
    private final Worker worker;
    private final TaskQueue queue;
    private final Source source;
    private final AtomicInteger queuedChanges = new AtomicInteger();
    private final Map<InstanceKey, List<Entry>> entries = new LinkedHashMap<>();
    private volatile long epoch;
    private volatile boolean needsScan;
    private boolean hasWarned;

    /** Decides which tasks there are. */
    interface Source {
        /** A number that changes when the tasks must be determined again; 0 while this member has none. */
        long epoch();

        /** The tasks that an instance needs from this member. */
        List<Task> tasksOf(RegisteredInstance instance);
    }

    /** Recurring work for one instance. */
    interface Task {
        /** What the task depends on. It continues, with its state, while its source returns one with an equal subject. */
        Object subject();

        /** Nanoseconds until the first run. */
        long firstDelayNanos();

        /** Runs once, and returns the nanoseconds until the next run. */
        CompletionStage<Long> run(RegisteredInstance instance);

        /** Called with the present record while the task continues. */
        default void onRecord(RegisteredInstance instance) {}

        /** Called when the task ends. A run may still be in progress. */
        default void onCancelled() {}

        /** Whether the next run is expected to take long. */
        default boolean isSlow() {
            return false;
        }
    }

    private final class Entry extends TaskQueue.Job {
        private final InstanceKey key;
        private final Task task;

        Entry(InstanceKey key, Task task) {
            this.key = key;
            this.task = task;
        }

        @Override
        TaskQueue.Group group() {
            return new TaskQueue.Group(ServiceKey.of(key), task.isSlow());
        }

        @Override
        CompletionStage<Long> run() {
            RegisteredInstance instance = refresh(key);
            if (instance == null || isCancelled()) {
                return CompletableFuture.completedFuture(0L);
            }
            return CompletableFuture.completedFuture(instance)
                    .thenCompose(task::run)
                    .exceptionallyAsync(
                            failure -> {
                                logFailure(key, failure);
                                return 4 * TICK_NANOS;
                            },
                            worker::execute);
        }
    }

    /** Creates a scheduler, which does nothing until it is started. */
    TaskScheduler(Registry registry, Worker worker, TaskQueue queue, Source source) {
        this.registry = registry;
        this.worker = worker;
        this.queue = queue;
        this.source = source;
    }

    void start() {
        registry.addListener(this::onEvents);
        registry.addNodeListener(this::onEvents);
        worker.execute(this::tick);
    }

    /** Runs on the watch thread. Only keys are queued, because events would keep replaced instances in memory. */
    private void onEvents(List<RegistryEvent> events) {
        if (epoch == 0) {
            return;
        }
        List<InstanceKey> keys = new ArrayList<>();
        for (RegistryEvent event : events) {
            if (mayHaveTasks(event.instance()) || mayHaveTasks(event.before())) {
                keys.add(event.instance().instance().key());
            }
        }
        if (events.isEmpty() || queuedChanges.get() + keys.size() > MAX_QUEUED_CHANGES) {
            needsScan = true;
        } else if (!keys.isEmpty()) {
            queuedChanges.addAndGet(keys.size());
            worker.execute(() -> {
                queuedChanges.addAndGet(-keys.size());
                keys.forEach(this::refresh);
            });
        }
    }

    private static boolean mayHaveTasks(@Nullable RegisteredInstance registered) {
        return registered != null
                && (registered.instance().silence() != null
                        || !registered.instance().checks().isEmpty());
    }

    private void logFailure(InstanceKey key, Throwable failure) {
        if (!hasWarned
                && Failures.unwrap(failure) instanceof RefusedException refused
                && refused.reason() != KvError.LEADER_CHANGED) {
            hasWarned = true;
            worker.schedule(WARNING_NANOS, () -> hasWarned = false);
            LOG.warn(
                    "cannot record the health of an instance; will retry: instance={} cause={}",
                    key,
                    refused.getMessage());
        } else {
            LOG.debug("health check task failed and will be retried: instance={}", key, failure);
        }
    }

    private void tick() {
        worker.schedule(TICK_NANOS, this::tick);
        scanIfNeeded();
    }

    /** Reacts to a new epoch now, instead of at the next tick. */
    void scanIfNeeded() {
        long current = source.epoch();
        if (current != epoch) {
            epoch = current;
            List.copyOf(entries.keySet()).forEach(this::refresh);
            needsScan = true;
        }
        if (needsScan && current != 0) {
            needsScan = false;
            var unused = registry.snapshot(Caller.SERVER, InstanceKey.all(), Replica.Freshness.LOCAL)
                    .whenCompleteAsync(
                            (snapshot, failure) -> {
                                if (failure == null) {
                                    scan(snapshot);
                                } else {
                                    needsScan = true;
                                }
                            },
                            worker::execute);
        }
    }

    private void scan(RegistrySnapshot snapshot) {
        List.copyOf(entries.keySet()).forEach(this::refresh);
        Stream.concat(snapshot.nodes().stream(), snapshot.instances())
                .filter(TaskScheduler::mayHaveTasks)
                .map(one -> one.instance().key())
                .filter(key -> !entries.containsKey(key))
                .forEach(this::refresh);
    }

    /** Brings the tasks of an instance up to date, and returns the instance. */
    private @Nullable RegisteredInstance refresh(InstanceKey key) {
        RegisteredInstance instance = source.epoch() == 0 ? null : registry.peek(key);
        Map<Object, Task> wanted = new LinkedHashMap<>();
        if (instance != null) {
            source.tasksOf(instance).forEach(task -> wanted.put(task.subject(), task));
        }
        List<Entry> kept = new ArrayList<>();
        for (Entry entry : entries.getOrDefault(key, List.of())) {
            if (instance == null || wanted.remove(entry.task.subject()) == null) {
                queue.cancel(entry);
                entry.task.onCancelled();
            } else {
                entry.task.onRecord(instance);
                kept.add(entry);
            }
        }
        for (Task task : wanted.values()) {
            Entry entry = new Entry(key, task);
            kept.add(entry);
            queue.add(entry, task.firstDelayNanos());
        }
        if (kept.isEmpty()) {
            entries.remove(key);
        } else {
            entries.put(key, List.copyOf(kept));
        }
        return instance;
    }
}
