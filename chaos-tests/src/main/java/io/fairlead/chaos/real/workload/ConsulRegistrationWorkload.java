package io.fairlead.chaos.real.workload;

import io.fairlead.chaos.real.ClientSession;
import java.util.concurrent.CompletableFuture;

/** Registers service instances with a TTL check through Consul's agent API. */
final class ConsulRegistrationWorkload extends TtlWorkload {
    /** A new TTL check is critical, and its instance is deregistered after one minute, which is the minimum in Consul. */
    @Override
    long lifetimeSeconds() {
        return 60;
    }

    @Override
    CompletableFuture<?> createWithTtl(ClientSession session, long id) {
        String service =
                "{\"ID\":\"c" + id + "\",\"Name\":\"consul-app\",\"Address\":\"127.0.0.1\",\"Check\":{\"TTL\":\""
                        + TTL_SECONDS + "s\",\"DeregisterCriticalServiceAfter\":\"1m\"}}";
        return HttpCalls.send(session, "PUT", "/v1/agent/service/register", service)
                .thenApply(HttpCalls::requireSuccessBody);
    }

    @Override
    CompletableFuture<Boolean> renew(ClientSession session, long id) {
        return HttpCalls.send(session, "PUT", "/v1/agent/check/pass/service:c" + id, "")
                .thenApply(HttpCalls::isFound);
    }

    @Override
    CompletableFuture<?> revoke(ClientSession session, long id) {
        return HttpCalls.send(session, "PUT", "/v1/agent/service/deregister/c" + id, "")
                .thenApply(HttpCalls::isFound);
    }

    @Override
    CompletableFuture<Boolean> isAlive(ClientSession session, long id) {
        return HttpCalls.send(session, "GET", "/v1/catalog/service/consul-app?consistent", "")
                .thenApply(response -> HttpCalls.requireSuccessBody(response).contains("\"c" + id + "\""));
    }
}
