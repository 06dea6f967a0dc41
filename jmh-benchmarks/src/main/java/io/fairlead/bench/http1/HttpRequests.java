package io.fairlead.bench.http1;

import io.fairlead.bench.load.Operation;
import io.fairlead.bench.load.Workload;
import java.nio.charset.StandardCharsets;
import java.util.Base64;

/** What operations are in an API over HTTP. */
public interface HttpRequests {

    /** A whole request, in ASCII. */
    String of(Operation operation, long key);

    /** Puts and reads of etcd's JSON gateway. */
    static HttpRequests gateway(Workload workload) {
        String value = Base64.getEncoder().encodeToString(new byte[workload.valueBytes()]);
        return (operation, number) -> {
            String digits = Long.toString(number);
            String name = "k" + "0".repeat(workload.keyBytes() - 1 - digits.length()) + digits;
            String key = "{\"key\":\"" + Base64.getEncoder().encodeToString(name.getBytes(StandardCharsets.US_ASCII));
            return switch (operation) {
                case PUT -> request("POST /v3/kv/put", key + "\",\"value\":\"" + value + "\"}");
                case GET -> request("POST /v3/kv/range", key + "\"}");
                default -> throw new IllegalArgumentException("the gateway is not asked for " + operation.label());
            };
        };
    }

    /** A key is an instance of a service of ten: a put registers it, a renewal is its heartbeat, a read fetches all. */
    static HttpRequests eureka() {
        return (operation, key) -> {
            String service = "SERVICE-" + key / 10;
            return switch (operation) {
                case PUT, GRANT -> request("POST /eureka/apps/" + service, instance(service, key));
                case RENEW -> request("PUT /eureka/apps/" + service + "/i" + key + "?status=UP", "");
                case GET -> request("GET /eureka/apps", "");
                default -> throw new IllegalArgumentException("Eureka has no " + operation.label());
            };
        };
    }

    /** Each registration says something new, so that none can be passed over. */
    private static String instance(String service, long key) {
        return """
    {"instance":{"app":"%s","instanceId":"i%d","hostName":"192.0.2.1","ipAddr":"192.0.2.1","status":"UP",\
    "port":{"$":8080,"@enabled":"true"},"leaseInfo":{"durationInSecs":3600},"metadata":{"build":"%d"},\
    "dataCenterInfo":{"@class":"com.netflix.appinfo.InstanceInfo$DefaultDataCenterInfo","name":"MyOwn"}}}""".formatted(service, key, System.nanoTime());
    }

    private static String request(String line, String body) {
        return line + " HTTP/1.1\r\nHost: 127.0.0.1\r\nAccept: application/json\r\nAccept-Encoding: gzip\r\n"
                + "Content-Type: application/json\r\nContent-Length: " + body.length() + "\r\n\r\n" + body;
    }
}
