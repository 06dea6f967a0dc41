package io.fairlead.raft.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.raft.message.RequestVoteReply;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests elections that take longer than the election timeout, because votes must be synced to slow disks. */
class SlowElectionsTest {
    /**
     * Runs until all members follow one leader and have committed an entry. Returns false if the time limit is reached.
     */
    private static boolean runUntilLeaderElected(ScriptedCluster cluster, long limitMillis, long... syncMillis) {
        record Sync(long endMillis, int batches) {}
        Map<Long, Sync> running = new HashMap<>();
        for (int id = 1; id <= syncMillis.length; id++) {
            cluster.member(id).diskPaused = true;
        }
        for (long millis = 0; millis < limitMillis; millis++) {
            cluster.runFor(ScriptedCluster.MILLIS);
            boolean hasLeader = cluster.leader() != 0;
            for (long id = 1; id <= syncMillis.length; id++) {
                ScriptedMember member = cluster.member(id);
                Sync sync = running.get(id);
                if (sync == null && !member.pendingWrites.isEmpty()) {
                    running.put(id, new Sync(millis + syncMillis[(int) id - 1], member.pendingWrites.size()));
                } else if (sync != null && millis >= sync.endMillis()) {
                    for (int i = 0; i < sync.batches(); i++) {
                        member.completeNextDiskWrite();
                    }
                    running.remove(id);
                }
                hasLeader &= cluster.raftServer(id).leader() == cluster.leader()
                        && cluster.raftServer(id).commitIndex() > 0;
            }
            if (hasLeader) {
                return true;
            }
        }
        return false;
    }

    @ParameterizedTest
    @CsvSource({"200, 200, 200", "280, 280, 280", "1, 400, 400"})
    @Tag("extended")
    void leader_is_elected_although_a_sync_takes_longer_than_the_timeout(long first, long second, long third) {
        for (int seed = 0; seed < 50; seed++) {
            ScriptedCluster cluster = ScriptedCluster.of(3);
            for (int i = 0; i < seed; i++) {
                cluster.restart(1).restart(2).restart(3); // Each restart gives the member a different random seed.
            }
            assertThat(runUntilLeaderElected(cluster, 10_000, first, second, third))
                    .as("seed %d%n%s", seed, cluster)
                    .isTrue();
        }
    }

    /** Member 1 starts an election whose votes are lost. Returns how long it then waits. */
    private static long failElectionAndGetTimeout(ScriptedCluster cluster) {
        cluster.dropMessages(RequestVoteReply.class::isInstance)
                .expireTimer(1)
                .runUntilIdle()
                .healNetwork();
        assertThat(cluster.role(1)).isEqualTo("CANDIDATE");
        return cluster.raftServer(1).nextDeadlineNanos() - cluster.now();
    }

    @Test
    void election_timeout_doubles_from_the_third_failed_election_up_to_a_limit() {
        ScriptedCluster cluster = ScriptedCluster.of(3);
        for (long factor : new long[] {1, 1, 2, 4, 8, 8, 8}) {
            assertThat(failElectionAndGetTimeout(cluster))
                    .isBetween(factor * ScriptedCluster.TIMEOUT, 2 * factor * ScriptedCluster.TIMEOUT);
        }
    }

    @Test
    void election_timeout_returns_to_normal_once_a_leader_is_elected() {
        ScriptedCluster cluster = ScriptedCluster.of(3);
        for (int i = 0; i < 5; i++) {
            failElectionAndGetTimeout(cluster);
        }
        cluster.elect(1).isolate(1).runFor(2 * ScriptedCluster.TIMEOUT + 2 * ScriptedCluster.HEARTBEAT);

        assertThat(cluster.role(1)).isNotEqualTo("LEADER");
        assertThat(cluster.raftServer(1).nextDeadlineNanos() - cluster.now()).isLessThan(2 * ScriptedCluster.TIMEOUT);
    }

    @Test
    void follower_uses_the_normal_timeout_after_failed_elections() {
        ScriptedCluster cluster = ScriptedCluster.of(3);
        for (int i = 0; i < 5; i++) {
            failElectionAndGetTimeout(cluster);
        }
        cluster.elect(2).runFor(2 * ScriptedCluster.HEARTBEAT);

        assertThat(cluster.raftServer(1).leader()).isEqualTo(2);
        assertThat(cluster.raftServer(1).nextDeadlineNanos() - cluster.now()).isLessThan(2 * ScriptedCluster.TIMEOUT);
    }

    @Test
    void network_partition_does_not_increase_the_election_timeout() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(3).isolate(3).runFor(50 * ScriptedCluster.TIMEOUT);

        assertThat(cluster.raftServer(3).nextDeadlineNanos() - cluster.now()).isLessThan(2 * ScriptedCluster.TIMEOUT);
    }
}
