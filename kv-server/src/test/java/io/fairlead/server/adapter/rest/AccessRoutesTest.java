package io.fairlead.server.adapter.rest;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.fairlead.server.AdapterSupport;
import io.fairlead.server.AuthFixture;
import io.fairlead.server.HttpTester;
import io.fairlead.server.HttpTester.HttpResult;
import io.fairlead.server.TestMember;
import io.fairlead.server.api.http.BasicAuthenticator;
import java.io.IOException;
import java.util.Base64;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AccessRoutesTest {
    private static final AtomicInteger NAMES = new AtomicInteger();
    private static TestMember member;
    private static HttpTester http;
    private static AuthFixture teams;

    @BeforeAll
    static void startMemberWithAuth() throws IOException {
        member = new TestMember();
        http = new HttpTester(member.port());
        teams = AuthFixture.enableAuth(http);
    }

    @AfterAll
    static void stopMember() throws IOException {
        member.close();
    }

    private static String base64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(UTF_8));
    }

    private static int readKeyAndGetStatus(String key, String... headers) {
        return http.send("POST", "/v3/kv/range", "{\"key\":\"" + base64(key) + "\"}", headers)
                .status();
    }

    private static String[] createRoleAndTokenHeader(String role, String... grants) {
        teams.addRole(role, grants);
        return AuthFixture.bearerHeader(
                teams.sendAsRoot("POST", "/auth/v1/tokens", "{\"name\":\"%s\",\"role\":\"%s\"}".formatted(role, role))
                        .json()
                        .get("token")
                        .asText());
    }

    private static HttpResult sendAsRoot(String method, String path, String body) {
        return http.send(method, path, body.replace('\'', '"'), teams.rootHeader());
    }

    @ParameterizedTest
    @CsvSource({
        "namespace prod, registry/instances/prod/g/s/i, registry/instances/prod2/g/s/i",
        "namespace prod, config/prod/history/g/d/1, config/prod2/doc/g/d",
        "namespace prod*, config/prod2/doc/g/d, config/pro/doc/g/d",
        "group g prod, registry/instances/prod/g/s/i, registry/instances/prod/g2/s/i",
        "group g prod, config/prod/doc/g/d, config/prod/doc/g2/d",
        "service Orders, registry/instances/public/DEFAULT_GROUP/orders/i, registry/instances/public/DEFAULT_GROUP/orders2/i",
        "service a-* p g, registry/instances/p/g/a-1/i, registry/instances/p/g/a/i",
        "service a/b p g, registry/instances/p/g/a%2Fb/i, registry/instances/p/g/a/b",
        "service * *, registry/instances/p/g/s/i, config/p/doc/g/d",
        "document app.yml p g, config/p/doc/g/app.yml, config/p/doc/g/app.yml2",
        "document app p g, config/p/history/g/app/1, config/p/history/g/app2/1",
        "document * p *, config/p/history/g/d/1, registry/instances/p/g/s/i",
        "znode /app/, zookeeper/tree/app, zookeeper/tree/application",
        "znode /app, zookeeper/tree/app/db, zookeeper/tree/app-1",
        "znode /, zookeeper/tree/, zookeeper/sessions/1"
    })
    void grant_covers_its_resource_and_not_a_similar_one(String resource, String inside, String outside) {
        String[] token = createRoleAndTokenHeader("r" + NAMES.incrementAndGet(), "read " + resource);

        assertThat(readKeyAndGetStatus("@sys/" + inside, token)).isEqualTo(200);
        assertThat(readKeyAndGetStatus("@sys/" + outside, token)).isEqualTo(403);
        assertThat(http.send("POST", "/v3/kv/put", "{\"key\":\"" + base64("@sys/" + inside) + "\"}", token)
                        .status())
                .isEqualTo(403);
    }

    @Test
    void grant_on_all_consul_keys_excludes_system_keys() {
        String[] token = createRoleAndTokenHeader("all-keys", "write consul-key *");

        assertThat(readKeyAndGetStatus("0", token)).isEqualTo(200);
        assertThat(readKeyAndGetStatus("z", token)).isEqualTo(200);
        assertThat(readKeyAndGetStatus("@sys/config/p/doc/g/d", token)).isEqualTo(403);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "'type':'servce','name':'a','access':'read' | 'type' must be one of",
                "'type':'service','access':'read' | 'name' must have",
                "'type':'service','name':'*-a','access':'read' | * only as its last",
                "'type':'service','namespace':'*','name':'a','access':'read' | 'name' must be *",
                "'type':'service','name':'a' | 'access' must be",
                "'type':'znode','name':'app','access':'read' | absolute path",
                "'type':'znode','name':'/a','group':'g','access':'read' | 'group' does not apply",
                "'type':'consul-key','name':'@sys/','access':'read' | reserved",
                "'type':'service','name':'a','access':'read','prefix':true | prefix"
            })
    void invalid_grant_is_rejected_with_its_cause(String fields, String cause) {
        HttpResult response = sendAsRoot("POST", "/auth/v1/roles/root/grants", "{" + fields + "}");

        assertThat(response.body()).contains(cause);
        assertThat(response.status()).isEqualTo(400);
    }

    @Test
    void revoking_a_grant_leaves_an_overlapping_one_complete() {
        String[] token = createRoleAndTokenHeader("overlap", "write namespace p", "read service * p *");

        teams.sendAsRoot("DELETE", "/auth/v1/roles/overlap/grants?type=namespace&name=p", "");

        assertThat(readKeyAndGetStatus("@sys/registry/instances/p/g/s/i", token))
                .isEqualTo(200);
        assertThat(readKeyAndGetStatus("@sys/config/p/doc/g/d", token)).isEqualTo(403);
        assertThat(http.send("GET", "/auth/v1/roles/overlap/grants", "", token)
                        .json()
                        .get("grants"))
                .hasToString("[{'type':'service','namespace':'p','group':'*','name':'*','access':'read'}]"
                        .replace('\'', '"'));
    }

    @Test
    void etcd_tools_show_a_grant_and_can_change_it() {
        teams.addRole("shown", "write znode /app");
        String key = base64("@sys/zookeeper/tree/app");

        JsonNode permissions = sendAsRoot("POST", "/v3/auth/role/get", "{'role':'shown'}")
                .json()
                .get("perm");
        teams.sendAsRoot("POST", "/v3/auth/role/revoke", "{\"role\":\"shown\",\"key\":\"" + key + "\"}");

        assertThat(permissions).hasSize(2);
        assertThat(permissions.toString()).contains(key).doesNotContain("grant");
        JsonNode rest = sendAsRoot("GET", "/auth/v1/roles/shown/grants", "").json();
        assertThat(rest.get("grants")).isEmpty();
        assertThat(rest.at("/keyPermissions/0/key").asText()).isEqualTo("@sys/zookeeper/tree/app/");
    }

    @Test
    void imported_token_works_as_token_and_as_password_until_it_is_revoked() {
        String value = "4f1c2b9e-7a35-4d08-9c61-0e5d8b3a7f42";
        teams.addRole("legacy", "read consul-key app/");
        String[] password = {"Authorization", BasicAuthenticator.basicHeader("root:" + value)};

        HttpResult created =
                sendAsRoot("POST", "/auth/v1/tokens", "{'name':'old','role':'legacy','token':'" + value + "'}");

        assertThat(created.status()).isEqualTo(201);
        assertThat(http.send("GET", "/v1/kv/app/a", "", "X-Consul-Token", value).status())
                .isEqualTo(404);
        assertThat(http.send("GET", "/v1/kv/app/a", "", password).status()).isEqualTo(404);
        assertThat(http.send("GET", "/v1/kv/other", "", password).status()).isEqualTo(403);
        assertThat(sendAsRoot("GET", "/auth/v1/tokens", "").body())
                .contains("old")
                .doesNotContain(value);
        assertThat(sendAsRoot("POST", "/auth/v1/tokens", "{'name':'new','role':'root','token':'" + value + "'}")
                        .body())
                .contains("same value");

        teams.sendAsRoot("DELETE", "/auth/v1/tokens/old", "");

        assertThat(readKeyAndGetStatus("app/a", AuthFixture.bearerHeader(value)))
                .isEqualTo(401);
        assertThat(http.send("GET", "/config/v1/documents/a", "", password).status())
                .isEqualTo(401);
    }

    @Test
    void token_is_revoked_with_its_user_or_role_even_if_the_name_is_reused() {
        teams.addUser("gone", "read consul-key a");
        String[] ofUser = AuthFixture.bearerHeader(teams.createToken("of-gone", "gone"));
        String[] ofRole = createRoleAndTokenHeader("gone-role", "read consul-key a");
        assertThat(readKeyAndGetStatus("a", ofUser)).isEqualTo(200);

        teams.deleteUser("gone");
        teams.sendAsRoot("POST", "/v3/auth/user/add", "{\"name\":\"gone\",\"password\":\"x\"}");
        teams.sendAsRoot("POST", "/v3/auth/role/delete", "{\"role\":\"gone-role\"}");

        assertThat(readKeyAndGetStatus("a", ofUser)).isEqualTo(401);
        assertThat(readKeyAndGetStatus("a", ofRole)).isEqualTo(401);
    }

    @Test
    void caller_can_look_up_its_own_roles_and_permitted_key_ranges() {
        String[] token = createRoleAndTokenHeader("self", "read consul-key a/");

        assertThat(http.send("GET", "/auth/v1/self", "", token).json())
                .hasToString(("{'user':'token:self','root':false,'hasPassword':false,'rootLacksCredentials':false,"
                                + "'anonymous':false,'roles':['self'],'administers':[],"
                                + "'readable':[{'key':'YS8=','rangeEnd':'YTA='}],'writable':[]}")
                        .replace('\'', '"'));
        assertThat(sendAsRoot("GET", "/auth/v1/self", "").body())
                .contains("[{\"key\":\"AA==\",\"rangeEnd\":\"AA==\"}]");
    }

    @Test
    void only_writers_of_a_document_see_the_clients_of_other_users() {
        String document = "/config/v1/documents/watched";
        String[] owner = createRoleAndTokenHeader("owner", "write document watched");
        String[] watcher = createRoleAndTokenHeader("watcher", "read document watched");
        String[] other = createRoleAndTokenHeader("other", "read document watched");
        http.send("PUT", document, "a", owner);
        http.send("GET", document + "?client=watching-client", "", watcher);
        teams.setAnonymousRole("http", "owner");
        HttpTester.EventStream watch = http.openEventStream(document + "/events", watcher);
        try (watch) {
            AdapterSupport.eventually(() -> assertThat(
                            http.send("GET", document + "/readers", "", owner).body())
                    .contains("token:watcher", "watching-client"));

            assertThat(http.send("GET", document + "/readers", "", watcher).body())
                    .contains("token:watcher");
            String nothing = "{\"readers\":[],\"watchers\":[]}\n";
            assertThat(http.send("GET", document + "/readers", "", other).body())
                    .isEqualTo(nothing);
            assertThat(http.send("GET", document + "/readers").body()).isEqualTo(nothing);
            assertThat(http.send("GET", "/cluster/v1/slow-calls").body()).isEqualTo("{\"calls\":[]}\n");
            assertThat(http.send("GET", "/cluster/v1/members").body()).contains("\"peerURLs\":[]");
        } finally {
            teams.sendAsRoot("DELETE", "/auth/v1/anonymous/http", "");
        }
    }

    @Test
    void token_expires() {
        HttpResult created = sendAsRoot("POST", "/auth/v1/tokens", "{'name':'brief','role':'root','ttl':'1s'}");
        String[] token = AuthFixture.bearerHeader(created.json().get("token").asText());

        HttpResult longLived = sendAsRoot("POST", "/auth/v1/tokens", "{'name':'hourly','role':'root','ttl':'1h'}");
        assertThat(longLived.json().get("expired").asBoolean()).isFalse();
        AdapterSupport.eventually(
                () -> assertThat(readKeyAndGetStatus("a", token)).isEqualTo(401));
    }

    @Test
    void anonymous_role_applies_to_its_protocol_only_and_not_to_wrong_credentials() {
        teams.addRole("public", "read document open").setAnonymousRole("http", "public");
        try {
            assertThat(http.send("GET", "/config/v1/documents/open").status()).isEqualTo(404);
            assertThat(http.send("GET", "/config/v1/documents/closed").status()).isEqualTo(401);
            assertThat(http.send("PUT", "/config/v1/documents/open", "a").status())
                    .isEqualTo(401);
            assertThat(http.send("GET", "/auth/v1/tokens").status()).isEqualTo(401);
            assertThat(http.send("GET", "/config/v1/documents/open", "", AuthFixture.bearerHeader("wrong"))
                            .status())
                    .isEqualTo(401);
            assertThat(readKeyAndGetStatus("@sys/config/public/doc/DEFAULT_GROUP/open"))
                    .isNotEqualTo(200);
            assertThat(sendAsRoot("PUT", "/auth/v1/anonymous/http", "{'role':'root'}")
                            .body())
                    .contains("cannot have the root role");
        } finally {
            teams.sendAsRoot("DELETE", "/auth/v1/anonymous/http", "");
        }
        assertThat(http.send("GET", "/config/v1/documents/open").status()).isEqualTo(401);
    }

    @Test
    void read_only_anonymous_caller_gets_no_lease() {
        teams.addRole("readers", "read consul-key a").setAnonymousRole("etcd", "readers");
        try {
            assertThat(readKeyAndGetStatus("a")).isEqualTo(200);
            assertThat(http.send("POST", "/v3/lease/grant", "{\"TTL\":60}").body())
                    .contains("user name is empty");
        } finally {
            teams.sendAsRoot("DELETE", "/auth/v1/anonymous/etcd", "");
        }
    }
}
