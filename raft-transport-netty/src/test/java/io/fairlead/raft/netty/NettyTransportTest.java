package io.fairlead.raft.netty;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fairlead.raft.InvalidConfigException;
import io.fairlead.raft.message.AppendEntries;
import io.fairlead.raft.message.Entry;
import io.fairlead.raft.message.EntryId;
import io.fairlead.raft.message.EntryKind;
import io.fairlead.raft.message.Heartbeat;
import io.fairlead.raft.message.RaftMessage;
import io.fairlead.raft.message.SnapshotChunk;
import io.fairlead.raft.netty.Nodes.Node;
import io.fairlead.raft.netty.codec.Samples;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the transport between two members over loopback sockets. */
class NettyTransportTest {
    private final Nodes nodes = new Nodes();

    @AfterEach
    void closeNodes() {
        nodes.close();
    }

    @ParameterizedTest(name = "native io {0}")
    @ValueSource(booleans = {true, false})
    void every_message_type_is_delivered(boolean nativeIo) throws InterruptedException {
        Node node1 = nodes.startNode(1, options -> options.nativeIo(nativeIo));
        Node node2 = nodes.startNode(2, options -> options.nativeIo(nativeIo));
        node1.addPeer(node2);
        node1.awaitOutboundConnectionCount(2);

        TreeSet<String> sent = new TreeSet<>();
        for (RaftMessage message : Samples.fixedMessages()) {
            sent.add(Samples.describe(message));
            node1.send(message);
        }

        TreeSet<String> received = new TreeSet<>();
        for (int i = 0; i < sent.size(); i++) {
            received.add(Samples.describe(node2.awaitMessage()));
        }
        assertThat(received).isEqualTo(sent);
        Nodes.awaitCondition("the counters", () -> node2.stats().framesReceived() == sent.size());
        assertThat(node1.stats().framesSent()).isEqualTo(sent.size());
        assertThat(node2.stats().accepted()).isEqualTo(3);
        assertThat(node2.stats().bytesReceived()).isGreaterThan(node1.stats().bytesSent());
    }

    @Test
    void entries_and_heartbeats_each_arrive_in_order() throws InterruptedException {
        Node node1 = nodes.startNode(1);
        Node node2 = nodes.startNode(2);
        node1.addPeer(node2);
        node1.awaitOutboundConnectionCount(2);
        Random random = new Random(7);
        int count = 3000;
        for (int i = 1; i <= count; i++) {
            node1.send(appendEntriesRequest(1, i, 1 + random.nextInt(i % 100 == 0 ? 200_000 : 500)));
            node1.send(heartbeatMessage(1, 2, i));
        }

        long nextEntry = 1;
        long nextHeartbeat = 1;
        for (int i = 0; i < 2 * count; i++) {
            RaftMessage message = node2.awaitMessage();
            if (message instanceof AppendEntries append) {
                assertThat(append.entries().get(0).index()).isEqualTo(nextEntry++);
            } else {
                assertThat(((Heartbeat) message).term()).isEqualTo(nextHeartbeat++);
            }
        }
    }

    @Test
    void messages_queued_together_share_one_flush() throws InterruptedException {
        Node node1 = nodes.startNode(1);
        Node node2 = nodes.startNode(2);
        node1.addPeer(node2);
        node1.awaitOutboundConnectionCount(2);
        int count = 1000;

        // The event loop cannot drain the queue while it runs this task.
        node1.transport
                .loops(name -> {
                    throw new UnsupportedOperationException(name);
                })
                .start("sender")
                .execute(() -> {
                    for (int term = 1; term <= count; term++) {
                        node1.send(heartbeatMessage(1, 2, term));
                    }
                });

        for (int term = 1; term <= count; term++) {
            assertThat(node2.awaitMessage()).isEqualTo(heartbeatMessage(1, 2, term));
        }
        assertThat(node1.stats().flushes()).isEqualTo(1);
    }

    @Test
    @Tag("extended")
    void large_frames_are_delivered() throws InterruptedException {
        Node node1 = nodes.startNode(1);
        Node node2 = nodes.startNode(2);
        node1.addPeer(node2);
        node1.awaitOutboundConnectionCount(2);
        byte[] large = new byte[20 << 20];
        new Random(1).nextBytes(large);

        node1.send(appendEntriesRequest(1, 1, ByteBuffer.wrap(large)));
        node1.send(new SnapshotChunk(1, 2, 9, 0, ByteBuffer.wrap(large), 0));

        for (int i = 0; i < 2; i++) {
            RaftMessage message = node2.awaitMessage();
            ByteBuffer received = message instanceof AppendEntries append
                    ? append.entries().get(0).payload()
                    : ((SnapshotChunk) message).data();
            assertThat(received.equals(ByteBuffer.wrap(large))).isTrue();
        }
    }

    @Test
    void unsendable_messages_are_dropped_and_counted() {
        Node node1 = nodes.startNode(1, options -> options.maxFrameBytes(64 << 10));
        Node node2 = nodes.startNode(2, options -> options.maxFrameBytes(64 << 10));

        node1.send(heartbeatMessage(1, 2, 1));
        assertThat(node1.stats().dropped(DropCause.UNKNOWN_PEER)).isEqualTo(1);

        node1.addPeer(node2);
        node1.awaitOutboundConnectionCount(2);
        node1.send(appendEntriesRequest(1, 1, 100_000));
        Nodes.awaitCondition("the drop", () -> node1.stats().dropped(DropCause.TOO_LARGE) == 1);

        node1.transport.removePeer(2);
        node1.send(heartbeatMessage(1, 2, 1));
        assertThat(node1.stats().dropped(DropCause.UNKNOWN_PEER)).isEqualTo(2);
    }

    @Test
    void queued_messages_are_sent_before_peer_is_removed() throws InterruptedException {
        Node node1 = nodes.startNode(1);
        Node node2 = nodes.startNode(2);
        node1.addPeer(node2);
        node1.awaitOutboundConnectionCount(2);

        for (int i = 1; i <= 100; i++) {
            node1.send(heartbeatMessage(1, 2, i));
        }
        node1.transport.removePeer(2);

        for (int i = 1; i <= 100; i++) {
            assertThat(((Heartbeat) node2.awaitMessage()).term()).isEqualTo(i);
        }
    }

    @Test
    void unsent_messages_are_reported_to_sender() throws InterruptedException {
        Node node1 = nodes.startNode(1);
        node1.transport.addPeer(2, FreeAddress.next());
        node1.send(heartbeatMessage(1, 2, 3));
        node1.send(heartbeatMessage(1, 9, 4)); // Member 9 has no known address.

        assertThat(List.of(node1.notSent.take(), node1.notSent.take()))
                .containsExactlyInAnyOrder(heartbeatMessage(1, 2, 3), heartbeatMessage(1, 9, 4));
    }

    @Test
    void bind_failure_reports_listen_address() {
        Node node1 = nodes.startNode(1);
        NettyTransport second = new NettyTransport(
                NettyTransportConfig.builder(Nodes.CLUSTER, 2, node1.address()).build());

        assertThatThrownBy(() -> second.start(node1))
                .isInstanceOf(UncheckedIOException.class)
                .hasMessageContaining("cannot listen for peers on " + node1.address());
        second.close();
    }

    @Test
    void invalid_configuration_reports_all_problems() {
        NettyTransportConfig.Builder wrong = NettyTransportConfig.builder(1, 0, "here")
                .ioThreads(0)
                .connectTimeout(Duration.ZERO)
                .backoff(Duration.ofSeconds(2), Duration.ofSeconds(1))
                .maxFrameBytes(1)
                .bulkBufferBytes(0)
                .advertisedAddress("::1:80");

        assertThatThrownBy(wrong::build)
                .isInstanceOf(InvalidConfigException.class)
                .hasMessageContaining("member id")
                .hasMessageContaining("listen address")
                .hasMessageContaining("advertised address")
                .hasMessageContaining("io-threads")
                .hasMessageContaining("connect-timeout")
                .hasMessageContaining("max-backoff")
                .hasMessageContaining("max-frame-bytes")
                .hasMessageContaining("bulk-buffer-bytes");
    }

    @Nested
    class RestartedPeer {
        @Test
        void restarted_peer_is_reported_unreachable_and_then_reconnected() throws InterruptedException {
            Node node1 = nodes.startNode(1);
            Node node2 = nodes.startNode(2);
            String address = node2.address();
            node1.addPeer(node2);
            node1.awaitOutboundConnectionCount(2);

            node2.transport.close();
            assertThat(node1.unreachable.take()).isEqualTo(2L);
            Nodes.awaitCondition("both lanes lost", () -> node1.stats().connectionsLost() == 2);
            Node restarted = nodes.startNode(2, Nodes.CLUSTER, address, options -> options);
            node1.awaitOutboundConnectionCount(4);
            node1.send(heartbeatMessage(1, 2, 3));

            assertThat(restarted.awaitMessage()).isEqualTo(heartbeatMessage(1, 2, 3));
        }

        @Test
        void inbound_connection_from_restarted_peer_skips_reconnect_backoff() throws InterruptedException {
            Node node1 = nodes.startNode(1, options -> options.backoff(Duration.ofHours(1), Duration.ofHours(1)));
            Node node2 = nodes.startNode(2);
            String address = node2.address();
            node1.addPeer(node2);
            node1.awaitOutboundConnectionCount(2);
            node2.transport.close();
            Nodes.awaitCondition("both lanes lost", () -> node1.stats().connectionsLost() == 2);

            Node restarted = nodes.startNode(2, Nodes.CLUSTER, address, options -> options);
            restarted.addPeer(node1);

            node1.awaitOutboundConnectionCount(4);
            node1.send(heartbeatMessage(1, 2, 3));
            assertThat(restarted.awaitMessage()).isEqualTo(heartbeatMessage(1, 2, 3));
        }

        @Test
        void peer_restarted_at_new_address_is_reached() throws InterruptedException {
            Node node1 = nodes.startNode(1);
            Node node2 = nodes.startNode(2);
            node1.addPeer(node2);
            node1.awaitOutboundConnectionCount(2);
            node2.transport.close();

            Node moved = nodes.startNode(2);
            node1.addPeer(moved);

            node1.awaitOutboundConnectionCount(4);
            node1.send(heartbeatMessage(1, 2, 3));
            assertThat(moved.awaitMessage()).isEqualTo(heartbeatMessage(1, 2, 3));
        }
    }

    @Nested
    class WrongPeerAddress {
        @Test
        void wrong_configured_address_falls_back_to_advertised_address() throws Exception {
            Node node2 = nodes.startNode(2);
            node2.transport.addPeer(1, FreeAddress.next());
            String address = FreeAddress.next();
            Node node1 = nodes.startNode(1, Nodes.CLUSTER, address, options -> options.advertisedAddress(address));
            node1.addPeer(node2);

            node2.awaitOutboundConnectionCount(2);
            node2.send(heartbeatMessage(2, 1, 4));

            assertThat(node1.awaitMessage()).isEqualTo(heartbeatMessage(2, 1, 4));
        }

        @Test
        void wrong_configured_address_falls_back_to_previous_address() throws Exception {
            Node node1 = nodes.startNode(1);
            Node node2 = nodes.startNode(2);
            node2.transport.addPeer(1, node1.address());
            node2.awaitOutboundConnectionCount(2);

            // Each address change closes both connections. Wait for them to reopen, so that the count is deterministic.
            node2.transport.addPeer(1, FreeAddress.next());
            node2.awaitOutboundConnectionCount(4);
            node2.transport.addPeer(1, FreeAddress.next());
            node2.awaitOutboundConnectionCount(6);
            node2.send(heartbeatMessage(2, 1, 4));

            assertThat(node1.awaitMessage()).isEqualTo(heartbeatMessage(2, 1, 4));
        }
    }

    @Nested
    class UnconfiguredPeer {
        @ParameterizedTest
        @ValueSource(booleans = {false, true})
        void unconfigured_peer_is_reached_at_its_advertised_or_listen_address(boolean advertises)
                throws InterruptedException {
            Node node2 = nodes.startNode(2);
            String address = FreeAddress.next();
            Node node1 = nodes.startNode(
                    1, Nodes.CLUSTER, address, options -> advertises ? options.advertisedAddress(address) : options);
            node1.addPeer(node2);
            node1.send(heartbeatMessage(1, 2, 3));
            node2.awaitMessage();

            node2.send(heartbeatMessage(2, 1, 4));

            assertThat(node1.awaitMessage()).isEqualTo(heartbeatMessage(2, 1, 4));
        }

        @ParameterizedTest
        @CsvSource({
            "10.0.0.1:2380, 10.0.0.1:2380",
            "'[fd00::1]:2380', '[fd00::1]:2380'",
            "0.0.0.0:2380, ''",
            "'[::]:2380', ''",
            "127.0.0.1:0, ''"
        })
        void wildcard_listen_address_is_not_advertised(String listen, String expected) {
            assertThat(NettyTransportConfig.builder(1, 1, listen).build().advertisedAddress())
                    .isEqualTo(expected);
        }
    }

    @Nested
    class StalledConnection {
        @Test
        void heartbeats_are_delivered_while_entry_buffer_is_full() throws Exception {
            try (RawPeer.StalledPeer stalled = new RawPeer.StalledPeer(2)) {
                Node node1 = nodes.startNode(
                        1, options -> options.bulkBufferBytes(1 << 20).deadPeerTimeout(Duration.ofHours(1)));
                node1.transport.addPeer(2, stalled.address());
                node1.awaitOutboundConnectionCount(2);

                int index = 1;
                while (node1.stats().dropped(DropCause.BUFFER_FULL) == 0) {
                    node1.send(appendEntriesRequest(1, index++, 100_000));
                }
                node1.send(heartbeatMessage(1, 2, 1));

                int expected = RawPeer.encode(heartbeatMessage(1, 2, 1)).length;
                Nodes.awaitCondition("the heartbeat", () -> stalled.urgentBytesReceived() == expected);
                assertThat(node1.unreachable.take()).as("the loss is reported").isEqualTo(2L);
                assertThat(node1.transport.peerStats().values()).singleElement().matches(PeerStats::isConnected);
            }
        }

        @ParameterizedTest(name = "native io {0}")
        @ValueSource(booleans = {true, false})
        void stalled_connection_is_closed_after_timeout(boolean nativeIo) throws Exception {
            try (RawPeer.StalledPeer stalled = new RawPeer.StalledPeer(2)) {
                Node node1 = nodes.startNode(
                        1, options -> options.nativeIo(nativeIo).deadPeerTimeout(Duration.ofMillis(300)));
                node1.transport.addPeer(2, stalled.address());
                node1.awaitOutboundConnectionCount(2);

                for (int index = 1; index < 400; index++) {
                    node1.send(appendEntriesRequest(1, index, 100_000));
                }

                Nodes.awaitCondition(
                        "the end of the connection", () -> node1.stats().connectionsLost() >= 1);
                Nodes.awaitCondition(
                        "queued messages to be dropped", () -> node1.stats().dropped(DropCause.CONNECTION_LOST) > 0);
            }
        }
    }

    @Tag("extended") // Depends on real time; LinkTest checks the same rule in virtual time.
    @ParameterizedTest(name = "{0} messages of {1} bytes")
    @CsvSource({"300, 100000", "1, 30000000"})
    void slow_peer_stays_connected_while_it_makes_progress(int count, int bytes) throws Exception {
        try (RawPeer.StalledPeer slow = new RawPeer.StalledPeer(2, 8_000_000)) {
            Node node1 = nodes.startNode(1, options -> options.deadPeerTimeout(Duration.ofSeconds(1)));
            node1.transport.addPeer(2, slow.address());
            node1.awaitOutboundConnectionCount(2);

            for (int index = 1; index <= count; index++) {
                // Each message is larger than the last, so the backlog never appears to shrink.
                node1.send(appendEntriesRequest(1, index, bytes + index));
            }

            Nodes.awaitCondition(
                    "all data to arrive or the connection to close",
                    () -> slow.bulkBytesReceived() >= (long) count * bytes
                            || node1.stats().connectionsLost() > 0);
            assertThat(node1.stats().connectionsLost()).isZero();
        }
    }

    @Test
    void snapshot_connection_opens_on_demand_and_closes_when_idle() throws InterruptedException {
        Node node1 = nodes.startNode(1, options -> options.idleTimeout(Duration.ofMillis(20)));
        Node node2 = nodes.startNode(2);
        node1.addPeer(node2);
        node1.awaitOutboundConnectionCount(2);
        List<RaftMessage> received = new ArrayList<>();

        for (int round = 1; round <= 2; round++) {
            node1.send(new SnapshotChunk(1, 2, 9, round, ByteBuffer.wrap(new byte[10]), 0));
            received.add(node2.awaitMessage());
            node1.awaitOutboundConnectionCount(2 + round);
            Nodes.awaitCondition(
                    "both sides to close it",
                    () -> node1.transport.stats().connectionsLost() == 0
                            && node2.transport.inboundConnectionCount() == 2);
        }

        assertThat(received).hasSize(2);
        assertThat(node1.unreachable).isEmpty();
    }

    private static AppendEntries appendEntriesRequest(long term, long index, int bytes) {
        return appendEntriesRequest(term, index, ByteBuffer.wrap(new byte[bytes]));
    }

    private static AppendEntries appendEntriesRequest(long term, long index, ByteBuffer payload) {
        Entry entry = Entry.proposal(EntryKind.COMMAND, 1, index, payload).stamp(term, index);
        return new AppendEntries(
                1, 2, term, index == 1 ? EntryId.ZERO : new EntryId(term, index - 1), 0, 0, 0, List.of(entry));
    }

    private static Heartbeat heartbeatMessage(long from, long to, long term) {
        return new Heartbeat(from, to, term, 0, 0, 0);
    }
}
