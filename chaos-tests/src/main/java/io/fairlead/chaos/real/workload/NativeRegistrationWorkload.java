package io.fairlead.chaos.real.workload;

import io.fairlead.chaos.real.ClientSession;
import java.util.concurrent.CompletableFuture;

/** Registers service instances through the registry's native HTTP API. */
final class NativeRegistrationWorkload extends TtlWorkload {
    private static final String INSTANCES = "/registry/v1/services/native/instances/";

    @Override
    CompletableFuture<?> createWithTtl(ClientSession session, long id) {
        String instance = "{\"host\":\"127.0.0.1\",\"ttlSeconds\":" + TTL_SECONDS + "}";
        return HttpCalls.send(session, "PUT", INSTANCES + id, instance).thenApply(HttpCalls::requireSuccessBody);
    }

    @Override
    CompletableFuture<Boolean> renew(ClientSession session, long id) {
        return HttpCalls.send(session, "POST", INSTANCES + id + "/heartbeat", "")
                .thenApply(HttpCalls::isFound);
    }

    @Override
    CompletableFuture<?> revoke(ClientSession session, long id) {
        return HttpCalls.send(session, "DELETE", INSTANCES + id, "").thenApply(HttpCalls::isFound);
    }

    @Override
    CompletableFuture<Boolean> isAlive(ClientSession session, long id) {
        return HttpCalls.send(session, "GET", INSTANCES + id + "?consistent", "")
                .thenApply(HttpCalls::isFound);
    }
}
