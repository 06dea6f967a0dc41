package io.fairlead.server.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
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
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/** Tests certificate validation and reloading on real TLS sockets. */
class TlsPortTest {
    private static final int PATIENCE_MILLIS = 60_000;

    @TempDir
    Path directory;

    private final EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final ExecutorService handshakes = Executors.newSingleThreadExecutor();
    private final ListAppender<ILoggingEvent> log = new ListAppender<>();
    private Certificates certificates;

    @BeforeEach
    void sign() throws Exception {
        certificates = new Certificates(directory, "authority");
        certificates.sign("server");
        log.list = new CopyOnWriteArrayList<>();
        log.start();
        logger().addAppender(log);
    }

    @AfterEach
    void stop() {
        logger().detachAppender(log);
        var unused = loop.shutdownGracefully();
        handshakes.shutdown();
    }

    private static Logger logger() {
        return (Logger) LoggerFactory.getLogger(TlsPortTest.class.getPackageName());
    }

    private List<String> said() {
        return log.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
    }

    private void awaitSaid(String... parts) {
        Awaitility.await()
                .atMost(Duration.ofMillis(PATIENCE_MILLIS))
                .untilAsserted(() ->
                        assertThat(said()).anySatisfy(line -> assertThat(line).contains(parts)));
    }

    private TlsRules rules(boolean needsCertificates, List<String> names, List<String> hosts, String revoked) {
        return new TlsRules(
                new KeyFiles(
                        new OptionFile("cert-file", certificates.crt("server").toString()),
                        new OptionFile("key-file", certificates.key("server").toString())),
                TlsRules.NONE.calling(),
                new OptionFile(
                        "trusted-ca-file",
                        needsCertificates ? certificates.crt("authority").toString() : ""),
                new OptionFile("client-crl-file", revoked),
                needsCertificates,
                names,
                hosts,
                false,
                false);
    }

    /** Starts a TLS echo server and returns its port. */
    private int serve(TlsRules rules) {
        return serve(rules, Encryption.DEFAULTS);
    }

    private int serve(TlsRules rules, Encryption encryption) {
        SslContext context =
                TlsPort.open(rules, encryption, directory, List.of()).forClients();
        Executor beside = handshakes;
        Channel port = new ServerBootstrap()
                .group(loop)
                .channel(NioServerSocketChannel.class)
                .childHandler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        channel.pipeline()
                                .addLast(context.newHandler(channel.alloc(), "127.0.0.1", 1, beside))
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
        socket.setSoTimeout(PATIENCE_MILLIS);
        return socket;
    }

    private static void assertAnswers(Socket socket) throws IOException {
        socket.getOutputStream().write(7);
        assertThat(socket.getInputStream().read()).isEqualTo(7);
    }

    private static void assertServed(int port, SSLContext client) throws IOException {
        try (SSLSocket socket = connect(port, client)) {
            assertAnswers(socket);
        }
    }

    private static void assertTurnedAway(int port, SSLContext client) {
        assertThatExceptionOfType(IOException.class).isThrownBy(() -> assertServed(port, client));
    }

    private static X509Certificate shown(SSLSocket socket) throws IOException {
        return (X509Certificate) socket.getSession().getPeerCertificates()[0];
    }

    @Test
    void clients_need_a_certificate_of_the_authority_where_one_is_asked_for() throws Exception {
        int port = serve(rules(true, List.of(), List.of(), ""));
        Path elsewhere = Files.createDirectory(directory.resolve("elsewhere"));
        // Signed by a different CA with the same name.
        X509Bundle stranger = new Certificates(elsewhere, "authority").sign("stranger");

        assertServed(port, certificates.client(certificates.sign("alice")));

        assertTurnedAway(port, certificates.client());
        awaitSaid("rejected connection on client endpoint: TLS handshake with a client failed:"
                + " remote=127.0.0.1 cause=the remote side did not"
                + " present the required certificate");
        assertTurnedAway(port, certificates.client(stranger));
        awaitSaid("'CN=stranger'", "is not signed by a CA in --trusted-ca-file " + certificates.crt("authority"));
    }

    @Test
    void an_authority_can_be_followed_by_a_new_one_of_the_same_name() throws Exception {
        int port = serve(rules(true, List.of(), List.of(), ""));
        SSLContext old = certificates.client(certificates.sign("old"));
        Path elsewhere = Files.createDirectory(directory.resolve("elsewhere"));
        Certificates next = new Certificates(elsewhere, "authority");
        X509Bundle renewed = next.sign("new");

        Files.writeString(
                certificates.crt("authority"), Files.readString(next.crt("authority")), StandardOpenOption.APPEND);

        assertServed(port, old);
        assertServed(port, certificates.client(renewed));
    }

    @ParameterizedTest
    @ValueSource(strings = {"TLSv1.2", "TLSv1.3"})
    void a_revoked_certificate_does_not_count_from_the_next_connection_on(String version) throws Exception {
        X509Bundle alice = certificates.sign("alice");
        // Reusing this context makes the client try TLS session resumption.
        SSLContext client = certificates.client(alice);
        Path revoked = certificates.revoke();
        int port = serve(
                rules(true, List.of(), List.of(), revoked.toString()),
                new Encryption(TlsRules.NONE, TlsRules.NONE, List.of(version), List.of(), 1));
        try (SSLSocket before = connect(port, client)) {
            assertAnswers(before);
            assertServed(port, client);

            certificates.revoke(alice);

            assertTurnedAway(port, client);
            assertAnswers(before);
            awaitSaid("'CN=alice'", "is revoked by --client-crl-file " + revoked);
        }
    }

    @Test
    void only_allowed_names_get_in() throws Exception {
        SSLContext alice = certificates.client(certificates.sign("alice", some -> some.addSanDnsName("a.example")));
        SSLContext bob = certificates.client(certificates.sign("bob", some -> some.addSanDnsName("b.example")));
        int byName = serve(rules(true, List.of("carol", "alice"), List.of(), ""));
        int byHost = serve(rules(true, List.of(), List.of("b.example"), ""));

        assertServed(byName, alice);
        assertTurnedAway(byName, bob);
        assertServed(byHost, bob);
        assertTurnedAway(byHost, alice);
    }

    @Test
    void a_new_certificate_is_shown_at_once_and_old_connections_go_on() throws Exception {
        int port = serve(rules(false, List.of(), List.of(), ""));
        SSLContext client = certificates.client();
        try (SSLSocket before = connect(port, client)) {
            assertAnswers(before);

            X509Bundle renewed = certificates.sign("server");

            try (SSLSocket after = connect(port, certificates.client())) {
                assertThat(shown(after)).isEqualTo(renewed.getCertificate()).isNotEqualTo(shown(before));
            }
            assertAnswers(before);
        }
    }

    @Test
    void a_certificate_that_should_have_been_renewed_is_warned_of() throws Exception {
        Instant now = Instant.now();
        certificates.sign(
                "server",
                some -> some.addSanIpAddress("127.0.0.1")
                        .notBefore(now.minus(91, ChronoUnit.DAYS))
                        .notAfter(now.plus(9, ChronoUnit.DAYS)));

        assertServed(serve(rules(false, List.of(), List.of(), "")), certificates.client());

        awaitSaid(
                "certificate expires soon: --cert-file " + certificates.crt("server") + " expires at ",
                "replace the file");
    }

    /** Kubernetes updates a mounted secret by swapping a directory symlink that the file symlinks point through. */
    @Test
    void files_that_are_replaced_behind_a_link_count() throws Exception {
        Path old = Files.createDirectory(directory.resolve("old"));
        Path next = Files.createDirectory(directory.resolve("next"));
        for (String name : List.of("server.crt", "server.key")) {
            Files.move(directory.resolve(name), old.resolve(name));
            Files.createSymbolicLink(directory.resolve(name), Path.of("..data", name));
        }
        Files.createSymbolicLink(directory.resolve("..data"), old);
        int port = serve(rules(false, List.of(), List.of(), ""));
        assertServed(port, certificates.client());
        X509Bundle renewed = certificates.sign("renewed");
        Files.move(certificates.crt("renewed"), next.resolve("server.crt"));
        Files.move(certificates.key("renewed"), next.resolve("server.key"));

        Files.createSymbolicLink(directory.resolve("..tmp"), next);
        Files.move(directory.resolve("..tmp"), directory.resolve("..data"), StandardCopyOption.ATOMIC_MOVE);

        try (SSLSocket after = connect(port, certificates.client())) {
            assertThat(shown(after)).isEqualTo(renewed.getCertificate());
        }
    }

    @Test
    void a_broken_file_changes_nothing_and_is_mentioned_once() throws Exception {
        int port = serve(rules(false, List.of(), List.of(), ""));

        Files.writeString(certificates.crt("server"), "nonsense");

        assertServed(port, certificates.client());
        assertServed(port, certificates.client());
        assertThat(said().stream().filter(line -> line.startsWith("cannot reload changed TLS files")))
                .singleElement()
                .asString()
                .contains("--cert-file " + certificates.crt("server") + " contains no PEM data");
    }

    @Test
    void who_calls_a_host_that_is_not_in_the_certificate_is_told_apart() throws Exception {
        certificates.sign("server", some -> some.addSanDnsName("n1.example"));
        int port = serve(rules(false, List.of(), List.of(), ""));
        SSLContext client = certificates.client();

        assertThatExceptionOfType(IOException.class).isThrownBy(() -> {
            try (SSLSocket socket = connect(port, client)) {
                var parameters = socket.getSSLParameters();
                parameters.setEndpointIdentificationAlgorithm("HTTPS");
                socket.setSSLParameters(parameters);
                socket.startHandshake();
            }
        });

        awaitSaid(
                "rejected the certificate",
                "for n1.example, and the client connected to 127.0.0.1, which the certificate does not cover");
    }

    @Test
    void who_is_called_must_have_a_certificate_for_that_host() throws Exception {
        TlsRules rules = rules(true, List.of(), List.of(), "");
        certificates.sign("server", some -> some.addSanIpAddress("127.0.0.1"));
        int port = serve(rules);

        assertThat(call(rules, "127.0.0.1", port).isSuccess()).isTrue();
        assertThat(call(rules, "my_host", port).cause())
                .hasMessageContaining("'CN=server' for 127.0.0.1 is not valid for my_host, the host that this member"
                        + " connected to");
        Files.copy(
                new Certificates(directory, "strangers").crt("strangers"),
                certificates.crt("authority"),
                StandardCopyOption.REPLACE_EXISTING);
        assertThat(call(rules, "127.0.0.1", port).cause())
                .hasMessageContaining("is not signed by a CA in --trusted-ca");
    }

    @Test
    void what_has_expired_is_said_of_ones_own_certificate_and_those_of_others() throws Exception {
        Instant yesterday = Instant.now().minus(1, ChronoUnit.DAYS);
        X509Bundle old = certificates.sign("alice", some -> some.notAfter(yesterday));
        certificates.sign("server", some -> some.addSanIpAddress("127.0.0.1").notAfter(yesterday));

        int port = serve(rules(true, List.of(), List.of(), ""));

        awaitSaid("certificate has expired", "--cert-file " + certificates.crt("server") + " expired at ");
        certificates.sign("server");
        assertTurnedAway(port, certificates.client(old));
        awaitSaid("the certificate 'CN=alice' for no host expired at ");
    }

    /** Connects to the loopback port as a peer would, and verifies the server's certificate against {@code host}. */
    private Future<Channel> call(TlsRules rules, String host, int port) {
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
    void who_speaks_plain_text_is_mentioned_and_who_only_knocks_is_not() throws Exception {
        int port = serve(rules(false, List.of(), List.of(), ""));
        try (Socket probe = new Socket(InetAddress.getLoopbackAddress(), port)) {
            assertThat(probe.isConnected()).isTrue();
        }

        try (Socket plain = new Socket(InetAddress.getLoopbackAddress(), port)) {
            plain.getOutputStream()
                    .write("GET /health HTTP/1.1\r\n\r\n".getBytes(java.nio.charset.StandardCharsets.US_ASCII));
            awaitSaid("the remote side does not use TLS, which this port requires");
        }

        assertThat(log.list.stream()
                        .filter(event -> event.getLevel().isGreaterOrEqual(ch.qos.logback.classic.Level.WARN)))
                .hasSize(1);
    }

    @Test
    void a_member_makes_a_certificate_for_itself_and_keeps_it() throws Exception {
        TlsRules automatic = new TlsRules(
                TlsRules.NONE.own(),
                TlsRules.NONE.calling(),
                TlsRules.NONE.authorities(),
                TlsRules.NONE.revoked(),
                false,
                List.of(),
                List.of(),
                false,
                true);
        int port = serve(automatic);
        int again = serve(automatic);
        SSLContext trusting = SSLContext.getInstance("TLS");
        trusting.init(null, io.netty.handler.ssl.util.InsecureTrustManagerFactory.INSTANCE.getTrustManagers(), null);

        try (SSLSocket one = connect(port, trusting);
                SSLSocket other = connect(again, trusting)) {
            assertAnswers(one);
            assertThat(SubjectAltNames.of(shown(one))).contains("localhost", "127.0.0.1");
            assertThat(shown(other)).isEqualTo(shown(one));
        }
    }
}
