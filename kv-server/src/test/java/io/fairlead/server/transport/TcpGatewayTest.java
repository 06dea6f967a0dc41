package io.fairlead.server.transport;

import static io.fairlead.server.AdapterSupport.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fairlead.server.embedded.process.FreePort;
import io.fairlead.server.settings.GatewayOptions;
import io.fairlead.server.tls.Certificates;
import io.fairlead.server.tls.KeyFiles;
import io.fairlead.server.tls.OptionFile;
import io.fairlead.server.tls.TlsPort;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.http.ClientAuth;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.net.KeyCertOptions;
import io.vertx.core.net.PemTrustOptions;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import javax.net.SocketFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TcpGatewayTest {
    private static TcpGateway startGateway(String... arguments) {
        return TcpGateway.open(GatewayOptions.parse(List.of(arguments)));
    }

    private final Vertx vertx = Vertx.vertx(new VertxOptions().setEventLoopPoolSize(1));
    private final int port = FreePort.next();

    /** Responds with its name, and to {@code /readyz} with a status; to nothing if that is 0. */
    private final class Member {
        final String address;
        volatile int readiness;

        Member(String name, int initialReadiness, HttpServerOptions options) {
            readiness = initialReadiness;
            address = "127.0.0.1:"
                    + vertx.createHttpServer(options)
                            .requestHandler(request -> {
                                int status = readiness;
                                if (status != 0) {
                                    request.response()
                                            .setStatusCode("/readyz".equals(request.path()) ? status : 200)
                                            .end(name);
                                }
                            })
                            .listen(0, "127.0.0.1")
                            .await()
                            .actualPort();
        }

        Member(String name, int initialReadiness) {
            this(name, initialReadiness, new HttpServerOptions());
        }
    }

    @AfterEach
    void stopMembers() {
        vertx.close().await();
    }

    private TcpGateway startFor(String endpoints, String... flags) {
        return startGateway(Stream.concat(
                        Stream.of("--endpoints=" + endpoints, "start", "--listen-addr", "127.0.0.1:" + port),
                        Stream.of(flags))
                .toArray(String[]::new));
    }

    private Socket connect(SocketFactory sockets) throws IOException {
        Socket client = sockets.createSocket(InetAddress.getLoopbackAddress(), port);
        client.setSoTimeout(60_000);
        return client;
    }

    /** Several connections in a row show that the member is not just next in turn. */
    private void awaitOnly(String name, SocketFactory sockets) {
        eventually(() -> {
            for (int i = 0; i < 4; i++) {
                try (Socket client = connect(sockets)) {
                    client.getOutputStream().write("GET / HTTP/1.0\r\n\r\n".getBytes(UTF_8));
                    assertThat(new String(client.getInputStream().readAllBytes(), UTF_8))
                            .endsWith(name);
                }
            }
        });
    }

    @Test
    void connections_go_to_a_ready_member_leave_a_paused_one_and_use_an_unready_one_last() throws IOException {
        SocketFactory plain = SocketFactory.getDefault();
        Member first = new Member("first", 200);
        Member second = new Member("second", 503);
        TcpGateway gateway = startFor(second.address + "," + first.address);
        try (gateway) {
            awaitOnly("first", plain);
            try (Socket kept = connect(plain)) {
                awaitOnly("first", plain);
                first.readiness = 0;
                second.readiness = 200;
                assertThat(kept.getInputStream().read()).isEqualTo(-1);
            }
            awaitOnly("second", plain);
        }
        second.readiness = 503;
        TcpGateway withoutQuorum = startFor("127.0.0.1:" + FreePort.next() + "," + second.address);
        try (withoutQuorum) {
            awaitOnly("second", plain);
        }
    }

    @Test
    @Tag("extended")
    void readiness_is_checked_with_a_client_certificate_or_on_another_port(@TempDir Path directory) throws Exception {
        Certificates ca = new Certificates(directory, "ca");
        SocketFactory tls = ca.clientContext(ca.issueCertificate("host")).getSocketFactory();
        String certificate = ca.certificateFile("host").toString();
        String key = ca.keyFile("host").toString();
        String authority = ca.certificateFile("ca").toString();
        HttpServerOptions mutual = new HttpServerOptions()
                .setSsl(true)
                .setClientAuth(ClientAuth.REQUIRED)
                .setKeyCertOptions(KeyCertOptions.wrap(TlsPort.keyManagerOf(
                        new KeyFiles(new OptionFile("cert", certificate), new OptionFile("key", key)))))
                .setTrustOptions(new PemTrustOptions().addCertPath(authority));
        String endpoints = new Member("first", 503, mutual).address + "," + new Member("second", 200, mutual).address;
        TcpGateway certified =
                startFor(endpoints, "--cert-file", certificate, "--key-file", key, "--trusted-ca-file", authority);
        try (certified) {
            awaitOnly("second", tls);
        }
        TcpGateway otherPort = startFor(
                endpoints, "--readiness-endpoints", new Member("", 200).address + "," + new Member("", 503).address);
        try (otherPort) {
            awaitOnly("first", tls);
        }
    }

    @Test
    void gateway_skips_an_unreachable_endpoint_and_forwards_to_one_that_is_not_http() throws IOException {
        int echo = vertx.createNetServer()
                .connectHandler(socket -> socket.handler(socket::end))
                .listen(0, "127.0.0.1")
                .await()
                .actualPort();
        TcpGateway gateway = startFor("127.0.0.1:" + FreePort.next() + ",https://127.0.0.1:" + echo);
        try (gateway;
                Socket client = connect(SocketFactory.getDefault())) {
            client.getOutputStream().write(1);
            assertThat(client.getInputStream().readAllBytes()).containsExactly(1);
        }
    }

    @Test
    void invalid_gateway_options_are_named_in_the_error() {
        assertThatThrownBy(() -> startGateway("start", "--endpoints=127.0.0.1:23790"))
                .hasMessageContaining("own address");
        assertThatThrownBy(() -> startGateway("start", "--discovery-srv=a")).hasMessageContaining("--discovery-srv");
        assertThatThrownBy(() -> startGateway("start", "--cert-file=a")).hasMessageContaining("--key-file");
        assertThatThrownBy(() -> startGateway("start", "--readiness-endpoints=a:1,b:1"))
                .hasMessageContaining("one address for each");
        assertThatThrownBy(() -> startGateway("stop")).hasMessageContaining("'stop'");
    }
}
