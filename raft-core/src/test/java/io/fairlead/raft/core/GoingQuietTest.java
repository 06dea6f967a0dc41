package io.fairlead.raft.core;

import static io.fairlead.raft.core.QuietScenariosTest.node;
import static io.fairlead.raft.core.QuietScenariosTest.nodesKnowEachOther;
import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.raft.message.Heartbeat;
import io.fairlead.raft.message.HeartbeatReply;
import io.fairlead.raft.message.Standing;
import org.junit.jupiter.api.Test;

/** Tests the phase in which the leader has asked its followers to quiesce, but not all have confirmed (ADR 0012). */
class GoingQuietTest {
    private final Scene scene = Scene.led(3);

    GoingQuietTest() {
        nodesKnowEachOther(scene);
    }

    private boolean hasSaidSo() {
        return scene.sent(Heartbeat.class).stream().anyMatch(heartbeat -> heartbeat.quietLife() != 0);
    }

    /** Runs until the leader asks its followers to quiesce. All such requests to member 3 are dropped. */
    private void sayItToAllButOne() {
        scene.drop(message -> message instanceof Heartbeat beat && beat.quietLife() != 0 && beat.to() == 3);
        for (int millis = 0; millis < 1000 && !hasSaidSo(); millis++) {
            scene.elapse(Scene.MILLIS);
        }
        assertThat(hasSaidSo()).isTrue();
    }

    private static HeartbeatReply replyOf3(long sentAt, boolean isQuiet) {
        return new HeartbeatReply(3, 1, 1, 0, sentAt, 0, Standing.WHOLE, isQuiet);
    }

    @Test
    void a_write_in_each_election_timeout_keeps_followers_listening() {
        for (int i = 0; i < 10; i++) {
            scene.propose(2).elapse(Scene.E);
        }
        assertThat(hasSaidSo()).isFalse();
    }

    @Test
    void so_does_a_read() {
        for (int i = 1; i <= 10; i++) {
            scene.read(2, i).elapse(Scene.E);
        }
        assertThat(hasSaidSo()).isFalse();
    }

    @Test
    void so_does_a_follower_whose_disk_lacks_an_entry() {
        scene.actor(3).diskHeld = true;
        scene.propose(1).elapse(10 * Scene.E);
        assertThat(hasSaidSo()).isFalse();
    }

    /** If the leader stopped its heartbeats while a follower still expects them, that follower would campaign. */
    @Test
    void the_agreement_to_an_earlier_quiet_does_not_count() {
        long earlier = scene.now();
        sayItToAllButOne();
        scene.deliver(replyOf3(earlier, true)).elapse(Scene.HEARTBEAT);
        assertThat(scene.core(1).isQuiet()).isFalse();
    }

    @Test
    void the_answer_to_the_first_such_heartbeat_counts() {
        sayItToAllButOne();
        scene.deliver(replyOf3(scene.now(), true)).elapse(Scene.HEARTBEAT);
        assertThat(scene.core(1).isQuiet()).isTrue();
    }

    @Test
    void a_follower_that_does_not_agree_yet_is_asked_again() {
        sayItToAllButOne();
        scene.deliver(replyOf3(scene.now(), false)).forget().elapse(Scene.HEARTBEAT);
        assertThat(hasSaidSo()).isTrue();
    }

    /** Check-quorum excuses missing responses only after all followers have quiesced (dissertation §6.2). */
    @Test
    void a_leader_that_is_cut_off_meanwhile_gains_no_time_by_waking() {
        sayItToAllButOne();
        scene.isolate(1).elapse(3 * Scene.E / 2).propose(1).elapse(Scene.E);
        assertThat(scene.role(1)).isNotEqualTo("LEADER");
    }

    @Test
    void nor_does_silence_stand_for_a_follower_whose_node_is_gone() {
        scene.change(1, 1, Figure.members("1 2")).elapse(40 * Scene.E);
        assertThat(scene.core(1).isQuiet()).isTrue();
        node(scene.crash(2), 1, 2, 0);
        assertThat(scene.elapse(Scene.E).role(1)).isNotEqualTo("LEADER");
    }
}
