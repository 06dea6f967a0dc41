package io.fairlead.server.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import ch.qos.logback.classic.Level;
import io.fairlead.server.CapturedLog;
import io.fairlead.server.common.JitCompiler;
import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import io.netty.pkitesting.X509Bundle;
import io.netty.util.concurrent.Future;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests certificate validation and reloading on real TLS sockets. */
class TlsPortTest {
    private static final int TIMEOUT_MILLIS = 60_000;

    @RegisterExtension
    final CapturedLog log = new CapturedLog(TlsPortTest.class.getPackageName(), Level.WARN);

    @TempDir
    Path directory;

    private final EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final ExecutorService handshakes = Executors.newSingleThreadExecutor();
    private Certificates certificates;

    @BeforeEach
    void createCertificates() throws Exception {
        certificates = new Certificates(directory, "authority");
        certificates.issueCertificate("server");
    }

    @AfterEach
    void stopThreads() throws InterruptedException {
        loop.shutdownGracefully(0, TIMEOUT_MILLIS, TimeUnit.MILLISECONDS).syncUninterruptibly();
        handshakes.shutdown();
        assertThat(handshakes.awaitTermination(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS))
                .isTrue();
    }

    private void awaitLogMessage(String... parts) {
        Awaitility.await()
                .atMost(Duration.ofMillis(TIMEOUT_MILLIS))
                .untilAsserted(() -> assertThat(log.messages())
                        .anySatisfy(line -> assertThat(line).contains(parts)));
    }

    private TlsRules buildTlsRules(boolean needsCertificates, List<String> names, List<String> hosts, String revoked) {
        return new TlsRules(
                new KeyFiles(
                        new OptionFile(
                                "cert-file",
                                certificates.certificateFile("server").toString()),
                        new OptionFile(
                                "key-file", certificates.keyFile("server").toString())),
                TlsRules.NONE.outbound(),
                new OptionFile(
                        "trusted-ca-file",
                        needsCertificates
                                ? certificates.certificateFile("authority").toString()
                                : ""),
                new OptionFile("client-crl-file", revoked),
                needsCertificates,
                names,
                hosts,
                false,
                false);
    }

    /** Starts a TLS echo server and returns its port. */
    private int startEchoServer(TlsRules rules) {
        return startEchoServer(rules, Encryption.DEFAULTS);
    }

    private int startEchoServer(TlsRules rules, Encryption encryption) {
        SslContext context =
                TlsPort.open(rules, encryption, directory, List.of()).forClients();
        Executor executor = handshakes;
        Channel port = new ServerBootstrap()
                .group(loop)
                .channel(NioServerSocketChannel.class)
                .childHandler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        channel.pipeline()
                                .addLast(context.newHandler(channel.alloc(), "127.0.0.1", 1, executor))
                                .addLast(new ChannelInboundHandlerAdapter() {
                                    @Override
                                    public void channelRead(ChannelHandlerContext ctx, Object message) {
                                        var unused = ctx.writeAndFlush(message);
                                    }

                                    @Override
                                    public void exceptionCaught(ChannelHandlerContext ctx, Throwable failure) {
                                        var unused = ctx.close();
                                    }
                                });
                    }
                })
                .bind("127.0.0.1", 0)
                .syncUninterruptibly()
                .channel();
        return ((InetSocketAddress) port.localAddress()).getPort();
    }

    private static SSLSocket connect(int port, SSLContext client) throws IOException {
        SSLSocket socket = (SSLSocket) client.getSocketFactory().createSocket("127.0.0.1", port);
        socket.setSoTimeout(TIMEOUT_MILLIS);
        return socket;
    }

    private static void assertEchoes(Socket socket) throws IOException {
        socket.getOutputStream().write(7);
        assertThat(socket.getInputStream().read()).isEqualTo(7);
    }

    private static void assertTlsConnectionWorks(int port, SSLContext client) throws IOException {
        try (SSLSocket socket = connect(port, client)) {
            assertEchoes(socket);
        }
    }

    private static void assertRejected(int port, SSLContext client) {
        assertThatExceptionOfType(IOException.class).isThrownBy(() -> assertTlsConnectionWorks(port, client));
    }

    private static X509Certificate serverCertificate(SSLSocket socket) throws IOException {
        return (X509Certificate) socket.getSession().getPeerCertificates()[0];
    }

    @Test
    @Tag("extended")
    void mutual_tls_requires_a_certificate_from_the_trusted_ca() throws Exception {
        int port = startEchoServer(buildTlsRules(true, List.of(), List.of(), ""));
        Path elsewhere = Files.createDirectory(directory.resolve("elsewhere"));
        // Signed by a different CA with the same name.
        X509Bundle untrusted = new Certificates(elsewhere, "authority").issueCertificate("stranger");

        assertTlsConnectionWorks(port, certificates.clientContext(certificates.issueCertificate("alice")));

        assertRejected(port, certificates.clientContext());
        awaitLogMessage("rejected connection on client endpoint: TLS handshake with a client failed:"
                + " remote=127.0.0.1 cause=the remote side did not"
                + " present the required certificate");
        assertRejected(port, certificates.clientContext(untrusted));
        awaitLogMessage(
                "'CN=stranger'",
                "is not signed by a CA in --trusted-ca-file " + certificates.certificateFile("authority"));
    }

    @Test
    void ca_can_be_rotated_to_a_new_one_with_the_same_name() throws Exception {
        int port = startEchoServer(buildTlsRules(true, List.of(), List.of(), ""));
        SSLContext old = certificates.clientContext(certificates.issueCertificate("old"));
        Path elsewhere = Files.createDirectory(directory.resolve("elsewhere"));
        Certificates next = new Certificates(elsewhere, "authority");
        X509Bundle renewed = next.issueCertificate("new");

        Files.writeString(
                certificates.certificateFile("authority"),
                Files.readString(next.certificateFile("authority")),
                StandardOpenOption.APPEND);

        assertTlsConnectionWorks(port, old);
        assertTlsConnectionWorks(port, certificates.clientContext(renewed));
    }

    @ParameterizedTest
    @ValueSource(strings = {"TLSv1.2", "TLSv1.3"})
    @Tag("extended")
    void revoked_certificate_is_rejected_on_new_connections(String version) throws Exception {
        X509Bundle alice = certificates.issueCertificate("alice");
        // Reusing this context makes the client try TLS session resumption.
        SSLContext client = certificates.clientContext(alice);
        Path revoked = certificates.writeRevocationList();
        int port = startEchoServer(
                buildTlsRules(true, List.of(), List.of(), revoked.toString()),
                new Encryption(TlsRules.NONE, TlsRules.NONE, List.of(version), List.of(), 1));
        try (SSLSocket before = connect(port, client)) {
            assertEchoes(before);
            assertTlsConnectionWorks(port, client);

            certificates.writeRevocationList(alice);

            assertRejected(port, client);
            assertEchoes(before);
            awaitLogMessage("'CN=alice'", "is revoked by --client-crl-file " + revoked);
        }
    }

    @Test
    @Tag("extended")
    void only_allowed_common_names_and_host_names_are_accepted() throws Exception {
        SSLContext alice = certificates.clientContext(
                certificates.issueCertificate("alice", builder -> builder.addSanDnsName("a.example")));
        SSLContext bob = certificates.clientContext(
                certificates.issueCertificate("bob", builder -> builder.addSanDnsName("b.example")));
        int byName = startEchoServer(buildTlsRules(true, List.of("carol", "alice"), List.of(), ""));
        int byHost = startEchoServer(buildTlsRules(true, List.of(), List.of("b.example"), ""));

        assertTlsConnectionWorks(byName, alice);
        assertRejected(byName, bob);
        assertTlsConnectionWorks(byHost, bob);
        assertRejected(byHost, alice);
    }

    @Test
    void renewed_certificate_is_used_immediately_and_open_connections_survive() throws Exception {
        int port = startEchoServer(buildTlsRules(false, List.of(), List.of(), ""));
        SSLContext client = certificates.clientContext();
        try (SSLSocket before = connect(port, client)) {
            assertEchoes(before);

            X509Bundle renewed = certificates.issueCertificate("server");

            try (SSLSocket after = connect(port, certificates.clientContext())) {
                assertThat(serverCertificate(after))
                        .isEqualTo(renewed.getCertificate())
                        .isNotEqualTo(serverCertificate(before));
            }
            assertEchoes(before);
        }
    }

    @Test
    void certificate_close_to_expiry_logs_a_warning() throws Exception {
        Instant now = Instant.now();
        certificates.issueCertificate(
                "server",
                builder -> builder.addSanIpAddress("127.0.0.1")
                        .notBefore(now.minus(91, ChronoUnit.DAYS))
                        .notAfter(now.plus(9, ChronoUnit.DAYS)));

        assertTlsConnectionWorks(
                startEchoServer(buildTlsRules(false, List.of(), List.of(), "")), certificates.clientContext());

        awaitLogMessage(
                "certificate expires soon: --cert-file " + certificates.certificateFile("server") + " expires at ",
                "replace the file");
    }

    /** Kubernetes updates a mounted secret by swapping a directory symlink that the file symlinks point through. */
    @Test
    void certificate_is_reloaded_when_a_symlink_is_swapped() throws Exception {
        Path old = Files.createDirectory(directory.resolve("old"));
        Path next = Files.createDirectory(directory.resolve("next"));
        for (String name : List.of("server.crt", "server.key")) {
            Files.move(directory.resolve(name), old.resolve(name));
            Files.createSymbolicLink(directory.resolve(name), Path.of("..data", name));
        }
        Files.createSymbolicLink(directory.resolve("..data"), old);
        int port = startEchoServer(buildTlsRules(false, List.of(), List.of(), ""));
        assertTlsConnectionWorks(port, certificates.clientContext());
        X509Bundle renewed = certificates.issueCertificate("renewed");
        Files.move(certificates.certificateFile("renewed"), next.resolve("server.crt"));
        Files.move(certificates.keyFile("renewed"), next.resolve("server.key"));

        Files.createSymbolicLink(directory.resolve("..tmp"), next);
        Files.move(directory.resolve("..tmp"), directory.resolve("..data"), StandardCopyOption.ATOMIC_MOVE);

        try (SSLSocket after = connect(port, certificates.clientContext())) {
            assertThat(serverCertificate(after)).isEqualTo(renewed.getCertificate());
        }
    }

    @Test
    void invalid_replacement_certificate_is_ignored_and_logged_once() throws Exception {
        int port = startEchoServer(buildTlsRules(false, List.of(), List.of(), ""));

        Files.writeString(certificates.certificateFile("server"), "nonsense");

        assertTlsConnectionWorks(port, certificates.clientContext());
        assertTlsConnectionWorks(port, certificates.clientContext());
        assertThat(log.messages().stream().filter(line -> line.startsWith("cannot reload changed TLS files")))
                .singleElement()
                .asString()
                .contains("--cert-file " + certificates.certificateFile("server") + " contains no PEM data");
    }

    @Test
    void client_side_host_name_mismatch_is_explained_in_the_log() throws Exception {
        certificates.issueCertificate("server", builder -> builder.addSanDnsName("n1.example"));
        int port = startEchoServer(buildTlsRules(false, List.of(), List.of(), ""));
        SSLContext client = certificates.clientContext();

        assertThatExceptionOfType(IOException.class).isThrownBy(() -> {
            try (SSLSocket socket = connect(port, client)) {
                var parameters = socket.getSSLParameters();
                parameters.setEndpointIdentificationAlgorithm("HTTPS");
                socket.setSSLParameters(parameters);
                socket.startHandshake();
            }
        });

        awaitLogMessage(
                "rejected the certificate",
                "for n1.example, and the client connected to 127.0.0.1, which the certificate does not cover");
    }

    @Test
    void outbound_connection_verifies_the_host_name_and_ca() throws Exception {
        TlsRules rules = buildTlsRules(true, List.of(), List.of(), "");
        certificates.issueCertificate("server", builder -> builder.addSanIpAddress("127.0.0.1"));
        int port = startEchoServer(rules);

        assertThat(connectAsPeer(rules, "127.0.0.1", port).isSuccess()).isTrue();
        assertThat(connectAsPeer(rules, "my_host", port).cause())
                .hasMessageContaining("'CN=server' for 127.0.0.1 is not valid for my_host, the host that this member"
                        + " connected to");
        Files.copy(
                new Certificates(directory, "strangers").certificateFile("strangers"),
                certificates.certificateFile("authority"),
                StandardCopyOption.REPLACE_EXISTING);
        assertThat(connectAsPeer(rules, "127.0.0.1", port).cause())
                .hasMessageContaining("is not signed by a CA in --trusted-ca");
    }

    @Test
    void expired_server_and_client_certificates_are_logged() throws Exception {
        Instant yesterday = Instant.now().minus(1, ChronoUnit.DAYS);
        X509Bundle old = certificates.issueCertificate("alice", builder -> builder.notAfter(yesterday));
        certificates.issueCertificate(
                "server", builder -> builder.addSanIpAddress("127.0.0.1").notAfter(yesterday));

        int port = startEchoServer(buildTlsRules(true, List.of(), List.of(), ""));

        awaitLogMessage(
                "certificate has expired", "--cert-file " + certificates.certificateFile("server") + " expired at ");
        certificates.issueCertificate("server");
        assertRejected(port, certificates.clientContext(old));
        awaitLogMessage("the certificate 'CN=alice' for no host expired at ");
    }

    /** Connects to the loopback port as a peer would, and verifies the server's certificate against {@code host}. */
    private Future<Channel> connectAsPeer(TlsRules rules, String host, int port) {
        SslContext context =
                TlsPort.open(rules, Encryption.DEFAULTS, directory, List.of()).clientContext();
        SslHandler tls = context.newHandler(ByteBufAllocator.DEFAULT, host, port);
        ChannelFuture unused = new Bootstrap()
                .group(loop)
                .channel(NioSocketChannel.class)
                .handler(tls)
                .connect("127.0.0.1", port);
        return tls.handshakeFuture().awaitUninterruptibly();
    }

    @Test
    void plaintext_request_logs_a_warning_but_an_empty_connection_does_not() throws Exception {
        int port = startEchoServer(buildTlsRules(false, List.of(), List.of(), ""));
        try (Socket probe = new Socket(InetAddress.getLoopbackAddress(), port)) {
            assertThat(probe.isConnected()).isTrue();
        }

        try (Socket plain = new Socket(InetAddress.getLoopbackAddress(), port)) {
            plain.getOutputStream()
                    .write("GET /health HTTP/1.1\r\n\r\n".getBytes(java.nio.charset.StandardCharsets.US_ASCII));
            awaitLogMessage("the remote side does not use TLS, which this port requires");
        }

        assertThat(log.messages()).hasSize(1);
    }

    @Test
    void auto_tls_generates_a_certificate_and_reuses_it() throws Exception {
        TlsRules automatic = new TlsRules(
                TlsRules.NONE.inbound(),
                TlsRules.NONE.outbound(),
                TlsRules.NONE.trustedCas(),
                TlsRules.NONE.revoked(),
                false,
                List.of(),
                List.of(),
                false,
                true);
        int port = startEchoServer(automatic);
        int again = startEchoServer(automatic);
        SSLContext trusting = SSLContext.getInstance("TLS");
        trusting.init(null, io.netty.handler.ssl.util.InsecureTrustManagerFactory.INSTANCE.getTrustManagers(), null);

        try (SSLSocket first = connect(port, trusting);
                SSLSocket second = connect(again, trusting)) {
            assertEchoes(first);
            assertThat(SubjectAltNames.of(serverCertificate(first))).contains("localhost", "127.0.0.1");
            assertThat(serverCertificate(second)).isEqualTo(serverCertificate(first));
        }
    }

    @Test
    void chacha20_is_preferred_only_without_the_optimizing_compiler() throws Exception {
        int port = startEchoServer(buildTlsRules(false, List.of(), List.of(), ""));
        try (SSLSocket socket = connect(port, certificates.clientContext())) {
            assertThat(socket.getSession().getCipherSuite()).contains(JitCompiler.isQuickOnly() ? "CHACHA20" : "AES");
        }
    }
}
