package io.fairlead.chaos.embedding;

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
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;

/**
 * A child process with a small heap and two members. The first builds a large state and compacts its log, so that the
 * second needs a snapshot to join. Prints the second member's block count after the restore, and again after a restart.
 */
final class LargeSnapshotProcess {
    private static final Duration TIMEOUT = Duration.ofSeconds(100);
    private static final int COMMANDS = 64;

    /** Commands are large enough that the log has several segments, and compaction deletes the first. */
    private static final int COMMAND_BYTES = 4 << 10;

    private final Path directory;
    private final boolean onDisk;
    private final List<Member> members;

    private LargeSnapshotProcess(Path directory, boolean onDisk) {
        this.directory = directory;
        this.onDisk = onDisk;
        members = List.of(Member.of(1, "127.0.0.1:" + FreePort.next()), Member.of(2, "127.0.0.1:" + FreePort.next()));
    }

    /** A running node with its Raft group and state machine. */
    private record RunningNode(RaftNode node, RaftGroup<Long> group, LargeState state) implements AutoCloseable {
        @Override
        public void close() {
            node.close();
        }
    }

    /** Takes three arguments: the data directory, {@code on-disk} or {@code streaming}, and the number of blocks. */
    public static void main(String[] args) throws Exception {
        new LargeSnapshotProcess(Path.of(args[0]), args[1].equals("on-disk"))
                .transferSnapshotAndRestart(Long.parseLong(args[2]));
    }

    private void transferSnapshotAndRestart(long blocks) throws Exception {
        try (RunningNode first = startNode(1, Membership.of(members.get(0)))) {
            for (int i = 0; i < COMMANDS; i++) {
                awaitResult(
                        first.group.propose(ByteBuffer.allocate(COMMAND_BYTES).putLong(0, blocks / COMMANDS)));
            }
            awaitResult(first.group.takeSnapshot());
            Awaitility.await().atMost(TIMEOUT).until(() -> first.group.status().firstIndex() > 1);
            try (RunningNode second = startNode(2, Membership.of())) {
                awaitResult(first.group.changeMembership(
                        new Membership(List.of(members.get(0)), List.of(members.get(1))), -1));
                Awaitility.await().atMost(TIMEOUT).until(() -> second.state.blocks == blocks);
                System.out.println("restored " + second.state.blocks);
                Awaitility.await()
                        .atMost(TIMEOUT)
                        .until(() -> second.group.status().firstIndex() > 1);
            }
            try (RunningNode again = startNode(2, Membership.of())) {
                Awaitility.await().atMost(TIMEOUT).until(() -> again.state.blocks == blocks);
                System.out.println("restarted " + again.state.blocks);
            }
        }
    }

    private RunningNode startNode(long id, Membership initial) throws IOException {
        Path home = directory.resolve("n" + id);
        String address = members.get((int) id - 1).address();
        RaftNode node = RaftNode.builder()
                .clusterId(1)
                .memberId(id)
                .dataDirectory(home)
                .transport(new NettyTransport(NettyTransportConfig.builder(1, id, address)
                        .advertisedAddress(address)
                        .build()))
                .config(RaftConfig.builder()
                        .electionTimeout(Duration.ofSeconds(1))
                        .requestTimeout(TIMEOUT)
                        .logCacheBytes(1 << 20)
                        .segmentBytes(64 << 10)
                        .retainedEntries(5)
                        .snapshotBytesPerSecond(Long.MAX_VALUE / 2)
                        .build())
                .loops(1)
                .build();
        LargeState state = onDisk ? new LargeState.OnDisk(home.resolve("state")) : new LargeState.Streaming();
        RaftGroup<Long> group = node.openGroup(1, initial, state);
        node.start();
        return new RunningNode(node, group, state);
    }

    private static <T> T awaitResult(CompletionStage<T> stage) throws Exception {
        return stage.toCompletableFuture().get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }
}
