package io.fairlead.server.service.secrets;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fairlead.server.service.configcenter.DocumentId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class KeyFileTest {
    private static final DocumentId ORDERS = new DocumentId("public", "DEFAULT_GROUP", "orders.yml");
    private static final DocumentId BILLING = new DocumentId("public", "DEFAULT_GROUP", "billing.yml");

    /** The text "s3cret", encrypted with Spring Security's {@code Encryptors.text("old-key", "deadbeef")}. */
    private static final String FROM_SPRING = "5127eb73e88696a4068403530b1f775a1ceb7dcfa27f39257ed67157c1c4f1b7";

    @TempDir
    Path directory;

    private Path writeKeyFile(String content) throws IOException {
        return Files.writeString(directory.resolve("keys"), content);
    }

    private KeyFile writeAndOpenKeyFile(String content) throws IOException {
        return KeyFile.open(writeKeyFile(content), HexFormat.of().parseHex("deadbeef"));
    }

    @Test
    void import_converts_values_only_for_root_and_tells_others_nothing_about_them() {
        KeyRing keys = KeyRing.parse("shared\n[prod]\nown", new byte[] {1});
        DocumentId test = new DocumentId("test", "g", "a");
        String foreign =
                "{cipher}" + keys.encrypt(new DocumentId("prod", "g", "a"), "x").orElseThrow();
        String fitting = "{cipher}" + keys.encrypt(test, "x").orElseThrow();

        assertThat(keys.decrypt(
                        test,
                        ReencryptedText.of(keys, foreign, null, test, true).text()))
                .contains("x");
        assertThat(ReencryptedText.of(keys, foreign, null, test, false))
                .isEqualTo(new ReencryptedText(
                        foreign,
                        ReencryptedText.of(keys, fitting, null, test, false).notes()));
    }

    @Test
    void values_that_spring_encrypted_are_decrypted() throws IOException {
        KeyRing keys = writeAndOpenKeyFile("\uFEFFold-key\r\n").keys();
        KeyRing salted = KeyRing.parse("clé 密钥", HexFormat.of().parseHex("0a1b2c"));

        assertThat(keys.decrypt(ORDERS, "{cipher}" + FROM_SPRING)).contains("s3cret");
        assertThat(keys.decrypt(ORDERS, "{cipher}{key:a}{plain}" + FROM_SPRING)).contains("s3cret");
        assertThat(salted.decrypt(
                        ORDERS,
                        "f91e8f4264a234018116aec5585a8cd4e7e8eeba3c0f2a98eec5702826312d2e"
                                + "5551fa09121cf7be8c09873bf06b2dae2bb8891e41fb79b0bb410a5e15ceee7b"))
                .contains("päss 密码 longer than one block\n");
        assertThat(salted.decrypt(ORDERS, FROM_SPRING)).isEmpty();
        assertThat(keys.decrypt(ORDERS, "{cipher}")).isEmpty();
        assertThat(keys.decrypt(ORDERS, FROM_SPRING + "00")).isEmpty();
        assertThat(keys.decrypt(ORDERS, "not hexadecimal")).isEmpty();
    }

    @Test
    void rotation_keeps_old_values_readable_until_the_old_key_is_removed() throws IOException {
        KeyFile file = writeAndOpenKeyFile("old-key");
        assertThat(file.keys()).isSameAs(file.keys());

        writeKeyFile("new-key\nold-key\n");
        String fresh = file.keys().encrypt(ORDERS, "fresh").orElseThrow();
        assertThat(file.keys().decrypt(ORDERS, FROM_SPRING)).contains("s3cret");

        writeKeyFile("new-key\n");
        assertThat(file.keys().decrypt(ORDERS, fresh)).contains("fresh");
        assertThat(file.keys().decrypt(ORDERS, FROM_SPRING)).isEmpty();
    }

    /** By chance, about 8 of the 2,000 ciphertexts have valid padding when decrypted with the wrong key. */
    @Test
    void valid_padding_under_a_wrong_key_does_not_give_a_wrong_value() throws IOException {
        KeyRing before = writeAndOpenKeyFile("old-key").keys();
        KeyRing after = writeAndOpenKeyFile("new-key\nold-key").keys();
        for (int i = 0; i < 2_000; i++) {
            assertThat(after.decrypt(ORDERS, before.encrypt(ORDERS, "v" + i).orElseThrow()))
                    .contains("v" + i);
        }
    }

    @Test
    void keys_stay_while_the_file_is_empty_or_missing() throws IOException {
        KeyFile file = writeAndOpenKeyFile("old-key");
        KeyRing keys = file.keys();

        Path path = writeKeyFile("");
        assertThat(file.keys()).isSameAs(keys);
        Files.delete(path);
        assertThat(file.keys()).isSameAs(keys);
    }

    @Test
    void value_encrypted_with_another_sections_key_is_not_decrypted() throws IOException {
        KeyRing keys =
                writeAndOpenKeyFile("shared\n[public/*/orders*]\nold-key\n").keys();

        assertThat(keys.decrypt(ORDERS, FROM_SPRING)).contains("s3cret");
        assertThat(keys.decrypt(BILLING, FROM_SPRING)).isEmpty();
        assertThat(keys.decrypt(new DocumentId("test", "DEFAULT_GROUP", "orders.yml"), FROM_SPRING))
                .isEmpty();
        assertThat(keys.decrypt(ORDERS, keys.encrypt(BILLING, "x").orElseThrow()))
                .isEmpty();
        assertThat(writeAndOpenKeyFile("[prod]\nold-key").keys().hasKeyFor(ORDERS))
                .isFalse();
    }

    @ParameterizedTest
    @CsvSource({
        "'', no key",
        "-----BEGIN RSA PRIVATE KEY-----|hidden, RSA",
        "encrypt.key=hidden, only the value",
        "hidden|[prod], a section has no key",
        "[*hidden]|key, a heading"
    })
    void unusable_file_is_refused_without_quoting_it(String lines, String reason) {
        assertThatThrownBy(() -> writeAndOpenKeyFile(lines.replace('|', '\n')))
                .hasMessageContaining(reason)
                .hasMessageNotContaining("hidden");
    }
}
