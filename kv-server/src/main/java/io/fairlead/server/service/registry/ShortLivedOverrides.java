package io.fairlead.server.service.registry;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.fairlead.kv.proto.AtomicWriteRequest;
import io.fairlead.kv.proto.KeyValue;
import io.fairlead.kv.proto.TxnRequest;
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
 * Ends the {@linkplain Overrides#shortLived short-lived overrides} of an instance that has been missing for a minute, as
 * Nacos does. Stop scripts mark an instance offline and count on that. An instance that returns earlier keeps them.
 *
 * <p>Every member notes when an instance leaves, so a failover does not prolong the minute. The leader reads the retained
 * overrides only when a time is up, or when it may have missed a departure.
 *
 * <p><b>Threads:</b> the worker of the leader jobs. Departures are noted on the watch thread.
 */
final class ShortLivedOverrides {
    static final Duration LIFETIME = Duration.ofMinutes(1);
    static final Duration CHECK_INTERVAL = Duration.ofSeconds(2);

    private static final int PAGE_KEYS = 1_000;

    /** The time of further instances starts when the overrides of these have ended. */
    private static final int MAX_MISSING = 20_000;

    private final RegistryCache cache;
    private final LongSupplier nanoTime;

    /** Since when each instance is missing, by the fingerprint of the path in its key. */
    private final Map<Long, Long> missingSince = new ConcurrentHashMap<>();

    private volatile boolean needsScan;

    ShortLivedOverrides(RegistryCache cache, LongSupplier nanoTime) {
        this.cache = cache;
        this.nanoTime = nanoTime;
    }

    void start(LeaderJobs jobs) {
        cache.addListener(events -> {
            if (events.isEmpty()) {
                forgetAll(); // After a reload, any instance may have come and gone.
            }
            events.forEach(this::note);
        });
        jobs.every(CHECK_INTERVAL, "nacos-overrides", this::check);
    }

    private void forgetAll() {
        missingSince.clear();
        needsScan = true;
    }

    private void note(RegistryEvent event) {
        Instance instance = event.instance().instance();
        if (event.kind() == RegistryEvent.Kind.LEFT
                && !instance.overridesOrNone().shortLived().isEmpty()) {
            if (missingSince.size() >= MAX_MISSING) {
                forgetAll(); // A follower has no other occasion to drop the times that are up.
            }
            missingSince.put(Fingerprints.of(instance.key().path()), nanoTime.getAsLong());
        } else if (event.kind() == RegistryEvent.Kind.REGISTERED && !missingSince.isEmpty()) {
            missingSince.remove(Fingerprints.of(instance.key().path()));
        }
    }

    private CompletionStage<?> check(JobRun run) {
        long now = nanoTime.getAsLong();
        if (run.isFirstInTerm() || missingSince.values().stream().anyMatch(since -> isUp(since, now))) {
            needsScan = true;
        }
        if (!needsScan || cache.snapshot() == null) {
            return completedFuture(true);
        }
        needsScan = false;
        return run.scan(
                        StoreOps.prefix(StoredInstance.OVERRIDES_PREFIX).setLimit(PAGE_KEYS),
                        Freshness.LOCAL,
                        page -> endExpired(run, page, now))
                .whenComplete((done, failure) -> {
                    boolean wasFull = missingSince.size() >= MAX_MISSING;
                    if (failure != null || (missingSince.values().removeIf(since -> isUp(since, now)) && wasFull)) {
                        needsScan = true;
                    }
                });
    }

    private static boolean isUp(long since, long now) {
        return now - since >= LIFETIME.toNanos();
    }

    private CompletionStage<?> endExpired(JobRun run, List<KeyValue> page, long now) {
        RegistrySnapshot snapshot = cache.snapshot();
        AtomicWriteRequest.Builder write = AtomicWriteRequest.newBuilder().setIgnoresQuota(true);
        for (KeyValue retained : page) {
            InstanceKey key = MalformedRecords.parseOrSkip(
                    "set of overrides",
                    retained,
                    any -> InstanceKey.parse(StoredInstance.OVERRIDES_PREFIX, retained.getKey()));
            if (key == null || snapshot == null || snapshot.find(key) != null) {
                continue;
            }
            Overrides overrides = InstanceJson.readOverrides(retained);
            if (!overrides.shortLived().isEmpty() && isUp(missingSince(key), now)) {
                write.getTxnBuilder()
                        .addSuccessBuilder()
                        .setRequestTxn(replacing(key, retained, overrides.withoutShortLived()));
            }
        }
        return write.hasTxn() ? run.write(write) : completedFuture(true);
    }

    /** Starts the time of an instance whose departure this member has not seen. */
    private long missingSince(InstanceKey key) {
        long path = Fingerprints.of(key.path());
        long now = nanoTime.getAsLong();
        return missingSince.size() < MAX_MISSING
                ? missingSince.computeIfAbsent(path, any -> now)
                : missingSince.getOrDefault(path, now);
    }

    private static TxnRequest.Builder replacing(InstanceKey key, KeyValue retained, Overrides rest) {
        String name = StoredInstance.OVERRIDES_PREFIX + key.path();
        return TxnRequest.newBuilder()
                .addCompare(StoreOps.unchanged(name, retained.getModRevision()))
                .addCompare(StoreOps.unchanged(InstanceKey.KEY_PREFIX + key.path(), 0))
                .addSuccess(rest.isEmpty() ? StoreOps.delete(name) : StoreOps.put(name, InstanceJson.write(rest), 0));
    }
}
