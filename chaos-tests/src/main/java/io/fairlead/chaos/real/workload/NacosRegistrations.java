package io.fairlead.chaos.real.workload;

import io.fairlead.chaos.real.Cluster;
import io.fairlead.chaos.real.Member;
import io.fairlead.chaos.real.Session;
import java.util.concurrent.CompletableFuture;

/** Ephemeral instances of a service that use Nacos' HTTP API. They expire after Nacos' default of 30 seconds. */
final class NacosRegistrations extends Lifetimes {
    private static final int SUCCESS = 10_200;
    private static final int NOT_FOUND = 20_404;

    @Override
    long lifetimeSeconds() {
        return 30;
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
        return Http.send(session, "POST", "/nacos/v1/ns/instance" + query(id), "")
                .thenApply(Http::body);
    }

    @Override
    CompletableFuture<Boolean> renew(Session session, long id) {
        return Http.send(session, "PUT", "/nacos/v1/ns/instance/beat" + query(id), "")
                .thenApply(response -> {
                    int code = Http.json(Http.body(response)).path("code").asInt();
                    if (code != SUCCESS && code != NOT_FOUND) {
                        throw new IllegalStateException(response.body());
                    }
                    return code == SUCCESS;
                });
    }

    @Override
    CompletableFuture<?> end(Session session, long id) {
        return Http.send(session, "DELETE", "/nacos/v1/ns/instance" + query(id), "")
                .thenApply(Http::body);
    }

    /** Checks for the instance through the native API, because Nacos lookups may be stale. */
    @Override
    CompletableFuture<Boolean> isAlive(Session session, long id) {
        return Http.send(session, "GET", "/registry/v1/services/nacos?consistent", "")
                .thenApply(response -> Http.isFound(response) && response.body().contains('"' + host(id) + '"'));
    }

    private static String query(long id) {
        return "?serviceName=nacos&port=1&ip=" + host(id);
    }

    /**
     * Returns a unique host name, because Nacos identifies an instance by its address. Ephemeral instances are never
     * probed.
     */
    private static String host(long id) {
        return "i" + id + ".invalid";
    }
}
