package io.fairlead.server.adapter.eureka;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.fairlead.server.HttpTester;
import io.fairlead.server.HttpTester.Answer;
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
    static void start() throws IOException {
        // In a slow run, the instances of earlier tests expire together, which must not suspend expiry.
        member = new TestMember("--registry-self-preservation=false");
        http = new HttpTester(member.port());
    }

    @AfterAll
    static void stop() throws IOException {
        member.close();
    }

    private static String instance(String app, String id, String more) {
        return "{\"instance\":{\"instanceId\":\"" + id + "\",\"app\":\"" + app
                + "\",\"hostName\":\"h1\",\"ipAddr\":\"10.1.0.7\",\"port\":{\"$\":8080,\"@enabled\":\"true\"},"
                + "\"vipAddress\":\"" + app + "\"," + DATA_CENTER + more + "}}";
    }

    private static void register(String app, String id, String more) {
        Answer answer = http.send("POST", APPS + app, instance(app, id, more), "content-type", "application/json");
        assertThat(answer.status()).as(answer.body()).isEqualTo(204);
    }

    private static JsonNode json(String path) {
        Answer answer = http.send("GET", path, "", "accept", "application/json");
        assertThat(answer.status()).as(answer.body()).isEqualTo(200);
        assertThat(answer.headers().firstValue("content-type")).contains("application/json");
        return answer.json();
    }

    private static JsonNode find(String app, String id) {
        return json(APPS + app + "/" + id).get("instance");
    }

    private static String status(String app, String id) {
        JsonNode found = find(app, id);
        return found.get("status").asText() + " "
                + found.get("overriddenStatus").asText();
    }

    private static int send(String method, String path) {
        return http.send(method, path).status();
    }

    @Test
    void an_instance_is_read_as_json_with_the_types_that_clients_expect() {
        register(
                "Typed",
                "10.1.0.7:typed:8080",
                ",\"metadata\":{\"NODE_GROUP_ID\":0},\"lastDirtyTimestamp\":\"1699999999000\","
                        + "\"homePageUrl\":\"http://10.1.0.7:8080/\",\"sid\":\"na\",\"asgName\":null");

        JsonNode found = find("typed", "10.1.0.7:typed:8080");

        long came = found.at("/leaseInfo/registrationTimestamp").asLong();
        assertThat(found)
                .hasToString("{\"instanceId\":\"10.1.0.7:typed:8080\",\"hostName\":\"h1\",\"app\":\"TYPED\","
                        + "\"ipAddr\":\"10.1.0.7\",\"status\":\"UP\",\"overriddenStatus\":\"UNKNOWN\","
                        + "\"port\":{\"$\":8080,\"@enabled\":\"true\"},\"securePort\":{\"$\":7002,\"@enabled\":\"false\"},"
                        + "\"countryId\":1," + DATA_CENTER + ",\"leaseInfo\":{\"renewalIntervalInSecs\":30,"
                        + "\"durationInSecs\":90,\"registrationTimestamp\":" + came + ",\"lastRenewalTimestamp\":"
                        + came + ",\"evictionTimestamp\":0,\"serviceUpTimestamp\":" + came
                        + "},\"metadata\":{\"NODE_GROUP_ID\":\"0\"},\"homePageUrl\":\"http://10.1.0.7:8080/\","
                        + "\"vipAddress\":\"Typed\",\"isCoordinatingDiscoveryServer\":\"false\","
                        + "\"lastUpdatedTimestamp\":\"" + came + "\",\"lastDirtyTimestamp\":\"1699999999000\","
                        + "\"actionType\":\"ADDED\"}");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "*/*", "application/xml"})
    void who_does_not_ask_for_json_gets_xml(String accept) {
        register("plain", "a", ",\"metadata\":{\"NODE_GROUP_ID\":0,\"a b\":\"<&>\"},\"homePageUrl\":\"\"");

        Answer answer = accept.isEmpty()
                ? http.send("GET", APPS + "PLAIN")
                : http.send("GET", APPS + "PLAIN", "", "accept", accept);

        assertThat(answer.headers().firstValue("content-type")).contains("application/xml");
        assertThat(answer.body())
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
    void one_instance_cannot_spoil_the_answers_about_others() {
        String extras = "\"eureka.dataCenterInfo\":\"Amazon\",\"eureka.dataCenterInfo.metadata.!\":\"x\","
                + "\"eureka.dataCenterInfo.metadata.@class\":\"\\u0001\"";
        String odd = "/registry/v1/services/odd/instances/a";
        assertThat(http.send("PUT", odd, "{\"host\":\"h\",\"extras\":{" + extras + "}}")
                        .status())
                .isEqualTo(200);

        Answer answer = http.send("GET", APPS, "", "accept", "application/xml");

        assertThat(answer.status()).as(answer.body()).isEqualTo(200);
        assertThat(answer.body()).contains("<name>ODD</name>").endsWith("</applications>");
        assertThat(http.send("DELETE", odd).status()).isEqualTo(204);
    }

    @Test
    void what_is_registered_as_xml_is_read_as_json() {
        String xml = "<instance><instanceId>x:1</instanceId><hostName>h1</hostName><app>FROMXML</app>"
                + "<ipAddr>10.1.0.8</ipAddr><overriddenstatus>UNKNOWN</overriddenstatus>"
                + "<port enabled=\"true\">81</port><securePort enabled=\"true\">443</securePort>"
                + "<dataCenterInfo class=\"com.netflix.appinfo.InstanceInfo$DefaultDataCenterInfo\"><name>MyOwn</name>"
                + "</dataCenterInfo><leaseInfo><durationInSecs>4500</durationInSecs></leaseInfo>"
                + "<metadata><a__b_-c_.0020d>&lt;1&gt;</a__b_-c_.0020d></metadata></instance>";
        assertThat(http.send("POST", APPS + "FROMXML", xml, "content-type", "application/xml")
                        .status())
                .isEqualTo(204);

        JsonNode found = find("FROMXML", "x:1");

        assertThat(found.get("metadata")).hasToString("{\"a_b$c d\":\"<1>\"}");
        assertThat(found.at("/port/$").asInt()).isEqualTo(81);
        assertThat(found.get("securePort")).hasToString("{\"$\":443,\"@enabled\":\"true\"}");
        assertThat(found.at("/leaseInfo/durationInSecs").asInt()).isEqualTo(4500);
    }

    @Test
    void a_client_may_leave_out_most_and_write_the_rest_as_it_likes() {
        String body = "{\"instance\":{\"app\":\"sloppy\",\"hostName\":\"h9\",\"ipAddr\":\"10.1.0.9\",\"port\":8081,"
                + "\"dataCenterInfo\":{\"name\":\"MyOwn\"},\"appGroupName\":null,\"leaseInfo\":{\"durationInSecs\":\"0\"},"
                + "\"isCoordinatingDiscoveryServer\":false,\"metadata\":{\"n\":1,\"b\":true,\"gone\":null}}}";
        assertThat(http.send("POST", APPS + "Sloppy", body).status()).isEqualTo(204);

        JsonNode found = find("SLOPPY", "h9");

        assertThat(found.get("port")).hasToString("{\"$\":8081,\"@enabled\":\"true\"}");
        assertThat(found.get("metadata")).hasToString("{\"b\":\"true\",\"n\":\"1\"}");
        assertThat(found.at("/leaseInfo/durationInSecs").asInt()).isEqualTo(90);
        assertThat(json("/eureka/instances/h9").at("/instance/app").asText()).isEqualTo("SLOPPY");
    }

    @ParameterizedTest
    @ValueSource(strings = {"/eureka/apps", "/eureka/apps/", "/eureka/v2/apps/", "/eureka/v1/apps"})
    void everything_is_there_under_all_roots(String path) {
        register("rooted", "a", "");

        JsonNode all = json(path).get("applications");

        assertThat(all.get("application").findValuesAsText("name")).contains("ROOTED");
        assertThat(all.get("apps__hashcode").asText()).contains("UP_");
        assertThat(all.get("versions__delta").isTextual()).isTrue();
    }

    @Test
    void other_doors_see_the_same_instance_at_the_same_revision() {
        register("shared", "a", ",\"metadata\":{\"zone\":\"z1\"}");

        JsonNode found =
                http.send("GET", "/registry/v1/services/shared/instances/a").json();

        assertThat(found.get("host").asText()).isEqualTo("10.1.0.7");
        assertThat(found.get("zone").asText()).isEqualTo("z1");
        assertThat(json("/eureka/apps").at("/applications/versions__delta").asLong())
                .isGreaterThanOrEqualTo(found.get("revision").asLong());
    }

    @Test
    void instances_of_other_doors_are_found_by_the_name_of_their_service() {
        http.send(
                "PUT",
                "/registry/v1/services/Native/instances/n1",
                "{\"host\":\"10.2.0.1\",\"port\":90,\"zone\":\"z2\"}");

        JsonNode found = json("/eureka/vips/native").at("/applications/application/0/instance/0");

        assertThat(found.get("hostName").asText()).isEqualTo("10.2.0.1");
        assertThat(found.at("/metadata/zone").asText()).isEqualTo("z2");
        http.send("POST", "/registry/v1/services/native/instances/n1/drain");
        assertThat(status("native", "n1")).isEqualTo("OUT_OF_SERVICE UNKNOWN");
    }

    @Test
    void what_other_doors_write_never_keeps_clients_from_reading() {
        String extras = "{\"eureka.countryId\":\"x\",\"eureka.port\":\"y\",\"eureka.dataCenterInfo\":\"Moon\"}";
        http.send(
                "PUT",
                "/registry/v1/services/odd/instances/a",
                "{\"host\":\"h\",\"ttlSeconds\":5000000000,\"extras\":" + extras + "}");

        JsonNode found = find("ODD", "a");

        assertThat(found.get("countryId").asInt()).isEqualTo(1);
        assertThat(found.at("/port/$").asInt()).isEqualTo(7001);
        assertThat(found.at("/dataCenterInfo/name").asText()).isEqualTo("MyOwn");
        assertThat(found.at("/leaseInfo/durationInSecs").asLong()).isEqualTo(Integer.MAX_VALUE);
        json("/eureka/apps");
    }

    @Test
    void where_an_instance_stands_is_one_thing_for_all_doors() {
        register("placed", "a", ",\"metadata\":{\"zone\":\"z1\"}");

        http.send("PATCH", "/registry/v1/services/placed/instances/a", "{\"zone\":\"z2\"}");
        assertThat(find("placed", "a").at("/metadata/zone").asText()).isEqualTo("z2");
        assertThat(send("PUT", APPS + "PLACED/a/metadata?zone=z3")).isEqualTo(200);

        assertThat(find("placed", "a").at("/metadata/zone").asText()).isEqualTo("z3");
        assertThat(http.send("GET", "/registry/v1/services/placed/instances/a")
                        .json()
                        .get("zone")
                        .asText())
                .isEqualTo("z3");
    }

    @Test
    void a_heartbeat_has_no_body_and_is_refused_to_who_is_not_known_or_has_newer_data() {
        register("beating", "a", ",\"lastDirtyTimestamp\":1000");

        Answer answer = http.send("PUT", APPS + "BEATING/a?status=UP&lastDirtyTimestamp=1000", "{}");
        assertThat(answer.status()).isEqualTo(200);
        assertThat(answer.headers().firstValue("content-length")).contains("0");
        assertThat(send("PUT", APPS + "BEATING/a")).isEqualTo(200);
        assertThat(send("PUT", APPS + "BEATING/a?lastDirtyTimestamp=999")).isEqualTo(200);
        assertThat(send("PUT", APPS + "BEATING/a?lastDirtyTimestamp=99999999999999"))
                .isEqualTo(404);
        Answer unknown = http.send("PUT", APPS + "BEATING/b");
        assertThat(unknown.status()).isEqualTo(404);
        assertThat(unknown.headers().firstValue("content-length")).contains("0");
    }

    @Test
    void an_instance_without_heartbeats_is_gone_when_its_time_is_over() {
        register("mortal", "b", ",\"leaseInfo\":{\"durationInSecs\":600}");
        assertThat(InstanceLease.find(http, "mortal", "b").grantedSeconds()).isEqualTo(600);

        long startNanos = System.nanoTime();
        register("mortal", "a", ",\"leaseInfo\":{\"durationInSecs\":3}");

        Awaitility.await()
                .atMost(Duration.ofSeconds(60))
                .pollInterval(Duration.ofMillis(100))
                .until(() -> send("GET", APPS + "MORTAL/a") == 404);

        assertThat(Duration.ofNanos(System.nanoTime() - startNanos)).isGreaterThanOrEqualTo(Duration.ofMillis(2_900));
        assertThat(send("PUT", APPS + "MORTAL/a")).isEqualTo(404);
    }

    @Test
    void an_operator_overrides_the_status_until_he_takes_it_back() {
        register("walk", "a", "");
        assertThat(status("walk", "a")).isEqualTo("UP UNKNOWN");

        assertThat(send("PUT", APPS + "WALK/a/status?value=OUT_OF_SERVICE")).isEqualTo(200);
        assertThat(find("walk", "a").get("actionType").asText()).isEqualTo("MODIFIED");
        register("walk", "a", "");
        assertThat(send("PUT", APPS + "WALK/a?status=UP")).isEqualTo(200);
        assertThat(status("walk", "a")).isEqualTo("OUT_OF_SERVICE OUT_OF_SERVICE");

        assertThat(send("DELETE", APPS + "WALK/a/status")).isEqualTo(200);
        assertThat(status("walk", "a")).isEqualTo("UNKNOWN UNKNOWN");
        assertThat(send("PUT", APPS + "WALK/a?status=UP")).isEqualTo(404);
        register("walk", "a", "");
        assertThat(status("walk", "a")).isEqualTo("UP UNKNOWN");
        assertThat(send("DELETE", APPS + "WALK/a/status?value=UP")).isEqualTo(200);
        assertThat(status("walk", "a")).isEqualTo("UP UNKNOWN");
    }

    @Test
    void an_old_registration_that_comes_late_changes_nothing() {
        register("late", "a", ",\"status\":\"DOWN\",\"lastDirtyTimestamp\":1000");
        register("late", "a", ",\"status\":\"OUT_OF_SERVICE\",\"lastDirtyTimestamp\":2000");
        register("late", "a", ",\"status\":\"UP\",\"lastDirtyTimestamp\":1500");

        assertThat(status("late", "a")).isEqualTo("OUT_OF_SERVICE UNKNOWN");
    }

    @Test
    void metadata_can_be_added_and_changes_the_version_but_not_the_hash() {
        register("tagged", "a", ",\"metadata\":{\"x\":\"1\"}");
        JsonNode before = json("/eureka/apps/delta").get("applications");

        assertThat(send("PUT", APPS + "TAGGED/a/metadata?y=2&y=3&z=%3Cscript%3E"))
                .isEqualTo(200);

        JsonNode after = json("/eureka/apps/delta").get("applications");
        assertThat(find("tagged", "a").get("metadata")).hasToString("{\"x\":\"1\",\"y\":\"2\",\"z\":\"<script>\"}");
        assertThat(after.get("versions__delta")).isNotEqualTo(before.get("versions__delta"));
        assertThat(after.get("apps__hashcode")).isEqualTo(before.get("apps__hashcode"));
        assertThat(send("PUT", APPS + "TAGGED/b/metadata?y=2")).isEqualTo(404);
    }

    @Test
    void the_delta_has_who_came_and_who_left() {
        register("leaving", "a", "");
        register("leaving", "b", "");
        assertThat(send("DELETE", APPS + "LEAVING/a")).isEqualTo(200);

        JsonNode delta = json("/eureka/v2/apps/delta").get("applications");

        JsonNode leaving = StreamSupport.stream(delta.get("application").spliterator(), false)
                .filter(application -> application.get("name").asText().equals("LEAVING"))
                .findFirst()
                .orElseThrow();
        assertThat(leaving.findValuesAsText("instanceId")).containsExactlyInAnyOrder("a", "b");
        for (JsonNode instance : leaving.get("instance")) {
            assertThat(instance.get("actionType").asText())
                    .isEqualTo(instance.get("instanceId").asText().equals("a") ? "DELETED" : "ADDED");
        }
        assertThat(delta.get("apps__hashcode")).isEqualTo(json("/eureka/apps").at("/applications/apps__hashcode"));
        assertThat(send("DELETE", APPS + "LEAVING/a")).isEqualTo(404);
    }

    @Test
    void each_name_of_a_list_finds_the_instance() {
        register("listed", "a", ",\"secureVipAddress\":\"s1, s2\"");
        register("listed", "b", ",\"vipAddress\":\"v1,v2\"");

        assertThat(json("/eureka/vips/V2").findValuesAsText("instanceId")).containsExactly("b");
        assertThat(json("/eureka/svips/s2").findValuesAsText("instanceId")).containsExactly("a");
        assertThat(json("/eureka/vips/nobody"))
                .hasToString(
                        "{\"applications\":{\"versions__delta\":\"-1\",\"apps__hashcode\":\"\",\"application\":[]}}");
    }

    @Test
    void a_compact_answer_says_how_to_reach_an_instance_and_no_more() {
        register("compact", "a", ",\"metadata\":{\"x\":\"1\"}");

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
    void names_are_data_whatever_is_in_them() {
        String path = APPS + "a%2Fb%22%3Cscript%3E/";
        String body = instance("a/b\\\"<script>", "x/<y>&\\u0001", ",\"metadata\":{\"@class\":\"evil\",\"\":\"e\"}");
        assertThat(http.send("POST", path, body).status()).isEqualTo(204);

        JsonNode found = json(path).get("application");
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
    void what_is_wrong_is_said_and_changes_nothing(String body, String message) {
        Answer answer = http.send("POST", APPS + "BAD", body);

        assertThat(answer.status()).isEqualTo(400);
        assertThat(answer.body()).contains(message);
        assertThat(send("GET", APPS + "BAD")).isEqualTo(404);
    }

    @Test
    void xml_cannot_bring_in_files(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("name"), "BAD");
        String body = "<!DOCTYPE a [<!ENTITY e SYSTEM \"" + file.toUri() + "\">]><instance><app>&e;</app>"
                + "<hostName>h</hostName><ipAddr>i</ipAddr><dataCenterInfo><name>MyOwn</name></dataCenterInfo></instance>";

        Answer answer = http.send("POST", APPS + "BAD", body);

        assertThat(answer.status()).as(answer.body()).isEqualTo(400);
        assertThat(send("GET", APPS + "BAD")).isEqualTo(404);
    }

    @Test
    void operators_hear_what_is_wrong() {
        register("watched", "a", "");

        assertThat(http.send("PUT", APPS + "WATCHED/a/status?value=SIDEWAYS").body())
                .contains("OUT_OF_SERVICE");
        assertThat(send("PUT", APPS + "WATCHED/a/status")).isEqualTo(400);
        assertThat(send("PUT", APPS + "WATCHED/b/status?value=UP")).isEqualTo(404);
        assertThat(send("PUT", APPS + "WATCHED/a?lastDirtyTimestamp=soon")).isEqualTo(400);
        assertThat(send("PUT", "/eureka/asg/x/status?value=ENABLED")).isEqualTo(400);
        assertThat(send("POST", APPS + "WATCHED/a")).isEqualTo(405);
        assertThat(List.of(send("GET", "/eureka/status"), send("GET", "/eureka/serverinfo/statusoverrides")))
                .containsOnly(200);
    }
}
