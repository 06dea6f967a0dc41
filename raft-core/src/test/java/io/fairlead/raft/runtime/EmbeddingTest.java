package io.fairlead.raft.runtime;

import static io.fairlead.raft.runtime.TestCluster.add;
import static io.fairlead.raft.runtime.TestCluster.get;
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
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how the library responds to misuse by an application, and to rare events such as a member's removal. */
class EmbeddingTest {
    private static final SessionConfig<Long> SESSIONS = SessionConfig.of(ResultCodec.LONG);

    private final MemoryNetwork network = new MemoryNetwork();
    private RaftConfig config = TestCluster.quickConfig().build();

    private RaftNode node(long id, MemoryDisk disk, MemoryStores stores) {
        return RaftNode.builder()
                .clusterId(7)
                .memberId(id)
                .transport(network.transport(id))
                .config(config)
                .disk(disk)
                .stores(stores)
                .loops(1)
                .build();
    }

    private static RaftGroup<Long> open(RaftNode node, boolean sessions, Membership members) {
        RaftGroup<Long> group = sessions
                ? node.openGroup(1, members, new Counter(), SESSIONS)
                : node.openGroup(1, members, new Counter());
        node.start();
        return group;
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_group_is_opened_with_sessions_always_or_never(boolean first) {
        MemoryDisk disk = new MemoryDisk();
        MemoryStores stores = new MemoryStores();
        Membership alone = Membership.of(Member.of(1, "one"));
        try (RaftNode node = node(1, disk, stores)) {
            get(open(node, first, alone).propose(add(5)));
        }
        try (RaftNode node = node(1, disk, stores)) {
            assertThatThrownBy(() -> open(node, !first, alone))
                    .isInstanceOf(InvalidConfigException.class)
                    .hasMessageContaining(first ? "created with sessions" : "created without sessions");
        }
        try (RaftNode node = node(1, disk, stores)) {
            assertThat(get(open(node, first, alone).propose(add(5)))).isEqualTo(10);
        }
    }

    @Test
    void members_that_are_opened_differently_found_nothing_and_say_why() {
        config = TestCluster.quickConfig().requestTimeout(Duration.ofSeconds(2)).build();
        Membership members = Membership.of(Member.of(1, "one"), Member.of(2, "two"), Member.of(3, "three"));
        List<RaftNode> nodes = new ArrayList<>();
        List<RaftGroup<Long>> groups = new ArrayList<>();
        for (long id = 1; id <= 3; id++) {
            nodes.add(node(id, new MemoryDisk(), new MemoryStores()));
            groups.add(open(nodes.get(nodes.size() - 1), id < 3, members));
        }

        TestCluster.pollUntil(
                () -> get(groups.get(0).explain()).stream().anyMatch(line -> line.contains("without sessions")));
        assertThatThrownBy(() -> get(groups.get(0).propose(add(5))))
                .isInstanceOf(NotAcceptedException.class)
                .hasMessageContaining("member 3")
                .hasMessageContaining("was opened without sessions, but this member with sessions");

        nodes.forEach(RaftNode::close);
    }

    @Test
    void a_newcomer_that_is_opened_differently_stops_before_it_takes_in_anything() {
        RaftNode founder = node(1, new MemoryDisk(), new MemoryStores());
        RaftGroup<Long> group = open(founder, true, Membership.of(Member.of(1, "one")));
        get(group.propose(add(5)));
        RaftNode other = node(2, new MemoryDisk(), new MemoryStores());
        RaftGroup<Long> newcomer = open(other, false, Membership.of());
        group.changeMembership(Membership.of(Member.of(1, "one"), Member.of(2, "two")), -1);

        assertThatThrownBy(() -> get(newcomer.stopped()))
                .isInstanceOf(GroupStoppedException.class)
                .hasMessageContaining("runs with sessions on the other members");
        assertThat(newcomer.status().appliedIndex()).isZero();

        other.close();
        founder.close();
    }

    @Test
    void reads_run_where_commands_are_applied() {
        try (TestCluster cluster =
                TestCluster.started(1, TestCluster.quickConfig().build())) {
            RaftGroup<Long> group = cluster.group(1);
            Set<String> threads = ConcurrentHashMap.newKeySet();
            List<CompletableFuture<?>> reads = new ArrayList<>();
            for (int i = 0; i < 200; i++) {
                group.propose(add(1));
                for (Consistency consistency : List.of(Consistency.LOCAL, Consistency.LINEARIZABLE)) {
                    reads.add(group.read(
                                    consistency,
                                    () -> threads.add(Thread.currentThread().getName()))
                            .toCompletableFuture());
                }
            }
            reads.forEach(TestCluster::get);

            assertThat(threads).singleElement().asString().startsWith("raft-apply");
            assertThatThrownBy(() -> get(group.read(Consistency.LOCAL, () -> {
                        throw new IllegalArgumentException("no such seat");
                    })))
                    .hasMessage("no such seat");
        }
    }

    @Test
    void a_removed_member_is_told_and_stops() {
        try (TestCluster cluster =
                TestCluster.started(3, TestCluster.quickConfig().build())) {
            long leader = cluster.leader();
            long gone = cluster.follower();
            CompletableFuture<Throwable> told = new CompletableFuture<>();
            cluster.group(gone).addListener(new RaftListener() {
                @Override
                public void onStopped(@Nullable Throwable cause) {
                    told.complete(requireNonNull(cause));
                }
            });
            Membership rest = new Membership(
                    cluster.founders.voters().stream()
                            .filter(member -> member.id() != gone)
                            .toList(),
                    List.of());
            cluster.awaitAllFollowers();
            cluster.atLeader(group -> group.changeMembership(rest, -1));

            assertThat(get(told)).hasMessageContaining("member " + gone + " was removed from group 1");
            assertThat(cluster.group(gone).status().role()).isEqualTo(Role.STOPPED);
            assertThat(get(cluster.group(gone).explain()))
                    .singleElement()
                    .asString()
                    .contains("was removed");
            assertThatThrownBy(() -> get(cluster.group(gone).propose(add(1))))
                    .isInstanceOf(GroupStoppedException.class)
                    .hasMessageContaining("was removed");
            assertThat(get(cluster.group(leader).propose(add(1)))).isEqualTo(1);
        }
    }

    @Test
    void a_member_that_may_stay_waits_to_be_added_again() {
        try (TestCluster cluster = TestCluster.started(
                3, TestCluster.quickConfig().stopsWhenRemoved(false).build())) {
            cluster.leader();
            long gone = cluster.follower();
            Membership rest = new Membership(
                    cluster.founders.voters().stream()
                            .filter(member -> member.id() != gone)
                            .toList(),
                    List.of());
            cluster.awaitAllFollowers();
            cluster.atLeader(group -> group.changeMembership(rest, -1));
            cluster.await(() -> get(cluster.group(gone).explain()).get(0).contains("was removed"));
            assertThatThrownBy(() -> get(cluster.group(gone).propose(add(1))))
                    .isInstanceOfSatisfying(
                            NotAcceptedException.class,
                            refused -> assertThat(refused.reason()).isEqualTo(Refusal.REMOVED));

            cluster.atLeader(group -> group.changeMembership(cluster.founders, -1));
            assertThat(get(cluster.group(gone).propose(add(1)))).isEqualTo(1);
        }
    }

    @Test
    void whoever_has_handed_over_says_so() {
        try (TestCluster cluster =
                TestCluster.started(3, TestCluster.quickConfig().build())) {
            get(cluster.group(1).propose(add(1)));
            for (int i = 0; i < 10; i++) {
                Role after = cluster.atLeader(group -> group.transferLeadership(0)
                        .thenApply(done -> group.status().role()));
                assertThat(after).isNotEqualTo(Role.LEADER);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_command_that_cannot_be_applied_is_named(boolean sessions) {
        Counter counter = new Counter();
        MemoryDisk disk = new MemoryDisk();
        Membership alone = Membership.of(Member.of(1, "one"));
        try (RaftNode node = node(1, disk, new MemoryStores())) {
            RaftGroup<Long> group =
                    sessions ? node.openGroup(1, alone, counter, SESSIONS) : node.openGroup(1, alone, counter);
            node.start();
            get(group.propose(add(1)));
            long last = group.status().lastIndex();
            counter.fail = true;

            assertThatThrownBy(() -> get(group.propose(add(1))))
                    .hasMessageContaining("failed at entry " + (last + 1) + " of term ")
                    .hasMessageContaining("asked to fail")
                    .hasMessageContaining("restart the members");
            assertThatThrownBy(() -> get(group.stopped()))
                    .hasMessage("asked to fail")
                    .satisfies(failure -> assertThat(failure.getSuppressed()[0])
                            .hasMessageContaining("failed at entry " + (last + 1)));
            assertThat(get(group.explain())).first().asString().contains("failed at entry " + (last + 1));
        }
    }
}
