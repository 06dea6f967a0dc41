package io.fairlead.server.adapter.rest;

import static io.fairlead.server.AdapterSupport.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.etcd.jetcd.api.PutRequest;
import io.fairlead.server.HttpTester;
import io.fairlead.server.HttpTester.HttpResult;
import io.fairlead.server.TestMember;
import io.fairlead.server.common.Json;
import io.fairlead.server.service.registry.InstanceLease;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.yaml.snakeyaml.Yaml;

/** Tests the native HTTP API of the service registry. Each test uses its own service. */
class RegistryRoutesTest {
    private static final String SERVICES = "/registry/v1/services/";

    private static TestMember member;
    private static HttpTester http;

    @BeforeAll
    static void startMember() throws IOException {
        member = new TestMember();
        http = new HttpTester(member.port());
    }

    @AfterAll
    static void stopMember() throws IOException {
        member.close();
    }

    private static JsonNode registerInstance(String service, String id, String extraFields) {
        String ttl = extraFields.contains("ttlSeconds") ? "" : ",\"ttlSeconds\":3600";
        HttpResult response = http.send(
                "PUT",
                SERVICES + service + "/instances/" + id,
                "{\"host\":\"10.1.0.7\",\"port\":8080" + ttl + extraFields + "}");
        assertThat(response.status()).as(response.body()).isEqualTo(200);
        return response.json();
    }

    private static void putRawInstanceRecord(String path, String value) {
        member.kvStub()
                .put(PutRequest.newBuilder()
                        .setKey(TestMember.utf8("@sys/registry/instances/public/DEFAULT_GROUP/" + path))
                        .setValue(TestMember.utf8(value))
                        .build());
    }

    private static List<String> fetchInstanceIds(String service, String query) {
        return http.send("GET", SERVICES + service + query).json().findValuesAsText("id");
    }

    @Test
    void repeated_lookup_shows_the_current_revision_and_every_change_of_its_service() {
        registerInstance("repeated", "a", "");
        JsonNode first = http.send("GET", SERVICES + "repeated?available").json();

        long revision = registerInstance("unrelated", "a", "").path("revision").asLong();
        JsonNode second = http.send("GET", SERVICES + "repeated?available").json();
        assertThat(second.path("revision").asLong()).isGreaterThanOrEqualTo(revision);
        assertThat(second.path("instances")).isEqualTo(first.path("instances"));

        http.send("POST", SERVICES + "repeated/instances/a/drain");
        assertThat(fetchInstanceIds("repeated", "?available")).isEmpty();
        assertThat(fetchInstanceIds("repeated", "")).containsExactly("a");
        registerInstance("repeated", "b", "");
        assertThat(fetchInstanceIds("repeated", "?available")).containsExactly("b");
    }

    @Test
    void misspelled_namespace_is_refused_and_other_unknown_parameters_get_a_warning() {
        registerInstance("typos", "a", "");
        String instance = SERVICES + "typos/instances/a";

        assertThat(http.send("DELETE", instance + "?namspace=prod").status()).isEqualTo(400);
        assertThat(http.send("GET", instance + "?gruop=other").status()).isEqualTo(400);

        HttpResult kept = http.send("GET", instance + "?ticket=7&tenant=public");
        assertThat(kept.status()).isEqualTo(200);
        assertThat(kept.headers().firstValue("warning").orElse("")).contains("'ticket'", "'tenant'");
    }

    @Test
    void no_documented_parameter_counts_as_unknown() throws IOException {
        try (InputStream in = UnknownInput.class.getResourceAsStream("openapi.yaml")) {
            JsonNode api = Json.MAPPER.valueToTree(new Yaml().load(in));
            assertThat(api.findParents("in").stream()
                            .filter(parameter -> parameter.path("in").asText().equals("query"))
                            .map(parameter -> parameter.path("name").asText().toLowerCase(Locale.ROOT)))
                    .isNotEmpty()
                    .isSubsetOf(UnknownInput.PARAMETERS);
        }
    }

    @Test
    void conflicting_check_and_checks_fields_get_a_warning() {
        String instance = SERVICES + "both/instances/a";
        JsonNode read = http.send(
                        "PUT",
                        instance,
                        "{\"host\":\"127.0.0.1\",\"port\":" + member.port()
                                + ",\"check\":{\"kind\":\"http\",\"path\":\"/health\"}}")
                .json();
        assertThat(http.send("PUT", instance, read.toString()).headers().firstValue("warning"))
                .isEmpty();

        read.withObject("/checks/0/definition").put("intervalMillis", 2345);

        assertThat(http.send("PUT", instance, read.toString())
                        .headers()
                        .firstValue("warning")
                        .orElse(""))
                .contains("leave out 'check'");
        http.send("DELETE", instance);
    }

    @Test
    void instance_is_found_as_soon_as_it_is_registered() {
        registerInstance("orders", "a", ",\"metadata\":{\"version\":\"v1\"}");

        JsonNode found = http.send("GET", SERVICES + "ORDERS").json().get("instances");
        assertThat(found).hasSize(1);
        assertThat(found.get(0).get("host").asText()).isEqualTo("10.1.0.7");
        assertThat(found.get(0).get("metadata").get("version").asText()).isEqualTo("v1");
        assertThat(found.get(0).get("available").asBoolean()).isTrue();
        assertThat(found.get(0).get("change").get("why").asText()).isEqualTo("registered");
    }

    @Test
    @Tag("extended")
    void instance_without_heartbeats_expires_after_its_ttl() {
        registerInstance("mortal", "lives", ",\"ttlSeconds\":600");
        InstanceLease lease = InstanceLease.findForInstance(http, "mortal", "lives");
        assertThat(lease.fetchGrantedTtlSeconds()).isEqualTo(600);

        long startNanos = System.nanoTime();
        registerInstance("mortal", "dies", ",\"ttlSeconds\":3");
        eventually(() -> assertThat(fetchInstanceIds("mortal", "")).containsExactly("lives"));

        assertThat(Duration.ofNanos(System.nanoTime() - startNanos)).isGreaterThanOrEqualTo(Duration.ofMillis(2_900));
        lease.assertRenewedBy(() -> assertThat(http.send("POST", SERVICES + "mortal/instances/lives/heartbeat")
                        .status())
                .isEqualTo(204));
        assertThat(http.send("POST", SERVICES + "mortal/instances/dies/heartbeat")
                        .status())
                .isEqualTo(404);
    }

    @Test
    void draining_instance_is_listed_but_not_available() {
        registerInstance("drained", "a", "");
        registerInstance("drained", "b", "");

        http.send("POST", SERVICES + "drained/instances/a/drain");

        assertThat(fetchInstanceIds("drained", "")).containsExactly("a", "b");
        assertThat(fetchInstanceIds("drained", "?available")).containsExactly("b");
    }

    @Test
    void resolve_selects_available_instances_by_load_balancing_policy() {
        registerInstance("resolved", "busy", "");
        registerInstance("resolved", "idle", "");
        registerInstance("resolved", "leaving", "");
        http.send("POST", SERVICES + "resolved/instances/leaving/drain");
        http.send("POST", SERVICES + "resolved/instances/busy/heartbeat", "{\"connections\":9}");

        Awaitility.await()
                .untilAsserted(
                        () -> assertThat(fetchInstanceIds("resolved", "/resolve?policy=least-connections&count=3"))
                                .containsExactly("idle", "busy"));
        assertThat(fetchInstanceIds("resolved", "/resolve")).hasSize(1);
        assertThat(http.send("GET", SERVICES + "resolved/resolve?policy=best").body())
                .contains("weighted-round-robin");
        assertThat(http.send("GET", SERVICES + "nobody/resolve").status()).isEqualTo(404);
    }

    @Test
    void status_override_survives_reregistration_but_not_deregistration() {
        registerInstance("taken", "a", "");
        http.send("PUT", SERVICES + "taken/instances/a/status?value=out-of-service");
        registerInstance("taken", "a", "");
        assertThat(fetchInstanceIds("taken", "?available")).isEmpty();

        assertThat(http.send("DELETE", SERVICES + "taken/instances/a").status()).isEqualTo(204);
        assertThat(fetchInstanceIds("taken", "")).isEmpty();
        registerInstance("taken", "a", "");
        assertThat(fetchInstanceIds("taken", "?available")).containsExactly("a");
    }

    @Test
    void registry_can_be_read_at_an_earlier_revision() {
        JsonNode first = registerInstance("history", "a", ",\"weight\":2");
        http.send("PATCH", SERVICES + "history/instances/a", "{\"weight\":5,\"metadata\":{\"x\":\"1\"}}");
        http.send("DELETE", SERVICES + "history/instances/a");

        JsonNode historical = http.send("GET", SERVICES + "history?revision=" + first.get("revision"))
                .json()
                .get("instances");
        assertThat(historical).hasSize(1);
        assertThat(historical.get(0).get("weight").asInt()).isEqualTo(2);
        assertThat(fetchInstanceIds("history", "")).isEmpty();
        assertThat(http.send("GET", SERVICES + "history?ago=1s").status()).isEqualTo(200);
        assertThat(http.send("GET", SERVICES + "history?ago=yesterday").body()).contains("90s, 10m, 2h30m or 1d");
    }

    @Test
    void special_characters_in_names_are_preserved() {
        String name = "a%2Fb%22%3Cscript%3E%25";
        registerInstance(name, "10.0.0.1:x%2Fy:80", "");

        JsonNode found = http.send("GET", SERVICES + name).json();
        assertThat(found.get("service").asText()).isEqualTo("a/b\"<script>%");
        assertThat(found.get("instances").get(0).get("id").asText()).isEqualTo("10.0.0.1:x/y:80");
        assertThat(member.readKeysWithPrefix("@sys/registry/instances/public/DEFAULT_GROUP/a%2Fb\"<script>%25/")
                        .getKvsCount())
                .isEqualTo(1);
    }

    /** Any etcd client with permission can write arbitrary values under the registry's key prefix. */
    @ParameterizedTest
    @ValueSource(strings = {"null", "{\"host\":", "[[[", "{\"host\":\"h\"}"})
    void malformed_instance_record_does_not_hide_other_instances(String value) {
        registerInstance("foreign", "a", "");
        putRawInstanceRecord("foreign/b", value);
        putRawInstanceRecord("foreign/c", "[".repeat(2_000));
        registerInstance("foreign", "d", "");

        assertThat(fetchInstanceIds("foreign", "?consistent")).containsExactly("a", "d");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "{'host':'h','ttl':5}                     | unknown field 'ttl': must be one of host, port, securePort",
                "{'host':'h','ttlSeconds':-5}             | 0 for no expiry, not -5",
                "{'host':'h','ttlSeconds':'soon'}         | 'ttlSeconds' must be a number",
                "{'host':'h','status':'WELL'}             | 'status' must be one of [UP, STARTING",
                "{'host':'h','metadata':'x'}              | 'metadata' must be an object",
                "{'host':'h','metadata':{'a':{'b':1}}}    | 'metadata.a' must be a string",
                "{'host':'http://10.0.0.1/a'}             | must be an IP address or a host name",
                "{'host':'10.0.0.1:8080','port':80}       | has the port 8080, but 'port' is 80",
                "{'host':null}                            | the instance host is missing",
                "{'host':'h'} {}                          | not valid JSON",
            })
    void invalid_registration_is_rejected_with_its_cause(String body, String problem) {
        String path = SERVICES + "mistaken/instances/a";

        HttpResult response = http.send("PUT", path, body.replace('\'', '"'));

        assertThat(response.status()).isEqualTo(400);
        assertThat(response.json().get("error").asText()).contains(problem);
        assertThat(http.send("GET", path).status()).isEqualTo(404);
    }

    @Test
    void null_fields_get_their_default_values() {
        JsonNode registered = registerInstance(
                "nulls", "a", ",\"status\":null,\"zone\":null,\"metadata\":null,\"check\":null,\"ttlSeconds\":null");

        assertThat(registered.get("effectiveStatus").asText()).isEqualTo("UP");
        assertThat(registered.get("ttlSeconds").asInt()).isEqualTo(30);
    }

    @Test
    void registration_response_is_accepted_as_a_request() {
        JsonNode registered = registerInstance("returned", "a", ",\"weight\":2");

        HttpResult response = http.send("PUT", SERVICES + "returned/instances/a", registered.toString());

        assertThat(response.json().get("weight").asInt()).isEqualTo(2);
    }

    @Test
    void patch_removes_metadata_with_null_and_rejects_invalid_types() {
        String path = SERVICES + "patched/instances/a";
        registerInstance("patched", "a", ",\"metadata\":{\"x\":\"1\",\"y\":\"2\"}");

        assertThat(http.send("PATCH", path, "{\"metadata\":{\"x\":null}}")
                        .json()
                        .get("metadata"))
                .hasToString("{\"y\":\"2\"}");
        assertThat(http.send("PATCH", path, "{\"metadata\":{\"y\":{\"z\":1}}}").body())
                .contains("'metadata.y' must be a string");
        assertThat(http.send("PATCH", path, "{\"metadata\":[]}").status()).isEqualTo(400);
        assertThat(http.send("PATCH", path, "{\"metadata\":null}").json().has("metadata"))
                .isFalse();
    }

    @Test
    void connection_count_is_validated_and_deleted_with_the_instance() {
        String path = SERVICES + "reporting/instances/a";
        registerInstance("reporting", "a", ",\"ttlSeconds\":0");
        assertThat(http.send("POST", path + "/heartbeat", "{\"connections\":\"many\"}")
                        .status())
                .isEqualTo(400);
        assertThat(http.send("POST", path + "/heartbeat", "{\"connections\":-1}")
                        .status())
                .isEqualTo(400);
        assertThat(http.send("POST", path + "/heartbeat", "{\"connections\":7}").status())
                .isEqualTo(204);
        String reports = "@sys/registry/loads/public/DEFAULT_GROUP/reporting/";
        Awaitility.await()
                .until(() -> fetchInstanceIds("reporting", "/resolve?policy=least-connections")
                                        .size()
                                == 1
                        && member.readKeysWithPrefix(reports).getKvsCount() == 1);

        http.send("DELETE", path);

        assertThat(member.readKeysWithPrefix(reports).getKvsCount()).isZero();
    }

    @Test
    @Tag("extended")
    void cached_list_of_a_large_service_reflects_changes() {
        String service = "crowded";
        IntStream.range(100, 200).forEach(i -> registerInstance(service, "i" + i, ""));
        assertThat(fetchInstanceIds(service, "")).hasSize(100);
        assertThat(fetchInstanceIds(service, "")).hasSize(100);

        http.send("POST", SERVICES + service + "/instances/i100/drain");
        http.send("DELETE", SERVICES + service + "/instances/i101");

        assertThat(fetchInstanceIds(service, "")).hasSize(99).contains("i100").doesNotContain("i101");
        assertThat(fetchInstanceIds(service, "?available")).hasSize(98).doesNotContain("i100");
        assertThat(http.send("GET", SERVICES + "CROWDED").json().get("service").asText())
                .isEqualTo("CROWDED");
    }

    @Test
    void invalid_requests_get_descriptive_errors_and_change_nothing() {
        String path = SERVICES + "bad/instances/a";
        assertThat(http.send("PUT", path, "{\"host\":\"h\",\"port\":99999}").body())
                .contains("the port must be from 0 to 65535, not 99999");
        assertThat(http.send("PUT", path, "{\"port\":80}").body()).contains("the instance host is missing");
        assertThat(http.send("PUT", path, "{\"host\":\n oops}").body()).contains("not valid JSON", "line 2");
        assertThat(http.send("PUT", path, "{\"host\":\"h\",\"port\":\"eighty\"}")
                        .body())
                .contains("port");
        assertThat(http.send("PUT", path + "/status?value=SIDEWAYS").body()).contains("OUT_OF_SERVICE");
        assertThat(http.send("POST", path + "/heartbeat").status()).isEqualTo(404);
        assertThat(http.send("GET", path).body()).contains("'bad' has no instance 'a'");
        assertThat(http.send("POST", path).status()).isEqualTo(405);
        assertThat(fetchInstanceIds("bad", "")).isEmpty();
    }
}
