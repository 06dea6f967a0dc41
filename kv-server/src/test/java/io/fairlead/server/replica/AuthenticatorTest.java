package io.fairlead.server.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.server.AdapterSupport;
import io.fairlead.server.AuthFixture;
import io.fairlead.server.HttpTester;
import io.fairlead.server.TestMember;
import io.fairlead.server.api.http.BasicAuthenticator;
import io.fairlead.server.common.Json;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests how etcd's API, HTTP Basic authentication and Nacos's login report the outcome of a password check. */
class AuthenticatorTest {
    @TempDir
    Path directory;

    private static String loginWithEtcd(HttpTester http, String name, String password) {
        return http.send(
                        "POST",
                        "/v3/auth/authenticate",
                        "{\"name\":\"%s\",\"password\":\"%s\"}".formatted(name, password))
                .body();
    }

    private static int loginWithBasicAuth(HttpTester http, String nameAndPassword) {
        return http.send(
                        "GET",
                        "/registry/v1/brake",
                        "",
                        "Authorization",
                        BasicAuthenticator.basicHeader(nameAndPassword))
                .status();
    }

    private static int loginWithNacos(HttpTester http, String name, String password) {
        return http.send("POST", "/nacos/v1/auth/login", "username=" + name + "&password=" + password)
                .status();
    }

    @Test
    void only_etcd_reports_that_authentication_is_disabled() throws Exception {
        try (TestMember member = new TestMember()) {
            HttpTester http = new HttpTester(member.port());

            assertThat(loginWithEtcd(http, "ann", "any")).contains("etcdserver: authentication is not enabled");
            assertThat(loginWithBasicAuth(http, "ann:any")).isEqualTo(200);
            assertThat(loginWithNacos(http, "ann", "any")).isEqualTo(200);
        }
    }

    @Test
    void all_protocols_accept_only_the_right_password_and_audit_each_attempt() throws Exception {
        Path audit = directory.resolve("audit.log");
        try (TestMember member = new TestMember("--audit-log-path=" + audit)) {
            HttpTester http = new HttpTester(member.port());
            http.send("POST", "/v3/auth/user/add", "{\"name\":\"cert\",\"options\":{\"no_password\":true}}");
            AdapterSupport.enableAuthentication(http);

            assertThat(loginWithEtcd(http, "root", "root")).contains("\"token\"");
            assertThat(loginWithBasicAuth(http, "root:root")).isEqualTo(200);
            assertThat(loginWithNacos(http, "root", "root")).isEqualTo(200);

            assertThat(loginWithEtcd(http, "root", "mistyped")).contains("invalid user ID or password");
            assertThat(loginWithEtcd(http, "r".repeat(1 << 20), "mistyped")).contains("invalid user ID or password");
            assertThat(loginWithEtcd(http, "unknown", "mistyped")).contains("invalid user ID or password");
            assertThat(loginWithEtcd(http, "cert", "mistyped")).contains("password was given for no password user");
            for (String name : new String[] {"root", "unknown", "cert"}) {
                assertThat(loginWithBasicAuth(http, name + ":mistyped")).isEqualTo(401);
                assertThat(loginWithNacos(http, name, "mistyped")).isEqualTo(403);
            }
        }

        assertThat(Files.readAllLines(audit))
                .noneMatch(line -> line.contains("mistyped"))
                .filteredOn(line -> line.contains("authentication failed"))
                .hasSize(10);
    }

    @Test
    void login_is_audited_with_its_user_or_token_and_never_as_anonymous() throws Exception {
        Path audit = directory.resolve("audit.log");
        String token;
        try (TestMember member = new TestMember("--audit-log-path=" + audit)) {
            HttpTester http = new HttpTester(member.port());
            AuthFixture teams = AuthFixture.enableAuth(http).addUser("ann");
            List.of("etcd", "http", "nacos").forEach(protocol -> teams.setAnonymousRole(protocol, "ann"));
            token = teams.createToken("ci", "ann");

            loginWithEtcd(http, "ann", "ann");
            loginWithEtcd(http, "ann", "mistyped");
            loginWithEtcd(http, "root", token);
            loginWithBasicAuth(http, "ann:mistyped");
            loginWithBasicAuth(http, token + ":");
            loginWithNacos(http, "ann", "mistyped");
            loginWithNacos(http, "any", token);
        }

        List<String> lines = Files.readAllLines(audit);
        assertThat(lines).noneMatch(line -> line.contains(token));
        assertThat(lines.subList(lines.size() - 7, lines.size()))
                .map(Json.MAPPER::readTree)
                .map(line -> line.get("user").asText() + "/"
                        + line.get("objects").get(0).asText())
                .containsExactly(
                        "ann/user ann",
                        "/user ann",
                        "ann/user token:ci",
                        "/user ann",
                        "/user token:ci",
                        "/user ann",
                        "ann/user token:ci");
    }
}
