package io.fairlead.server.adapter.etcd;

import io.fairlead.kv.KvCommand;
import io.fairlead.kv.KvError;
import io.fairlead.kv.KvResult;
import io.fairlead.kv.Lease;
import io.fairlead.kv.proto.LeaseGrantRequest;
import io.fairlead.kv.proto.LeaseGrantResponse;
import io.fairlead.kv.proto.LeaseRevokeRequest;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.Replica;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Grants, renews and revokes leases as etcd does: IDs are generated on request, and the minimum TTL outlasts a leader
 * election.
 *
 * @param minTtlSeconds the minimum TTL; shorter TTLs are raised to it
 */
record LeaseOperations(Replica replica, EtcdResponder responder, long minTtlSeconds) {
    /** Grants a lease. An ID is generated if {@code id} is 0. */
    CompletionStage<LeaseGrantResponse> grant(Caller caller, long id, long ttlSeconds) {
        if (ttlSeconds > Lease.MAX_SECONDS) {
            return CompletableFuture.failedFuture(new RequestException(EtcdErrors.of(KvError.LEASE_TTL_TOO_LARGE)));
        }
        LeaseGrantRequest request = LeaseGrantRequest.newBuilder()
                .setID(id == 0 ? ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE) : id)
                .setTTL(Math.max(ttlSeconds, minTtlSeconds))
                .setHolder(replica.tokenLeases().holderOf(caller))
                .build();
        return replica.write(caller, KvCommand.Kind.LEASE_GRANT, request).thenCompose(result -> {
            if (id == 0 && result.isError() && result.error() == KvError.LEASE_EXISTS) {
                return grant(caller, id, ttlSeconds);
            }
            return CompletableFuture.completedFuture(responder.toMessage(result, LeaseGrantResponse.parser()));
        });
    }

    /** Revokes a lease and deletes its keys. */
    CompletionStage<KvResult> revoke(Caller caller, long id) {
        return replica.write(
                caller,
                KvCommand.Kind.LEASE_REVOKE,
                LeaseRevokeRequest.newBuilder().setID(id).build());
    }

    /** Renews a lease. Returns its new TTL in seconds, or 0 if it no longer exists. */
    CompletionStage<Long> renew(Caller caller, long id) {
        return replica.renew(caller, id);
    }
}
