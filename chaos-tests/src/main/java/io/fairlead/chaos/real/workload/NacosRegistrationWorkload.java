package io.fairlead.chaos.real.workload;

import io.fairlead.chaos.real.ClientSession;
import java.util.concurrent.CompletableFuture;

/** Ephemeral instances of a service that use Nacos' HTTP API. They expire after Nacos' default of 30 seconds. */
final class NacosRegistrationWorkload extends TtlWorkload {
    private static final int SUCCESS = 10_200;
    private static final int NOT_FOUND = 20_404;

    @Override
    long lifetimeSeconds() {
        return 30;
    }

    @Override
    CompletableFuture<?> createWithTtl(ClientSession session, long id) {
        return HttpCalls.send(session, "POST", "/nacos/v1/ns/instance" + instanceQueryString(id), "")
                .thenApply(HttpCalls::requireSuccessBody);
    }

    @Override
    CompletableFuture<Boolean> renew(ClientSession session, long id) {
        return HttpCalls.send(session, "PUT", "/nacos/v1/ns/instance/beat" + instanceQueryString(id), "")
                .thenApply(response -> {
                    int code = HttpCalls.parseJson(HttpCalls.requireSuccessBody(response))
                            .path("code")
                            .asInt();
                    if (code != SUCCESS && code != NOT_FOUND) {
                        throw new IllegalStateException(response.body());
                    }
                    return code == SUCCESS;
                });
    }

    @Override
    CompletableFuture<?> revoke(ClientSession session, long id) {
        return HttpCalls.send(session, "DELETE", "/nacos/v1/ns/instance" + instanceQueryString(id), "")
                .thenApply(HttpCalls::requireSuccessBody);
    }

    /** Checks for the instance through the native API, because Nacos lookups may be stale. */
    @Override
    CompletableFuture<Boolean> isAlive(ClientSession session, long id) {
        return HttpCalls.send(session, "GET", "/registry/v1/services/nacos?consistent", "")
                .thenApply(response ->
                        HttpCalls.isFound(response) && response.body().contains('"' + hostNameForId(id) + '"'));
    }

    private static String instanceQueryString(long id) {
        return "?serviceName=nacos&port=1&ip=" + hostNameForId(id);
    }

    /**
     * Returns a unique host name, because Nacos identifies an instance by its address. Ephemeral instances are never
     * probed.
     */
    private static String hostNameForId(long id) {
        return "i" + id + ".invalid";
    }
}
