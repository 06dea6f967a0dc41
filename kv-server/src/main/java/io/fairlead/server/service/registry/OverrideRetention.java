package io.fairlead.server.service.registry;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.protobuf.ByteString;
import io.fairlead.kv.proto.AtomicWriteRequest;
import io.fairlead.kv.proto.KeyValue;
import io.fairlead.kv.proto.RangeRequest;
import io.fairlead.kv.proto.RangeResponse;
import io.fairlead.kv.proto.ResponseHeader;
import io.fairlead.raft.spi.Worker;
import io.fairlead.server.limits.MalformedRecords;
import io.fairlead.server.replica.AtomicWrites;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.RefusedException;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.replica.ServerReads;
import io.fairlead.server.replica.StoreOps;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes the retained overrides of instances that have not returned. They cannot stay for ever: addresses and ids are reused. The
 * leader counts the time from when it first finds an instance missing, so a failover only prolongs it.
 *
 * <p><b>Threads:</b> its worker. Clocks are restarted on the watch thread, so that no events are queued.
 */
final class OverrideRetention {
    private static final Logger LOG = LoggerFactory.getLogger(OverrideRetention.class);
    private static final int PAGE_KEYS = 1_000;
    private static final int PAGE_BYTES = 64 << 10;

    /** The time of further instances starts when the overrides of these have been deleted. */
    private static final int MAX_MISSING = 20_000;

    private static final int SWEEPS_PER_RETENTION = 10;

    private final Replica replica;
    private final RegistryCache cache;
    private final Worker worker;
    private final long retentionNanos;
    private final LongSupplier nanoTime;

    /** Since when each instance is missing, by the fingerprint of the path in its key. */
    private volatile Map<Long, Long> missingSince = new ConcurrentHashMap<>();

    private volatile Map<Long, Long> nextMissingSince = new ConcurrentHashMap<>();
    private volatile boolean hasMissing;

    OverrideRetention(Replica replica, RegistryCache cache, Worker worker, Duration retention, LongSupplier nanoTime) {
        this.replica = replica;
        this.cache = cache;
        this.worker = worker;
        this.retentionNanos = retention.toNanos();
        this.nanoTime = nanoTime;
    }

    void start() {
        cache.addListener(events -> {
            if (hasMissing) {
                events.forEach(this::restartClock);
            }
        });
        schedule();
    }

    /** An instance can come and go between two sweeps. */
    private void restartClock(RegistryEvent event) {
        long path = Fingerprints.of(event.instance().instance().key().path());
        nextMissingSince.remove(path);
        missingSince.remove(path);
    }

    private void schedule() {
        worker.schedule(retentionNanos / SWEEPS_PER_RETENTION, () -> {
            long term = replica.leaderTerm();
            CompletionStage<Boolean> sweep =
                    term == 0 ? completedFuture(true) : sweep(term, StoreOps.prefix(StoredInstance.OVERRIDES_PREFIX));
            var unused = sweep.whenCompleteAsync(
                    (done, failure) -> {
                        if (failure != null) {
                            LOG.debug("cannot delete expired overrides", failure);
                        }
                        missingSince = nextMissingSince;
                        nextMissingSince = new ConcurrentHashMap<>();
                        hasMissing = !missingSince.isEmpty();
                        schedule();
                    },
                    worker::execute);
        });
    }

    private CompletionStage<Boolean> sweep(long term, RangeRequest.Builder range) {
        range.setKeysOnly(true).setLimit(PAGE_KEYS);
        return ServerReads.localLong(
                        replica,
                        store -> RefusedException.throwIfError(store.page(range.build(), PAGE_BYTES))
                                .toMessage(ResponseHeader.getDefaultInstance(), RangeResponse.parser()))
                .thenComposeAsync(
                        page -> deleteExpired(term, page.getKvsList())
                                .thenCompose(any -> !page.getMore()
                                        ? completedFuture(true)
                                        : sweep(
                                                term,
                                                range.setKey(page.getKvs(page.getKvsCount() - 1)
                                                        .getKey()
                                                        .concat(ByteString.copyFrom(new byte[1]))))),
                        worker::execute);
    }

    private CompletionStage<Boolean> deleteExpired(long term, List<KeyValue> page) {
        RegistrySnapshot snapshot = cache.snapshot();
        long now = nanoTime.getAsLong();
        AtomicWriteRequest.Builder write = AtomicWriteRequest.newBuilder().setTerm(term);
        for (KeyValue retained : page) {
            InstanceKey key = MalformedRecords.parseOrSkip(
                    "set of overrides",
                    retained,
                    any -> InstanceKey.parse(StoredInstance.OVERRIDES_PREFIX, retained.getKey()));
            if (key == null || snapshot == null || snapshot.find(key) != null) {
                continue;
            }
            String path = key.path();
            String name = StoredInstance.OVERRIDES_PREFIX + path;
            long since = missingSince.getOrDefault(Fingerprints.of(path), now);
            if (nextMissingSince.size() < MAX_MISSING) {
                nextMissingSince.put(Fingerprints.of(path), since);
            }
            hasMissing = true;
            if (now - since >= retentionNanos) {
                write.getTxnBuilder()
                        .addSuccessBuilder()
                        .getRequestTxnBuilder()
                        .addCompare(StoreOps.unchanged(name, retained.getModRevision()))
                        .addCompare(StoreOps.unchanged(InstanceKey.KEY_PREFIX + path, 0))
                        .addSuccess(StoreOps.delete(name));
            }
        }
        return write.hasTxn()
                ? AtomicWrites.execute(replica, Caller.SERVER, write.build()).thenApply(any -> true)
                : completedFuture(true);
    }
}
