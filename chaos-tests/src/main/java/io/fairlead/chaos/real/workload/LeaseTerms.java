package io.fairlead.chaos.real.workload;

import io.fairlead.chaos.real.Session;
import java.util.concurrent.CompletableFuture;

/** Grants, renews and revokes etcd leases through the JSON gateway. */
final class LeaseTerms extends Lifetimes {
    @Override
    CompletableFuture<?> begin(Session session, long id) {
        return Http.ask(session, "lease/grant", "{\"ID\":" + id + ",\"TTL\":" + TTL_SECONDS + "}");
    }

    @Override
    CompletableFuture<Boolean> renew(Session session, long id) {
        return Http.ask(session, "lease/keepalive", "{\"ID\":" + id + "}")
                .thenApply(answer -> answer.at("/result/TTL").asLong() > 0);
    }

    @Override
    CompletableFuture<?> end(Session session, long id) {
        return Http.ask(session, "lease/revoke", "{\"ID\":" + id + "}");
    }

    @Override
    CompletableFuture<Boolean> isAlive(Session session, long id) {
        return Http.ask(session, "lease/timetolive", "{\"ID\":" + id + "}")
                .thenApply(answer -> answer.path("grantedTTL").asLong() > 0);
    }

    @Override
    public void finish(Session session) throws Exception {
        seeThemEnd(session);
    }
}
