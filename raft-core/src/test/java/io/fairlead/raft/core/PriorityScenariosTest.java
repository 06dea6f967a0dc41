package io.fairlead.raft.core;

import static io.fairlead.raft.core.Given.voteAnswer;
import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.raft.message.AppendEntries;
import io.fairlead.raft.message.AppendEntriesReply;
import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.EntryId;
import io.fairlead.raft.message.Refusal;
import io.fairlead.raft.message.RequestPreVote;
import io.fairlead.raft.message.TimeoutNow;
import org.junit.jupiter.api.Test;

/** Tests election priorities. */
class PriorityScenariosTest {
    private static Scene preferring3() {
        return Scene.of("1 priority=1:\n2 priority=1:\n3 priority=5:");
    }

    @Test
    void whoIsWantedMoreWaitsLess() {
        Scene scene = preferring3().isolate(1).isolate(3);
        for (int draw = 0; draw < 50; draw++) {
            scene.restart(1).restart(3);
            assertThat(wait(scene, 1)).isBetween(3 * Scene.E / 2, 5 * Scene.E / 2 - 1);
            assertThat(wait(scene, 3)).isBetween(Scene.E, 2 * Scene.E - 1);
        }
        for (int draw = 0; draw < 50; draw++) {
            scene.timeout(1);
            assertThat(wait(scene, 1)).isBetween(Scene.E, 2 * Scene.E - 1);
        }
    }

    private static long wait(Scene scene, long id) {
        return scene.core(id).nextDeadlineNanos() - scene.now();
    }

    @Test
    void priorityZeroNeverAsksForVotes() {
        Scene scene = Scene.of("1 priority=0:\n2:\n3:").pass(10 * Scene.E).tick(1);
        scene.deliver(new TimeoutNow(2, 1, 0)).settle();
        assertThat(scene.sent).isEmpty();
        assertThat(scene.core(1).nextDeadlineNanos()).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void whoIsWantedMoreRefusesOnceAndSaysWhy() {
        Scene scene = preferring3();
        RequestPreVote question = new RequestPreVote(1, 3, 1, EntryId.ZERO);
        assertThat(voteAnswer(scene, question)).isEqualTo(Refusal.LOWER_PRIORITY);
        assertThat(voteAnswer(scene, new RequestPreVote(1, 3, 1, new EntryId(1, 1))))
                .as("a longer log")
                .isEqualTo(Refusal.NONE);

        scene.isolate(3).timeout(3).settle();
        assertThat(voteAnswer(scene, question))
                .as("after the voter's own timeout")
                .isEqualTo(Refusal.NONE);
    }

    @Test
    void leadershipGoesToWhomeverIsWantedMore() {
        Scene scene = preferring3().isolate(3).elect(1);
        scene.heal().elapse(4 * Scene.E);
        assertThat(scene.leader()).isEqualTo(3);
    }

    /** The preferred member may still be starting. */
    @Test
    void leadershipIsNotHandedOverAtOnce() {
        Scene scene = preferring3().isolate(3).elect(1);
        scene.heal().elapse(2 * Scene.E - 2 * Scene.HEARTBEAT);
        assertThat(scene.leader()).isEqualTo(1);
        scene.elapse(3 * Scene.HEARTBEAT);
        assertThat(scene.leader()).isEqualTo(3);
    }

    @Test
    void leadershipGoesToTheMostWantedAtOnce() {
        Scene scene = Scene.of("1:\n2 priority=2:\n3 priority=3:\n4:\n5:")
                .isolate(2)
                .isolate(3)
                .elect(1);
        scene.heal().elapse(4 * Scene.E);
        assertThat(scene.leader()).isEqualTo(3);
        assertThat(scene.core(3).term()).as("one election, one transfer").isEqualTo(2);
    }

    @Test
    void priorityZeroNeverLeads() {
        for (long dead = 2; dead <= 3; dead++) {
            Scene scene = Scene.of("1 priority=0:\n2:\n3:").crash(dead);
            scene.elapse(10 * Scene.E);
            assertThat(scene.leader()).isEqualTo(5 - dead);
            scene.transfer(5 - dead, 1).elapse(2 * Scene.E);
            assertThat(scene.leader()).isEqualTo(5 - dead);
            assertThat(scene.actor(5 - dead).changes.get(101L)).startsWith("LOWER_PRIORITY");
        }
    }

    @Test
    void nobody_is_refused_for_a_priority_that_the_voter_does_not_know_or_cannot_use() {
        Scene scene = Scene.of("1: 1\n2 priority=5: 1\n3 learner priority=5: 1");
        assertThat(voteAnswer(scene, new RequestPreVote(9, 2, 2, new EntryId(1, 1))))
                .as("a candidate of another configuration")
                .isEqualTo(Refusal.NONE);
        assertThat(voteAnswer(scene, new RequestPreVote(1, 3, 2, new EntryId(1, 1))))
                .as("the receiver cannot campaign")
                .isEqualTo(Refusal.NONE);
    }

    @Test
    void a_leader_commits_an_entry_of_its_term_before_it_makes_way() {
        Scene scene =
                Scene.of("1: 1 |\n2: 1 |\n3 priority=5: 1 |").drop(m -> m instanceof RequestPreVote && m.to() == 3);
        scene.drop(m -> m instanceof AppendEntries append && !append.entries().isEmpty() && append.term() == 2);
        scene.elect(1).acknowledge(3, 1, 1).elapse(5 * Scene.E);

        assertThat(scene.core(1).isReady()).isFalse();
        assertThat(scene.actor(1).changes).as("no transfer was tried").isEmpty();
    }

    @Test
    void priority_zero_holds_as_soon_as_it_is_in_the_log() {
        Scene scene = Scene.led(3).drop(AppendEntriesReply.class::isInstance);
        Configuration humbled = Figure.parse("1:\n2 priority=0:\n3:").get(0).configuration();
        scene.change(1, 7, humbled).settle();

        assertThat(scene.core(2).configuration()).isEqualTo(humbled);
        assertThat(scene.core(2).nextDeadlineNanos()).isEqualTo(Long.MAX_VALUE);
    }

    /** Each transfer attempt blocks proposals for up to an election timeout. */
    @Test
    void who_is_wanted_more_and_does_not_take_over_is_asked_again_after_twenty_timeouts() {
        Scene scene = preferring3().isolate(3).elect(1).heal().drop(TimeoutNow.class::isInstance);

        assertThat(scene.elapse(20 * Scene.E).sent(TimeoutNow.class)).hasSize(1);
        assertThat(scene.elapse(5 * Scene.E).sent(TimeoutNow.class)).hasSize(2);
    }

    @Test
    void a_transfer_that_somebody_has_asked_for_is_not_replaced_by_one_for_priority() {
        Scene scene = preferring3().isolate(3).elect(1).heal().drop(TimeoutNow.class::isInstance);

        scene.elapse(3 * Scene.E / 2).transfer(1, 2).elapse(Scene.E + Scene.MILLIS);

        assertThat(scene.actor(1).changes.get(102L)).contains("member 2 did not become the leader");
    }
}
