package io.fairlead.chaos.real.workload;

import io.fairlead.chaos.real.ClientSession;
import java.util.concurrent.CompletableFuture;

/** Grants, renews and revokes etcd leases through the JSON gateway. */
final class LeaseWorkload extends TtlWorkload {
    @Override
    CompletableFuture<?> createWithTtl(ClientSession session, long id) {
        return HttpCalls.callGateway(session, "lease/grant", "{\"ID\":" + id + ",\"TTL\":" + TTL_SECONDS + "}");
    }

    @Override
    CompletableFuture<Boolean> renew(ClientSession session, long id) {
        return HttpCalls.callGateway(session, "lease/keepalive", "{\"ID\":" + id + "}")
                .thenApply(response -> response.at("/result/TTL").asLong() > 0);
    }

    @Override
    CompletableFuture<?> revoke(ClientSession session, long id) {
        return HttpCalls.send(session, "POST", "/v3/lease/revoke", "{\"ID\":" + id + "}")
                .thenApply(HttpCalls::isFound);
    }

    @Override
    CompletableFuture<Boolean> isAlive(ClientSession session, long id) {
        return HttpCalls.callGateway(session, "lease/timetolive", "{\"ID\":" + id + "}")
                .thenApply(response -> response.path("grantedTTL").asLong() > 0);
    }

    /** Does nothing, because self-preservation must not keep a plain lease. */
    @Override
    void endSelfPreservation(ClientSession session) {}
}
