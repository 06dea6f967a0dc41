package io.fairlead.server.adapter.consul;

import static io.fairlead.server.adapter.consul.ConsulCalls.assertOkAndParse;
import static io.fairlead.server.adapter.consul.ConsulCalls.consulIndexOf;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.fairlead.server.AdapterSupport;
import io.fairlead.server.HttpTester;
import io.fairlead.server.HttpTester.HttpResult;
import io.fairlead.server.embedded.EmbeddedKv;
import io.fairlead.server.embedded.KvCluster;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests Consul nodes in the agent, catalog, health and transaction endpoints. The test acts as a proxy to simulate
 * several hosts.
 */
@Tag("extended")
@KvCluster(options = "--trusted-proxies=127.0.0.1,10.9.0.0/16")
class ConsulNodesTest {
    private static final String NO_HOST = "unknown";

    private final HttpTester http;

    ConsulNodesTest(EmbeddedKv kv) {
        http = AdapterSupport.httpClientFor(kv.members().get(0));
    }

    private HttpResult putFromHost(String host, String path, String json) {
        return http.send("PUT", "/v1/" + path, json.replace('\'', '"'), "X-Forwarded-For", host);
    }

    private void putExpectingOk(String host, String path, String json) {
        HttpResult response = putFromHost(host, path, json);
        assertThat(response.status()).as(response.body()).isEqualTo(200);
    }

    private void registerServiceFromHost(String host, String json) {
        putExpectingOk(host, "agent/service/register", json);
    }

    private void writeCatalog(String verb, String json) {
        putExpectingOk(NO_HOST, "catalog/" + verb, json);
    }

    private JsonNode getJsonFromHost(String host, String path) {
        return assertOkAndParse(http.send("GET", "/v1/" + path, "", "X-Forwarded-For", host));
    }

    private List<String> fetchFieldValues(String path, String pointer) {
        return getJsonFromHost("127.0.0.1", path)
                .valueStream()
                .map(entry -> entry.at(pointer).asText())
                .toList();
    }

    private List<String> fetchPassingNodes(String service) {
        return fetchFieldValues("health/service/" + service + "?passing", "/Node/Node");
    }

    private List<String> resolveHostsViaNativeApi(String service) {
        return assertOkAndParse(http.send("GET", "/registry/v1/services/" + service + "/resolve?count=10"))
                .findValuesAsText("host");
    }

    @Test
    void hosts_with_the_same_service_id_each_have_their_own_instance() {
        ConsulCalls.runConcurrently(
                4,
                i -> putFromHost("10.1.0." + i % 3, "agent/service/register", "{'Name':'web','Check':{'TTL':'10m'}}"));
        assertThat(fetchFieldValues("catalog/service/web", "/ServiceID")).containsExactly("web", "web", "web");

        putExpectingOk("10.1.0.1", "agent/check/pass/service:web", "");
        assertThat(fetchPassingNodes("web")).containsExactly("10.1.0.1");
        assertThat(putFromHost("10.1.0.9", "agent/check/pass/service:web", "").status())
                .isEqualTo(404);

        putExpectingOk("10.1.0.0, 10.9.0.1", "agent/service/deregister/web", "");
        assertThat(putFromHost("10.1.0.0", "agent/service/deregister/web", "").status())
                .isEqualTo(404);
        registerServiceFromHost("10.1.0.2", "{'Name':'web','Port':2}");
        assertThat(fetchFieldValues("catalog/service/web", "/Node")).containsExactly("10.1.0.1", "10.1.0.2");
        assertThat(getJsonFromHost("10.1.0.2", "agent/services").at("/web/Port").asInt())
                .isEqualTo(2);
        assertThat(getJsonFromHost("10.1.0.0", "agent/services").has("web")).isFalse();
        assertThat(fetchFieldValues("catalog/service/web?near=10.1.0.2", "/Node"))
                .startsWith("10.1.0.2");
    }

    @Test
    void first_registration_in_a_new_cluster_has_a_node() {
        try (EmbeddedKv fresh = EmbeddedKv.builder().start()) {
            HttpTester first = AdapterSupport.httpClientFor(fresh.members().get(0));
            first.send("PUT", "/v1/agent/service/register", "{\"Name\":\"first\",\"Address\":\"192.0.2.1\"}");

            assertThat(assertOkAndParse(first.send("GET", "/v1/catalog/service/first"))
                            .at("/0/Node")
                            .asText())
                    .isEqualTo(fresh.members().get(0).name());
        }
    }

    @Test
    void instance_without_a_node_accepts_heartbeats_from_any_host_until_registered_again() {
        registerServiceFromHost(NO_HOST, "{'Name':'old','Address':'10.2.0.1','Check':{'TTL':'10m'}}");
        putExpectingOk("10.2.0.7", "agent/check/pass/service:old", "");

        registerServiceFromHost("10.2.0.2", "{'Name':'old','Check':{'TTL':'10m'}}");
        assertThat(fetchPassingNodes("old")).containsExactly("10.2.0.1");
        registerServiceFromHost("10.2.0.1", "{'Name':'old','Check':{'TTL':'10m'}}");

        assertThat(fetchPassingNodes("old")).containsExactly("10.2.0.1");
        assertThat(putFromHost("10.2.0.7", "agent/check/pass/service:old", "").status())
                .isEqualTo(404);
    }

    @Test
    void registering_an_id_under_a_new_service_name_moves_it_with_its_checks() {
        registerServiceFromHost("10.3.0.1", "{'Name':'shop','ID':'one','Check':{'TTL':'10m','Status':'passing'}}");
        registerServiceFromHost("10.3.0.2", "{'Name':'shop','ID':'one'}");

        registerServiceFromHost("10.3.0.1", "{'Name':'store','ID':'one'}");

        assertThat(fetchPassingNodes("shop")).containsExactly("10.3.0.2");
        assertThat(fetchFieldValues("health/checks/store", "/Status")).containsExactly("passing");
    }

    @Test
    void registering_again_keeps_the_checks_unless_they_are_to_be_replaced() {
        String host = "10.4.0.1";
        registerServiceFromHost(host, "{'Name':'kept','Checks':[{'TTL':'10m','Status':'warning'},{'TTL':'10m'}]}");
        putExpectingOk(host, "agent/check/register", "{'Name':'ready','ServiceID':'kept','TTL':'5m'}");
        putExpectingOk(host, "agent/check/pass/service:kept:2?note=fine", "");

        registerServiceFromHost(host, "{'Name':'kept','Tags':['Blue']}");
        assertThat(fetchFieldValues("health/checks/kept", "/Status")).containsExactly("critical", "warning", "passing");
        assertThat(fetchFieldValues("health/checks/kept", "/Output")).containsExactly("", "", "fine");
        assertThat(fetchFieldValues("catalog/service/kept?tag=blue", "/Node")).containsExactly(host);

        putExpectingOk(host, "agent/service/register?replace-existing-checks", "{'Name':'kept','Check':{'TTL':'1m'}}");
        assertThat(fetchFieldValues("health/checks/kept", "/CheckID")).containsExactly("service:kept");
    }

    @Test
    void failing_node_makes_its_instances_unavailable_in_every_protocol() {
        registerServiceFromHost("10.5.0.1", "{'Name':'placed'}");
        registerServiceFromHost("10.5.0.2", "{'Name':'placed'}");

        putExpectingOk("10.5.0.1", "agent/check/register", "{'Name':'disk','TTL':'10m'}");
        registerServiceFromHost("10.5.0.1", "{'Name':'placed','ID':'late'}");
        assertThat(fetchPassingNodes("placed")).containsExactly("10.5.0.2");
        assertThat(resolveHostsViaNativeApi("placed")).containsExactly("10.5.0.2");

        putExpectingOk("10.5.0.1", "agent/check/warn/disk", "");
        putExpectingOk("10.5.0.2", "agent/maintenance?enable=true&reason=repair", "");
        assertThat(fetchPassingNodes("placed")).isEmpty();
        assertThat(resolveHostsViaNativeApi("placed")).containsExactly("10.5.0.1", "10.5.0.1");
        assertThat(fetchFieldValues("health/node/10.5.0.2", "/CheckID"))
                .containsExactly("_node_maintenance", "serfHealth");

        putExpectingOk("10.5.0.2", "agent/maintenance?enable=false", "");
        putExpectingOk("10.5.0.1", "agent/check/deregister/disk", "");
        assertThat(fetchPassingNodes("placed")).hasSize(3);
        assertThat(http.send("GET", "/registry/v1/services?namespace=@nodes").body())
                .doesNotContain("10.5.0");
    }

    @Test
    void catalog_nodes_services_and_checks_are_updated_independently() {
        for (String node : List.of("db1", "db2")) {
            writeCatalog(
                    "register",
                    "{'Node':'%s','Address':'10.6.0.1','NodeMeta':{'rack':'%s'},'Service':{'Service':'pg','Weights':{'Passing':0,'Warning':0}},'Check':{'Name':'up','ServiceID':'pg','Definition':{'TCP':'db:1','Interval':'90s','Header':null}}}"
                            .formatted(node, node));
        }
        assertThat(fetchPassingNodes("pg")).isEmpty();
        assertThat(fetchFieldValues("health/checks/pg?node-meta=rack:db2", "/Definition/Interval"))
                .containsExactly("1m30s");

        writeCatalog("register", "{'Node':'db1','Address':'10.6.0.2'}");
        writeCatalog("deregister", "{'Node':'db1','CheckID':'up'}");
        writeCatalog("deregister", "{'Node':'other','ServiceID':'pg'}");
        assertThat(resolveHostsViaNativeApi("pg")).containsExactly("10.6.0.2");
        assertThat(fetchFieldValues("catalog/service/pg", "/ServiceAddress")).containsExactly("", "");

        writeCatalog("deregister", "{'Node':'db1','ServiceID':'pg'}");
        writeCatalog("deregister", "{'Node':'DB2'}");
        assertThat(fetchFieldValues("catalog/service/pg", "/Node")).isEmpty();
        assertThat(fetchFieldValues("catalog/nodes", "/Node")).contains("db1").doesNotContain("db2");
    }

    @Test
    void service_that_is_registered_with_a_failing_node_is_written_once() {
        writeCatalog(
                "register", "{'Node':'down','Address':'10.15.0.1','Service':{'Service':'once'},'Check':{'Name':'c'}}");

        assertThat(fetchFieldValues("catalog/service/once", "/ModifyIndex"))
                .isEqualTo(fetchFieldValues("catalog/service/once", "/CreateIndex"));
    }

    @Test
    void registration_with_an_invalid_part_changes_nothing() {
        HttpResult rejected = putFromHost(
                NO_HOST,
                "catalog/register",
                "{'Node':'half','Address':'10.7.0.1','Service':{'Service':'half'},'Check':{'Name':'c','ServiceID':'x'}}");

        assertThat(rejected.body()).contains("Missing service registration");
        assertThat(getJsonFromHost(NO_HOST, "catalog/node/half").isNull()).isTrue();
        assertThat(putFromHost("10.7.0.1", "agent/service/register", "{'Name':'a','Chek':{'TTL':'1m'}}")
                        .body())
                .contains("\"Chek\"");
    }

    @Test
    void host_takes_the_name_of_the_node_with_its_address_and_keeps_its_services() {
        registerServiceFromHost("10.8.0.1", "{'Name':'named','ID':'early'}");
        writeCatalog("register", "{'Node':'app-1','Address':'10.8.0.1'}");
        registerServiceFromHost("10.8.0.1", "{'Name':'named','ID':'later'}");

        assertThat(getJsonFromHost("10.8.0.1", "agent/self")
                        .at("/Config/NodeName")
                        .asText())
                .isEqualTo("app-1");
        putExpectingOk("10.8.0.1", "agent/service/deregister/early", "");
        assertThat(fetchPassingNodes("named")).containsExactly("app-1");
    }

    @Test
    void catalog_lists_the_members_and_the_calling_host() {
        String member = getJsonFromHost("127.0.0.1", "agent/self")
                .at("/Config/NodeName")
                .asText();

        assertThat(fetchPassingNodes("consul")).containsExactly(member);
        assertThat(getJsonFromHost("10.8.1.1", "catalog/node/10.8.1.1")
                        .at("/Node/Address")
                        .asText())
                .isEqualTo("10.8.1.1");
        assertThat(getJsonFromHost("10.8.1.2", "catalog/node/10.8.1.1").isNull())
                .isTrue();
    }

    @Test
    void service_index_changes_only_with_the_service_and_its_nodes() {
        registerServiceFromHost("10.10.0.1", "{'Name':'watched','Check':{'TTL':'10m'}}");
        String path = "/v1/health/service/watched";
        long index = consulIndexOf(http.send("GET", path));
        CompletableFuture<HttpResult> blocked =
                CompletableFuture.supplyAsync(() -> http.send("GET", path + "?index=" + index));

        writeCatalog("register", "{'Node':'unrelated','Address':'10.10.0.2','Service':{'Service':'unrelated'}}");
        long names = consulIndexOf(http.send("GET", "/v1/catalog/services"));
        assertThat(consulIndexOf(http.send("GET", path))).isEqualTo(index);

        putExpectingOk("10.10.0.1", "agent/check/register", "{'Name':'load','TTL':'10m','Status':'warning'}");
        assertThat(blocked.join().body()).contains("warning");
        putExpectingOk("10.10.0.1", "agent/check/pass/service:watched", "");
        assertThat(consulIndexOf(http.send("GET", "/v1/catalog/services"))).isEqualTo(names);
    }

    @Test
    void node_index_changes_only_with_its_services_and_checks() {
        writeCatalog("register", "{'Node':'own','Address':'10.12.0.1','Service':{'Service':'first'}}");
        writeCatalog("register", "{'Node':'own','Address':'10.12.0.1','Service':{'Service':'second'}}");
        for (String path : List.of("/v1/catalog/node/own", "/v1/catalog/node-services/own", "/v1/health/node/own")) {
            long index = consulIndexOf(http.send("GET", path));
            writeCatalog("register", "{'Node':'next','Address':'10.12.0.2','Service':{'Service':'first'}}");
            writeCatalog("deregister", "{'Node':'next'}");
            assertThat(consulIndexOf(http.send("GET", path))).as(path).isEqualTo(index);
        }

        for (String removal : List.of("{'Node':'own','ServiceID':'first'}", "{'Node':'own'}")) {
            long index = consulIndexOf(http.send("GET", "/v1/catalog/node/own"));
            writeCatalog("deregister", removal);
            assertThat(consulIndexOf(http.send("GET", "/v1/catalog/node/own?index=" + index)))
                    .isGreaterThan(index);
        }
    }

    @Test
    void catalog_preserves_proxy_connect_and_check_definitions() {
        writeCatalog(
                "register",
                "{'Node':'stored','Address':'10.13.0.1','Service':{'Service':'proxy','Kind':'connect-proxy',"
                        + "'Proxy':{'destination_service_name':'db','Upstreams':[{'DestinationName':'a','LocalBindPort':1}]}},"
                        + "'Check':{'Name':'up','Definition':{'HTTP':'http://db','Header':{'X-A':['b']}}}}");
        writeCatalog(
                "register",
                "{'Node':'stored','SkipNodeUpdate':true,'Service':{'Service':'db','Connect':{'Native':true}}}");

        assertThat(fetchFieldValues("catalog/service/proxy", "/ServiceKind")).containsExactly("connect-proxy");
        assertThat(fetchFieldValues(
                        "health/service/proxy?filter=Service.Proxy.DestinationServiceName==db",
                        "/Service/Proxy/Upstreams/0/LocalBindPort"))
                .containsExactly("1");
        assertThat(fetchFieldValues("catalog/service/db", "/ServiceConnect/Native"))
                .containsExactly("true");
        assertThat(fetchFieldValues("health/node/stored?filter=Type==http", "/Definition/Header/X-A/0"))
                .containsExactly("b");
    }

    @Test
    void cached_query_reports_hit_or_miss() {
        String path = "/v1/health/service/cached?cached";
        assertThat(http.send("GET", path).headers().firstValue("X-Cache")).contains("MISS");
        assertThat(http.send("GET", path).headers().map())
                .containsEntry("x-cache", List.of("HIT"))
                .containsEntry("age", List.of("0"));

        registerServiceFromHost("10.14.0.1", "{'Name':'cached'}");
        assertThat(http.send("GET", path).headers().firstValue("X-Cache")).contains("MISS");
    }

    @Test
    void transaction_changes_keys_and_the_catalog_together_or_not_at_all() {
        String operations = "{'Node':{'Verb':'set','Node':{'Node':'t','Address':'10.11.0.1'}}},"
                + "{'KV':{'Verb':'set','Key':'txn'}},"
                + "{'Service':{'Verb':'cas','Node':'t','Service':{'ID':'s','Service':'in-txn'}}},"
                + "{'Check':{'Verb':'set','Check':{'Node':'t','CheckID':'c','ServiceID':'s','Status':'passing'}}}";
        HttpResult failed = putFromHost(NO_HOST, "txn", "[" + operations + ",{'KV':{'Verb':'get','Key':'missing'}}]");
        assertThat(failed.json().at("/Errors/0/OpIndex").asInt()).isEqualTo(4);
        assertThat(fetchPassingNodes("in-txn")).isEmpty();

        JsonNode results = assertOkAndParse(putFromHost(NO_HOST, "txn", "[" + operations + "]"))
                .path("Results");
        assertThat(results.valueStream().map(entry -> entry.fieldNames().next()))
                .containsExactly("Node", "KV", "Service", "Check");
        assertThat(results.findValuesAsText("ModifyIndex"))
                .containsOnly(fetchFieldValues("catalog/service/in-txn", "/ModifyIndex")
                        .get(0));
        assertThat(putFromHost(NO_HOST, "txn", "[" + operations + "]").body()).contains("index is stale");

        JsonNode removal = assertOkAndParse(putFromHost(
                NO_HOST, "txn", "[{'Node':{'Verb':'delete','Node':{'Node':'t'}}},{'KV':{'Verb':'set','Key':'gone'}}]"));
        assertThat(removal.findValuesAsText("ModifyIndex")).isEqualTo(fetchFieldValues("kv/gone", "/ModifyIndex"));
        assertThat(fetchPassingNodes("in-txn")).isEmpty();
    }
}
