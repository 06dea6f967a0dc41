package io.fairlead.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.fairlead.server.HttpTester.Answer;
import io.fairlead.server.api.http.WebRoutes.Route;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What holds for every route there is, and for those that are added later. */
class AllRoutesTest {
    private static final String DESCRIPTION = "/registry/v1/openapi.json";

    /** Bodies that mean something, by the end of the route; for all others an empty object. */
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

    /** What everybody may ask. */
    private static final List<String> OPEN_TO_ALL = List.of(
            DESCRIPTION,
            "/liveness", // probes have no password
            "/readiness", // nor have these
            "/ns/operator/metrics", // whether this member is up, which clients of Nacos ask before they sign in
            "/actuator/health",
            "/v1/cs/health",
            "/admin/core/state",
            "/console/server/state", // which Nacos it stands in for
            "/asg/{name}/status", // says that there are no scaling groups
            "/peerreplication/batch"); // each of its parts has an answer of its own

    @Test
    void the_description_has_every_route_and_no_other() throws IOException {
        try (TestMember member = new TestMember()) {
            HttpTester http = new HttpTester(member.port());
            Set<String> served = new TreeSet<>();
            for (Route route : member.routes().all()) {
                if (route.template().matches("/(registry|config|cluster|auth)/.*")) {
                    served.add(route.method() + " " + route.template());
                }
            }

            JsonNode description = http.send("GET", DESCRIPTION).json();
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

    @Test
    void an_instance_has_the_fields_that_are_described() throws IOException {
        try (TestMember member = new TestMember()) {
            HttpTester http = new HttpTester(member.port());
            http.send(
                    "PUT",
                    "/registry/v1/services/x/instances/x",
                    "{\"host\":\"10.0.0.1\",\"port\":80,\"zone\":\"a\",\"metadata\":{\"a\":\"b\"},\"check\":{\"kind\":\"tcp\"}}");
            JsonNode instance = http.send("PUT", "/registry/v1/services/x/instances/x/status?value=DOWN")
                    .json();
            JsonNode described = http.send("GET", DESCRIPTION).json().at("/components/schemas/Instance/properties");

            List<String> fields = new ArrayList<>();
            instance.fieldNames().forEachRemaining(fields::add);
            List<String> known = new ArrayList<>();
            described.fieldNames().forEachRemaining(known::add);
            // Only an instance that registered through Consul's API has tags.
            fields.add("consulTags");
            assertThat(fields).containsExactlyInAnyOrderElementsOf(known);
        }
    }

    /** {@link TeamRoutesTest} covers the callers who have valid credentials or an anonymous role. */
    @ParameterizedTest
    @ValueSource(strings = {"nobody", "expired"})
    void no_route_forgets_to_ask_who_it_is(String who) throws IOException {
        try (TestMember member = new TestMember(
                "--enable-v2",
                "--zookeeper-port=" + FreePort.next(),
                "--auth-token-ttl=" + (who.equals("expired") ? 1 : 300))) {
            HttpTester http = new HttpTester(member.port());
            http.send("PUT", "/registry/v1/services/x/instances/x", "{\"host\":\"10.0.0.1\"}");
            http.send("PUT", "/config/v1/documents/x", "x");
            AdapterSupport.enableUsers(http);
            String[] headers = who.equals("nobody")
                    ? new String[0]
                    : new String[] {"Authorization", AdapterSupport.expiredToken(http)};
            SoftAssertions softly = new SoftAssertions();
            for (Route route : member.routes().all()) {
                String name = route.method() + " " + route.template();
                boolean isConsole = route.template().matches("/(ui.*)?"); // its files say nothing about the cluster
                if (isConsole || OPEN_TO_ALL.stream().anyMatch(route.template()::endsWith)) {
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
                Answer answer = http.send(route.method(), path, body, headers);
                List<Integer> nameless = route.template().matches("/(v1|nacos|v2/(cs|ns|core|console)|v3)/.*")
                        ? List.of(401, 403)
                        : List.of(401); // Consul and Nacos say 403
                softly.assertThat(answer.status())
                        .as(name + " " + answer.body())
                        .isIn(nameless);
            }
            softly.assertAll();
        }
    }
}
