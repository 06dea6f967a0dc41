package io.fairlead.chaos.clients;

import static io.fairlead.chaos.clients.Deployment.HANG_GUARD;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.fairlead.chaos.clients.ClientKind.Client;
import io.fairlead.store.StoreException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.assertj.core.api.ThrowingConsumer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What every client must survive. The clients run side by side, because they mostly wait for timeouts. */
@Tag("extended")
class ClientContractTest {
    private static final String LARGE = "x".repeat(200_000);

    @TempDir
    static Path files;

    private static Deployment servers;

    @BeforeAll
    static void start() throws Exception {
        servers = new Deployment(files, 1);
        Files.writeString(files.resolve("token"), servers.createToken("first", "app"));
        publish("small", "hello");
        publish("large", LARGE);
        // One at a time first, so that loading classes does not use up the default timeouts.
        for (ClientKind kind : ClientKind.values()) {
            assertReads(kind, servers.endpoints(), "small", "hello");
        }
    }

    @AfterAll
    static void stop() {
        servers.close();
    }

    private static void publish(String name, String value) throws IOException {
        servers.kvctl("put " + ClientKind.KEYS + name + " " + value);
        servers.kvctl("config put FILE", Files.writeString(files.resolve(name), value));
    }

    private static void assertReads(ClientKind kind, String endpoints, String name, String value) {
        try (Client client = kind.open(files, endpoints, HANG_GUARD)) {
            assertThat(client.read(name).contains(value)).isTrue();
        }
    }

    private static void forAllClients(ThrowingConsumer<ClientKind> check) {
        Map<ClientKind, CompletableFuture<Void>> runs = new TreeMap<>();
        for (ClientKind kind : ClientKind.values()) {
            runs.put(kind, CompletableFuture.runAsync(() -> check.accept(kind), task -> new Thread(task).start()));
        }
        runs.forEach((kind, run) -> assertThat(run).as(kind.name()).succeedsWithin(HANG_GUARD));
    }

    @Test
    void response_that_stalls_is_requested_again() {
        forAllClients(kind -> {
            try (Balancer balancer = new Balancer("127.0.0.1", servers.ports)) {
                balancer.bytesUntilStall.set(LARGE.length() / 2);

                assertReads(
                        kind,
                        "https://127.0.0.1:" + balancer.port() + ",https://localhost:" + balancer.port(),
                        "large",
                        LARGE);

                assertThat(balancer.bytesUntilStall).hasValueGreaterThan(LARGE.length());
            }
        });
    }

    @Test
    void hung_server_behind_one_address_is_avoided() {
        forAllClients(kind -> {
            try (Balancer balancer = new Balancer("127.0.0.1", servers.ports)) {
                balancer.hungConnections.set(1);
                assertReads(kind, "https://127.0.0.1:" + balancer.port(), "small", "hello");
            }
        });
    }

    @Test
    void running_client_uses_the_renewed_ca_certificate_and_token() throws Exception {
        Map<ClientKind, Client> clients = new TreeMap<>();
        try {
            for (ClientKind kind : ClientKind.values()) {
                assertThat(clients.computeIfAbsent(kind, any -> kind.open(files, servers.endpoints(), HANG_GUARD))
                                .read("small"))
                        .contains("hello");
            }

            Files.writeString(files.resolve("token"), "\uFEFF" + servers.createToken("app") + "\r\n");
            servers.kvctl("token revoke first");
            servers.replaceCertificates();
            servers.restart(0);
            publish("later", "renewed");

            // The store reads its token file once a second.
            clients.forEach((kind, client) -> await(kind.name())
                    .atMost(HANG_GUARD)
                    .ignoreExceptionsInstanceOf(StoreException.class)
                    .until(() -> client.read("later").contains("renewed")));
        } finally {
            clients.values().forEach(Client::close);
        }
    }

    @Test
    void ipv6_address_works() throws Exception {
        assumeTrue(NetworkInterface.getByInetAddress(InetAddress.getAllByName("::1")[0]) != null, "IPv6 is disabled");
        try (Balancer balancer = new Balancer("::1", servers.ports)) {
            forAllClients(kind -> assertReads(kind, "https://[::1]:" + balancer.port(), "small", "hello"));
        }
    }

    @Test
    void host_name_with_an_underscore_works_and_is_verified() throws Exception {
        Path hosts = Files.writeString(
                files.resolve("hosts"), "127.0.0.1 localhost other_member " + Deployment.UNDERSCORE_HOST + "\n");
        Path log = files.resolve("log");
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-Djdk.net.hosts.file=" + hosts,
                        "-cp",
                        System.getProperty("java.class.path"),
                        WithHostsFile.class.getName(),
                        files.toString(),
                        servers.ports.get(0).toString())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            assertThat(process.onExit()).succeedsWithin(HANG_GUARD.multipliedBy(2));
            assertThat(process.exitValue()).as(Files.readString(log)).isZero();
        } finally {
            process.destroyForcibly();
        }
    }

    /** Runs in its own JVM, which reads the hosts file. */
    public static final class WithHostsFile {
        private WithHostsFile() {}

        public static void main(String[] arguments) {
            files = Path.of(arguments[0]);
            for (ClientKind kind : ClientKind.values()) {
                assertReads(kind, "https://" + Deployment.UNDERSCORE_HOST + ":" + arguments[1], "small", "hello");
            }
            forAllClients(kind -> {
                try (Client client = kind.open(files, "https://other_member:" + arguments[1], Duration.ofSeconds(5))) {
                    // No read may succeed. On a busy machine, one can time out before a handshake has ended.
                    await().atMost(HANG_GUARD)
                            .until(() -> assertThatThrownBy(() -> client.read("small"))
                                    .actual()
                                    .toString()
                                    .contains("does not name other_member"));
                }
            });
        }
    }
}
