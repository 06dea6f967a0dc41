package io.fairlead.raft.netty;

import io.fairlead.raft.Membership;
import io.fairlead.raft.RaftConfig;
import io.fairlead.raft.RaftGroup;
import io.fairlead.raft.RaftNode;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** Creates Raft nodes with Netty transports and real files, and closes them. */
final class LoopbackCluster implements AutoCloseable {
    static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final Path directory;
    private final List<RaftNode> nodes = new ArrayList<>();

    LoopbackCluster(Path directory) {
        this.directory = directory;
    }

    static String[] freeAddresses(int count) {
        return Stream.generate(FreeAddress::next).limit(count).toArray(String[]::new);
    }

    static NettyTransportConfig.Builder network(long id, String address) {
        return NettyTransportConfig.builder(Nodes.CLUSTER, id, address)
                .connectTimeout(TIMEOUT)
                .handshakeTimeout(TIMEOUT)
                .backoff(Duration.ofMillis(10), Duration.ofMillis(100));
    }

    static RaftConfig.Builder settings() {
        return RaftConfig.builder()
                .electionTimeout(Duration.ofSeconds(1)) // A busy machine must not cause an election.
                .requestTimeout(TIMEOUT)
                .leaderWaitTimeout(TIMEOUT);
    }

    RaftNode createNode(NettyTransportConfig.Builder network, UnaryOperator<RaftNode.Builder> options) {
        NettyTransportConfig config = network.build();
        RaftNode node = options.apply(RaftNode.builder()
                        .clusterId(config.clusterId())
                        .memberId(config.memberId())
                        .dataDirectory(directory.resolve("member-" + config.memberId()))
                        .config(settings().build())
                        .transport(new NettyTransport(config)))
                .build();
        nodes.add(node);
        return node;
    }

    /** Starts all voters of a list, each with a counter. */
    List<RaftGroup<Long>> start(Membership members, UnaryOperator<RaftNode.Builder> options) {
        return members.voters().stream()
                .map(member -> {
                    RaftNode node = createNode(network(member.id(), member.address()), options);
                    RaftGroup<Long> group = node.openGroup(members, new Counter());
                    node.start();
                    return group;
                })
                .toList();
    }

    static CompletionStage<Long> increment(RaftGroup<Long> group) {
        return group.propose(ByteBuffer.allocate(8).putLong(0, 1));
    }

    static <T> T await(CompletionStage<T> stage) throws Exception {
        return stage.toCompletableFuture().get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }

    /** Closes the running nodes. They can be started again with their data. */
    void stopAll() {
        nodes.forEach(node -> node.beginClose(Duration.ZERO).join());
        nodes.forEach(RaftNode::close);
        nodes.clear();
    }

    @Override
    public void close() {
        stopAll();
    }
}
