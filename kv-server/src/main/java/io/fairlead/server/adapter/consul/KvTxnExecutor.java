package io.fairlead.server.adapter.consul;

import static io.fairlead.server.replica.StoreOps.put;
import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.protobuf.ByteString;
import io.fairlead.kv.KeyRange;
import io.fairlead.kv.auth.Need;
import io.fairlead.kv.auth.Rights;
import io.fairlead.kv.proto.AtomicWriteRequest;
import io.fairlead.kv.proto.Compare;
import io.fairlead.kv.proto.KeyValue;
import io.fairlead.kv.proto.RangeRequest;
import io.fairlead.kv.proto.RequestOp;
import io.fairlead.kv.proto.TxnRequest;
import io.fairlead.kv.proto.TxnResponse;
import io.fairlead.server.api.http.WebResponse;
import io.fairlead.server.replica.AtomicWrites;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.OptimisticUpdate;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.replica.Replica.Freshness;
import io.fairlead.server.replica.Replica.Length;
import io.fairlead.server.replica.StoreOps;
import io.fairlead.server.replica.WritePlan;
import io.fairlead.server.service.registry.RegistryEditor.Prepared;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Executes Consul transactions atomically; a request for a single key is a transaction with one operation. The
 * operations are evaluated on a linearizable snapshot. If they fail or change nothing, that is the result. Otherwise
 * one log entry checks their conditions, reads their results, and writes.
 *
 * <p><b>Threads:</b> any; nothing blocks.
 */
final class KvTxnExecutor {
    private final Replica replica;
    private final KvLayout layout;
    private final SessionAccess sessions;

    /** What an attempt has read, and the permissions by which that is filtered. */
    private record Input(ConsulKvSnapshot snapshot, Rights rights) {}

    KvTxnExecutor(Replica replica, KvLayout layout) {
        this.replica = replica;
        this.layout = layout;
        this.sessions = new SessionAccess(layout);
    }

    /** Adds the write of operations without conditions to a plan, and passes a linearizable snapshot of their keys to {@code use}. */
    CompletionStage<?> plan(WritePlan plan, List<KvOperation> operations, Consumer<ConsulKvSnapshot> use) {
        TxnMemory memory = new TxnMemory(replica.memory());
        return read(plan.caller(), operations, Freshness.LINEARIZABLE, memory)
                .thenComposeAsync(
                        input -> {
                            ConsulKvSnapshot snapshot = input.snapshot;
                            use.accept(snapshot);
                            KvTxnEvaluation evaluation =
                                    new KvTxnEvaluation(layout, snapshot, operations, key -> false, memory);
                            KvTxnTranslator writes = new KvTxnTranslator(
                                    layout, snapshot, operations, evaluation, replica.featureLevel(), false);
                            TxnRequest txn = writes.isEmpty() ? TxnRequest.getDefaultInstance() : writes.txn();
                            return plan.add(List.of(toWrite(operations, txn)));
                        },
                        memory::execute)
                .whenComplete((any, failure) -> memory.close());
    }

    private CompletionStage<Input> read(
            Caller caller, List<KvOperation> operations, Freshness freshness, TxnMemory memory) {
        // Within a stage, so that the caller releases the memory after any failure.
        return completedFuture(operations).thenCompose(same -> {
            operations.stream()
                    .filter(KvOperation::addsData)
                    .forEach(operation -> ConsulResponses.check(
                            ConsulLimits.KEY, operation.key().length()));
            memory.addKeys(operations);
            return replica.read(
                            caller,
                            requiredPermissions(operations),
                            freshness,
                            Length.LONG,
                            store -> ConsulKvSnapshot.atNewest(store, layout, empty -> {
                                Rights rights = replica.rights(caller);
                                ConsulKvSnapshot found = empty.read(
                                        store,
                                        ConsulKvSnapshot.requiredRanges(layout, operations, rights),
                                        memory::addRecord);
                                Set<String> foreign = operations.stream()
                                        .filter(KvOperation::needsSession)
                                        .map(KvOperation::session)
                                        .distinct()
                                        .filter(id -> !sessions.mayUse(store, found, id, rights))
                                        .collect(Collectors.toSet());
                                return new Input(found.withoutSessions(foreign), rights);
                            }))
                    .thenCompose(input -> holdSessions(caller, operations, input));
        });
    }

    /** A session without a TTL is never renewed, so locking with it also makes the caller one of its holders. */
    private CompletionStage<Input> holdSessions(Caller caller, List<KvOperation> operations, Input input) {
        CompletionStage<Input> done = completedFuture(input);
        for (KvOperation operation : operations) {
            ConsulSession session =
                    operation.verb().equals("lock") ? input.snapshot.session(operation.session()) : null;
            if (session != null) {
                done = done.thenCompose(any -> replica.tokenLeases().hold(caller, session.lease()))
                        .thenApply(any -> input);
            }
        }
        return done;
    }

    /**
     * The permissions that the operations require on their keys; none on companion records. A write also needs read
     * permission if its result depends on the stored value. A tree is filtered instead of refused.
     */
    Need requiredPermissions(List<KvOperation> operations) {
        TxnRequest.Builder request = TxnRequest.newBuilder();
        List<Need> needs = new ArrayList<>();
        for (KvOperation operation : operations) {
            List<KeyRange> ranges = layout.valueRanges(operation.key(), operation.isTreeOperation());
            if (operation.readsTree()) {
                needs.add((rights, attached) ->
                        ranges.stream().anyMatch(range -> Need.listing(range).isMetBy(rights, attached)));
            } else if (operation.onlyDeletes()) {
                needs.add((rights, attached) -> ranges.stream().allMatch(rights::mayWrite));
            } else {
                ranges.forEach(range -> needs.add(operation.isRead() ? Need.reading(range) : Need.writing(range)));
            }
            for (KeyRange range : ranges) {
                if (operation.isRead()) {
                    request.addSuccess(rangeOp(ConsulKvSnapshot.rangeRequest(range)));
                } else if (operation.isTreeOperation()) {
                    request.addSuccess(KvTxnTranslator.deleteRange(range));
                } else {
                    request.addSuccess(put(layout.storeKey(operation.key()), ByteString.EMPTY, 0));
                }
            }
        }
        return new Need.OfRequest(
                request.build(), (rights, attached) -> needs.stream().allMatch(need -> need.isMetBy(rights, attached)));
    }

    private static RequestOp rangeOp(RangeRequest range) {
        return RequestOp.newBuilder().setRequestRange(range).build();
    }

    /** Executes all operations or none. Only the failures in the result are meaningful. */
    CompletionStage<KvTxnResult> write(Caller caller, List<KvOperation> operations) {
        return execute(caller, operations, Freshness.LINEARIZABLE, false, result -> result);
    }

    /**
     * Executes all operations or none, and renders the keys as they were at commit while their memory is reserved.
     *
     * @param freshness must be linearizable unless the operations only read
     */
    CompletionStage<WebResponse> transact(
            Caller caller,
            List<KvOperation> operations,
            Freshness freshness,
            Function<KvTxnResult, WebResponse> render) {
        return execute(caller, operations, freshness, true, render);
    }

    /** Like {@link #transact}, together with operations on the catalog. */
    CompletionStage<WebResponse> transact(
            Caller caller,
            List<KvOperation> operations,
            CatalogTxn catalog,
            BiFunction<KvTxnResult, CatalogTxn.Outcome, WebResponse> render) {
        return OptimisticUpdate.run(
                "the keys or the catalog",
                attempt -> catalog.prepare().thenCompose(prepared -> {
                    if (prepared.isEmpty()) {
                        return completedFuture(Optional.<WebResponse>empty());
                    }
                    TxnMemory memory = new TxnMemory(replica.memory());
                    // The catalog has counted the request, unless no rate limit may refuse it.
                    Caller reader = operations.isEmpty() ? replica.withoutRateLimit(caller) : caller;
                    return read(reader, operations, Freshness.LINEARIZABLE, memory)
                            .thenComposeAsync(
                                    input -> attempt(
                                            caller, operations, input, memory, true, attempt > 1, prepared.get()),
                                    memory::execute)
                            .thenCompose(result -> result.isEmpty()
                                    ? completedFuture(result)
                                    : catalog.confirm(
                                                    prepared.get(), result.get().revision(), !operations.isEmpty())
                                            .thenApply(holds -> result.filter(any -> holds)))
                            .thenApplyAsync(
                                    result -> result.map(keys ->
                                            render.apply(keys, prepared.get().result())),
                                    memory::execute)
                            .whenComplete((any, failure) -> memory.close());
                }));
    }

    private <T> CompletionStage<T> execute(
            Caller caller,
            List<KvOperation> operations,
            Freshness freshness,
            boolean returnsResults,
            Function<KvTxnResult, T> render) {
        // After a conflict this member has applied an entry that was proposed during the call, which is as good as a
        // barrier.
        return OptimisticUpdate.run("the keys", attempt -> {
            TxnMemory memory = new TxnMemory(replica.memory());
            return read(caller, operations, attempt == 1 ? freshness : Freshness.LOCAL, memory)
                    .thenComposeAsync(
                            input -> attempt(caller, operations, input, memory, returnsResults, attempt > 1, null),
                            memory::execute)
                    .thenApplyAsync(result -> result.map(render), memory::execute)
                    .whenComplete((any, failure) -> memory.close());
        });
    }

    private CompletionStage<Optional<KvTxnResult>> attempt(
            Caller caller,
            List<KvOperation> operations,
            Input input,
            TxnMemory memory,
            boolean returnsResults,
            boolean isRetry,
            @Nullable Prepared<CatalogTxn.Outcome> catalog) {
        ConsulKvSnapshot snapshot = input.snapshot;
        KvTxnEvaluation evaluation = new KvTxnEvaluation(layout, snapshot, operations, key -> false, memory);
        if (evaluation.result().isFailed()
                || (catalog != null && !catalog.result().failures().isEmpty())) {
            return completedFuture(Optional.of(evaluation.result()));
        }
        KvTxnTranslator writes =
                new KvTxnTranslator(layout, snapshot, operations, evaluation, replica.featureLevel(), isRetry);
        if (writes.isEmpty() && (catalog == null || catalog.isEmpty())) {
            return completedFuture(Optional.of(evaluation.result()));
        }
        TxnRequest.Builder txn = writes.txn().toBuilder();
        if (returnsResults) {
            memory.checkReadAtCommit();
            txn.clearSuccess();
            ConsulKvSnapshot.requiredRanges(layout, operations, input.rights)
                    .forEach(range -> txn.addSuccess(rangeOp(range)));
            txn.addAllSuccess(writes.txn().getSuccessList()).addAllCompare(repeatedTreesUnchanged(operations, input));
        }
        AtomicWriteRequest keys = toWrite(operations, txn.build());
        if (!input.rights.isRoot() && !replica.allows(caller, Need.of(keys))) {
            // Permission keys need read permission. A role that may only write deletes with its own permission on the
            // companion records instead.
            keys = keys.toBuilder().clearPermissionKeys().build();
        }
        AtomicWriteRequest write = catalog == null
                ? keys
                : keys.toBuilder()
                        .mergeFrom(catalog.write())
                        .setIgnoresQuota(
                                keys.getIgnoresQuota() && catalog.write().getIgnoresQuota())
                        .setChangesHealth(keys.getIgnoresQuota()
                                && keys.getTxn().getSuccessCount() == 0
                                && catalog.write().getChangesHealth())
                        .build();
        return AtomicWrites.execute(replica, caller, write)
                .thenApplyAsync(
                        response -> !response.getSucceeded()
                                ? Optional.empty()
                                : Optional.of(
                                        returnsResults
                                                ? resultAtCommit(operations, snapshot, response, memory)
                                                : evaluation.result()),
                        memory::execute);
    }

    /** A tree that is returned more than once must not grow before the commit, because its results would multiply. */
    private List<Compare> repeatedTreesUnchanged(List<KvOperation> operations, Input input) {
        List<String> trees = operations.stream()
                .filter(KvOperation::readsTree)
                .map(KvOperation::key)
                .toList();
        return trees.stream()
                .filter(tree -> trees.stream().filter(tree::startsWith).count() > 1)
                .distinct()
                .flatMap(tree -> layout.readableRanges(tree, true, input.rights).stream())
                .map(range -> KeyRange.between(
                        range.from(), ConsulKvSnapshot.endOf(range).toByteArray()))
                .map(range -> StoreOps.unchangedSince(range, input.snapshot.revision()))
                .toList();
    }

    private AtomicWriteRequest toWrite(List<KvOperation> operations, TxnRequest txn) {
        AtomicWriteRequest.Builder write = AtomicWriteRequest.newBuilder()
                .setTxn(txn)
                .setIgnoresQuota(operations.stream().noneMatch(KvOperation::addsData));
        // The read has checked all permissions. These are checked again at commit, instead of those on companion
        // records.
        operations.stream()
                .filter(operation -> !operation.isRead())
                .flatMap(operation -> layout.valueRanges(operation.key(), operation.isTreeOperation()).stream())
                .forEach(range -> write.addPermissionKeys(ConsulKvSnapshot.startOf(range)));
        return write.build();
    }

    /** Re-evaluates the operations on the records that the committed transaction read before it wrote. */
    private KvTxnResult resultAtCommit(
            List<KvOperation> operations, ConsulKvSnapshot snapshot, TxnResponse response, TxnMemory memory) {
        List<KeyValue> found = response.getResponsesList().stream()
                .flatMap(op -> op.getResponseRange().getKvsList().stream())
                .toList();
        // Records of the catalog are removed in a further revision, which is the one in the header.
        long revision = response.getResponsesList().stream()
                .mapToLong(op -> op.getResponsePut().getHeader().getRevision())
                .filter(ofPut -> ofPut != 0)
                .findFirst()
                .orElse(response.getHeader().getRevision());
        ConsulKvSnapshot before = snapshot.withRecords(found, revision);
        // A key that changed since the snapshot is written even if it now has the operation's value.
        Predicate<String> isRewritten =
                key -> before.modRevision(layout.storeKey(key)) != snapshot.modRevision(layout.storeKey(key));
        memory.markCommitted();
        KvTxnResult result = new KvTxnEvaluation(layout, before, operations, isRewritten, memory).result();
        return new KvTxnResult(result.results(), result.failures(), revision, memory.isReserved());
    }
}
