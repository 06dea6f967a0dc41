package io.fairlead.server.service.sso;

import static io.fairlead.server.AdapterSupport.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.kv.proto.ExternalIdentity;
import io.fairlead.kv.proto.User;
import io.fairlead.server.AuthFixture;
import io.fairlead.server.HttpTester;
import io.fairlead.server.TestMember;
import io.fairlead.server.auth.Tokens;
import io.fairlead.server.common.option.Option;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.ForwardingCaller;
import io.fairlead.server.replica.Owner;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.service.access.ExternalUsers;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the rules for external users that need no provider. The module of kvctl has a test with a provider. */
class ExternalUsersTest {
    @Test
    void external_users_stay_apart_from_local_credentials_and_need_a_recent_confirmation(@TempDir Path directory)
            throws Exception {
        String jwt = "jwt,sign-method=HS256,priv-key=" + Files.writeString(directory.resolve("key"), "k".repeat(32));
        try (TestMember member = new TestMember("--auth-token=" + jwt)) {
            HttpTester http = new HttpTester(member.port());
            AuthFixture auth =
                    AuthFixture.enableAuth(http).addUser("oidc:local").addRole("staff");
            auth.sendAsRoot("POST", "/auth/v1/groups", "{\"group\":\"g\",\"role\":\"staff\"}");
            Replica replica = member.replica();
            long revision = replica.accounts().state().getRevision();

            assertThat(signIn(replica, "local", Long.MAX_VALUE)).startsWith("oidc:local~");
            assertThat(signIn(replica, "a\nb", Long.MAX_VALUE)).isEqualTo("oidc:a_b");
            String alice = signIn(replica, "alice", Long.MAX_VALUE);
            assertThat(replica.accounts().state().getRevision()).isEqualTo(revision);

            for (String name : List.of("oidc:local", alice)) {
                String token = Tokens.of(jwt, Duration.ofMinutes(5), Clock.systemUTC())
                        .issue(
                                User.newBuilder().setName(TestMember.utf8(name)).build(),
                                replica.accounts().state())
                        .orElseThrow();
                Caller certificate = new ForwardingCaller(Caller.SERVER) {
                    @Override
                    public String commonName() {
                        return name;
                    }
                };
                assertThat(statusOf(http, token)).isEqualTo(name.equals(alice) ? 401 : 200);
                assertThat(replica.user(certificate)).isEqualTo(name.equals(alice) ? "" : name);
                assertThat(replica.user(replica.ownerOf(certificate))).isEqualTo(replica.user(certificate));
            }
            assertThat(http.send(
                                    "POST",
                                    "/v3/auth/user/changepw",
                                    "{\"name\":\"oidc:alice\",\"password\":\"p\"}",
                                    auth.rootHeader())
                            .body())
                    .contains("has no password");

            String token = auth.createToken("laptop", alice);
            assertThat(statusOf(http, token)).isEqualTo(200);
            signIn(replica, "alice", 1);
            assertThat(statusOf(http, token)).isEqualTo(401);
        }
    }

    @Test
    void suspended_token_keeps_its_instances_and_consul_sessions_for_a_day() throws Exception {
        try (TestMember member = new TestMember()) {
            HttpTester http = new HttpTester(member.port());
            AuthFixture auth =
                    AuthFixture.enableAuth(http).addRole("staff", "write service orders", "write consul-key a/");
            auth.sendAsRoot("POST", "/auth/v1/groups", "{\"group\":\"g\",\"role\":\"staff\"}");
            Replica replica = member.replica();
            String instances = "/registry/v1/services/orders/instances/";
            for (String name : List.of("alice", "bob")) {
                String[] token =
                        AuthFixture.bearerHeader(auth.createToken(name, signIn(replica, name, Long.MAX_VALUE)));
                assertThat(http.send("PUT", instances + name, "{\"host\":\"10.0.0.1\",\"ttlSeconds\":600}", token)
                                .status())
                        .isBetween(200, 201);
                assertThat(http.send("PUT", "/v1/session/create", "{\"Name\":\"" + name + "\"}", token)
                                .status())
                        .isEqualTo(200);
            }
            assertThat(replica.user(Owner.ofUser("oidc:alice", "test"))).isEqualTo("oidc:alice");

            signIn(replica, "alice", 0); // Refused just now.
            signIn(
                    replica,
                    "bob",
                    System.currentTimeMillis() - Duration.ofHours(25).toMillis());

            eventually(() -> {
                assertThat(http.send("GET", instances + "bob", "", auth.rootHeader())
                                .status())
                        .isEqualTo(404);
                assertThat(auth.sendAsRoot("GET", "/v1/session/list", "").json().findValuesAsText("Name"))
                        .containsExactly("alice");
            });
            assertThat(http.send("GET", instances + "alice", "", auth.rootHeader())
                            .status())
                    .isEqualTo(200);
        }
    }

    @Test
    void namespace_administrator_maps_only_its_own_roles() throws Exception {
        try (TestMember member = new TestMember()) {
            HttpTester http = new HttpTester(member.port());
            AuthFixture auth = AuthFixture.enableAuth(http)
                    .addUser("lead", "admin namespace a")
                    .addRole("own", "write namespace a")
                    .addRole("other", "write namespace b");
            String[] lead = AuthFixture.bearerHeader(auth.createToken("lead", "lead"));
            for (String role : List.of("own", "other", "lead", "root")) {
                String body = "{\"group\":\"g\",\"role\":\"%s\"}".formatted(role);
                int expected = role.equals("own") ? 204 : 403;
                auth.sendAsRoot("POST", "/auth/v1/groups", body);
                assertThat(http.send("DELETE", "/auth/v1/groups?group=g&role=" + role, "", lead)
                                .status())
                        .isEqualTo(expected);
                assertThat(http.send("POST", "/auth/v1/groups", body, lead).status())
                        .isEqualTo(expected);
            }
            assertThat(http.send("GET", "/auth/v1/groups", "", lead).json().findValuesAsText("role"))
                    .containsExactly("own");
        }
    }

    @Test
    void administrator_sees_who_has_access_to_its_namespace_and_nothing_else() throws Exception {
        try (TestMember member = new TestMember()) {
            HttpTester http = new HttpTester(member.port());
            AuthFixture auth = AuthFixture.enableAuth(http)
                    .addUser("lead", "admin namespace a")
                    .addUser("monitor", "read service * *", "write namespace hidden")
                    .addRole("own", "write namespace a")
                    .addRole("hidden", "write namespace ab")
                    .setAnonymousRole("dns", "monitor")
                    .setAnonymousRole("eureka", "hidden");
            String[] lead = AuthFixture.bearerHeader(auth.createToken("lead", "lead"));
            auth.sendAsRoot("POST", "/auth/v1/tokens", "{\"name\":\"ci\",\"role\":\"own\"}");
            auth.sendAsRoot("POST", "/auth/v1/groups", "{\"group\":\"g\",\"role\":\"hidden\"}");
            signIn(member.replica(), "alice", Long.MAX_VALUE);
            signIn(member.replica(), "bob", 1);
            assertThat(http.send("GET", "/auth/v1/external-users", "", lead).body())
                    .doesNotContain("alice");
            auth.sendAsRoot("POST", "/auth/v1/groups", "{\"group\":\"g\",\"role\":\"own\"}");

            HttpTester.HttpResult access = http.send("GET", "/auth/v1/access?namespace=a", "", lead);
            assertThat(access.json().path("holders"))
                    .map(one -> String.join(
                            " ",
                            one.path("name").asText(),
                            one.path("state").asText(),
                            one.at("/grants/0").asText()))
                    .contains(
                            "lead active admin namespace:a",
                            "monitor active read service:*/*/*",
                            "root active root",
                            "oidc:alice active write namespace:a",
                            "oidc:bob suspended write namespace:a",
                            "g active write namespace:a",
                            "token:ci active write namespace:a",
                            "anonymous:dns active read service:*/*/*");
            assertThat(access.body()).doesNotContain("hidden", "eureka");
            assertThat(http.send("GET", "/auth/v1/external-users", "", lead).body())
                    .contains("oidc:alice")
                    .doesNotContain("hidden");
            assertThat(http.send("GET", "/auth/v1/access?namespace=ab", "", lead)
                            .status())
                    .isEqualTo(403);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "login.example.com,'',true",
        "localhost,'',false",
        "login.example.com,*,false",
        "login.example.com,'a, .Example.com',false",
        "login.example.com,example.com:443,false",
        "login.example.com,'ample.com,example.com:8443',true",
        "192.0.2.1,'a,192.0.2.0/24',false",
        "192.0.2.1,2.1,true"
    })
    void proxy_of_the_environment_applies_unless_the_host_is_excepted(String host, String exceptions, boolean applies) {
        EnvironmentProxy proxy = EnvironmentProxy.of(Map.of("https_proxy", "127.0.0.1:3128", "NO_PROXY", exceptions))
                .orElseThrow();
        assertThat(proxy.appliesTo(URI.create("https://" + host))).isEqualTo(applies);
    }

    @Test
    void claims_can_be_nested_or_have_dots_and_an_unverified_address_is_ignored() {
        Claims claims = new Claims(Map.of(
                "realm",
                Map.of("my.app", Map.of("roles", List.of("a", 7))),
                "https://example.com/group",
                "b",
                "email",
                "c@example.com"));
        assertThat(claims.texts(List.of("realm.my.app.roles", "https://example.com/group", "email", "missing")))
                .containsExactly("a", "7", "b");
    }

    @ParameterizedTest
    @CsvSource({
        "ISSUER,http://127.0.0.1.example.com",
        "ISSUER,https://example.com/.well-known/openid-configuration",
        "CLIENT_ID,''",
        "REDIRECT_URL,https://example.com/callback",
        "AUTH_PARAMS,code_challenge_method=plain",
        "REFRESH_INTERVAL,0",
        "DEVICE_CLIENT_SECRET_FILE,file"
    })
    void invalid_option_is_named(SsoOption option, String value) {
        Map<Option, String> valid = Map.of(SsoOption.ISSUER, "https://example.com", SsoOption.CLIENT_ID, "id");
        List<String> problems = new ArrayList<>();
        SsoOption.validate(one -> one == option ? value : valid.getOrDefault(one, one.defaultValue()), problems);
        assertThat(problems).singleElement().asString().contains(option.label());
    }

    private static String signIn(Replica replica, String name, long validUntilMillis) {
        ExternalIdentity person = ExternalIdentity.newBuilder()
                .setIssuer("https://example.com")
                .setSubject(name)
                .addGroups("g")
                .setValidUntilMillis(validUntilMillis)
                .setRefusedMillis(validUntilMillis == 0 ? System.currentTimeMillis() : 0)
                .build();
        return new ExternalUsers(replica)
                .signIn(name, person)
                .toCompletableFuture()
                .join();
    }

    private static int statusOf(HttpTester http, String token) {
        return http.send("GET", "/auth/v1/self", "", AuthFixture.bearerHeader(token))
                .status();
    }
}
