package io.fairlead.server.adapter.consul;

import static io.fairlead.server.AdapterSupport.eventually;
import static io.fairlead.server.AuthFixture.basicAuth;
import static io.fairlead.server.adapter.consul.ConsulCalls.assertOk;
import static io.fairlead.server.adapter.consul.ConsulCalls.indexOf;
import static io.fairlead.server.adapter.consul.ConsulCalls.txnOperation;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.ecwid.consul.v1.ConsulClient;
import com.ecwid.consul.v1.ConsulRawClient;
import com.ecwid.consul.v1.QueryParams;
import com.ecwid.consul.v1.agent.model.NewService;
import com.ecwid.consul.v1.catalog.CatalogServicesRequest;
import com.ecwid.consul.v1.kv.model.PutParams;
import com.ecwid.consul.v1.session.model.NewSession;
import com.fasterxml.jackson.databind.JsonNode;
import io.fairlead.server.AuthFixture;
import io.fairlead.server.HttpTester;
import io.fairlead.server.HttpTester.HttpResult;
import io.fairlead.server.TestMember;
import io.fairlead.server.api.http.BasicAuthenticator;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests permissions in the Consul and etcd v2 APIs, with two teams, a read-only user and an anonymous caller. */
@Tag("extended")
class ConsulTeamsTest {
    private static final String FILTERED = "X-Consul-Results-Filtered-By-ACLs";
    private static final String[] ANONYMOUS = {};

    private static TestMember member;
    private static HttpTester http;
    private static AuthFixture teams;
    private static Path auditLog;
    private static String sessionWithoutOwner;

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        auditLog = directory.resolve("audit.log");
        member = new TestMember(
                "--audit-log-path=" + auditLog, "--enable-v2", "--bcrypt-cost=4", "--consul-key-prefix=/kv/");
        http = new HttpTester(member.port());
        sessionWithoutOwner = new ConsulCalls(http).createSession("{'TTL':'600s'}");
        new ConsulCalls(http).put("b/old?acquire=" + sessionWithoutOwner, "");
        teams = AuthFixture.enableAuth(http)
                .addUser("a", "write service a-*")
                .addUser("b", "write service b-*")
                .addUser("discovers", "write service d-*", "read service *")
                .addUser("ka", "write consul-key a/")
                .addUser("kb", "write consul-key b/")
                .addUser("reader", "read service *", "read consul-key *")
                .addRole("public", "read service public-*", "read consul-key public/")
                .setAnonymousRole("consul", "public")
                .setAnonymousRole("etcd-v2", "public");
        addUserWithPermission("old", "READWRITE", "@sys/consul/");
        teams.grant("old", "write consul-key old/");
    }

    @AfterAll
    static void stop() throws IOException {
        member.close();
    }

    private static void addUserWithPermission(String newUser, String type, String prefix) {
        String end = prefix.substring(0, prefix.length() - 1) + "0";
        teams.addUser(newUser)
                .sendAsRoot(
                        "POST",
                        "/v3/auth/role/grant",
                        toDoubleQuotes("{'name':'%s','perm':{'permType':'%s','key':'%s','range_end':'%s'}}")
                                .formatted(newUser, type, base64(prefix), base64(end)));
    }

    private static String toDoubleQuotes(String text) {
        return text.replace('\'', '"');
    }

    private static String base64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(UTF_8));
    }

    private static HttpResult get(String[] credentials, String path) {
        return http.send("GET", path, "", credentials);
    }

    private static HttpResult put(String[] credentials, String path) {
        return put(credentials, path, "");
    }

    private static HttpResult put(String[] credentials, String path, String body) {
        return http.send("PUT", path, toDoubleQuotes(body), credentials);
    }

    private static void register(String[] credentials, String service, String id) {
        assertThat(put(
                                credentials,
                                "/v1/agent/service/register",
                                "{'Name':'" + service + "','ID':'" + id + "','Check':{'TTL':'600s'}}")
                        .status())
                .isEqualTo(200);
    }

    private static String lock(String[] credentials, String key) {
        String session = assertOk(put(credentials, "/v1/session/create", "{'TTL':'600s'}"))
                .path("ID")
                .asText();
        assertThat(put(credentials, "/v1/kv/" + key + "?acquire=" + session).body())
                .contains("true");
        return session;
    }

    private static String lockHolder(String key) {
        return assertOk(get(teams.rootHeader(), "/v1/kv/" + key))
                .get(0)
                .path("Session")
                .asText();
    }

    private static ConsulClient client() {
        return new ConsulClient(new ConsulRawClient("127.0.0.1", member.port()));
    }

    @Test
    void client_with_one_service_grant_manages_its_service_by_id() {
        register(basicAuth("b"), "b-hidden", "b-hidden");
        String token = teams.createToken("a-client", "a");
        NewService.Check check = new NewService.Check();
        check.setTtl("600s");
        NewService service = new NewService();
        service.setName("a-shop");
        service.setId("shop-1");
        service.setCheck(check);

        client().agentServiceRegister(service, token);
        client().agentCheckPass("service:shop-1", null, token);

        assertThat(assertOk(get(basicAuth("a"), "/v1/health/service/a-shop?passing")))
                .hasSize(1);
        assertThat(client().getCatalogServices(CatalogServicesRequest.newBuilder()
                                .setToken(token)
                                .build())
                        .getValue())
                .containsKey("a-shop")
                .doesNotContainKey("b-hidden");
        assertThat(put(basicAuth("a"), "/v1/agent/service/maintenance/shop-1?enable=true")
                        .status())
                .isEqualTo(200);
        assertThat(assertOk(get(basicAuth("a"), "/v1/health/service/a-shop?passing")))
                .isEmpty();
        client().agentServiceDeregister("shop-1", token);
        assertThat(assertOk(get(teams.rootHeader(), "/v1/health/service/a-shop")))
                .isEmpty();
    }

    @Test
    void client_with_one_key_grant_takes_and_releases_a_lock() {
        String token = teams.createToken("ka-client", "ka");
        NewSession request = new NewSession();
        request.setTtl("600s");
        String session =
                client().sessionCreate(request, QueryParams.DEFAULT, token).getValue();
        PutParams acquire = new PutParams();
        acquire.setAcquireSession(session);

        assertThat(client().setKVValue("a/leader", "x", token, acquire).getValue())
                .isTrue();
        assertThat(client().renewSession(session, QueryParams.DEFAULT, token)
                        .getValue()
                        .getId())
                .isEqualTo(session);
        assertThat(get(basicAuth("ka"), "/v1/session/list").body()).contains(session);
        assertThat(put(basicAuth("ka"), "/v1/kv/a/leader?release=" + session).body())
                .contains("true");
        client().sessionDestroy(session, QueryParams.DEFAULT, token);
        assertThat(assertOk(get(teams.rootHeader(), "/v1/session/info/" + session)))
                .isEmpty();
    }

    @Test
    void only_a_node_grant_affects_the_instances_of_other_teams_on_a_node() {
        teams.addUser("hosts", "write node shared-*");
        String register = "/v1/catalog/register";
        assertOk(put(
                basicAuth("b"), register, "{'Node':'shared-1','Address':'10.0.0.2','Service':{'Service':'b-shared'}}"));
        assertOk(put(
                basicAuth("a"),
                register,
                "{'Node':'shared-1','Address':'10.0.0.1','Service':{'Service':'a-shared','ID':'b-shared'}}"));
        String failing = "{'Node':'shared-1','SkipNodeUpdate':true,'Check':{'Name':'dead'}}";

        assertThat(List.of(
                        put(basicAuth("a"), register, failing),
                        put(basicAuth("a"), register, "{'Node':'shared-1','Address':'10.0.0.1'}"),
                        put(basicAuth("a"), "/v1/catalog/deregister", "{'Node':'shared-1'}"),
                        put(basicAuth("a"), "/v1/txn", "[{'Node':{'Verb':'delete','Node':{'Node':'shared-1'}}}]"),
                        put(basicAuth("a"), "/v1/agent/maintenance?enable=true"),
                        put(basicAuth("a"), "/v1/agent/check/register", "{'Name':'dead','TTL':'1m'}")))
                .extracting(HttpResult::status)
                .containsOnly(403);
        String passing = "/v1/health/service/b-shared?passing";
        assertThat(assertOk(get(basicAuth("b"), passing)).at("/0/Node/Address").asText())
                .isEqualTo("10.0.0.2");

        assertOk(put(basicAuth("hosts"), register, failing));
        assertThat(assertOk(get(basicAuth("b"), passing))).isEmpty();
        assertOk(put(basicAuth("hosts"), "/v1/catalog/deregister", "{'Node':'shared-1'}"));
        assertThat(assertOk(get(basicAuth("b"), "/v1/catalog/service/b-shared")))
                .isEmpty();
    }

    @Test
    void catalog_lists_are_filtered_even_if_a_response_is_cached() {
        register(basicAuth("b"), "b-secret", "b-secret");
        register(teams.rootHeader(), "public-web", "public-web");
        String node = assertOk(get(basicAuth("a"), "/v1/agent/self"))
                .at("/Config/NodeName")
                .asText();
        for (String list : List.of(
                "catalog/services",
                "catalog/service/b-secret",
                "catalog/node/" + node,
                "health/service/b-secret",
                "health/state/any",
                "agent/services",
                "agent/checks",
                "agent/health/service/name/b-secret")) {
            String path = "/v1/" + list;
            assertThat(get(basicAuth("reader"), path).body()).as(path).contains("b-secret");
            HttpResult filtered = get(basicAuth("a"), path);
            assertThat(filtered.body()).as(path).doesNotContain("b-secret");
            assertThat(filtered.headers().firstValue(FILTERED)).as(path).hasValue("true");
            assertThat(get(ANONYMOUS, path).body()).as(path).doesNotContain("b-secret");
            assertThat(get(basicAuth("b"), path).body()).as(path).contains("b-secret");
            assertThat(get(teams.rootHeader(), path).headers().firstValue(FILTERED))
                    .isEmpty();
        }
        HttpResult open = get(ANONYMOUS, "/v1/catalog/services");
        assertThat(open.body()).contains("public-web");
        assertThat(open.headers().firstValue(FILTERED)).isEmpty();
        for (String call : List.of("service/deregister/b-secret", "check/pass/service:b-secret")) {
            assertThat(put(basicAuth("a"), "/v1/agent/" + call).status()).isEqualTo(404);
            assertThat(put(ANONYMOUS, "/v1/agent/" + call).status()).isEqualTo(404);
            assertThat(put(basicAuth("reader"), "/v1/agent/" + call).status()).isEqualTo(403);
        }
    }

    @Test
    void another_team_cannot_take_over_an_id() {
        String[] owner = basicAuth("discovers");
        register(basicAuth("b"), "b-web", "web-1");
        register(owner, "d-web", "web-1");
        register(basicAuth("a"), "a-web", "web-1");

        assertThat(put(owner, "/v1/agent/check/pass/service:web-1").status()).isEqualTo(200);

        assertThat(assertOk(get(owner, "/v1/health/service/d-web?passing"))).hasSize(1);
        assertThat(assertOk(get(owner, "/v1/health/service/b-web?passing"))).isEmpty();
        assertThat(get(teams.rootHeader(), "/v1/agent/service/web-1").body()).contains("b-web");
        assertThat(get(owner, "/v1/agent/service/web-1").body()).contains("d-web");
        assertThat(assertOk(get(owner, "/v1/agent/services")).path("web-1").toString())
                .contains("d-web");
        assertThat(put(owner, "/v1/agent/service/deregister/web-1").status()).isEqualTo(200);
        assertThat(put(owner, "/v1/agent/check/pass/service:web-1").status()).isEqualTo(404);
        assertThat(get(owner, "/v1/catalog/services").body())
                .contains("a-web", "b-web")
                .doesNotContain("d-web");
    }

    @Test
    void forbidden_service_looks_empty_and_is_named_in_the_audit_log() {
        assertThat(get(basicAuth("a"), "/v1/health/service/b-audited").body()).isEqualTo("[]");

        eventually(() -> assertThat(auditLog).content().containsPattern("b-audited.*permission denied"));
    }

    @Test
    void key_lists_are_filtered() {
        put(basicAuth("ka"), "/v1/kv/a/own?flags=7", "1");
        put(basicAuth("kb"), "/v1/kv/b/secret", "1");
        put(teams.rootHeader(), "/v1/kv/public/open", "1");
        String trees = "[" + txnOperation("get-tree", "") + "," + txnOperation("get-tree", "") + ","
                + txnOperation("set", "a/txn") + "]";

        for (HttpResult list : List.of(
                get(basicAuth("ka"), "/v1/kv/?recurse"),
                get(basicAuth("ka"), "/v1/kv/?keys"),
                put(basicAuth("ka"), "/v1/txn", trees))) {
            assertThat(list.body()).contains("a/own").doesNotContain("b/", "public/");
            assertThat(list.headers().firstValue(FILTERED)).hasValue("true");
        }
        assertThat(get(basicAuth("ka"), "/v1/kv/?recurse").body()).contains("\"Flags\":7");
        assertThat(get(basicAuth("ka"), "/v1/kv/a/?keys").headers().firstValue(FILTERED))
                .isEmpty();
        assertThat(get(ANONYMOUS, "/v1/kv/?keys&separator=/").body()).isEqualTo("[\"public/\"]");
        assertThat(get(basicAuth("ka"), "/v1/kv/b/?recurse").status()).isEqualTo(404);
        assertThat(get(basicAuth("ka"), "/v1/kv/b/secret").status()).isEqualTo(403);
        assertThat(get(basicAuth("ka"), "/v1/kv/b/missing").status()).isEqualTo(403);
        assertThat(put(basicAuth("reader"), "/v1/kv/b/secret", "1").status()).isEqualTo(403);
    }

    @Test
    void user_who_may_only_write_cannot_guess_a_value() {
        addUserWithPermission("blind", "WRITE", "/kv/guess/");
        put(teams.rootHeader(), "/v1/kv/guess/pin", "1");

        assertThat(put(basicAuth("blind"), "/v1/kv/guess/pin", "1").status()).isEqualTo(403);
        assertThat(http.send(
                                "POST",
                                "/v1/import",
                                toDoubleQuotes("[{'key':'guess/pin','value':'MQ=='}]"),
                                basicAuth("blind"))
                        .status())
                .isEqualTo(403);
    }

    @Test
    void write_only_role_of_the_last_release_can_still_delete() {
        addUserWithPermission("cleaner", "WRITE", "/kv/trash/");
        teams.sendAsRoot("POST", "/v3/auth/user/grant", "{\"user\":\"cleaner\",\"role\":\"old\"}");
        put(teams.rootHeader(), "/v1/kv/trash/a", "1");
        put(teams.rootHeader(), "/v1/kv/trash/b/c", "1");

        assertThat(http.send("DELETE", "/v1/kv/trash/a?cas=1", "", basicAuth("cleaner"))
                        .status())
                .isEqualTo(403);
        assertThat(http.send("DELETE", "/v1/kv/trash/a", "", basicAuth("cleaner"))
                        .status())
                .isEqualTo(200);
        assertThat(http.send("DELETE", "/v1/kv/trash/b/?recurse", "", basicAuth("cleaner"))
                        .status())
                .isEqualTo(200);
        assertThat(get(teams.rootHeader(), "/v1/kv/trash/?keys").status()).isEqualTo(404);
    }

    @Test
    void session_is_unknown_to_other_users() {
        String session = lock(basicAuth("kb"), "b/leader");
        teams.addUser("shares", "write consul-key b/");

        for (String user : List.of("ka", "old", "shares")) {
            assertThat(get(basicAuth(user), "/v1/session/list").body()).doesNotContain(session);
            assertThat(assertOk(get(basicAuth(user), "/v1/session/info/" + session)))
                    .isEmpty();
            assertThat(put(basicAuth(user), "/v1/session/renew/" + session).status())
                    .isEqualTo(404);
            assertThat(put(basicAuth(user), "/v1/session/destroy/" + session).status())
                    .isEqualTo(200);
        }
        assertThat(put(basicAuth("ka"), "/v1/kv/a/x?acquire=" + session).body()).contains("invalid session");
        assertThat(put(basicAuth("shares"), "/v1/kv/b/leader?release=" + session)
                        .body())
                .contains("false");
        assertThat(put(basicAuth("reader"), "/v1/session/create").status()).isEqualTo(403);
        assertThat(put(ANONYMOUS, "/v1/session/create").status()).isEqualTo(403);
        assertThat(lockHolder("b/leader")).isEqualTo(session);
        assertThat(put(teams.rootHeader(), "/v1/session/renew/" + session).status())
                .isEqualTo(200);
        put(teams.rootHeader(), "/v1/session/destroy/" + session);
        assertThat(lockHolder("b/leader")).isEmpty();
    }

    @Test
    void session_and_lock_records_cannot_be_changed_through_the_etcd_api() {
        String session = lock(basicAuth("kb"), "b/guarded");
        String[] old = AuthFixture.bearer(teams.createToken("old-client", "old"));
        String held = toDoubleQuotes("{'key':'" + base64("@sys/consul/held/b/guarded") + "'}");
        String record = toDoubleQuotes("{'key':'" + base64("@sys/consul/sessions/" + session) + "'}");
        Map<String, String> calls = Map.of(
                "kv/put",
                held,
                "kv/deleterange",
                record,
                "kv/txn",
                toDoubleQuotes("{'success':[{'request_delete_range':" + held + "}]}"));
        calls.forEach((path, body) -> assertThat(
                        http.send("POST", "/v3/" + path, body, old).status())
                .as(path)
                .isEqualTo(403));
        for (String kind : List.of("held", "resting")) {
            JsonNode stored = teams.sendAsRoot(
                            "POST",
                            "/v3/kv/range",
                            toDoubleQuotes("{'key':'" + base64("@sys/consul/" + kind + "/b/guarded") + "'}"))
                    .json();
            String lease = toDoubleQuotes("{'ID':'" + stored.at("/kvs/0/lease").asText() + "'}");
            assertThat(http.send("POST", "/v3/lease/revoke", lease, old).status())
                    .isEqualTo(403);
        }

        assertThat(lockHolder("b/guarded")).isEqualTo(session);
        assertThat(lock(basicAuth("old"), "old/leader")).isEqualTo(lockHolder("old/leader"));
    }

    @Test
    void session_without_an_owner_belongs_to_the_writers_of_its_keys() {
        assertThat(put(basicAuth("ka"), "/v1/session/renew/" + sessionWithoutOwner)
                        .status())
                .isEqualTo(404);
        put(basicAuth("ka"), "/v1/session/destroy/" + sessionWithoutOwner);
        put(basicAuth("old"), "/v1/session/destroy/" + sessionWithoutOwner);
        assertThat(put(basicAuth("old"), "/v1/session/renew/" + sessionWithoutOwner)
                        .status())
                .isEqualTo(200);
        assertThat(put(basicAuth("kb"), "/v1/session/renew/" + sessionWithoutOwner)
                        .status())
                .isEqualTo(200);

        put(basicAuth("kb"), "/v1/session/destroy/" + sessionWithoutOwner);

        assertThat(lockHolder("b/old")).isEmpty();
    }

    @Test
    void session_ends_with_its_owner_or_with_the_permission_on_its_key() {
        teams.addUser("leaves", "write consul-key leaves/")
                .addUser("shrinks", "write consul-key stays/")
                .addRole("extra", "write consul-key extra/");
        teams.sendAsRoot("POST", "/v3/auth/user/grant", toDoubleQuotes("{'user':'shrinks','role':'extra'}"));
        lock(basicAuth("leaves"), "leaves/x");
        lock(basicAuth("shrinks"), "extra/x");
        String kept = lock(basicAuth("shrinks"), "stays/x");

        teams.deleteUser("leaves");
        teams.sendAsRoot("POST", "/v3/auth/role/delete", toDoubleQuotes("{'role':'extra'}"));

        eventually(
                () -> assertThat(lockHolder("leaves/x") + lockHolder("extra/x")).isEmpty());
        assertThat(lockHolder("stays/x")).isEqualTo(kept);
    }

    @Test
    void anonymous_role_that_may_write_can_register_and_lock() {
        teams.addRole("legacy", "write service legacy", "write consul-key legacy/")
                .setAnonymousRole("consul", "legacy");
        try {
            register(ANONYMOUS, "legacy", "legacy-1");
            String session = lock(ANONYMOUS, "legacy/leader");

            assertThat(put(ANONYMOUS, "/v1/agent/check/pass/service:legacy-1").status())
                    .isEqualTo(200);
            assertThat(put(ANONYMOUS, "/v1/session/renew/" + session).status()).isEqualTo(200);
            assertThat(put(basicAuth("ka"), "/v1/session/renew/" + session).status())
                    .isEqualTo(404);
        } finally {
            teams.setAnonymousRole("consul", "public");
        }
        eventually(() -> assertThat(lockHolder("legacy/leader")).isEmpty());
    }

    @Test
    void session_ends_when_its_token_is_revoked() {
        String token = teams.sendAsRoot("POST", "/auth/v1/tokens", toDoubleQuotes("{'name':'revoked','role':'ka'}"))
                .json()
                .path("token")
                .asText();
        lock(AuthFixture.bearer(token), "a/revoked");

        teams.sendAsRoot("DELETE", "/auth/v1/tokens/revoked", "");

        eventually(() -> assertThat(lockHolder("a/revoked")).isEmpty());
    }

    @Test
    void blocking_queries_count_toward_the_watch_limit_and_end_when_permission_is_revoked() {
        teams.addUser("waits", "write consul-key waits/", "write service waits");
        teams.sendAsRoot(
                "POST",
                "/v3/kv/put",
                toDoubleQuotes("{'key':'%s','value':'%s'}")
                        .formatted(base64("@sys/limits/user/waits"), base64("watches=4")));
        put(basicAuth("waits"), "/v1/kv/waits/newest", "1");
        String block = "index=" + indexOf(get(basicAuth("waits"), "/v1/kv/?keys"));
        List<CompletableFuture<HttpResult>> waits = Stream.of(
                        "/v1/kv/?keys&" + block,
                        "/v1/catalog/services?" + block,
                        "/v1/session/list?" + block,
                        "/v2/keys/kv?wait=true&recursive=true",
                        "/v2/keys/kv/waits/x?wait=true")
                .map(path -> CompletableFuture.supplyAsync(
                        () -> get(basicAuth("waits"), path), run -> new Thread(run).start()))
                .toList();
        CompletableFuture.anyOf(waits.toArray(CompletableFuture<?>[]::new)).join();

        put(basicAuth("kb"), "/v1/kv/b/unseen", "1");
        register(basicAuth("b"), "b-unseen", "b-unseen");
        teams.sendAsRoot("POST", "/v3/auth/role/delete", toDoubleQuotes("{'role':'waits'}"));

        assertThat(waits.stream().map(wait -> wait.join().status())).containsExactlyInAnyOrder(429, 403, 403, 403, 403);
    }

    @Test
    void token_is_accepted_in_consul_header_bearer_header_and_query() {
        String imported = "5f1f8c1e-6a3b-4c55-9d7e-0123456789ab";
        teams.sendAsRoot(
                "POST",
                "/auth/v1/tokens",
                toDoubleQuotes("{'name':'imported','user':'ka','token':'" + imported + "'}"));
        put(basicAuth("ka"), "/v1/kv/a/token", "1");
        put(teams.rootHeader(), "/v1/kv/public/token", "1");

        Map.of(imported, "a/token", "ka:ka", "a/token", "anonymous", "public/token")
                .forEach((token, key) -> {
                    String path = "/v1/kv/" + key;
                    assertThat(get(new String[] {"X-Consul-Token", token}, path).status())
                            .isEqualTo(200);
                    assertThat(get(AuthFixture.bearer(token), path).status()).isEqualTo(200);
                    assertThat(get(new String[] {"X-Consul-Token", ""}, path + "?token=" + token)
                                    .status())
                            .isEqualTo(200);
                });
        assertThat(get(AuthFixture.bearer("ka:wrong"), "/v1/kv/public/token").status())
                .isEqualTo(403);
    }

    @Test
    void v2_api_needs_only_a_permission_on_the_keys_and_filters_directories() {
        teams.addUser("va", "write consul-key v2/a/").addUser("vb", "write consul-key v2/b/");
        String keys = "/v2/keys/kv/v2";
        long before = indexOf(get(teams.rootHeader(), "/v1/kv/?keys"));
        assertThat(put(basicAuth("vb"), keys + "/b/dir/secret?value=1").status())
                .isEqualTo(201);
        assertThat(put(basicAuth("va"), keys + "/a/dir/own?value=1&ttl=600").status())
                .isEqualTo(201);
        assertThat(http.send("POST", keys + "/a?value=1", "", basicAuth("va")).status())
                .isEqualTo(201);

        assertThat(get(basicAuth("va"), "/v2/keys/?recursive=true").body())
                .contains("/kv/v2/a/dir/own")
                .doesNotContain("/b");
        assertThat(get(basicAuth("va"), keys).body()).contains("/kv/v2/a").doesNotContain("/b");
        assertThat(get(basicAuth("va"), keys + "?wait=true&recursive=true&waitIndex=" + (before + 1))
                        .body())
                .contains("/a/dir/own");
        assertThat(get(basicAuth("reader"), keys + "/b/dir/secret").status()).isEqualTo(200);
        String token = teams.createToken("vb-client", "vb");
        assertThat(get(AuthFixture.bearer(token), keys + "/b/dir/secret").status())
                .isEqualTo(200);
        String[] asPassword = {"Authorization", BasicAuthenticator.basicHeader("any:" + token)};
        assertThat(get(asPassword, keys + "/b/dir/secret").status()).isEqualTo(200);
        assertThat(get(ANONYMOUS, "/v2/keys/?recursive=true").body())
                .contains("\"get\"")
                .doesNotContain("/v2");
        assertThat(get(basicAuth("va"), keys + "/b/dir").status()).isEqualTo(403);
        assertThat(get(basicAuth("va"), keys + "/b/missing").status()).isEqualTo(403);
        assertThat(put(basicAuth("reader"), keys + "/b/x?value=1").status()).isEqualTo(403);
        HttpResult anonymous = put(ANONYMOUS, keys + "/b/x?value=1");
        assertThat(anonymous.status()).isEqualTo(401);
        assertThat(anonymous.body()).contains("Insufficient credentials", "API token");
        assertThat(http.send("DELETE", keys + "?recursive=true", "", basicAuth("va"))
                        .status())
                .isEqualTo(403);
        assertThat(http.send("DELETE", keys + "/a?recursive=true", "", basicAuth("va"))
                        .status())
                .isEqualTo(200);
    }

    @Test
    void permission_on_a_v2_directory_does_not_cover_a_file_of_that_name() {
        teams.addUser("vc", "write consul-key file/");
        put(teams.rootHeader(), "/v2/keys/kv/file?value=secret");

        assertThat(get(basicAuth("vc"), "/v2/keys/kv/file").status()).isEqualTo(404);
        assertThat(put(basicAuth("vc"), "/v2/keys/kv/file?prevValue=guess&value=x")
                        .status())
                .isEqualTo(403);
    }
}
