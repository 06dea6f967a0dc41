package io.fairlead.server.adapter.etcd;

import io.fairlead.kv.KvCommand;
import io.fairlead.kv.KvError;
import io.fairlead.kv.KvRequests;
import io.fairlead.kv.KvResult;
import io.fairlead.kv.auth.Need;
import io.fairlead.kv.proto.CompactionRequest;
import io.fairlead.kv.proto.CompactionResponse;
import io.fairlead.kv.proto.DeleteRangeRequest;
import io.fairlead.kv.proto.DeleteRangeResponse;
import io.fairlead.kv.proto.PutRequest;
import io.fairlead.kv.proto.PutResponse;
import io.fairlead.kv.proto.RangeRequest;
import io.fairlead.kv.proto.RangeResponse;
import io.fairlead.kv.proto.RequestOp;
import io.fairlead.kv.proto.TxnRequest;
import io.fairlead.kv.proto.TxnResponse;
import io.fairlead.server.limits.CallerExecutor;
import io.fairlead.server.limits.MemoryBudget;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.replica.Replica.Freshness;
import io.fairlead.server.replica.Replica.Length;
import io.fairlead.server.replica.ServerReads;
import io.fairlead.server.rpc.Reply;
import io.fairlead.server.rpc.Rpcs;
import io.fairlead.server.rpc.Unary;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** etcd's KV service. Validates requests and classifies reads as short or long. */
record KvService(Replica replica, EtcdResponder responder, StreamedResponses streamedResponses, int maxTxnOps) {
    private static final String SERVICE = "etcdserverpb.KV/";

    /** An unsorted range with at most this limit is a short read, which runs inline. */
    private static final int MAX_SHORT_RANGE_KEYS = 16;

    /** A read-only transaction with at most this many short reads per branch runs inline. */
    private static final int MAX_SHORT_TXN_OPS = 4;

    /** The heap of a parsed comparison or operation, apart from its keys and values. */
    private static final int PARSED_ENTRY_BYTES = 128;

    /** Registers this service's methods. */
    void addTo(Rpcs rpcs) {
        rpcs.unary(
                SERVICE + "Range",
                RangeRequest.getDefaultInstance(),
                RangeResponse.getDefaultInstance(),
                validating(KvRequests::validate, this::range));
        rpcs.unary(
                SERVICE + "Put",
                PutRequest.getDefaultInstance(),
                PutResponse.getDefaultInstance(),
                validating(KvRequests::validate, this::put));
        rpcs.unary(
                SERVICE + "DeleteRange",
                DeleteRangeRequest.getDefaultInstance(),
                DeleteRangeResponse.getDefaultInstance(),
                validating(KvRequests::validate, this::delete));
        rpcs.unary(
                SERVICE + "Txn",
                TxnRequest.getDefaultInstance(),
                TxnResponse.getDefaultInstance(),
                validating(request -> KvRequests.validate(request, maxTxnOps), this::txn));
        rpcs.unary(
                SERVICE + "Compact",
                CompactionRequest.getDefaultInstance(),
                CompactionResponse.getDefaultInstance(),
                this::compact);
    }

    /** Refuses a request that is invalid whatever the store holds. */
    private static <Q> Unary<Q> validating(Function<Q, Optional<KvError>> validate, Unary<Q> method) {
        return (caller, request, reply) -> validate.apply(request)
                .ifPresentOrElse(error -> reply.fail(EtcdErrors.of(error)), () -> method.call(caller, request, reply));
    }

    /**
     * The store has encoded the response, so the apply thread only adds a header and queues it for the event loop.
     * Resuming there first would be a second hand-off.
     */
    private void put(Caller caller, PutRequest request, Reply reply) {
        CallerExecutor.withoutResuming(() -> responder.sendResult(
                replica.write(caller, KvCommand.Kind.PUT, MirroredRecords.redirect(request)), reply));
    }

    private void compact(Caller caller, CompactionRequest request, Reply reply) {
        CompletionStage<KvResult> applied = replica.write(caller, KvCommand.Kind.COMPACTION, request);
        responder.sendResult(
                request.getPhysical()
                        ? applied.thenCompose(result -> awaitPhysicalCompaction(request, result))
                        : applied,
                reply);
    }

    /** Waits until the compacted data is deleted locally. The compaction is committed even if that fails. */
    private CompletionStage<KvResult> awaitPhysicalCompaction(CompactionRequest request, KvResult result) {
        if (result.isError()) {
            return CompletableFuture.completedFuture(result);
        }
        return ServerReads.localShort(replica, store -> store.compacted(request.getRevision()))
                .thenCompose(CallerExecutor::resume)
                .handle((nothing, failure) -> result);
    }

    private void range(Caller caller, RangeRequest request, Reply reply) {
        Freshness freshness = freshnessOf(request.getSerializable(), request.getRevision());
        if (request.getRangeEnd().isEmpty() || request.getCountOnly()) {
            responder.sendResult(
                    replica.read(caller, Need.of(request), freshness, lengthOf(request), store -> store.range(request)),
                    reply);
        } else {
            streamedResponses.readAndSend(
                    caller,
                    Need.of(request),
                    freshness,
                    lengthOf(request),
                    store -> store.range(request, StreamedResponses.PART_BYTES, caller::isCancelled),
                    reply);
        }
    }

    /** Deletes a range. If the previous values exceed the response size limit, they are streamed from history. */
    private void delete(Caller caller, DeleteRangeRequest request, Reply reply) {
        replica.write(caller, KvCommand.Kind.DELETE_RANGE, request).whenComplete((result, failure) -> {
            if (failure != null) {
                reply.fail(EtcdErrors.of(failure));
            } else if (result.isError() && result.error() == KvError.DONE_RESPONSE_TOO_LARGE) {
                streamedResponses.readAndSend(
                        caller,
                        Need.NOTHING, // Authorized when the delete was applied.
                        Freshness.LOCAL,
                        Length.LONG,
                        store -> store.deleted(request, result.revision(), StreamedResponses.PART_BYTES),
                        reply);
            } else {
                responder.sendResult(result, reply);
            }
        });
    }

    private static Length lengthOf(RangeRequest request) {
        boolean isShort = request.getRangeEnd().isEmpty()
                || (request.getLimit() > 0
                        && request.getLimit() <= MAX_SHORT_RANGE_KEYS
                        && request.getSortOrder() == RangeRequest.SortOrder.NONE);
        return isShort ? Length.SHORT : Length.LONG;
    }

    private void txn(Caller caller, TxnRequest request, Reply reply) {
        responder.sendResult(chargingEntries(replica, request, () -> execute(caller, request)), reply);
    }

    /** The transport accounts for the serialized size, which is close enough unless most entries are nearly empty. */
    static CompletionStage<KvResult> chargingEntries(
            Replica replica, TxnRequest request, Supplier<CompletionStage<KvResult>> execute) {
        long excessBytes = PARSED_ENTRY_BYTES * countEntries(request) - 4L * request.getSerializedSize();
        return excessBytes <= 16 * PARSED_ENTRY_BYTES
                ? execute.get()
                : MemoryCharge.during(replica.memory().open(MemoryBudget.Use.REQUESTS), excessBytes, execute);
    }

    private static long countEntries(TxnRequest request) {
        return request.getCompareCount()
                + countEntries(request.getSuccessList())
                + countEntries(request.getFailureList());
    }

    private static long countEntries(List<RequestOp> branch) {
        long entries = branch.size();
        for (RequestOp op : branch) {
            entries += op.hasRequestTxn() ? countEntries(op.getRequestTxn()) : 0;
        }
        return entries;
    }

    private CompletionStage<KvResult> execute(Caller caller, TxnRequest request) {
        if (!KvRequests.isReadOnly(request)) {
            return MirroredRecords.write(replica, caller, request);
        }
        return replica.read(
                caller,
                Need.of(request),
                freshnessOf(KvRequests.isSerializable(request), newestRevision(request)),
                hasLongRange(request.getSuccessList()) || hasLongRange(request.getFailureList())
                        ? Length.LONG
                        : Length.SHORT,
                store -> store.txn(request));
    }

    /**
     * Chooses the read mode. A revision that this member has not applied may exist on another member, so a read of it
     * is linearizable and waits for this member to catch up.
     */
    private Freshness freshnessOf(boolean serializable, long revision) {
        boolean isApplied = revision <= 0 || revision <= replica.revision();
        return serializable && isApplied && replica.hasCaughtUp() ? Freshness.LOCAL : Freshness.LINEARIZABLE;
    }

    private static long newestRevision(TxnRequest request) {
        return Stream.concat(request.getSuccessList().stream(), request.getFailureList().stream())
                .mapToLong(op -> op.getRequestRange().getRevision())
                .max()
                .orElse(0);
    }

    private static boolean hasLongRange(List<RequestOp> branch) {
        if (branch.size() > MAX_SHORT_TXN_OPS) {
            return true;
        }
        for (RequestOp op : branch) {
            if (lengthOf(op.getRequestRange()) == Length.LONG) {
                return true;
            }
        }
        return false;
    }
}
