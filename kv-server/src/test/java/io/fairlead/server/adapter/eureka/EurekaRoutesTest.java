package io.fairlead.server.adapter.eureka;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.fairlead.server.HttpTester;
import io.fairlead.server.HttpTester.HttpResult;
import io.fairlead.server.TestMember;
import io.fairlead.server.service.registry.InstanceLease;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.StreamSupport;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the Eureka HTTP API. Each test uses its own application name. */
class EurekaRoutesTest {
    private static final String APPS = "/eureka/apps/";
    private static final String DATA_CENTER =
            "\"dataCenterInfo\":{\"@class\":\"com.netflix.appinfo.InstanceInfo$DefaultDataCenterInfo\",\"name\":\"MyOwn\"}";

    private static TestMember member;
    private static HttpTester http;

    @BeforeAll
    static void startMember() throws IOException {
        // In a slow run, the instances of earlier tests expire together, which must not suspend expiry.
        member = new TestMember("--registry-self-preservation=false");
        http = new HttpTester(member.port());
    }

    @AfterAll
    static void stopMember() throws IOException {
        member.close();
    }

    private static String instanceJson(String app, String id, String extraFields) {
        return "{\"instance\":{\"instanceId\":\"" + id + "\",\"app\":\"" + app
                + "\",\"hostName\":\"h1\",\"ipAddr\":\"10.1.0.7\",\"port\":{\"$\":8080,\"@enabled\":\"true\"},"
                + "\"vipAddress\":\"" + app + "\"," + DATA_CENTER + extraFields + "}}";
    }

    private static void registerInstance(String app, String id, String extraFields) {
        HttpResult response =
                http.send("POST", APPS + app, instanceJson(app, id, extraFields), "content-type", "application/json");
        assertThat(response.status()).as(response.body()).isEqualTo(204);
    }

    private static JsonNode getJson(String path) {
        HttpResult response = http.send("GET", path, "", "accept", "application/json");
        assertThat(response.status()).as(response.body()).isEqualTo(200);
        assertThat(response.headers().firstValue("content-type")).contains("application/json");
        return response.json();
    }

    private static JsonNode fetchInstance(String app, String id) {
        return getJson(APPS + app + "/" + id).get("instance");
    }

    private static String fetchInstanceStatus(String app, String id) {
        JsonNode found = fetchInstance(app, id);
        return found.get("status").asText() + " "
                + found.get("overriddenStatus").asText();
    }

    private static int sendAndGetStatus(String method, String path) {
        return http.send(method, path).status();
    }

    @Test
    void instance_is_read_as_json_with_the_types_that_clients_expect() {
        registerInstance(
                "Typed",
                "10.1.0.7:typed:8080",
                ",\"metadata\":{\"NODE_GROUP_ID\":0},\"lastDirtyTimestamp\":\"1699999999000\","
                        + "\"homePageUrl\":\"http://10.1.0.7:8080/\",\"sid\":\"na\",\"asgName\":null");

        JsonNode found = fetchInstance("typed", "10.1.0.7:typed:8080");

        long registeredMillis = found.at("/leaseInfo/registrationTimestamp").asLong();
        assertThat(found)
                .hasToString("{\"instanceId\":\"10.1.0.7:typed:8080\",\"hostName\":\"h1\",\"app\":\"TYPED\","
                        + "\"ipAddr\":\"10.1.0.7\",\"status\":\"UP\",\"overriddenStatus\":\"UNKNOWN\","
                        + "\"port\":{\"$\":8080,\"@enabled\":\"true\"},\"securePort\":{\"$\":7002,\"@enabled\":\"false\"},"
                        + "\"countryId\":1," + DATA_CENTER + ",\"leaseInfo\":{\"renewalIntervalInSecs\":30,"
                        + "\"durationInSecs\":90,\"registrationTimestamp\":" + registeredMillis
                        + ",\"lastRenewalTimestamp\":"
                        + registeredMillis + ",\"evictionTimestamp\":0,\"serviceUpTimestamp\":" + registeredMillis
                        + "},\"metadata\":{\"NODE_GROUP_ID\":\"0\"},\"homePageUrl\":\"http://10.1.0.7:8080/\","
                        + "\"vipAddress\":\"Typed\",\"isCoordinatingDiscoveryServer\":\"false\","
                        + "\"lastUpdatedTimestamp\":\"" + registeredMillis
                        + "\",\"lastDirtyTimestamp\":\"1699999999000\","
                        + "\"actionType\":\"ADDED\"}");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "*/*", "application/xml"})
    void response_is_xml_unless_json_is_requested(String accept) {
        registerInstance("plain", "a", ",\"metadata\":{\"NODE_GROUP_ID\":0,\"a b\":\"<&>\"},\"homePageUrl\":\"\"");

        HttpResult response = accept.isEmpty()
                ? http.send("GET", APPS + "PLAIN")
                : http.send("GET", APPS + "PLAIN", "", "accept", accept);

        assertThat(response.headers().firstValue("content-type")).contains("application/xml");
        assertThat(response.body())
                .startsWith(
                        "<application><name>PLAIN</name><instance><instanceId>a</instanceId><hostName>h1</hostName>")
                .contains(
                        "<overriddenstatus>UNKNOWN</overriddenstatus><port enabled=\"true\">8080</port>"
                                + "<securePort enabled=\"false\">7002</securePort><countryId>1</countryId>"
                                + "<dataCenterInfo class=\"com.netflix.appinfo.InstanceInfo$DefaultDataCenterInfo\">"
                                + "<name>MyOwn</name></dataCenterInfo>",
                        "<metadata><NODE__GROUP__ID>0</NODE__GROUP__ID><a_.0020b>&lt;&amp;&gt;</a_.0020b></metadata>")
                .endsWith("</actionType></instance></application>");
    }

    /** The native API accepts values that no Eureka client would send. */
    @Test
    void invalid_fields_of_one_instance_do_not_break_the_application_list() {
        String extras = "\"eureka.dataCenterInfo\":\"Amazon\",\"eureka.dataCenterInfo.metadata.!\":\"x\","
                + "\"eureka.dataCenterInfo.metadata.@class\":\"\\u0001\"";
        String odd = "/registry/v1/services/odd/instances/a";
        assertThat(http.send("PUT", odd, "{\"host\":\"h\",\"extras\":{" + extras + "}}")
                        .status())
                .isEqualTo(200);

        HttpResult response = http.send("GET", APPS, "", "accept", "application/xml");

        assertThat(response.status()).as(response.body()).isEqualTo(200);
        assertThat(response.body()).contains("<name>ODD</name>").endsWith("</applications>");
        assertThat(http.send("DELETE", odd).status()).isEqualTo(204);
    }

    @Test
    void instance_registered_as_xml_is_readable_as_json() {
        String xml = "<instance><instanceId>x:1</instanceId><hostName>h1</hostName><app>FROMXML</app>"
                + "<ipAddr>10.1.0.8</ipAddr><overriddenstatus>UNKNOWN</overriddenstatus>"
                + "<port enabled=\"true\">81</port><securePort enabled=\"true\">443</securePort>"
                + "<dataCenterInfo class=\"com.netflix.appinfo.InstanceInfo$DefaultDataCenterInfo\"><name>MyOwn</name>"
                + "</dataCenterInfo><leaseInfo><durationInSecs>4500</durationInSecs></leaseInfo>"
                + "<metadata><a__b_-c_.0020d>&lt;1&gt;</a__b_-c_.0020d></metadata></instance>";
        assertThat(http.send("POST", APPS + "FROMXML", xml, "content-type", "application/xml")
                        .status())
                .isEqualTo(204);

        JsonNode found = fetchInstance("FROMXML", "x:1");

        assertThat(found.get("metadata")).hasToString("{\"a_b$c d\":\"<1>\"}");
        assertThat(found.at("/port/$").asInt()).isEqualTo(81);
        assertThat(found.get("securePort")).hasToString("{\"$\":443,\"@enabled\":\"true\"}");
        assertThat(found.at("/leaseInfo/durationInSecs").asInt()).isEqualTo(4500);
    }

    @Test
    void registration_accepts_missing_fields_and_loose_types() {
        String body = "{\"instance\":{\"app\":\"sloppy\",\"hostName\":\"h9\",\"ipAddr\":\"10.1.0.9\",\"port\":8081,"
                + "\"dataCenterInfo\":{\"name\":\"MyOwn\"},\"appGroupName\":null,\"leaseInfo\":{\"durationInSecs\":\"0\"},"
                + "\"isCoordinatingDiscoveryServer\":false,\"metadata\":{\"n\":1,\"b\":true,\"gone\":null}}}";
        assertThat(http.send("POST", APPS + "Sloppy", body).status()).isEqualTo(204);

        JsonNode found = fetchInstance("SLOPPY", "h9");

        assertThat(found.get("port")).hasToString("{\"$\":8081,\"@enabled\":\"true\"}");
        assertThat(found.get("metadata")).hasToString("{\"b\":\"true\",\"n\":\"1\"}");
        assertThat(found.at("/leaseInfo/durationInSecs").asInt()).isEqualTo(90);
        assertThat(getJson("/eureka/instances/h9").at("/instance/app").asText()).isEqualTo("SLOPPY");
    }

    @ParameterizedTest
    @ValueSource(strings = {"/eureka/apps", "/eureka/apps/", "/eureka/v2/apps/", "/eureka/v1/apps"})
    void applications_are_listed_under_every_path_prefix(String path) {
        registerInstance("rooted", "a", "");

        JsonNode all = getJson(path).get("applications");

        assertThat(all.get("application").findValuesAsText("name")).contains("ROOTED");
        assertThat(all.get("apps__hashcode").asText()).contains("UP_");
        assertThat(all.get("versions__delta").isTextual()).isTrue();
    }

    @Test
    void eureka_instance_is_visible_in_the_native_api() {
        registerInstance("shared", "a", ",\"metadata\":{\"zone\":\"z1\"}");

        JsonNode found =
                http.send("GET", "/registry/v1/services/shared/instances/a").json();

        assertThat(found.get("host").asText()).isEqualTo("10.1.0.7");
        assertThat(found.get("zone").asText()).isEqualTo("z1");
        assertThat(getJson("/eureka/apps").at("/applications/versions__delta").asLong())
                .isGreaterThanOrEqualTo(found.get("revision").asLong());
    }

    @Test
    void native_instance_is_found_with_its_service_name_as_vip() {
        http.send(
                "PUT",
                "/registry/v1/services/Native/instances/n1",
                "{\"host\":\"10.2.0.1\",\"port\":90,\"zone\":\"z2\"}");

        JsonNode found = getJson("/eureka/vips/native").at("/applications/application/0/instance/0");

        assertThat(found.get("hostName").asText()).isEqualTo("10.2.0.1");
        assertThat(found.at("/metadata/zone").asText()).isEqualTo("z2");
        http.send("POST", "/registry/v1/services/native/instances/n1/drain");
        assertThat(fetchInstanceStatus("native", "n1")).isEqualTo("OUT_OF_SERVICE UNKNOWN");
    }

    @Test
    void invalid_eureka_fields_of_a_native_instance_fall_back_to_valid_values() {
        String extras = "{\"eureka.countryId\":\"x\",\"eureka.port\":\"y\",\"eureka.dataCenterInfo\":\"Moon\"}";
        http.send(
                "PUT",
                "/registry/v1/services/odd/instances/a",
                "{\"host\":\"h\",\"ttlSeconds\":5000000000,\"extras\":" + extras + "}");

        JsonNode found = fetchInstance("ODD", "a");

        assertThat(found.get("countryId").asInt()).isEqualTo(1);
        assertThat(found.at("/port/$").asInt()).isEqualTo(7001);
        assertThat(found.at("/dataCenterInfo/name").asText()).isEqualTo("MyOwn");
        assertThat(found.at("/leaseInfo/durationInSecs").asLong()).isEqualTo(Integer.MAX_VALUE);
        getJson("/eureka/apps");
    }

    @Test
    void zone_is_shared_between_eureka_and_the_native_api() {
        registerInstance("placed", "a", ",\"metadata\":{\"zone\":\"z1\"}");

        http.send("PATCH", "/registry/v1/services/placed/instances/a", "{\"zone\":\"z2\"}");
        assertThat(fetchInstance("placed", "a").at("/metadata/zone").asText()).isEqualTo("z2");
        assertThat(sendAndGetStatus("PUT", APPS + "PLACED/a/metadata?zone=z3")).isEqualTo(200);

        assertThat(fetchInstance("placed", "a").at("/metadata/zone").asText()).isEqualTo("z3");
        assertThat(http.send("GET", "/registry/v1/services/placed/instances/a")
                        .json()
                        .get("zone")
                        .asText())
                .isEqualTo("z3");
    }

    @Test
    void heartbeat_returns_an_empty_body_and_404_for_unknown_or_newer_instances() {
        registerInstance("beating", "a", ",\"lastDirtyTimestamp\":1000");

        HttpResult response = http.send("PUT", APPS + "BEATING/a?status=UP&lastDirtyTimestamp=1000", "{}");
        assertThat(response.status()).isEqualTo(200);
        assertThat(response.headers().firstValue("content-length")).contains("0");
        assertThat(sendAndGetStatus("PUT", APPS + "BEATING/a")).isEqualTo(200);
        assertThat(sendAndGetStatus("PUT", APPS + "BEATING/a?lastDirtyTimestamp=999"))
                .isEqualTo(200);
        assertThat(sendAndGetStatus("PUT", APPS + "BEATING/a?lastDirtyTimestamp=99999999999999"))
                .isEqualTo(404);
        HttpResult unknown = http.send("PUT", APPS + "BEATING/b");
        assertThat(unknown.status()).isEqualTo(404);
        assertThat(unknown.headers().firstValue("content-length")).contains("0");
    }

    @Test
    @Tag("extended")
    void instance_without_heartbeats_expires_after_its_lease_duration() {
        registerInstance("mortal", "b", ",\"leaseInfo\":{\"durationInSecs\":600}");
        assertThat(InstanceLease.findForInstance(http, "mortal", "b").fetchGrantedTtlSeconds())
                .isEqualTo(600);

        long startNanos = System.nanoTime();
        registerInstance("mortal", "a", ",\"leaseInfo\":{\"durationInSecs\":3}");

        Awaitility.await()
                .atMost(Duration.ofSeconds(60))
                .pollInterval(Duration.ofMillis(100))
                .until(() -> sendAndGetStatus("GET", APPS + "MORTAL/a") == 404);

        assertThat(Duration.ofNanos(System.nanoTime() - startNanos)).isGreaterThanOrEqualTo(Duration.ofMillis(2_900));
        assertThat(sendAndGetStatus("PUT", APPS + "MORTAL/a")).isEqualTo(404);
    }

    @Test
    void status_override_applies_until_it_is_deleted() {
        registerInstance("walk", "a", "");
        assertThat(fetchInstanceStatus("walk", "a")).isEqualTo("UP UNKNOWN");

        assertThat(sendAndGetStatus("PUT", APPS + "WALK/a/status?value=OUT_OF_SERVICE"))
                .isEqualTo(200);
        assertThat(fetchInstance("walk", "a").get("actionType").asText()).isEqualTo("MODIFIED");
        registerInstance("walk", "a", "");
        assertThat(sendAndGetStatus("PUT", APPS + "WALK/a?status=UP")).isEqualTo(200);
        assertThat(fetchInstanceStatus("walk", "a")).isEqualTo("OUT_OF_SERVICE OUT_OF_SERVICE");

        assertThat(sendAndGetStatus("DELETE", APPS + "WALK/a/status")).isEqualTo(200);
        assertThat(fetchInstanceStatus("walk", "a")).isEqualTo("UNKNOWN UNKNOWN");
        assertThat(sendAndGetStatus("PUT", APPS + "WALK/a?status=UP")).isEqualTo(404);
        registerInstance("walk", "a", "");
        assertThat(fetchInstanceStatus("walk", "a")).isEqualTo("UP UNKNOWN");
        assertThat(sendAndGetStatus("DELETE", APPS + "WALK/a/status?value=UP")).isEqualTo(200);
        assertThat(fetchInstanceStatus("walk", "a")).isEqualTo("UP UNKNOWN");
    }

    @Test
    void old_registration_that_comes_late_changes_nothing() {
        registerInstance("late", "a", ",\"status\":\"DOWN\",\"lastDirtyTimestamp\":1000");
        registerInstance("late", "a", ",\"status\":\"OUT_OF_SERVICE\",\"lastDirtyTimestamp\":2000");
        registerInstance("late", "a", ",\"status\":\"UP\",\"lastDirtyTimestamp\":1500");

        assertThat(fetchInstanceStatus("late", "a")).isEqualTo("OUT_OF_SERVICE UNKNOWN");
    }

    @Test
    void metadata_can_be_added_and_changes_the_version_but_not_the_hash() {
        registerInstance("tagged", "a", ",\"metadata\":{\"x\":\"1\"}");
        JsonNode before = getJson("/eureka/apps/delta").get("applications");

        assertThat(sendAndGetStatus("PUT", APPS + "TAGGED/a/metadata?y=2&y=3&z=%3Cscript%3E"))
                .isEqualTo(200);

        JsonNode after = getJson("/eureka/apps/delta").get("applications");
        assertThat(fetchInstance("tagged", "a").get("metadata"))
                .hasToString("{\"x\":\"1\",\"y\":\"2\",\"z\":\"<script>\"}");
        assertThat(after.get("versions__delta")).isNotEqualTo(before.get("versions__delta"));
        assertThat(after.get("apps__hashcode")).isEqualTo(before.get("apps__hashcode"));
        assertThat(sendAndGetStatus("PUT", APPS + "TAGGED/b/metadata?y=2")).isEqualTo(404);
    }

    @Test
    void delta_lists_added_and_deleted_instances() {
        registerInstance("leaving", "a", "");
        registerInstance("leaving", "b", "");
        assertThat(sendAndGetStatus("DELETE", APPS + "LEAVING/a")).isEqualTo(200);

        JsonNode delta = getJson("/eureka/v2/apps/delta").get("applications");

        JsonNode leaving = StreamSupport.stream(delta.get("application").spliterator(), false)
                .filter(application -> application.get("name").asText().equals("LEAVING"))
                .findFirst()
                .orElseThrow();
        assertThat(leaving.findValuesAsText("instanceId")).containsExactlyInAnyOrder("a", "b");
        for (JsonNode instance : leaving.get("instance")) {
            assertThat(instance.get("actionType").asText())
                    .isEqualTo(instance.get("instanceId").asText().equals("a") ? "DELETED" : "ADDED");
        }
        assertThat(delta.get("apps__hashcode"))
                .isEqualTo(getJson("/eureka/apps").at("/applications/apps__hashcode"));
        assertThat(sendAndGetStatus("DELETE", APPS + "LEAVING/a")).isEqualTo(404);
    }

    @Test
    void instance_is_found_by_each_of_its_comma_separated_vips() {
        registerInstance("listed", "a", ",\"secureVipAddress\":\"s1, s2\"");
        registerInstance("listed", "b", ",\"vipAddress\":\"v1,v2\"");

        assertThat(getJson("/eureka/vips/V2").findValuesAsText("instanceId")).containsExactly("b");
        assertThat(getJson("/eureka/svips/s2").findValuesAsText("instanceId")).containsExactly("a");
        assertThat(getJson("/eureka/vips/nobody"))
                .hasToString(
                        "{\"applications\":{\"versions__delta\":\"-1\",\"apps__hashcode\":\"\",\"application\":[]}}");
    }

    @Test
    void compact_response_contains_only_the_essential_fields() {
        registerInstance("compact", "a", ",\"metadata\":{\"x\":\"1\"}");

        JsonNode found = http.send(
                        "GET", APPS + "COMPACT/a", "", "accept", "application/json", "x-eureka-accept", "compact")
                .json()
                .get("instance");

        assertThat(found.fieldNames())
                .toIterable()
                .containsExactlyInAnyOrder(
                        "instanceId",
                        "hostName",
                        "app",
                        "ipAddr",
                        "status",
                        "overriddenStatus",
                        "port",
                        "securePort",
                        "dataCenterInfo",
                        "vipAddress",
                        "lastUpdatedTimestamp",
                        "actionType");
        assertThat(found.get("lastUpdatedTimestamp").isNumber()).isTrue();
    }

    @Test
    void special_characters_in_names_are_escaped() {
        String path = APPS + "a%2Fb%22%3Cscript%3E/";
        String body =
                instanceJson("a/b\\\"<script>", "x/<y>&\\u0001", ",\"metadata\":{\"@class\":\"evil\",\"\":\"e\"}");
        assertThat(http.send("POST", path, body).status()).isEqualTo(204);

        JsonNode found = getJson(path).get("application");
        String xml = http.send("GET", path).body();

        assertThat(found.get("name").asText()).isEqualTo("A/B\"<SCRIPT>");
        assertThat(found.at("/instance/0/instanceId").asText()).isEqualTo("x/<y>&\u0001");
        assertThat(xml).contains("<name>A/B\"&lt;SCRIPT&gt;</name>", "x/&lt;y&gt;&amp;\uFFFD</instanceId>");
        assertThat(xml).doesNotContain("evil");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        {"instance":{"app":"BAD"}}                                                        | Missing instanceId
        {"instance":{"app":"BAD","instanceId":"a"}}                                       | Missing hostname
        {"instance":{"app":"BAD","hostName":"h"}}                                         | Missing ip address
        {"instance":{"hostName":"h","ipAddr":"i"}}                                        | Missing appName
        {"instance":{"app":"X","hostName":"h","ipAddr":"i"}}                              | Mismatched appName, expecting BAD but was X
        {"instance":{"app":"bad","hostName":"h","ipAddr":"i"}}                            | Missing dataCenterInfo
        {"instance":{"app":"bad","hostName":"h","ipAddr":"i","dataCenterInfo":{}}}        | Missing dataCenterInfo Name
        {"instance":{"app":"bad","hostName":"h","ipAddr":"i","dataCenterInfo":{"name":"Moon"}}} | MyOwn, Amazon, Netflix
        {"instance":{"app":"bad","hostName":"h","ipAddr":"i","dataCenterInfo":{"name":"MyOwn"},"port":"eighty"}} | eighty
        {"instance":{"app":"bad","hostName":"h","ipAddr":"i","dataCenterInfo":{"name":"MyOwn"},"port":{"$":70000}}} | 65535
        {"instance":{"app":"bad","hostName":"h","ipAddr":"i","dataCenterInfo":{"name":"MyOwn"},"status":"SIDEWAYS"}} | OUT_OF_SERVICE
        {"instance": oops}                                                                | not valid JSON
        <instance><app>                                                                   | not valid XML
        <a><a><a><a><a><a><a><a><a><a></a></a></a></a></a></a></a></a></a></a>            | nested more than 8 levels deep
        []                                                                                | Missing instanceId
        """)
    void invalid_registration_is_rejected_with_its_cause(String body, String message) {
        HttpResult response = http.send("POST", APPS + "BAD", body);

        assertThat(response.status()).isEqualTo(400);
        assertThat(response.body()).contains(message);
        assertThat(sendAndGetStatus("GET", APPS + "BAD")).isEqualTo(404);
    }

    @Test
    void xml_external_entities_are_rejected(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("name"), "BAD");
        String body = "<!DOCTYPE a [<!ENTITY e SYSTEM \"" + file.toUri() + "\">]><instance><app>&e;</app>"
                + "<hostName>h</hostName><ipAddr>i</ipAddr><dataCenterInfo><name>MyOwn</name></dataCenterInfo></instance>";

        HttpResult response = http.send("POST", APPS + "BAD", body);

        assertThat(response.status()).as(response.body()).isEqualTo(400);
        assertThat(sendAndGetStatus("GET", APPS + "BAD")).isEqualTo(404);
    }

    @Test
    void invalid_admin_requests_get_an_error_status() {
        registerInstance("watched", "a", "");

        assertThat(http.send("PUT", APPS + "WATCHED/a/status?value=SIDEWAYS").body())
                .contains("OUT_OF_SERVICE");
        assertThat(sendAndGetStatus("PUT", APPS + "WATCHED/a/status")).isEqualTo(400);
        assertThat(sendAndGetStatus("PUT", APPS + "WATCHED/b/status?value=UP")).isEqualTo(404);
        assertThat(sendAndGetStatus("PUT", APPS + "WATCHED/a?lastDirtyTimestamp=soon"))
                .isEqualTo(400);
        assertThat(sendAndGetStatus("PUT", "/eureka/asg/x/status?value=ENABLED"))
                .isEqualTo(400);
        assertThat(sendAndGetStatus("POST", APPS + "WATCHED/a")).isEqualTo(405);
        assertThat(List.of(
                        sendAndGetStatus("GET", "/eureka/status"),
                        sendAndGetStatus("GET", "/eureka/serverinfo/statusoverrides")))
                .containsOnly(200);
    }
}
