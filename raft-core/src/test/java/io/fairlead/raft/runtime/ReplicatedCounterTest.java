package io.fairlead.raft.runtime;

import static io.fairlead.raft.runtime.TestCluster.awaitResult;
import static io.fairlead.raft.runtime.TestCluster.incrementCommand;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fairlead.raft.Consistency;
import io.fairlead.raft.GroupStoppedException;
import io.fairlead.raft.Membership;
import io.fairlead.raft.NotAcceptedException;
import io.fairlead.raft.RaftConfig;
import io.fairlead.raft.RaftException.Effect;
import io.fairlead.raft.RaftGroup;
import io.fairlead.raft.RaftStatus.Role;
import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.Member;
import io.fairlead.raft.message.Refusal;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the whole runtime with real threads, an in-memory network and in-memory disks. */
class ReplicatedCounterTest {
    private static final RaftConfig CONFIG = TestCluster.testConfigBuilder().build();

    @Test
    void single_member_serves_writes_and_reads() {
        try (TestCluster cluster = TestCluster.startCluster(1, CONFIG)) {
            assertThat(awaitResult(cluster.group(1).propose(incrementCommand(5))))
                    .isEqualTo(5);
            assertThat(awaitResult(cluster.group(1).propose(incrementCommand(6))))
                    .isEqualTo(11);
            assertThat(awaitResult(cluster.group(1).read(Consistency.LINEARIZABLE, () -> cluster.counter(1).sum)))
                    .isEqualTo(11);
            assertThat(cluster.group(1).status().role()).isEqualTo(Role.LEADER);
        }
    }

    @Test
    void every_member_accepts_proposals_and_reads_its_own_writes() {
        try (TestCluster cluster = TestCluster.startCluster(3, CONFIG)) {
            long expected = 0;
            for (int i = 1; i <= 30; i++) {
                long member = 1L + i % 3;
                expected += i;
                assertThat(awaitResult(cluster.group(member).propose(incrementCommand(i))))
                        .isEqualTo(expected);
                assertThat(cluster.counter(member).sum).isEqualTo(expected);
            }
        }
    }

    @Test
    void every_member_serves_linearizable_reads() {
        try (TestCluster cluster = TestCluster.startCluster(3, CONFIG)) {
            for (int i = 1; i <= 20; i++) {
                awaitResult(cluster.group(1 + i % 3).propose(incrementCommand(1)));
                for (long reader = 1; reader <= 3; reader++) {
                    long id = reader;
                    assertThat(awaitResult(
                                    cluster.group(id).read(Consistency.LINEARIZABLE, () -> cluster.counter(id).count)))
                            .isEqualTo(i);
                }
            }
        }
    }

    @Test
    void pipelined_proposals_are_applied_once_and_in_order() {
        try (TestCluster cluster = TestCluster.startCluster(3, CONFIG)) {
            List<CompletionStage<Long>> results = new ArrayList<>();
            for (int i = 0; i < 5000; i++) {
                results.add(cluster.group(2).propose(incrementCommand(1)));
            }
            for (int i = 0; i < 5000; i++) {
                assertThat(awaitResult(results.get(i))).isEqualTo(i + 1);
            }
        }
    }

    @Test
    void closing_leader_transfers_leadership_without_failing_proposals() {
        try (TestCluster cluster = TestCluster.startCluster(3, CONFIG)) {
            long leader = cluster.awaitLeader();
            long other = cluster.anyFollowerId();
            List<CompletionStage<Long>> results = new ArrayList<>();
            for (int i = 0; i < 200; i++) {
                results.add(cluster.group(other).propose(incrementCommand(1)));
                if (i == 100) {
                    cluster.stopMember(leader);
                }
            }
            results.forEach(TestCluster::awaitResult);
            assertThat(awaitResult(
                            cluster.group(other).read(Consistency.LINEARIZABLE, () -> cluster.counter(other).count)))
                    .isEqualTo(200);
        }
    }

    @Test
    void proposals_succeed_after_the_leader_is_isolated() {
        try (TestCluster cluster = TestCluster.startCluster(3, CONFIG)) {
            long leader = cluster.awaitLeader();
            long other = cluster.anyFollowerId();
            awaitResult(cluster.group(other).propose(incrementCommand(1)));
            cluster.network.isolate(leader);
            assertThat(awaitResult(cluster.group(other).propose(incrementCommand(1))))
                    .isEqualTo(2);
            assertThat(cluster.group(other).status().leader()).isNotEqualTo(leader);

            CompletionStage<Long> atTheOldLeader = cluster.group(leader).propose(incrementCommand(1));
            cluster.network.heal(leader);
            assertThat(awaitResult(atTheOldLeader)).isEqualTo(3);
        }
    }

    @Test
    void reads_wait_for_a_new_leader() {
        try (TestCluster cluster = TestCluster.startCluster(3, CONFIG)) {
            long leader = cluster.awaitLeader();
            long other = cluster.anyFollowerId();
            awaitResult(cluster.group(leader).propose(incrementCommand(1)));
            cluster.network.isolate(leader);
            CompletionStage<Long> isolatedRead =
                    cluster.group(leader).read(Consistency.LINEARIZABLE, () -> cluster.counter(leader).count);
            assertThat(awaitResult(cluster.group(other).propose(incrementCommand(1))))
                    .isEqualTo(2);
            assertThat(awaitResult(
                            cluster.group(other).read(Consistency.LINEARIZABLE, () -> cluster.counter(other).count)))
                    .isEqualTo(2);
            cluster.network.heal(leader);
            assertThat(awaitResult(isolatedRead)).isEqualTo(2);
        }
    }

    @Test
    void state_survives_a_restart_of_all_members() {
        try (TestCluster cluster = TestCluster.startCluster(3, CONFIG)) {
            for (int i = 0; i < 50; i++) {
                awaitResult(cluster.group(1).propose(incrementCommand(2)));
            }
            for (long id = 1; id <= 3; id++) {
                cluster.stopMember(id);
            }
            for (long id = 1; id <= 3; id++) {
                cluster.startMember(id);
            }
            for (long reader = 1; reader <= 3; reader++) {
                long id = reader;
                assertThat(awaitResult(cluster.group(id).read(Consistency.LINEARIZABLE, () -> cluster.counter(id).sum)))
                        .isEqualTo(100);
            }
        }
    }

    @Test
    @Tag("extended")
    void empty_member_catches_up_by_a_snapshot_of_several_chunks() {
        RaftConfig config = TestCluster.testConfigBuilder()
                .snapshotEveryEntries(50)
                .retainedEntries(5)
                .build();
        try (TestCluster cluster = new TestCluster(3, config)) {
            int paddingBytes = 3 * SnapshotSender.MAX_CHUNK_BYTES + 17;
            Membership initialMembers = Membership.of(Member.of(1, "a"), Member.of(2, "b"));
            cluster.startMember(1, initialMembers, paddingBytes);
            cluster.startMember(2, initialMembers, paddingBytes);
            for (int i = 0; i < 120; i++) {
                awaitResult(cluster.group(1 + i % 2).propose(incrementCommand(1)));
            }
            awaitResult(cluster.group(1).takeSnapshot());
            awaitResult(cluster.group(2).takeSnapshot());
            cluster.await(() -> cluster.group(1).status().firstIndex() > 50
                    && cluster.group(2).status().firstIndex() > 50);
            Membership none = new Membership(List.of(), List.of());
            cluster.startMember(3, none, paddingBytes);
            cluster.callLeader(group -> group.changeMembership(initialMembers.withVoter(3, "c"), -1));
            assertThat(awaitResult(cluster.group(3).read(Consistency.LINEARIZABLE, () -> cluster.counter(3).count)))
                    .isEqualTo(120);
            cluster.await(() -> cluster.group(3).status().firstIndex() > 50);

            cluster.stopMember(3);
            cluster.startMember(3, none, paddingBytes);
            assertThat(awaitResult(cluster.group(3).propose(incrementCommand(1))))
                    .isEqualTo(121);
        }
    }

    @Test
    void restart_restores_the_state_from_a_requested_snapshot() {
        try (TestCluster cluster = TestCluster.startCluster(1, CONFIG)) {
            for (int i = 0; i < 10; i++) {
                awaitResult(cluster.group(1).propose(incrementCommand(1)));
            }
            long index = awaitResult(cluster.group(1).takeSnapshot());
            assertThat(index).isEqualTo(cluster.group(1).status().appliedIndex());
            assertThat(awaitResult(cluster.group(1).takeSnapshot())).isEqualTo(index);
            cluster.stopMember(1);
            assertThat(cluster.startMember(1).counter().count).isEqualTo(10);
        }
    }

    @Test
    void leadership_is_transferred_to_the_requested_member() {
        try (TestCluster cluster = TestCluster.startCluster(3, CONFIG)) {
            long leader = cluster.awaitLeader();
            long term = cluster.group(leader).status().term();
            long target = cluster.anyFollowerId();
            awaitResult(cluster.group(leader).transferLeadership(target));
            assertThat(cluster.awaitLeaderAfterTerm(term)).isEqualTo(target);
            assertThatThrownBy(() -> awaitResult(cluster.group(leader).transferLeadershipIfLeader(target)))
                    .isInstanceOf(NotAcceptedException.class);
        }
    }

    @Test
    void new_voter_joins_and_a_change_with_a_stale_version_is_rejected() {
        try (TestCluster cluster = TestCluster.startCluster(3, CONFIG)) {
            long leader = cluster.awaitLeader();
            awaitResult(cluster.group(leader).propose(incrementCommand(1)));
            cluster.startMember(4, new Membership(List.of(), List.of()), 0);
            Membership four = Membership.of(
                            Member.of(1, "member-1"), Member.of(2, "member-2"), Member.of(3, "member-3"))
                    .withVoter(4, "member-4");
            Configuration changed = cluster.callLeader(group -> group.changeMembership(four, -1));
            assertThat(changed.voters()).containsExactly(1L, 2L, 3L, 4L);
            assertThat(awaitResult(cluster.group(4).propose(incrementCommand(1))))
                    .isEqualTo(2);
            assertThatThrownBy(() -> cluster.callLeader(group -> group.changeMembership(four, 0)))
                    .isInstanceOf(NotAcceptedException.class)
                    .hasMessageContaining("read the current configuration and retry");
        }
    }

    @Test
    void only_local_reads_succeed_without_a_quorum() {
        RaftConfig config = TestCluster.testConfigBuilder()
                .requestTimeout(Duration.ofMillis(400))
                .build();
        try (TestCluster cluster = new TestCluster(3, config)) {
            RaftGroup<Long> withoutQuorum = cluster.startMember(1).group();
            assertThatThrownBy(() -> awaitResult(withoutQuorum.propose(incrementCommand(1))))
                    .isInstanceOfSatisfying(NotAcceptedException.class, failure -> {
                        assertThat(failure.effect()).isEqualTo(Effect.NONE);
                        assertThat(failure.reason()).isEqualTo(Refusal.NOT_LEADER);
                    });
            assertThatThrownBy(() -> awaitResult(withoutQuorum.readBarrier(Consistency.LINEARIZABLE)))
                    .isInstanceOf(NotAcceptedException.class);
            assertThatThrownBy(
                            () -> awaitResult(withoutQuorum.readBarrier(Consistency.bounded(Duration.ofSeconds(1), 0))))
                    .isInstanceOf(NotAcceptedException.class);
            assertThat(awaitResult(withoutQuorum.readBarrier(Consistency.LOCAL)))
                    .isEqualTo(0);
        }
    }

    @Test
    void bounded_staleness_read_waits_for_its_minimum_index() {
        try (TestCluster cluster = TestCluster.startCluster(3, CONFIG)) {
            long leader = cluster.awaitLeader();
            long other = cluster.anyFollowerId();
            awaitResult(cluster.group(leader).propose(incrementCommand(1)));
            long index = cluster.group(leader).status().appliedIndex();
            awaitResult(cluster.group(other).propose(incrementCommand(1)));
            assertThat(awaitResult(cluster.group(other).readBarrier(Consistency.bounded(Duration.ofHours(1), index))))
                    .isGreaterThanOrEqualTo(index);
        }
    }

    @Test
    void proposals_above_the_count_or_size_limit_are_rejected_immediately() {
        RaftConfig config = TestCluster.testConfigBuilder()
                .maxPendingProposals(3)
                .maxEntryBytes(1024)
                .build();
        try (TestCluster cluster = new TestCluster(3, config)) {
            RaftGroup<Long> withoutQuorum = cluster.startMember(1).group();
            for (int i = 0; i < 3; i++) {
                CompletionStage<Long> waiting = withoutQuorum.propose(incrementCommand(1));
                assertThat(waiting.toCompletableFuture()).isNotDone();
            }
            assertThat(withoutQuorum.propose(incrementCommand(1)).toCompletableFuture())
                    .isCompletedExceptionally();
            assertThatThrownBy(() -> awaitResult(withoutQuorum.propose(ByteBuffer.allocate(1025))))
                    .isInstanceOf(NotAcceptedException.class)
                    .hasMessageContaining("max-entry-bytes");
        }
    }

    @Test
    void state_machine_failure_stops_only_the_affected_member() {
        try (TestCluster cluster = TestCluster.startCluster(3, CONFIG)) {
            long leader = cluster.awaitLeader();
            long broken = cluster.anyFollowerId();
            cluster.counter(broken).fail = true;
            assertThatThrownBy(() -> awaitResult(cluster.group(broken).propose(incrementCommand(1))))
                    .isInstanceOfSatisfying(
                            GroupStoppedException.class,
                            failure -> assertThat(failure.effect()).isEqualTo(Effect.UNKNOWN));
            assertThatThrownBy(() -> awaitResult(cluster.group(broken).stopped()))
                    .isInstanceOf(IllegalStateException.class);
            assertThatThrownBy(() -> awaitResult(cluster.group(broken).propose(incrementCommand(1))))
                    .isInstanceOf(GroupStoppedException.class);
            assertThatThrownBy(() -> awaitResult(cluster.group(broken).readBarrier(Consistency.LINEARIZABLE)))
                    .isInstanceOf(GroupStoppedException.class);
            assertThat(cluster.group(broken).status().role()).isEqualTo(Role.STOPPED);
            assertThat(awaitResult(cluster.group(leader).propose(incrementCommand(1))))
                    .isEqualTo(2);
        }
    }

    @Test
    void failed_disk_sync_stops_the_member_and_the_others_continue() {
        try (TestCluster cluster = TestCluster.startCluster(3, CONFIG)) {
            long leader = cluster.awaitLeader();
            cluster.stores(leader).failSyncs = true;
            CompletionStage<Long> lost = cluster.group(leader).propose(incrementCommand(1));
            assertThatThrownBy(() -> awaitResult(cluster.group(leader).stopped()))
                    .hasMessageContaining("the disk is gone");
            // The followers may still commit the entry, but this member never applies it.
            assertThat(lost).failsWithin(Duration.ofSeconds(60));
            long other = cluster.anyFollowerId();
            awaitResult(cluster.group(other == leader ? 1 + leader % 3 : other).propose(incrementCommand(1)));
        }
    }
}
