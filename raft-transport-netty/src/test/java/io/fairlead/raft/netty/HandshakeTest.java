package io.fairlead.raft.netty;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.raft.message.Heartbeat;
import io.fairlead.raft.netty.Nodes.Node;
import io.fairlead.raft.netty.codec.FrameAssembler;
import io.fairlead.raft.netty.codec.HandshakeCodec;
import io.fairlead.raft.netty.codec.HandshakeRefusal;
import io.fairlead.raft.netty.codec.Hello;
import io.fairlead.raft.netty.codec.HelloReply;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

/** Tests which peers may connect, and how protocol violations are handled. */
class HandshakeTest {
    private static final Heartbeat HEARTBEAT = new Heartbeat(1, 2, 3, 4, 5, 6);

    private final Nodes nodes = new Nodes();

    @AfterEach
    void closeNodes() {
        nodes.close();
    }

    @Nested
    class HandshakeRejection {
        @Test
        void peer_from_another_cluster_is_rejected() {
            Node node1 = nodes.startNode(1, 0xBAD, "127.0.0.1:0", options -> options);
            Node node2 = nodes.startNode(2);

            node1.addPeer(node2);

            assertRejected(node1, node2);
        }

        @Test
        void handshake_for_another_member_id_is_rejected() {
            Node node1 = nodes.startNode(1);
            Node node2 = nodes.startNode(2);

            node1.transport.addPeer(3, node2.address());

            assertRejected(node1, node2);
        }

        @Test
        void peer_that_fails_peer_check_is_rejected() {
            Node node1 = nodes.startNode(1, options -> options.incarnation(() -> 77));
            Node node2 = nodes.startNode(
                    2,
                    options -> options.peerCheck((member, incarnation) ->
                            incarnation == 77 ? Optional.of("its disk was wiped") : Optional.empty()));

            node1.addPeer(node2);

            assertRejected(node1, node2);
        }

        private void assertRejected(Node node1, Node node2) {
            Nodes.awaitCondition(
                    "repeated rejections counted by the sender",
                    () -> node1.stats().handshakesRefusedByPeers() >= 3);
            Nodes.awaitCondition(
                    "repeated rejections counted by the receiver",
                    () -> node2.stats().handshakesRefusedHere() >= 3);
            assertThat(node1.stats().connects()).isZero();
            assertThat(node2.stats().accepted()).isZero();
        }

        @Test
        void peer_without_common_protocol_version_is_rejected() throws IOException {
            HelloReply reply = sendRejectedHandshake(new Hello(2, 3, 0, Nodes.CLUSTER, 1, 0, 2, 0, "", 0));

            assertThat(reply.refusal()).isEqualTo(HandshakeRefusal.VERSION);
            assertThat(reply.reason()).contains("versions 2 to 3", "1 to 1");
        }

        @Test
        void rejection_response_contains_reason() throws IOException {
            HelloReply reply = sendRejectedHandshake(new Hello(1, 1, 0, 0xBAD, 1, 0, 2, 0, "", 0));

            assertThat(reply.refusal()).isEqualTo(HandshakeRefusal.WRONG_CLUSTER);
            assertThat(reply.reason()).contains("cluster bad", "to c1");
            assertThat(reply.memberId()).isEqualTo(2);
        }

        @Test
        void handshake_with_invalid_sender_id_or_lane_is_rejected() throws IOException {
            assertThat(sendRejectedHandshake(RawPeer.handshakeRequest(0, 2)).refusal())
                    .isEqualTo(HandshakeRefusal.BAD_SENDER);
            assertThat(sendRejectedHandshake(RawPeer.handshakeRequest(2, 2)).refusal())
                    .isEqualTo(HandshakeRefusal.BAD_SENDER);
            assertThat(sendRejectedHandshake(new Hello(1, 1, 0, Nodes.CLUSTER, 1, 0, 2, 3, "", 0))
                            .refusal())
                    .isEqualTo(HandshakeRefusal.BAD_SENDER);
        }

        private HelloReply sendRejectedHandshake(Hello hello) throws IOException {
            Node node2 = nodes.startNode(2);
            try (Socket socket = RawPeer.dial(node2.address())) {
                socket.getOutputStream().write(RawPeer.encode(hello));
                HelloReply reply = decodeResponse(RawPeer.readHandshake(socket));
                RawPeer.awaitClose(socket);
                assertThat(node2.stats().handshakesRefusedHere()).isEqualTo(1);
                return reply;
            }
        }
    }

    @Test
    void newer_peer_negotiates_common_protocol_version() throws IOException {
        Node node2 = nodes.startNode(2);
        try (Socket socket = RawPeer.dial(node2.address())) {
            socket.getOutputStream().write(RawPeer.encode(new Hello(1, 9, -1, Nodes.CLUSTER, 1, 5, 2, 1, "", 0)));

            HelloReply reply = decodeResponse(RawPeer.readHandshake(socket));

            assertThat(reply.refusal()).isEqualTo(HandshakeRefusal.NONE);
            assertThat(reply.version()).isEqualTo(1);
            assertThat(reply.features()).isZero();
            assertThat(reply.maxFrameBytes()).isEqualTo(64 << 20);
        }
    }

    @Test
    void rejected_peer_connects_once_peer_check_passes() throws InterruptedException {
        AtomicBoolean admit = new AtomicBoolean();
        Node node1 = nodes.startNode(1);
        Node node2 = nodes.startNode(
                2,
                options -> options.peerCheck(
                        (member, incarnation) -> admit.get() ? Optional.empty() : Optional.of("not yet")));
        node1.addPeer(node2);
        Nodes.awaitCondition("a refusal", () -> node1.stats().handshakesRefusedByPeers() >= 1);

        admit.set(true);
        node1.awaitOutboundConnectionCount(2);
        node1.send(HEARTBEAT);

        assertThat(node2.awaitMessage()).isEqualTo(HEARTBEAT);
    }

    @Nested
    class ConnectionClosing {
        @Test
        void connection_with_foreign_protocol_is_closed() throws IOException {
            Node node2 = nodes.startNode(2);
            try (Socket socket = RawPeer.dial(node2.address())) {
                socket.getOutputStream().write("GET / HTTP/1.1\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
                RawPeer.awaitClose(socket);
            }
            assertThat(node2.stats().malformedFrames()).isEqualTo(1);
        }

        @Test
        void connection_is_closed_after_random_bytes() throws Exception {
            Node node2 = nodes.startNode(2);
            byte[] noise = new byte[10_000];
            new Random(3).nextBytes(noise);
            noise[0] = 0; // Keep the frame length within the limit.
            noise[1] = 0;
            try (Socket socket = connectAndHandshake(node2)) {
                socket.getOutputStream().write(RawPeer.encode(HEARTBEAT));
                socket.getOutputStream().write(noise);
                socket.shutdownOutput();
                assertThat(node2.awaitMessage()).isEqualTo(HEARTBEAT);
                RawPeer.awaitClose(socket);
            }
        }

        @Test
        void corrupt_frame_closes_connection() throws Exception {
            Node node2 = nodes.startNode(2);
            byte[] frame = RawPeer.encode(HEARTBEAT);
            frame[frame.length - 1] ^= 1;
            try (Socket socket = connectAndHandshake(node2)) {
                socket.getOutputStream().write(RawPeer.encode(HEARTBEAT));
                socket.getOutputStream().write(frame);
                socket.getOutputStream().write(RawPeer.encode(HEARTBEAT));
                RawPeer.awaitClose(socket);
            }
            assertThat(node2.awaitMessage()).isEqualTo(HEARTBEAT);
            assertThat(node2.stats().malformedFrames()).isEqualTo(1);
            assertThat(node2.received).hasValue(1);
        }

        @Test
        void oversized_frame_closes_connection() throws IOException {
            Node node2 = nodes.startNode(2, options -> options.maxFrameBytes(64 << 10));
            try (Socket socket = connectAndHandshake(node2)) {
                socket.getOutputStream().write(new byte[] {0, 1, 0, 1, 0, 0, 0, 0});
                RawPeer.awaitClose(socket);
            }
            assertThat(node2.stats().oversizedFrames()).isEqualTo(1);
            assertThat(node2.stats().malformedFrames()).isZero();
        }

        @Test
        void handshake_timeout_closes_connection() throws IOException {
            Node node2 = nodes.startNode(2, options -> options.handshakeTimeout(Duration.ofMillis(50)));
            try (Socket socket = RawPeer.dial(node2.address())) {
                RawPeer.awaitClose(socket);
            }
            assertThat(node2.stats().accepted()).isZero();
        }

        @Test
        void oldest_connection_is_closed_when_too_many_handshakes_are_pending() throws IOException {
            Node node2 = nodes.startNode(2, options -> options.handshakeTimeout(Duration.ofHours(1)));
            List<Socket> silent = new ArrayList<>();
            try (Socket member = connectAndHandshake(node2)) {
                for (int i = 0; i < 2 * Acceptor.MAX_PENDING_HANDSHAKES; i++) {
                    silent.add(RawPeer.dial(node2.address()));
                }

                RawPeer.awaitClose(silent.get(0));
                member.getOutputStream().write(RawPeer.encode(HEARTBEAT));
                Nodes.awaitCondition("the message", () -> node2.received.get() == 1);
            } finally {
                for (Socket socket : silent) {
                    socket.close();
                }
            }
        }

        @Test
        void new_connection_from_same_peer_closes_old_one() throws IOException {
            Node node2 = nodes.startNode(2);
            try (Socket older = connectAndHandshake(node2);
                    Socket newer = connectAndHandshake(node2)) {
                RawPeer.awaitClose(older);
                newer.getOutputStream().write(RawPeer.encode(HEARTBEAT));
                Nodes.awaitCondition("the message", () -> node2.received.get() == 1);
            }
        }

        private Socket connectAndHandshake(Node node) throws IOException {
            Socket socket = RawPeer.dial(node.address());
            socket.getOutputStream().write(RawPeer.encode(RawPeer.handshakeRequest(1, node.id)));
            assertThat(decodeResponse(RawPeer.readHandshake(socket)).refusal()).isEqualTo(HandshakeRefusal.NONE);
            return socket;
        }
    }

    private static HelloReply decodeResponse(byte[] bytes) {
        List<HelloReply> replies = new ArrayList<>();
        new FrameAssembler(4096)
                .readFrames(Unpooled.wrappedBuffer(bytes), frame -> replies.add(HandshakeCodec.decodeReply(frame)));
        assertThat(replies).hasSize(1);
        return replies.get(0);
    }
}
