package io.fairlead.quickstart;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;

/** Sends typical first requests to a new member, so that {@code bin/faster-start} can archive the classes they load. */
public final class ServerCdsTraining {
    private static final long TIMEOUT_MILLIS = 10_000;

    /** One request per line: the method, the path and an optional JSON body. */
    private static final String REQUESTS = """
            GET /health
            GET /readyz
            GET /version
            POST /v3/kv/put {"key":"YQ==","value":"YQ=="}
            POST /v3/kv/range {"key":"YQ=="}
            PUT /registry/v1/services/a/instances/1 {"host":"127.0.0.1","port":1,"ttlSeconds":60,"metadata":{"a":"b"}}
            POST /registry/v1/services/a/instances/1/heartbeat
            GET /registry/v1/services/a?available
            PUT /v1/kv/a 1
            GET /v1/kv/a
            PUT /v1/catalog/register {"Node":"a","Address":"127.0.0.1","Service":{"Service":"a","Meta":{"a":"b"}}}
            PUT /v1/agent/service/register {"Name":"a","ID":"2","Check":{"TTL":"60s"}}
            PUT /v1/agent/check/pass/service:2
            GET /v1/health/service/a?passing
            GET /v1/catalog/services
            POST /eureka/apps/A {"instance":{"app":"A","hostName":"a","ipAddr":"127.0.0.1","dataCenterInfo":{"name":"MyOwn"}}}
            PUT /eureka/apps/A/a
            GET /eureka/apps
            GET /eureka/apps/delta
            POST /nacos/v1/ns/instance?serviceName=a&ip=127.0.0.1&port=3
            GET /nacos/v1/ns/instance/list?serviceName=a
            POST /nacos/v1/cs/configs?dataId=a&group=a&content=a
            GET /nacos/v1/cs/configs?dataId=a&group=a
            DELETE /registry/v1/services/a/instances/1
            GET /metrics
            """;

    private ServerCdsTraining() {}

    /** Sends the requests to the client port given as the first argument. */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        int port = Integer.parseInt(arguments[0]);
        try (EtcdClient client = new EtcdClient(port, TIMEOUT_MILLIS)) {
            client.watchPrefix("a", 0).awaitNextResponse();
            long lease = client.grantLease(60);
            client.put("a", "1", lease);
            client.keepAlive(lease);
            client.getPrefix("a");
            client.status();
        }
        HttpClient web =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
        URI member = URI.create("http://127.0.0.1:" + port);
        for (String line : REQUESTS.lines().toList()) {
            String[] parts = line.split(" ", 3);
            HttpRequest request = HttpRequest.newBuilder(member.resolve(parts[1]))
                    .header("Content-Type", "application/json")
                    .method(parts[0], HttpRequest.BodyPublishers.ofString(parts.length > 2 ? parts[2] : ""))
                    .build();
            web.send(request, HttpResponse.BodyHandlers.discarding());
        }
        System.exit(0); // Exit now instead of waiting for the client's threads to stop.
    }
}
