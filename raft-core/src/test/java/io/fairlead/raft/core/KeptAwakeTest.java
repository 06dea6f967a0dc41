package io.fairlead.raft.core;

import static io.fairlead.raft.core.QuietScenariosTest.node;
import static io.fairlead.raft.core.QuietScenariosTest.nodesKnowEachOther;
import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.raft.message.Heartbeat;
import io.fairlead.raft.message.HeartbeatReply;
import io.fairlead.raft.message.Standing;
import io.fairlead.raft.message.TimeoutNow;
import org.junit.jupiter.api.Test;

/** Tests the conditions that prevent a group from quiescing (ADR 0012). */
class KeptAwakeTest {
    private static void staysAwake(Scene scene) {
        scene.elapse(10 * Scene.E);
        assertThat(scene.leader()).isEqualTo(1);
        assertThat(scene.core(1).isQuiet()).isFalse();
        assertThat(scene.sent(Heartbeat.class))
                .as("no follower is asked to quiesce")
                .allMatch(heartbeat -> heartbeat.quietLife() == 0);
    }

    private static void goesQuiet(Scene scene) {
        scene.elapse(5 * Scene.E);
        assertThat(scene.core(scene.leader()).isQuiet()).isTrue();
    }

    @Test
    void while_a_write_of_the_leader_itself_is_not_on_disk() {
        Scene scene = Scene.led(3);
        nodesKnowEachOther(scene);
        scene.actor(1).diskHeld = true;
        scene.propose(1).settle();
        assertThat(scene.core(1).commitIndex()).as("committed by the followers").isEqualTo(2);
        staysAwake(scene);

        scene.actor(1).diskHeld = false;
        goesQuiet(scene.settle());
    }

    @Test
    void while_a_member_is_not_whole() {
        Scene scene = Scene.of("1 term=2: 1\n2 doubt term=2: 1\n3 term=2: 1");
        scene.actor(2).repairHeld = true;
        scene.elect(1);
        nodesKnowEachOther(scene);
        staysAwake(scene);

        scene.actor(2).repairHeld = false;
        goesQuiet(scene.settle());
    }

    /** A quiesced leader would never transfer leadership to the preferred member. */
    @Test
    void while_another_one_is_wanted_more_as_leader() {
        Scene scene =
                Scene.of("1:\n2:\n3 priority=5:").isolate(3).elect(1).heal().drop(TimeoutNow.class::isInstance);
        nodesKnowEachOther(scene);
        staysAwake(scene);

        scene.heal().elapse(25 * Scene.E);
        assertThat(scene.leader()).isEqualTo(3);
        goesQuiet(scene);
    }

    /** The leader must keep looking for a successor with a healthy disk. */
    @Test
    void while_the_leaders_disk_is_sick() {
        Scene scene = Scene.led(3);
        nodesKnowEachOther(scene);
        for (long id : new long[] {2, 3, 1}) {
            scene.elapse(Scene.HEARTBEAT);
            scene.actor(id).input(core -> core.onDiskDelay(3 * Scene.E, scene.now()));
        }
        staysAwake(scene);
    }

    @Test
    void while_its_node_has_no_life_that_others_could_watch() {
        Scene scene = Scene.led(3);
        nodesKnowEachOther(scene);
        node(scene, 1, 1, 0);
        staysAwake(scene);
    }

    @Test
    void and_is_awake_again_when_a_follower_answers_that_it_listens() {
        Scene scene = Scene.led(3);
        nodesKnowEachOther(scene);
        goesQuiet(scene);
        scene.deliver(new HeartbeatReply(2, 1, 1, 0, 0, 0, Standing.WHOLE, false));
        assertThat(scene.core(1).isQuiet()).isFalse();
    }
}
