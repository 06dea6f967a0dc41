package io.fairlead.bench.embedded.fairlead;

import io.fairlead.raft.Membership;
import io.fairlead.raft.RaftConfig;
import io.fairlead.raft.RaftGroup;
import io.fairlead.raft.RaftNode;
import io.fairlead.raft.message.Member;
import io.fairlead.raft.netty.NettyTransport;
import io.fairlead.raft.netty.NettyTransportConfig;
import io.fairlead.server.embedded.process.FreePort;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Three nodes in this JVM, each a member of many groups: logs in memory, Netty over loopback. */
public final class ManyGroups implements AutoCloseable {
    private static final int MEMBERS = 3;
    private static final long CLUSTER = 4711;

    private final List<NettyTransport> transports = new ArrayList<>();
    private final List<RaftNode> nodes = new ArrayList<>();
    private final List<List<RaftGroup<Boolean>>> groups = new ArrayList<>();

    /** Opens all groups and starts the nodes, without waiting for elections. */
    public ManyGroups(int count, boolean quiesce, Path directory) throws IOException {
        RaftConfig config = RaftConfig.builder()
                .electionTimeout(Duration.ofSeconds(1))
                .heartbeatInterval(Duration.ofMillis(100))
                .requestTimeout(Duration.ofMinutes(2))
                .quiesceIdleGroups(quiesce)
                .build();
        List<Member> members = new ArrayList<>();
        for (int id = 1; id <= MEMBERS; id++) {
            members.add(Member.of(id, "127.0.0.1:" + FreePort.next()));
        }
        Membership membership = Membership.of(members.toArray(Member[]::new));
        for (Member member : members) {
            NettyTransport transport =
                    new NettyTransport(NettyTransportConfig.builder(CLUSTER, member.id(), member.address())
                            .build());
            RaftNode node = RaftNode.builder()
                    .clusterId(CLUSTER)
                    .memberId(member.id())
                    .dataDirectory(directory.resolve("m" + member.id()))
                    .stores(new MemoryStores())
                    .transport(transport)
                    .config(config)
                    .build();
            transports.add(transport);
            nodes.add(node);
            List<RaftGroup<Boolean>> opened = new ArrayList<>();
            for (int group = 1; group <= count; group++) {
                opened.add(node.openGroup(group, membership, new Counter()));
            }
            groups.add(opened);
        }
        nodes.forEach(RaftNode::start);
    }

    /** Writes once to every group through the given node, and waits for the results. */
    public void writeToEachGroup(int node) {
        List<CompletionStage<Boolean>> results = new ArrayList<>();
        groups.get(node).forEach(group -> results.add(group.propose(ByteBuffer.allocate(16))));
        CompletableFuture.allOf(results.stream()
                        .map(CompletionStage::toCompletableFuture)
                        .toArray(CompletableFuture<?>[]::new))
                .join();
    }

    /** Makes a node unreachable by closing its transport. */
    public void disconnectNode(int node) {
        transports.get(node).close();
    }

    @Override
    public void close() {
        List<CompletableFuture<Void>> closing = new ArrayList<>();
        nodes.forEach(node -> closing.add(node.beginClose(Duration.ZERO)));
        closing.forEach(CompletableFuture::join);
        nodes.forEach(RaftNode::close);
    }
}
