package io.fairlead.server.adapter;

import static io.fairlead.server.AdapterSupport.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.fairlead.server.AdapterSupport;
import io.fairlead.server.HttpTester;
import io.fairlead.server.embedded.EmbeddedKv;
import io.fairlead.server.embedded.KvCluster;
import java.net.URLEncoder;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the table in {@code docs/discovery/protocols.md}. */
@KvCluster
class ProtocolMappingTest {
    private static final String NATIVE = "/registry/v1/services/";
    private static final String ZNODES = "/znodes/v1/services/";

    private HttpTester http;

    @BeforeEach
    void connect(EmbeddedKv kv) {
        http = AdapterSupport.httpClientFor(kv.members().get(0));
    }

    @Test
    void secure_metadata_becomes_a_secure_port() {
        registerConsul("tls-consul", "'secure':'TRUE'");
        registerNacos("tls-nacos", 1, "secure=true");

        for (String service : List.of("tls-consul", "tls-nacos")) {
            assertEureka(
                    service,
                    "port/@enabled securePort/@enabled securePort/$ secureVipAddress",
                    "false",
                    "true",
                    "80",
                    service);
            assertNative(service, "securePort", "80");
        }
        assertFields(ZNODES + "tls-consul/tls-consul", "", "sslPort", "80");
        assertConsul("tls-consul", "Port Meta", "80", "{'secure':'TRUE'}");
    }

    @Test
    void eureka_host_name_is_used_only_with_tls() {
        registerEureka("NAMED", "'port':443,'securePort':443");
        registerEureka("PLAIN", "'port':80");

        assertConsul("named", "Address Port Meta/secure", "one.example", "443", "true");
        assertNacos("named", "ip port metadata/secure", "one.example", "443", "true");
        assertNative("named", "host", "one.example");
        assertEureka("named", "ipAddr port/@enabled metadata/secure", "127.0.0.1", "true", "");
        assertConsul("plain", "Address", "127.0.0.1");
        send("GET", "/nacos/v1/ns/instance?serviceName=named&port=443&ip=one.example", "");
        send("GET", "/nacos/v1/ns/instance?serviceName=named&port=443&ip=127.0.0.1", "");
    }

    @Test
    void one_port_callers_get_the_plaintext_port_unless_the_instance_is_marked_secure() {
        registerNative("both", "1", "'securePort':443");
        assertConsul("both", "Port Meta", "80", "{}");

        registerNative("both", "1", "'securePort':443,'metadata':{'secure':'true'}");
        assertConsul("both", "Port", "443");
        assertNacos("both", "port", "443");
    }

    @Test
    void eureka_application_is_listed_with_its_own_spelling() {
        registerEureka("ORDERS", "'port':80");
        registerEureka("MYSHOP", "'vipAddress':'myShop'");
        registerConsul("CRM", "");

        for (String list : List.of(
                "/v1/catalog/services", "/nacos/v1/ns/service/list?pageNo=1&pageSize=99", "/registry/v1/services")) {
            eventually(() -> assertThat(http.send("GET", list).body()).contains("\"orders\"", "\"myShop\"", "\"CRM\""));
        }
        assertConsul("ORDERS", "Service", "orders");
        assertEureka("orders", "app", "ORDERS");
    }

    @Test
    void weight_and_zone_are_translated_only_for_other_protocols() {
        registerConsul("entries", "'weight':'5','zone':'east'");
        registerNacos("fields", 5, "a=b");

        assertNative("entries", "weight zone", "5.0", "east");
        assertNacos("entries", "weight", "5.0");
        assertConsul("entries", "Weights/Passing", "1");
        assertEureka("fields", "metadata/weight", "5");
        assertConsul("fields", "Weights/Passing Meta/weight", "5", "5");
        assertNacos("fields", "weight metadata/weight", "5.0", "");
    }

    @Test
    void overrides_replace_reported_metadata_for_all_callers() {
        registerConsul("changed", "'weight':'5','zone':'east'");
        send("PATCH", NATIVE + "changed/instances/changed", "{'weight':1,'zone':'west'}");

        assertConsul("changed", "Meta/weight Meta/zone", "1", "west");
        assertEureka("changed", "metadata/weight metadata/zone", "1", "west");
        assertNacos("changed", "metadata/weight metadata/zone", "1", "west");
    }

    @Test
    void weight_entry_set_in_the_nacos_console_precedes_the_default_field() {
        registerNacos("console", 1, "weight=2");
        send("PUT", "/nacos/v1/ns/instance?serviceName=console&ip=127.0.0.1&port=80&weight=1&metadata=weight=5", "");

        assertNacos("console", "metadata/weight", "5");
    }

    @Test
    void fractional_weight_scales_the_whole_service() {
        registerEureka("CANARY", "'port':80");
        registerNative("canary", "2", "'weight':0.005");

        assertFields(
                "/eureka/apps/canary", "/application/instance", "0/metadata/weight 1/metadata/weight", "10000", "50");
        assertFields("/v1/health/service/canary", "", "0/Service/Weights/Passing 1/Service/Meta/weight", "10000", "50");
    }

    @Test
    void zero_weight_makes_an_instance_unavailable() {
        registerNative("zero-field", "1", "'weight':0");

        assertConsul("zero-field", "Weights/Passing", "1");
        assertConsul("zero-field?passing", "ID", "");
        assertEureka("zero-field", "status", "OUT_OF_SERVICE");
        assertNacos("zero-field", "weight", "0.0");
        assertNative("zero-field", "available", "false");
    }

    @Test
    void reported_weight_entry_of_zero_drains_only_dubbo_providers() {
        registerNative("zero-entry", "1", "'metadata':{'weight':'0'}");
        registerNacos("providers:shop.Off::", 1, "protocol=dubbo,weight=0");

        assertNative("zero-entry", "available", "true");
        assertEureka("zero-entry", "status metadata/weight", "UP", "0");
        assertNative("providers:shop.Off::", "available", "false");
    }

    @Test
    void consul_filter_accepts_the_upper_case_name_of_a_eureka_application() {
        registerEureka("FILTERED", "'port':80");

        assertConsul("filtered?filter=Service.Service==FILTERED", "Port", "80");
        assertConsul("filtered?filter=Service.Service==filtered", "Port", "80");
        assertConsul("filtered?filter=Service.Service!=FILTERED", "Port", "");
    }

    @Test
    void weight_that_is_not_a_number_stays_ordinary_metadata() {
        for (String weight : List.of("heavy", "-1", "NaN", "1e999", "1.2.3", ".", "")) {
            registerConsul("odd", "'weight':'" + weight + "'");
            assertNacos("odd", "weight metadata/weight", "1.0", weight);
        }
    }

    @Test
    void dubbo_weights_are_relative_to_its_default_of_100() {
        registerNacos("providers:shop.Heavy::", 1, "protocol=dubbo,weight=200");
        registerNacos("providers:shop.Light::", 0.5, "protocol=dubbo");

        assertNative("providers:shop.Heavy::", "weight", "2.0");
        eventually(() -> assertThat(http.send("GET", "/znodes/v1/dubbo/shop.Light/providers?view=children")
                        .body())
                .contains("weight%3D50"));
    }

    @Test
    void znodes_have_the_spring_payload_only_among_spring_clients() {
        registerNative("payload", "1", "'weight':3,'zone':'east'");
        assertFields(ZNODES + "payload/1", "", "payload", "null");

        send(
                "POST",
                ZNODES + "spring/1",
                "{'address':'127.0.0.1','payload':{'@class':'org.springframework.cloud.zookeeper.discovery.ZookeeperInstance'}}");
        assertFields(ZNODES + "payload/1", "", "payload/metadata", "{'weight':'3','zone':'east'}");

        send("POST", ZNODES + "curator/1", "{'address':'127.0.0.1'}");
        assertFields(ZNODES + "payload/1", "", "payload", "null");
    }

    private void registerNative(String service, String id, String fields) {
        AdapterSupport.registerInstance(http, service, id, "'host':'127.0.0.1','port':80," + fields);
    }

    private void registerEureka(String app, String fields) {
        send(
                "POST",
                "/eureka/apps/" + app,
                "{'instance':{'app':'" + app + "','instanceId':'1','hostName':'one.example','ipAddr':'127.0.0.1',"
                        + "'dataCenterInfo':{'name':'MyOwn'}," + fields + "}}");
    }

    private void registerConsul(String service, String metadata) {
        send(
                "PUT",
                "/v1/agent/service/register",
                "{'Name':'" + service + "','Address':'127.0.0.1','Port':80,'Meta':{" + metadata + "}}");
    }

    private void registerNacos(String service, double weight, String metadata) {
        send(
                "POST",
                "/nacos/v1/ns/instance?ip=127.0.0.1&port=80&serviceName=" + service + "&weight=" + weight + "&metadata="
                        + URLEncoder.encode(
                                "preserved.heart.beat.timeout=600000,preserved.ip.delete.timeout=600000," + metadata,
                                UTF_8),
                "");
    }

    private void send(String method, String path, String body) {
        HttpTester.HttpResult response = http.send(method, path, body.replace('\'', '"'));
        assertThat(response.status()).as(response.body()).isLessThan(300);
    }

    private void assertNative(String service, String fields, String... expected) {
        assertFields(NATIVE + service, "/instances/0", fields, expected);
    }

    private void assertEureka(String service, String fields, String... expected) {
        assertFields("/eureka/apps/" + service, "/application/instance/0", fields, expected);
    }

    private void assertConsul(String service, String fields, String... expected) {
        assertFields("/v1/health/service/" + service, "/0/Service", fields, expected);
    }

    private void assertNacos(String service, String fields, String... expected) {
        assertFields("/nacos/v1/ns/instance/list?serviceName=" + service, "/hosts/0", fields, expected);
    }

    /** The fields are JSON pointers below {@code root}, separated by spaces. An absent field has the empty value. */
    private void assertFields(String path, String root, String fields, String... expected) {
        eventually(() -> {
            JsonNode json = fetch(path);
            assertThat(Stream.of(fields.split(" ", -1))
                            .map(field -> json.at(root + "/" + field))
                            .map(value -> value.isObject() ? value.toString().replace('"', '\'') : value.asText()))
                    .as("%s", json)
                    .containsExactly(expected);
        });
    }

    private JsonNode fetch(String path) {
        return http.send(
                        "GET",
                        path,
                        "",
                        "Accept",
                        path.startsWith(ZNODES) ? "application/octet-stream" : "application/json")
                .json();
    }
}
