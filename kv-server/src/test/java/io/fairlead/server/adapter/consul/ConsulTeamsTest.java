package io.fairlead.server.adapter.consul;

import static io.fairlead.server.AdapterSupport.eventually;
import static io.fairlead.server.AuthFixture.basicAuthHeader;
import static io.fairlead.server.adapter.consul.ConsulCalls.assertOkAndParse;
import static io.fairlead.server.adapter.consul.ConsulCalls.consulIndexOf;
import static io.fairlead.server.adapter.consul.ConsulCalls.txnOperationJson;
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
    static void startMemberWithTeams(@TempDir Path directory) throws IOException {
        auditLog = directory.resolve("audit.log");
        member = new TestMember("--audit-log-path=" + auditLog, "--enable-v2", "--consul-key-prefix=/kv/");
        http = new HttpTester(member.port());
        sessionWithoutOwner = new ConsulCalls(http).createSession("{'TTL':'600s'}");
        new ConsulCalls(http).putKey("b/old?acquire=" + sessionWithoutOwner, "");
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
        teams.addGrant("old", "write consul-key old/");
    }

    @AfterAll
    static void stopMember() throws IOException {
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

    private static void registerService(String[] credentials, String service, String id) {
        assertThat(put(
                                credentials,
                                "/v1/agent/service/register",
                                "{'Name':'" + service + "','ID':'" + id + "','Check':{'TTL':'600s'}}")
                        .status())
                .isEqualTo(200);
    }

    private static String lockWithNewSession(String[] credentials, String key) {
        String session = assertOkAndParse(put(credentials, "/v1/session/create", "{'TTL':'600s'}"))
                .path("ID")
                .asText();
        assertThat(put(credentials, "/v1/kv/" + key + "?acquire=" + session).body())
                .contains("true");
        return session;
    }

    private static String fetchLockHolder(String key) {
        return assertOkAndParse(get(teams.rootHeader(), "/v1/kv/" + key))
                .get(0)
                .path("Session")
                .asText();
    }

    private static ConsulClient newConsulClient() {
        return new ConsulClient(new ConsulRawClient("127.0.0.1", member.port()));
    }

    @Test
    void client_with_one_service_grant_manages_its_service_by_id() {
        registerService(basicAuthHeader("b"), "b-hidden", "b-hidden");
        String token = teams.createToken("a-client", "a");
        NewService.Check check = new NewService.Check();
        check.setTtl("600s");
        NewService service = new NewService();
        service.setName("a-shop");
        service.setId("shop-1");
        service.setCheck(check);

        newConsulClient().agentServiceRegister(service, token);
        newConsulClient().agentCheckPass("service:shop-1", null, token);

        assertThat(assertOkAndParse(get(basicAuthHeader("a"), "/v1/health/service/a-shop?passing")))
                .hasSize(1);
        assertThat(newConsulClient()
                        .getCatalogServices(CatalogServicesRequest.newBuilder()
                                .setToken(token)
                                .build())
                        .getValue())
                .containsKey("a-shop")
                .doesNotContainKey("b-hidden");
        assertThat(put(basicAuthHeader("a"), "/v1/agent/service/maintenance/shop-1?enable=true")
                        .status())
                .isEqualTo(200);
        assertThat(assertOkAndParse(get(basicAuthHeader("a"), "/v1/health/service/a-shop?passing")))
                .isEmpty();
        newConsulClient().agentServiceDeregister("shop-1", token);
        assertThat(assertOkAndParse(get(teams.rootHeader(), "/v1/health/service/a-shop")))
                .isEmpty();
    }

    @Test
    void client_with_one_key_grant_takes_and_releases_a_lock() {
        String token = teams.createToken("ka-client", "ka");
        NewSession request = new NewSession();
        request.setTtl("600s");
        String session = newConsulClient()
                .sessionCreate(request, QueryParams.DEFAULT, token)
                .getValue();
        PutParams acquire = new PutParams();
        acquire.setAcquireSession(session);

        assertThat(newConsulClient().setKVValue("a/leader", "x", token, acquire).getValue())
                .isTrue();
        assertThat(newConsulClient()
                        .renewSession(session, QueryParams.DEFAULT, token)
                        .getValue()
                        .getId())
                .isEqualTo(session);
        assertThat(get(basicAuthHeader("ka"), "/v1/session/list").body()).contains(session);
        assertThat(put(basicAuthHeader("ka"), "/v1/kv/a/leader?release=" + session)
                        .body())
                .contains("true");
        newConsulClient().sessionDestroy(session, QueryParams.DEFAULT, token);
        assertThat(assertOkAndParse(get(teams.rootHeader(), "/v1/session/info/" + session)))
                .isEmpty();
    }

    @Test
    void only_a_node_grant_affects_the_instances_of_other_teams_on_a_node() {
        teams.addUser("hosts", "write node shared-*");
        String register = "/v1/catalog/register";
        assertOkAndParse(put(
                basicAuthHeader("b"),
                register,
                "{'Node':'shared-1','Address':'10.0.0.2','Service':{'Service':'b-shared'}}"));
        assertOkAndParse(put(
                basicAuthHeader("a"),
                register,
                "{'Node':'shared-1','Address':'10.0.0.1','Service':{'Service':'a-shared','ID':'b-shared'}}"));
        String failing = "{'Node':'shared-1','SkipNodeUpdate':true,'Check':{'Name':'dead'}}";

        assertThat(List.of(
                        put(basicAuthHeader("a"), register, failing),
                        put(basicAuthHeader("a"), register, "{'Node':'shared-1','Address':'10.0.0.1'}"),
                        put(basicAuthHeader("a"), "/v1/catalog/deregister", "{'Node':'shared-1'}"),
                        put(basicAuthHeader("a"), "/v1/txn", "[{'Node':{'Verb':'delete','Node':{'Node':'shared-1'}}}]"),
                        put(basicAuthHeader("a"), "/v1/agent/maintenance?enable=true"),
                        put(basicAuthHeader("a"), "/v1/agent/check/register", "{'Name':'dead','TTL':'1m'}")))
                .extracting(HttpResult::status)
                .containsOnly(403);
        String passing = "/v1/health/service/b-shared?passing";
        assertThat(assertOkAndParse(get(basicAuthHeader("b"), passing))
                        .at("/0/Node/Address")
                        .asText())
                .isEqualTo("10.0.0.2");

        assertOkAndParse(put(basicAuthHeader("hosts"), register, failing));
        assertThat(assertOkAndParse(get(basicAuthHeader("b"), passing))).isEmpty();
        assertOkAndParse(put(basicAuthHeader("hosts"), "/v1/catalog/deregister", "{'Node':'shared-1'}"));
        assertThat(assertOkAndParse(get(basicAuthHeader("b"), "/v1/catalog/service/b-shared")))
                .isEmpty();
    }

    @Test
    void catalog_lists_are_filtered_even_if_a_response_is_cached() {
        registerService(basicAuthHeader("b"), "b-secret", "b-secret");
        registerService(teams.rootHeader(), "public-web", "public-web");
        String node = assertOkAndParse(get(basicAuthHeader("a"), "/v1/agent/self"))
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
            assertThat(get(basicAuthHeader("reader"), path).body()).as(path).contains("b-secret");
            HttpResult filtered = get(basicAuthHeader("a"), path);
            assertThat(filtered.body()).as(path).doesNotContain("b-secret");
            assertThat(filtered.headers().firstValue(FILTERED)).as(path).hasValue("true");
            assertThat(get(ANONYMOUS, path).body()).as(path).doesNotContain("b-secret");
            assertThat(get(basicAuthHeader("b"), path).body()).as(path).contains("b-secret");
            assertThat(get(teams.rootHeader(), path).headers().firstValue(FILTERED))
                    .isEmpty();
        }
        HttpResult open = get(ANONYMOUS, "/v1/catalog/services");
        assertThat(open.body()).contains("public-web");
        assertThat(open.headers().firstValue(FILTERED)).isEmpty();
        for (String call : List.of("service/deregister/b-secret", "check/pass/service:b-secret")) {
            assertThat(put(basicAuthHeader("a"), "/v1/agent/" + call).status()).isEqualTo(404);
            assertThat(put(ANONYMOUS, "/v1/agent/" + call).status()).isEqualTo(404);
            assertThat(put(basicAuthHeader("reader"), "/v1/agent/" + call).status())
                    .isEqualTo(403);
        }
    }

    @Test
    void another_team_cannot_take_over_an_id() {
        String[] owner = basicAuthHeader("discovers");
        registerService(basicAuthHeader("b"), "b-web", "web-1");
        registerService(owner, "d-web", "web-1");
        registerService(basicAuthHeader("a"), "a-web", "web-1");

        assertThat(put(owner, "/v1/agent/check/pass/service:web-1").status()).isEqualTo(200);

        assertThat(assertOkAndParse(get(owner, "/v1/health/service/d-web?passing")))
                .hasSize(1);
        assertThat(assertOkAndParse(get(owner, "/v1/health/service/b-web?passing")))
                .isEmpty();
        assertThat(get(teams.rootHeader(), "/v1/agent/service/web-1").body()).contains("b-web");
        assertThat(get(owner, "/v1/agent/service/web-1").body()).contains("d-web");
        assertThat(assertOkAndParse(get(owner, "/v1/agent/services"))
                        .path("web-1")
                        .toString())
                .contains("d-web");
        assertThat(put(owner, "/v1/agent/service/deregister/web-1").status()).isEqualTo(200);
        assertThat(put(owner, "/v1/agent/check/pass/service:web-1").status()).isEqualTo(404);
        assertThat(get(owner, "/v1/catalog/services").body())
                .contains("a-web", "b-web")
                .doesNotContain("d-web");
    }

    @Test
    void forbidden_service_looks_empty_and_is_named_in_the_audit_log() {
        assertThat(get(basicAuthHeader("a"), "/v1/health/service/b-audited").body())
                .isEqualTo("[]");

        eventually(() -> assertThat(auditLog).content().containsPattern("b-audited.*permission denied"));
    }

    @Test
    void key_lists_are_filtered() {
        put(basicAuthHeader("ka"), "/v1/kv/a/own?flags=7", "1");
        put(basicAuthHeader("kb"), "/v1/kv/b/secret", "1");
        put(teams.rootHeader(), "/v1/kv/public/open", "1");
        String trees = "[" + txnOperationJson("get-tree", "") + "," + txnOperationJson("get-tree", "") + ","
                + txnOperationJson("set", "a/txn") + "]";

        for (HttpResult list : List.of(
                get(basicAuthHeader("ka"), "/v1/kv/?recurse"),
                get(basicAuthHeader("ka"), "/v1/kv/?keys"),
                put(basicAuthHeader("ka"), "/v1/txn", trees))) {
            assertThat(list.body()).contains("a/own").doesNotContain("b/", "public/");
            assertThat(list.headers().firstValue(FILTERED)).hasValue("true");
        }
        assertThat(get(basicAuthHeader("ka"), "/v1/kv/?recurse").body()).contains("\"Flags\":7");
        assertThat(get(basicAuthHeader("ka"), "/v1/kv/a/?keys").headers().firstValue(FILTERED))
                .isEmpty();
        assertThat(get(ANONYMOUS, "/v1/kv/?keys&separator=/").body()).isEqualTo("[\"public/\"]");
        assertThat(get(basicAuthHeader("ka"), "/v1/kv/b/?recurse").status()).isEqualTo(404);
        assertThat(get(basicAuthHeader("ka"), "/v1/kv/b/secret").status()).isEqualTo(403);
        assertThat(get(basicAuthHeader("ka"), "/v1/kv/b/missing").status()).isEqualTo(403);
        assertThat(put(basicAuthHeader("reader"), "/v1/kv/b/secret", "1").status())
                .isEqualTo(403);
    }

    @Test
    void user_who_may_only_write_cannot_guess_a_value() {
        addUserWithPermission("blind", "WRITE", "/kv/guess/");
        put(teams.rootHeader(), "/v1/kv/guess/pin", "1");

        assertThat(put(basicAuthHeader("blind"), "/v1/kv/guess/pin", "1").status())
                .isEqualTo(403);
        assertThat(http.send(
                                "POST",
                                "/v1/import",
                                toDoubleQuotes("[{'key':'guess/pin','value':'MQ=='}]"),
                                basicAuthHeader("blind"))
                        .status())
                .isEqualTo(403);
    }

    @Test
    void write_only_role_of_the_last_release_can_still_delete() {
        addUserWithPermission("cleaner", "WRITE", "/kv/trash/");
        teams.sendAsRoot("POST", "/v3/auth/user/grant", "{\"user\":\"cleaner\",\"role\":\"old\"}");
        put(teams.rootHeader(), "/v1/kv/trash/a", "1");
        put(teams.rootHeader(), "/v1/kv/trash/b/c", "1");

        assertThat(http.send("DELETE", "/v1/kv/trash/a?cas=1", "", basicAuthHeader("cleaner"))
                        .status())
                .isEqualTo(403);
        assertThat(http.send("DELETE", "/v1/kv/trash/a", "", basicAuthHeader("cleaner"))
                        .status())
                .isEqualTo(200);
        assertThat(http.send("DELETE", "/v1/kv/trash/b/?recurse", "", basicAuthHeader("cleaner"))
                        .status())
                .isEqualTo(200);
        assertThat(get(teams.rootHeader(), "/v1/kv/trash/?keys").status()).isEqualTo(404);
    }

    @Test
    void session_is_unknown_to_other_users() {
        String session = lockWithNewSession(basicAuthHeader("kb"), "b/leader");
        teams.addUser("shares", "write consul-key b/");

        for (String user : List.of("ka", "old", "shares")) {
            assertThat(get(basicAuthHeader(user), "/v1/session/list").body()).doesNotContain(session);
            assertThat(assertOkAndParse(get(basicAuthHeader(user), "/v1/session/info/" + session)))
                    .isEmpty();
            assertThat(put(basicAuthHeader(user), "/v1/session/renew/" + session)
                            .status())
                    .isEqualTo(404);
            assertThat(put(basicAuthHeader(user), "/v1/session/destroy/" + session)
                            .status())
                    .isEqualTo(200);
        }
        assertThat(put(basicAuthHeader("ka"), "/v1/kv/a/x?acquire=" + session).body())
                .contains("invalid session");
        assertThat(put(basicAuthHeader("shares"), "/v1/kv/b/leader?release=" + session)
                        .body())
                .contains("false");
        assertThat(put(basicAuthHeader("reader"), "/v1/session/create").status())
                .isEqualTo(403);
        assertThat(put(ANONYMOUS, "/v1/session/create").status()).isEqualTo(403);
        assertThat(fetchLockHolder("b/leader")).isEqualTo(session);
        assertThat(put(teams.rootHeader(), "/v1/session/renew/" + session).status())
                .isEqualTo(200);
        put(teams.rootHeader(), "/v1/session/destroy/" + session);
        assertThat(fetchLockHolder("b/leader")).isEmpty();
    }

    @Test
    void session_and_lock_records_cannot_be_changed_through_the_etcd_api() {
        String session = lockWithNewSession(basicAuthHeader("kb"), "b/guarded");
        String[] old = AuthFixture.bearerHeader(teams.createToken("old-client", "old"));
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
            if (kind.equals("resting")) {
                assertThat(stored.at("/kvs/0").has("lease"))
                        .as("a lease that could be revoked")
                        .isFalse();
                continue;
            }
            String lease = toDoubleQuotes("{'ID':'" + stored.at("/kvs/0/lease").asText() + "'}");
            assertThat(http.send("POST", "/v3/lease/revoke", lease, old).status())
                    .isEqualTo(403);
        }

        assertThat(fetchLockHolder("b/guarded")).isEqualTo(session);
        assertThat(lockWithNewSession(basicAuthHeader("old"), "old/leader")).isEqualTo(fetchLockHolder("old/leader"));
    }

    @Test
    void session_without_an_owner_belongs_to_the_writers_of_its_keys() {
        assertThat(put(basicAuthHeader("ka"), "/v1/session/renew/" + sessionWithoutOwner)
                        .status())
                .isEqualTo(404);
        put(basicAuthHeader("ka"), "/v1/session/destroy/" + sessionWithoutOwner);
        put(basicAuthHeader("old"), "/v1/session/destroy/" + sessionWithoutOwner);
        assertThat(put(basicAuthHeader("old"), "/v1/session/renew/" + sessionWithoutOwner)
                        .status())
                .isEqualTo(200);
        assertThat(put(basicAuthHeader("kb"), "/v1/session/renew/" + sessionWithoutOwner)
                        .status())
                .isEqualTo(200);

        put(basicAuthHeader("kb"), "/v1/session/destroy/" + sessionWithoutOwner);

        assertThat(fetchLockHolder("b/old")).isEmpty();
    }

    @Test
    void session_ends_with_its_owner_or_with_the_permission_on_its_key() {
        teams.addUser("leaves", "write consul-key leaves/")
                .addUser("shrinks", "write consul-key stays/")
                .addRole("extra", "write consul-key extra/");
        teams.sendAsRoot("POST", "/v3/auth/user/grant", toDoubleQuotes("{'user':'shrinks','role':'extra'}"));
        lockWithNewSession(basicAuthHeader("leaves"), "leaves/x");
        lockWithNewSession(basicAuthHeader("shrinks"), "extra/x");
        String kept = lockWithNewSession(basicAuthHeader("shrinks"), "stays/x");

        teams.deleteUser("leaves");
        teams.sendAsRoot("POST", "/v3/auth/role/delete", toDoubleQuotes("{'role':'extra'}"));

        eventually(() -> assertThat(fetchLockHolder("leaves/x") + fetchLockHolder("extra/x"))
                .isEmpty());
        assertThat(fetchLockHolder("stays/x")).isEqualTo(kept);
    }

    @Test
    void anonymous_role_that_may_write_can_register_and_lock() {
        teams.addRole("legacy", "write service legacy", "write consul-key legacy/")
                .setAnonymousRole("consul", "legacy");
        try {
            registerService(ANONYMOUS, "legacy", "legacy-1");
            String session = lockWithNewSession(ANONYMOUS, "legacy/leader");

            assertThat(put(ANONYMOUS, "/v1/agent/check/pass/service:legacy-1").status())
                    .isEqualTo(200);
            assertThat(put(ANONYMOUS, "/v1/session/renew/" + session).status()).isEqualTo(200);
            assertThat(put(basicAuthHeader("ka"), "/v1/session/renew/" + session)
                            .status())
                    .isEqualTo(404);
        } finally {
            teams.setAnonymousRole("consul", "public");
        }
        eventually(() -> assertThat(fetchLockHolder("legacy/leader")).isEmpty());
    }

    @Test
    void session_ends_when_its_token_is_revoked() {
        String token = teams.sendAsRoot("POST", "/auth/v1/tokens", toDoubleQuotes("{'name':'revoked','role':'ka'}"))
                .json()
                .path("token")
                .asText();
        lockWithNewSession(AuthFixture.bearerHeader(token), "a/revoked");

        teams.sendAsRoot("DELETE", "/auth/v1/tokens/revoked", "");

        eventually(() -> assertThat(fetchLockHolder("a/revoked")).isEmpty());
    }

    @Test
    void blocking_queries_count_toward_the_watch_limit_and_end_when_permission_is_revoked() {
        teams.addUser("waits", "write consul-key waits/", "write service waits");
        teams.sendAsRoot(
                "POST",
                "/v3/kv/put",
                toDoubleQuotes("{'key':'%s','value':'%s'}")
                        .formatted(base64("@sys/limits/user/waits"), base64("watches=4")));
        put(basicAuthHeader("waits"), "/v1/kv/waits/newest", "1");
        String block = "index=" + consulIndexOf(get(basicAuthHeader("waits"), "/v1/kv/?keys"));
        List<CompletableFuture<HttpResult>> waits = Stream.of(
                        "/v1/kv/?keys&" + block,
                        "/v1/catalog/services?" + block,
                        "/v1/session/list?" + block,
                        "/v2/keys/kv?wait=true&recursive=true",
                        "/v2/keys/kv/waits/x?wait=true")
                .map(path -> CompletableFuture.supplyAsync(
                        () -> get(basicAuthHeader("waits"), path), run -> new Thread(run).start()))
                .toList();
        CompletableFuture.anyOf(waits.toArray(CompletableFuture<?>[]::new)).join();

        put(basicAuthHeader("kb"), "/v1/kv/b/unseen", "1");
        registerService(basicAuthHeader("b"), "b-unseen", "b-unseen");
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
        put(basicAuthHeader("ka"), "/v1/kv/a/token", "1");
        put(teams.rootHeader(), "/v1/kv/public/token", "1");

        Map.of(imported, "a/token", "ka:ka", "a/token", "anonymous", "public/token")
                .forEach((token, key) -> {
                    String path = "/v1/kv/" + key;
                    assertThat(get(new String[] {"X-Consul-Token", token}, path).status())
                            .isEqualTo(200);
                    assertThat(get(AuthFixture.bearerHeader(token), path).status())
                            .isEqualTo(200);
                    assertThat(get(new String[] {"X-Consul-Token", ""}, path + "?token=" + token)
                                    .status())
                            .isEqualTo(200);
                });
        assertThat(get(AuthFixture.bearerHeader("ka:wrong"), "/v1/kv/public/token")
                        .status())
                .isEqualTo(403);
    }

    @Test
    void v2_api_needs_only_a_permission_on_the_keys_and_filters_directories() {
        teams.addUser("va", "write consul-key v2/a/").addUser("vb", "write consul-key v2/b/");
        String keys = "/v2/keys/kv/v2";
        long before = consulIndexOf(get(teams.rootHeader(), "/v1/kv/?keys"));
        assertThat(put(basicAuthHeader("vb"), keys + "/b/dir/secret?value=1").status())
                .isEqualTo(201);
        assertThat(put(basicAuthHeader("va"), keys + "/a/dir/own?value=1&ttl=600")
                        .status())
                .isEqualTo(201);
        assertThat(http.send("POST", keys + "/a?value=1", "", basicAuthHeader("va"))
                        .status())
                .isEqualTo(201);

        assertThat(get(basicAuthHeader("va"), "/v2/keys/?recursive=true").body())
                .contains("/kv/v2/a/dir/own")
                .doesNotContain("/b");
        assertThat(get(basicAuthHeader("va"), keys).body()).contains("/kv/v2/a").doesNotContain("/b");
        assertThat(get(basicAuthHeader("va"), keys + "?wait=true&recursive=true&waitIndex=" + (before + 1))
                        .body())
                .contains("/a/dir/own");
        assertThat(get(basicAuthHeader("reader"), keys + "/b/dir/secret").status())
                .isEqualTo(200);
        String token = teams.createToken("vb-client", "vb");
        assertThat(get(AuthFixture.bearerHeader(token), keys + "/b/dir/secret").status())
                .isEqualTo(200);
        String[] asPassword = {"Authorization", BasicAuthenticator.basicHeader("any:" + token)};
        assertThat(get(asPassword, keys + "/b/dir/secret").status()).isEqualTo(200);
        assertThat(get(ANONYMOUS, "/v2/keys/?recursive=true").body())
                .contains("\"get\"")
                .doesNotContain("/v2");
        assertThat(get(basicAuthHeader("va"), keys + "/b/dir").status()).isEqualTo(403);
        assertThat(get(basicAuthHeader("va"), keys + "/b/missing").status()).isEqualTo(403);
        assertThat(put(basicAuthHeader("reader"), keys + "/b/x?value=1").status())
                .isEqualTo(403);
        HttpResult anonymous = put(ANONYMOUS, keys + "/b/x?value=1");
        assertThat(anonymous.status()).isEqualTo(401);
        assertThat(anonymous.body()).contains("Insufficient credentials", "API token");
        assertThat(http.send("DELETE", keys + "?recursive=true", "", basicAuthHeader("va"))
                        .status())
                .isEqualTo(403);
        assertThat(http.send("DELETE", keys + "/a?recursive=true", "", basicAuthHeader("va"))
                        .status())
                .isEqualTo(200);
    }

    @Test
    void permission_on_a_v2_directory_does_not_cover_a_file_of_that_name() {
        teams.addUser("vc", "write consul-key file/");
        put(teams.rootHeader(), "/v2/keys/kv/file?value=secret");

        assertThat(get(basicAuthHeader("vc"), "/v2/keys/kv/file").status()).isEqualTo(404);
        assertThat(put(basicAuthHeader("vc"), "/v2/keys/kv/file?prevValue=guess&value=x")
                        .status())
                .isEqualTo(403);
    }
}
