package io.fairlead.server.service.environment;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.ByteString;
import io.fairlead.kv.KeyRange;
import io.fairlead.kv.KvStore;
import io.fairlead.kv.auth.Need;
import io.fairlead.kv.auth.Rights;
import io.fairlead.kv.keys.SystemKeys;
import io.fairlead.kv.proto.AtomicWriteRequest;
import io.fairlead.kv.proto.KeyValue;
import io.fairlead.kv.proto.RangeRequest;
import io.fairlead.kv.proto.RequestOp;
import io.fairlead.kv.proto.TxnRequest;
import io.fairlead.kv.proto.TxnResponse;
import io.fairlead.server.api.http.BatchedImport;
import io.fairlead.server.api.http.WebException;
import io.fairlead.server.common.Failures;
import io.fairlead.server.common.Json;
import io.fairlead.server.limits.LimitExceededException;
import io.fairlead.server.limits.MalformedRecords;
import io.fairlead.server.limits.MemoryBudget;
import io.fairlead.server.limits.RequestJson;
import io.fairlead.server.replica.AtomicWrites;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.OptimisticUpdate;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.replica.Replica.Freshness;
import io.fairlead.server.replica.Replica.Length;
import io.fairlead.server.replica.ServerReads;
import io.fairlead.server.replica.StoreOps;
import io.fairlead.server.replica.WritePlan;
import io.fairlead.server.service.configcenter.ConfigCenter;
import io.fairlead.server.service.configcenter.ConfigException;
import io.fairlead.server.service.configcenter.ConfigLimits;
import io.fairlead.server.service.configcenter.DocumentId;
import io.fairlead.server.service.configcenter.DocumentScanner;
import io.fairlead.server.service.configcenter.DocumentScope;
import io.fairlead.server.service.configcenter.DocumentSummary;
import io.fairlead.server.service.configcenter.EditRequest;
import io.fairlead.server.service.registry.InstanceKey;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Lists, describes and deletes namespaces. Descriptions are stored in Nacos' form, and both APIs share them. A deletion
 * keeps the history of the documents, and leaves a marker that takes the namespace out of lists.
 *
 * <p><b>Permissions:</b> a user sees the namespaces in which it may read something. A change needs write permission on
 * the whole namespace.
 *
 * <p><b>Threads:</b> any; nothing blocks.
 *
 * @param replica has the store
 * @param center has the documents
 */
public record NamespaceStore(Replica replica, ConfigCenter center) {
    private static final String DESCRIPTIONS = SystemKeys.NACOS_NAMESPACES;

    /** The namespaces that one read looks into before it lets other reads run. */
    private static final int NAMESPACES_PER_READ = 50;

    /**
     * The result of a deletion or of its preview.
     *
     * @param documents the documents that are deleted with the namespace
     * @param plan a digest of their versions
     */
    public record Deletion(List<DocumentSummary> documents, String plan) {}

    private static List<KeyRange> rangesOf(String id) {
        return Stream.concat(
                        Stream.of(InstanceKey.ofNamespace(id)), DocumentScope.withHistory(List.of(id), false).stream())
                .toList();
    }

    /** {@return whether a user may know of a namespace} */
    public static boolean isVisible(String id, Rights rights) {
        return rights.isRoot() || rangesOf(id).stream().anyMatch(rights::mayReadAny);
    }

    /**
     * Lists namespaces in the order of their IDs, including deleted ones.
     *
     * @param used the result of {@link ConfigCenter#namespaces}, or of another read that authenticated the caller
     */
    public CompletionStage<List<Namespace>> list(Caller caller, Collection<String> used) {
        Rights rights = replica.rights(caller);
        return descriptions(rights, StoreOps.range(DESCRIPTIONS)).thenCompose(described -> {
            Map<String, Namespace> all = new TreeMap<>();
            used.forEach(id -> all.put(id, Namespace.empty(id)));
            described.forEach(one -> all.put(one.id(), one));
            return withContents(rights, List.copyOf(all.values()));
        });
    }

    /** Returns one namespace; empty if it has never had a document or description, or the caller may not know of it. */
    public CompletionStage<Optional<Namespace>> find(Caller caller, String id) {
        return center.namespaces(caller).thenCompose(used -> {
            Rights rights = replica.rights(caller);
            return descriptions(rights, keyRange(DESCRIPTIONS + id))
                    .thenCompose(described -> withContents(
                            rights,
                            described.isEmpty() && used.contains(id) ? List.of(Namespace.empty(id)) : described))
                    .thenApply(found -> found.stream().findFirst());
        });
    }

    /**
     * A description is authorized by the permission on what it describes, so the server reads and filters them. The read
     * is local, and at least as fresh as the caller's that preceded it.
     */
    private CompletionStage<List<Namespace>> descriptions(Rights rights, KeyRange range) {
        return ServerReads.localLong(replica, store -> {
            List<Namespace> found = new ArrayList<>();
            try (MemoryBudget.Account account = replica.memory().open(MemoryBudget.Use.RESPONSES)) {
                StoreOps.scan(store, range, store.currentRevision(), entry -> {
                    Namespace one = MalformedRecords.parseOrSkip("Nacos namespace", entry, NamespaceStore::parse);
                    if (one != null && isVisible(one.id(), rights)) {
                        replica.memory().checkResponseSize(account.bytes() + one.heapBytes());
                        account.reserve(one.heapBytes());
                        found.add(one);
                    }
                });
            }
            return found;
        });
    }

    /** A record must describe the namespace of its key, or it could replace another one in a list. */
    public static Namespace parse(KeyValue entry) {
        JsonNode json;
        try {
            json = RequestJson.parse(entry.getValue().toByteArray());
        } catch (IOException | LimitExceededException e) {
            throw new IllegalArgumentException("not valid JSON", e);
        }
        String stated = json.path("namespace").asText("");
        String id = stated.isEmpty() ? DocumentId.DEFAULT_NAMESPACE : stated;
        if (!json.path("namespace").isTextual()
                || !entry.getKey().toStringUtf8().equals(DESCRIPTIONS + id)) {
            throw new IllegalArgumentException("the field 'namespace' does not match the key");
        }
        return new Namespace(
                id,
                json.path("namespaceShowName").asText(""),
                json.path("namespaceDesc").asText(""),
                0,
                true,
                false);
    }

    private CompletionStage<List<Namespace>> withContents(Rights rights, List<Namespace> namespaces) {
        List<Namespace> complete = new ArrayList<>();
        CompletionStage<?> done = completedFuture(true);
        for (int start = 0; start < namespaces.size(); start += NAMESPACES_PER_READ) {
            List<Namespace> some = namespaces.subList(start, Math.min(namespaces.size(), start + NAMESPACES_PER_READ));
            done = done.thenCompose(any -> ServerReads.localLong(
                    replica,
                    store -> complete.addAll(some.stream()
                            .map(one -> withContents(store, rights, one))
                            .toList())));
        }
        return done.thenApply(any -> complete);
    }

    private static Namespace withContents(KvStore store, Rights rights, Namespace one) {
        KeyRange all = DocumentScope.of(one.id()).range();
        long documents = rights.readable(all).stream()
                .mapToLong(range ->
                        StoreOps.read(store, request(range).setCountOnly(true)).getCount())
                .sum();
        // A publication after the deletion brings the namespace back.
        boolean isDeleted = !one.isDescribed()
                && StoreOps.read(store, StoreOps.key(markerKey(one.id()))).getKvsList().stream()
                        .anyMatch(marker -> StoreOps.read(
                                        store,
                                        request(all)
                                                .setKeysOnly(true)
                                                .setLimit(1)
                                                .setMinModRevision(marker.getModRevision()))
                                .getKvsList()
                                .isEmpty());
        return new Namespace(one.id(), one.displayName(), one.description(), documents, one.isDescribed(), isDeleted);
    }

    private static RangeRequest.Builder request(KeyRange range) {
        return RangeRequest.newBuilder()
                .setKey(ByteString.copyFrom(range.from()))
                .setRangeEnd(ByteString.copyFrom(requireNonNull(range.to())));
    }

    /** Below the namespace, so that its permissions and quotas cover the marker. */
    private static String markerKey(String id) {
        return new String(DocumentScope.withHistory(List.of(id), false).get(0).from(), UTF_8) + "deleted";
    }

    /** {@return the key that exists from the creation of a namespace until its deletion} */
    public static KeyRange descriptionKey(String id) {
        return keyRange(DESCRIPTIONS + id);
    }

    private static KeyRange keyRange(String key) {
        return KeyRange.of(key.getBytes(UTF_8));
    }

    /** Describes a namespace, unless it has a description already. Returns whether it did. */
    public CompletionStage<Boolean> create(Caller caller, String id, String displayName, String description) {
        return write(
                caller,
                id,
                TxnRequest.newBuilder()
                        .addCompare(StoreOps.unchanged(DESCRIPTIONS + id, 0))
                        .addSuccess(put(id, displayName, description)));
    }

    /** Sets the display name and the description of a namespace. What is not given stays as it is. */
    public CompletionStage<?> describe(
            Caller caller, String id, @Nullable String displayName, @Nullable String description) {
        String key = DESCRIPTIONS + id;
        return OptimisticUpdate.run(
                "the description of the namespace " + id,
                attempt -> authorize(caller, id)
                        .thenCompose(allowed -> ServerReads.read(
                                replica,
                                Freshness.LINEARIZABLE,
                                Length.SHORT,
                                store -> StoreOps.read(store, StoreOps.key(key)).getKvsList().stream()
                                        .findFirst()))
                        .thenCompose(stored -> {
                            Namespace old = stored.map(entry -> MalformedRecords.parseOrSkip(
                                            "Nacos namespace", entry, NamespaceStore::parse))
                                    .orElseGet(() -> Namespace.empty(id));
                            return write(
                                    caller,
                                    id,
                                    TxnRequest.newBuilder()
                                            .addCompare(StoreOps.unchanged(
                                                    key,
                                                    stored.map(KeyValue::getModRevision)
                                                            .orElse(0L)))
                                            .addSuccess(put(
                                                    id,
                                                    requireNonNullElse(displayName, old.displayName()),
                                                    requireNonNullElse(description, old.description()))));
                        })
                        .thenApply(isWritten -> isWritten ? Optional.of(true) : Optional.empty()));
    }

    private static RequestOp put(String id, String displayName, String description) {
        DocumentId.checkName("namespace", id);
        ConfigLimits.DETAIL.check(Math.max(displayName.length(), description.length()));
        boolean isDefault = id.equals(DocumentId.DEFAULT_NAMESPACE);
        JsonNode json = Json.MAPPER
                .createObjectNode()
                .put("namespace", isDefault ? "" : id)
                .put("namespaceShowName", displayName.isEmpty() ? id : displayName)
                .put("type", isDefault ? 0 : 2)
                .put("namespaceDesc", description);
        return StoreOps.put(DESCRIPTIONS + id, ByteString.copyFromUtf8(json.toString()), 0);
    }

    /** Removes the description of a namespace and marks it as deleted. Its documents stay, as in Nacos. */
    public CompletionStage<?> markDeleted(Caller caller, String id) {
        return authorize(caller, id)
                .thenCompose(allowed -> center.namespaces(caller))
                .thenCompose(used -> {
                    TxnRequest.Builder txn = TxnRequest.newBuilder().addSuccess(StoreOps.delete(DESCRIPTIONS + id));
                    if (used.contains(id)
                            && !id.equals(DocumentId.DEFAULT_NAMESPACE)
                            && replica.rights(caller).mayWrite(keyRange(markerKey(id)))) {
                        txn.addSuccess(StoreOps.put(markerKey(id), ByteString.EMPTY, 0));
                    }
                    return write(caller, id, txn);
                });
    }

    /** Deletes a namespace with its documents, or previews that. Instances are not affected. */
    public CompletionStage<Deletion> delete(Caller caller, String id, TransferOptions options) {
        DocumentScope scope = DocumentScope.of(id);
        return authorize(caller, id)
                .thenCompose(allowed -> find(caller, id))
                .thenCompose(found -> {
                    if (id.equals(DocumentId.DEFAULT_NAMESPACE)) {
                        throw ConfigException.invalid("the default namespace '" + id + "' cannot be deleted");
                    }
                    if (found.filter(Namespace::exists).isEmpty()) {
                        throw notFound(id);
                    }
                    return new DocumentScanner(replica).list(caller, List.of(scope), any -> true);
                })
                .thenCompose(documents -> {
                    PlanDigest digest = new PlanDigest();
                    documents.forEach(one -> digest.add(one.id(), one.version().number(), one.hasGray()));
                    Deletion deletion = new Deletion(documents, digest.finish());
                    if (!options.expectedPlan().isEmpty()
                            && !options.expectedPlan().equals(deletion.plan)) {
                        throw ConfigException.conflict(
                                "nothing was deleted: the namespace has changed since the preview; preview again");
                    }
                    if (!options.applies()) {
                        return completedFuture(deletion);
                    }
                    Caller counted = WritePlan.counted(caller); // A rate limit must not stop it halfway.
                    return deleteAll(counted, documents, options.comment())
                            .thenCompose(any -> markDeleted(counted, id))
                            .thenApply(any -> deletion);
                });
    }

    /** {@return the failure for a namespace that does not exist} */
    public static ConfigException notFound(String id) {
        return ConfigException.notFound("namespace " + id + " not found");
    }

    private CompletionStage<?> deleteAll(Caller caller, List<DocumentSummary> documents, String comment) {
        AtomicInteger deleted = new AtomicInteger();
        MemoryBudget.Account account = replica.memory().open(MemoryBudget.Use.RESPONSES);
        Function<DocumentSummary, CompletableFuture<?>> delete = one -> center.delete(new EditRequest(
                        caller, one.id(), comment, OptionalLong.of(one.version().number())))
                .thenRun(deleted::incrementAndGet)
                .toCompletableFuture();
        // A deletion reads the content, so few large documents are deleted at a time.
        BatchedImport<DocumentSummary> batches =
                new BatchedImport<>(documents, one -> one.id().path(), one -> 32_768L + one.length(), 1 << 20);
        return center.authorizeEdits(
                        caller, documents.stream().map(DocumentSummary::id).toList())
                .thenRun(() -> account.reserve(
                        documents.stream().mapToLong(DocumentSummary::heapBytes).sum()))
                .thenCompose(any -> batches.forEach(batch ->
                        CompletableFuture.allOf(batch.stream().map(delete).toArray(CompletableFuture<?>[]::new))))
                .whenComplete((any, failure) -> account.close())
                .exceptionallyCompose(failure -> failedFuture(
                        deleted.get() == 0
                                ? failure
                                : new WebException(
                                        500,
                                        "the deletion is incomplete: at least " + deleted + " of " + documents.size()
                                                + " documents were deleted. Repeat it. Cause: "
                                                + Failures.unwrap(failure).getMessage())));
    }

    /** Roles from before grants existed have a permission on the record itself. */
    private boolean mayWriteRecord(Caller caller, String id) {
        return replica.rights(caller).mayWrite(keyRange(DESCRIPTIONS + id));
    }

    /** Fails unless the caller may create, change and delete a namespace. */
    public CompletionStage<?> authorize(Caller caller, String id) {
        CompletionStage<?> allowed = completedFuture(true);
        if (!mayWriteRecord(caller, id)) {
            for (KeyRange range : rangesOf(id)) {
                allowed = allowed.thenCompose(any -> replica.require(caller, Need.writing(range)));
            }
        }
        return allowed;
    }

    /** Returns whether the compares held. */
    private CompletionStage<Boolean> write(Caller caller, String id, TxnRequest.Builder txn) {
        // A removal adds only its marker, so a full store accepts it.
        AtomicWriteRequest.Builder write = AtomicWriteRequest.newBuilder()
                .setTxn(txn)
                .setIgnoresQuota(txn.getSuccess(0).hasRequestDeleteRange());
        if (!mayWriteRecord(caller, id)) {
            // The log can check only single keys, which is enough to notice a grant that has been revoked meanwhile.
            rangesOf(id).forEach(range -> write.addPermissionKeys(ByteString.copyFrom(range.from())));
        }
        return authorize(caller, id)
                .thenCompose(allowed -> AtomicWrites.execute(replica, caller, write.build()))
                .thenApply(TxnResponse::getSucceeded);
    }
}
