package io.fairlead.store;

import static io.fairlead.store.RawKeys.awaitProblem;
import static io.fairlead.store.RawKeys.put;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPairGenerator;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(180)
@Tag("extended")
class StoreTlsTest {
    private static final String PASSWORD = "test-only";

    @TempDir
    Path root;

    private KeyStore generateKeys() throws Exception {
        Path file = root.resolve("keys.p12");
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "keytool").toString()));
        command.addAll(List.of("-genkeypair", "-alias", "member", "-keyalg", "EC", "-dname", "CN=member"));
        command.addAll(List.of("-ext", "san=ip:127.0.0.1", "-storepass", PASSWORD, "-keystore", file.toString()));
        assertThat(new ProcessBuilder(command).start().waitFor()).isZero();
        return KeyStore.getInstance(file.toFile(), PASSWORD.toCharArray());
    }

    private Path pem(String type, byte[] bytes) throws IOException {
        return Files.writeString(
                root.resolve(type),
                "-----BEGIN " + type + "-----\n" + Base64.getMimeEncoder().encodeToString(bytes) + "\n-----END " + type
                        + "-----\n");
    }

    @Test
    void pem_files_and_a_context_work_together_and_keep_others_out() throws Exception {
        KeyStore keys = generateKeys();
        Path certificate = pem("CERTIFICATE", keys.getCertificate("member").getEncoded());
        Path key =
                pem("PRIVATE KEY", keys.getKey("member", PASSWORD.toCharArray()).getEncoded());
        KeyManagerFactory own = KeyManagerFactory.getInstance("PKIX");
        own.init(keys, PASSWORD.toCharArray());
        TrustManagerFactory trusted = TrustManagerFactory.getInstance("PKIX");
        trusted.init(keys);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(own.getKeyManagers(), trusted.getTrustManagers(), null);

        try (StoreCluster cluster = new StoreCluster(root, 2, builder -> builder.allowJoining(true))) {
            cluster.open(0, cluster.builder(0).tls(certificate, key, certificate));
            put(cluster.open(1, cluster.builder(1).tls(context)), "a");

            awaitProblem(cluster.restart(2), "TLS");
            String otherName = cluster.address(0).replace("127.0.0.1", "localhost");
            awaitProblem(cluster.open(3, cluster.builder(3).peers(otherName).tls(context)), "match the address");
            cluster.move(4, cluster.address(4).replace("127.0.0.1", "localhost"));
            awaitProblem(cluster.open(4, cluster.builder(4).tls(context)), "certificate of this member matches");

            Path otherKey = pem(
                    "PRIVATE KEY",
                    KeyPairGenerator.getInstance("EC")
                            .generateKeyPair()
                            .getPrivate()
                            .getEncoded());
            assertThatThrownBy(() -> cluster.builder(0).tls(certificate, otherKey, certificate))
                    .hasMessageContaining("does not belong");
        }
    }
}
