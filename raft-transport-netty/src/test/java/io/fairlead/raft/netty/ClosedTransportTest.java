package io.fairlead.raft.netty;

import static io.fairlead.raft.netty.LoopbackCluster.await;
import static io.fairlead.raft.netty.LoopbackCluster.increment;
import static io.fairlead.raft.netty.LoopbackCluster.network;
import static io.fairlead.raft.netty.LoopbackCluster.settings;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fairlead.raft.GroupStoppedException;
import io.fairlead.raft.Membership;
import io.fairlead.raft.RaftGroup;
import io.fairlead.raft.RaftNode;
import io.fairlead.raft.spi.Worker;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests a node whose transport is closed before the node. */
class ClosedTransportTest {
    private final NettyTransport transport =
            new NettyTransport(network(1, "127.0.0.1:0").build());

    @ParameterizedTest(name = "started: {0}")
    @CsvSource({"true", "false"})
    void groups_stop_and_requests_fail(boolean started, @TempDir Path directory) throws Exception {
        RaftNode node = RaftNode.builder()
                .clusterId(Nodes.CLUSTER)
                .memberId(1)
                .dataDirectory(directory)
                .config(settings()
                        .shutdownTransferTimeout(Duration.ofMillis(10))
                        .build())
                .transport(transport)
                .build();
        RaftGroup<Long> group = node.openGroup(Membership.of(), new Counter());
        CompletionStage<Long> waiting = increment(group);
        if (started) {
            node.start();
        }

        transport.close();
        if (started) {
            await(group.stopped());
        }
        await(CompletableFuture.runAsync(node::close));

        assertThatThrownBy(() -> await(waiting)).hasCauseInstanceOf(GroupStoppedException.class);
    }

    @Test
    void timer_survives_the_event_loop(@TempDir Path directory) throws Exception {
        CompletableFuture<Boolean> ranOnWorker = new CompletableFuture<>();
        try (RaftNode other = RaftNode.builder()
                        .clusterId(Nodes.CLUSTER)
                        .memberId(2)
                        .dataDirectory(directory)
                        .transport(new NettyTransport(network(2, "127.0.0.1:0").build()))
                        .build();
                Worker loop = transport.loops(other.workers()).start("raft-loop")) {
            loop.execute(() -> {
                loop.schedule(100_000_000, () -> ranOnWorker.complete(loop.isCurrent()));
                transport.close();
            });

            assertThat(await(ranOnWorker)).isTrue();
        }
    }
}
