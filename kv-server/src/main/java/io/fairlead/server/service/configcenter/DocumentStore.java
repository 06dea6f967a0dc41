package io.fairlead.server.service.configcenter;

import com.google.protobuf.ByteString;
import io.fairlead.kv.Feature;
import io.fairlead.kv.KeyRange;
import io.fairlead.kv.KvResult;
import io.fairlead.kv.KvStore;
import io.fairlead.kv.RestoredRevisions;
import io.fairlead.kv.auth.Need;
import io.fairlead.kv.auth.Rights;
import io.fairlead.kv.limit.Limit;
import io.fairlead.kv.proto.AtomicWriteRequest;
import io.fairlead.kv.proto.KeyValue;
import io.fairlead.kv.proto.RangeRequest;
import io.fairlead.kv.proto.RequestOp;
import io.fairlead.kv.proto.ResponseHeader;
import io.fairlead.kv.proto.TxnRequest;
import io.fairlead.kv.proto.TxnResponse;
import io.fairlead.server.auth.AuthException;
import io.fairlead.server.limits.MemoryBudget;
import io.fairlead.server.replica.AtomicWrites;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.NamespaceQuotas;
import io.fairlead.server.replica.PagedScan;
import io.fairlead.server.replica.RefusedException;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.replica.Replica.Freshness;
import io.fairlead.server.replica.Replica.Length;
import io.fairlead.server.replica.ServerReads;
import io.fairlead.server.replica.StoreOps;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes documents in the store.
 *
 * <p><b>Threads:</b> thread-safe; stages complete on threads that allow long reads.
 */
final class DocumentStore {
    /** A higher version number was not assigned here, and continuing from it could overflow. */
    private static final long MAX_VERSION_NUMBER = Long.MAX_VALUE / 2;

    /** The namespaces that one read looks up before it lets other reads run. */
    private static final int NAMESPACES_PER_READ = 500;

    /** Old versions that one change deletes at most, which keeps its transaction small. */
    private static final int MAX_TRIMMED = 4;

    private final Replica replica;
    private final DocumentCache cache;
    private final HistoryTrimmer trimmer;

    DocumentStore(Replica replica, DocumentCache cache, boolean trimsAtQuota) {
        this.replica = replica;
        this.cache = cache;
        this.trimmer = new HistoryTrimmer(replica, trimsAtQuota);
        if (trimsAtQuota) {
            replica.admission()
                    .setOldVersions(
                            new NamespaceTrimmer(replica, trimmer, false),
                            new NamespaceTrimmer(replica, trimmer, true));
        }
    }

    /**
     * Reads several documents at one revision, in the order of {@code ids}.
     *
     * @param withContent false to drop the content, which then does not count toward the limit
     */
    CompletionStage<List<DocumentSnapshot>> read(Caller caller, List<DocumentId> ids, boolean withContent) {
        TxnRequest ranges = ranges(ids);
        return replica.read(
                caller,
                Need.of(ranges),
                Freshness.LINEARIZABLE,
                Length.LONG,
                store -> ids.size() == 1 && withContent
                        ? List.of(firstDocument(ids.get(0), response(store.txn(ranges))))
                        : read(store, store.currentRevision(), Rights.ALL, ids, withContent));
    }

    /** See {@link ConfigCenter#readPermitted}. */
    CompletionStage<List<DocumentSnapshot>> readPermitted(
            Caller caller, List<DocumentId> ids, List<DocumentId> anyOf, List<DocumentId> evenIfMissing) {
        Need need = new Need.OfRequest(
                ranges(ids), (rights, attached) -> anyOf.stream().anyMatch(id -> rights.mayRead(keyOf(id))));
        return replica.read(caller, need, Freshness.LINEARIZABLE, Length.LONG, store -> {
            Rights rights = replica.rights(caller);
            List<DocumentSnapshot> found = read(store, store.currentRevision(), rights, ids, true);
            if (evenIfMissing.stream().noneMatch(id -> rights.mayRead(keyOf(id)))
                    && found.stream().noneMatch(one -> one.isPublished() && anyOf.contains(one.id()))) {
                throw new AuthException(rights.denial());
            }
            return found;
        });
    }

    /** See {@link ConfigCenter#readAt}. */
    CompletionStage<List<DocumentSnapshot>> readAt(long revision, Rights rights, List<DocumentId> ids) {
        return ServerReads.localLong(replica, store -> read(store, revision, rights, ids, true));
    }

    private List<DocumentSnapshot> read(
            KvStore store, long at, Rights rights, List<DocumentId> ids, boolean withContent) {
        long revision = Math.max(1, at);
        List<DocumentSnapshot> snapshots = new ArrayList<>();
        long bytes = 0;
        for (DocumentId id : ids) {
            List<KeyValue> found = rights.isRoot() || rights.mayRead(keyOf(id))
                    ? PagedScan.entries(
                            store,
                            RangeRequest.newBuilder()
                                    .setKey(ConfigKeys.documentKey(id))
                                    .setRevision(revision))
                    : List.of();
            DocumentSnapshot snapshot = withContent
                    ? snapshot(id, found, revision)
                    : snapshot(id, found, revision).withoutContent();
            snapshots.add(snapshot);
            if (snapshot.isPublished()) {
                bytes += withContent
                        ? found.get(0).getValue().size()
                        : snapshot.requireDocument().heapBytes();
                ConfigLimits.READ.check(bytes);
            }
        }
        return snapshots;
    }

    private static TxnRequest ranges(List<DocumentId> ids) {
        TxnRequest.Builder ranges = TxnRequest.newBuilder();
        ids.forEach(id -> ranges.addSuccess(range(RangeRequest.newBuilder().setKey(ConfigKeys.documentKey(id)))));
        return ranges.build();
    }

    private static KeyRange keyOf(DocumentId id) {
        return DocumentScope.of(id).range();
    }

    /** Fails unless the caller may change the documents, so that no content is parsed for others. */
    CompletionStage<?> authorizeEdits(Caller caller, List<DocumentId> ids) {
        TxnRequest.Builder writes = TxnRequest.newBuilder();
        ids.forEach(id -> writes.addSuccessBuilder().getRequestPutBuilder().setKey(ConfigKeys.documentKey(id)));
        return ids.isEmpty()
                ? CompletableFuture.completedFuture(true)
                : replica.require(caller, Need.of(writes.build()));
    }

    /** Prepares a change. One that writes nothing, or fails, needs the same permissions as one that succeeds. */
    CompletionStage<ConfigChange> prepare(EditRequest edit, Function<EditContext, ConfigChange> changeFactory) {
        return authorizeEdits(edit.caller(), List.of(edit.id()))
                .thenCompose(allowed -> loadContext(edit))
                .thenApply(context -> {
                    ConfigChange change = changeFactory.apply(context);
                    if (!change.isUnchanged()) {
                        trimmer.beforeAdd(change.version());
                    }
                    return change;
                });
    }

    private CompletionStage<EditContext> loadContext(EditRequest edit) {
        DocumentId id = edit.id();
        TxnRequest ranges = TxnRequest.newBuilder()
                .addSuccess(range(RangeRequest.newBuilder().setKey(ConfigKeys.documentKey(id))))
                .addSuccess(range(
                        ConfigKeys.prefixRange(ConfigKeys.historyPrefix(id)).setKeysOnly(true)))
                .build();
        return replica.read(edit.caller(), Need.of(ranges), Freshness.LINEARIZABLE, Length.LONG, store -> {
            ConfigLimits.COMMENT.check(edit.comment().length());
            TxnResponse found = response(store.txn(ranges));
            Author author = new Author(
                    replica.user(edit.caller()),
                    ConfigClient.stripPort(edit.caller().address()),
                    edit.comment());
            Document document = firstDocument(id, found).document();
            return new EditContext(
                    id,
                    document,
                    storeState(id, document, found, store.restoredRevision()),
                    author,
                    edit.expectedVersion(),
                    edit.details(),
                    edit.otherVersion(),
                    replica.supports(Feature.CANARY_BASES));
        });
    }

    /**
     * Every version takes a revision, so none that was lost in a restore has a number above the restored revision. Members of
     * the previous release would delete the history after a jump; a cluster that follows the clock has none.
     */
    private EditContext.StoreState storeState(
            DocumentId id, @Nullable Document published, TxnResponse found, long restored) {
        List<KeyValue> document = found.getResponses(0).getResponseRange().getKvsList();
        List<Long> numbers = found.getResponses(1).getResponseRange().getKvsList().stream()
                .map(entry -> versionNumber(id, entry))
                .filter(number -> number > 0)
                .sorted()
                .toList();
        int obsolete = Math.max(0, Math.min(MAX_TRIMMED, numbers.size() + 1 - ConfigChange.KEPT_VERSIONS));
        long highest = RestoredRevisions.versionFloor(restored, replica.featureLevel());
        for (long number : numbers) {
            if (number > highest && (number <= MAX_VERSION_NUMBER || number == highest + 1)) {
                highest = number;
            }
        }
        if (published != null) {
            // A document that was written directly has versions that the history lacks.
            long newest = Math.max(
                    published.current().number(),
                    published.grayRelease().map(DocumentVersion::number).orElse(0L));
            highest = newest <= MAX_VERSION_NUMBER ? Math.max(highest, newest) : highest;
        }
        return new EditContext.StoreState(
                document.isEmpty() ? 0 : document.get(0).getModRevision(),
                highest,
                List.copyOf(numbers.subList(0, obsolete)));
    }

    /** The number in a key of a document's history; 0 if it is not the key of a version. */
    private static long versionNumber(DocumentId id, KeyValue entry) {
        long number = ConfigKeys.parseVersionNumber(entry.getKey());
        return entry.getKey().equals(ConfigKeys.versionKey(id, number)) ? number : 0;
    }

    /**
     * Commits a change; empty if the document has changed since it was prepared. A no-op needs no transaction, because
     * it was read linearizably.
     *
     * @param isExempt whether a protected namespace accepts the change
     */
    CompletionStage<Optional<ChangeResult>> commit(Caller caller, ConfigChange change, boolean isExempt) {
        if (change.isUnchanged()) {
            return CompletableFuture.completedFuture(Optional.of(change.resultAt(0)));
        }
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        change.addTo(txn);
        // A removal adds only a history entry without text, so a full store accepts it.
        AtomicWriteRequest write = AtomicWriteRequest.newBuilder()
                .setTxn(txn)
                .setIgnoresQuota(!change.version().hasContent())
                .build();
        return (isExempt
                        ? AtomicWrites.executeReviewed(replica, caller, write)
                        : AtomicWrites.execute(replica, caller, write))
                .thenApply(response -> resultOf(change, response));
    }

    private static Optional<ChangeResult> resultOf(ConfigChange change, TxnResponse response) {
        return response.getSucceeded()
                ? Optional.of(change.resultAt(response.getHeader().getRevision()))
                : Optional.empty();
    }

    /**
     * Commits a rollback to the previous publication, which no byte quota refuses. In a full namespace the new version takes
     * the place of the restored one, so that repeated rollbacks add nothing.
     */
    CompletionStage<Optional<ChangeResult>> commitRollback(Caller caller, ConfigChange change, long restored) {
        return commit(caller, change, true).exceptionallyCompose(failure -> {
            if (!NamespaceQuotas.isExceeded(failure)) {
                return CompletableFuture.failedFuture(failure);
            }
            AtomicWriteRequest.Builder write = AtomicWriteRequest.newBuilder().setIgnoresQuota(true);
            change.addTo(write.getTxnBuilder());
            write.getTxnBuilder()
                    .addSuccess(StoreOps.delete(
                            ConfigKeys.versionKey(change.id(), restored).toStringUtf8()));
            return ServerReads.localLong(
                            replica,
                            store -> change.replacedVersion() > 0
                                    || allowsAnotherDocument(store, change.id().namespace()))
                    .thenCompose(isAllowed -> isAllowed
                            ? AtomicWrites.executeReviewed(replica, caller, write.build())
                            : CompletableFuture.<TxnResponse>failedFuture(failure))
                    .thenApply(response -> resultOf(change, response));
        });
    }

    private static boolean allowsAnotherDocument(KvStore store, String namespace) {
        Limit quota = store.limits().quotas().get(namespace);
        return quota == null || store.namespaceUsage(namespace).documents() < quota.max(Limit.Kind.DOCUMENTS);
    }

    private static RequestOp range(RangeRequest.Builder request) {
        return RequestOp.newBuilder().setRequestRange(request).build();
    }

    private static TxnResponse response(KvResult result) {
        return RefusedException.throwIfError(result)
                .toMessage(ResponseHeader.getDefaultInstance(), TxnResponse.parser());
    }

    private DocumentSnapshot firstDocument(DocumentId id, TxnResponse response) {
        return snapshot(
                id,
                response.getResponses(0).getResponseRange().getKvsList(),
                response.getHeader().getRevision());
    }

    private DocumentSnapshot snapshot(DocumentId id, List<KeyValue> found, long revision) {
        return found.isEmpty()
                ? new DocumentSnapshot(id, null, revision, false)
                : cache.decode(id, found.get(0), revision);
    }

    /** Lists the namespaces in which the caller may read a key, reading only the first of each. */
    CompletionStage<List<String>> namespaces(Caller caller) {
        KeyRange all = KeyRange.ofPrefix(ConfigKeys.ROOT.toByteArray());
        Set<String> names = new LinkedHashSet<>();
        MemoryBudget.Account account = replica.memory().open(MemoryBudget.Use.RESPONSES);
        return replica.read(
                        caller,
                        Need.listing(all),
                        Freshness.LINEARIZABLE,
                        Length.SHORT,
                        store -> new ArrayDeque<>(replica.rights(caller).readable(all)))
                .thenCompose(readable -> scanNamespaces(caller, readable, name -> {
                    replica.memory().checkResponseSize(account.bytes());
                    if (names.add(name)) {
                        account.reserve(128 + 2L * name.length());
                    }
                }))
                .whenComplete((done, failure) -> account.close())
                .thenApply(done -> List.copyOf(names));
    }

    private CompletionStage<Boolean> scanNamespaces(
            Caller caller, Deque<KeyRange> remaining, Consumer<String> visitor) {
        return replica.read(
                        caller,
                        Need.NOTHING,
                        Freshness.LOCAL,
                        Length.LONG,
                        store -> readNamespaces(store, remaining, visitor))
                .thenCompose(isDone ->
                        isDone ? CompletableFuture.completedFuture(true) : scanNamespaces(caller, remaining, visitor));
    }

    /** Visits some namespaces, advances {@code remaining}, and returns whether they were the last. */
    private static boolean readNamespaces(KvStore store, Deque<KeyRange> remaining, Consumer<String> visitor) {
        for (int i = 0; i < NAMESPACES_PER_READ && !remaining.isEmpty(); i++) {
            KeyRange range = remaining.remove();
            PagedScan.firstKey(store, range, 0).ifPresent(first -> {
                Optional<ByteString> prefix = ConfigKeys.parseNamespacePrefix(first.getKey());
                prefix.flatMap(ConfigKeys::parseNamespace)
                        .ifPresentOrElse(
                                visitor,
                                () -> DocumentCodec.report("document", first, "the key does not name a namespace"));
                ByteString next =
                        prefix.map(ConfigKeys::prefixEnd).orElseGet(() -> ConfigKeys.successor(first.getKey()));
                remaining.addFirst(KeyRange.between(next.toByteArray(), range.to()));
            });
        }
        return remaining.isEmpty();
    }
}
