package io.fairlead.raft.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.raft.Membership;
import io.fairlead.raft.RaftGroup;
import io.fairlead.raft.message.AppendEntriesReply;
import io.fairlead.raft.message.HardState;
import io.fairlead.raft.message.Member;
import io.fairlead.raft.message.RepairState;
import io.fairlead.raft.message.RequestVoteReply;
import io.fairlead.raft.message.SnapshotMeta;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Crashes a member in place of each durable write of a scenario, and of the recovery that follows. Two writes in the
 * wrong order, or a message that is sent before its write, fail at one of these points.
 */
class CrashPointsTest {
    /** The applier asks a persistent state machine for its durable index after this many entries. */
    private static final int DURABLE_CHECK = 1024;

    private static SteppedCluster clusterWithFrequentCompaction(boolean persistent) {
        SteppedCluster cluster = new SteppedCluster(
                3, settings -> settings.retainedEntries(0).retainedBytes(1).snapshotEveryEntries(10));
        cluster.nodes().forEach(node -> node.persistent = persistent);
        return cluster.start();
    }

    private static void setOnlyLearner(SteppedCluster cluster, long id) {
        RaftGroup<Long> leader = cluster.node(cluster.findLeaderId()).group();
        cluster.awaitResult(leader.changeMembership(
                new Membership(cluster.initial.voters(), List.of(Member.of(id, "member-" + id))), -1));
    }

    @ParameterizedTest(name = "persistent state machine: {0}")
    @ValueSource(booleans = {false, true})
    void compaction_keeps_the_state_and_the_configuration(boolean persistent) {
        int count = persistent ? DURABLE_CHECK : 12;
        List<String> writes = crashAtEveryWrite(2, () -> clusterWithFrequentCompaction(persistent), cluster -> {
            setOnlyLearner(cluster, 4);
            cluster.writeValues(1, 1, count);
            setOnlyLearner(cluster, 5);
            cluster.writeValues(1, count + 1, 2L * count);
        });

        assertThat(writes).containsSubsequence("write configuration", "compact", "write configuration", "compact");
    }

    /** The old leader's log ends before or after the snapshot's last index, and conflicts with the snapshot. */
    @ParameterizedTest(name = "{0} uncommitted entries")
    @ValueSource(ints = {3, 40})
    void snapshot_replaces_the_uncommitted_entries_of_an_old_leader(int uncommitted) {
        Supplier<SteppedCluster> diverged = () -> {
            SteppedCluster cluster = clusterWithFrequentCompaction(false);
            cluster.isolate(1);
            List<CompletableFuture<Long>> unused = LongStream.range(-uncommitted, 0)
                    .mapToObj(cluster.node(1)::propose)
                    .toList();
            cluster.runDueTasks();
            cluster.node(1).restart(); // Restart the old leader, so that it does not retry its proposals.
            long leader = cluster.isolateLeaderAndAwaitNext().id;
            setOnlyLearner(cluster, 4);
            cluster.writeValues(leader, 1, 20);
            cluster.advanceTime(Duration.ofSeconds(3));
            assertThat(cluster.node(leader).status().firstIndex()).isGreaterThan(10);
            return cluster;
        };

        List<String> writes = crashAtEveryWrite(1, diverged, SteppedCluster::heal);

        assertThat(writes).contains("sync");
    }

    @Test
    void follower_replaces_an_uncommitted_configuration() {
        Supplier<SteppedCluster> diverged = () -> {
            SteppedCluster cluster = SteppedCluster.startThreeMembers();
            cluster.isolate(1);
            var unused = cluster.node(1).group().changeMembership(cluster.initial.without(3), -1);
            cluster.runDueTasks();
            assertThat(cluster.node(1).group().configuration().isVoter(3)).isFalse();
            cluster.writeValues(cluster.isolateLeaderAndAwaitNext().id, 1, 3);
            return cluster;
        };

        assertThat(crashAtEveryWrite(1, diverged, SteppedCluster::heal)).contains("sync");
    }

    @Test
    void voter_keeps_its_term_and_vote_after_a_crash_at_any_write() {
        List<String> writes = crashAtEveryWrite(2, SteppedCluster::startThreeMembers, cluster -> {
            cluster.awaitResult(cluster.node(1).group().transferLeadership(3));
            cluster.writeValues(3, 1, 2);
        });

        assertThat(writes).contains("sync");
    }

    @ParameterizedTest
    @ValueSource(strings = {"log", "state", "disk"})
    void member_stays_in_repair_mode_until_it_has_recovered_what_it_lost(String loss) {
        Supplier<SteppedCluster> withDataLoss = () -> {
            SteppedCluster cluster = clusterWithFrequentCompaction(false);
            cluster.writeValues(1, 1, 12);
            cluster.writeValues(1, 13, 15);
            switch (loss) {
                case "log" -> cluster.node(2).loseLog();
                case "state" -> cluster.node(2).loseSnapshotsAndState();
                default -> cluster.node(2).loseDisk();
            }
            return cluster;
        };

        List<String> writes =
                crashAtEveryWrite(2, withDataLoss, cluster -> cluster.node(2).start());

        assertThat(writes).containsSubsequence("write standing", "sync", "delete standing");
    }

    /**
     * Runs the scenario once per disk write of the member, with a crash at that write. Returns the writes of the final
     * run, which has no crash.
     */
    private static List<String> crashAtEveryWrite(
            long member, Supplier<SteppedCluster> setUp, Consumer<SteppedCluster> scenario) {
        for (int point = 1; ; point++) {
            SteppedCluster cluster = setUp.get();
            SteppedNode node = cluster.node(member);
            node.writes.clear();
            node.crashAtWrite(point);
            scenario.accept(cluster);
            cluster.advanceTime(Duration.ofSeconds(3));
            List<String> writes = List.copyOf(node.writes);
            boolean hasCrashed = !node.isUp();
            try {
                restartAndAssertRecovery(cluster, node);
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError("after a crash that followed the writes " + writes, e);
            }
            if (!hasCrashed) {
                return writes;
            }
        }
    }

    private static void restartAndAssertRecovery(SteppedCluster cluster, SteppedNode node) {
        cluster.isolate(node.id);
        node.crash();
        for (int point = 1; !node.isUp(); point++) {
            node.crashAtWrite(point);
            node.start();
        }
        node.crashAtWrite(0);
        node.snapshotStore()
                .latest()
                .map(SnapshotMeta::lastIncluded)
                .ifPresent(last -> assertThat(node.syncedLog().recovered().tail())
                        .as("entries that conflict with the snapshot")
                        .noneMatch(entry -> entry.index() == last.index() && entry.term() != last.term()));
        if (node.status().repairState() == RepairState.INTACT) {
            assertAcknowledgedStateIsDurable(cluster, node);
        }

        cluster.heal();
        cluster.awaitConvergence();
        SteppedNode other = cluster.node(node.id % 3 + 1);
        assertThat(node.appliedValues())
                .isEqualTo(other.appliedValues())
                .isEqualTo(ValueList.rangeClosed(1, other.appliedValues().size()));
        assertThat(node.group().configuration()).isEqualTo(other.group().configuration());
    }

    /** Checks that every term, vote and entry that the member acknowledged is on its disk. */
    private static void assertAcknowledgedStateIsDurable(SteppedCluster cluster, SteppedNode node) {
        HardState hardState = node.syncedLog().recovered().hardState();
        for (RequestVoteReply vote : cluster.messagesSent(RequestVoteReply.class, node.id)) {
            assertThat(hardState.term()).isGreaterThanOrEqualTo(vote.term());
            if (vote.granted() && vote.term() == hardState.term() && !node.writes.contains("write standing")) {
                assertThat(hardState.votedFor()).isEqualTo(vote.to());
            }
        }
        for (AppendEntriesReply reply : cluster.messagesSent(AppendEntriesReply.class, node.id)) {
            assertThat(hardState.term()).isGreaterThanOrEqualTo(reply.term());
            if (reply.success() && reply.term() == hardState.term()) {
                assertThat(node.status().lastIndex()).isGreaterThanOrEqualTo(reply.index());
            }
        }
    }
}
