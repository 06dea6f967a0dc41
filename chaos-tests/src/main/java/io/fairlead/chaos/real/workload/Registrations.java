package io.fairlead.chaos.real.workload;

import io.fairlead.chaos.real.Session;
import java.util.concurrent.CompletableFuture;

/** Registers instances through the Eureka API, and looks them up through the native API. */
final class Registrations extends Lifetimes {
    private static final String APP = "CHAOS";

    @Override
    CompletableFuture<?> begin(Session session, long id) {
        String instance = "{\"instance\":{\"instanceId\":\"" + id + "\",\"hostName\":\"localhost\",\"app\":\"" + APP
                + "\",\"ipAddr\":\"127.0.0.1\",\"status\":\"UP\",\"dataCenterInfo\":{\"name\":\"MyOwn\"},"
                + "\"leaseInfo\":{\"durationInSecs\":" + TTL_SECONDS + "}}}";
        return Http.send(session, "POST", "/eureka/apps/" + APP, instance).thenApply(Http::body);
    }

    @Override
    CompletableFuture<Boolean> renew(Session session, long id) {
        return Http.send(session, "PUT", path(id), "").thenApply(Http::isFound);
    }

    @Override
    CompletableFuture<?> end(Session session, long id) {
        return Http.send(session, "DELETE", path(id), "").thenApply(Http::isFound);
    }

    private static String path(long id) {
        return "/eureka/apps/" + APP + "/" + id;
    }

    /** Checks for the instance through the native API, because Eureka lookups may be stale. */
    @Override
    CompletableFuture<Boolean> isAlive(Session session, long id) {
        String path = "/registry/v1/services/" + APP + "/instances/" + id + "?consistent";
        return Http.send(session, "GET", path, "").thenApply(Http::isFound);
    }
}
