package io.fairlead.chaos.real;

import io.fairlead.raft.Consistency;
import io.fairlead.raft.Membership;
import io.fairlead.raft.RaftConfig;
import io.fairlead.raft.RaftGroup;
import io.fairlead.raft.RaftNode;
import io.fairlead.raft.netty.NettyTransport;
import io.fairlead.raft.netty.NettyTransportConfig;
import io.fairlead.raft.spi.Command;
import io.fairlead.raft.spi.StateMachine;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** An application that counts commands. It uses only released API, so that it also runs with a release's jars. */
@SuppressWarnings("deprecation") // Earlier releases have only the old names.
public final class LibraryMember implements AutoCloseable {
    private final RaftNode node;
    final RaftGroup<Long> group;

    /** Starts a member that bootstraps a group alone, or waits to be added. */
    public LibraryMember(Path directory, long id, String address, boolean bootstraps) {
        this(directory, id, address, bootstraps, RaftConfig.builder());
    }

    LibraryMember(Path directory, long id, String address, boolean bootstraps, RaftConfig.Builder config) {
        Duration timeout = Duration.ofSeconds(60);
        // Two class loaders cannot share Netty's native library.
        NettyTransportConfig network = NettyTransportConfig.builder(1, id, address)
                .nativeIo(false)
                .handshakeTimeout(timeout)
                .build();
        node = RaftNode.builder()
                .clusterId(1)
                .memberId(id)
                .dataDirectory(directory.resolve("member-" + id))
                .transport(new NettyTransport(network))
                .config(config.electionTimeout(Duration.ofSeconds(3))
                        .requestTimeout(timeout)
                        .shutdownPatience(Duration.ZERO)
                        .build())
                .build();
        group = node.openGroup(bootstraps ? Membership.at(address) : Membership.of(), new Counter());
        node.start();
    }

    public long increment() {
        group.readBarrier(Consistency.LINEARIZABLE).toCompletableFuture().join(); // Waits for a new leader.
        return group.propose(ByteBuffer.allocate(1)).toCompletableFuture().join();
    }

    public void addVoter(Long id, String address) {
        group.changeMembership(Membership.of(group.configuration()).withVoter(id, address), -1)
                .toCompletableFuture()
                .join();
    }

    public void transferLeadership(Long id) {
        group.transferLeadership(id).toCompletableFuture().join();
    }

    public List<Long> voters() {
        return List.copyOf(group.configuration().voters());
    }

    @Override
    public void close() {
        node.close();
    }

    private static final class Counter implements StateMachine<Long> {
        private long count;

        @Override
        public Long apply(Command command) {
            return ++count;
        }

        @Override
        public Snapshot snapshot() {
            long frozen = count;
            return out -> new DataOutputStream(out).writeLong(frozen);
        }

        @Override
        public void restore(InputStream in, long lastIncludedIndex) throws IOException {
            count = new DataInputStream(in).readLong();
        }
    }
}
