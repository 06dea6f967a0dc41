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
import io.fairlead.server.rpc.Reply;
import io.fairlead.server.rpc.RpcError;
import io.fairlead.server.rpc.Rpcs;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** etcd's Election service. A candidate that cancels its call while waiting is removed from the queue. */
final class ElectionService {
    private static final String SERVICE = "v3electionpb.Election/";
    private static final RpcError NOT_LEADER = new RpcError(Code.UNKNOWN, "election: not leader");
    private static final RpcError NO_LEADER = new RpcError(Code.UNKNOWN, "election: no leader");
    private static final RpcError NO_LEADER_FIELD = new RpcError(Code.UNKNOWN, "\"leader\" field must be provided");

    private final LockQueue queue;
    private final KvOperations kv;
    private final SessionLeases sessions;
    private final ElectionObservers observers;

    /** Creates the service. Each candidate is stored as a key. */
    ElectionService(LockQueue queue, KvOperations kv, SessionLeases sessions, ElectionObservers observers) {
        this.queue = queue;
        this.kv = kv;
        this.sessions = sessions;
        this.observers = observers;
    }

    /** Registers this service's methods. */
    void addTo(Rpcs rpcs) {
        rpcs.unary(
                SERVICE + "Campaign",
                CampaignRequest.getDefaultInstance(),
                CampaignResponse.getDefaultInstance(),
                this::campaign);
        rpcs.unary(
                SERVICE + "Proclaim",
                ProclaimRequest.getDefaultInstance(),
                ProclaimResponse.getDefaultInstance(),
                this::proclaim);
        rpcs.unary(
                SERVICE + "Leader",
                LeaderRequest.getDefaultInstance(),
                LeaderResponse.getDefaultInstance(),
                this::leader);
        rpcs.unary(
                SERVICE + "Resign",
                ResignRequest.getDefaultInstance(),
                ResignResponse.getDefaultInstance(),
                this::resign);
        rpcs.streaming(
                SERVICE + "Observe",
                LeaderRequest.getDefaultInstance(),
                LeaderResponse.getDefaultInstance(),
                observers::observe);
    }

    private void campaign(Caller caller, CampaignRequest request, Reply reply) {
        SessionLeases.respond(
                queue.withMemory(request.getName(), request.getValue(), () -> win(caller, request)), reply);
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
                                    .whenComplete((response, failure) -> {
                                        if (failure != null) {
                                            queue.abandon(entry, failure);
                                        }
                                    });
                        }));
    }

    /** Updates the candidate's value if its lease campaigns again with a different one. */
    private CompletionStage<?> ensureValue(
            Caller caller, LeaderKey leader, LockQueue.QueueEntry entry, ByteString value) {
        return entry.keyValue().getValue().equals(value)
                ? CompletableFuture.completedFuture(null)
                : putLeaderValue(caller, leader, value);
    }

    private void proclaim(Caller caller, ProclaimRequest request, Reply reply) {
        if (!request.hasLeader()) {
            reply.fail(NO_LEADER_FIELD);
            return;
        }
        SessionLeases.respond(
                putLeaderValue(caller, request.getLeader(), request.getValue())
                        .thenApply(txnResponse -> ProclaimResponse.newBuilder()
                                .setHeader(txnResponse.getHeader())
                                .build()),
                reply);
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

    private void resign(Caller caller, ResignRequest request, Reply reply) {
        if (!request.hasLeader()) {
            reply.fail(NO_LEADER_FIELD);
            return;
        }
        SessionLeases.respond(
                updateIfUnchanged(
                                caller,
                                request.getLeader(),
                                LockKeys.delete(request.getLeader().getKey()))
                        .thenApply(txnResponse -> ResignResponse.newBuilder()
                                .setHeader(txnResponse.getHeader())
                                .build()),
                reply);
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

    private void leader(Caller caller, LeaderRequest request, Reply reply) {
        SessionLeases.respond(
                queue.head(caller, request.getName()).thenApply(first -> {
                    if (first.getKvsCount() == 0) {
                        throw new RequestException(NO_LEADER);
                    }
                    return LeaderResponse.newBuilder()
                            .setHeader(first.getHeader())
                            .setKv(first.getKvs(0))
                            .build();
                }),
                reply);
    }
}
