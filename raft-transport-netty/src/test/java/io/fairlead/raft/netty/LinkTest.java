package io.fairlead.raft.netty;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.raft.message.SnapshotChunk;
import io.fairlead.raft.netty.codec.HandshakeRefusal;
import io.fairlead.raft.netty.codec.HelloReply;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.embedded.EmbeddedChannel;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the detection of stalled connections in virtual time. */
class LinkTest {
    private final NettyTransportConfig config =
            NettyTransportConfig.builder(Nodes.CLUSTER, 1, "127.0.0.1:0").build();
    private final Resolver resolver = new Resolver("unused");

    @AfterEach
    void closeResolver() {
        resolver.close();
    }

    @ParameterizedTest(name = "{0} messages of {1} bytes")
    @CsvSource({"30, 100000, 2", "1, 3000000, 1"})
    void slow_connection_is_closed_only_when_it_stops_making_progress(int count, int bytes, int buffersPerTimeout) {
        SlowChannel channel = new SlowChannel();
        channel.freezeTime();
        Link link = createLinkOnChannel(channel);
        for (int i = 0; i < count; i++) {
            // Each message is larger than the last, so the backlog never appears to shrink.
            SnapshotChunk message = new SnapshotChunk(1, 2, 9, 0, ByteBuffer.allocate(bytes + i), 0);
            link.send(new OutboundMessage(link, 1, 0, message, OutboundMessage.estimateEncodedSize(message)));
        }
        channel.runPendingTasks();

        for (int i = 0; i < 20; i++) {
            channel.transmitBuffers(buffersPerTimeout);
            link.writeQueuedMessages();
            advanceByDeadPeerTimeout(channel);
            assertThat(channel.isWritable()).as("writable").isFalse();
            assertThat(channel.isOpen()).as("open after %d timeouts", i + 1).isTrue();
        }

        advanceByDeadPeerTimeout(channel);
        assertThat(channel.isOpen()).as("open after a timeout without progress").isFalse();
    }

    private Link createLinkOnChannel(SlowChannel channel) {
        Nodes.Node receiver = new Nodes.Node(1, new NettyTransport(config));
        TransportContext context = new TransportContext(
                config,
                new LocalIdentity(config),
                IoBackend.NIO,
                resolver,
                new Counters(),
                new LogSuppressor(),
                receiver);
        Peer peer = new Peer(context, 2, List.of(), channel.eventLoop(), new SendQueue(channel.eventLoop()));
        Link link = peer.linkForLane(Lane.ENTRIES);
        link.onHandshakeAccepted(
                channel, new HelloReply(HandshakeRefusal.NONE, "", 1, 0, Nodes.CLUSTER, 2, 0, 64 << 20, 0));
        return link;
    }

    private void advanceByDeadPeerTimeout(SlowChannel channel) {
        channel.advanceTimeBy(config.deadPeerTimeout().toNanos(), TimeUnit.NANOSECONDS);
        channel.runPendingTasks();
    }

    /** A channel that sends buffers only when the test allows it. */
    private static final class SlowChannel extends EmbeddedChannel {
        private int permits;

        void transmitBuffers(int count) {
            permits = count;
            flush();
        }

        @Override
        protected void doWrite(ChannelOutboundBuffer pending) {
            while (permits > 0 && pending.remove()) {
                permits--;
            }
        }
    }
}
