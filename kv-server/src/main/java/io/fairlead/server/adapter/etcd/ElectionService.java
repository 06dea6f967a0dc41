package io.fairlead.server.adapter.etcd;

import com.google.protobuf.ByteString;
import io.fairlead.kv.local.LockKeys;
import io.fairlead.kv.proto.CampaignRequest;
import io.fairlead.kv.proto.CampaignResponse;
import io.fairlead.kv.proto.LeaderKey;
import io.fairlead.kv.proto.LeaderRequest;
import io.fairlead.kv.proto.LeaderResponse;
import io.fairlead.kv.proto.ProclaimRequest;
import io.fairlead.kv.proto.ProclaimResponse;
import io.fairlead.kv.proto.RequestOp;
import io.fairlead.kv.proto.ResignRequest;
import io.fairlead.kv.proto.ResignResponse;
import io.fairlead.kv.proto.TxnRequest;
import io.fairlead.kv.proto.TxnResponse;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.rpc.Code;
import io.fairlead.server.rpc.RpcError;
import io.fairlead.server.rpc.Rpcs;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** etcd's Election service. Each candidate is a key. One that cancels its call while waiting leaves the queue. */
record ElectionService(LockQueue queue, KvOperations kv, SessionLeases sessions, ElectionObservers observers) {
    private static final String SERVICE = "v3electionpb.Election/";
    private static final RpcError NOT_LEADER = new RpcError(Code.UNKNOWN, "election: not leader");
    private static final RpcError NO_LEADER = new RpcError(Code.UNKNOWN, "election: no leader");
    private static final RpcError NO_LEADER_FIELD = new RpcError(Code.UNKNOWN, "\"leader\" field must be provided");

    /** Registers this service's methods. */
    void addTo(Rpcs rpcs) {
        rpcs.unary(
                SERVICE + "Campaign",
                CampaignRequest.getDefaultInstance(),
                CampaignResponse.getDefaultInstance(),
                SessionLeases.method(this::campaign));
        rpcs.unary(
                SERVICE + "Proclaim",
                ProclaimRequest.getDefaultInstance(),
                ProclaimResponse.getDefaultInstance(),
                SessionLeases.method(this::proclaim));
        rpcs.unary(
                SERVICE + "Leader",
                LeaderRequest.getDefaultInstance(),
                LeaderResponse.getDefaultInstance(),
                SessionLeases.method(this::leader));
        rpcs.unary(
                SERVICE + "Resign",
                ResignRequest.getDefaultInstance(),
                ResignResponse.getDefaultInstance(),
                SessionLeases.method(this::resign));
        rpcs.streaming(
                SERVICE + "Observe",
                LeaderRequest.getDefaultInstance(),
                LeaderResponse.getDefaultInstance(),
                observers::observe);
    }

    private CompletionStage<CampaignResponse> campaign(Caller caller, CampaignRequest request) {
        return queue.withMemory(request.getName(), request.getValue(), () -> win(caller, request));
    }

    private CompletionStage<CampaignResponse> win(Caller caller, CampaignRequest request) {
        return sessions.withLease(
                caller,
                request.getLease(),
                lease -> queue.enqueue(caller, request.getName(), lease, request.getValue())
                        .thenCompose(entry -> {
                            LeaderKey leader = LeaderKey.newBuilder()
                                    .setName(request.getName())
                                    .setKey(entry.key())
                                    .setRev(entry.revision())
                                    .setLease(lease)
                                    .build();
                            return ensureValue(caller, leader, entry, request.getValue())
                                    .thenCompose(written -> queue.awaitTurn(caller, entry, NOT_LEADER))
                                    .thenApply(first -> CampaignResponse.newBuilder()
                                            .setHeader(entry.header())
                                            .setLeader(leader)
                                            .build())
                                    .whenComplete((response, failure) -> queue.abandonIfFailed(entry, failure));
                        }));
    }

    /** Updates the candidate's value if its lease campaigns again with a different one. */
    private CompletionStage<?> ensureValue(
            Caller caller, LeaderKey leader, LockQueue.QueueEntry entry, ByteString value) {
        return entry.keyValue().getValue().equals(value)
                ? CompletableFuture.completedFuture(null)
                : putLeaderValue(caller, leader, value);
    }

    private CompletionStage<ProclaimResponse> proclaim(Caller caller, ProclaimRequest request) {
        if (!request.hasLeader()) {
            return CompletableFuture.failedFuture(new RequestException(NO_LEADER_FIELD));
        }
        return putLeaderValue(caller, request.getLeader(), request.getValue())
                .thenApply(txnResponse -> ProclaimResponse.newBuilder()
                        .setHeader(txnResponse.getHeader())
                        .build());
    }

    private CompletionStage<TxnResponse> putLeaderValue(Caller caller, LeaderKey leader, ByteString value) {
        RequestOp put = LockKeys.put(leader.getKey(), value, leader.getLease());
        return updateIfUnchanged(caller, leader, put).thenApply(txnResponse -> {
            if (!txnResponse.getSucceeded()) {
                throw new RequestException(NOT_LEADER);
            }
            return txnResponse;
        });
    }

    private CompletionStage<ResignResponse> resign(Caller caller, ResignRequest request) {
        if (!request.hasLeader()) {
            return CompletableFuture.failedFuture(new RequestException(NO_LEADER_FIELD));
        }
        return updateIfUnchanged(
                        caller,
                        request.getLeader(),
                        LockKeys.delete(request.getLeader().getKey()))
                .thenApply(txnResponse -> ResignResponse.newBuilder()
                        .setHeader(txnResponse.getHeader())
                        .build());
    }

    /** Applies an operation to a candidate's key if the key still has the same create revision. */
    private CompletionStage<TxnResponse> updateIfUnchanged(Caller caller, LeaderKey leader, RequestOp change) {
        return kv.txn(
                caller,
                TxnRequest.newBuilder()
                        .addCompare(LockKeys.createRevisionEquals(leader.getKey(), leader.getRev()))
                        .addSuccess(change)
                        .build());
    }

    private CompletionStage<LeaderResponse> leader(Caller caller, LeaderRequest request) {
        return queue.head(caller, request.getName()).thenApply(first -> {
            if (first.getKvsCount() == 0) {
                throw new RequestException(NO_LEADER);
            }
            return LeaderResponse.newBuilder()
                    .setHeader(first.getHeader())
                    .setKv(first.getKvs(0))
                    .build();
        });
    }
}
