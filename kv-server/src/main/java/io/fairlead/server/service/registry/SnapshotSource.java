package io.fairlead.server.service.registry;

import io.fairlead.kv.KeyRange;
import io.fairlead.kv.KvStore;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.replica.Replica.Freshness;
import io.fairlead.server.replica.Replica.Length;
import io.fairlead.server.replica.ServerReads;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Provides the snapshots that requests work with. They come from the {@link RegistryCache}. While that is being loaded,
 * which takes long for a large registry, a request for a single service gets its instances from the store.
 *
 * <p><b>Threads:</b> any; nothing blocks.
 */
final class SnapshotSource {
    private final Replica replica;
    private final RegistryCache cache;
    /** What clients may have seen without the cache. They must not get an older state from it afterwards. */
    private final AtomicLong minRevision = new AtomicLong();

    private volatile boolean hasServedCache;

    SnapshotSource(Replica replica, RegistryCache cache) {
        this.replica = replica;
        this.cache = cache;
    }

    /** All instances. Fails while the cache has none, or while this member may be missing data. */
    CompletionStage<RegistrySnapshot> all() {
        if (cache.snapshot() == null || !replica.hasCaughtUp()) {
            return CompletableFuture.failedFuture(cache.unavailable());
        }
        if (!hasServedCache) {
            // The cache lags the store, and may still lack part of the log that was replayed at startup.
            require(replica.revision());
            hasServedCache = true;
        }
        return cache.awaitRevision(minRevision.get());
    }

    /** Whether the instances of a range have to be read with {@link #fromStore}. */
    boolean needsStore(KeyRange range) {
        return cache.isLoading() && replica.hasCaughtUp() && InstanceKey.isWithinService(range);
    }

    /** Only the instances of a range, as the store has them now. */
    CompletionStage<RegistrySnapshot> fromStore(KeyRange range) {
        Length length = range.isSingle() ? Length.SHORT : Length.LONG;
        return ServerReads.read(replica, Freshness.LOCAL, length, store -> {
            long revision = store.currentRevision();
            require(revision);
            return load(store, List.of(range), revision, RegistrySnapshot.EMPTY);
        });
    }

    /** The readable instances of a range at a revision, or at the current one for 0. This is a long read. */
    RegistrySnapshot at(Caller caller, KvStore store, KeyRange range, long revision) {
        cache.noteRead(caller);
        RegistrySnapshot current = cache.snapshot();
        if (current == null) {
            throw cache.unavailable();
        }
        long at = revision == 0 ? store.currentRevision() : revision;
        return load(store, replica.rights(caller).readable(range), at, current);
    }

    private RegistrySnapshot load(KvStore store, List<KeyRange> ranges, long revision, RegistrySnapshot known) {
        InstanceLoader.LoadResult loaded = InstanceLoader.load(store, ranges, revision, revision, known, bytes -> {
            replica.memory().checkResponseSize(bytes);
            return true;
        });
        return Objects.requireNonNull(loaded.snapshot());
    }

    /** Completes when all later snapshots have a write that was applied at a revision. Never fails. */
    CompletionStage<Void> awaitVisible(long revision) {
        if (cache.isLoading()) {
            require(revision);
            return CompletableFuture.completedFuture(null);
        }
        return cache.awaitRevision(revision).handle((snapshot, timeout) -> null);
    }

    private void require(long revision) {
        minRevision.accumulateAndGet(revision, Math::max);
    }
}
