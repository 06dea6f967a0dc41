package io.fairlead.server.adapter.springconfig;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.server.AdapterSupport;
import io.fairlead.server.HttpTester;
import io.fairlead.server.HttpTester.Answer;
import io.fairlead.server.Teams;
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
    private Teams teams;
    private Path audit;

    @BeforeAll
    void start(@TempDir Path directory) throws IOException {
        Path keys = Files.writeString(directory.resolve("keys"), "shared\n[public/*/vault*]\nown\n");
        audit = directory.resolve("audit.log");
        member = new TestMember("--encrypt-key-file=" + keys, "--bcrypt-cost=4", "--audit-log-path=" + audit);
        http = new HttpTester(member.port());
        teams = Teams.enable(http).user("orders", "write document orders*").user("billing", "write document billing*");
    }

    @AfterAll
    void stop() throws IOException {
        member.close();
    }

    private Answer post(String path, String type, String body, String[] credentials) {
        return http.send("POST", "/spring/" + path, body, "Content-Type", type, credentials[0], credentials[1]);
    }

    private Answer post(String path, String body, String[] credentials) {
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
    void a_value_is_decrypted_as_it_was_meant(String type, String sent, String meant) {
        String encrypted = post("encrypt", type, sent, Teams.as("orders")).body();

        assertThat(encrypted).matches("(\\{key:one})?[0-9a-f]{64}");
        assertThat(post("decrypt", FORM, encrypted + "\n", teams.root()).body()).isEqualTo(meant);
    }

    @ParameterizedTest
    @CsvSource({"hidden100%", "hidden+b=", "hidden%ff"})
    void a_form_that_would_be_damaged_is_refused_without_quoting_it(String sent) {
        Answer answer = post("encrypt", FORM, sent, teams.root());

        assertThat(answer.status()).isEqualTo(400);
        assertThat(answer.body()).contains("text/plain").doesNotContain("hidden");
    }

    @Test
    void status_and_errors_are_those_of_a_config_server() {
        assertThat(teams.call("GET", "/spring/encrypt/status", "").body()).isEqualTo("{\"status\":\"OK\"}");
        Answer invalid = post("decrypt", "00", teams.root());
        assertThat(invalid.status()).isEqualTo(400);
        assertThat(invalid.json().get("status").asText()).isEqualTo("INVALID");
    }

    @Test
    void only_readers_of_the_document_can_decrypt_and_the_clear_text_is_not_kept() {
        String[] orders = Teams.as("orders");
        String value = post("encrypt", "clear-text", orders).body();
        assertThat(post("decrypt", value, orders).status()).isEqualTo(403);

        teams.call("PUT", "/config/v1/documents/orders.yml", "password: '{cipher}" + value + "'");

        assertThat(post("decrypt", "{cipher}" + value, orders).body()).isEqualTo("clear-text");
        assertThat(http.send("GET", "/spring/orders/default", "", orders).body())
                .contains("clear-text");
        Answer refused = post("decrypt/orders/default", value, Teams.as("billing"));
        assertThat(refused.status()).isEqualTo(403);
        assertThat(post("decrypt", "0".repeat(64), Teams.as("billing")).body()).isEqualTo(refused.body());
        assertThat(post("decrypt", "0".repeat(32) + value, orders).status()).isEqualTo(403);
        assertThat(teams.call("GET", "/config/v1/documents/orders.yml", "").body())
                .contains(value);
        AdapterSupport.eventually(() -> assertThat(audit).content().contains("/spring/decrypt/orders/default"));
        assertThat(audit).content().doesNotContain("clear-text");
    }

    @Test
    void a_value_of_another_section_is_not_decrypted_in_the_callers_own_document() {
        String value = post("encrypt/vault/prod", "clear-text", teams.root()).body();

        teams.call("PUT", "/config/v1/documents/billing.yml", "copy: '{cipher}" + value + "'");

        assertThat(post("decrypt", value, Teams.as("billing")).status()).isEqualTo(403);
        assertThat(http.send("GET", "/spring/billing/default", "", Teams.as("billing"))
                        .body())
                .contains("copy")
                .doesNotContain("clear-text");
    }
}
