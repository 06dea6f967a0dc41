package io.fairlead.raft.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.raft.message.RequestVoteReply;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Elections that need more time than the election timeout, because votes must be synced first. */
class SlowElectionsTest {
    /** Lets time pass until all members follow one leader that has committed an entry. */
    private static boolean electsWithin(Scene scene, long limitMillis, long... syncMillis) {
        record Sync(long endMillis, int batches) {}
        Map<Long, Sync> running = new HashMap<>();
        for (int id = 1; id <= syncMillis.length; id++) {
            scene.actor(id).diskHeld = true;
        }
        for (long millis = 0; millis < limitMillis; millis++) {
            scene.elapse(Scene.MILLIS);
            boolean isLed = scene.leader() != 0;
            for (long id = 1; id <= syncMillis.length; id++) {
                Actor actor = scene.actor(id);
                Sync sync = running.get(id);
                if (sync == null && !actor.writing.isEmpty()) {
                    running.put(id, new Sync(millis + syncMillis[(int) id - 1], actor.writing.size()));
                } else if (sync != null && millis >= sync.endMillis()) {
                    for (int i = 0; i < sync.batches(); i++) {
                        actor.sync();
                    }
                    running.remove(id);
                }
                isLed &= scene.core(id).leader() == scene.leader()
                        && scene.core(id).commitIndex() > 0;
            }
            if (isLed) {
                return true;
            }
        }
        return false;
    }

    @ParameterizedTest
    @CsvSource({"200, 200, 200", "280, 280, 280", "1, 400, 400"})
    void aLeaderIsElectedAlthoughASyncTakesLongerThanTheTimeout(long first, long second, long third) {
        for (int seed = 0; seed < 50; seed++) {
            Scene scene = Scene.of(3);
            for (int i = 0; i < seed; i++) {
                scene.restart(1).restart(2).restart(3); // Each restart gives the member a different random seed.
            }
            assertThat(electsWithin(scene, 10_000, first, second, third))
                    .as("seed %d%n%s", seed, scene)
                    .isTrue();
        }
    }

    /** Member 1 starts an election whose votes are lost. Returns how long it then waits. */
    private static long waitAfterElection(Scene scene) {
        scene.drop(RequestVoteReply.class::isInstance).timeout(1).settle().heal();
        assertThat(scene.role(1)).isEqualTo("CANDIDATE");
        return scene.core(1).nextDeadlineNanos() - scene.now();
    }

    @Test
    void theTimeoutDoublesFromTheThirdElectionUpToALimit() {
        Scene scene = Scene.of(3);
        for (long factor : new long[] {1, 1, 2, 4, 8, 8, 8}) {
            assertThat(waitAfterElection(scene)).isBetween(factor * Scene.E, 2 * factor * Scene.E);
        }
    }

    @Test
    void theTimeoutIsNormalAgainOnceThereIsALeader() {
        Scene scene = Scene.of(3);
        for (int i = 0; i < 5; i++) {
            waitAfterElection(scene);
        }
        scene.elect(1).isolate(1).elapse(2 * Scene.E + 2 * Scene.HEARTBEAT);

        assertThat(scene.role(1)).isNotEqualTo("LEADER");
        assertThat(scene.core(1).nextDeadlineNanos() - scene.now()).isLessThan(2 * Scene.E);
    }

    @Test
    void aFollowerUsesTheNormalTimeoutAfterFailedElections() {
        Scene scene = Scene.of(3);
        for (int i = 0; i < 5; i++) {
            waitAfterElection(scene);
        }
        scene.elect(2).elapse(2 * Scene.HEARTBEAT);

        assertThat(scene.core(1).leader()).isEqualTo(2);
        assertThat(scene.core(1).nextDeadlineNanos() - scene.now()).isLessThan(2 * Scene.E);
    }

    @Test
    void aPartitionDoesNotRaiseTheTimeout() {
        Scene scene = Scene.led(3).isolate(3).elapse(50 * Scene.E);

        assertThat(scene.core(3).nextDeadlineNanos() - scene.now()).isLessThan(2 * Scene.E);
    }
}
