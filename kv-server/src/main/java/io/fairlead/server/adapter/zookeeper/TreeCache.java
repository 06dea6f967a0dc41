package io.fairlead.server.adapter.zookeeper;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.protobuf.ByteString;
import io.fairlead.kv.Feature;
import io.fairlead.kv.KvCommand;
import io.fairlead.kv.KvStore;
import io.fairlead.kv.auth.Need;
import io.fairlead.kv.proto.Event;
import io.fairlead.kv.proto.KeyValue;
import io.fairlead.kv.proto.ResponseHeader;
import io.fairlead.kv.proto.TreeOp;
import io.fairlead.kv.proto.TreeRequest;
import io.fairlead.kv.proto.TreeResponse;
import io.fairlead.kv.proto.TreeWrite;
import io.fairlead.kv.proto.TreeWriteResult;
import io.fairlead.kv.tree.Acls;
import io.fairlead.kv.tree.TreePaths;
import io.fairlead.kv.watch.WatchEvents;
import io.fairlead.kv.watch.WatchSpec;
import io.fairlead.kv.watch.WatchStream;
import io.fairlead.server.limits.IndexAllowance;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.ChangeListener;
import io.fairlead.server.replica.RefusedException;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.replica.Replica.Freshness;
import io.fairlead.server.replica.Replica.Length;
import io.fairlead.server.replica.ReplicaException;
import io.fairlead.server.replica.ServerReads;
import io.fairlead.server.replica.StoreOps;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a {@link DataTree} in sync with this member's store, and submits writes to the tree. While the tree exceeds
 * the {@link IndexAllowance}, it is empty and all stages fail.
 *
 * <p><b>Threads:</b> the adapter's event loop. Methods that return a stage may be called from any thread; the stage
 * completes on the event loop unless it fails.
 */
final class TreeCache {
    private static final Logger LOG = LoggerFactory.getLogger(TreeCache.class);
    private static final int MAX_PENDING_BYTES = 4 << 20;
    private static final int BATCH_OVERHEAD_BYTES = 16 << 10;
    private static final long CATCH_UP_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final Replica replica;
    private final Executor loop;
    private final DataTree.Observer observer;
    private final Runnable onGap;
    private final WatchStream stream;
    private final NavigableMap<Long, Waiter> waiters = new TreeMap<>();
    private final IndexAllowance.Index index;
    private volatile DataTree tree = new DataTree();
    private boolean isLoaded;
    private boolean isLoading;
    private long derivedBytes;
    private long zxid;
    private long restoredZxid;
    private boolean needsLoad = true;

    /** The tree is null if it did not fit. */
    private record LoadedTree(@Nullable DataTree tree, long heapBytes, long revision, long restoredRevision) {}

    private record Waiter(long deadlineNanos, CompletableFuture<Long> reached) {}

    /** {@code onGap} runs when the tree has changed without {@code observer} being notified. */
    TreeCache(Replica replica, Executor loop, DataTree.Observer observer, Runnable onGap) {
        this.replica = replica;
        this.loop = loop;
        this.observer = observer;
        this.onGap = onGap;
        index = replica.indexes().add("ZooKeeper tree", TreePaths.ROOT, new GrowthEstimator());
        stream = replica.watch(Caller.SERVER, new StoreListener());
    }

    /** The tree, which is empty while it is not loaded. No client is connected then. */
    DataTree tree() {
        return tree;
    }

    /** The tree, for decisions that depend on the absence of a node. Throws if it is not loaded. */
    DataTree loadedTree() {
        if (!isLoaded) {
            throw index.isDropped() ? index.unavailable() : replica.catchUp().loading("the ZooKeeper tree");
        }
        return tree;
    }

    Executor loop() {
        return loop;
    }

    /** Returns the store revision that the tree reflects. */
    long zxid() {
        return zxid;
    }

    /** The revision at which the store continued after its last restore; 0 if there was none. */
    long restoredZxid() {
        return restoredZxid;
    }

    /** Counts heap that is derived from the tree as a part of it. It limits writes, but never causes a drop. */
    void setDerivedBytes(long bytes) {
        derivedBytes = bytes;
        if (isLoaded) {
            tryHold();
        }
    }

    private boolean tryHold() {
        return index.tryHold(tree.heapBytes() + derivedBytes) || index.tryHold(tree.heapBytes());
    }

    /** Ends overdue substitutes, retries a failed load, and fails the requests that have waited too long for the tree. */
    void tick() {
        tree.removeOverdueSubstitutes(zxid, observer);
        long now = replica.nanoTime();
        if (!isLoading && (needsLoad || index.isLoadDue(replica.revision(), now))) {
            needsLoad = false;
            isLoading = true;
            index.setLoading(!index.isDropped());
            var unused = ServerReads.localLong(replica, this::load)
                    .whenCompleteAsync((loaded, failure) -> onLoaded(loaded, failure, now), loop);
        }
        List<Waiter> late = waiters.values().stream()
                .filter(waiter -> now - waiter.deadlineNanos >= 0)
                .toList();
        waiters.values().removeIf(waiter -> now - waiter.deadlineNanos >= 0);
        if (!waiters.isEmpty()) {
            stream.requestProgress(waiters.lastKey()); // a write that was expected to change the tree may not have
        }
        late.forEach(
                waiter -> waiter.reached.completeExceptionally(ReplicaException.readTimedOut("the ZooKeeper tree")));
    }

    private LoadedTree load(KvStore store) {
        long revision = store.currentRevision();
        Load load = new Load();
        StoreOps.scan(store, StoreOps.range(TreePaths.ROOT), revision, load::add);
        return new LoadedTree(load.partial, load.heapBytes, revision, store.restoredRevision());
    }

    /** Builds a tree for as long as it fits, and only measures the rest. */
    private final class Load {
        private @Nullable DataTree partial = index.mayFit() ? new DataTree() : null;
        private long heapBytes;

        void add(KeyValue entry) {
            if (partial == null) {
                heapBytes += DataTree.sizeOf(entry);
                return;
            }
            partial.apply(entry, false, DataTree.Observer.NONE);
            heapBytes = partial.heapBytes();
            if (!index.tryHold(heapBytes)) {
                partial = null;
            }
        }
    }

    private void onLoaded(@Nullable LoadedTree loaded, @Nullable Throwable failure, long startNanos) {
        isLoading = false;
        if (loaded == null) {
            LOG.warn("cannot load the ZooKeeper tree yet; will retry: cause={}", String.valueOf(failure));
            needsLoad = true;
            return;
        }
        if (loaded.tree == null) {
            drop(loaded.heapBytes, loaded.revision, startNanos);
            return;
        }
        tree = loaded.tree;
        isLoaded = true;
        index.setLoading(false);
        restoredZxid = loaded.restoredRevision;
        stream.create(new WatchSpec(
                StoreOps.range(TreePaths.ROOT), loaded.revision + 1, false, true, true, MAX_PENDING_BYTES, false));
        advanceTo(loaded.revision);
    }

    private void unload() {
        if (isLoaded) {
            isLoaded = false;
            onGap.run();
            tree = new DataTree();
        }
    }

    private void drop(long heapBytes, long revision, long startNanos) {
        unload();
        index.drop(heapBytes, revision, startNanos, replica.nanoTime());
        List<Waiter> failed = List.copyOf(waiters.values());
        waiters.clear();
        failed.forEach(waiter -> waiter.reached.completeExceptionally(index.unavailable()));
    }

    private void advanceTo(long revision) {
        if (!isLoaded) {
            return;
        }
        zxid = Math.max(zxid, revision);
        index.markCurrent(zxid);
        while (!waiters.isEmpty() && waiters.firstKey() <= zxid) {
            requireNonNull(waiters.pollFirstEntry()).getValue().reached.complete(zxid);
        }
    }

    /** If {@code changesTree} is true, the revision arrives as a watch event and needs no progress request. */
    private CompletionStage<Long> awaitRevision(long revision, boolean changesTree) {
        if (index.isDropped()) {
            return CompletableFuture.failedFuture(index.unavailable());
        }
        if (isLoaded && revision <= zxid) {
            return completedFuture(zxid);
        }
        if (!changesTree) {
            stream.requestProgress(revision);
        }
        return waiters.computeIfAbsent(
                        revision,
                        any -> new Waiter(replica.nanoTime() + CATCH_UP_TIMEOUT_NANOS, new CompletableFuture<>()))
                .reached;
    }

    /** Completes when the tree has reached a revision. */
    CompletionStage<Long> awaitRevision(long revision) {
        return completedFuture(revision).thenComposeAsync(same -> awaitRevision(same, false), loop);
    }

    /** Completes when the tree contains every write that was acknowledged before this call. */
    CompletionStage<Long> sync(Caller caller, Need need) {
        countIfRefused(caller);
        return replica.read(caller, need, Freshness.LINEARIZABLE, Length.SHORT, KvStore::currentRevision)
                .thenCompose(this::awaitRevision);
    }

    private void countIfRefused(Caller caller) {
        if (index.isDropped() && caller != Caller.SERVER) {
            index.countRefusal();
        }
    }

    /** Submits writes. Completes when the tree reflects them, or the state that made them fail. */
    CompletionStage<List<TreeWriteResult>> write(Caller caller, TreeRequest.Builder request) {
        countIfRefused(caller);
        if (index.isDropped()) {
            return CompletableFuture.failedFuture(index.unavailable());
        }
        boolean endsWithChange = request.getWrites(request.getWritesCount() - 1).getOpsList().stream()
                .anyMatch(op -> op.getType() != TreeOp.Type.CHECK);
        return replica.write(
                        caller,
                        KvCommand.Kind.TREE,
                        request.setTimeMillis(System.currentTimeMillis()).build())
                .thenComposeAsync(
                        result -> {
                            // HTTP, unlike ZooKeeper's protocol, has a place for the name of a limit.
                            if (request.getSession() == 0 && caller != Caller.SERVER) {
                                RefusedException.throwIfOverLimit(result);
                            }
                            result.exceededLimits().forEach(limit -> RefusalLog.log(limit.message(), caller.address()));
                            List<TreeWriteResult> results = RefusedException.throwIfError(result)
                                    .toMessage(ResponseHeader.getDefaultInstance(), TreeResponse.parser())
                                    .getWritesList();
                            return awaitRevision(
                                            result.revision(),
                                            endsWithChange
                                                    && results.get(results.size() - 1)
                                                                    .getError()
                                                            == 0)
                                    .thenApply(any -> results);
                        },
                        loop);
    }

    /** Executes operations decided by the leader of {@code term}. Each succeeds or fails independently. */
    CompletionStage<?> writeEach(long term, List<TreeOp> ops) {
        TreeRequest.Builder request = TreeRequest.newBuilder()
                .addIdentities(Acls.ROOT)
                .setTerm(replica.supports(Feature.ZOOKEEPER_FENCING) ? term : 0);
        int bytes = 0;
        for (int i = 0; i < ops.size() && bytes < 64 << 10; i++) {
            request.addWrites(TreeWrite.newBuilder().addOps(ops.get(i)));
            bytes += ops.get(i).getSerializedSize();
        }
        return ops.isEmpty()
                ? completedFuture(true)
                : write(Caller.SERVER, request)
                        .thenCompose(done -> writeEach(term, ops.subList(done.size(), ops.size())));
    }

    /** Passes events from the watch thread to the event loop, with back pressure. */
    private final class StoreListener implements ChangeListener {
        private final AtomicLong pendingBytes = new AtomicLong();
        private long cancelledWatchId = NO_WATCH;

        @Override
        public boolean isReady() {
            return pendingBytes.get() < MAX_PENDING_BYTES;
        }

        @Override
        public void changed(long watchId, WatchEvents events) {
            long bytes = BATCH_OVERHEAD_BYTES + (long) events.encoded().length;
            pendingBytes.addAndGet(bytes);
            loop.execute(() -> {
                if (pendingBytes.getAndAdd(-bytes) >= MAX_PENDING_BYTES) {
                    stream.resume();
                }
                if (isLoaded && watchId != cancelledWatchId) {
                    apply(watchId, events);
                }
            });
        }

        private void apply(long watchId, WatchEvents events) {
            for (Event event : events.events()) {
                tree.apply(event.getKv(), event.getType() == Event.EventType.DELETE, observer);
                if (!tryHold()) {
                    cancelledWatchId = watchId;
                    stream.cancel(watchId);
                    drop(tree.heapBytes(), 0, replica.nanoTime());
                    return;
                }
            }
            if (!events.isFragment()) {
                advanceTo(events.revision());
            }
        }

        @Override
        public void progress(long watchId, long revision) {
            loop.execute(() -> advanceTo(revision));
        }

        @Override
        public void compacted(long watchId, long compactedRevision) {
            loop.execute(() -> {
                if (watchId != cancelledWatchId) {
                    unload(); // The heap may not hold two trees.
                    needsLoad = true;
                }
            });
        }
    }

    private final class GrowthEstimator implements IndexAllowance.Estimator {
        @Override
        public long maxGrowth(ByteString key, ByteString value) {
            return Math.max(0, growth(key, value));
        }

        @Override
        public long growth(ByteString key, ByteString value) {
            return tree.growth(key, value);
        }

        @Override
        public long growth(TreeOp op) {
            return tree.growth(op);
        }
    }
}
