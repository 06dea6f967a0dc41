package io.fairlead.server.service.registry;

import static io.fairlead.server.AdapterSupport.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.fairlead.kv.FeatureLevel;
import io.fairlead.kv.auth.Need;
import io.fairlead.server.AdapterSupport;
import io.fairlead.server.HttpTester;
import io.fairlead.server.HttpTester.HttpResult;
import io.fairlead.server.embedded.EmbeddedMember;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.replica.StoreOps;

/** Calls the registry's APIs of one member. JSON is written with single quotes. */
final class RegistryClient {
    static final String SERVICES = "/registry/v1/services/";

    final HttpTester http;
    final Replica replica;

    /** Creates a client, and waits until the member has reached the highest feature level. */
    RegistryClient(EmbeddedMember member) {
        http = AdapterSupport.httpClientFor(member);
        replica = member.server().replica();
        eventually(() -> {
            assertThat(replica.featureLevel()).isEqualTo(FeatureLevel.SUPPORTED);
            assertThat(http.send("GET", SERVICES + "any?consistent").status()).isEqualTo(200);
        });
    }

    HttpResult send(String method, String path, String body) {
        return http.send(
                method,
                path.startsWith("/") ? path : SERVICES + path,
                body.replace('\'', '"'),
                "content-type",
                "application/json",
                "accept",
                "application/json");
    }

    /**
     * Sends a request and asserts that it succeeds. A path without a leading slash is relative to {@link #SERVICES}.
     */
    HttpResult sendExpectingOk(String method, String path, String body) {
        HttpResult response = send(method, path, body);
        assertThat(response.status())
                .as("%s %s: %s", method, path, response.body())
                .isLessThan(300);
        return response;
    }

    HttpResult sendExpectingOk(String method, String path) {
        return sendExpectingOk(method, path, "");
    }

    JsonNode fetchInstance(String instance) {
        return sendExpectingOk("GET", instance + "?consistent").json();
    }

    boolean hasInstance(String instance) {
        int status = send("GET", instance + "?consistent", "").status();
        assertThat(status).isIn(200, 404);
        return status == 200;
    }

    int countPassingInstances(String service) {
        return sendExpectingOk("GET", "/v1/health/service/" + service + "?passing&stale")
                .json()
                .size();
    }

    long countKeys(String prefix) {
        return replica.read(
                        Caller.SERVER,
                        Need.NOTHING,
                        Replica.Freshness.LINEARIZABLE,
                        Replica.Length.LONG,
                        store -> StoreOps.read(store, StoreOps.prefix(prefix)).getCount())
                .toCompletableFuture()
                .join();
    }

    static String eurekaRegistrationJson(String app, String id) {
        return "{'instance':{'app':'%s','instanceId':'%s','hostName':'h','ipAddr':'192.0.2.1','status':'UP','metadata':{'v':'1'},'leaseInfo':{'durationInSecs':3600},'dataCenterInfo':{'name':'MyOwn'}}}"
                .formatted(app, id);
    }

    static String consulRegistrationJson(String name, String check) {
        return "{'Name':'%s','Address':'192.0.2.1','Port':80,'Check':{%s}}".formatted(name, check);
    }
}
