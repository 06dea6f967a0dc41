package io.fairlead.server.replica;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.protobuf.MessageLite;
import io.fairlead.kv.Feature;
import io.fairlead.kv.KvCommand;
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
    volatile ReclaimableSpace finishedRequests = ReclaimableSpace.NONE;
    volatile ReclaimableSpace oldVersions = ReclaimableSpace.NONE;
    volatile ReclaimableSpace oldVersionsForReviews = ReclaimableSpace.NONE;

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
        ReclaimableSpace versions = write.kind == KvCommand.Kind.REVIEWED_WRITE ? oldVersionsForReviews : oldVersions;
        // Linearizable, because the client may just have freed space or raised the quota through another member.
        return ServerReads.read(replica, Freshness.LINEARIZABLE, Length.LONG, any -> growth(write.request))
                .thenCompose(growth -> forEach(
                        growth,
                        (namespace, added) ->
                                makeSpace(namespace, added, inFlightOfFull.getOrDefault(namespace, 0L), versions)));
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
            if (missing <= 0) {
                return completedFuture(true);
            }
            return finishedRequests
                    .bytes(namespace)
                    .thenCombine(oldVersions.bytes(namespace), Long::sum)
                    .thenAccept(freeable -> {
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

    private CompletionStage<?> makeSpace(
            String namespace, NamespaceUsage added, long earlierBytes, ReclaimableSpace versions) {
        checkCounts(namespace, added);
        long configBytes = store.namespaceUsage(namespace).configBytes();
        long missing = missingBytes(namespace, added, stillInFlight(namespace, added, earlierBytes));
        CompletionStage<?> freed =
                missing <= 0 ? completedFuture(true) : free(namespace, missing, configBytes - missing, versions);
        return freed.thenRun(() -> {
            if (missingBytes(namespace, added, stillInFlight(namespace, added, earlierBytes)) > 0) {
                refuseBytes(namespace, added);
            }
        });
    }

    /** Deletes finished requests before old versions, and nothing for a write that would still not fit. */
    private CompletionStage<?> free(String namespace, long missing, long maxBytes, ReclaimableSpace versions) {
        return finishedRequests.bytes(namespace).thenCompose(texts -> {
            // Without texts, a measurement is not needed: versions are deleted only if that frees enough.
            CompletionStage<Boolean> mayFit = texts == 0 || texts >= missing
                    ? completedFuture(true)
                    : versions.bytes(namespace).thenApply(old -> texts + old >= missing);
            return mayFit.thenCompose(fits -> fits
                    ? finishedRequests
                            .delete(namespace, maxBytes)
                            .thenCompose(any -> versions.delete(namespace, maxBytes))
                            .thenApply(any -> true)
                    : completedFuture(false));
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
        return bytes <= 0 ? 0 : inFlight + excessBytes(namespace, added);
    }

    /** Returns the bytes above the quota, or above the default share, after an addition; negative if space is left. */
    long excessBytes(String namespace, NamespaceUsage added) {
        Limit quota = store.limits().quotaOfBytes(namespace);
        NamespaceUsage after = store.namespaceUsage(namespace).plus(added);
        if (quota != null) {
            return after.of(Kind.BYTES) - quota.max(Kind.BYTES);
        }
        return after.configBytes()
                - (replica.supports(Feature.LARGE_NAMESPACES) ? Long.MAX_VALUE : shares.ofNamespace());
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
