package io.fairlead.server.service.healthcheck;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.fairlead.server.TestMember;
import io.fairlead.server.embedded.process.FreePort;
import io.fairlead.server.service.registry.CheckKind;
import io.fairlead.server.service.registry.CheckSpec;
import io.fairlead.server.service.registry.CheckSpecBuilder;
import io.fairlead.server.service.registry.CheckStatus;
import io.fairlead.server.service.registry.Instance;
import io.fairlead.server.service.registry.InstanceBuilder;
import io.fairlead.server.tls.Certificates;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests HTTP, TCP and gRPC probes against servers that the test starts. Every host name resolves to 127.0.0.1, except
 * {@code blocked.test}.
 */
@Tag("extended")
class NetworkProbeTest {
    private static final Instance INSTANCE =
            new InstanceBuilder().service("web").id("1").host("127.0.0.1").build();
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

    /**
     * Simulates a member on another machine, which makes the filter block loopback addresses that are not explicitly
     * allowed.
     */
    private static final MemberAddresses REMOTE_MEMBER = new MemberAddresses(
            Set.of(), List.of(new MemberAddresses.Listener(false, Set.of(), Set.of(), Set.of(), Set.of())));

    private final List<String> requests = new CopyOnWriteArrayList<>();
    private final NetworkProbe probe = new NetworkProbe(
            ProbeAddressFilter.allowing(List.of("127.0.0.1")),
            any -> CompletableFuture.completedFuture(REMOTE_MEMBER),
            host -> new InetAddress[] {host.equals("blocked.test") ? InetAddress.getByName("127.0.0.2") : LOOPBACK});
    private final HttpServer server = startServer(HttpServer.create(new InetSocketAddress(LOOPBACK, 0), 0));
    private final int port = server.getAddress().getPort();

    NetworkProbeTest() throws IOException {}

    /** Starts a server that responds with the request path as status code and the query as {@code Location} header. */
    private <S extends HttpServer> S startServer(S created) {
        created.createContext("/", exchange -> {
            var headers = exchange.getRequestHeaders();
            requests.add(String.join(
                            " ",
                            exchange.getRequestMethod(),
                            headers.getFirst("Host"),
                            String.join("+", headers.getOrDefault("Authorization", List.of("null"))),
                            new String(exchange.getRequestBody().readAllBytes(), UTF_8))
                    .strip());
            String location = exchange.getRequestURI().getRawQuery();
            exchange.getResponseHeaders()
                    .add("Location", location == null ? exchange.getRequestURI().getPath() : location);
            exchange.sendResponseHeaders(
                    Integer.parseInt(exchange.getRequestURI().getPath().substring(1)), 2);
            exchange.getResponseBody().write("hi".getBytes(UTF_8));
            exchange.close();
        });
        created.start();
        return created;
    }

    @AfterEach
    void stopProbeAndServer() {
        probe.close();
        server.stop(0);
    }

    private ProbeResult runProbe(CheckSpecBuilder spec) {
        return probe.probe(INSTANCE, spec.build()).toCompletableFuture().join();
    }

    private CheckSpecBuilder httpCheckBuilder(String path) {
        return CheckSpec.builder(CheckKind.HTTP).target("http://my_web.test:" + port + path);
    }

    @Test
    void request_has_the_method_headers_and_body_and_goes_to_a_host_with_an_underscore() {
        ProbeResult result = runProbe(httpCheckBuilder("/200")
                .method("POST")
                .headers(Map.of("authorization", List.of("one", "two")))
                .body("ping"));

        assertThat(result)
                .isEqualTo(new ProbeResult(
                        CheckStatus.PASSING, "HTTP POST http://my_web.test:" + port + "/200: 200 OK", " Output: hi"));
        assertThat(requests).containsExactly("POST my_web.test:" + port + " one+two ping");
    }

    @Test
    void status_429_is_a_warning_and_other_errors_are_critical() {
        assertThat(runProbe(httpCheckBuilder("/429")).status()).isEqualTo(CheckStatus.WARNING);
        assertThat(runProbe(httpCheckBuilder("/503")).status()).isEqualTo(CheckStatus.CRITICAL);
    }

    @Test
    void redirects_are_followed_and_credentials_stay_with_their_host() {
        CheckSpecBuilder spec = httpCheckBuilder("/307?302?http://other.test:" + port + "/200")
                .method("PUT")
                .body("x")
                .headers(Map.of("Authorization", List.of("secret")));

        assertThat(runProbe(spec).status()).isEqualTo(CheckStatus.PASSING);
        assertThat(requests)
                .containsExactly(
                        "PUT my_web.test:" + port + " secret x",
                        "PUT my_web.test:" + port + " secret x",
                        "GET other.test:" + port + " null");
        assertThat(runProbe(httpCheckBuilder("/302?/200").disableRedirects(true))
                        .summary())
                .endsWith("302 Found");
        assertThat(runProbe(httpCheckBuilder("/302")).summary()).endsWith("stopped after 10 redirects");
    }

    @Test
    void redirect_to_a_blocked_address_is_not_followed() throws IOException {
        HttpServer blocked = startServer(HttpServer.create(new InetSocketAddress("127.0.0.2", 0), 0));
        try {
            assertThatThrownBy(() -> runProbe(httpCheckBuilder(
                            "/302?http://blocked.test:" + blocked.getAddress().getPort() + "/200")))
                    .hasCauseInstanceOf(NotProbedException.class)
                    .hasMessageContaining("--registry-check-allow");
            assertThat(requests).hasSize(1);
        } finally {
            blocked.stop(0);
        }
    }

    @Test
    void ipv6_host_has_brackets_in_the_host_header() {
        assertThat(runProbe(CheckSpec.builder(CheckKind.HTTP).target("http://[::1]:" + port + "/200"))
                        .status())
                .isEqualTo(CheckStatus.PASSING);
        assertThat(requests).containsExactly("GET [::1]:" + port + " null");
    }

    @Test
    void localhost_target_falls_back_to_the_instance_address_if_the_client_address_is_blocked() {
        assertThat(runProbe(CheckSpec.builder(CheckKind.TCP)
                                .target("localhost:" + port)
                                .localHost("blocked.test"))
                        .summary())
                .isEqualTo("TCP connect localhost:" + port + ": Success");
    }

    @Test
    void silent_target_times_out_and_is_disconnected() throws IOException {
        try (ServerSocket silent = new ServerSocket(0, 5, LOOPBACK)) {
            String address = "127.0.0.1:" + silent.getLocalPort();
            for (CheckSpecBuilder spec : List.of(
                    CheckSpec.builder(CheckKind.HTTP).target("http://" + address),
                    CheckSpec.builder(CheckKind.HTTP).target("https://" + address),
                    CheckSpec.builder(CheckKind.GRPC).target(address))) {
                assertThat(runProbe(spec.timeoutMillis(300)).summary()).endsWith("timed out");
                try (Socket accepted = silent.accept()) {
                    accepted.setSoTimeout(30_000);
                    assertThatCode(() -> accepted.getInputStream().readAllBytes())
                            .doesNotThrowAnyException();
                }
            }
        }
    }

    @Test
    @SuppressWarnings("try")
    void unknown_certificate_is_accepted_only_without_verification(@TempDir Path directory) throws Exception {
        Certificates authority = new Certificates(directory, "ca");
        HttpsServer secure = HttpsServer.create(new InetSocketAddress(LOOPBACK, 0), 0);
        secure.setHttpsConfigurator(new HttpsConfigurator(authority.clientContext(authority.issueCertificate("web"))));
        startServer(secure);
        int grpcPort = FreePort.next();
        try (TestMember unused = new TestMember(
                "--listen-client-urls=https://127.0.0.1:" + grpcPort,
                        "--advertise-client-urls=https://127.0.0.1:" + grpcPort,
                "--cert-file=" + authority.certificateFile("web"), "--key-file=" + authority.keyFile("web"))) {
            String address = "127.0.0.1:" + secure.getAddress().getPort();
            for (CheckSpecBuilder spec : List.of(
                    CheckSpec.builder(CheckKind.HTTP).target("https://" + address + "/200"),
                    CheckSpec.builder(CheckKind.TCP).target(address).tls(true),
                    CheckSpec.builder(CheckKind.GRPC)
                            .target("127.0.0.1:" + grpcPort)
                            .tls(true))) {
                assertThat(runProbe(spec).summary()).contains("certification path");
                ProbeResult result = runProbe(spec.tlsSkipVerify(true).tlsServerName("web.test"));
                assertThat(result.status()).as(result.summary()).isEqualTo(CheckStatus.PASSING);
            }
        } finally {
            secure.stop(0);
        }
    }
}
