package io.fairlead.server.service.registry;

import static io.fairlead.server.AdapterSupport.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.fairlead.server.AdapterSupport;
import io.fairlead.server.embedded.EmbeddedKv;
import io.fairlead.server.embedded.KvCluster;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests that an operator's overrides take precedence over an instance's reported values in every API, until they are
 * removed.
 */
@KvCluster(options = "--registry-override-retention=1h")
class OverridesTest {
    private static final String REPORT =
            "{'host':'h','ttlSeconds':600,'weight':2,'zone':'east','metadata':{'v':'1','old':'x'}}";

    private RegistryClient client;

    @BeforeEach
    void createRegistryClient(EmbeddedKv kv) {
        client = new RegistryClient(kv.members().get(0));
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "drain    | POST  | /drain                       | \"\"                       | /effectiveStatus | DRAINING       | UP",
                "status   | PUT   | /status?value=OUT_OF_SERVICE | \"\"                       | /effectiveStatus | OUT_OF_SERVICE | UP",
                "weight   | PATCH | \"\"                           | {'weight':0}             | /weight          | 0.0            | 2.0",
                "zone     | PATCH | \"\"                           | {'zone':null}            | /zone            | \"\"             | east",
                "metadata | PATCH | \"\"                           | {'metadata':{'v':'2'}}   | /metadata/v      | 2              | 1",
                "metadata | PATCH | \"\"                           | {'metadata':{'old':null}}| /metadata/old    | \"\"             | x"
            })
    void override_survives_a_registration_and_can_be_undone(
            String field, String method, String path, String body, String pointer, String overridden, String reported) {
        String instance = "each/instances/" + field;
        client.sendExpectingOk("PUT", instance, REPORT);
        client.sendExpectingOk(method, instance + path, body);

        client.sendExpectingOk("PUT", instance, REPORT.replace("'h'", "'moved'"));
        assertThat(client.fetchInstance(instance).at(pointer).asText()).isEqualTo(overridden);

        JsonNode undone = client.sendExpectingOk("DELETE", instance + "/overrides?field=" + field)
                .json();
        assertThat(undone.at(pointer).asText()).isEqualTo(reported);
        assertThat(undone.has("overrides")).isFalse();
    }

    @Test
    void reported_values_are_updated_while_overridden() {
        String instance = "below/instances/a";
        client.sendExpectingOk("PUT", instance, REPORT);
        client.sendExpectingOk(
                "POST",
                "/registry/v1/releases",
                "{'instances':[{'service':'below','id':'a','weight':9,'metadata':{'canary':'yes'}}]}");

        JsonNode layered = client.sendExpectingOk("PUT", instance, "{'host':'h','weight':5,'metadata':{'v':'3'}}")
                .json();
        assertThat(layered.get("weight").asDouble()).isEqualTo(9);
        assertThat(layered.get("metadata").toString()).isEqualTo("{\"canary\":\"yes\",\"v\":\"3\"}");
        assertThat(layered.at("/reported/weight").asDouble()).isEqualTo(5);

        assertThat(client.sendExpectingOk("DELETE", instance + "/overrides")
                        .json()
                        .get("weight")
                        .asDouble())
                .isEqualTo(5);
        assertThat(client.send("DELETE", instance + "/overrides?field=port", "").body())
                .contains("'port'", "weight");
    }

    @Test
    @Tag("extended")
    void overrides_survive_an_expiry_and_a_restart_but_not_a_deregistration(EmbeddedKv kv) {
        drainAndAwaitExpiry("away/instances/back");
        kv.members().get(0).stop();
        kv.heal();
        createRegistryClient(kv);

        assertThat(client.sendExpectingOk("PUT", "away/instances/back", REPORT)
                        .json()
                        .get("available")
                        .asBoolean())
                .isFalse();
        client.sendExpectingOk("DELETE", "away/instances/back");
        assertThat(client.sendExpectingOk("PUT", "away/instances/back", REPORT)
                        .json()
                        .get("available")
                        .asBoolean())
                .isTrue();
    }

    @Test
    @Tag("extended")
    void overrides_of_an_expired_instance_are_deleted_after_the_retention() {
        try (EmbeddedKv kv =
                EmbeddedKv.builder().options("--registry-override-retention=1s").start()) {
            createRegistryClient(kv);
            client.sendExpectingOk("PUT", "away/instances/present", REPORT);
            client.sendExpectingOk("POST", "away/instances/present/drain");
            drainAndAwaitExpiry("away/instances/gone");

            eventually(() -> assertThat(client.countKeys("@sys/registry/overrides/public/DEFAULT_GROUP/away/"))
                    .isEqualTo(1));
            assertThat(client.sendExpectingOk("PUT", "away/instances/gone", REPORT)
                            .json()
                            .get("available")
                            .asBoolean())
                    .isTrue();
        }
    }

    @Test
    void only_a_kept_mark_survives_the_graceful_restart_of_an_application_that_marks_itself() {
        assertOnlyKeptMarkSurvives(
                "kept-http/instances/a",
                () -> client.sendExpectingOk("PUT", "kept-http/instances/a", REPORT),
                "kept-http/instances/a/status?value=OUT_OF_SERVICE",
                "DELETE",
                "kept-http/instances/a");
        assertOnlyKeptMarkSurvives(
                "kept-eureka/instances/a",
                () -> client.sendExpectingOk(
                        "POST", "/eureka/apps/KEPT-EUREKA", RegistryClient.eurekaRegistrationJson("KEPT-EUREKA", "a")),
                "/eureka/apps/KEPT-EUREKA/a/status?value=DOWN",
                "DELETE",
                "/eureka/apps/KEPT-EUREKA/a");
        assertOnlyKeptMarkSurvives(
                "kept/instances/kept",
                () -> client.sendExpectingOk(
                        "PUT", "/v1/agent/service/register", "{'Name':'kept','Address':'127.0.0.1'}"),
                "/v1/agent/service/maintenance/kept?enable=true&reason=stopping",
                "PUT",
                "/v1/agent/service/deregister/kept");
    }

    private void assertOnlyKeptMarkSurvives(
            String instance, Runnable start, String mark, String method, String removal) {
        Runnable stop = () -> {
            client.sendExpectingOk("PUT", mark);
            client.sendExpectingOk(method, removal);
            client.send(method, removal, ""); // A client repeats a request whose response was lost.
        };
        start.run();
        stop.run();
        start.run();
        assertThat(client.fetchInstance(instance).get("available").asBoolean()).isTrue();

        client.sendExpectingOk("PUT", instance + "/status?value=OUT_OF_SERVICE&keep&why=disk");
        client.sendExpectingOk("POST", instance + "/drain");
        stop.run();
        start.run();
        JsonNode restarted = client.fetchInstance(instance);
        assertThat(restarted.get("effectiveStatus").asText()).as(instance).isEqualTo("OUT_OF_SERVICE");
        assertThat(restarted.at("/overrides/reason").asText()).isEqualTo("disk");

        stop.run();
        client.sendExpectingOk("DELETE", instance + "/status");
        start.run();
        assertThat(client.fetchInstance(instance).get("available").asBoolean()).isTrue();
    }

    private void drainAndAwaitExpiry(String instance) {
        client.sendExpectingOk("PUT", instance, REPORT);
        client.sendExpectingOk("POST", instance + "/drain");
        client.sendExpectingOk("PUT", instance, "{'host':'h','ttlSeconds':2}");
        eventually(() -> assertThat(client.hasInstance(instance)).isFalse());
    }

    @Test
    void nacos_overrides_survive_reregistration() {
        String instance = "/nacos/v1/ns/instance?serviceName=nacos&ip=192.0.2.1&port=80";
        client.sendExpectingOk("POST", instance + "&metadata=v%3D1");
        client.sendExpectingOk("PUT", instance + "&enabled=false&weight=7&metadata=canary%3Dyes");

        client.sendExpectingOk("DELETE", instance);
        client.sendExpectingOk("POST", instance + "&metadata=v%3D2");
        JsonNode host = client.sendExpectingOk("GET", instance).json();
        assertThat(host.get("enabled").asBoolean()).isFalse();
        assertThat(host.get("weight").asDouble()).isEqualTo(7);
        assertThat(host.get("metadata").toString()).isEqualTo("{\"canary\":\"yes\",\"v\":\"2\"}");

        client.sendExpectingOk("PUT", instance + "&enabled=true");
        assertThat(client.sendExpectingOk("GET", instance).json().get("enabled").asBoolean())
                .isTrue();
    }

    @Test
    void nacos_can_enable_an_instance_that_registers_as_disabled() {
        String instance = "/nacos/v1/ns/instance?serviceName=warming&ip=192.0.2.1&port=80";
        client.sendExpectingOk("POST", instance + "&enabled=false");
        client.sendExpectingOk("PUT", instance + "&enabled=true");

        client.sendExpectingOk("POST", instance + "&enabled=false");

        assertThat(client.sendExpectingOk("GET", instance).json().get("enabled").asBoolean())
                .isTrue();
    }

    @Test
    void consul_keeps_maintenance_with_its_reason_and_shows_a_drain() {
        String service = RegistryClient.consulRegistrationJson("web", "'TTL':'10m','Status':'passing'");
        client.sendExpectingOk("PUT", "/v1/agent/service/register", service);
        client.sendExpectingOk("PUT", "/v1/agent/service/maintenance/web?enable=true&reason=disk");
        client.sendExpectingOk("PUT", "/v1/agent/service/register", service);
        assertThat(client.sendExpectingOk("GET", "/v1/health/checks/web").json().findValuesAsText("Notes"))
                .contains("disk");
        client.sendExpectingOk("PUT", "/v1/agent/service/maintenance/web?enable=false");
        assertThat(client.countPassingInstances("web")).isEqualTo(1);

        client.sendExpectingOk("POST", "web/instances/web/drain");
        client.sendExpectingOk("PUT", "/v1/agent/check/warn/service:web");
        client.sendExpectingOk("PUT", "/v1/agent/check/pass/service:web");
        assertThat(client.countPassingInstances("web")).isZero();
        client.sendExpectingOk("DELETE", "web/instances/web/drain");
        assertThat(client.countPassingInstances("web")).isEqualTo(1);
    }

    @Test
    void removing_a_status_through_eureka_restores_the_status_of_an_instance_of_another_api() {
        client.sendExpectingOk("PUT", "foreign/instances/a", REPORT);
        client.sendExpectingOk("PUT", "/eureka/apps/FOREIGN/a/status?value=OUT_OF_SERVICE");

        client.sendExpectingOk("DELETE", "/eureka/apps/FOREIGN/a/status");

        assertThat(client.fetchInstance("foreign/instances/a").get("available").asBoolean())
                .isTrue();
    }

    @Test
    void eureka_keeps_metadata_that_an_operator_has_set() {
        client.sendExpectingOk("POST", "/eureka/apps/SHOP", RegistryClient.eurekaRegistrationJson("SHOP", "a"));
        client.sendExpectingOk("PUT", "/eureka/apps/SHOP/a/metadata?v=2");

        client.sendExpectingOk("POST", "/eureka/apps/SHOP", RegistryClient.eurekaRegistrationJson("SHOP", "a"));

        assertThat(client.sendExpectingOk("GET", "/eureka/apps/SHOP/a")
                        .json()
                        .at("/instance/metadata/v")
                        .asText())
                .isEqualTo("2");
    }

    @Test
    @Tag("extended")
    void permission_on_a_service_covers_its_overrides_and_is_needed_for_unchanged_requests_too() {
        try (EmbeddedKv kv = EmbeddedKv.start()) {
            RegistryClient open = new RegistryClient(kv.members().get(0));
            String report = "{\"host\":\"h\",\"ttlSeconds\":0}";
            open.sendExpectingOk("PUT", "theirs/instances/a", report);
            AdapterSupport.enableAuthentication(open.http, "@sys/registry/instances/public/DEFAULT_GROUP/ours/");
            String[] app = {"Authorization", AdapterSupport.fetchAuthToken(open.http, "app")};
            String ours = RegistryClient.SERVICES + "ours/instances/a";

            assertThat(List.of(
                            open.http.send("PUT", ours, report, app).status(),
                            open.http.send("POST", ours + "/drain", "", app).status(),
                            open.http
                                    .send(
                                            "POST",
                                            "/registry/v1/releases",
                                            "{\"instances\":[{\"service\":\"ours\",\"id\":\"a\",\"weight\":4}]}",
                                            app)
                                    .status(),
                            open.http.send("DELETE", ours, "", app).status(),
                            open.http
                                    .send(
                                            "POST",
                                            "/registry/v1/releases",
                                            "{\"documents\":[{\"name\":\"a.txt\",\"content\":\"a\"}]}",
                                            app)
                                    .status(),
                            open.http
                                    .send("PUT", RegistryClient.SERVICES + "theirs/instances/a", report, app)
                                    .status(),
                            open.http
                                    .send("DELETE", RegistryClient.SERVICES + "theirs/instances/a", "", app)
                                    .status()))
                    .containsExactly(200, 200, 200, 204, 403, 403, 403);
        }
    }
}
