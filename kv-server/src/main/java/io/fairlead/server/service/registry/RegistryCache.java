package io.fairlead.server.service.registry;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import io.fairlead.kv.KvStore;
import io.fairlead.kv.proto.Event;
import io.fairlead.kv.proto.KeyValue;
import io.fairlead.kv.watch.WatchEvents;
import io.fairlead.kv.watch.WatchSpec;
import io.fairlead.kv.watch.WatchStream;
import io.fairlead.raft.spi.Worker;
import io.fairlead.server.limits.CallerExecutor;
import io.fairlead.server.limits.IndexAllowance;
import io.fairlead.server.limits.RetainedVersions;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.ChangeListener;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.replica.ReplicaException;
import io.fairlead.server.replica.ServerReads;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An in-memory cache of all instances in this member's store. It is loaded once and then kept current by a watch. It
 * writes nothing to the log. While the instances exceed the {@link IndexAllowance}, it holds none of them.
 *
 * <p><b>Threads:</b> updated on the store's watch thread; its snapshots are immutable and may be read on any.
 */
final class RegistryCache implements ChangeListener {
    private static final Logger LOG = LoggerFactory.getLogger(RegistryCache.class);

    private static final long RETRY_NANOS = 1_000_000_000;

    /** How long a read waits for this cache to catch up with the store. */
    private static final long TIMEOUT_NANOS = 5_000_000_000L;

    /** A larger revision, such as the deletion of all instances, is applied in parts. */
    private static final int MAX_BATCH_BYTES = 4 << 20;

    /** A smaller backlog of revisions is always replayed, because a reload interrupts some requests. */
    private static final long MIN_RELOAD_BACKLOG = 100_000;

    /** Loading this much of the registry costs about as much as replaying one revision. */
    private static final int LOADED_BYTES_PER_REVISION = 200;

    private final Replica replica;
    private final long minReloadBacklog;
    private final IndexAllowance.Index index;
    private final FleetSizeWarning sizeWarning = new FleetSizeWarning();
    private final Clock clock;
    private final Worker worker;
    private final SelfPreservation selfPreservation;
    private final List<Consumer<List<RegistryEvent>>> listeners = new CopyOnWriteArrayList<>();
    private final List<Consumer<List<RegistryEvent>>> nodeListeners = new CopyOnWriteArrayList<>();
    private final List<Runnable> staleListeners = new CopyOnWriteArrayList<>();
    private final RetainedVersions versions;
    private final Queue<Waiter> waiters = new ConcurrentLinkedQueue<>();
    private final WatchStream stream;
    private volatile @Nullable State state;
    private volatile boolean isWatching;
    private volatile boolean isReading;
    private volatile CompletableFuture<Void> notified = CompletableFuture.completedFuture(null);

    /**
     * A snapshot and the store revision up to which it is complete, in one object so that readers see a matching pair.
     */
    private record State(RegistrySnapshot snapshot, long revision) {}

    private record Waiter(Predicate<State> condition, CompletableFuture<RegistrySnapshot> future, long deadlineNanos) {}

    /** Starts loading the instances. */
    RegistryCache(Replica replica, Clock clock, Worker worker, SelfPreservation selfPreservation) {
        this(replica, clock, worker, selfPreservation, MIN_RELOAD_BACKLOG);
    }

    RegistryCache(
            Replica replica, Clock clock, Worker worker, SelfPreservation selfPreservation, long minReloadBacklog) {
        this.replica = replica;
        this.minReloadBacklog = minReloadBacklog;
        this.clock = clock;
        this.worker = worker;
        this.selfPreservation = selfPreservation;
        this.versions = new RetainedVersions(replica.memory());
        this.index = replica.indexes().add("service registry", InstanceKey.KEY_PREFIX, new GrowthEstimator());
        this.stream = replica.watch(Caller.SERVER, this);
        index.setLoading(true);
        load();
        worker.execute(this::tick);
    }

    /** The instances as this member knows them now; empty while they are not loaded. */
    RegistrySnapshot latest() {
        State now = state;
        return now == null ? RegistrySnapshot.EMPTY : now.snapshot();
    }

    /** Fails the reads that have waited too long, and tries to load a dropped cache again. */
    void tick() {
        long now = replica.nanoTime();
        waiters.removeIf(one -> now - one.deadlineNanos >= 0
                && (tryComplete(one)
                        || one.future.completeExceptionally(ReplicaException.readTimedOut("the registry"))));
        if (!isReading && index.isLoadDue(replica.revision(), now)) {
            load();
        }
        worker.schedule(RETRY_NANOS, this::tick);
    }

    private void load() {
        isReading = true;
        var unused = ServerReads.localLong(replica, this::loadFrom).exceptionally(failure -> {
            LOG.warn("cannot load the registry yet; will retry: cause={}", failure.toString());
            worker.schedule(RETRY_NANOS, this::load);
            return false;
        });
    }

    private boolean loadFrom(KvStore store) {
        long startNanos = replica.nanoTime();
        State before = state;
        RegistrySnapshot known = before == null ? RegistrySnapshot.EMPTY : before.snapshot;
        boolean mayFit = index.mayFit();
        long revision = store.currentRevision();
        InstanceLoader.LoadResult all = InstanceLoader.load(
                store,
                List.of(InstanceKey.all()),
                revision,
                store.lastChange(List.of(InstanceKey.all())),
                known,
                bytes -> mayFit && index.tryHold(known.heapBytes() + bytes));
        RegistrySnapshot snapshot = all.snapshot();
        if (snapshot == null || !index.tryHold(all.heapBytes())) {
            drop(all.heapBytes(), all.revision(), startNanos);
        } else {
            selfPreservation.onLoaded(snapshot, this::snapshot);
            publish(snapshot, all.revision());
            onReplaced(snapshot.heapBytes(), known.heapBytes(), 0);
            stream.create(
                    new WatchSpec(InstanceKey.all(), all.revision() + 1, false, true, true, MAX_BATCH_BYTES, false));
        }
        isReading = false;
        return true;
    }

    private void drop(long heapBytes, long revision, long startNanos) {
        State before = state;
        isWatching = false;
        state = null;
        selfPreservation.onUnloaded();
        index.drop(heapBytes, revision, startNanos, replica.nanoTime());
        waiters.removeIf(this::tryComplete);
        onReplaced(0, before == null ? 0 : before.snapshot.heapBytes(), 0);
    }

    private void onReplaced(long heapBytes, long replacedBytes, long copiedBytes) {
        versions.advance(heapBytes, replacedBytes, copiedBytes);
        staleListeners.forEach(Runnable::run);
    }

    /** Adds an action for whenever the snapshot is replaced or dropped. It must not block. */
    void whenStale(Runnable action) {
        staleListeners.add(action);
    }

    /** Records a read: its response may keep the current snapshot alive, or it is refused because there is none. */
    void noteRead(Caller caller) {
        noteVersion(caller);
        if (index.isDropped() && caller != Caller.SERVER) {
            index.countRefusal();
        }
    }

    /** Records that a response may keep the current snapshot alive, instead of the one from before a wait. */
    void noteVersion(Caller caller) {
        caller.noteRead(versions.current());
    }

    /** Whether the instances are not kept because they do not fit the heap. */
    boolean isDropped() {
        return index.isDropped();
    }

    /** Whether there is no snapshot, but one is being loaded. */
    boolean isLoading() {
        return index.isLoading();
    }

    /** The error for a request that needs a snapshot while there is none. */
    RuntimeException unavailable() {
        return index.isDropped() ? index.unavailable() : replica.catchUp().loading("the service registry");
    }

    /** The current snapshot; null until the instances are loaded and the watch has started. */
    @Nullable RegistrySnapshot snapshot() {
        State now = state;
        return isWatching && now != null ? now.snapshot : null;
    }

    /**
     * Adds a listener, which is called on the watch thread after {@link #snapshot} has the changes. It must not block.
     */
    void addListener(Consumer<List<RegistryEvent>> listener) {
        listeners.add(listener);
    }

    /** Like {@link #addListener}, for the records of nodes instead of instances. */
    void addNodeListener(Consumer<List<RegistryEvent>> listener) {
        nodeListeners.add(listener);
    }

    /** Completes when the listeners have been given the changes that {@link #snapshot} has now. */
    CompletionStage<Void> awaitListeners() {
        return CallerExecutor.resume(notified);
    }

    /** Completes with the first snapshot that meets the condition, or fails after a timeout. */
    CompletionStage<RegistrySnapshot> await(Predicate<RegistrySnapshot> condition) {
        return CallerExecutor.resume(awaitState(now -> condition.test(now.snapshot)));
    }

    /**
     * Completes with a snapshot that is current as of a store revision, whichever keys that changed, or fails after a
     * timeout.
     */
    CompletionStage<RegistrySnapshot> awaitRevision(long revision) {
        CompletableFuture<RegistrySnapshot> reached = awaitState(now -> now.revision >= revision);
        if (!reached.isDone()) {
            stream.requestProgress(revision);
        }
        return CallerExecutor.resume(reached);
    }

    private CompletableFuture<RegistrySnapshot> awaitState(Predicate<State> condition) {
        Waiter one = new Waiter(condition, new CompletableFuture<>(), replica.nanoTime() + TIMEOUT_NANOS);
        if (!tryComplete(one)) {
            waiters.add(one);
            tryComplete(one); // Covers a concurrent publish; the next publish removes the waiter.
        }
        return one.future;
    }

    private void publish(RegistrySnapshot next, long revision) {
        state = new State(next, revision);
        index.markCurrent(revision);
        if (sizeWarning.isDue(next.heapBytes())) {
            sizeWarning.check(next.unsortedServices()
                    .mapToInt(service -> service.instances().size())
                    .sum());
        }
        waiters.removeIf(this::tryComplete);
    }

    private boolean tryComplete(Waiter one) {
        State now = state;
        if (now != null && one.condition.test(now)) {
            one.future.complete(now.snapshot);
        } else if (now == null && index.isDropped()) {
            one.future.completeExceptionally(index.unavailable());
        }
        return one.future.isDone();
    }

    @Override
    public void changed(long watchId, WatchEvents events) {
        if (!isWatching) {
            return; // The watch is being cancelled.
        }
        State before = requireNonNull(state);
        if (isFarBehind(before, events)) {
            stream.cancel(watchId);
            index.setLoading(true);
            isWatching = false;
            load();
            return;
        }
        RegistrySnapshot.Builder builder = new RegistrySnapshot.Builder(before.snapshot);
        List<RegistryEvent> registryEvents = new ArrayList<>();
        List<RegistryEvent> nodeEvents = new ArrayList<>();
        for (Event event : events.events()) {
            RegistryEvent one = apply(event, builder);
            if (one != null) {
                Instance instance = one.instance().instance();
                (InstanceKey.isNode(instance.namespace(), instance.group()) ? nodeEvents : registryEvents).add(one);
            }
        }
        RegistrySnapshot next = builder.build();
        if (!index.tryHold(next.heapBytes())) {
            stream.cancel(watchId);
            drop(next.heapBytes(), 0, replica.nanoTime());
            return;
        }
        // First, because publishing completes the waiting reads, which note the current version.
        versions.advance(next.heapBytes(), builder.replacedBytes(), builder.copiedBytes());
        CompletableFuture<Void> done = new CompletableFuture<>();
        notified = done;
        publish(next, Math.max(before.revision, events.isFragment() ? 0 : events.revision()));
        staleListeners.forEach(Runnable::run);

        try {
            if (!nodeEvents.isEmpty()) {
                nodeListeners.forEach(listener -> listener.accept(nodeEvents));
            }
            if (!registryEvents.isEmpty()) {
                listeners.forEach(listener -> listener.accept(registryEvents));
            }
        } finally {
            done.complete(null);
        }
    }

    /** Whether a load is cheaper than a replay of the history, as it is after this member has received a snapshot. */
    private boolean isFarBehind(State current, WatchEvents events) {
        return !events.events().isEmpty()
                && replica.revision() - events.events().get(0).getKv().getModRevision()
                        > minReloadBacklog + current.snapshot.heapBytes() / LOADED_BYTES_PER_REVISION;
    }

    private @Nullable RegistryEvent apply(Event event, RegistrySnapshot.Builder builder) {
        KeyValue keyValue = event.getKv();
        boolean isDeleted = event.getType() == Event.EventType.DELETE;
        InstanceKey key = isDeleted ? InstanceKey.parseOrNull(keyValue.getKey()) : InstanceLoader.keyOrSkip(keyValue);
        if (key == null) {
            return null;
        }
        RegisteredInstance before = builder.remove(key, keyValue.getModRevision());
        RegisteredInstance parsed = isDeleted ? null : InstanceLoader.readOrSkip(key, keyValue);
        RegisteredInstance after = parsed == null ? null : builder.add(key, parsed);
        builder.noteChange(key, keyValue.getModRevision(), before, after);
        selfPreservation.onChanged(key, before, after);
        return RegistryEvent.of(event, before, after, clock::millis);
    }

    /** Reloads the cache, because the revisions that the watch needs have been compacted. */
    @Override
    public void compacted(long watchId, long compactedRevision) {
        if (isWatching) {
            load();
        }
    }

    @Override
    public void aborted() {
        LOG.error("registry watch ended; this member no longer receives registry updates; restart it");
    }

    @Override
    public void created(long watchId, long revision) {
        isWatching = true;
        index.setLoading(false);
        listeners.forEach(listener -> listener.accept(List.of()));
    }

    @Override
    public void progress(long watchId, long revision) {
        State before = state;
        if (isWatching && before != null) {
            publish(before.snapshot, Math.max(before.revision, revision));
        }
    }

    private final class GrowthEstimator implements IndexAllowance.Estimator {
        /** Larger values are not parsed on the caller's thread. */
        private static final int MAX_PARSED_BYTES = 256 << 10;

        @Override
        public long maxGrowth(ByteString key, ByteString value) {
            return HeapSizes.ofUnparsed(key, value);
        }

        @Override
        public long growth(ByteString key, ByteString value) {
            RegistrySnapshot snapshot = snapshot();
            try {
                RegisteredInstance old = snapshot == null ? null : snapshot.find(InstanceKey.parse(key));
                if (old == null) {
                    return maxGrowth(key, value);
                }
                long bytes = value.size() > MAX_PARSED_BYTES
                        ? value.size()
                        : HeapSizes.of(new RegisteredInstance(InstanceJson.read(value.toByteArray()), old.lease(), 0));
                return bytes - HeapSizes.of(old);
            } catch (IllegalArgumentException e) {
                return 0; // A malformed record is not kept.
            }
        }
    }
}
