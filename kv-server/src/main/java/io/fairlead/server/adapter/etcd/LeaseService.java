package io.fairlead.server.adapter.etcd;

import io.fairlead.kv.KvError;
import io.fairlead.kv.KvResult;
import io.fairlead.kv.auth.Need;
import io.fairlead.kv.proto.LeaseGrantRequest;
import io.fairlead.kv.proto.LeaseGrantResponse;
import io.fairlead.kv.proto.LeaseKeepAliveRequest;
import io.fairlead.kv.proto.LeaseKeepAliveResponse;
import io.fairlead.kv.proto.LeaseLeasesRequest;
import io.fairlead.kv.proto.LeaseLeasesResponse;
import io.fairlead.kv.proto.LeaseRevokeRequest;
import io.fairlead.kv.proto.LeaseRevokeResponse;
import io.fairlead.kv.proto.LeaseStatus;
import io.fairlead.kv.proto.LeaseTimeToLiveRequest;
import io.fairlead.kv.proto.LeaseTimeToLiveResponse;
import io.fairlead.kv.wire.ProtoWriter;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.replica.Replica.Freshness;
import io.fairlead.server.replica.Replica.Length;
import io.fairlead.server.rpc.Reply;
import io.fairlead.server.rpc.Rpcs;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;

/** etcd's Lease service. */
final class LeaseService {
    private static final String SERVICE = "etcdserverpb.Lease/";

    private final Replica replica;
    private final EtcdResponder responder;
    private final LeaseOperations leases;
    private final AtomicLong freeRenewalPlaces = new AtomicLong(KeepAliveStream.MAX_PENDING);

    /** Creates the service for {@code replica}. */
    LeaseService(Replica replica, EtcdResponder responder, LeaseOperations leases) {
        this.replica = replica;
        this.responder = responder;
        this.leases = leases;
    }

    /** Registers this service's methods. */
    void addTo(Rpcs rpcs) {
        rpcs.unary(
                SERVICE + "LeaseGrant",
                LeaseGrantRequest.getDefaultInstance(),
                LeaseGrantResponse.getDefaultInstance(),
                responder.message((caller, request) -> leases.grant(caller, request.getID(), request.getTTL())));
        rpcs.unary(
                SERVICE + "LeaseRevoke",
                LeaseRevokeRequest.getDefaultInstance(),
                LeaseRevokeResponse.getDefaultInstance(),
                (caller, request, reply) -> responder.sendResult(leases.revoke(caller, request.getID()), reply));
        rpcs.unary(
                SERVICE + "LeaseTimeToLive",
                LeaseTimeToLiveRequest.getDefaultInstance(),
                LeaseTimeToLiveResponse.getDefaultInstance(),
                this::timeToLive);
        rpcs.unary(
                SERVICE + "LeaseLeases",
                LeaseLeasesRequest.getDefaultInstance(),
                LeaseLeasesResponse.getDefaultInstance(),
                this::list);
        rpcs.streaming(
                SERVICE + "LeaseKeepAlive",
                LeaseKeepAliveRequest.getDefaultInstance(),
                LeaseKeepAliveResponse.getDefaultInstance(),
                (caller, responses) -> new KeepAliveStream(
                        lease -> leases.renew(caller, lease), responder::header, responses, freeRenewalPlaces));
    }

    /** Gets the remaining TTL from the leader and the attached keys from the local store. */
    private void timeToLive(Caller caller, LeaseTimeToLiveRequest request, Reply reply) {
        responder.sendResult(
                replica.timeToLive(caller, request.getID()).thenCompose(time -> {
                    ProtoWriter response = new ProtoWriter(64, KvResult.MAX_BODY_BYTES);
                    response.writeInt64(LeaseTimeToLiveResponse.ID_FIELD_NUMBER, request.getID());
                    response.writeInt64(LeaseTimeToLiveResponse.TTL_FIELD_NUMBER, time.remainingSeconds());
                    response.writeInt64(LeaseTimeToLiveResponse.GRANTEDTTL_FIELD_NUMBER, time.grantedSeconds());
                    return request.getKeys() && time.grantedSeconds() > 0
                            ? withKeys(caller, request.getID(), response)
                            : CompletableFuture.completedFuture(result(replica.revision(), response));
                }),
                reply);
    }

    private CompletionStage<KvResult> withKeys(Caller caller, long lease, ProtoWriter response) {
        return replica.read(caller, Need.readingKeysOf(lease), Freshness.LINEARIZABLE, Length.LONG, store -> {
            store.leaseKeys(lease, key -> {
                response.writeMessage(LeaseTimeToLiveResponse.KEYS_FIELD_NUMBER, key, 0, key.length);
                return !response.hasOverflowed();
            });
            return result(store.currentRevision(), response);
        });
    }

    private void list(Caller caller, LeaseLeasesRequest request, Reply reply) {
        responder.sendResult(
                replica.read(caller, Need.readingLeases(), Freshness.LOCAL, Length.LONG, store -> {
                    ProtoWriter response = new ProtoWriter(512, KvResult.MAX_BODY_BYTES);
                    store.leases(Long.MIN_VALUE, lease -> {
                        if (!lease.isExpired()) {
                            int length = ProtoWriter.int64Size(LeaseStatus.ID_FIELD_NUMBER, lease.id());
                            response.writeMessageHeader(LeaseLeasesResponse.LEASES_FIELD_NUMBER, length);
                            response.writeInt64(LeaseStatus.ID_FIELD_NUMBER, lease.id());
                        }
                        return !response.hasOverflowed();
                    });
                    return result(store.currentRevision(), response);
                }),
                reply);
    }

    /** Wraps a directly encoded response. As objects, a million keys or leases would need many times more memory. */
    private static KvResult result(long revision, ProtoWriter response) {
        return response.hasOverflowed()
                ? KvResult.failed(KvError.RESPONSE_TOO_LARGE)
                : KvResult.of(revision, response.toByteArray());
    }
}
