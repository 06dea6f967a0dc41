package io.fairlead.raft.core;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.raft.message.AppendEntries;
import io.fairlead.raft.message.TimeoutNow;
import org.junit.jupiter.api.Test;

/** Tests the cases in which a leadership transfer is rejected, delayed or not attempted. */
class HandingOverTest {
    private static final String PREFERRING_3 = "1:\n2:\n3 priority=5:";

    @Test
    void who_does_not_lead_says_so() {
        Scene scene = Scene.led(3).transfer(2, 3);
        assertThat(scene.actor(2).changes.get(103L)).startsWith("NOT_LEADER");
    }

    @Test
    void nothing_ends_that_was_not_under_way() {
        Scene scene = Scene.led(3).transfer(1, 1);
        scene.change(1, 1, Figure.members("1 2")).settle().transfer(1, 2).settle();
        assertThat(scene.leader()).isEqualTo(2);
        assertThat(scene.actor(1).changes).containsOnlyKeys(101L, 1L, 102L);
        scene.timeout(1).isolate(2).elapse(3 * Scene.E);
        assertThat(scene.actor(2).changes).as("it lost its leadership").isEmpty();
    }

    @Test
    void the_target_is_told_once() {
        Scene scene = Scene.led(3).drop(TimeoutNow.class::isInstance).transfer(1, 2);
        scene.acknowledge(2, 1, 1).acknowledge(3, 1, 1).acknowledge(2, 1, 1);
        assertThat(scene.sent(TimeoutNow.class)).hasSize(1);
    }

    @Test
    void who_is_not_whole_takes_over_as_soon_as_it_is() {
        Scene scene = Scene.of("1 term=2: 1\n2 doubt term=2: 1\n3 term=2: 1");
        scene.actor(2).repairHeld = true;
        scene.elect(1).elapse(2 * Scene.E).transfer(1, 2).elapse(Scene.HEARTBEAT);
        assertThat(scene.sent(TimeoutNow.class)).isEmpty();

        scene.actor(2).repairHeld = false;
        scene.elapse(Scene.HEARTBEAT);
        assertThat(scene.leader()).isEqualTo(2);
    }

    /** The only member with a higher priority is down. */
    @Test
    void leadership_is_not_handed_to_one_who_is_wanted_no_more_than_its_leader() {
        Scene scene = Scene.of(PREFERRING_3).crash(3).elect(1).elapse(30 * Scene.E);
        assertThat(scene.leader()).isEqualTo(1);
        assertThat(scene.sent(TimeoutNow.class)).isEmpty();
    }

    /** A transfer blocks proposals, so the leader does not start one that cannot succeed. */
    @Test
    void leadership_is_not_offered_to_one_who_is_not_heard_or_lacks_entries() {
        Scene gone = Scene.of(PREFERRING_3).isolate(3).elect(1).heal().elapse(Scene.E);
        isNotHandedOver(gone.isolate(3).elapse(Scene.E / 2));

        Scene behind = Scene.of(PREFERRING_3).isolate(3).elect(1).heal();
        isNotHandedOver(behind.drop(message -> message instanceof AppendEntries && message.to() == 3));
    }

    private static void isNotHandedOver(Scene scene) {
        for (int i = 0; i < 20; i++) {
            scene.elapse(Scene.HEARTBEAT);
            assertThat(requireNonNull(scene.core(1).leadership()).transfer().isPending())
                    .isFalse();
        }
        assertThat(scene.leader()).isEqualTo(1);
    }

    @Test
    void a_transfer_outlasts_a_change_of_members_that_leaves_its_target_a_voter() {
        Scene scene = Scene.led(4).drop(TimeoutNow.class::isInstance);
        scene.change(1, 1, Figure.members("1 2")).transfer(1, 2).settle();
        assertThat(scene.actor(1).changes).containsEntry(1L, "NONE: done").doesNotContainKey(102L);
    }
}
