package io.fairlead.server.service.configcenter;

import com.google.protobuf.ByteString;
import io.fairlead.kv.KeyRange;
import io.fairlead.kv.KvResult;
import io.fairlead.kv.KvStore;
import io.fairlead.kv.auth.Need;
import io.fairlead.kv.auth.Rights;
import io.fairlead.kv.proto.KeyValue;
import io.fairlead.kv.proto.RangeRequest;
import io.fairlead.server.limits.BudgetedCache;
import io.fairlead.server.limits.MemoryBudget;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.PagedScan;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.replica.Replica.Freshness;
import io.fairlead.server.replica.Replica.Length;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Lists the published and the deleted documents, without content. The console polls this list, so it is cached, and only
 * the documents that have changed are read again.
 *
 * <p><b>Threads:</b> any.
 */
public final class DocumentCatalog {
    /** With more changes in the store than this, reading all documents again is likely to be faster. */
    private static final int MAX_CHANGES = 50_000;

    private final Replica replica;
    private final BudgetedCache<Optional<String>, Listing> cache;

    /** A document with its current version or, if it is deleted, the last entry of its history. */
    public record Entry(
            DocumentId id,
            DocumentVersion version,
            @Nullable DocumentVersion gray,
            boolean isDeleted) {
        long heapBytes() {
            return id.heapBytes() + version.heapBytes() + (gray == null ? 0 : gray.heapBytes());
        }

        private KeyRange source() {
            return isDeleted
                    ? KeyRange.ofPrefix(ConfigKeys.historyPrefix(id).toByteArray())
                    : DocumentScope.of(id).range();
        }
    }

    private record Listing(long revision, Map<DocumentId, Entry> entries) {}

    /** Uses the store of {@code replica}. */
    public DocumentCatalog(Replica replica) {
        this.replica = replica;
        this.cache = new BudgetedCache<>(replica.memory());
    }

    /** Returns the documents of a namespace, or of all, that the caller may read, in no particular order. */
    public CompletionStage<List<Entry>> list(Caller caller, Optional<String> namespace) {
        KeyRange range = ChangeFeed.rangeOf(namespace);
        return replica.read(caller, Need.listing(range), Freshness.LINEARIZABLE, Length.LONG, store -> {
            Listing listing = update(store, range, cache.get(namespace));
            cache.put(
                    namespace,
                    listing,
                    2L * range.from().length
                            + listing.entries.values().stream()
                                    .mapToLong(Entry::heapBytes)
                                    .sum());
            Rights rights = replica.rights(caller);
            return listing.entries.values().stream()
                    .filter(entry -> rights.isRoot() || rights.mayRead(entry.source()))
                    .toList();
        });
    }

    private Listing update(KvStore store, KeyRange range, @Nullable Listing old) {
        long revision = store.currentRevision();
        Map<DocumentId, Entry> entries = new HashMap<>();
        try (MemoryBudget.Account account = replica.memory().open(MemoryBudget.Use.RESPONSES)) {
            Consumer<DocumentId> load = id -> entries.computeIfAbsent(id, any -> {
                Optional<Entry> entry = read(store, revision, id);
                entry.ifPresent(one -> account.reserve(one.heapBytes()));
                return entry.orElse(null);
            });
            Set<DocumentId> changed = new HashSet<>();
            if (old != null && findChanged(store, range, old.revision, changed) >= revision) {
                entries.putAll(old.entries);
                entries.keySet().removeAll(changed);
                changed.forEach(load);
            } else {
                forEachId(store, range, revision, load);
            }
        }
        return new Listing(revision, entries);
    }

    /** Returns the revision up to which {@code changed} is complete. */
    private static long findChanged(KvStore store, KeyRange range, long after, Set<DocumentId> changed) {
        KvResult result = store.changes(
                range,
                after + 1,
                false,
                MAX_CHANGES,
                event -> idOf(event.getKv().getKey()).ifPresent(changed::add));
        return result.isError() ? -1 : result.revision();
    }

    /** Reads one key of each history, however long it is. */
    private static void forEachId(KvStore store, KeyRange range, long revision, Consumer<DocumentId> visitor) {
        Optional<KeyValue> next = PagedScan.firstKey(store, range, revision);
        while (next.isPresent()) {
            ByteString key = next.get().getKey();
            idOf(key).ifPresent(visitor);
            ByteString after = ConfigKeys.parseHistoryPrefix(key)
                    .map(ConfigKeys::prefixEnd)
                    .orElseGet(() -> ConfigKeys.successor(key));
            next = PagedScan.firstKey(store, KeyRange.between(after.toByteArray(), range.to()), revision);
        }
    }

    private static Optional<DocumentId> idOf(ByteString key) {
        return ConfigKeys.parseDocumentId(key).or(() -> ConfigKeys.parseDocumentOfVersion(key));
    }

    private static Optional<Entry> read(KvStore store, long revision, DocumentId id) {
        List<KeyValue> stored = PagedScan.entries(
                store,
                RangeRequest.newBuilder().setKey(ConfigKeys.documentKey(id)).setRevision(revision));
        return stored.isEmpty()
                ? LastChange.newest(store, revision, id)
                        .findFirst()
                        .map(last -> new Entry(id, last.withoutContent(), null, true))
                : Optional.ofNullable(DocumentCodec.readDocument(stored.get(0)))
                        .map(Document::withoutContent)
                        .map(document -> new Entry(id, document.current(), document.gray(), false));
    }
}
