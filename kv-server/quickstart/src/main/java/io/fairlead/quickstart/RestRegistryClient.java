package io.fairlead.quickstart;

import com.fasterxml.jackson.databind.JsonNode;
import io.fairlead.cli.kvctl.client.HttpApiClient;
import io.fairlead.server.common.Json;
import java.io.IOException;
import java.net.URI;

/** A client for the registry's native REST API. */
final class RestRegistryClient implements RegistryClient {
    private static final String SERVICES = "/registry/v1/services/";

    private final HttpApiClient members;
    private final String instance;

    RestRegistryClient(HttpApiClient members, String service, String id) {
        this.members = members;
        this.instance = SERVICES + service + "/instances/" + id;
    }

    @Override
    public void register(int port, int ttlSeconds) {
        JsonNode body = Json.MAPPER
                .createObjectNode()
                .put("host", "127.0.0.1")
                .put("port", port)
                .put("ttlSeconds", ttlSeconds);
        members.send("PUT", instance, body);
    }

    @Override
    public boolean renew() {
        return RegistryClient.sendHeartbeat(members, "POST", instance + "/heartbeat");
    }

    @Override
    public void drain() {
        members.send("POST", instance + "/drain", null);
    }

    @Override
    public void deregister() {
        members.send("DELETE", instance + "?why=upgraded", null);
    }

    @Override
    public URI resolveInstance(String service) throws IOException {
        return resolve(members, service);
    }

    /** Returns the address of the instance that the registry selects for a service. */
    static URI resolve(HttpApiClient members, String service) throws IOException {
        JsonNode response = members.send("GET", SERVICES + service + "/resolve", null);
        JsonNode chosen = response.path("instances").path(0);
        if (chosen.isMissingNode()) {
            throw new IOException("no available instance of " + service + ": " + response);
        }
        return URI.create("http://" + chosen.path("host").asText() + ":"
                + chosen.path("port").asInt());
    }
}
