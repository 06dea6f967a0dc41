package io.fairlead.server.replica;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.protobuf.MessageLite;
import io.fairlead.kv.KvStore;
import io.fairlead.kv.limit.DocumentShares;
import io.fairlead.kv.limit.Limit;
import io.fairlead.kv.limit.Limit.Kind;
import io.fairlead.kv.limit.NamespaceGrowth;
import io.fairlead.kv.limit.NamespaceUsage;
import io.fairlead.server.replica.Replica.Freshness;
import io.fairlead.server.replica.Replica.Length;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * Makes space for a write in its namespaces, or refuses it. The state machine checks again at commit.
 *
 * <p><b>Threads:</b> any; nothing blocks.
 */
final class NamespaceAdmission {
    private final Replica replica;
    private final KvStore store;
    final DocumentShares shares;
    private final Map<String, Long> configBytesInFlight = new ConcurrentHashMap<>();
    volatile @Nullable OldVersions oldVersions;

    NamespaceAdmission(Replica replica, KvStore store, long storeQuotaBytes) {
        this.replica = replica;
        this.store = store;
        shares = new DocumentShares(storeQuotaBytes < 0 ? Long.MAX_VALUE : storeQuotaBytes);
    }

    /** Returns null if a write that adds at most {@code bound} fits now, and otherwise a stage that may refuse it. */
    @Nullable CompletionStage<?> admit(WriteAdmission.Write write, Map<String, NamespaceUsage> bound) {
        Map<String, Long> inFlightOfFull = new HashMap<>();
        bound.forEach((namespace, added) -> {
            long inFlight = countInFlight(namespace, added.configBytes(), write);
            if (missingBytes(namespace, added, inFlight) > 0) {
                inFlightOfFull.put(namespace, inFlight);
            }
        });
        if (inFlightOfFull.isEmpty()) {
            return null;
        }
        // Linearizable, because the client may just have freed space or raised the quota through another member.
        return ServerReads.read(replica, Freshness.LINEARIZABLE, Length.LONG, any -> growth(write.request))
                .thenCompose(growth -> forEach(
                        growth,
                        (namespace, added) -> makeSpace(namespace, added, inFlightOfFull.getOrDefault(namespace, 0L))));
    }

    /** Counts bytes until a write is done, and returns those of the earlier writes. */
    private long countInFlight(String namespace, long bytes, CompletionStage<?> write) {
        if (bytes == 0) {
            return 0;
        }
        long earlier = configBytesInFlight.merge(namespace, bytes, Long::sum) - bytes;
        var unused = write.whenComplete((result, failure) ->
                configBytesInFlight.computeIfPresent(namespace, (any, sum) -> sum == bytes ? null : sum - bytes));
        return earlier;
    }

    /** Returns what a write adds to each namespace. Needs a thread that allows long reads. */
    Map<String, NamespaceUsage> growth(MessageLite write) {
        return NamespaceGrowth.of(write, txn -> WritePlan.holds(store, txn), store::storedSize);
    }

    /** Fails unless planned writes fit, if need be in the place of old versions. Deletes nothing. */
    CompletionStage<?> verify(Map<String, NamespaceUsage> growth) {
        return forEach(growth, (namespace, added) -> {
            checkCounts(namespace, added);
            long missing = missingBytes(namespace, added, 0);
            OldVersions old = oldVersions;
            return (missing <= 0 || old == null ? completedFuture(0L) : old.bytes(namespace)).thenAccept(freeable -> {
                if (missing > freeable) {
                    refuseBytes(namespace, added);
                }
            });
        });
    }

    private static CompletionStage<?> forEach(
            Map<String, NamespaceUsage> growth, BiFunction<String, NamespaceUsage, CompletionStage<?>> step) {
        CompletionStage<?> done = completedFuture(true);
        for (var added : growth.entrySet()) {
            done = done.thenCompose(any -> step.apply(added.getKey(), added.getValue()));
        }
        return done;
    }

    private CompletionStage<?> makeSpace(String namespace, NamespaceUsage added, long earlierBytes) {
        checkCounts(namespace, added);
        long configBytes = store.namespaceUsage(namespace).configBytes();
        long missing = missingBytes(namespace, added, stillInFlight(namespace, added, earlierBytes));
        OldVersions old = oldVersions;
        CompletionStage<?> freed =
                missing <= 0 || old == null ? completedFuture(true) : old.delete(namespace, configBytes - missing);
        return freed.thenRun(() -> {
            if (missingBytes(namespace, added, stillInFlight(namespace, added, earlierBytes)) > 0) {
                refuseBytes(namespace, added);
            }
        });
    }

    /** Earlier writes that have been applied meanwhile are part of the usage. */
    private long stillInFlight(String namespace, NamespaceUsage added, long earlierBytes) {
        return Math.max(
                0, Math.min(earlierBytes, configBytesInFlight.getOrDefault(namespace, 0L) - added.configBytes()));
    }

    private void checkCounts(String namespace, NamespaceUsage added) {
        Limit quota = store.limits().quotas().get(namespace);
        if (quota != null) {
            NamespaceUsage used = store.namespaceUsage(namespace);
            used.refusal(quota, Kind.INSTANCES, added)
                    .or(() -> used.refusal(quota, Kind.DOCUMENTS, added))
                    .ifPresent(RefusedException::throwIfError);
        }
    }

    private long missingBytes(String namespace, NamespaceUsage added, long inFlight) {
        Limit quota = store.limits().quotaOfBytes(namespace);
        long bytes = quota == null ? added.configBytes() : added.of(Kind.BYTES);
        if (bytes <= 0) {
            return 0;
        }
        NamespaceUsage used = store.namespaceUsage(namespace);
        return bytes
                + inFlight
                + (quota == null
                        ? used.configBytes() - shares.ofNamespace()
                        : used.of(Kind.BYTES) - quota.max(Kind.BYTES));
    }

    /** Leaves it to the state machine if a quota is exceeded only together with writes in flight. */
    private void refuseBytes(String namespace, NamespaceUsage added) {
        Limit quota = store.limits().quotaOfBytes(namespace);
        if (quota == null) {
            RefusedException.throwIfError(shares.namespaceExceeded(namespace));
        } else {
            store.namespaceUsage(namespace).refusal(quota, Kind.BYTES, added).ifPresent(RefusedException::throwIfError);
        }
    }
}
