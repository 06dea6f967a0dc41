package io.fairlead.server.service.configcenter;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.protobuf.ByteString;
import io.fairlead.kv.KeyRange;
import io.fairlead.kv.KvStore;
import io.fairlead.kv.auth.Need;
import io.fairlead.kv.proto.AlarmType;
import io.fairlead.kv.proto.AtomicWriteRequest;
import io.fairlead.kv.proto.KeyValue;
import io.fairlead.kv.proto.TxnRequest;
import io.fairlead.server.replica.AtomicWrites;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.PagedScan;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.replica.ServerReads;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the version histories of documents within a quarter of the quota. They are ordinary keys, which no compaction removes. The
 * documents with the largest histories lose their oldest versions; the newest version always stays, because the next number depends on
 * it. A protected namespace also keeps its {@link RollbackVersions}.
 *
 * <p><b>Threads:</b> any; one pass runs at a time.
 */
final class HistoryTrimmer {
    private static final Logger LOG = LoggerFactory.getLogger(HistoryTrimmer.class);

    /** The histories are measured after this share of their limit was published here, which bounds the cost per published byte. */
    private static final int PASSES_PER_LIMIT = 8;

    /** The approximate size of a version, excluding its content. */
    private static final int RECORD_BYTES = 256;

    /** The versions of one history that a pass deletes at most, which keeps its transaction small. */
    private static final int MAX_DELETED = 128;

    /** Bounds the memory of a pass. Further histories are not trimmed in it. */
    static final int MAX_MEASURED_KEY_BYTES = 8 << 20;

    private final Replica replica;
    private final long limitBytes;
    private final AtomicLong publishedBytes;
    private final AtomicBoolean isRunning = new AtomicBoolean();

    /** A stored version. It has an action and a time only if its value was decoded. */
    record Entry(ByteString key, long bytes, DocumentVersion.@Nullable Action action, long time) {
        Entry(ByteString key, long bytes) {
            this(key, bytes, null, 0);
        }

        static Entry of(KeyValue stored, boolean decodes) {
            long bytes = (long) stored.getKey().size() + stored.getValue().size();
            DocumentVersion version = decodes ? DocumentCodec.decodeVersion(stored.getValue()) : null;
            return version == null
                    ? new Entry(stored.getKey(), bytes)
                    : new Entry(stored.getKey(), bytes, version.action(), version.time());
        }
    }

    /** Does nothing unless {@code isEnabled} and there is a quota. */
    HistoryTrimmer(Replica replica, boolean isEnabled) {
        this.replica = replica;
        limitBytes = isEnabled ? replica.quotaBytes() / 4 : 0;
        publishedBytes = new AtomicLong(limitBytes); // Nothing is known of what was published before the start.
    }

    /** Called when a version is about to be added. */
    void beforeAdd(DocumentVersion version) {
        if (limitBytes <= 0) {
            return;
        }
        boolean isDue =
                publishedBytes.addAndGet(version.content().length() + RECORD_BYTES) >= limitBytes / PASSES_PER_LIMIT;
        if ((isDue || replica.alarms().contains(AlarmType.NOSPACE)) && isRunning.compareAndSet(false, true)) {
            publishedBytes.set(0);
            var unused = measure().thenCompose(this::trim).whenComplete((done, failure) -> {
                isRunning.set(false);
                if (failure != null) {
                    LOG.debug("cannot trim document histories", failure);
                }
            });
        }
    }

    /** The bytes of each history that can be trimmed, and of all others, which have a single version. */
    private static final class Sizes {
        final Map<ByteString, Long> trimmable = new HashMap<>();
        long otherBytes;
        private long keyBytes;
        private ByteString history = ByteString.EMPTY;
        private long historyBytes;

        /** The versions of a history arrive one after another. */
        void add(Entry version) {
            ByteString prefix = ConfigKeys.parseHistoryPrefix(version.key).orElseThrow();
            if (!prefix.equals(history)) {
                history = prefix;
                historyBytes = 0;
            }
            if (trimmable.containsKey(prefix)) {
                trimmable.merge(prefix, version.bytes, Long::sum);
            } else if (historyBytes > 0 && keyBytes < MAX_MEASURED_KEY_BYTES) {
                keyBytes += prefix.size() + 128;
                otherBytes -= historyBytes;
                trimmable.put(prefix, historyBytes + version.bytes);
            } else {
                otherBytes += version.bytes;
            }
            historyBytes += version.bytes;
        }
    }

    /** Measures nothing if the histories cannot exceed the limit. */
    private CompletionStage<Sizes> measure() {
        Sizes sizes = new Sizes();
        return ServerReads.localLong(replica, KvStore::dbSizeInUseBytes)
                .thenCompose(bytes -> bytes > limitBytes
                        ? versions(ConfigKeys.ROOT, false).forEach(sizes::add).thenApply(revision -> sizes)
                        : completedFuture(sizes));
    }

    PagedScan<Entry> versions(ByteString prefix, boolean decodes) {
        return new PagedScan<>(
                replica,
                Caller.SERVER,
                KeyRange.ofPrefix(prefix.toByteArray()),
                Need::reading,
                0,
                entry -> ConfigKeys.parseHistoryPrefix(entry.getKey()).map(history -> Entry.of(entry, decodes)));
    }

    private CompletionStage<?> trim(Sizes sizes) {
        long share = largestShare(sizes.trimmable.values(), Math.max(limitBytes / 2, limitBytes - sizes.otherBytes));
        CompletionStage<?> done = completedFuture(true);
        for (Map.Entry<ByteString, Long> history : sizes.trimmable.entrySet()) {
            if (history.getValue() > share) {
                done = done.thenCompose(previous -> trim(history.getKey(), share)
                        .handle((trimmed, failure) -> {
                            if (failure != null) { // The other histories can still be trimmed.
                                LOG.debug("cannot trim a document history", failure);
                            }
                            return true;
                        }));
            }
        }
        return done;
    }

    /** The largest size to which every history can be cut so that all fit into {@code limit}; unlimited if they fit now. */
    static long largestShare(Collection<Long> sizes, long limit) {
        long left = limit;
        int count = sizes.size();
        for (long size : sizes.stream().sorted().toList()) {
            if (size > left / count) {
                return left / count;
            }
            left -= size;
            count--;
        }
        return Long.MAX_VALUE;
    }

    private CompletionStage<?> trim(ByteString history, long share) {
        String namespace = ConfigKeys.parseNamespacePrefix(history)
                .flatMap(ConfigKeys::parseNamespace)
                .orElse("");
        return ServerReads.localLong(replica, store -> RollbackVersions.areAlwaysKept(store, namespace))
                .thenCompose(keepsRollback -> trim(history, share, keepsRollback));
    }

    CompletionStage<?> trim(ByteString history, long share, boolean keepsRollback) {
        return versions(history, keepsRollback)
                .collect(version -> 64L + version.key.size())
                .thenApply(page -> deleteExcessTxn(
                        keepsRollback
                                ? RollbackVersions.without(page.items(), System.currentTimeMillis())
                                : new ArrayList<>(page.items()),
                        share))
                .thenCompose(txn -> {
                    if (txn.getSuccessCount() == 0) {
                        return completedFuture(true);
                    }
                    LOG.info(
                            "deleting old document versions to stay below the quota: history={} versions={}",
                            history.toStringUtf8(),
                            txn.getSuccessCount());
                    return AtomicWrites.executeReviewed(
                                    replica,
                                    Caller.SERVER,
                                    AtomicWriteRequest.newBuilder().setTxn(txn).build())
                            .thenApply(response -> true);
                });
    }

    static TxnRequest.Builder deleteExcessTxn(List<Entry> versions, long share) {
        versions.sort(Comparator.comparingLong(version -> -ConfigKeys.parseVersionNumber(version.key)));
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        long bytes = 0;
        for (int i = 0; i < versions.size() && txn.getSuccessCount() < MAX_DELETED; i++) {
            bytes += versions.get(i).bytes;
            if (i > 0 && bytes > share) {
                txn.addSuccessBuilder().getRequestDeleteRangeBuilder().setKey(versions.get(i).key);
            }
        }
        return txn;
    }
}
