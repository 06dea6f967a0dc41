package io.fairlead.raft.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.raft.message.RaftMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests a network whose round trips take longer than the election timeout. */
class SlowNetworkTest {
    private static final int RETRANSMISSION_MILLIS = 200;
    private static final int DURATION_MILLIS = 10_000;

    /** One direction of a TCP connection: messages stay in order, and wait behind those that are delayed. */
    private static final class Link {
        final List<RaftMessage> waiting = new ArrayList<>();
        List<RaftMessage> inFlight = List.of();
        long arrivalMillis;
    }

    /** Proposes ten times per second, and returns the longest time in which nothing was committed. */
    private static long measureLongestCommitGapMillis(int seed, int delay, int jitter, int lossPercent, int members) {
        Random random = new Random(seed);
        ScriptedCluster cluster = ScriptedCluster.of(3);
        for (int i = 0; i < seed; i++) {
            cluster.nextSeed();
        }
        cluster.restart(1)
                .restart(2)
                .restart(3)
                .runFor(5 * ScriptedCluster.TIMEOUT)
                .holdMessages(any -> true);
        if (members == 2) {
            cluster.crash(cluster.leader() % 3 + 1);
        }
        Map<Long, Link> links = new TreeMap<>();
        long committed = 0;
        long committedMillis = 0;
        long longest = 0;
        for (long millis = 0; millis < DURATION_MILLIS; millis++) {
            cluster.runFor(ScriptedCluster.MILLIS).clearSentMessages();
            for (RaftMessage message : cluster.held) {
                links.computeIfAbsent(10 * message.from() + message.to(), any -> new Link())
                        .waiting
                        .add(message);
            }
            cluster.held.clear();
            for (Link link : links.values()) {
                if (millis >= link.arrivalMillis) {
                    link.inFlight.forEach(cluster::deliver);
                    link.inFlight = List.copyOf(link.waiting);
                    link.waiting.clear();
                    if (!link.inFlight.isEmpty()) {
                        link.arrivalMillis = millis + delay + random.nextInt(jitter + 1);
                        while (random.nextInt(100) < lossPercent) {
                            link.arrivalMillis += RETRANSMISSION_MILLIS;
                        }
                    }
                }
            }
            long leader = cluster.leader();
            if (leader != 0 && cluster.raftServer(leader).commitIndex() > committed) {
                committed = cluster.raftServer(leader).commitIndex();
                committedMillis = millis;
            }
            if (leader != 0 && millis % 100 == 0) {
                cluster.propose(leader);
            }
            longest = Math.max(longest, millis - committedMillis);
        }
        return longest;
    }

    @ParameterizedTest
    @CsvSource({"25, 50, 10, 3", "25, 50, 10, 2", "50, 100, 20, 3"})
    @Tag("extended")
    void writes_on_a_slow_lossy_network_never_stall_for_five_seconds(
            int delay, int jitter, int lossPercent, int members) {
        for (int seed = 0; seed < 30; seed++) {
            assertThat(measureLongestCommitGapMillis(seed, delay, jitter, lossPercent, members))
                    .as("seed %d", seed)
                    .isLessThan(5_000);
        }
    }

    /** Returns a cluster in which the responses to the leader were once delayed by {@code nanos}. */
    private static ScriptedCluster clusterAfterDelayedResponses(long nanos) {
        return ScriptedCluster.withLeader(3)
                .holdMessages(message -> message.to() == 1)
                .runFor(nanos)
                .healNetwork()
                .runUntilIdle();
    }

    @Test
    void leader_waits_longer_for_a_quorum_that_was_slow_but_still_steps_down() {
        ScriptedCluster cluster = clusterAfterDelayedResponses(3 * ScriptedCluster.TIMEOUT / 2)
                .isolate(1)
                .runFor(4 * ScriptedCluster.TIMEOUT);
        assertThat(cluster.role(1)).isEqualTo("LEADER");

        assertThat(cluster.runFor(6 * ScriptedCluster.TIMEOUT + ScriptedCluster.HEARTBEAT)
                        .role(1))
                .isNotEqualTo("LEADER");
    }

    @Test
    void leader_steps_down_after_the_normal_time_once_the_network_is_fast_again() {
        ScriptedCluster cluster =
                clusterAfterDelayedResponses(3 * ScriptedCluster.TIMEOUT / 2).runFor(33 * ScriptedCluster.TIMEOUT);
        assertThat(cluster.role(1)).isEqualTo("LEADER");

        assertThat(cluster.isolate(1)
                        .runFor(2 * ScriptedCluster.TIMEOUT + ScriptedCluster.HEARTBEAT)
                        .role(1))
                .isNotEqualTo("LEADER");
    }

    @Test
    void one_slow_follower_does_not_delay_the_step_down() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(3)
                .holdMessages(message -> message.from() == 3)
                .runFor(4 * ScriptedCluster.TIMEOUT)
                .healNetwork()
                .runUntilIdle();

        assertThat(cluster.isolate(1)
                        .runFor(2 * ScriptedCluster.TIMEOUT + ScriptedCluster.HEARTBEAT)
                        .role(1))
                .isNotEqualTo("LEADER");
    }

    @Test
    void check_quorum_extension_is_capped_at_eight_election_timeouts() {
        QuorumLatency latency = new QuorumLatency(ScriptedCluster.TIMEOUT, 0, 0);
        latency.recordRoundTrip(100 * ScriptedCluster.TIMEOUT, 0);

        assertThat(latency.extraQuorumTimeoutNanos()).isEqualTo(8 * ScriptedCluster.TIMEOUT);
    }
}
