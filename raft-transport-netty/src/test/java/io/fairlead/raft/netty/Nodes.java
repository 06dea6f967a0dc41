package io.fairlead.raft.netty;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.raft.message.RaftMessage;
import io.fairlead.raft.spi.Transport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;

/**
 * Creates transports on the loopback interface, records their received messages, and closes them at the end of a test.
 */
final class Nodes implements AutoCloseable {
    static final long CLUSTER = 0xC1;
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(60);

    private final List<Node> nodes = new ArrayList<>();

    /** A member's transport and the messages that it has received. */
    static final class Node implements Transport.Receiver {
        final long id;
        final NettyTransport transport;
        final BlockingQueue<RaftMessage> messages = new LinkedBlockingQueue<>();
        final BlockingQueue<Long> unreachable = new LinkedBlockingQueue<>();
        final BlockingQueue<RaftMessage> notSent = new LinkedBlockingQueue<>();
        final AtomicInteger received = new AtomicInteger();

        Node(long id, NettyTransport transport) {
            this.id = id;
            this.transport = transport;
        }

        @Override
        public void onMessage(long groupId, RaftMessage message) {
            received.incrementAndGet();
            messages.add(message);
        }

        @Override
        public void onUnreachable(long memberId) {
            unreachable.add(memberId);
        }

        @Override
        public void onNotSent(long groupId, RaftMessage message) {
            notSent.add(message);
        }

        /** Responds with the group ID, the caller's ID and padding to the largest size. Group 0 never responds. */
        @Override
        public CompletableFuture<byte[]> onCall(long groupId, long callerId, byte[] request) {
            byte[] response = Arrays.copyOf(new byte[] {(byte) groupId, (byte) callerId}, 64 << 10);
            return groupId == 0 ? new CompletableFuture<>() : CompletableFuture.supplyAsync(() -> response);
        }

        void send(RaftMessage message) {
            transport.send(1, message);
        }

        RaftMessage awaitMessage() throws InterruptedException {
            RaftMessage message = messages.poll(TIMEOUT_NANOS, TimeUnit.NANOSECONDS);
            assertThat(message).as("a message for member " + id).isNotNull();
            return message;
        }

        NettyTransportStats stats() {
            return transport.stats();
        }

        String address() {
            return transport.boundAddress();
        }

        void addPeer(Node other) {
            transport.addPeer(other.id, other.address());
        }

        /** Waits until this member has established {@code count} outbound connections in total. */
        void awaitOutboundConnectionCount(long count) {
            awaitCondition("connections of member " + id, () -> stats().connects() >= count);
        }
    }

    Node startNode(long id) {
        return startNode(id, CLUSTER, "127.0.0.1:0", builder -> builder);
    }

    Node startNode(long id, UnaryOperator<NettyTransportConfig.Builder> options) {
        return startNode(id, CLUSTER, "127.0.0.1:0", options);
    }

    Node startNode(long id, long clusterId, String address, UnaryOperator<NettyTransportConfig.Builder> options) {
        Node node = createNode(id, clusterId, address, options);
        node.transport.start(node);
        return node;
    }

    /** Creates a member without starting it. Its timeouts are too long to expire, unless a test overrides them. */
    Node createNode(long id, long clusterId, String address, UnaryOperator<NettyTransportConfig.Builder> options) {
        NettyTransportConfig config = options.apply(NettyTransportConfig.builder(clusterId, id, address)
                        .connectTimeout(Duration.ofHours(1))
                        .handshakeTimeout(Duration.ofHours(1))
                        .deadPeerTimeout(Duration.ofHours(1))
                        .backoff(Duration.ofMillis(5), Duration.ofMillis(50)))
                .build();
        Node node = new Node(id, new NettyTransport(config));
        nodes.add(node);
        return node;
    }

    static void awaitCondition(String description, BooleanSupplier condition) {
        long deadline = System.nanoTime() + TIMEOUT_NANOS;
        while (!condition.getAsBoolean()) {
            assertThat(System.nanoTime() - deadline)
                    .as("waiting for " + description)
                    .isNegative();
            LockSupport.parkNanos(1_000_000);
        }
    }

    @Override
    public void close() {
        nodes.forEach(node -> node.transport.close());
    }
}
