package io.fairlead.server.adapter.consul;

import static io.fairlead.server.adapter.consul.ConsulCalls.indexOf;
import static io.fairlead.server.adapter.consul.ConsulCalls.ok;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.fairlead.server.AdapterSupport;
import io.fairlead.server.HttpTester;
import io.fairlead.server.HttpTester.Answer;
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
        http = AdapterSupport.http(kv.members().get(0));
    }

    private Answer put(String host, String path, String json) {
        return http.send("PUT", "/v1/" + path, json.replace('\'', '"'), "X-Forwarded-For", host);
    }

    private void change(String host, String path, String json) {
        Answer answer = put(host, path, json);
        assertThat(answer.status()).as(answer.body()).isEqualTo(200);
    }

    private void register(String host, String json) {
        change(host, "agent/service/register", json);
    }

    private void catalog(String verb, String json) {
        change(NO_HOST, "catalog/" + verb, json);
    }

    private JsonNode get(String host, String path) {
        return ok(http.send("GET", "/v1/" + path, "", "X-Forwarded-For", host));
    }

    private List<String> values(String path, String pointer) {
        return get("127.0.0.1", path)
                .valueStream()
                .map(one -> one.at(pointer).asText())
                .toList();
    }

    private List<String> passing(String service) {
        return values("health/service/" + service + "?passing", "/Node/Node");
    }

    private List<String> nativeHosts(String service) {
        return ok(http.send("GET", "/registry/v1/services/" + service + "/resolve?count=10"))
                .findValuesAsText("host");
    }

    @Test
    void hosts_with_the_same_service_id_each_have_their_own_instance() {
        ConsulCalls.concurrently(
                4, i -> put("10.1.0." + i % 3, "agent/service/register", "{'Name':'web','Check':{'TTL':'10m'}}"));
        assertThat(values("catalog/service/web", "/ServiceID")).containsExactly("web", "web", "web");

        change("10.1.0.1", "agent/check/pass/service:web", "");
        assertThat(passing("web")).containsExactly("10.1.0.1");
        assertThat(put("10.1.0.9", "agent/check/pass/service:web", "").status()).isEqualTo(404);

        change("10.1.0.0, 10.9.0.1", "agent/service/deregister/web", "");
        assertThat(put("10.1.0.0", "agent/service/deregister/web", "").status()).isEqualTo(404);
        register("10.1.0.2", "{'Name':'web','Port':2}");
        assertThat(values("catalog/service/web", "/Node")).containsExactly("10.1.0.1", "10.1.0.2");
        assertThat(get("10.1.0.2", "agent/services").at("/web/Port").asInt()).isEqualTo(2);
        assertThat(get("10.1.0.0", "agent/services").has("web")).isFalse();
        assertThat(values("catalog/service/web?near=10.1.0.2", "/Node")).startsWith("10.1.0.2");
    }

    @Test
    void the_first_registration_in_a_new_cluster_has_a_node() {
        try (EmbeddedKv fresh = EmbeddedKv.builder().start()) {
            HttpTester first = AdapterSupport.http(fresh.members().get(0));
            first.send("PUT", "/v1/agent/service/register", "{\"Name\":\"first\",\"Address\":\"192.0.2.1\"}");

            assertThat(ok(first.send("GET", "/v1/catalog/service/first"))
                            .at("/0/Node")
                            .asText())
                    .isEqualTo(fresh.members().get(0).name());
        }
    }

    @Test
    void an_instance_without_a_node_answers_to_any_host_until_one_registers_it() {
        register(NO_HOST, "{'Name':'old','Address':'10.2.0.1','Check':{'TTL':'10m'}}");
        change("10.2.0.7", "agent/check/pass/service:old", "");

        register("10.2.0.2", "{'Name':'old','Check':{'TTL':'10m'}}");
        assertThat(passing("old")).containsExactly("10.2.0.1");
        register("10.2.0.1", "{'Name':'old','Check':{'TTL':'10m'}}");

        assertThat(passing("old")).containsExactly("10.2.0.1");
        assertThat(put("10.2.0.7", "agent/check/pass/service:old", "").status()).isEqualTo(404);
    }

    @Test
    void an_id_that_registers_under_another_name_leaves_the_old_one_and_keeps_its_checks() {
        register("10.3.0.1", "{'Name':'shop','ID':'one','Check':{'TTL':'10m','Status':'passing'}}");
        register("10.3.0.2", "{'Name':'shop','ID':'one'}");

        register("10.3.0.1", "{'Name':'store','ID':'one'}");

        assertThat(passing("shop")).containsExactly("10.3.0.2");
        assertThat(values("health/checks/store", "/Status")).containsExactly("passing");
    }

    @Test
    void registering_again_keeps_the_checks_unless_they_are_to_be_replaced() {
        String host = "10.4.0.1";
        register(host, "{'Name':'kept','Checks':[{'TTL':'10m','Status':'warning'},{'TTL':'10m'}]}");
        change(host, "agent/check/register", "{'Name':'ready','ServiceID':'kept','TTL':'5m'}");
        change(host, "agent/check/pass/service:kept:2?note=fine", "");

        register(host, "{'Name':'kept','Tags':['Blue']}");
        assertThat(values("health/checks/kept", "/Status")).containsExactly("critical", "warning", "passing");
        assertThat(values("health/checks/kept", "/Output")).containsExactly("", "", "fine");
        assertThat(values("catalog/service/kept?tag=blue", "/Node")).containsExactly(host);

        change(host, "agent/service/register?replace-existing-checks", "{'Name':'kept','Check':{'TTL':'1m'}}");
        assertThat(values("health/checks/kept", "/CheckID")).containsExactly("service:kept");
    }

    @Test
    void a_failing_node_makes_its_instances_unavailable_in_every_protocol() {
        register("10.5.0.1", "{'Name':'placed'}");
        register("10.5.0.2", "{'Name':'placed'}");

        change("10.5.0.1", "agent/check/register", "{'Name':'disk','TTL':'10m'}");
        register("10.5.0.1", "{'Name':'placed','ID':'late'}");
        assertThat(passing("placed")).containsExactly("10.5.0.2");
        assertThat(nativeHosts("placed")).containsExactly("10.5.0.2");

        change("10.5.0.1", "agent/check/warn/disk", "");
        change("10.5.0.2", "agent/maintenance?enable=true&reason=repair", "");
        assertThat(passing("placed")).isEmpty();
        assertThat(nativeHosts("placed")).containsExactly("10.5.0.1", "10.5.0.1");
        assertThat(values("health/node/10.5.0.2", "/CheckID")).containsExactly("_node_maintenance", "serfHealth");

        change("10.5.0.2", "agent/maintenance?enable=false", "");
        change("10.5.0.1", "agent/check/deregister/disk", "");
        assertThat(passing("placed")).hasSize(3);
        assertThat(http.send("GET", "/registry/v1/services?namespace=@nodes").body())
                .doesNotContain("10.5.0");
    }

    @Test
    void the_catalog_keeps_nodes_services_and_checks_apart() {
        for (String node : List.of("db1", "db2")) {
            catalog(
                    "register",
                    "{'Node':'%s','Address':'10.6.0.1','NodeMeta':{'rack':'%s'},'Service':{'Service':'pg','Weights':{'Passing':0,'Warning':0}},'Check':{'Name':'up','ServiceID':'pg','Definition':{'TCP':'db:1','Interval':'90s','Header':null}}}"
                            .formatted(node, node));
        }
        assertThat(passing("pg")).isEmpty();
        assertThat(values("health/checks/pg?node-meta=rack:db2", "/Definition/Interval"))
                .containsExactly("1m30s");

        catalog("register", "{'Node':'db1','Address':'10.6.0.2'}");
        catalog("deregister", "{'Node':'db1','CheckID':'up'}");
        catalog("deregister", "{'Node':'other','ServiceID':'pg'}");
        assertThat(nativeHosts("pg")).containsExactly("10.6.0.2");
        assertThat(values("catalog/service/pg", "/ServiceAddress")).containsExactly("", "");

        catalog("deregister", "{'Node':'db1','ServiceID':'pg'}");
        catalog("deregister", "{'Node':'DB2'}");
        assertThat(values("catalog/service/pg", "/Node")).isEmpty();
        assertThat(values("catalog/nodes", "/Node")).contains("db1").doesNotContain("db2");
    }

    @Test
    void a_service_that_is_registered_with_a_failing_node_is_written_once() {
        catalog("register", "{'Node':'down','Address':'10.15.0.1','Service':{'Service':'once'},'Check':{'Name':'c'}}");

        assertThat(values("catalog/service/once", "/ModifyIndex"))
                .isEqualTo(values("catalog/service/once", "/CreateIndex"));
    }

    @Test
    void a_registration_with_an_invalid_part_changes_nothing() {
        Answer refused = put(
                NO_HOST,
                "catalog/register",
                "{'Node':'half','Address':'10.7.0.1','Service':{'Service':'half'},'Check':{'Name':'c','ServiceID':'x'}}");

        assertThat(refused.body()).contains("Missing service registration");
        assertThat(get(NO_HOST, "catalog/node/half").isNull()).isTrue();
        assertThat(put("10.7.0.1", "agent/service/register", "{'Name':'a','Chek':{'TTL':'1m'}}")
                        .body())
                .contains("\"Chek\"");
    }

    @Test
    void a_host_takes_the_name_of_the_node_with_its_address_and_keeps_its_services() {
        register("10.8.0.1", "{'Name':'named','ID':'early'}");
        catalog("register", "{'Node':'app-1','Address':'10.8.0.1'}");
        register("10.8.0.1", "{'Name':'named','ID':'later'}");

        assertThat(get("10.8.0.1", "agent/self").at("/Config/NodeName").asText())
                .isEqualTo("app-1");
        change("10.8.0.1", "agent/service/deregister/early", "");
        assertThat(passing("named")).containsExactly("app-1");
    }

    @Test
    void the_catalog_has_the_members_and_the_calling_host() {
        String member = get("127.0.0.1", "agent/self").at("/Config/NodeName").asText();

        assertThat(passing("consul")).containsExactly(member);
        assertThat(get("10.8.1.1", "catalog/node/10.8.1.1").at("/Node/Address").asText())
                .isEqualTo("10.8.1.1");
        assertThat(get("10.8.1.2", "catalog/node/10.8.1.1").isNull()).isTrue();
    }

    @Test
    void an_index_moves_with_the_service_and_its_nodes_only() {
        register("10.10.0.1", "{'Name':'watched','Check':{'TTL':'10m'}}");
        String path = "/v1/health/service/watched";
        long index = indexOf(http.send("GET", path));
        CompletableFuture<Answer> blocked =
                CompletableFuture.supplyAsync(() -> http.send("GET", path + "?index=" + index));

        catalog("register", "{'Node':'unrelated','Address':'10.10.0.2','Service':{'Service':'unrelated'}}");
        long names = indexOf(http.send("GET", "/v1/catalog/services"));
        assertThat(indexOf(http.send("GET", path))).isEqualTo(index);

        change("10.10.0.1", "agent/check/register", "{'Name':'load','TTL':'10m','Status':'warning'}");
        assertThat(blocked.join().body()).contains("warning");
        change("10.10.0.1", "agent/check/pass/service:watched", "");
        assertThat(indexOf(http.send("GET", "/v1/catalog/services"))).isEqualTo(names);
    }

    @Test
    void the_index_of_a_node_moves_with_its_services_and_checks_only() {
        catalog("register", "{'Node':'own','Address':'10.12.0.1','Service':{'Service':'first'}}");
        catalog("register", "{'Node':'own','Address':'10.12.0.1','Service':{'Service':'second'}}");
        for (String path : List.of("/v1/catalog/node/own", "/v1/catalog/node-services/own", "/v1/health/node/own")) {
            long index = indexOf(http.send("GET", path));
            catalog("register", "{'Node':'next','Address':'10.12.0.2','Service':{'Service':'first'}}");
            catalog("deregister", "{'Node':'next'}");
            assertThat(indexOf(http.send("GET", path))).as(path).isEqualTo(index);
        }

        for (String removal : List.of("{'Node':'own','ServiceID':'first'}", "{'Node':'own'}")) {
            long index = indexOf(http.send("GET", "/v1/catalog/node/own"));
            catalog("deregister", removal);
            assertThat(indexOf(http.send("GET", "/v1/catalog/node/own?index=" + index)))
                    .isGreaterThan(index);
        }
    }

    @Test
    void the_catalog_returns_what_it_only_stores() {
        catalog(
                "register",
                "{'Node':'stored','Address':'10.13.0.1','Service':{'Service':'proxy','Kind':'connect-proxy',"
                        + "'Proxy':{'destination_service_name':'db','Upstreams':[{'DestinationName':'a','LocalBindPort':1}]}},"
                        + "'Check':{'Name':'up','Definition':{'HTTP':'http://db','Header':{'X-A':['b']}}}}");
        catalog(
                "register",
                "{'Node':'stored','SkipNodeUpdate':true,'Service':{'Service':'db','Connect':{'Native':true}}}");

        assertThat(values("catalog/service/proxy", "/ServiceKind")).containsExactly("connect-proxy");
        assertThat(values(
                        "health/service/proxy?filter=Service.Proxy.DestinationServiceName==db",
                        "/Service/Proxy/Upstreams/0/LocalBindPort"))
                .containsExactly("1");
        assertThat(values("catalog/service/db", "/ServiceConnect/Native")).containsExactly("true");
        assertThat(values("health/node/stored?filter=Type==http", "/Definition/Header/X-A/0"))
                .containsExactly("b");
    }

    @Test
    void a_cached_query_says_whether_an_earlier_response_was_used() {
        String path = "/v1/health/service/cached?cached";
        assertThat(http.send("GET", path).headers().firstValue("X-Cache")).contains("MISS");
        assertThat(http.send("GET", path).headers().map())
                .containsEntry("x-cache", List.of("HIT"))
                .containsEntry("age", List.of("0"));

        register("10.14.0.1", "{'Name':'cached'}");
        assertThat(http.send("GET", path).headers().firstValue("X-Cache")).contains("MISS");
    }

    @Test
    void a_transaction_changes_keys_and_the_catalog_together_or_not_at_all() {
        String operations = "{'Node':{'Verb':'set','Node':{'Node':'t','Address':'10.11.0.1'}}},"
                + "{'KV':{'Verb':'set','Key':'txn'}},"
                + "{'Service':{'Verb':'cas','Node':'t','Service':{'ID':'s','Service':'in-txn'}}},"
                + "{'Check':{'Verb':'set','Check':{'Node':'t','CheckID':'c','ServiceID':'s','Status':'passing'}}}";
        Answer failed = put(NO_HOST, "txn", "[" + operations + ",{'KV':{'Verb':'get','Key':'missing'}}]");
        assertThat(failed.json().at("/Errors/0/OpIndex").asInt()).isEqualTo(4);
        assertThat(passing("in-txn")).isEmpty();

        JsonNode results = ok(put(NO_HOST, "txn", "[" + operations + "]")).path("Results");
        assertThat(results.valueStream().map(one -> one.fieldNames().next()))
                .containsExactly("Node", "KV", "Service", "Check");
        assertThat(results.findValuesAsText("ModifyIndex"))
                .containsOnly(values("catalog/service/in-txn", "/ModifyIndex").get(0));
        assertThat(put(NO_HOST, "txn", "[" + operations + "]").body()).contains("index is stale");

        JsonNode removal = ok(put(
                NO_HOST, "txn", "[{'Node':{'Verb':'delete','Node':{'Node':'t'}}},{'KV':{'Verb':'set','Key':'gone'}}]"));
        assertThat(removal.findValuesAsText("ModifyIndex")).isEqualTo(values("kv/gone", "/ModifyIndex"));
        assertThat(passing("in-txn")).isEmpty();
    }
}
