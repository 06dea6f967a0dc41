package io.fairlead.server.service.sso;

import static io.fairlead.server.AdapterSupport.eventually;
import static io.fairlead.server.AuthFixture.bearerHeader;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.kv.proto.User;
import io.fairlead.server.AuthFixture;
import io.fairlead.server.HttpTester;
import io.fairlead.server.HttpTester.HttpResult;
import io.fairlead.server.TestMember;
import io.fairlead.server.service.access.ExternalUsers;
import io.fairlead.server.service.sso.FakeProvider.Fault;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests what happens to people whom the provider neither confirms nor refuses. */
@Tag("extended")
class FailingChecksTest {
    private static final String UNCONFIRMED = "fairlead_sso_unconfirmed_users";

    private final Map<String, String> sessions = new HashMap<>();
    private final FakeProvider provider;
    private final Path secret;
    private final Path auditLog;
    private final TestMember member;
    private final HttpTester http;
    private final AuthFixture auth;

    FailingChecksTest(@TempDir Path directory) throws Exception {
        provider = new FakeProvider();
        secret = Files.writeString(directory.resolve("secret"), "first");
        auditLog = directory.resolve("audit.log");
        member = new TestMember(
                "--oidc-issuer=" + provider.issuer(),
                "--oidc-client-id=fairlead",
                "--oidc-client-secret-file=" + secret,
                "--oidc-refresh-interval=1s",
                "--audit-log-path=" + auditLog);
        http = new HttpTester(member.port());
        auth = AuthFixture.enableAuth(http).addRole("orders", "write namespace orders");
        auth.sendAsRoot("POST", "/auth/v1/groups", "{\"group\":\"developers\",\"role\":\"orders\"}");
        auth.sendAsRoot("PUT", "/config/v1/documents/a?namespace=orders", "a");
    }

    @AfterEach
    void stop() throws IOException {
        try (provider) {
            member.close();
        }
    }

    @Test
    void unconfirmed_people_keep_access_in_an_outage_and_lose_it_once_another_is_confirmed() throws Exception {
        signIn("ann", Fault.NONE, Fault.SERVER_ERROR);
        signIn("error", Fault.NONE, Fault.SERVER_ERROR);
        signIn("no-id", Fault.NONE, Fault.NO_ID_TOKEN);
        signIn("no-claim", Fault.NONE, Fault.NO_GROUPS_CLAIM);
        signIn("no-token", Fault.NO_REFRESH_TOKEN, Fault.NONE);
        List<String> failing = List.of("error", "no-id", "no-claim", "no-token");
        assertThat(poll("no-claim").body()).contains("the claim groups is missing");
        provider.faults.put("many", Fault.OVERAGE);
        assertThat(poll("many").body()).contains("group overage");

        int before = provider.tokenRequests("error");
        eventually(() -> assertThat(provider.tokenRequests("error")).isGreaterThan(before + 6));
        assertThat(failing).allMatch(person -> statusOf(person) == 200);
        assertThat(member.fetchMetric(UNCONFIRMED)).isEqualTo(5);
        assertThat(member.fetchMetric("fairlead_sso_unconfirmed_seconds")).isPositive();
        eventually(() -> assertThat(explain(auth.rootHeader())).contains("5 unconfirmed, 0 of them suspended): oidc:"));
        assertThat(explain(headerOf("ann"))).doesNotContain("suspended): oidc:");

        provider.faults.remove("ann");
        eventually(() -> assertThat(member.fetchMetric(UNCONFIRMED)).isEqualTo(4));
        // A person without a session also shows that the provider works.
        http.send("DELETE", "/auth/v1/session", "", headerOf("ann"));
        eventually(() -> assertThat(failing).allMatch(person -> statusOf(person) == 401));
        eventually(() -> assertThat(auditLog).content().contains("suspended subject error"));
        assertThat(Files.readAllLines(auditLog))
                .filteredOn(line -> line.contains("subject ann"))
                .hasSize(1);

        provider.faults.clear();
        User outdated = user("no-token");
        signIn("no-token", Fault.NONE, Fault.NONE);
        assertThat(new ExternalUsers(member.replica())
                        .suspend(outdated, 1)
                        .toCompletableFuture()
                        .get())
                .isFalse();
        eventually(() -> assertThat(failing).allMatch(person -> statusOf(person) == 200));
        eventually(() -> assertThat(member.fetchMetric(UNCONFIRMED)).isZero());
    }

    @Test
    void checks_survive_a_new_secret_and_a_sign_in_without_refresh_token_but_a_lost_key_suspends() throws Exception {
        signIn("dana", Fault.NONE, Fault.NONE);
        signIn("dana", Fault.NO_REFRESH_TOKEN, Fault.NO_REFRESH_TOKEN);
        Files.writeString(secret, "second");
        RefreshTokenCipher restarted =
                new RefreshTokenCipher(option -> option == SsoOption.CLIENT_SECRET_FILE ? secret.toString() : "");
        eventually(() -> assertThat(restarted.decrypt(user("dana").getExternal().getEncryptedRefreshToken()))
                .isNotNull());

        signIn("lost", Fault.NO_REFRESH_TOKEN, Fault.NONE);
        User lost = user("lost");
        new ExternalUsers(member.replica())
                .update(
                        lost,
                        lost.getExternal().toBuilder()
                                .setEncryptedRefreshToken("with an unknown key")
                                .build())
                .toCompletableFuture()
                .get();
        assertThat(auth.sendAsRoot("GET", "/auth/v1/external-users", "").json().findValuesAsText("refreshable"))
                .containsExactly("true", "false");

        provider.faults.put("dana", Fault.EMPTY_GROUPS);
        eventually(() -> assertThat(statusOf("dana")).isEqualTo(403));
        provider.faults.put("dana", Fault.REMOVED);
        eventually(() -> assertThat(statusOf("dana")).isEqualTo(401));
        eventually(() -> assertThat(statusOf("lost")).isEqualTo(401));
        eventually(() -> assertThat(explain(auth.rootHeader())).contains("oidc:lost: the client secret has changed"));
    }

    private void signIn(String person, Fault atSignIn, Fault afterwards) {
        provider.faults.put(person, atSignIn);
        HttpResult result = poll(person);
        provider.faults.put(person, afterwards);
        assertThat(result.status()).as(result.body()).isEqualTo(200);
        sessions.put(person, result.json().path("token").asText());
    }

    private HttpResult poll(String person) {
        return http.send("POST", "/auth/v1/oidc/device/poll", "{\"deviceCode\":\"" + person + "\"}");
    }

    private User user(String person) {
        return requireNonNull(member.replica().accounts().user("oidc:" + person));
    }

    private String[] headerOf(String person) {
        return bearerHeader(requireNonNull(sessions.get(person)));
    }

    private int statusOf(String person) {
        return http.send("GET", "/config/v1/documents/a?namespace=orders", "", headerOf(person))
                .status();
    }

    private String explain(String[] header) {
        return http.send("GET", "/cluster/v1/explain", "", header).body();
    }
}
