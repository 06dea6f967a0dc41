package io.fairlead.raft.runtime;

import static io.fairlead.raft.runtime.TestCluster.awaitResult;
import static io.fairlead.raft.runtime.TestCluster.incrementCommand;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fairlead.raft.Consistency;
import io.fairlead.raft.GroupStoppedException;
import io.fairlead.raft.InvalidConfigException;
import io.fairlead.raft.Membership;
import io.fairlead.raft.NotAcceptedException;
import io.fairlead.raft.RaftConfig;
import io.fairlead.raft.RaftGroup;
import io.fairlead.raft.RaftListener;
import io.fairlead.raft.RaftNode;
import io.fairlead.raft.RaftStatus.Role;
import io.fairlead.raft.message.Member;
import io.fairlead.raft.message.Refusal;
import io.fairlead.raft.session.ResultCodec;
import io.fairlead.raft.session.SessionConfig;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how the library responds to misuse by an application, and to rare events such as a member's removal. */
class EmbeddingTest {
    private static final SessionConfig<Long> SESSIONS = SessionConfig.of(ResultCodec.LONG);

    private final MemoryNetwork network = new MemoryNetwork();
    private RaftConfig config = TestCluster.testConfigBuilder().build();

    private RaftNode newNode(long id, MemoryDisk disk, MemoryStores stores) {
        return RaftNode.builder()
                .clusterId(7)
                .memberId(id)
                .transport(network.newTransport(id))
                .config(config)
                .disk(disk)
                .stores(stores)
                .loops(1)
                .build();
    }

    private static RaftGroup<Long> openGroupAndStartNode(RaftNode node, boolean sessions, Membership members) {
        RaftGroup<Long> group = sessions
                ? node.openGroup(1, members, new Counter(), SESSIONS)
                : node.openGroup(1, members, new Counter());
        node.start();
        return group;
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void reopening_a_group_with_a_different_session_mode_is_rejected(boolean first) {
        MemoryDisk disk = new MemoryDisk();
        MemoryStores stores = new MemoryStores();
        Membership singleVoter = Membership.of(Member.of(1, "one"));
        try (RaftNode node = newNode(1, disk, stores)) {
            awaitResult(openGroupAndStartNode(node, first, singleVoter).propose(incrementCommand(5)));
        }
        try (RaftNode node = newNode(1, disk, stores)) {
            assertThatThrownBy(() -> openGroupAndStartNode(node, !first, singleVoter))
                    .isInstanceOf(InvalidConfigException.class)
                    .hasMessageContaining(first ? "created with sessions" : "created without sessions");
        }
        try (RaftNode node = newNode(1, disk, stores)) {
            assertThat(awaitResult(
                            openGroupAndStartNode(node, first, singleVoter).propose(incrementCommand(5))))
                    .isEqualTo(10);
        }
    }

    @Test
    void bootstrap_with_mixed_session_modes_fails_with_an_explanation() {
        config = TestCluster.testConfigBuilder()
                .requestTimeout(Duration.ofSeconds(2))
                .build();
        Membership members = Membership.of(Member.of(1, "one"), Member.of(2, "two"), Member.of(3, "three"));
        List<RaftNode> nodes = new ArrayList<>();
        List<RaftGroup<Long>> groups = new ArrayList<>();
        for (long id = 1; id <= 3; id++) {
            nodes.add(newNode(id, new MemoryDisk(), new MemoryStores()));
            groups.add(openGroupAndStartNode(nodes.get(nodes.size() - 1), id < 3, members));
        }

        TestCluster.pollUntil(() ->
                awaitResult(groups.get(0).explain()).stream().anyMatch(line -> line.contains("without sessions")));
        assertThatThrownBy(() -> awaitResult(groups.get(0).propose(incrementCommand(5))))
                .isInstanceOf(NotAcceptedException.class)
                .hasMessageContaining("member 3")
                .hasMessageContaining("was opened without sessions, but this member with sessions");

        nodes.forEach(RaftNode::close);
    }

    @Test
    void new_member_with_a_different_session_mode_stops_before_applying_entries() {
        RaftNode initialMember = newNode(1, new MemoryDisk(), new MemoryStores());
        RaftGroup<Long> group = openGroupAndStartNode(initialMember, true, Membership.of(Member.of(1, "one")));
        awaitResult(group.propose(incrementCommand(5)));
        RaftNode other = newNode(2, new MemoryDisk(), new MemoryStores());
        RaftGroup<Long> newMember = openGroupAndStartNode(other, false, Membership.of());
        group.changeMembership(Membership.of(Member.of(1, "one"), Member.of(2, "two")), -1);

        assertThatThrownBy(() -> awaitResult(newMember.stopped()))
                .isInstanceOf(GroupStoppedException.class)
                .hasMessageContaining("runs with sessions on the other members");
        assertThat(newMember.status().appliedIndex()).isZero();

        other.close();
        initialMember.close();
    }

    @Test
    void reads_run_on_the_apply_thread() {
        try (TestCluster cluster =
                TestCluster.startCluster(1, TestCluster.testConfigBuilder().build())) {
            RaftGroup<Long> group = cluster.group(1);
            Set<String> threads = ConcurrentHashMap.newKeySet();
            List<CompletableFuture<?>> reads = new ArrayList<>();
            for (int i = 0; i < 200; i++) {
                group.propose(incrementCommand(1));
                for (Consistency consistency : List.of(Consistency.LOCAL, Consistency.LINEARIZABLE)) {
                    reads.add(group.read(
                                    consistency,
                                    () -> threads.add(Thread.currentThread().getName()))
                            .toCompletableFuture());
                }
            }
            reads.forEach(TestCluster::awaitResult);

            assertThat(threads).singleElement().asString().startsWith("raft-apply");
            assertThatThrownBy(() -> awaitResult(group.read(Consistency.LOCAL, () -> {
                        throw new IllegalArgumentException("no such seat");
                    })))
                    .hasMessage("no such seat");
        }
    }

    @Test
    @Tag("extended")
    void removed_member_notifies_its_listeners_and_stops() {
        try (TestCluster cluster =
                TestCluster.startCluster(3, TestCluster.testConfigBuilder().build())) {
            long leader = cluster.awaitLeader();
            long removed = cluster.anyFollowerId();
            CompletableFuture<Throwable> stopCause = new CompletableFuture<>();
            cluster.group(removed).addListener(new RaftListener() {
                @Override
                public void onStopped(@Nullable Throwable cause) {
                    stopCause.complete(requireNonNull(cause));
                }
            });
            Membership remaining = new Membership(
                    cluster.initialMembers.voters().stream()
                            .filter(member -> member.id() != removed)
                            .toList(),
                    List.of());
            cluster.awaitAllFollowers();
            cluster.callLeader(group -> group.changeMembership(remaining, -1));

            assertThat(awaitResult(stopCause)).hasMessageContaining("member " + removed + " was removed from group 1");
            assertThat(cluster.group(removed).status().role()).isEqualTo(Role.STOPPED);
            assertThat(awaitResult(cluster.group(removed).explain()))
                    .singleElement()
                    .asString()
                    .contains("was removed");
            assertThatThrownBy(() -> awaitResult(cluster.group(removed).propose(incrementCommand(1))))
                    .isInstanceOf(GroupStoppedException.class)
                    .hasMessageContaining("was removed");
            assertThat(awaitResult(cluster.group(leader).propose(incrementCommand(1))))
                    .isEqualTo(1);
        }
    }

    @Test
    @Tag("extended")
    void removed_member_that_is_configured_to_keep_running_can_be_added_again() {
        try (TestCluster cluster = TestCluster.startCluster(
                3, TestCluster.testConfigBuilder().stopsWhenRemoved(false).build())) {
            cluster.awaitLeader();
            long removed = cluster.anyFollowerId();
            Membership remaining = new Membership(
                    cluster.initialMembers.voters().stream()
                            .filter(member -> member.id() != removed)
                            .toList(),
                    List.of());
            cluster.awaitAllFollowers();
            cluster.callLeader(group -> group.changeMembership(remaining, -1));
            cluster.await(
                    () -> awaitResult(cluster.group(removed).explain()).get(0).contains("was removed"));
            assertThatThrownBy(() -> awaitResult(cluster.group(removed).propose(incrementCommand(1))))
                    .isInstanceOfSatisfying(
                            NotAcceptedException.class,
                            refused -> assertThat(refused.reason()).isEqualTo(Refusal.REMOVED));

            cluster.callLeader(group -> group.changeMembership(cluster.initialMembers, -1));
            assertThat(awaitResult(cluster.group(removed).propose(incrementCommand(1))))
                    .isEqualTo(1);
        }
    }

    @Test
    void old_leader_no_longer_reports_the_leader_role_when_the_transfer_completes() {
        try (TestCluster cluster =
                TestCluster.startCluster(3, TestCluster.testConfigBuilder().build())) {
            awaitResult(cluster.group(1).propose(incrementCommand(1)));
            for (int i = 0; i < 10; i++) {
                Role after = cluster.callLeader(group -> group.transferLeadershipIfLeader(0)
                        .thenApply(done -> group.status().role()));
                assertThat(after).isNotEqualTo(Role.LEADER);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void state_machine_failure_names_the_failing_entry(boolean sessions) {
        Counter counter = new Counter();
        MemoryDisk disk = new MemoryDisk();
        Membership singleVoter = Membership.of(Member.of(1, "one"));
        try (RaftNode node = newNode(1, disk, new MemoryStores())) {
            RaftGroup<Long> group = sessions
                    ? node.openGroup(1, singleVoter, counter, SESSIONS)
                    : node.openGroup(1, singleVoter, counter);
            node.start();
            awaitResult(group.propose(incrementCommand(1)));
            long last = group.status().lastIndex();
            counter.fail = true;

            assertThatThrownBy(() -> awaitResult(group.propose(incrementCommand(1))))
                    .hasMessageContaining("failed at entry " + (last + 1) + " of term ")
                    .hasMessageContaining("asked to fail")
                    .hasMessageContaining("restart the members");
            assertThatThrownBy(() -> awaitResult(group.stopped()))
                    .hasMessage("asked to fail")
                    .satisfies(failure -> assertThat(failure.getSuppressed()[0])
                            .hasMessageContaining("failed at entry " + (last + 1)));
            assertThat(awaitResult(group.explain())).first().asString().contains("failed at entry " + (last + 1));
        }
    }
}
