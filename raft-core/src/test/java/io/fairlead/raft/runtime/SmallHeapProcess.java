package io.fairlead.raft.runtime;

import io.fairlead.raft.Membership;
import io.fairlead.raft.RaftConfig;
import io.fairlead.raft.RaftGroup;
import io.fairlead.raft.RaftNode;
import io.fairlead.raft.spi.Command;
import io.fairlead.raft.spi.StateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** Writes to durable groups, restarts their node, and fails unless every command is replayed. */
final class SmallHeapProcess {
    private SmallHeapProcess() {}

    /** Counts commands of any size. */
    static final class CommandCounter implements StateMachine<Long> {
        private long count;

        @Override
        public Long apply(Command command) {
            return ++count;
        }

        @Override
        public Snapshot snapshot() {
            long frozen = count;
            return out -> out.write(ByteBuffer.allocate(8).putLong(frozen).array());
        }

        @Override
        public void restore(InputStream in, long index) throws IOException {
            count = ByteBuffer.wrap(in.readAllBytes()).getLong();
        }
    }

    /** Takes the directory, the number of groups, the commands of each, and the size of a command. */
    public static void main(String[] args) {
        int groups = Integer.parseInt(args[1]);
        int commands = Integer.parseInt(args[2]);
        ByteBuffer command = ByteBuffer.allocate(Integer.parseInt(args[3]));
        try (RaftNode node = startNode(args[0])) {
            for (RaftGroup<Long> group : openGroups(node, groups)) {
                CompletionStage<Long> last = group.propose(command);
                for (int i = 1; i < commands; i++) {
                    last = group.propose(command);
                }
                last.toCompletableFuture().join();
            }
        }
        try (RaftNode node = startNode(args[0])) {
            for (RaftGroup<Long> group : openGroups(node, groups)) {
                long count = group.propose(ByteBuffer.allocate(1))
                        .toCompletableFuture()
                        .join();
                if (count != commands + 1) {
                    throw new AssertionError("group " + group.groupId() + " applied " + count + " commands");
                }
            }
        }
    }

    private static RaftNode startNode(String directory) {
        RaftNode node = RaftNode.builder()
                .clusterId(1)
                .memberId(1)
                .dataDirectory(Path.of(directory))
                .loops(4)
                .config(RaftConfig.builder()
                        .requestTimeout(Duration.ofSeconds(60))
                        .build())
                .transport(new MemoryNetwork().newTransport(1))
                .build();
        node.start();
        return node;
    }

    private static List<RaftGroup<Long>> openGroups(RaftNode node, int count) {
        List<RaftGroup<Long>> groups = new ArrayList<>();
        for (int id = 1; id <= count; id++) {
            groups.add(node.openGroup(id, Membership.at("member-1"), new CommandCounter()));
        }
        return groups;
    }
}
