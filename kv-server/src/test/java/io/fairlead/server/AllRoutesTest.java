package io.fairlead.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.fairlead.server.HttpTester.HttpResult;
import io.fairlead.server.api.http.WebRoutes.Route;
import io.fairlead.server.embedded.process.FreePort;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks rules that apply to all HTTP routes. New routes are covered automatically. */
class AllRoutesTest {
    private static final String OPENAPI_PATH = "/registry/v1/openapi.json";

    /** Valid request bodies, keyed by route suffix. All other routes get an empty JSON object. */
    private static final Map<String, String> BODIES = Map.of(
            "/v1/agent/service/register",
            "{\"Name\":\"x\"}",
            "/v1/agent/check/register",
            "{\"Name\":\"x\",\"ServiceID\":\"x\",\"TTL\":\"1m\"}",
            "/v1/agent/check/update/{id*}",
            "{\"Status\":\"passing\"}",
            "/v1/catalog/register",
            "{\"Node\":\"n\",\"Address\":\"10.0.0.1\",\"Service\":{\"Service\":\"x\"}}",
            "/v1/catalog/deregister",
            "{\"Node\":\"n\"}",
            "/v1/import",
            "[{\"key\":\"x\"}]",
            "/v1/txn",
            "[{\"KV\":{\"Verb\":\"get\",\"Key\":\"x\"}}]",
            "PUT /registry/v1/services/{service}/instances/{id}",
            "{\"host\":\"10.0.0.1\"}",
            "POST /registry/v1/releases",
            "{\"instances\":[{\"service\":\"x\",\"id\":\"x\",\"weight\":2}]}",
            "/apps/{app}",
            "{\"instance\":{\"instanceId\":\"x\",\"app\":\"X\",\"hostName\":\"x\",\"ipAddr\":\"10.0.0.1\","
                    + "\"dataCenterInfo\":{\"@class\":\"x\",\"name\":\"MyOwn\"}}}");

    /** The suffixes of the routes that require no authentication. */
    private static final List<String> PUBLIC_ROUTES = List.of(
            OPENAPI_PATH,
            "/liveness", // Liveness probes have no credentials.
            "/readiness", // Readiness probes have no credentials.
            "/ns/operator/metrics", // Nacos clients check the server's health here before they authenticate.
            "/actuator/health",
            "/auth/v1/oidc",
            "/auth/v1/oidc/start",
            "/auth/v1/oidc/finish",
            "/auth/v1/oidc/device",
            "/auth/v1/oidc/device/poll",
            "/auth/v1/session", // Signs in, or says why a session has ended.
            "/v1/cs/health",
            "/admin/core/state",
            "/console/server/state", // Reports only the emulated Nacos version.
            "/asg/{name}/status", // Reports only that auto scaling groups do not exist.
            "/peerreplication/batch"); // Each item of the batch is authorized separately.

    /** Matches the routes that Consul serves without a token. {@code ConsulTokenlessTest} checks what they reveal. */
    private static final String CONSUL_LISTS =
            "GET /v1/((status|catalog|health|session)/.*|agent/(services|checks|members))";

    @Test
    void openapi_document_lists_exactly_the_served_routes() throws IOException {
        try (TestMember member = new TestMember()) {
            HttpTester http = new HttpTester(member.port());
            Set<String> served = new TreeSet<>();
            for (Route route : member.routes().all()) {
                if (route.template().matches("/(registry|config|cluster|auth)/.*")) {
                    served.add(route.method() + " " + route.template());
                }
            }

            JsonNode description = http.send("GET", OPENAPI_PATH).json();
            Set<String> described = new TreeSet<>();
            description
                    .get("paths")
                    .properties()
                    .forEach(path -> path.getValue().fieldNames().forEachRemaining(name -> {
                        if (!name.equals("parameters")) {
                            described.add(name.toUpperCase(Locale.ROOT) + " " + path.getKey());
                        }
                    }));

            assertThat(described).isEqualTo(served);
        }
    }

    /** {@link TeamRoutesTest} covers the callers who have valid credentials or an anonymous role. */
    @ParameterizedTest
    @ValueSource(strings = {"missing", "expired"})
    @Tag("extended")
    void every_non_public_route_rejects_missing_and_expired_credentials(String credentials) throws IOException {
        try (TestMember member = new TestMember(
                "--enable-v2",
                "--zookeeper-port=" + FreePort.next(),
                "--auth-token-ttl=" + (credentials.equals("expired") ? 1 : 300))) {
            HttpTester http = new HttpTester(member.port());
            http.send("PUT", "/registry/v1/services/x/instances/x", "{\"host\":\"10.0.0.1\"}");
            http.send("PUT", "/config/v1/documents/x", "x");
            AdapterSupport.enableAuthentication(http);
            String[] headers = credentials.equals("missing")
                    ? new String[0]
                    : new String[] {"Authorization", AdapterSupport.awaitExpiredRootToken(http)};
            SoftAssertions softly = new SoftAssertions();
            for (Route route : member.routes().all()) {
                String name = route.method() + " " + route.template();
                // The console's static files contain no cluster data.
                boolean isConsole = route.template().matches("/(ui.*)?");
                boolean isFiltered = credentials.equals("missing") && name.matches(CONSUL_LISTS);
                if (isConsole || isFiltered || PUBLIC_ROUTES.stream().anyMatch(route.template()::endsWith)) {
                    continue;
                }
                String path = route.template()
                                .replace("{version}", "1")
                                .replace("{resource*}", "x/default/main/x")
                                .replace("{file}", "x-default.yml")
                                .replaceAll("\\{[^}]*}", "x")
                        + "?from=1&to=1&value=UP&percent=5&revision=1&enable=true"
                        + "&serviceName=x&ip=x&port=1&dataId=x&content=x&namespaceId=public&Listening-Configs=x%02x%02%01";
                String body = route.method().equals("GET")
                        ? ""
                        : BODIES.entrySet().stream()
                                .filter(known -> name.endsWith(known.getKey()))
                                .map(Map.Entry::getValue)
                                .findFirst()
                                .orElse("{}");
                HttpResult response = http.send(route.method(), path, body, headers);
                List<Integer> expectedStatuses = route.template().matches("/(v1|nacos|v2/(cs|ns|core|console)|v3)/.*")
                        ? List.of(401, 403)
                        : List.of(401); // The Consul and Nacos APIs respond with 403.
                softly.assertThat(response.status())
                        .as(name + " " + response.body())
                        .isIn(expectedStatuses);
            }
            softly.assertAll();
        }
    }
}
