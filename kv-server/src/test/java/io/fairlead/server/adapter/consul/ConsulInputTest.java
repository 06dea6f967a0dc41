package io.fairlead.server.adapter.consul;

import static io.fairlead.server.adapter.consul.ConsulCalls.ok;
import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.server.HttpTester.Answer;
import io.fairlead.server.embedded.EmbeddedKv;
import io.fairlead.server.embedded.KvCluster;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests that input which affects the result in Consul is either supported or rejected, never ignored. */
@KvCluster(options = "--consul-datacenter=East")
class ConsulInputTest {
    private final ConsulCalls consul;

    ConsulInputTest(EmbeddedKv kv) {
        consul = ConsulCalls.at(kv.members().get(0));
    }

    private Answer put(String path, String json) {
        return consul.http().send("PUT", "/v1/" + path, json.replace('\'', '"'));
    }

    private static void assertRefused(Answer answer, int status, String text) {
        assertThat(answer.body()).contains(text);
        assertThat(answer.status()).isEqualTo(status);
    }

    @Test
    void a_request_for_another_datacenter_changes_nothing() {
        consul.put("app/db?dc=east", "local");

        assertRefused(consul.http().send("DELETE", "/v1/kv/app/?recurse&dc=dc1"), 500, "No path to datacenter");
        assertRefused(put("catalog/deregister", "{'Datacenter':'west','Node':'n'}"), 500, "No path to datacenter");
        assertThat(consul.get("app/db?raw&dc=").body()).isEqualTo("local");
        assertThat(consul.http().send("GET", "/v1/catalog/datacenters?dc=west").body())
                .isEqualTo("[\"east\"]");
    }

    @Test
    void unsupported_input_is_named_in_the_error() {
        assertRefused(consul.get("a?ns=team"), 400, "\"ns\"");
        assertRefused(consul.http().send("GET", "/v1/health/service/a?peer=p"), 400, "\"peer\"");
        assertRefused(put("agent/service/register", "{'Name':'a','Checks':[{'Args':['x']}]}"), 400, "\"Args\"");
        assertRefused(put("txn", "[{'KV':{'Verb':'get','Key':'a','Partition':'p'}}]"), 400, "\"Partition\"");
        assertRefused(put("txn", "[{'Session':{'Verb':'delete'}}]"), 400, "\"Session\"");
        assertRefused(put("kv/a?cas=", ""), 400, "cas");
    }

    @Test
    void a_value_of_the_wrong_type_is_refused() {
        for (String field : List.of(
                "'Tags':'blue'",
                "'Meta':['a']",
                "'Meta':{'a':{'b':'c'}}",
                "'Check':[{'TTL':'1m'}]",
                "'Checks':{'TTL':'1m'}",
                "'Weights':5",
                "'EnableTagOverride':'yes'",
                "'Address':['a']")) {
            assertRefused(put("agent/service/register", "{'Name':'a'," + field + "}"), 400, "Request decode failed");
        }
    }

    @Test
    void a_misspelled_field_is_named_and_changes_nothing() {
        String node = "'Node':'typo','Address':'192.0.2.1'";
        assertThat(put("catalog/register", "{" + node + "}").status()).isEqualTo(200);

        assertRefused(put("catalog/deregister", "{" + node + ",'ServiceName':'a'}"), 400, "\"ServiceName\"");
        assertRefused(put("catalog/register", "{" + node + ",'Meta':{'a':'b'}}"), 400, "\"Meta\"");
        assertRefused(put("catalog/register", "{" + node + ",'Service':{'Service':'a','Prot':1}}"), 400, "\"Prot\"");
        assertRefused(put("catalog/register", "{" + node + ",'Check':{'Name':'a','TTL':'1s'}}"), 400, "\"TTL\"");
        assertRefused(put("agent/service/register", "{'Name':'a','Weights':{'Pasing':3}}"), 400, "\"Pasing\"");
        assertRefused(put("txn", "[{'KV':{'Verb':'set','Key':'a','Valu':'YQ=='}}]"), 400, "\"Valu\"");
        assertThat(ok(consul.http().send("GET", "/v1/catalog/node/typo")).has("Node"))
                .isTrue();
    }

    @Test
    void a_lock_without_a_session_fails_with_consuls_message() {
        assertRefused(put("txn", "[{'KV':{'Verb':'lock','Key':'a'}}]"), 409, "missing session");
        assertRefused(put("txn", "[{'KV':{'Verb':'unlock','Key':'a'}}]"), 409, "missing session");
    }

    @Test
    void tagged_addresses_are_returned_in_consuls_spelling() {
        put("agent/service/register", "{'name':'tagged','tagged_addresses':{'wan':{'address':'192.0.2.9','port':3}}}");

        assertThat(ok(consul.http().send("GET", "/v1/agent/service/tagged")).at("/TaggedAddresses/wan"))
                .hasToString("{\"Address\":\"192.0.2.9\",\"Port\":3}");
    }

    @Test
    void what_clients_send_by_default_is_accepted() {
        String service =
                "{'Name':'plain','TaggedAddresses':[],'Tags':null,'Check':{'TTL':'0s'},'Kind':'','Namespace':'default','Meta':{'Kind':'x'},'Connect':{'Native':false},"
                        + "'Proxy':{'MeshGateway':{},'Expose':{},'Upstreams':null}}";

        assertThat(put("agent/service/register?ns=&partition=default", service).status())
                .isEqualTo(200);
        assertThat(ok(consul.http().send("GET", "/v1/agent/members?segment=_all")))
                .hasSize(1);
        assertThat(consul.get("absent?filter=x&near=_agent&token=").status()).isEqualTo(404);
    }

    @Test
    void raw_applies_only_to_a_single_key() {
        consul.put("raw/a", "1");
        consul.put("raw/b", "2");

        assertThat(ok(consul.get("raw/?recurse&raw"))).hasSize(2);
    }
}
