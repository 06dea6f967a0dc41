package io.fairlead.chaos.embedding;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.raft.Consistency;
import io.fairlead.raft.Membership;
import io.fairlead.raft.RaftConfig;
import io.fairlead.raft.RaftException;
import io.fairlead.raft.RaftGroup;
import io.fairlead.raft.RaftNode;
import io.fairlead.raft.message.Member;
import io.fairlead.raft.netty.NettyTransport;
import io.fairlead.raft.netty.NettyTransportConfig;
import io.fairlead.raft.spi.Command;
import io.fairlead.raft.spi.StateMachine;
import io.fairlead.raft.storage.NioDisk;
import io.fairlead.server.embedded.process.FreePort;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the README's counter example on three members with real sockets and files. */
class EmbeddedCounterTest {
    private static final int MEMBERS = 3;
    private static final int MAX_ATTEMPTS = 10;

    @TempDir
    Path directory;

    private final List<SyncTrackingDisk> disks = new ArrayList<>();
    private final List<RaftNode> nodes = new ArrayList<>();
    private final List<RaftGroup<Long>> groups = new ArrayList<>();

    /** The counter state machine from the README. */
    static final class Counter implements StateMachine<Long> {
        private long value;

        @Override
        public Long apply(Command command) {
            return value += command.payload().getLong() & 0xFFFF_FFFFL;
        }

        @Override
        public Snapshot snapshot() {
            long frozen = value;
            return out -> new DataOutputStream(out).writeLong(frozen);
        }

        @Override
        public void restore(InputStream in, long lastIncludedIndex) throws IOException {
            value = new DataInputStream(in).readLong();
        }
    }

    @BeforeEach
    void startThreeMembers() throws IOException {
        List<Member> members = new ArrayList<>();
        for (int port : freePorts()) {
            members.add(Member.of(members.size() + 1L, "127.0.0.1:" + port));
        }
        Membership membership = new Membership(members, List.of());
        for (Member member : members) {
            SyncTrackingDisk disk = new SyncTrackingDisk(new NioDisk(directory.resolve("n" + member.id())));
            RaftNode node = RaftNode.builder()
                    .clusterId(7)
                    .memberId(member.id())
                    .disk(disk)
                    .config(RaftConfig.builder()
                            .requestTimeout(Duration.ofSeconds(60))
                            .build())
                    .transport(new NettyTransport(NettyTransportConfig.builder(7, member.id(), member.address())
                            .build()))
                    .build();
            disks.add(disk);
            nodes.add(node);
            groups.add(node.openGroup(membership, new Counter()));
            node.start();
        }
    }

    private static int[] freePorts() {
        return IntStream.generate(FreePort::next).limit(MEMBERS).toArray();
    }

    @AfterEach
    void closeNodes() {
        nodes.forEach(RaftNode::close);
    }

    private static ByteBuffer encodeAddCommand(int number) {
        return ByteBuffer.allocate(Long.BYTES).putLong(0, SyncTrackingDisk.MARK | number);
    }

    private long addToCounter(int member, int number) throws Exception {
        return groups.get(member)
                .propose(encodeAddCommand(number))
                .toCompletableFuture()
                .get(60, TimeUnit.SECONDS);
    }

    @Test
    void no_write_is_acknowledged_before_a_majority_has_synced_it() throws Exception {
        for (int i = 1; i <= 300; i++) {
            addToCounter(i % MEMBERS, i);

            long value = SyncTrackingDisk.MARK | i;
            assertThat(disks.stream().filter(disk -> disk.synced.contains(value)))
                    .as("members that had write %d on disk when it was acknowledged", i)
                    .hasSizeGreaterThanOrEqualTo(MEMBERS / 2 + 1);
        }
    }

    @Test
    void writes_and_reads_continue_after_the_leader_stops() throws Exception {
        long expected = 0;
        for (int i = 1; i <= 20; i++) {
            expected += i;
            assertThat(addToCounter(i % MEMBERS, i)).isEqualTo(expected);
        }
        long leaderId = Awaitility.await().until(() -> groups.get(0).status().leader(), id -> id != 0);
        int leader = (int) leaderId - 1;
        nodes.get(leader).close();

        int survivor = (leader + 1) % MEMBERS;
        assertThat(addToCounter(survivor, 1000)).isEqualTo(expected + 1000);
        assertThat(groups.get((leader + 2) % MEMBERS)
                        .readBarrier(Consistency.LINEARIZABLE)
                        .toCompletableFuture()
                        .get(60, TimeUnit.SECONDS))
                .isPositive();
    }

    @Test
    @Tag("extended")
    void ask_leader_returns_the_response_of_the_leader_on_every_member() throws Exception {
        addToCounter(0, 1);
        for (RaftGroup<Long> group : groups) {
            group.setLeaderQueryHandler(request -> group.readBarrier(Consistency.LINEARIZABLE)
                    .thenApply(index -> ByteBuffer.allocate(Long.BYTES).putLong(0, request.getLong() + 1)));
        }
        ByteBuffer largest = ByteBuffer.allocate(RaftGroup.MAX_QUERY_BYTES);
        for (int i = 0; i < 300; i++) {
            ByteBuffer response = askLeaderWithRetries(groups.get(i % MEMBERS), largest.putLong(0, i));
            assertThat(response.getLong()).isEqualTo(i + 1);
        }
    }

    /** Sends a request to the leader. Retries it, because the request fails if a process pause causes an election. */
    private static ByteBuffer askLeaderWithRetries(RaftGroup<Long> group, ByteBuffer request) throws Exception {
        for (int attempt = 1; ; attempt++) {
            group.readBarrier(Consistency.LINEARIZABLE).toCompletableFuture().get(60, TimeUnit.SECONDS);
            try {
                return group.queryLeader(request).toCompletableFuture().get(60, TimeUnit.SECONDS);
            } catch (ExecutionException e) {
                if (attempt == MAX_ATTEMPTS || !(e.getCause() instanceof RaftException)) {
                    throw e;
                }
            }
        }
    }
}
