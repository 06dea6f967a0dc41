package io.fairlead.server.service.registry;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.fairlead.kv.proto.AtomicWriteRequest;
import io.fairlead.kv.proto.KeyValue;
import io.fairlead.server.limits.MalformedRecords;
import io.fairlead.server.replica.JobRun;
import io.fairlead.server.replica.LeaderJobs;
import io.fairlead.server.replica.Replica.Freshness;
import io.fairlead.server.replica.StoreOps;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/**
 * Deletes the retained overrides of instances that have not returned. They cannot stay for ever: addresses and ids are reused. The
 * leader counts the time from when it first finds an instance missing, so a failover only prolongs it.
 *
 * <p><b>Threads:</b> the worker of the leader jobs. Clocks are restarted on the watch thread, so that no events are
 * queued.
 */
final class OverrideRetention {
    private static final int PAGE_KEYS = 1_000;

    /** The time of further instances starts when the overrides of these have been deleted. */
    private static final int MAX_MISSING = 20_000;

    private static final int SWEEPS_PER_RETENTION = 10;

    private final RegistryCache cache;
    private final long retentionNanos;
    private final LongSupplier nanoTime;

    /** Since when each instance is missing, by the fingerprint of the path in its key. */
    private volatile Map<Long, Long> missingSince = new ConcurrentHashMap<>();

    private volatile Map<Long, Long> nextMissingSince = new ConcurrentHashMap<>();
    private volatile boolean hasMissing;

    OverrideRetention(RegistryCache cache, Duration retention, LongSupplier nanoTime) {
        this.cache = cache;
        this.retentionNanos = retention.toNanos();
        this.nanoTime = nanoTime;
    }

    void start(LeaderJobs jobs) {
        cache.addListener(events -> {
            if (hasMissing) {
                events.forEach(this::restartClock);
            }
        });
        jobs.every(Duration.ofNanos(retentionNanos / SWEEPS_PER_RETENTION), "override-retention", this::sweep);
    }

    /** An instance can come and go between two sweeps. */
    private void restartClock(RegistryEvent event) {
        long path = Fingerprints.of(event.instance().instance().key().path());
        nextMissingSince.remove(path);
        missingSince.remove(path);
    }

    private CompletionStage<?> sweep(JobRun run) {
        if (run.isFirstInTerm()) {
            missingSince.clear();
        }
        return run.scan(
                        StoreOps.prefix(StoredInstance.OVERRIDES_PREFIX)
                                .setKeysOnly(true)
                                .setLimit(PAGE_KEYS),
                        Freshness.LOCAL,
                        page -> deleteExpired(run, page))
                .whenCompleteAsync(
                        (done, failure) -> {
                            missingSince = nextMissingSince;
                            nextMissingSince = new ConcurrentHashMap<>();
                            hasMissing = !missingSince.isEmpty();
                        },
                        run.worker());
    }

    private CompletionStage<?> deleteExpired(JobRun run, List<KeyValue> page) {
        RegistrySnapshot snapshot = cache.snapshot();
        long now = nanoTime.getAsLong();
        AtomicWriteRequest.Builder write = AtomicWriteRequest.newBuilder();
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
        return write.hasTxn() ? run.write(write) : completedFuture(true);
    }
}
