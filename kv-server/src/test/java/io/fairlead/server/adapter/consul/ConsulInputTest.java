package io.fairlead.server.adapter.consul;

import static io.fairlead.server.adapter.consul.ConsulCalls.assertOkAndParse;
import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.server.HttpTester.HttpResult;
import io.fairlead.server.embedded.EmbeddedKv;
import io.fairlead.server.embedded.KvCluster;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests that input which affects the result in Consul is either supported or rejected, never ignored. */
@KvCluster(options = "--consul-datacenter=East")
class ConsulInputTest {
    private final ConsulCalls consul;

    ConsulInputTest(EmbeddedKv kv) {
        consul = ConsulCalls.forMember(kv.members().get(0));
    }

    private HttpResult putJson(String path, String json) {
        return consul.http().send("PUT", "/v1/" + path, json.replace('\'', '"'));
    }

    private static void assertRejected(HttpResult response, int status, String text) {
        assertThat(response.body()).contains(text);
        assertThat(response.status()).isEqualTo(status);
    }

    @Test
    void request_for_another_datacenter_changes_nothing() {
        consul.putKey("app/db?dc=east", "local");

        assertRejected(consul.http().send("DELETE", "/v1/kv/app/?recurse&dc=dc1"), 500, "No path to datacenter");
        assertRejected(putJson("catalog/deregister", "{'Datacenter':'west','Node':'n'}"), 500, "No path to datacenter");
        assertThat(consul.get("app/db?raw&dc=").body()).isEqualTo("local");
        assertThat(consul.http().send("GET", "/v1/catalog/datacenters?dc=west").body())
                .isEqualTo("[\"east\"]");
    }

    @Test
    void unsupported_input_is_named_in_the_error() {
        assertRejected(consul.get("a?ns=team"), 400, "\"ns\"");
        assertRejected(consul.http().send("GET", "/v1/health/service/a?peer=p"), 400, "\"peer\"");
        assertRejected(putJson("agent/service/register", "{'Name':'a','Checks':[{'Args':['x']}]}"), 400, "\"Args\"");
        assertRejected(putJson("txn", "[{'KV':{'Verb':'get','Key':'a','Partition':'p'}}]"), 400, "\"Partition\"");
        assertRejected(putJson("txn", "[{'Session':{'Verb':'delete'}}]"), 400, "\"Session\"");
        assertRejected(putJson("kv/a?cas=", ""), 400, "cas");
    }

    @Test
    void value_of_the_wrong_type_is_refused() {
        for (String field : List.of(
                "'Tags':'blue'",
                "'Meta':['a']",
                "'Meta':{'a':{'b':'c'}}",
                "'Check':[{'TTL':'1m'}]",
                "'Checks':{'TTL':'1m'}",
                "'Weights':5",
                "'EnableTagOverride':'yes'",
                "'Address':['a']")) {
            assertRejected(
                    putJson("agent/service/register", "{'Name':'a'," + field + "}"), 400, "Request decode failed");
        }
    }

    @Test
    void misspelled_field_is_named_and_changes_nothing() {
        String node = "'Node':'typo','Address':'192.0.2.1'";
        assertThat(putJson("catalog/register", "{" + node + "}").status()).isEqualTo(200);

        assertRejected(putJson("catalog/deregister", "{" + node + ",'ServiceName':'a'}"), 400, "\"ServiceName\"");
        assertRejected(putJson("catalog/register", "{" + node + ",'Meta':{'a':'b'}}"), 400, "\"Meta\"");
        assertRejected(
                putJson("catalog/register", "{" + node + ",'Service':{'Service':'a','Prot':1}}"), 400, "\"Prot\"");
        assertRejected(putJson("catalog/register", "{" + node + ",'Check':{'Name':'a','TTL':'1s'}}"), 400, "\"TTL\"");
        assertRejected(putJson("agent/service/register", "{'Name':'a','Weights':{'Pasing':3}}"), 400, "\"Pasing\"");
        assertRejected(putJson("txn", "[{'KV':{'Verb':'set','Key':'a','Valu':'YQ=='}}]"), 400, "\"Valu\"");
        assertThat(assertOkAndParse(consul.http().send("GET", "/v1/catalog/node/typo"))
                        .has("Node"))
                .isTrue();
    }

    @Test
    void lock_without_a_session_fails_with_consuls_message() {
        assertRejected(putJson("txn", "[{'KV':{'Verb':'lock','Key':'a'}}]"), 409, "missing session");
        assertRejected(putJson("txn", "[{'KV':{'Verb':'unlock','Key':'a'}}]"), 409, "missing session");
    }

    @Test
    void tagged_addresses_are_returned_in_consuls_spelling() {
        putJson(
                "agent/service/register",
                "{'name':'tagged','tagged_addresses':{'wan':{'address':'192.0.2.9','port':3}}}");

        assertThat(assertOkAndParse(consul.http().send("GET", "/v1/agent/service/tagged"))
                        .at("/TaggedAddresses/wan"))
                .hasToString("{\"Address\":\"192.0.2.9\",\"Port\":3}");
    }

    @Test
    void default_field_values_of_clients_are_accepted() {
        String service =
                "{'Name':'plain','TaggedAddresses':[],'Tags':null,'Check':{'TTL':'0s'},'Kind':'','Namespace':'default','Meta':{'Kind':'x'},'Connect':{'Native':false},"
                        + "'Proxy':{'MeshGateway':{},'Expose':{},'Upstreams':null}}";

        assertThat(putJson("agent/service/register?ns=&partition=default", service)
                        .status())
                .isEqualTo(200);
        assertThat(assertOkAndParse(consul.http().send("GET", "/v1/agent/members?segment=_all")))
                .hasSize(1);
        assertThat(consul.get("absent?filter=x&near=_agent&token=").status()).isEqualTo(404);
    }

    @Test
    void raw_applies_only_to_a_single_key() {
        consul.putKey("raw/a", "1");
        consul.putKey("raw/b", "2");

        assertThat(assertOkAndParse(consul.get("raw/?recurse&raw"))).hasSize(2);
    }
}
