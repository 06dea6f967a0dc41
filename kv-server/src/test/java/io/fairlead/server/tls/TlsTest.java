package io.fairlead.server.tls;

import static io.fairlead.server.AdapterSupport.eventually;
import static io.fairlead.server.TestMember.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.etcd.jetcd.api.ClusterGrpc;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.MaintenanceGrpc;
import io.etcd.jetcd.api.Member;
import io.etcd.jetcd.api.MemberAddRequest;
import io.etcd.jetcd.api.MemberListRequest;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.StatusRequest;
import io.etcd.jetcd.api.StatusResponse;
import io.fairlead.server.Server;
import io.fairlead.server.Settings;
import io.fairlead.server.embedded.process.FreePort;
import io.grpc.ChannelCredentials;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.TlsChannelCredentials;
import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.WebSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.HttpsURLConnection;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests members that use TLS for client and peer connections. */
class TlsTest {
    private static final long TIMEOUT_SECONDS = 60;

    @TempDir
    private Path directory;

    private final List<TlsMember> members = new ArrayList<>();
    private Certificates certificates;
    private X509Bundle alice;

    @BeforeEach
    void createCertificates() throws Exception {
        certificates = new Certificates(directory, "authority");
        certificates.issueCertificate("member");
        certificates.issueCertificate("caller");
        alice = certificates.issueCertificate("alice");
    }

    @AfterEach
    void stopMembers() {
        members.forEach(TlsMember::close);
    }

    /** A member in this process, and a client of it that has a certificate. */
    private final class TlsMember implements AutoCloseable {
        private final String name;
        private final int port = FreePort.next();
        private final int peerPort = FreePort.next();
        private @Nullable Server server;
        private @Nullable ManagedChannel channel;

        TlsMember(String name) {
            this.name = name;
            members.add(this);
        }

        String initialClusterEntry() {
            return name + "=https://127.0.0.1:" + peerPort;
        }

        void start(String cluster, String... extraOptions) throws Exception {
            List<String> options = new ArrayList<>(List.of(
                    "--name=" + name,
                    "--data-dir=" + directory.resolve(name),
                    "--listen-client-urls=https://127.0.0.1:" + port,
                    "--listen-peer-urls=https://127.0.0.1:" + peerPort,
                    "--initial-cluster=" + cluster,
                    "--cert-file=" + certificates.certificateFile("member"),
                    "--key-file=" + certificates.keyFile("member"),
                    "--client-cert-auth",
                    "--trusted-ca-file=" + certificates.certificateFile("authority")));
            options.addAll(List.of(extraOptions));
            server = Server.start(Settings.parse(options.toArray(String[]::new)));
            ChannelCredentials credentials = TlsChannelCredentials.newBuilder()
                    .keyManager(
                            certificates.certificateFile("alice").toFile(),
                            certificates.keyFile("alice").toFile())
                    .trustManager(certificates.certificateFile("authority").toFile())
                    .build();
            channel = Grpc.newChannelBuilderForAddress("127.0.0.1", port, credentials)
                    .build();
        }

        void startWithPeerCertificates(String cluster, String... extraOptions) throws Exception {
            List<String> options = new ArrayList<>(List.of(
                    "--peer-cert-file=" + certificates.certificateFile("member"),
                    "--peer-key-file=" + certificates.keyFile("member"),
                    "--peer-client-cert-auth",
                    "--peer-trusted-ca-file=" + certificates.certificateFile("authority")));
            options.addAll(List.of(extraOptions));
            start(cluster, options.toArray(String[]::new));
        }

        private ManagedChannel channel() {
            return Objects.requireNonNull(channel);
        }

        void put(String key) {
            var unused = KVGrpc.newBlockingStub(channel())
                    .withWaitForReady()
                    .withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS)
                    .put(PutRequest.newBuilder().setKey(utf8(key)).build());
        }

        boolean hasKey(String key) {
            return KVGrpc.newBlockingStub(channel())
                            .withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS)
                            .range(RangeRequest.newBuilder().setKey(utf8(key)).build())
                            .getCount()
                    == 1;
        }

        boolean isLeader() {
            StatusResponse status = MaintenanceGrpc.newBlockingStub(channel())
                    .withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS)
                    .status(StatusRequest.getDefaultInstance());
            return status.getLeader() == status.getHeader().getMemberId();
        }

        List<Member> fetchMemberList() {
            return ClusterGrpc.newBlockingStub(channel())
                    .withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS)
                    .memberList(MemberListRequest.getDefaultInstance())
                    .getMembersList();
        }

        @Override
        public void close() {
            if (server != null) {
                channel().shutdownNow();
                server.close();
                server = null;
            }
        }
    }

    private HttpClient newHttpsClient(HttpClient.Version version) throws Exception {
        return HttpClient.newBuilder()
                .version(version)
                .sslContext(certificates.clientContext(alice))
                .build();
    }

    private static HttpRequest newGetRequest(String url) {
        return HttpRequest.newBuilder(URI.create(url)).build();
    }

    @Test
    @Tag("extended")
    void one_port_serves_grpc_and_both_versions_of_http() throws Exception {
        TlsMember member = new TlsMember("n1");
        int plain = FreePort.next();
        String urls = "https://127.0.0.1:" + member.port + ",http://127.0.0.1:" + plain;
        member.startWithPeerCertificates(member.initialClusterEntry(), "--listen-client-urls=" + urls);

        member.put("a");

        for (HttpClient.Version version : HttpClient.Version.values()) {
            HttpResponse<String> health = newHttpsClient(version)
                    .send(
                            newGetRequest("https://127.0.0.1:" + member.port + "/health"),
                            HttpResponse.BodyHandlers.ofString());
            assertThat(health.version()).isEqualTo(version);
            assertThat(health.body()).contains("\"health\":\"true\"");
        }
        assertThat(HttpClient.newHttpClient()
                        .send(
                                newGetRequest("http://127.0.0.1:" + plain + "/health"),
                                HttpResponse.BodyHandlers.ofString())
                        .statusCode())
                .isEqualTo(200);
        assertThatExceptionOfType(IOException.class)
                .as("TLS on a plain port")
                .isThrownBy(() -> newHttpsClient(HttpClient.Version.HTTP_2)
                        .send(
                                newGetRequest("https://127.0.0.1:" + plain + "/health"),
                                HttpResponse.BodyHandlers.ofString()));
        HttpRequest range = HttpRequest.newBuilder(URI.create("https://127.0.0.1:" + member.port + "/v3/kv/range"))
                .POST(HttpRequest.BodyPublishers.ofString("{\"key\":\"YQ==\"}"))
                .build();
        assertThat(newHttpsClient(HttpClient.Version.HTTP_2)
                        .send(range, HttpResponse.BodyHandlers.ofString())
                        .body())
                .contains("\"count\":\"1\"");
        assertThat(watchOverWebSocketAndReadFirst("wss://127.0.0.1:" + member.port + "/v3/watch"))
                .contains("\"created\":true");
        assertThat(newHttpsClient(HttpClient.Version.HTTP_1_1)
                        .send(
                                newGetRequest("https://127.0.0.1:" + member.peerPort + "/members"),
                                HttpResponse.BodyHandlers.ofString())
                        .body())
                .contains("\"peerURLs\":[\"https://127.0.0.1:" + member.peerPort + "\"]");
    }

    @Test
    @Tag("extended")
    void port_that_is_listed_with_both_schemes_serves_both() throws Exception {
        TlsMember member = new TlsMember("n1");
        String address = "127.0.0.1:" + member.port;
        member.startWithPeerCertificates(
                member.initialClusterEntry(),
                "--listen-client-urls=https://" + address + ",http://" + address,
                "--host-whitelist=n1.example");

        member.put("a");

        for (HttpClient.Version version : HttpClient.Version.values()) {
            HttpResponse<Void> secure = newHttpsClient(version)
                    .send(newGetRequest("https://" + address + "/version"), HttpResponse.BodyHandlers.discarding());
            assertThat(secure.version()).isEqualTo(version);
            assertThat(secure.statusCode()).isEqualTo(200);
            assertThat(newHttpsClient(version)
                            .send(
                                    newGetRequest("http://" + address + "/version"),
                                    HttpResponse.BodyHandlers.discarding())
                            .statusCode())
                    .as("the host name is checked without TLS")
                    .isEqualTo(421);
        }
        assertThat(watchOverWebSocketAndReadFirst("wss://" + address + "/v3/watch"))
                .contains("\"created\":true");
        ManagedChannel plain = Grpc.newChannelBuilder(address, InsecureChannelCredentials.create())
                .build();
        try {
            assertThat(KVGrpc.newBlockingStub(plain)
                            .range(RangeRequest.newBuilder().setKey(utf8("a")).build())
                            .getCount())
                    .isOne();
        } finally {
            plain.shutdownNow();
        }
        // HttpClient can wait forever if the server rejects it after the client's part of the handshake has ended.
        HttpsURLConnection withoutCertificate = (HttpsURLConnection)
                URI.create("https://" + address + "/version").toURL().openConnection();
        withoutCertificate.setSSLSocketFactory(certificates.clientContext(null).getSocketFactory());
        assertThatExceptionOfType(IOException.class).isThrownBy(withoutCertificate::getResponseCode);
    }

    @Test
    void host_whitelist_applies_only_to_plaintext_connections() throws Exception {
        TlsMember member = new TlsMember("n1");
        int plain = FreePort.next();
        String urls = "https://127.0.0.1:" + member.port + ",http://127.0.0.1:" + plain;
        member.startWithPeerCertificates(
                member.initialClusterEntry(), "--listen-client-urls=" + urls, "--host-whitelist=n1.example");

        assertThat(newHttpsClient(HttpClient.Version.HTTP_2)
                        .send(
                                newGetRequest("https://127.0.0.1:" + member.port + "/version"),
                                HttpResponse.BodyHandlers.discarding())
                        .statusCode())
                .isEqualTo(200);
        assertThat(HttpClient.newHttpClient()
                        .send(
                                newGetRequest("http://127.0.0.1:" + plain + "/version"),
                                HttpResponse.BodyHandlers.discarding())
                        .statusCode())
                .isEqualTo(421);
    }

    @Test
    @Tag("extended")
    void json_watch_over_http_2_is_cancelled_when_the_client_closes_it() throws Exception {
        TlsMember member = new TlsMember("n1");
        int plain = FreePort.next();
        member.startWithPeerCertificates(
                member.initialClusterEntry(), "--listen-metrics-urls=http://127.0.0.1:" + plain);
        HttpRequest watch = HttpRequest.newBuilder(URI.create("https://127.0.0.1:" + member.port + "/v3/watch"))
                .POST(HttpRequest.BodyPublishers.ofString("{\"create_request\":{\"key\":\"YQ==\"}}"))
                .build();

        try (InputStream events = newHttpsClient(HttpClient.Version.HTTP_2)
                .send(watch, HttpResponse.BodyHandlers.ofInputStream())
                .body()) {
            assertThat(events.read()).isEqualTo('{');
            awaitWatcherCount(plain, 1);
        }

        awaitWatcherCount(plain, 0);
    }

    private static void awaitWatcherCount(int metricsPort, int count) {
        HttpRequest metrics = newGetRequest("http://127.0.0.1:" + metricsPort + "/metrics");
        Awaitility.await(count + " watchers")
                .atMost(Duration.ofSeconds(TIMEOUT_SECONDS))
                .until(() -> HttpClient.newHttpClient()
                        .send(metrics, HttpResponse.BodyHandlers.ofLines())
                        .body()
                        .anyMatch(("fairlead_watchers " + count + ".0")::equals));
    }

    /** Creates a watch over a WebSocket and returns the first response. */
    private String watchOverWebSocketAndReadFirst(String url) throws Exception {
        CompletableFuture<String> first = new CompletableFuture<>();
        WebSocket socket = newHttpsClient(HttpClient.Version.HTTP_1_1)
                .newWebSocketBuilder()
                .buildAsync(URI.create(url), new WebSocket.Listener() {
                    @Override
                    public @Nullable CompletionStage<?> onText(WebSocket from, CharSequence text, boolean last) {
                        first.complete(text.toString());
                        return null;
                    }
                })
                .get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        try {
            var unused = socket.sendText("{\"create_request\":{\"key\":\"YQ==\"}}", true);
            return first.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } finally {
            socket.abort();
        }
    }

    @Test
    @Tag("extended")
    void cluster_with_peer_certificates_survives_a_leader_stop() throws Exception {
        List<TlsMember> three = List.of(new TlsMember("n1"), new TlsMember("n2"), new TlsMember("n3"));
        String cluster = String.join(
                ",", three.stream().map(TlsMember::initialClusterEntry).toList());
        for (TlsMember member : three) {
            member.startWithPeerCertificates(
                    cluster,
                    "--peer-client-cert-file=" + certificates.certificateFile("caller"),
                    "--peer-client-key-file=" + certificates.keyFile("caller"),
                    "--peer-cert-allowed-cn=caller,member");
        }
        eventually(() -> three.get(0).put("before"));
        assertThat(three).allMatch(member -> member.hasKey("before"));
        TlsMember leader = Awaitility.await()
                .until(() -> three.stream().filter(TlsMember::isLeader).findFirst(), Optional::isPresent)
                .orElseThrow();

        leader.close();

        TlsMember next = three.get((three.indexOf(leader) + 1) % 3);
        eventually(() -> next.put("after"));
        assertThat(next.hasKey("before")).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    @Tag("extended")
    void new_member_joins_a_cluster_with_peer_tls(boolean withCertificates) throws Exception {
        TlsMember first = new TlsMember("n1");
        TlsMember second = new TlsMember("n2");
        String both = first.initialClusterEntry() + "," + second.initialClusterEntry();
        if (withCertificates) {
            first.startWithPeerCertificates(first.initialClusterEntry());
        } else {
            first.start(first.initialClusterEntry(), "--peer-auto-tls");
        }
        first.put("a");
        var unused = ClusterGrpc.newBlockingStub(first.channel())
                .withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .memberAdd(MemberAddRequest.newBuilder()
                        .addPeerURLs("https://127.0.0.1:" + second.peerPort)
                        .build());

        if (withCertificates) {
            second.startWithPeerCertificates(both, "--initial-cluster-state=existing");
        } else {
            second.start(both, "--initial-cluster-state=existing", "--peer-auto-tls");
        }

        Awaitility.await("the new member catches up")
                .atMost(Duration.ofSeconds(TIMEOUT_SECONDS))
                .ignoreExceptions()
                .until(() -> second.hasKey("a"));
        assertThat(second.fetchMemberList())
                .allSatisfy(member -> assertThat(member.getPeerURLs(0)).startsWith("https://"));
    }
}
