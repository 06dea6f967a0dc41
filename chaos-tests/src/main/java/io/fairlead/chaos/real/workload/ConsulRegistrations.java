package io.fairlead.chaos.real.workload;

import io.fairlead.chaos.real.Cluster;
import io.fairlead.chaos.real.Member;
import io.fairlead.chaos.real.Session;
import java.util.concurrent.CompletableFuture;

/** Instances of a service that use Consul's agent API, with a TTL check. */
final class ConsulRegistrations extends Lifetimes {
    /** A new TTL check is critical, and its instance is deregistered after one minute, which is the minimum in Consul. */
    @Override
    long lifetimeSeconds() {
        return 60;
    }

    /** Self-preservation would keep the abandoned instances for 10 minutes. */
    @Override
    public void arrange(Cluster cluster) {
        cluster.members().forEach(Member::disableSelfPreservation);
    }

    @Override
    public void finish(Session session) throws Exception {
        seeThemEnd(session);
    }

    @Override
    CompletableFuture<?> begin(Session session, long id) {
        String service =
                "{\"ID\":\"c" + id + "\",\"Name\":\"consul-app\",\"Address\":\"127.0.0.1\",\"Check\":{\"TTL\":\""
                        + TTL_SECONDS + "s\",\"DeregisterCriticalServiceAfter\":\"1m\"}}";
        return Http.send(session, "PUT", "/v1/agent/service/register", service).thenApply(Http::body);
    }

    @Override
    CompletableFuture<Boolean> renew(Session session, long id) {
        return Http.send(session, "PUT", "/v1/agent/check/pass/service:c" + id, "")
                .thenApply(Http::isFound);
    }

    @Override
    CompletableFuture<?> end(Session session, long id) {
        return Http.send(session, "PUT", "/v1/agent/service/deregister/c" + id, "")
                .thenApply(Http::isFound);
    }

    @Override
    CompletableFuture<Boolean> isAlive(Session session, long id) {
        return Http.send(session, "GET", "/v1/catalog/service/consul-app?consistent", "")
                .thenApply(response -> Http.body(response).contains("\"c" + id + "\""));
    }
}
