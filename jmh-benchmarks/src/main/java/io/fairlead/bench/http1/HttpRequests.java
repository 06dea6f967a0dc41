package io.fairlead.bench.http1;

import io.fairlead.bench.load.Operation;
import io.fairlead.bench.load.Workload;
import java.nio.charset.StandardCharsets;
import java.util.Base64;

/** Translates benchmark operations into the requests of an HTTP API. */
public interface HttpRequests {

    /** Returns the complete HTTP request for an operation, as ASCII text. */
    String buildRequest(Operation operation, long key);

    /** Returns the put and get requests of etcd's JSON gateway. */
    static HttpRequests forEtcdJsonGateway(Workload workload) {
        String value = Base64.getEncoder().encodeToString(new byte[workload.valueBytes()]);
        return (operation, number) -> {
            String digits = Long.toString(number);
            String name = "k" + "0".repeat(workload.keyBytes() - 1 - digits.length()) + digits;
            String key = "{\"key\":\"" + Base64.getEncoder().encodeToString(name.getBytes(StandardCharsets.US_ASCII));
            return switch (operation) {
                case PUT -> formatHttpRequest("POST /v3/kv/put", key + "\",\"value\":\"" + value + "\"}");
                case GET -> formatHttpRequest("POST /v3/kv/range", key + "\"}");
                default ->
                    throw new IllegalArgumentException("the gateway workload does not support " + operation.label());
            };
        };
    }

    /**
     * Returns Eureka requests, where each key is an instance in a service of 10. A put registers the instance, a
     * renewal sends its heartbeat, and a get fetches the whole registry.
     */
    static HttpRequests forEureka() {
        return (operation, key) -> {
            String service = "SERVICE-" + key / 10;
            return switch (operation) {
                case PUT, GRANT -> formatHttpRequest("POST /eureka/apps/" + service, instanceJson(service, key));
                case RENEW -> formatHttpRequest("PUT /eureka/apps/" + service + "/i" + key + "?status=UP", "");
                case GET -> formatHttpRequest("GET /eureka/apps", "");
                default -> throw new IllegalArgumentException("Eureka does not support " + operation.label());
            };
        };
    }

    /** Returns a registration body with unique metadata, so that the server cannot skip it as unchanged. */
    private static String instanceJson(String service, long key) {
        return """
    {"instance":{"app":"%s","instanceId":"i%d","hostName":"192.0.2.1","ipAddr":"192.0.2.1","status":"UP",\
    "port":{"$":8080,"@enabled":"true"},"leaseInfo":{"durationInSecs":3600},"metadata":{"build":"%d"},\
    "dataCenterInfo":{"@class":"com.netflix.appinfo.InstanceInfo$DefaultDataCenterInfo","name":"MyOwn"}}}""".formatted(service, key, System.nanoTime());
    }

    private static String formatHttpRequest(String line, String body) {
        return line + " HTTP/1.1\r\nHost: 127.0.0.1\r\nAccept: application/json\r\nAccept-Encoding: gzip\r\n"
                + "Content-Type: application/json\r\nContent-Length: " + body.length() + "\r\n\r\n" + body;
    }
}
