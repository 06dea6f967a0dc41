package io.fairlead.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.fairlead.kv.KeyRange;
import io.fairlead.kv.proto.ExternalIdentity;
import io.fairlead.server.HttpTester.HttpResult;
import io.fairlead.server.api.http.WebRoutes.Route;
import io.fairlead.server.embedded.process.FreePort;
import io.fairlead.server.replica.Protocol;
import io.fairlead.server.service.access.ExternalUsers;
import java.io.IOException;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Checks tenant isolation by calling every HTTP route on the objects of the team alpha. The callers are alpha itself,
 * the team beta, an external user with its role, the administrator of another namespace,
 * a user who may read everything, and an anonymous caller who may discover services.
 */
@Tag("extended")
class TeamRoutesTest {
    private static final String METADATA = "secret-metadata-of-";
    private static final String CONTENT = "secret-content";

    /** Matches the routes that only operators may call, regardless of a team's grants. */
    private static final String FOR_OPERATORS =
            "(GET|POST|PUT|DELETE) /auth/v1/(access|anonymous|groups|external-users|users).*"
                    + "|(POST|DELETE) /auth/v1/roles/.*|DELETE /registry/v1/brake|GET .*/new-member|PUT .*/ns/.*/log"
                    + "|.* /config/v1/webhook.*"
                    + "|.* /znodes/import/.*|GET /v1/operator/.*|PUT /v1/agent/maintenance|(POST|PUT|DELETE) .*/((console|core)/namespaces?|namespaces/.*)"
                    + "|.*/v[13]/auth/(user|role|permission).*|(PUT|DELETE) /config/v1/(protection|quotas/.*)";

    /**
     * Matches the routes that this test skips. Logins and console files access no team's objects. Streaming routes
     * never complete, and are covered by the tests of each protocol. Revoking the caller's token would end the walk.
     */
    private static final String NOT_CALLED =
            "GET /(ui.*)?|.*/login|GET /.*/events|POST /registry/v1/subscribe|DELETE /auth/v1/self/token";

    private static final String[] ANONYMOUS = {};

    private final SoftAssertions softly = new SoftAssertions();
    private final TestMember member;
    private final HttpTester http;
    private final AuthFixture teams;

    TeamRoutesTest() throws IOException {
        member = new TestMember("--enable-v2", "--zookeeper-port=" + FreePort.next());
        http = new HttpTester(member.port());
        teams = AuthFixture.enableAuth(http);
    }

    @Test
    void each_caller_can_do_what_its_grants_allow_and_nothing_else() throws IOException {
        try (member) {
            String[] alpha = addUser("alpha", "write", "alpha*");
            String[] beta = addUser("beta", "write", "beta*");
            String[] reader = addUser("reader", "read", "*");
            String[] external = addExternalUser("beta");
            String[] administrator = AuthFixture.bearerHeader(
                    teams.addUser("lead", "admin namespace other").createToken("lead", "lead"));
            teams.addRole("discovery", "read service * *");
            for (Protocol protocol : Protocol.values()) {
                teams.setAnonymousRole(protocol.label(), "discovery");
            }
            createTeamObjects("beta");
            Map<String, String> before = createTeamObjects("alpha");
            assertThat(before).hasSizeGreaterThan(5);

            for (Route route : member.routes().all()) {
                String name = route.method() + " " + route.template();
                if (name.matches(NOT_CALLED)) {
                    continue;
                }
                long accessRevision = member.replica().accounts().state().getRevision();
                for (String[] outsider : List.of(beta, external, administrator)) {
                    assertRouteHidesOtherTeamsData(route, outsider);
                    if (name.matches(FOR_OPERATORS)
                            && !(outsider == administrator && name.matches("GET /auth/v1/(groups|external-users)"))) {
                        softly.assertThat(callRoute(route, "alpha", outsider).status())
                                .as("outsider: " + name)
                                .isEqualTo(403);
                    }
                }
                softly.assertThat(member.replica().accounts().state().getRevision())
                        .as("access changed by others: " + name)
                        .isEqualTo(accessRevision);
                assertAnonymousAccessToRoute(route);
                HttpResult read = callRoute(route, "alpha", reader);
                if (route.method().equals("GET") && !name.matches(FOR_OPERATORS + "|GET /auth/.*")) {
                    softly.assertThat(read.status())
                            .as("reader: " + name + read.body())
                            .isNotIn(401, 403);
                }
                if (!route.method().equals("GET")) {
                    softly.assertThat(keyRevisionsOfTeamAlpha())
                            .as("changed by others: " + name)
                            .isEqualTo(before);
                }

                HttpResult own = callRoute(route, "alpha", alpha);
                softly.assertThat(own.status() == 401 || own.status() == 403)
                        .as("owner refused: " + name + own.body())
                        .isEqualTo(name.matches(FOR_OPERATORS));
                if (!route.method().equals("GET") && !keyRevisionsOfTeamAlpha().equals(before)) {
                    before = createTeamObjects("alpha");
                }
            }
            assertListsShowPermittedObjects(alpha, reader);
            softly.assertThat(http.send("GET", "/config/v1/documents/beta", "", external)
                            .body())
                    .isEqualTo(CONTENT);
            softly.assertThat(http.send("PUT", "/config/v1/documents/a?namespace=other", "a", administrator)
                            .status())
                    .isIn(200, 201);
            softly.assertAll();
        }
    }

    private void assertRouteHidesOtherTeamsData(Route route, String[] beta) {
        String name = "other team: " + route.method() + " " + route.template();
        HttpResult existing = callRoute(route, "alpha", beta);
        softly.assertThat(existing.body()).as(name).doesNotContain(METADATA + "alpha", CONTENT);
        softly.assertThat(existing.status())
                .as(name + " must not reveal what exists: " + existing.body())
                .isEqualTo(callRoute(route, "missing", beta).status());
        if (route.method().equals("GET")) {
            HttpResult own = callRoute(route, "beta", beta);
            softly.assertThat(own.body()).as(name).doesNotContainIgnoringCase("alpha");
        }
    }

    private void assertAnonymousAccessToRoute(Route route) {
        String name = route.method() + " " + route.template();
        HttpResult response = callRoute(route, "alpha", ANONYMOUS);
        softly.assertThat(response.body()).as("anonymous: " + name).doesNotContain(CONTENT);
        if (name.matches("GET (/registry/v1/services|/eureka/apps|/v1/catalog|/v1/health|.*/ns/instance).*")
                && !name.endsWith("/watchers")) {
            softly.assertThat(response.status())
                    .as("anonymous: " + name + response.body())
                    .isNotIn(401, 403);
        }
    }

    /**
     * Checks that lists contain the permitted objects, because the isolation checks would also pass for empty lists.
     */
    private void assertListsShowPermittedObjects(String[] alpha, String[] reader) {
        for (String path : List.of(
                "/registry/v1/services",
                "/config/v1/documents",
                "/eureka/apps",
                "/nacos/v1/ns/service/list?pageNo=1&pageSize=10",
                "/nacos/v1/cs/configs?search=blur&dataId=&group=&pageNo=1&pageSize=10",
                "/nacos/v3/admin/cs/config/list",
                "/nacos/v3/console/cs/history/configs?namespaceId=public",
                "/v1/catalog/services",
                "/nacos/v1/ns/service/names",
                "/nacos/v3/admin/ns/service/list?withInstances=true",
                "/v1/kv/?keys",
                "/v2/keys/",
                "/znodes/v1/?view=children")) {
            softly.assertThat(http.send("GET", path, "", alpha).body())
                    .as(path)
                    .containsIgnoringCase("alpha")
                    .doesNotContainIgnoringCase("beta");
            softly.assertThat(http.send("GET", path, "", reader).body())
                    .as(path)
                    .containsIgnoringCase("alpha")
                    .containsIgnoringCase("beta");
        }
    }

    private String[] addExternalUser(String role) {
        teams.sendAsRoot("POST", "/auth/v1/groups", "{\"group\":\"staff\",\"role\":\"" + role + "\"}");
        ExternalIdentity identity = ExternalIdentity.newBuilder()
                .setIssuer("https://provider.test")
                .setSubject("1")
                .addGroups("staff")
                .setValidUntilMillis(Long.MAX_VALUE)
                .build();
        // The name at the provider must not matter.
        String user = new ExternalUsers(member.replica())
                .signIn("root", identity)
                .toCompletableFuture()
                .join();
        return AuthFixture.bearerHeader(teams.createToken("external", user));
    }

    private String[] addUser(String user, String access, String names) {
        teams.addUser(
                user,
                access + " service " + names,
                access + " document " + names,
                access + " document " + names + " copy",
                access + " consul-key " + names,
                access + " znode /" + names);
        // Access to etcd v2 keys is granted with ordinary etcd key-range permissions.
        byte[] prefix = ("/" + names.replace("*", "")).getBytes(UTF_8);
        Base64.Encoder base64 = Base64.getEncoder();
        teams.sendAsRoot(
                "POST",
                "/v3/auth/role/grant",
                "{'name':'%s','perm':{'permType':'%s','key':'%s','range_end':'%s'}}"
                        .replace('\'', '"')
                        .formatted(
                                user,
                                access.equals("read") ? "READ" : "READWRITE",
                                base64.encodeToString(prefix),
                                base64.encodeToString(KeyRange.ofPrefix(prefix).to())));
        return AuthFixture.bearerHeader(teams.createToken(user + "-token", user));
    }

    private Map<String, String> createTeamObjects(String name) {
        String[] root = teams.rootHeader();
        String instance = "/registry/v1/services/" + name + "/instances/" + name;
        http.send("DELETE", instance, "", root);
        teams.sendAsRoot(
                "PUT",
                instance,
                "{\"host\":\"10.0.0.1\",\"port\":1,\"ttlSeconds\":3600,\"metadata\":{\"a\":\"" + METADATA + name
                        + "\"}}");
        teams.sendAsRoot("PUT", "/config/v1/documents/" + name, CONTENT);
        teams.sendAsRoot("PUT", "/config/v1/documents/" + name + ".yml", "a: " + CONTENT);
        teams.sendAsRoot("PUT", "/v1/kv/" + name, CONTENT);
        http.send("DELETE", "/v2/keys/" + name + "?recursive=true", "", root);
        teams.sendAsRoot("PUT", "/v2/keys/" + name + "?value=" + CONTENT, "");
        http.send("DELETE", "/znodes/v1/" + name, "", root);
        teams.sendAsRoot("POST", "/znodes/v1/" + name, CONTENT);
        return keyRevisionsOfTeamAlpha();
    }

    /**
     * Returns the modification revisions of the team alpha's keys. Omits the znodes that mirror instances, because the
     * leader writes them in the background.
     */
    private Map<String, String> keyRevisionsOfTeamAlpha() {
        JsonNode all = teams.sendAsRoot(
                        "POST", "/v3/kv/range", "{\"key\":\"AA==\",\"range_end\":\"AA==\",\"keys_only\":true}")
                .json();
        Map<String, String> revisions = new TreeMap<>();
        for (JsonNode entry : all.get("kvs")) {
            String key = new String(Base64.getDecoder().decode(entry.get("key").asText()), UTF_8);
            if (key.contains("alpha") && !key.contains("/services/alpha") && !key.contains("/history/")) {
                revisions.put(key, entry.get("mod_revision").asText());
            }
        }

        return revisions;
    }

    private HttpResult callRoute(Route route, String object, String[] credentials) {
        return RouteCalls.call(http, route, object, credentials);
    }
}
