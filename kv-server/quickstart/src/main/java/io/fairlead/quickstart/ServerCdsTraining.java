package io.fairlead.quickstart;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Map;

/** Sends typical first requests to a new member, so that {@code bin/faster-start} can archive the classes they load. */
public final class ServerCdsTraining {
    private static final long TIMEOUT_MILLIS = 10_000;
    private static final List<String> HTTP_PATHS = List.of("/health", "/readyz", "/version", "/metrics");
    private static final Map<String, String> GATEWAY = Map.of(
            "/v3/kv/put", "{\"key\":\"YQ==\",\"value\":\"YQ==\"}",
            "/v3/kv/range", "{\"key\":\"YQ==\"}");

    private ServerCdsTraining() {}

    /** Sends the requests to the client port given as the first argument. */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        int port = Integer.parseInt(arguments[0]);
        try (EtcdClient client = new EtcdClient(port, TIMEOUT_MILLIS)) {
            client.watchPrefix("a", 0, event -> {}, () -> {});
            long lease = client.grantLease(60);
            client.put("a", "1", lease);
            client.keepAlive(lease);
            client.getPrefix("a");
            client.status();
        }
        HttpClient web = HttpClient.newHttpClient();
        URI member = URI.create("http://127.0.0.1:" + port);
        for (String page : HTTP_PATHS) {
            web.send(HttpRequest.newBuilder(member.resolve(page)).build(), HttpResponse.BodyHandlers.discarding());
        }
        for (Map.Entry<String, String> call : GATEWAY.entrySet()) {
            HttpRequest request = HttpRequest.newBuilder(member.resolve(call.getKey()))
                    .POST(HttpRequest.BodyPublishers.ofString(call.getValue()))
                    .build();
            web.send(request, HttpResponse.BodyHandlers.discarding());
        }
        System.exit(0); // Exit now instead of waiting for the client's threads to stop.
    }
}
