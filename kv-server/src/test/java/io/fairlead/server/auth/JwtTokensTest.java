package io.fairlead.server.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.fairlead.kv.KvError;
import io.fairlead.kv.auth.Accounts;
import io.fairlead.kv.proto.AuthState;
import io.fairlead.kv.proto.User;
import java.io.IOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.Key;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.spec.ECGenParameterSpec;
import java.time.Clock;
import java.time.Duration;
import java.util.Base64;
import org.bouncycastle.openssl.jcajce.JcaPEMWriter;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests JSON Web Tokens configured through etcd's {@code --auth-token} option. */
@SuppressWarnings("deprecation") // Deprecated only for applications.
class JwtTokensTest {
    private static final User ANN =
            User.newBuilder().setName(ByteString.copyFromUtf8("ann")).build();

    @TempDir
    Path directory;

    private final Accounts accounts = new Accounts();

    @BeforeEach
    void enableAuthentication() {
        accounts.set(newAuthState(7));
    }

    private static AuthState newAuthState(long revision) {
        return AuthState.newBuilder().setEnabled(true).setRevision(revision).build();
    }

    private static KeyPair generateKeyPair(String kind) throws GeneralSecurityException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance(kind.startsWith("P-") ? "EC" : kind);
        if (kind.startsWith("P-")) {
            generator.initialize(new ECGenParameterSpec("secp" + kind.substring(2) + "r1"));
        }
        return generator.generateKeyPair();
    }

    private Path writePem(String name, Object content) throws IOException {
        Path file = directory.resolve(name);
        try (Writer text = Files.newBufferedWriter(file);
                JcaPEMWriter pem = new JcaPEMWriter(text)) {
            pem.writeObject(content);
        }
        return file;
    }

    /** Writes a private key in PKCS#8 format, as newer OpenSSL commands do. */
    private Path writePkcs8(Key key) throws IOException {
        String text = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(key.getEncoded());
        return Files.writeString(
                directory.resolve("pkcs8"), "-----BEGIN PRIVATE KEY-----\n" + text + "\n-----END PRIVATE KEY-----\n");
    }

    private static Tokens newJwtTokenProvider(String options) {
        return Tokens.of("jwt," + options, Duration.ZERO, Clock.systemUTC());
    }

    private String issueToken(Tokens tokens) {
        return tokens.issue(ANN, accounts.state()).orElseThrow();
    }

    @ParameterizedTest
    @CsvSource({"RS256,RSA", "PS512,RSA", "ES256,P-256", "ES384,P-384", "EdDSA,Ed25519"})
    @Tag("extended")
    void token_signed_with_the_private_key_is_verified_with_the_public_key(String method, String kind)
            throws Exception {
        KeyPair pair = generateKeyPair(kind);
        Path privateKey = kind.equals("RSA") ? writePem("private", pair.getPrivate()) : writePkcs8(pair.getPrivate());
        Path publicKey = writePem("public", pair.getPublic());

        String token =
                issueToken(newJwtTokenProvider("sign-method=" + method + ",priv-key=" + privateKey + ",ttl=10m"));

        assertThat(newJwtTokenProvider("sign-method=" + method + ",pub-key=" + publicKey)
                        .holder(token, accounts))
                .isEqualTo("ann");
        assertThat(newJwtTokenProvider("pub-key=" + publicKey + ", priv-key=" + writePkcs8(pair.getPrivate())
                                + ", sign-method=" + method)
                        .holder(token, accounts))
                .isEqualTo("ann");
        assertThat(newJwtTokenProvider("sign-method=" + method + ",pub-key=" + publicKey)
                        .issue(ANN, accounts.state()))
                .as("a public key cannot issue tokens")
                .isEmpty();
    }

    @Test
    void hmac_token_is_verified_with_the_shared_secret() throws IOException {
        Path secret = Files.writeString(directory.resolve("secret"), "short");

        String token = issueToken(newJwtTokenProvider("sign-method=HS256,priv-key=" + secret));

        assertThat(newJwtTokenProvider("sign-method=HS256,priv-key=" + secret).holder(token, accounts))
                .isEqualTo("ann");
        String claims = new String(
                Base64.getUrlDecoder().decode(token.substring(token.indexOf('.') + 1, token.lastIndexOf('.'))),
                StandardCharsets.UTF_8);
        assertThat(claims).contains("\"username\":\"ann\"", "\"revision\":7", "\"exp\":");
    }

    @Test
    void outdated_forged_unsigned_and_truncated_tokens_are_rejected() throws IOException {
        Path secret = Files.writeString(directory.resolve("secret"), "a secret");
        Path another = Files.writeString(directory.resolve("another"), "another");
        Tokens tokens = newJwtTokenProvider("sign-method=HS256,priv-key=" + secret);
        String token = issueToken(tokens);
        String forged = issueToken(newJwtTokenProvider("sign-method=HS256,priv-key=" + another));
        String unsigned = Base64.getUrlEncoder()
                        .withoutPadding()
                        .encodeToString("{\"alg\":\"none\"}".getBytes(StandardCharsets.UTF_8))
                + token.substring(token.indexOf('.'), token.lastIndexOf('.') + 1);

        accounts.set(newAuthState(8));

        assertDenied(tokens, token, KvError.AUTH_OLD_REVISION);
        assertDenied(tokens, forged, KvError.INVALID_AUTH_TOKEN);
        assertDenied(tokens, unsigned, KvError.INVALID_AUTH_TOKEN);
        assertDenied(tokens, token.substring(0, token.length() / 2), KvError.INVALID_AUTH_TOKEN);
    }

    private void assertDenied(Tokens tokens, String token, KvError reason) {
        assertThatThrownBy(() -> tokens.holder(token, accounts))
                .isInstanceOfSatisfying(
                        AuthException.class,
                        denied -> assertThat(denied.reason()).isEqualTo(reason));
    }

    @Test
    @Tag("extended")
    void invalid_jwt_options_get_descriptive_errors() throws Exception {
        Path rsa = writePem("rsa", generateKeyPair("RSA").getPrivate());
        Path text = Files.writeString(directory.resolve("text"), "no key");

        assertInvalidOptions("sign-method=RS257,priv-key=" + rsa, "RS257", "RS256");
        assertInvalidOptions("priv-key=" + rsa, "sign-method=");
        assertInvalidOptions("sign-method=RS256", "priv-key=FILE");
        assertInvalidOptions("sign-method=RS256,priv-key=" + text, text.toString(), "no key in PEM format");
        assertInvalidOptions("sign-method=RS256,priv-key=/nowhere/key", "/nowhere/key");
        assertInvalidOptions("sign-method=ES256,priv-key=" + rsa, rsa.toString(), "RSA");
        assertInvalidOptions("sign-method=RS256,priv-key=" + rsa + ",ttl=soon", "ttl=soon");
        assertInvalidOptions("sign-method=RS256,key=" + rsa, "unknown option");
    }

    private static void assertInvalidOptions(String options, String... parts) {
        assertThatThrownBy(() -> newJwtTokenProvider(options))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContainingAll(parts);
    }
}
