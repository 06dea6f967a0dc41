package io.fairlead.quickstart;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.net.URI;

/** A client for the registry's native REST API. */
final class RestRegistryClient implements RegistryClient {
    private static final String SERVICES = "/registry/v1/services/";

    private final FailoverHttpClient members;
    private final String instance;

    RestRegistryClient(FailoverHttpClient members, String service, String id) {
        this.members = members;
        this.instance = SERVICES + service + "/instances/" + id;
    }

    @Override
    public void register(int port, int ttlSeconds) throws IOException {
        String json = "{\"host\": \"127.0.0.1\", \"port\": %d, \"ttlSeconds\": %d}";
        members.requestWithRetry("PUT", instance, json.formatted(port, ttlSeconds));
    }

    @Override
    public boolean renew() throws IOException {
        return members.requestWithRetry("POST", instance + "/heartbeat", "").status() != 404;
    }

    @Override
    public void drain() throws IOException {
        members.requestWithRetry("POST", instance + "/drain", "");
    }

    @Override
    public void deregister() throws IOException {
        members.requestWithRetry("DELETE", instance + "?why=upgraded", "");
    }

    @Override
    public URI resolveInstance(String service) throws IOException {
        return resolve(members, service);
    }

    /** Returns the address of the instance that the registry selects for a service. */
    static URI resolve(FailoverHttpClient members, String service) throws IOException {
        FailoverHttpClient.Response response = members.request("GET", SERVICES + service + "/resolve", "");
        JsonNode chosen = response.body().path("instances").path(0);
        if (chosen.isMissingNode()) {
            throw new IOException("no available instance of " + service + ": " + response);
        }
        return URI.create("http://" + chosen.path("host").asText() + ":"
                + chosen.path("port").asInt());
    }
}
