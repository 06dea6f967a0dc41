package io.fairlead.chaos.embedding;

import io.fairlead.raft.Consistency;
import io.fairlead.raft.Membership;
import io.fairlead.raft.RaftConfig;
import io.fairlead.raft.RaftGroup;
import io.fairlead.raft.RaftNode;
import io.fairlead.raft.message.Member;
import io.fairlead.raft.netty.NettyTransport;
import io.fairlead.raft.netty.NettyTransportConfig;
import io.fairlead.server.embedded.process.FreePort;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/** A test cluster with real sockets and files. Each member runs two Raft groups that replicate a counter. */
final class CounterNodes implements AutoCloseable {
    static final int GROUPS = 2;

    /** Commands are large enough that logs are compacted and new members need a snapshot. */
    private static final int COMMAND_BYTES = 2048;

    private final Path directory;
    private final List<Member> members = new ArrayList<>();
    private final Map<Long, RunningNode> running = new TreeMap<>();

    /** A running node and its Raft groups. Group 1 is at list index 0. */
    record RunningNode(RaftNode node, List<RaftGroup<Long>> groups) {}

    /** Chooses ports for members 1 to {@code count}, without starting the members. */
    CounterNodes(Path directory, int count) {
        this.directory = directory;
        for (long id = 1; id <= count; id++) {
            members.add(Member.of(id, "127.0.0.1:" + FreePort.next()));
        }
    }

    Member member(long id) {
        return members.get((int) id - 1);
    }

    Membership membershipOfVoters(long... ids) {
        List<Member> voters = new ArrayList<>();
        for (long id : ids) {
            voters.add(member(id));
        }
        return new Membership(voters, List.of());
    }

    Path directoryOf(long id) {
        return directory.resolve("n" + id);
    }

    void startMember(long clusterId, long id, Membership initial) {
        RaftNode node = RaftNode.builder()
                .clusterId(clusterId)
                .memberId(id)
                .dataDirectory(directoryOf(id))
                .transport(new NettyTransport(
                        NettyTransportConfig.builder(clusterId, id, member(id).address())
                                .advertisedAddress(member(id).address())
                                .build()))
                .config(RaftConfig.builder()
                        .electionTimeout(Duration.ofMillis(300))
                        .heartbeatInterval(Duration.ofMillis(30))
                        .requestTimeout(Duration.ofSeconds(60))
                        .snapshotEveryEntries(40)
                        .retainedEntries(5)
                        .segmentBytes(64 << 10)
                        .build())
                .loops(1)
                .build();
        List<RaftGroup<Long>> groups = new ArrayList<>();
        for (long group = 1; group <= GROUPS; group++) {
            groups.add(node.openGroup(group, initial, new EmbeddedCounterTest.Counter()));
        }
        running.put(id, new RunningNode(node, groups));
        node.start();
    }

    void stopMember(long id) {
        Objects.requireNonNull(running.remove(id)).node().close();
    }

    RaftGroup<Long> raftGroupOf(long id, int group) {
        return Objects.requireNonNull(running.get(id)).groups().get(group);
    }

    /** Adds to a group's counter through the given member, and returns the new value. */
    long addToCounter(long id, int group, int amount) throws Exception {
        ByteBuffer command = ByteBuffer.allocate(COMMAND_BYTES).putLong(0, amount);
        return awaitResult(raftGroupOf(id, group).propose(command));
    }

    /** Waits for a linearizable read barrier, which shows that the member can reach a quorum. */
    void awaitReadBarrier(long id, int group) throws Exception {
        awaitResult(raftGroupOf(id, group).readBarrier(Consistency.LINEARIZABLE));
    }

    /** Waits until the only voter is leader, and then changes the group's membership. */
    void changeMembership(long leader, int group, Membership membership) throws Exception {
        awaitReadBarrier(leader, group);
        awaitResult(raftGroupOf(leader, group).changeMembership(membership, -1));
    }

    private static <T> T awaitResult(CompletionStage<T> stage) throws Exception {
        return stage.toCompletableFuture().get(60, TimeUnit.SECONDS);
    }

    @Override
    public void close() {
        CompletableFuture<?>[] closing = running.values().stream()
                .map(element -> element.node().beginClose(Duration.ZERO))
                .toArray(CompletableFuture<?>[]::new);
        CompletableFuture.allOf(closing).join();
        running.values().forEach(element -> element.node().close());
    }
}
