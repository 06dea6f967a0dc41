package io.fairlead.server.adapter.rest;

import static io.fairlead.server.AuthFixture.bearerHeader;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fairlead.server.AuthFixture;
import io.fairlead.server.HttpTester;
import io.fairlead.server.TestMember;
import java.io.IOException;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests how sign-in sessions start and end. */
class SessionRoutesTest {
    private static final String SESSION = "/auth/v1/session";

    private static String signIn(HttpTester http, String name, String password) {
        var response = http.send("POST", SESSION, "{\"name\":\"%s\",\"password\":\"%s\"}".formatted(name, password));
        assertThat(response.headers().firstValue("set-cookie")).isEmpty();
        return response.json().path("token").asText();
    }

    private static void assertState(HttpTester http, String session, String state) {
        assertThat(http.send("GET", SESSION, "", bearerHeader(session))
                        .json()
                        .path("state")
                        .asText())
                .isEqualTo(state);
        assertThat(http.send("GET", "/auth/v1/self", "", bearerHeader(session)).status())
                .isEqualTo(state.equals("active") ? 200 : 401);
    }

    @Test
    void session_ends_with_its_credentials_and_states_the_reason() throws IOException {
        try (TestMember member = new TestMember()) {
            HttpTester http = new HttpTester(member.port());
            AuthFixture auth = AuthFixture.enableAuth(http).addUser("alice");
            String ofPassword = signIn(http, "alice", "alice");
            String ofToken = signIn(http, "", auth.createToken("laptop", "alice"));
            assertThat(signIn(http, "", ofPassword))
                    .as("a session cannot renew itself")
                    .isEmpty();

            auth.sendAsRoot("POST", "/v3/auth/user/changepw", "{\"name\":\"alice\",\"password\":\"new\"}");
            assertState(http, ofPassword, "password_changed");
            assertState(http, ofToken, "active");
            auth.sendAsRoot("DELETE", "/auth/v1/tokens/laptop", "");
            assertState(http, ofToken, "token_revoked");

            String ofDeleted = signIn(http, "alice", "new");
            auth.deleteUser("alice");
            auth.sendAsRoot("POST", "/v3/auth/user/add", "{\"name\":\"alice\",\"password\":\"new\"}");
            assertState(http, ofDeleted, "user_deleted");
        }
    }

    @Test
    @Tag("extended")
    void sessions_are_bounded_end_their_streams_and_leave_users_unchanged() throws Exception {
        try (TestMember member = new TestMember()) {
            HttpTester http = new HttpTester(member.port());
            AuthFixture auth = AuthFixture.enableAuth(http).addUser("alice");
            String token = auth.createToken("laptop", "alice");
            Supplier<String> users = () -> auth.sendAsRoot("POST", "/v3/auth/user/list", "{}")
                            .json()
                            .get("users") + " "
                    + auth.sendAsRoot("POST", "/v3/auth/status", "{}").json().get("authRevision");
            String before = users.get();
            auth.sendAsRoot(
                    "POST", "/v3/maintenance/alarm", "{\"action\":\"ACTIVATE\",\"alarm\":\"NOSPACE\",\"memberID\":1}");
            String root = signIn(http, "root", "root");
            List<String> many =
                    Stream.generate(() -> signIn(http, "", token)).limit(80).toList();
            assertState(http, many.get(0), "unknown");
            assertState(http, many.get(32), "too_many_sessions");
            assertState(http, many.get(79), "active");

            try (var stream = http.openEventStream("/registry/v1/events", bearerHeader(root))) {
                http.send("DELETE", SESSION, "", bearerHeader(root));
                await().untilAsserted(
                                () -> assertThat(stream.received().toString()).contains("invalid auth token"));
            }
            assertState(http, root, "signed_out");
            assertThat(users.get()).isEqualTo(before);
        }
    }

    @Test
    void cookie_counts_only_on_requests_of_the_console_and_expires() throws IOException {
        try (TestMember member = new TestMember("--cors=*", "--session-ttl=1s")) {
            HttpTester http = new HttpTester(member.port());
            AuthFixture.enableAuth(http);
            String own = "x-fairlead-origin http://console";
            var response = http.send("POST", SESSION, "{\"name\":\"root\",\"password\":\"root\"}", own.split(" ", -1));
            assertThat(response.body()).doesNotContain("flt_");
            String cookie =
                    response.headers().firstValue("set-cookie").orElseThrow().split(";", -1)[0];
            Function<String, String> state =
                    headers -> http.send("GET", SESSION, "", (headers + " cookie a=b;" + cookie).split(" ", -1))
                            .json()
                            .path("state")
                            .asText();

            assertThat(Stream.of(
                                    "accept */*",
                                    own + " origin http://console:81",
                                    own + " sec-fetch-site same-site",
                                    own + " cookie " + cookie + "0")
                            .map(state))
                    .containsOnly("none");
            await().until(() -> state.apply(own).equals("expired"));
        }
    }
}
