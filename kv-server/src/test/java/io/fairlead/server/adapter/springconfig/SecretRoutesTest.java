package io.fairlead.server.adapter.springconfig;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.server.AdapterSupport;
import io.fairlead.server.AuthFixture;
import io.fairlead.server.HttpTester;
import io.fairlead.server.HttpTester.HttpResult;
import io.fairlead.server.TestMember;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SecretRoutesTest {
    private static final String FORM = "application/x-www-form-urlencoded";

    private TestMember member;
    private HttpTester http;
    private AuthFixture teams;
    private Path audit;

    @BeforeAll
    void startMemberWithAuth(@TempDir Path directory) throws IOException {
        Path keys = Files.writeString(directory.resolve("keys"), "shared\n[public/*/vault*]\nown\n");
        audit = directory.resolve("audit.log");
        member = new TestMember("--encrypt-key-file=" + keys, "--audit-log-path=" + audit);
        http = new HttpTester(member.port());
        teams = AuthFixture.enableAuth(http)
                .addUser("orders", "write document orders*")
                .addUser("billing", "write document billing*");
    }

    @AfterAll
    void stopMember() throws IOException {
        member.close();
    }

    private HttpResult post(String path, String type, String body, String[] credentials) {
        return http.send("POST", "/spring/" + path, body, "Content-Type", type, credentials[0], credentials[1]);
    }

    private HttpResult post(String path, String body, String[] credentials) {
        return post(path, "text/plain", body, credentials);
    }

    @ParameterizedTest
    @CsvSource({
        "text/plain, a+b%20=&密, a+b%20=&密",
        "text/plain, {a:b}c, {a:b}c",
        "text/plain, {key:one}text, text",
        FORM + ", mysecret, mysecret",
        FORM + ", YWI=, YWI=",
        FORM + ", a%2Bb+c%3D, a+b c="
    })
    void encrypted_value_round_trips_for_plain_text_and_form_bodies(String type, String sent, String expected) {
        String encrypted = post("encrypt", type, sent, AuthFixture.basicAuthHeader("orders"))
                .body();

        assertThat(encrypted).matches("(\\{key:one})?[0-9a-f]{64}");
        assertThat(post("decrypt", FORM, encrypted + "\n", teams.rootHeader()).body())
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"hidden100%", "hidden+b=", "hidden%ff"})
    void ambiguous_form_body_is_rejected_without_echoing_the_secret(String sent) {
        HttpResult response = post("encrypt", FORM, sent, teams.rootHeader());

        assertThat(response.status()).isEqualTo(400);
        assertThat(response.body()).contains("text/plain").doesNotContain("hidden");
    }

    @Test
    void clone_encrypts_again_only_what_the_keys_of_the_source_decrypt() {
        String own = post("encrypt", "mine", teams.rootHeader()).body();
        String foreign =
                post("encrypt?document=vault", "theirs", teams.rootHeader()).body();
        teams.sendAsRoot(
                "PUT",
                "/config/v1/documents/vaulted.yml?namespace=test",
                "a: '{cipher}" + own + "'\nb: '{cipher}" + foreign + "'");
        String clone = "/config/v1/clone?namespace=test&diff=true&toNamespace=";

        HttpResult preview = teams.sendAsRoot("POST", clone + "public", "");
        assertThat(preview.body()).contains("encrypted again", "copied unchanged", "+a: '{cipher}...'");
        teams.sendAsRoot(
                "POST",
                clone + "public&apply&plan=" + preview.json().path("plan").asText(),
                "");
        assertThat(teams.sendAsRoot("GET", "/spring/vaulted/default", "").body())
                .contains("\"a\":\"mine\"");
        assertThat(teams.sendAsRoot("POST", clone + "public", "").body()).contains("\"unchanged\":1");

        teams.sendAsRoot("POST", clone + "other&apply", "");
        assertThat(teams.sendAsRoot("GET", "/config/v1/documents/vaulted.yml?namespace=other", "")
                        .body())
                .contains(own, foreign);
    }

    @Test
    void status_and_errors_match_spring_config_server() {
        assertThat(teams.sendAsRoot("GET", "/spring/encrypt/status", "").body()).isEqualTo("{\"status\":\"OK\"}");
        HttpResult invalid = post("decrypt", "00", teams.rootHeader());
        assertThat(invalid.status()).isEqualTo(400);
        assertThat(invalid.json().get("status").asText()).isEqualTo("INVALID");
    }

    @Test
    void only_readers_of_the_document_can_decrypt_and_the_clear_text_is_not_kept() {
        String[] orders = AuthFixture.basicAuthHeader("orders");
        String value = post("encrypt", "clear-text", orders).body();
        assertThat(post("decrypt", value, orders).status()).isEqualTo(403);

        teams.sendAsRoot("PUT", "/config/v1/documents/orders.yml", "password: '{cipher}" + value + "'");

        assertThat(post("decrypt", "{cipher}" + value, orders).body()).isEqualTo("clear-text");
        assertThat(http.send("GET", "/spring/orders/default", "", orders).body())
                .contains("clear-text");
        HttpResult rejected = post("decrypt/orders/default", value, AuthFixture.basicAuthHeader("billing"));
        assertThat(rejected.status()).isEqualTo(403);
        assertThat(post("decrypt", "0".repeat(64), AuthFixture.basicAuthHeader("billing"))
                        .body())
                .isEqualTo(rejected.body());
        assertThat(post("decrypt", "0".repeat(32) + value, orders).status()).isEqualTo(403);
        assertThat(teams.sendAsRoot("GET", "/config/v1/documents/orders.yml", "")
                        .body())
                .contains(value);
        AdapterSupport.eventually(() -> assertThat(audit).content().contains("/spring/decrypt/orders/default"));
        assertThat(audit).content().doesNotContain("clear-text");
    }

    @Test
    void value_encrypted_with_another_documents_key_is_not_decrypted() {
        String value =
                post("encrypt/vault/prod", "clear-text", teams.rootHeader()).body();

        teams.sendAsRoot("PUT", "/config/v1/documents/billing.yml", "copy: '{cipher}" + value + "'");

        assertThat(post("decrypt", value, AuthFixture.basicAuthHeader("billing"))
                        .status())
                .isEqualTo(403);
        assertThat(http.send("GET", "/spring/billing/default", "", AuthFixture.basicAuthHeader("billing"))
                        .body())
                .contains("copy")
                .doesNotContain("clear-text");
    }
}
