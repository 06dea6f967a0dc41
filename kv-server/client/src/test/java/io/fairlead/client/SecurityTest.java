package io.fairlead.client;

import static io.fairlead.client.Cluster.assertFails;
import static io.fairlead.client.Cluster.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import io.fairlead.client.FairleadException.Reason;
import io.fairlead.server.AuthFixture;
import io.fairlead.server.embedded.process.FreePort;
import io.fairlead.server.tls.Certificates;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Credentials, grants, secrets and TLS, and the errors for wrong ones. */
class SecurityTest {
    @TempDir
    Path directory;

    @Test
    void wrong_credentials_are_named_and_not_hidden_by_the_cache() {
        try (Cluster cluster = new Cluster(1)) {
            AuthFixture teams = AuthFixture.enableAuth(cluster.http()).addUser("shop", "write service shop*");
            ClientBuilder builder = cluster.builder().cacheDirectory(directory);
            try (FairleadClient good =
                    builder.token(teams.createToken("t", "shop") + "\n").build()) {
                good.instance("shop", 80).drainTime(Duration.ZERO).register();
                assertThat(good.instances("shop")).hasSize(1);
                assertFails(
                                Reason.PERMISSION_DENIED,
                                () -> good.instance("bank", 80).register())
                        .hasMessageContainingAll("cannot register", "'bank'", "permission denied");
            }
            assertThat(cluster.client(cluster.builder().password("shop", "shop"))
                            .instances("shop"))
                    .isEmpty();

            FairleadClient wrong = cluster.client(builder.token("s3cret"));
            assertFails(Reason.UNAUTHENTICATED, () -> wrong.instances("shop"))
                    .hasMessageContaining("rejected the token")
                    .hasMessageNotContaining("s3cret");
            assertFails(Reason.UNAUTHENTICATED, () -> wrong.instance("shop", 80).register());
            assertFails(Reason.UNAUTHENTICATED, () -> cluster.client().document("a"))
                    .hasMessageContaining("requires a token");
            assertFails(
                            Reason.UNAUTHENTICATED,
                            () -> cluster.client(cluster.builder().password("shop", "x"))
                                    .document("a"))
                    .hasMessageContaining("user name or password");
        }
    }

    @Test
    void grants_and_tokens_can_change_while_a_client_runs() {
        try (Cluster cluster = new Cluster(1)) {
            cluster.register("billing", "1");
            cluster.publish("bank.yml", "pin: 1");
            AuthFixture teams = AuthFixture.enableAuth(cluster.http()).addUser("shop", "read service billing");
            AtomicReference<String> token = new AtomicReference<>(teams.createToken("old", "shop"));
            FairleadClient client = cluster.client(cluster.builder().token(token::get));

            assertFails(Reason.PERMISSION_DENIED, () -> client.document("bank.yml"))
                    .hasMessageContaining("'bank.yml'");
            assertThat(client.instances("billing")).hasSize(1);
            assertThat(client.status().isStale()).isFalse();

            teams.addGrant("shop", "read document bank.yml");
            await().ignoreException(FairleadException.class)
                    .atMost(Duration.ofSeconds(60))
                    .until(() -> client.document("bank.yml").content().equals("pin: 1"));

            teams.sendAsRoot("DELETE", "/auth/v1/tokens/old", "");
            eventually(() -> assertThat(client.status().problem()).contains("rejected the token"));
            assertThat(client.instances("billing")).hasSize(1);

            token.set(teams.createToken("new", "shop"));
            eventually(() -> assertThat(client.status().isStale()).isFalse());
        }
    }

    @Test
    void secret_is_decrypted_also_during_an_outage() throws IOException {
        Path keys = Files.writeString(directory.resolve("keys"), "0123456789abcdef".repeat(4));
        try (Cluster cluster = new Cluster(1, "--encrypt-key-file=" + keys)) {
            String cipherText = cluster.http()
                    .send("POST", "/spring/encrypt", "s3cret", "Content-Type", "text/plain")
                    .body();
            cluster.publish("a.properties", "password={cipher}" + cipherText);
            ClientBuilder builder = cluster.builder().cacheDirectory(directory.resolve("cache"));
            try (FairleadClient first = builder.build()) {
                assertThat(first.document("a.properties").content()).contains(cipherText);
                assertThat(first.decrypt(cipherText)).hasValue("s3cret");
                assertFails(Reason.INVALID, () -> first.decrypt("00".repeat(32)));
            }
            cluster.kv.members().get(0).kill();

            assertThat(cluster.client(builder).decrypt(cipherText)).hasValue("s3cret");
        }
    }

    @Test
    void tls_verifies_the_member() throws Exception {
        Certificates certificates = new Certificates(directory, "authority");
        certificates.issueCertificate("member");
        String address = "127.0.0.1:" + FreePort.next();
        try (Cluster cluster = new Cluster(
                1,
                "--listen-client-urls=https://" + address,
                "--advertise-client-urls=https://" + address,
                "--cert-file=" + certificates.certificateFile("member"),
                "--key-file=" + certificates.keyFile("member"))) {
            FairleadClient client = cluster.client(
                    cluster.builder().endpoints(address).trustedCa(certificates.certificateFile("authority")));
            client.instance("orders", 443).secure(true).drainTime(Duration.ZERO).register();
            assertThat(client.instances("orders").get(0).uri()).hasToString("https://127.0.0.1:443");

            assertFails(Reason.UNAVAILABLE, () -> cluster.client().serviceNames())
                    .hasMessageContaining("TLS failed");
            assertFails(
                            Reason.UNAVAILABLE,
                            () -> cluster.client(cluster.builder().endpoints(address))
                                    .serviceNames())
                    .hasMessageContaining("http:// or https://");
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {200, 401, 404, 502})
    @Tag("extended")
    void another_server_is_recognized_and_skipped(int status) throws IOException {
        HttpServer other = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        other.createContext("/", exchange -> {
            exchange.getResponseHeaders().add("content-type", "text/html");
            exchange.sendResponseHeaders(status, -1);
            exchange.close();
        });
        other.start();
        String url = "http://127.0.0.1:" + other.getAddress().getPort();
        try (Cluster cluster = new Cluster(1)) {
            assertFails(
                            Reason.UNAVAILABLE,
                            () -> cluster.client(cluster.builder().endpoints(url))
                                    .serviceNames())
                    .hasMessageContainingAll(url, "not the client URL of a Fairlead member");

            FairleadClient client = cluster.client(
                    cluster.builder().endpoints(url, cluster.kv.endpoints().get(0) + "/"));
            assertThat(client.instance("orders", 80)
                            .drainTime(Duration.ZERO)
                            .register()
                            .isRegistered())
                    .isTrue();
            assertThat(client.instances("orders")).hasSize(1);
        } finally {
            other.stop(0);
        }
    }
}
