package io.fairlead.chaos.real.workload;

import io.fairlead.chaos.real.Session;
import java.util.concurrent.CompletableFuture;

/** Instances of a service that use the registry's own API. */
final class NativeRegistrations extends Lifetimes {
    private static final String INSTANCES = "/registry/v1/services/native/instances/";

    @Override
    CompletableFuture<?> begin(Session session, long id) {
        String instance = "{\"host\":\"127.0.0.1\",\"ttlSeconds\":" + TTL_SECONDS + "}";
        return Http.send(session, "PUT", INSTANCES + id, instance).thenApply(Http::body);
    }

    @Override
    CompletableFuture<Boolean> renew(Session session, long id) {
        return Http.send(session, "POST", INSTANCES + id + "/heartbeat", "").thenApply(Http::isFound);
    }

    @Override
    CompletableFuture<?> end(Session session, long id) {
        return Http.send(session, "DELETE", INSTANCES + id, "").thenApply(Http::isFound);
    }

    @Override
    CompletableFuture<Boolean> isAlive(Session session, long id) {
        return Http.send(session, "GET", INSTANCES + id + "?consistent", "").thenApply(Http::isFound);
    }
}
