package io.fairlead.raft.netty;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fairlead.raft.Consistency;
import io.fairlead.raft.Membership;
import io.fairlead.raft.RaftConfig;
import io.fairlead.raft.RaftException;
import io.fairlead.raft.RaftGroup;
import io.fairlead.raft.RaftNode;
import io.fairlead.raft.message.Configuration;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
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
    private Membership initialMembers;
    private RaftConfig settings = RaftConfig.defaults();

    @BeforeEach
    void findFreePorts() {
        Arrays.setAll(addresses, member -> FreeAddress.next());
        initialMembers = Membership.at(addresses[0], addresses[1], addresses[2]);
    }

    @AfterEach
    void closeNodes() {
        nodes.values().forEach(RaftNode::close);
    }

    private RaftGroup<Long> startMember(int member, long clusterId, Membership initial) {
        RaftNode node = createNode(member, clusterId);
        RaftGroup<Long> group = node.openGroup(initial, new Counter());
        groups.put(member, group);
        node.start();
        return group;
    }

    private RaftNode createNode(int member, long clusterId) {
        NettyTransport network =
                new NettyTransport(NettyTransportConfig.builder(clusterId, member, addresses[member - 1])
                        .build());
        RaftNode node = RaftNode.builder()
                .clusterId(clusterId)
                .memberId(member)
                .dataDirectory(directory.resolve("n" + member))
                .transport(network)
                .config(settings)
                .build();
        nodes.put(member, node);
        return node;
    }

    private RaftGroup<Long> raftGroupOnMember(int member) {
        return Objects.requireNonNull(groups.get(member));
    }

    private static <T> T awaitResult(CompletionStage<T> stage) throws Exception {
        return stage.toCompletableFuture().get(30, TimeUnit.SECONDS);
    }

    private static ByteBuffer incrementCommand() {
        return ByteBuffer.allocate(8).putLong(0, 1);
    }

    private RaftGroup<Long> awaitLeader() throws Exception {
        awaitResult(raftGroupOnMember(1).readBarrier(Consistency.LINEARIZABLE));
        return raftGroupOnMember((int) raftGroupOnMember(1).status().leader());
    }

    @Test
    void fourth_member_joins_without_initial_membership() throws Exception {
        for (int member = 1; member <= 3; member++) {
            startMember(member, 1, initialMembers);
        }
        startMember(4, 1, Membership.of());

        awaitResult(awaitLeader().changeMembership(initialMembers.withVoter(4, addresses[3]), -1));

        assertThat(awaitResult(raftGroupOnMember(4).propose(incrementCommand())))
                .isEqualTo(1);
        RaftGroup<Long> group = awaitLeader();
        Membership present = Membership.of(group.configuration());
        CompletionStage<Configuration> changed = group.changeMembership(present.without(4), -1);
        awaitResult(changed);
        assertThat(Membership.of(raftGroupOnMember(1).configuration())).isEqualTo(initialMembers);
    }

    @Test
    void members_can_be_added_replaced_and_removed() throws Exception {
        RaftGroup<Long> leader = startMember(1, 1, Membership.at(addresses[0]));
        awaitResult(leader.readBarrier(Consistency.LINEARIZABLE));

        startJoiningMember(4);
        String address = addresses[3];
        long version = leader.status().configurationIndex(); // Read it first, so that no change goes unnoticed.
        Membership present = Membership.of(leader.configuration());
        CompletionStage<Configuration> grown = leader.changeMembership(present.withVoter(4, address), version);
        present = Membership.of(awaitResult(grown));

        startJoiningMember(5);
        address = addresses[4];
        CompletionStage<Configuration> moved = leader.changeMembership(
                present.withVoter(5, address).without(4), leader.status().configurationIndex());
        present = Membership.of(awaitResult(moved));

        CompletionStage<Configuration> shrunk =
                leader.changeMembership(present.without(5), leader.status().configurationIndex());
        assertThat(Membership.of(awaitResult(shrunk))).isEqualTo(Membership.at(addresses[0]));
    }

    @Test
    void members_join_and_leave_by_themselves() throws Exception {
        RaftConfig config = RaftConfig.builder().allowsJoining(true).build();
        settings = config;
        RaftGroup<Long> founder = startMember(1, 1, Membership.at(addresses[0]));
        awaitResult(startMember(2, 1, Membership.of()).join(addresses));

        RaftNode node = createNode(3, 1);
        RaftGroup<Long> group = node.openGroup(Membership.of(), new Counter());
        node.start();
        CompletionStage<Configuration> joined = group.join(addresses);
        assertThat(awaitResult(joined).voters()).containsExactly(1L, 2L, 3L);

        CompletionStage<Void> left = group.leave();
        awaitResult(founder.leave());
        awaitResult(left);
        assertThat(raftGroupOnMember(2).configuration().voters()).containsExactly(2L);
    }

    private void startJoiningMember(int member) {
        RaftNode node = createNode(member, 1);
        RaftGroup<Long> newMember = node.openGroup(Membership.of(), new Counter());
        node.start();
        groups.put(member, newMember);
    }

    @Test
    void added_member_can_restart_with_initial_membership() throws Exception {
        for (int member = 1; member <= 3; member++) {
            startMember(member, 1, initialMembers);
        }
        startMember(4, 1, Membership.of());
        awaitResult(awaitLeader().changeMembership(initialMembers.withVoter(4, addresses[3]), -1));
        Objects.requireNonNull(nodes.remove(4)).close();

        startMember(4, 1, initialMembers);

        assertThat(awaitResult(raftGroupOnMember(4).propose(incrementCommand())))
                .isEqualTo(1);
    }

    @Test
    void blocking_on_proposal_inside_callback_fails_immediately() throws Exception {
        RaftGroup<Long> alone = startMember(1, 1, Membership.at(addresses[0]));
        // Attach the stage before the future completes; otherwise it would run on the test thread.
        CompletableFuture<Long> first = new CompletableFuture<>();
        CompletionStage<Long> second = first.thenApply(
                sum -> alone.propose(incrementCommand()).toCompletableFuture().join());

        alone.propose(alone.newProposal(incrementCommand()), new RaftGroup.ProposalCallback<Long>() {
            @Override
            public void onApplied(long index, Long sum) {
                first.complete(sum);
            }

            @Override
            public void onFailed(RaftException failure) {
                first.completeExceptionally(failure);
            }
        });

        assertThatThrownBy(() -> awaitResult(second)).hasStackTraceContaining("callback");
    }

    @Test
    void explain_reports_peer_with_different_cluster_id() throws Exception {
        RaftGroup<Long> first = startMember(1, 1, initialMembers);
        startMember(2, 2, initialMembers);
        awaitResult(first.propose(incrementCommand()).handle((sum, failure) -> true));

        assertThat(awaitResult(first.explain()))
                .anyMatch(finding -> finding.contains("member 1 belongs to cluster 1, member 2 to 2"));
    }

    /** The cluster works because each member advertises its own address in the handshake. */
    @Test
    void cluster_forms_although_one_member_has_two_peer_addresses_swapped() throws Exception {
        RaftGroup<Long> first = startMember(1, 1, Membership.at(addresses[0], addresses[2], addresses[1]));
        startMember(2, 1, initialMembers);
        startMember(3, 1, initialMembers);

        assertThat(awaitResult(first.propose(incrementCommand()))).isEqualTo(1);
    }
}
