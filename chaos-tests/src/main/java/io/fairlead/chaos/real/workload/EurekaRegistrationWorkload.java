package io.fairlead.chaos.real.workload;

import io.fairlead.chaos.real.ClientSession;
import java.util.concurrent.CompletableFuture;

/** Registers instances through the Eureka API, and looks them up through the native API. */
final class EurekaRegistrationWorkload extends TtlWorkload {
    private static final String APP = "CHAOS";

    @Override
    CompletableFuture<?> createWithTtl(ClientSession session, long id) {
        String instance = "{\"instance\":{\"instanceId\":\"" + id + "\",\"hostName\":\"localhost\",\"app\":\"" + APP
                + "\",\"ipAddr\":\"127.0.0.1\",\"status\":\"UP\",\"dataCenterInfo\":{\"name\":\"MyOwn\"},"
                + "\"leaseInfo\":{\"durationInSecs\":" + TTL_SECONDS + "}}}";
        return HttpCalls.send(session, "POST", "/eureka/apps/" + APP, instance)
                .thenApply(HttpCalls::requireSuccessBody);
    }

    @Override
    CompletableFuture<Boolean> renew(ClientSession session, long id) {
        return HttpCalls.send(session, "PUT", instancePath(id), "").thenApply(HttpCalls::isFound);
    }

    @Override
    CompletableFuture<?> revoke(ClientSession session, long id) {
        return HttpCalls.send(session, "DELETE", instancePath(id), "").thenApply(HttpCalls::isFound);
    }

    private static String instancePath(long id) {
        return "/eureka/apps/" + APP + "/" + id;
    }

    /** Checks for the instance through the native API, because Eureka lookups may be stale. */
    @Override
    CompletableFuture<Boolean> isAlive(ClientSession session, long id) {
        String path = "/registry/v1/services/" + APP + "/instances/" + id + "?consistent";
        return HttpCalls.send(session, "GET", path, "").thenApply(HttpCalls::isFound);
    }
}
