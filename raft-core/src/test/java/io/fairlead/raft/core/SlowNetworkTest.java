package io.fairlead.raft.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.raft.message.RaftMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A network whose round trips take longer than the election timeout. */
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
    private static long longestGapMillis(int seed, int delay, int jitter, int lossPercent, int members) {
        Random random = new Random(seed);
        Scene scene = Scene.of(3);
        for (int i = 0; i < seed; i++) {
            scene.nextSeed();
        }
        scene.restart(1).restart(2).restart(3).elapse(5 * Scene.E).hold(any -> true);
        if (members == 2) {
            scene.crash(scene.leader() % 3 + 1);
        }
        Map<Long, Link> links = new TreeMap<>();
        long committed = 0;
        long committedMillis = 0;
        long longest = 0;
        for (long millis = 0; millis < DURATION_MILLIS; millis++) {
            scene.elapse(Scene.MILLIS).forget();
            for (RaftMessage message : scene.held) {
                links.computeIfAbsent(10 * message.from() + message.to(), any -> new Link())
                        .waiting
                        .add(message);
            }
            scene.held.clear();
            for (Link link : links.values()) {
                if (millis >= link.arrivalMillis) {
                    link.inFlight.forEach(scene::deliver);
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
            long leader = scene.leader();
            if (leader != 0 && scene.core(leader).commitIndex() > committed) {
                committed = scene.core(leader).commitIndex();
                committedMillis = millis;
            }
            if (leader != 0 && millis % 100 == 0) {
                scene.propose(leader);
            }
            longest = Math.max(longest, millis - committedMillis);
        }
        return longest;
    }

    @ParameterizedTest
    @CsvSource({"25, 50, 10, 3", "25, 50, 10, 2", "50, 100, 20, 3"})
    void writesStopForLessThanFiveSeconds(int delay, int jitter, int lossPercent, int members) {
        for (int seed = 0; seed < 30; seed++) {
            assertThat(longestGapMillis(seed, delay, jitter, lossPercent, members))
                    .as("seed %d", seed)
                    .isLessThan(5_000);
        }
    }

    /** Returns a cluster in which the responses to the leader were once delayed by {@code nanos}. */
    private static Scene afterLateResponses(long nanos) {
        return Scene.led(3)
                .hold(message -> message.to() == 1)
                .elapse(nanos)
                .heal()
                .settle();
    }

    @Test
    void aLeaderWaitsLongerForAQuorumThatWasSlowButStillStepsDown() {
        Scene scene = afterLateResponses(3 * Scene.E / 2).isolate(1).elapse(4 * Scene.E);
        assertThat(scene.role(1)).isEqualTo("LEADER");

        assertThat(scene.elapse(6 * Scene.E + Scene.HEARTBEAT).role(1)).isNotEqualTo("LEADER");
    }

    @Test
    void aLeaderStepsDownAfterTheNormalTimeOnceTheNetworkIsFastAgain() {
        Scene scene = afterLateResponses(3 * Scene.E / 2).elapse(33 * Scene.E);
        assertThat(scene.role(1)).isEqualTo("LEADER");

        assertThat(scene.isolate(1).elapse(2 * Scene.E + Scene.HEARTBEAT).role(1))
                .isNotEqualTo("LEADER");
    }

    @Test
    void oneSlowFollowerDoesNotDelayTheStepDown() {
        Scene scene = Scene.led(3)
                .hold(message -> message.from() == 3)
                .elapse(4 * Scene.E)
                .heal()
                .settle();

        assertThat(scene.isolate(1).elapse(2 * Scene.E + Scene.HEARTBEAT).role(1))
                .isNotEqualTo("LEADER");
    }

    @Test
    void theExtensionIsLimited() {
        QuorumLatency latency = new QuorumLatency(Scene.E, 0, 0);
        latency.record(100 * Scene.E, 0);

        assertThat(latency.extensionNanos()).isEqualTo(8 * Scene.E);
    }
}
