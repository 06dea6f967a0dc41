package io.fairlead.server.adapter.consul;

import static io.fairlead.server.AuthFixture.basicAuthHeader;
import static io.fairlead.server.adapter.consul.ConsulCalls.assertOkAndParse;
import static io.fairlead.server.adapter.consul.ConsulCalls.consulIndexOf;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.fairlead.kv.proto.Member;
import io.fairlead.server.AuthFixture;
import io.fairlead.server.HttpTester;
import io.fairlead.server.HttpTester.HttpResult;
import io.fairlead.server.TestMember;
import io.fairlead.server.service.registry.MemberNodes;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Tests that the Consul API reaches every namespace and group, and keeps their services apart. */
class ConsulNamespacesTest {
    private static final String REGISTER = "/v1/agent/service/register";

    private static TestMember member;
    private static HttpTester http;
    private static AuthFixture users;

    @BeforeAll
    static void startMember() throws IOException {
        member = new TestMember();
        http = new HttpTester(member.port());
        users = AuthFixture.enableAuth(http)
                .addUser("operator", "write node *", "write service *")
                .addUser("team", "write namespace team");
    }

    @AfterAll
    static void stopMember() throws IOException {
        member.close();
    }

    private static HttpResult send(String method, String path, String json, String... headers) {
        return http.send(
                method,
                path,
                json.replace('\'', '"'),
                Stream.of(users.rootHeader(), headers).flatMap(Stream::of).toArray(String[]::new));
    }

    private static HttpResult putAs(String user, String path, String json) {
        return http.send("PUT", path, json.replace('\'', '"'), basicAuthHeader(user));
    }

    private static HttpResult put(String path, String json, String... headers) {
        HttpResult response = send("PUT", path, json, headers);
        assertThat(response.status()).as(response.body()).isEqualTo(200);
        return response;
    }

    private static JsonNode get(String path) {
        return assertOkAndParse(send("GET", path, ""));
    }

    private static long indexOf(String path) {
        return consulIndexOf(send("GET", path, ""));
    }

    private static void assertRefused(HttpResult response, String... texts) {
        assertThat(response.body()).contains(texts);
        assertThat(response.status()).isEqualTo(400);
    }

    private static void registerOn(String node, String namespace, String service) {
        put(
                "/v1/catalog/register",
                "{'Node':'%s','Address':'192.0.2.1','Service':{'Service':'%s','Namespace':'%s'}}"
                        .formatted(node, service, namespace));
    }

    @Test
    void parameter_header_body_and_path_select_the_same_namespace() {
        put(REGISTER + "?ns=prod", "{'Name':'ways','ID':'a'}");
        put(REGISTER, "{'Name':'ways','ID':'b'}", "X-Consul-Namespace", "prod");
        put(REGISTER, "{'Name':'ways','ID':'c','Namespace':'prod'}");
        put("/ns/prod" + REGISTER, "{'Name':'ways','ID':'d'}");
        put(REGISTER + "?ns=default", "{'Name':'ways','ID':'e','Namespace':'public'}");

        assertThat(get("/v1/catalog/service/ways?ns=prod").findValuesAsText("Namespace"))
                .hasSize(4)
                .containsOnly("prod");
        assertThat(get("/registry/v1/services/ways?namespace=prod").findValuesAsText("id"))
                .containsExactly("a", "b", "c", "d");
        assertThat(get("/v1/health/service/ways")).hasSize(1);
        assertThat(get("/v1/health/service/ways").findValues("Namespace")).isEmpty();
        assertThat(get("/v1/catalog/services?ns=unused")).isEmpty();
    }

    @Test
    void one_host_has_the_same_service_and_check_id_in_several_scopes() {
        List<String> scopes = List.of("default", "prod", "prod/SHOP");
        scopes.forEach(
                scope -> put(REGISTER + "?ns=" + scope, "{'Name':'same','Check':{'CheckID':'ttl','TTL':'10m'}}"));

        put("/ns/prod/group/SHOP/v1/agent/check/pass/ttl", "");
        put("/v1/agent/check/update/ttl?ns=prod", "{'Status':'warning'}");
        put("/v1/agent/service/maintenance/same?enable=true&ns=prod", "");
        put(
                "/v1/agent/check/register",
                "{'Name':'x','ServiceID':'same','TTL':'10m','Status':'passing','Namespace':'prod/SHOP'}");

        assertThat(scopes)
                .map(scope -> get("/v1/health/checks/same?ns=" + scope).findValuesAsText("Status"))
                .containsExactly(List.of("critical"), List.of("critical", "warning"), List.of("passing", "passing"));
        assertThat(send("PUT", "/v1/agent/check/deregister/x?ns=prod", "").status())
                .isEqualTo(404);

        put("/v1/agent/service/deregister/same?ns=prod", "");

        assertThat(scopes)
                .map(scope -> get("/v1/agent/services?ns=" + scope).has("same"))
                .containsExactly(true, false, true);
    }

    @Test
    void conflicting_and_invalid_names_are_refused() {
        assertRefused(
                send("PUT", REGISTER + "?ns=a", "{'Name':'x','Namespace':'b'}"),
                "\"ns\" names \"a\"",
                "\"Namespace\" names \"b\"");
        assertRefused(
                send("GET", "/ns/a/v1/catalog/services", "", "X-Consul-Namespace", "default"),
                "path names \"a\"",
                "X-Consul-Namespace");
        for (String name : List.of("*", "a/b/c", "a/", "@nodes/@nodes", "a&ns=b")) {
            assertRefused(send("GET", "/v1/catalog/services?ns=" + name, ""), "\"ns\"");
        }
    }

    @Test
    void keys_and_sessions_refuse_a_namespace_but_accept_the_path_prefix() {
        String set = ConsulCalls.txnSetOperationJson("key", "1");

        assertRefused(send("PUT", "/v1/kv/key", "1", "X-Consul-Namespace", "prod"), "X-Consul-Namespace");
        assertRefused(send("PUT", "/v1/txn?ns=prod", "[" + set + "]"), "\"ns\"");
        assertRefused(send("PUT", "/v1/txn", "[{'KV':{'Verb':'get','Key':'key','Namespace':'prod'}}]"), "Namespace");
        assertRefused(send("POST", "/v1/import", "[{'key':'key','value':'','namespace':'prod'}]"), "\"namespace\"");
        assertRefused(send("PUT", "/v1/session/create", "{'Namespace':'prod'}"), "Namespace");
        put("/ns/prod/v1/txn", "[" + set + "]");
        assertThat(get("/v1/kv/key")).hasSize(1);
        assertThat(get("/v1/status/leader?ns=prod").asText()).isNotEmpty();
    }

    @Test
    void index_moves_only_with_its_own_namespace() {
        List<String> others = List.of(
                "/v1/catalog/services", "/v1/health/state/any", "/v1/catalog/nodes", "/v1/catalog/services?ns=test");
        List<Long> before = others.stream().map(ConsulNamespacesTest::indexOf).toList();
        String path = "/ns/prod/v1/catalog/services";
        long index = indexOf(path);
        CompletableFuture<JsonNode> waiting =
                CompletableFuture.supplyAsync(() -> get(path + "?wait=5m&index=" + index));

        put(REGISTER + "?ns=prod", "{'Name':'awaited'}");

        assertThat(waiting.join().has("awaited")).isTrue();
        assertThat(others).map(ConsulNamespacesTest::indexOf).isEqualTo(before);
    }

    @Test
    void transaction_writes_several_namespaces_whose_responses_are_cached_separately() {
        String create =
                "{'Service':{'Verb':'cas','Node':'txn','Service':{'Service':'both','Port':%d,'Namespace':'%s'}}}";

        put(
                "/v1/txn",
                "[{'Node':{'Verb':'set','Node':{'Node':'txn','Address':'192.0.2.2'}}}," + create.formatted(1, "prod")
                        + "," + create.formatted(2, "") + "]");

        assertThat(get("/ns/prod/v1/catalog/service/both").findValuesAsText("ServicePort"))
                .containsExactly("1");
        assertThat(get("/v1/catalog/service/both").findValuesAsText("ServicePort"))
                .containsExactly("2");
    }

    @Test
    void session_ends_with_the_check_of_its_own_namespace() {
        String service = "{'Name':'bound','Check':{'TTL':'10m','Status':'passing'}}";
        put(REGISTER, service);
        put(REGISTER + "?ns=prod", service);
        List<String> sessions = Stream.of(
                        put("/ns/prod/v1/session/create", "{'ServiceChecks':[{'ID':'service:bound'}]}"),
                        put("/v1/session/create", "{'ServiceChecks':[{'ID':'service:bound','Namespace':'prod'}]}"))
                .map(created -> "/v1/session/info/" + created.json().path("ID").asText())
                .toList();

        put("/v1/agent/check/fail/service:bound", "");
        assertThat(sessions)
                .map(path -> get(path).at("/0/ServiceChecks/0/Namespace").asText())
                .containsOnly("prod");

        put("/v1/agent/check/fail/service:bound?ns=prod", "");
        assertThat(sessions).allMatch(path -> get(path).isEmpty());
    }

    @Test
    void node_and_its_failure_stay_until_its_last_namespace_deregisters_it() {
        String node = "{'Node':'shared'}";
        registerOn("shared", "default", "placed");
        registerOn("shared", "prod", "placed");
        String session = "/v1/session/info/"
                + put("/v1/session/create", "{'Node':'shared','NodeChecks':[]}")
                        .json()
                        .path("ID")
                        .asText();
        put(
                "/v1/catalog/register",
                "{'Node':'shared','SkipNodeUpdate':true,'Check':{'Name':'disk','Status':'critical'}}");

        assertThat(putAs("operator", "/v1/catalog/deregister", node)
                        .headers()
                        .firstValue("Warning")
                        .orElse(""))
                .contains("the node was kept");
        assertThat(putAs("operator", "/v1/catalog/deregister?ns=prod", node).status())
                .isEqualTo(403);

        assertThat(get("/v1/health/service/placed")).isEmpty();
        assertThat(get("/v1/health/service/placed?ns=prod")).hasSize(1);
        assertThat(send("GET", "/registry/v1/services/placed/resolve?namespace=prod", "")
                        .body())
                .doesNotContain("192.0.2.1");
        assertThat(get(session)).hasSize(1);

        put("/v1/catalog/deregister?ns=prod", node);

        assertThat(get("/v1/catalog/node/shared?ns=prod").isNull()).isTrue();
        assertThat(get(session)).isEmpty();
    }

    @Test
    void namespace_grants_no_permission() {
        String service = "{'Name':'own','Check':{'TTL':'10m'}}";

        assertThat(putAs("team", REGISTER + "?ns=team", service).status()).isEqualTo(200);
        assertThat(putAs("team", "/v1/agent/check/pass/service:own?ns=team", "").status())
                .isEqualTo(200);
        assertThat(putAs("team", REGISTER, service).status()).isEqualTo(403);
        assertThat(putAs("operator", "/v1/agent/service/deregister/own?ns=team", "")
                        .status())
                .isEqualTo(404);
        assertThat(List.of("team", "operator"))
                .map(user -> http.send("GET", "/v1/catalog/services?ns=team", "", basicAuthHeader(user))
                        .json()
                        .size())
                .containsExactly(1, 0);
    }

    @Test
    void node_of_a_member_that_advertises_the_wildcard_has_the_loopback_address() {
        assertThat(MemberNodes.addressOf(
                        Member.newBuilder().addPeerURLs("http://0.0.0.0:2380").build()))
                .isEqualTo("127.0.0.1");
    }

    @Test
    void catalog_entry_of_an_instance_with_only_a_host_name_has_that_name() {
        put("/registry/v1/services/db/instances/1?namespace=hosts", "{'host':'db.invalid','port':80}");

        assertThat(get("/v1/catalog/service/db?ns=hosts").at("/0/Address").asText())
                .isEqualTo("db.invalid");
    }

    @Test
    void node_of_an_instance_with_only_a_host_name_has_that_name() {
        put("/registry/v1/services/named/instances/1?namespace=prod", "{'host':'named.invalid','port':80}");

        JsonNode entry = get("/v1/health/service/named?ns=prod").get(0);

        assertThat(entry.at("/Node/Address").asText()).isEqualTo("named.invalid");
        assertThat(entry.at("/Service/Address").asText()).isEqualTo("named.invalid");
        assertThat(get("/v1/catalog/node/named.invalid?ns=prod")
                        .at("/Node/Address")
                        .asText())
                .isEqualTo("named.invalid");
        assertThat(get("/v1/catalog/node/named.invalid").isNull()).isTrue();
    }
}
