package io.fairlead.server.adapter.zookeeper;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.protobuf.ByteString;
import io.fairlead.kv.FeatureLevel;
import io.fairlead.kv.KvCommand;
import io.fairlead.kv.KvStore;
import io.fairlead.kv.auth.Need;
import io.fairlead.kv.proto.Event;
import io.fairlead.kv.proto.KeyValue;
import io.fairlead.kv.proto.RangeRequest;
import io.fairlead.kv.proto.RangeResponse;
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
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.ChangeListener;
import io.fairlead.server.replica.RefusedException;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.replica.Replica.Freshness;
import io.fairlead.server.replica.Replica.Length;
import io.fairlead.server.replica.ReplicaException;
import io.fairlead.server.replica.StoreOps;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a {@link DataTree} in sync with this member's store, and submits writes to the tree.
 *
 * <p><b>Threads:</b> the adapter's event loop. Methods that return a stage may be called from any thread; the stage
 * completes on the event loop unless it fails.
 */
final class TreeCache {
    private static final Logger LOG = LoggerFactory.getLogger(TreeCache.class);
    private static final int PAGE_BYTES = 4 << 20;
    private static final int MAX_PENDING_BATCHES = 64;
    private static final long CATCH_UP_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final Replica replica;
    private final Executor loop;
    private final DataTree.Observer observer;
    private final Runnable onGap;
    private final WatchStream stream;
    private final NavigableMap<Long, Waiter> waiters = new TreeMap<>();
    private DataTree tree = new DataTree();
    private long zxid;
    private long restoredZxid;
    private boolean needsLoad = true;

    private record LoadedTree(DataTree tree, long revision, long restoredRevision) {}

    private record Waiter(long deadlineNanos, CompletableFuture<Long> reached) {}

    /** {@code onGap} runs when the tree has changed without {@code observer} being notified. */
    TreeCache(Replica replica, Executor loop, DataTree.Observer observer, Runnable onGap) {
        this.replica = replica;
        this.loop = loop;
        this.observer = observer;
        this.onGap = onGap;
        stream = replica.watch(Caller.SERVER, new StoreListener());
    }

    DataTree tree() {
        return tree;
    }

    /** Returns the store revision that the tree reflects. */
    long zxid() {
        return zxid;
    }

    /** The revision at which the store continued after its last restore; 0 if there was none. */
    long restoredZxid() {
        return restoredZxid;
    }

    /** Retries a failed load, and fails the requests that have waited too long for the tree. */
    void tick() {
        if (needsLoad) {
            needsLoad = false;
            var unused = replica.read(Caller.SERVER, Need.NOTHING, Freshness.LOCAL, Length.LONG, TreeCache::load)
                    .whenCompleteAsync(this::onLoaded, loop);
        }
        long now = replica.nanoTime();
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

    private static LoadedTree load(KvStore store) {
        DataTree tree = new DataTree();
        RangeRequest.Builder rest = StoreOps.prefix(TreePaths.ROOT).setRevision(store.currentRevision());
        RangeResponse page;
        do {
            page = RefusedException.throwIfError(store.page(rest.build(), PAGE_BYTES))
                    .toMessage(ResponseHeader.getDefaultInstance(), RangeResponse.parser());
            for (KeyValue entry : page.getKvsList()) {
                tree.apply(entry, false, DataTree.Observer.NONE);
                rest.setKey(entry.getKey().concat(ByteString.copyFrom(new byte[1])));
            }
        } while (page.getMore());
        return new LoadedTree(tree, rest.getRevision(), store.restoredRevision());
    }

    private void onLoaded(@Nullable LoadedTree loaded, @Nullable Throwable failure) {
        if (loaded == null) {
            LOG.warn("cannot load the ZooKeeper tree yet; will retry: cause={}", String.valueOf(failure));
            needsLoad = true;
            return;
        }
        if (zxid != 0) {
            onGap.run();
        }
        tree = loaded.tree;
        restoredZxid = loaded.restoredRevision;
        stream.create(WatchSpec.of(StoreOps.range(TreePaths.ROOT), loaded.revision + 1));
        advanceTo(loaded.revision);
    }

    private void advanceTo(long revision) {
        zxid = Math.max(zxid, revision);
        while (!waiters.isEmpty() && waiters.firstKey() <= zxid) {
            requireNonNull(waiters.pollFirstEntry()).getValue().reached.complete(zxid);
        }
    }

    /** If {@code changesTree} is true, the revision arrives as a watch event and needs no progress request. */
    private CompletionStage<Long> awaitRevision(long revision, boolean changesTree) {
        if (revision <= zxid) {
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
        return replica.read(caller, need, Freshness.LINEARIZABLE, Length.SHORT, KvStore::currentRevision)
                .thenCompose(this::awaitRevision);
    }

    /** Submits writes. Completes when the tree reflects them, or the state that made them fail. */
    CompletionStage<List<TreeWriteResult>> write(Caller caller, TreeRequest.Builder request) {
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
                .setTerm(replica.featureLevel() >= FeatureLevel.ATOMIC_WRITES ? term : 0);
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
        private final AtomicInteger pendingBatches = new AtomicInteger();

        @Override
        public boolean isReady() {
            return pendingBatches.get() < MAX_PENDING_BATCHES;
        }

        @Override
        public void changed(long watchId, WatchEvents events) {
            pendingBatches.incrementAndGet();
            loop.execute(() -> {
                if (pendingBatches.getAndDecrement() == MAX_PENDING_BATCHES) {
                    stream.resume();
                }
                for (Event event : events.events()) {
                    tree.apply(event.getKv(), event.getType() == Event.EventType.DELETE, observer);
                }
                if (!events.isCut()) {
                    advanceTo(events.revision());
                }
            });
        }

        @Override
        public void progress(long watchId, long revision) {
            loop.execute(() -> advanceTo(revision));
        }

        @Override
        public void compacted(long watchId, long compactedRevision) {
            loop.execute(() -> needsLoad = true);
        }
    }
}
