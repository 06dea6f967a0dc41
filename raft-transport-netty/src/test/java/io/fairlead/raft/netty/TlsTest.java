package io.fairlead.raft.netty;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fairlead.raft.InvalidConfigException;
import io.fairlead.raft.message.Heartbeat;
import io.fairlead.raft.message.RaftMessage;
import io.fairlead.raft.netty.Nodes.Node;
import io.fairlead.raft.netty.codec.Samples;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.NotSslRecordException;
import java.net.Socket;
import java.nio.file.Path;
import java.util.Random;
import java.util.TreeSet;
import javax.net.ssl.SSLHandshakeException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests mutual TLS between members. */
class TlsTest {
    @Test
    @Tag("extended")
    void only_members_with_trusted_certificates_can_connect(@TempDir Path directory) throws Exception {
        Certificates trustedCa = Certificates.createAuthority(directory, "authority");
        trustedCa.issueCertificate("local", builder -> builder.addSanIpAddress("127.0.0.1"));
        trustedCa.issueCertificate("elsewhere", builder -> builder.addSanDnsName("elsewhere.example"));
        Certificates untrustedCa = Certificates.createAuthority(directory, "stranger");
        untrustedCa.issueCertificate("intruder", builder -> builder.addSanIpAddress("127.0.0.1"));
        Tls local = loadTlsSettings(trustedCa, "local", true);
        try (Nodes nodes = new Nodes()) {
            Node node1 = nodes.startNode(1, options -> options.tls(local));
            Node node2 = nodes.startNode(2, options -> options.tls(local));

            assertEveryMessageArrives(node1, node2);
            assertUntrustedPeersAreRejected(nodes, node2, untrustedCa, trustedCa);
            assertHostNamesAreVerified(nodes, node1, trustedCa);
        }
    }

    private static void assertEveryMessageArrives(Node node1, Node node2) throws InterruptedException {
        node1.addPeer(node2);
        node1.awaitOutboundConnectionCount(2);
        TreeSet<String> sent = new TreeSet<>();
        Random random = new Random(5);
        for (int i = 0; i < 500; i++) {
            RaftMessage message = i < 17 ? Samples.fixedMessages().get(i) : Samples.randomMessage(random);
            sent.add(Samples.describe(message));
            node1.send(message);
        }

        TreeSet<String> received = new TreeSet<>();
        for (int i = 0; i < 500; i++) {
            received.add(Samples.describe(node2.awaitMessage()));
        }
        assertThat(received).isEqualTo(sent);
    }

    private static void assertUntrustedPeersAreRejected(
            Nodes nodes, Node node2, Certificates untrustedCa, Certificates trustedCa) throws Exception {
        Tls intruder = Tls.ofPem(
                untrustedCa.certificateFile("intruder"),
                untrustedCa.keyFile("intruder"),
                trustedCa.caCertificateFile(),
                true);
        Node node3 = nodes.startNode(3, options -> options.tls(intruder));
        Node node4 = nodes.startNode(4);
        long accepted = node2.stats().accepted();
        long malformed = node2.stats().malformedFrames();

        node3.addPeer(node2);
        node4.addPeer(node2);

        Nodes.awaitCondition(
                "the intruder to be turned away",
                () -> node3.stats().connectFailures() + node3.stats().connectionsLost() >= 2);
        Nodes.awaitCondition(
                "the one without TLS to be turned away", () -> node4.stats().connectFailures() >= 2);
        Nodes.awaitCondition("both to be counted", () -> node2.stats().malformedFrames() >= malformed + 2);
        try (Socket socket = RawPeer.dial(node2.address())) {
            socket.getOutputStream().write(RawPeer.encode(RawPeer.handshakeRequest(1, 2)));
            RawPeer.awaitClose(socket);
        }
        assertThat(node2.stats().accepted()).isEqualTo(accepted);
    }

    private static void assertHostNamesAreVerified(Nodes nodes, Node node1, Certificates trustedCa)
            throws InterruptedException {
        Tls elsewhere = loadTlsSettings(trustedCa, "elsewhere", false);
        Node node5 = nodes.startNode(5, options -> options.tls(elsewhere));
        long failures = node1.stats().connectFailures();
        long connects = node1.stats().connects();

        node1.addPeer(node5);
        node5.addPeer(node1);

        Nodes.awaitCondition(
                "a certificate for another host to be refused",
                () -> node1.stats().connectFailures() >= failures + 2);
        assertThat(node1.stats().connects()).isEqualTo(connects);
        node5.awaitOutboundConnectionCount(2);
        node5.send(new Heartbeat(5, 1, 1, 1, 1, 1));
        assertThat(node1.awaitMessage()).isEqualTo(new Heartbeat(5, 1, 1, 1, 1, 1));
    }

    private static Tls loadTlsSettings(Certificates authority, String member, boolean checkHostNames) {
        return Tls.ofPem(
                authority.certificateFile(member),
                authority.keyFile(member),
                authority.caCertificateFile(),
                checkHostNames);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "Received fatal alert: unknown_ca | true  | rejected the certificate of this member (unknown_ca)",
                "Received fatal alert: protocol_version | false | aborted the handshake (protocol_version)",
                "Empty client certificate chain   | false | did not present the required certificate",
                "whatever else                    | false | whatever else",
            })
    void failed_handshake_is_explained(String message, boolean isRefusal, String explanation) {
        Throwable failure = new DecoderException(new SSLHandshakeException(message));

        assertThat(Tls.explain(failure)).contains(explanation);
        assertThat(Tls.isRefusedCertificate(failure)).isEqualTo(isRefusal);
        assertThat(Tls.explain(new NotSslRecordException("474554"))).startsWith("the remote side does not use TLS");
    }

    @Test
    void unreadable_tls_files_are_reported(@TempDir Path directory) {
        Path missing = directory.resolve("missing.pem");

        assertThatThrownBy(() -> Tls.ofPem(missing, missing, missing, true))
                .isInstanceOf(InvalidConfigException.class)
                .hasMessageContaining("certificate chain")
                .hasMessageContaining("private key")
                .hasMessageContaining("trusted CA certificates");
    }
}
