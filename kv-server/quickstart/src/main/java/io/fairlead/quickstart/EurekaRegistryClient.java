package io.fairlead.quickstart;

import com.fasterxml.jackson.databind.JsonNode;
import io.fairlead.cli.kvctl.client.HttpApiClient;
import io.fairlead.server.common.Json;
import java.io.IOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

/** A client for the Eureka API. Like other Eureka clients, it selects among the instances itself. */
final class EurekaRegistryClient implements RegistryClient {
    private static final String APPS = "/eureka/apps/";

    private final HttpApiClient members;
    private final String service;
    private final String id;

    EurekaRegistryClient(HttpApiClient members, String service, String id) {
        this.members = members;
        this.service = service;
        this.id = id;
    }

    private String instancePath() {
        return APPS + service + "/" + id;
    }

    @Override
    public void register(int port, int ttlSeconds) throws IOException {
        String json = """
                {"instance": {"instanceId": "%s", "app": "%s", "hostName": "127.0.0.1", "ipAddr": "127.0.0.1",
                  "port": {"$": %d, "@enabled": "true"}, "status": "UP", "leaseInfo": {"durationInSecs": %d},
                  "dataCenterInfo": {"name": "MyOwn"}}}""".formatted(id, service, port, ttlSeconds);
        members.send("POST", APPS + service, Json.MAPPER.readTree(json));
    }

    @Override
    public boolean renew() {
        return RegistryClient.sendHeartbeat(members, "PUT", instancePath());
    }

    @Override
    public void drain() {
        members.send("PUT", instancePath() + "/status?value=OUT_OF_SERVICE", null);
    }

    @Override
    public void deregister() {
        members.send("DELETE", instancePath(), null);
    }

    @Override
    public URI resolveInstance(String targetService) throws IOException {
        JsonNode response = members.send("GET", APPS + targetService, null);
        List<URI> up = new ArrayList<>();
        for (JsonNode each : response.path("application").path("instance")) {
            if (each.path("status").asText().equals("UP")) {
                up.add(URI.create("http://" + each.path("ipAddr").asText() + ":"
                        + each.path("port").path("$").asInt()));
            }
        }
        if (up.isEmpty()) {
            throw new IOException("no available instance of " + targetService + ": " + response);
        }
        return up.get(ThreadLocalRandom.current().nextInt(up.size()));
    }
}
