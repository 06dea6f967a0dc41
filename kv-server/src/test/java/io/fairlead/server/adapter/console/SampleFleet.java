package io.fairlead.server.adapter.console;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.fairlead.server.HttpTester;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Fills a cluster with 60 services of 8 instances in four namespaces, through four APIs, and with 36 documents. It
 * serves their health checks, which need {@code --registry-check-allow=127.0.0.0/8}. No other address is probed.
 */
final class SampleFleet implements AutoCloseable {
    private static final List<String> SERVICES = splitIntoWords("""
            cart catalog checkout orders pricing promotions reviews search wishlist recommendations payments
            payments-gateway ledger invoices refunds fraud tax wallet api-gateway auth users sessions email sms""");
    private static final List<String> COMMENTS = List.of("first version", "more connections", "prepare the sale");
    private static final int INSTANCES = 8;

    private final HttpTester http;
    private final HttpServer health;
    private int services;

    private interface Registration {
        void register(String service, int number, String host, String zone, String version);
    }

    SampleFleet(HttpTester http) throws IOException {
        this.http = http;
        health = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        health.createContext("/", exchange -> {
            boolean isUp = exchange.getRequestURI().getPath().equals("/up");
            byte[] body = (isUp ? "UP" : "database: pool exhausted").getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(isUp ? 200 : 503, body.length);
            exchange.getResponseBody().write(body);
            exchange.close();
        });
        health.start();

        registerServices(SERVICES, nativeApiRegistrar("prod"));
        registerServices(SERVICES.subList(0, 12), nativeApiRegistrar("staging"));
        registerServices(SERVICES.subList(10, 24), this::registerWithNacos);
        registerServices(
                splitIntoWords("legacy-crm legacy-hr legacy-mail legacy-portal legacy-reports"),
                this::registerWithEureka);
        registerServices(splitIntoWords("kafka postgres redis elasticsearch vault"), this::registerWithConsul);
        sendJsonExpectingSuccess(
                "PUT",
                "/v1/agent/check/update/service:kafka-4",
                "{'Status':'critical','Output':'<img src=x onerror=alert(1)> is 98% full'}");
        sendJsonExpectingSuccess("POST", "/registry/v1/services/catalog/instances/catalog-1/drain?namespace=prod", "");
        List.of("test", "staging", "prod").forEach(this::publishSampleDocuments);
        sendJsonExpectingSuccess("PUT", "/config/v1/namespaces/staging?displayName=Preview", "");
    }

    private static List<String> splitIntoWords(String text) {
        return List.of(text.split("\\s+"));
    }

    private void registerServices(List<String> names, Registration registration) {
        for (String service : names) {
            String network = "10.1." + services++ + ".";
            IntStream.range(0, INSTANCES)
                    .parallel()
                    .forEach(i -> registration.register(
                            service,
                            i,
                            network + (10 + i),
                            "eu-west-1" + "abc".charAt(i % 3),
                            i < 6 ? "2.3.1" : "2.4.0"));
        }
    }

    private Registration nativeApiRegistrar(String namespace) {
        return (service, number, host, zone, version) -> {
            boolean isChecked =
                    namespace.equals("prod") && List.of("payments", "fraud").contains(service);
            String address = isChecked
                    ? "'host':'127.0.0.1','port':%d,'check':{'kind':'http','path':'%s','timeoutSeconds':5}"
                            .formatted(
                                    health.getAddress().getPort(),
                                    service.equals("fraud") || number < 2 ? "/down" : "/up")
                    : "'host':'" + host + "','port':8080";
            sendJsonExpectingSuccess(
                    "PUT",
                    "/registry/v1/services/%s/instances/%<s-%d?namespace=%s".formatted(service, number, namespace),
                    "{%s,'zone':'%s','metadata':{'version':'%s'},'ttlSeconds':0}".formatted(address, zone, version));
        };
    }

    /** Registers an ephemeral instance with a long timeout, because a persistent instance would be probed. */
    private void registerWithNacos(String service, int number, String host, String zone, String version) {
        String metadata =
                "version=" + version + ",preserved.heart.beat.timeout=3600000,preserved.ip.delete.timeout=3600000";
        sendJsonExpectingSuccess(
                "POST",
                "/nacos/v1/ns/instance?namespaceId=test&port=8080&serviceName=%s&ip=%s&metadata=%s"
                        .formatted(service, host, URLEncoder.encode(metadata, StandardCharsets.UTF_8)),
                "");
    }

    private void registerWithEureka(String service, int number, String host, String zone, String version) {
        sendJsonExpectingSuccess("POST", "/eureka/apps/" + service, """
                {'instance':{'app':'%s','hostName':'%s','ipAddr':'%<s','dataCenterInfo':{'name':'MyOwn'},
                'leaseInfo':{'durationInSecs':3600},'metadata':{'zone':'%s','version':'%s'}}}""".formatted(service, host, zone, version));
    }

    private void registerWithConsul(String service, int number, String host, String zone, String version) {
        sendJsonExpectingSuccess("PUT", "/v1/agent/service/register", """
                {'Name':'%s','ID':'%<s-%d','Address':'%s','Port':9000,'Meta':{'version':'%s'},
                'Check':{'TTL':'1h','Status':'passing'}}""".formatted(service, number, host, version));
    }

    private void publishSampleDocuments(String namespace) {
        for (String service : SERVICES.subList(1, 13)) {
            for (int version = 1; version <= COMMENTS.size(); version++) {
                String path = "/config/v1/documents/%s.yml?namespace=%s&comment=%s"
                        .formatted(service, namespace, COMMENTS.get(version - 1).replace(' ', '+'));
                assertThat(http.send("PUT", path, settings(namespace, service, 10 * version))
                                .status())
                        .isLessThan(300);
            }
        }
    }

    private void sendJsonExpectingSuccess(String method, String path, String json) {
        HttpTester.HttpResult response =
                http.send(method, path, json.replace('\'', '"'), "content-type", "application/json");
        assertThat(response.status())
                .as("%s %s: %s", method, path, response.body())
                .isLessThan(300);
    }

    @Override
    public void close() {
        health.stop(0);
    }

    private static String settings(String namespace, String service, int poolSize) {
        return """
            server:
              port: 8080
              shutdown: graceful
            datasource:
              url: jdbc:postgresql://db-%s.internal/%s
              password: s3cret
              connection-timeout: 3s
              idle-timeout: 10m
              read-only: false
              pool-size: %d
            logging:
              level: INFO
            """.formatted(namespace, service, poolSize);
    }
}
