package io.fairlead.raft.netty;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fairlead.raft.Consistency;
import io.fairlead.raft.Membership;
import io.fairlead.raft.RaftException;
import io.fairlead.raft.RaftGroup;
import io.fairlead.raft.RaftNode;
import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.spi.Command;
import io.fairlead.raft.spi.StateMachine;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the typical steps and mistakes of developers who embed the library for the first time. */
@Tag("extended")
class FirstStepsTest {
    @TempDir
    Path directory;

    private final Map<Integer, RaftNode> nodes = new TreeMap<>();
    private final Map<Integer, RaftGroup<Long>> groups = new TreeMap<>();
    private final String[] addresses = new String[5];
    private Membership founders;

    private static final class Counter implements StateMachine<Long> {
        private long value;

        @Override
        public Long apply(Command command) {
            return value += command.payload().getLong();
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
    void find_ports() throws IOException {
        ServerSocket[] sockets = new ServerSocket[addresses.length];
        for (int i = 0; i < sockets.length; i++) {
            sockets[i] = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
            addresses[i] = "127.0.0.1:" + sockets[i].getLocalPort();
        }
        for (ServerSocket socket : sockets) {
            socket.close();
        }
        founders = Membership.at(addresses[0], addresses[1], addresses[2]);
    }

    @AfterEach
    void stop() {
        nodes.values().forEach(RaftNode::close);
    }

    private RaftGroup<Long> start(int member, long clusterId, Membership initial) {
        RaftNode node = node(member, clusterId);
        RaftGroup<Long> group = node.openGroup(initial, new Counter());
        groups.put(member, group);
        node.start();
        return group;
    }

    private RaftNode node(int member, long clusterId) {
        NettyTransport network =
                new NettyTransport(NettyTransportConfig.builder(clusterId, member, addresses[member - 1])
                        .build());
        RaftNode node = RaftNode.builder()
                .clusterId(clusterId)
                .memberId(member)
                .dataDirectory(directory.resolve("n" + member))
                .transport(network)
                .build();
        nodes.put(member, node);
        return node;
    }

    private RaftGroup<Long> group(int member) {
        return Objects.requireNonNull(groups.get(member));
    }

    private static <T> T get(CompletionStage<T> stage) throws Exception {
        return stage.toCompletableFuture().get(30, TimeUnit.SECONDS);
    }

    private static ByteBuffer one() {
        return ByteBuffer.allocate(8).putLong(0, 1);
    }

    private RaftGroup<Long> leader() throws Exception {
        get(group(1).readBarrier(Consistency.LINEARIZABLE));
        return group((int) group(1).status().leader());
    }

    @Test
    void a_fourth_member_is_added_by_its_address_alone() throws Exception {
        for (int member = 1; member <= 3; member++) {
            start(member, 1, founders);
        }
        start(4, 1, Membership.of());

        get(leader().changeMembership(founders.withVoter(4, addresses[3]), -1));

        assertThat(get(group(4).propose(one()))).isEqualTo(1);
        RaftGroup<Long> group = leader();
        Membership present = Membership.of(group.configuration());
        CompletionStage<Configuration> changed = group.changeMembership(present.without(4), -1);
        get(changed);
        assertThat(Membership.of(group(1).configuration())).isEqualTo(founders);
    }

    @Test
    void a_group_grows_moves_and_shrinks() throws Exception {
        RaftGroup<Long> leader = start(1, 1, Membership.at(addresses[0]));
        get(leader.readBarrier(Consistency.LINEARIZABLE));

        open(4);
        String address = addresses[3];
        Membership present = Membership.of(leader.configuration());
        CompletionStage<Configuration> grown = leader.changeMembership(
                present.withVoter(4, address), leader.status().configurationIndex());
        present = Membership.of(get(grown));

        open(5);
        address = addresses[4];
        CompletionStage<Configuration> moved = leader.changeMembership(
                present.withVoter(5, address).without(4), leader.status().configurationIndex());
        present = Membership.of(get(moved));

        CompletionStage<Configuration> shrunk =
                leader.changeMembership(present.without(5), leader.status().configurationIndex());
        assertThat(Membership.of(get(shrunk))).isEqualTo(Membership.at(addresses[0]));
    }

    private void open(int member) {
        RaftNode node = node(member, 1);
        RaftGroup<Long> newcomer = node.openGroup(Membership.of(), new Counter());
        node.start();
        groups.put(member, newcomer);
    }

    @Test
    void a_member_that_was_added_is_restarted_with_the_founders_list() throws Exception {
        for (int member = 1; member <= 3; member++) {
            start(member, 1, founders);
        }
        start(4, 1, Membership.of());
        get(leader().changeMembership(founders.withVoter(4, addresses[3]), -1));
        Objects.requireNonNull(nodes.remove(4)).close();

        start(4, 1, founders);

        assertThat(get(group(4).propose(one()))).isEqualTo(1);
    }

    @Test
    void whoever_waits_in_a_callback_for_another_answer_is_told_so_at_once() throws Exception {
        RaftGroup<Long> alone = start(1, 1, Membership.at(addresses[0]));
        // Attach the stage before the future completes; otherwise it would run on the test thread.
        CompletableFuture<Long> first = new CompletableFuture<>();
        CompletionStage<Long> second = first.thenApply(
                sum -> alone.propose(one()).toCompletableFuture().join());

        alone.propose(alone.newProposal(one()), new RaftGroup.ProposalCallback<Long>() {
            @Override
            public void onApplied(long index, Long sum) {
                first.complete(sum);
            }

            @Override
            public void onFailed(RaftException failure) {
                first.completeExceptionally(failure);
            }
        });

        assertThatThrownBy(() -> get(second)).hasStackTraceContaining("callback");
    }

    @Test
    void explain_names_another_cluster_that_is_at_the_address() throws Exception {
        RaftGroup<Long> first = start(1, 1, founders);
        start(2, 2, founders);
        get(first.propose(one()).handle((sum, failure) -> true));

        assertThat(get(first.explain()))
                .anyMatch(finding -> finding.contains("member 1 belongs to cluster 1, member 2 to 2"));
    }

    /** The cluster works because each member advertises its own address in the handshake. */
    @Test
    void two_addresses_that_are_swapped_in_one_list_do_not_matter() throws Exception {
        RaftGroup<Long> first = start(1, 1, Membership.at(addresses[0], addresses[2], addresses[1]));
        start(2, 1, founders);
        start(3, 1, founders);

        assertThat(get(first.propose(one()))).isEqualTo(1);
    }
}
