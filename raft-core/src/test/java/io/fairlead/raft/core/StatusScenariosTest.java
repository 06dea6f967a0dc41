package io.fairlead.raft.core;

import static io.fairlead.raft.core.Figure.members;
import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.raft.message.AppendEntriesReply;
import io.fairlead.raft.message.EntryId;
import io.fairlead.raft.message.FollowerStatus;
import io.fairlead.raft.message.ForwardProposals;
import io.fairlead.raft.message.Heartbeat;
import io.fairlead.raft.message.Refusal;
import io.fairlead.raft.message.SnapshotMeta;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** Tests the status that a member reports, and its handling of inputs that do not apply to its role. */
class StatusScenariosTest {
    @Test
    void messages_for_others_and_from_itself_are_dropped() {
        Scene scene = Scene.led(3);
        scene.actor(2).input(core -> core.onMessage(new Heartbeat(1, 3, 9, 0, 0, 1), scene.now()));
        scene.actor(2).input(core -> core.onMessage(new Heartbeat(2, 2, 9, 0, 0, 1), scene.now()));
        assertThat(scene.core(2).term()).isEqualTo(1);
        assertThat(scene.core(2).leader()).isEqualTo(1);
    }

    @Test
    void what_a_leader_is_told_means_nothing_to_others() {
        Scene scene = Scene.led(3).forget();
        scene.actor(2).input(core -> core.onEntriesRead(3, 1, List.of(), scene.now()));
        scene.actor(2).input(core -> core.onUnreachable(3, scene.now()));
        scene.actor(2).input(core -> core.onPause(9 * Scene.E, scene.now()));
        scene.actor(1).input(core -> core.onUnreachable(77, scene.now()));
        assertThat(scene.sent).isEmpty();
        assertThat(scene.core(2).leader()).isEqualTo(1);
    }

    @Test
    void only_learners_are_called_learners_and_only_one_leads() {
        Scene scene = Scene.of("1:\n2:\n3 learner:").elect(1).elapse(Scene.HEARTBEAT);
        assertThat(scene.role(2)).isEqualTo("FOLLOWER");
        assertThat(scene.role(3)).isEqualTo("LEARNER");
        assertThat(scene.core(1).leads()).isTrue();
        assertThat(scene.core(2).leads()).isFalse();
    }

    @Test
    void a_leader_tells_how_its_followers_are() {
        Scene scene = Scene.led(3);
        long answered = scene.actor(1).progressOf(3).contactNanos;
        scene.isolate(3).pass(5 * Scene.MILLIS).propose(1).settle();
        assertThat(scene.core(1).followers(scene.now()))
                .containsExactly(
                        new FollowerStatus(2, 2, 0, true), new FollowerStatus(3, 1, scene.now() - answered, true));
        assertThat(scene.core(2).followers(scene.now())).isEmpty();

        scene.change(1, 1, members("1 2")).settle();
        assertThat(scene.core(1).followers(scene.now()))
                .as("the removed member is not listed")
                .extracting(FollowerStatus::member)
                .containsExactly(2L);
    }

    /** On a leader, the last contact is that with a quorum. On a follower, it is that with the leader. */
    @Test
    void everybody_knows_when_the_group_was_whole_last() {
        Scene scene = Scene.led(3);
        long answered = scene.core(1).lastLeaderContactNanos();
        assertThat(answered).isBetween(scene.now() - Scene.HEARTBEAT, scene.now());

        scene.isolate(1).elapse(Scene.E / 2);
        assertThat(scene.core(1).lastLeaderContactNanos()).isEqualTo(answered);
        assertThat(scene.core(2).lastLeaderContactNanos()).isBetween(answered, scene.now() - Scene.E / 2);
    }

    @Test
    void terms_of_entries_are_told_and_whoever_does_not_lead_has_no_lease() {
        Scene scene = Scene.of("1 lease: 1 2\n2: 1 2\n3: 1 2").elect(1).elapse(Scene.HEARTBEAT);
        assertThat(scene.core(2).termAt(2)).isEqualTo(2);
        assertThat(scene.core(2).termAt(3)).isEqualTo(3);
        assertThat(scene.core(2).termAt(4)).isEqualTo(-1);
        assertThat(scene.core(1).leaseRemainingNanos(scene.now())).isPositive();
        assertThat(scene.core(2).leaseRemainingNanos(scene.now())).isZero();
    }

    @Test
    void a_log_may_give_up_what_all_active_followers_have() {
        Scene scene = Scene.led(3).isolate(3);
        for (int i = 0; i < 5; i++) {
            scene.propose(1).settle();
        }
        assertThat(scene.core(1).compactableUpTo(99, scene.now())).isEqualTo(1);
        assertThat(scene.core(2).compactableUpTo(99, scene.now())).isEqualTo(6);
        assertThat(scene.core(2).compactableUpTo(4, scene.now())).isEqualTo(4);

        scene.elapse(Scene.E + Scene.HEARTBEAT);
        assertThat(scene.core(1).compactableUpTo(99, scene.now())).isEqualTo(6);
        assertThat(scene.core(1).compactableUpTo(4, scene.now())).isEqualTo(4);
    }

    @Test
    void a_follower_waits_for_its_disk_only_when_something_follows_from_it() {
        Scene scene = Scene.led(3);
        assertThat(scene.core(2).awaitsPersisted()).isFalse();
        assertThat(scene.core(2).awaitsApplied()).isFalse();
        assertThat(scene.core(1).awaitsPersisted()).isFalse();
        assertThat(scene.core(1).awaitsApplied()).isFalse();

        scene.actor(1).diskHeld = true;
        scene.drop(m -> m instanceof AppendEntriesReply && m.from() == 3).propose(1);
        assertThat(scene.core(1).awaitsPersisted())
                .as("no follower has the entry yet")
                .isFalse();
        scene.settle();
        assertThat(scene.core(1).awaitsPersisted()).as("member 2 has the entry").isTrue();
    }

    @Test
    void an_older_snapshot_does_not_take_the_place_of_a_newer_one() {
        Scene scene = Scene.led(3).propose(1).propose(1).settle();
        scene.actor(1).compact(1);
        SnapshotMeta first = scene.core(1).newestSnapshot();
        scene.propose(1).settle().actor(1).compact(2);
        SnapshotMeta newest = scene.core(1).newestSnapshot();
        assertThat(newest).isNotNull().isNotSameAs(first);
        scene.actor(1)
                .input(core -> core.onSnapshotAvailable(
                        new SnapshotMeta(5, new EntryId(1, 1), core.configuration(), 1, 0, 0), scene.now()));
        assertThat(scene.core(1).newestSnapshot()).isNotNull().isSameAs(newest);
    }

    @Test
    void who_is_not_known_has_said_nothing() {
        Scene scene = Scene.led(3);
        Leadership leadership = Objects.requireNonNull(scene.core(1).leadership());
        assertThat(leadership.hasContact(2, scene.now())).isTrue();
        assertThat(leadership.hasContact(9, scene.now())).isFalse();
        assertThat(leadership.isWhole(9)).isFalse();
        assertThat(Leadership.stamp(0)).as("0 means that no response is wanted").isNotZero();
    }

    @Test
    void proposals_that_never_left_may_be_made_again() {
        Scene scene = Scene.led(3).forget().propose(2);
        ForwardProposals unsent = scene.sent(ForwardProposals.class).get(0);
        scene.actor(2).input(core -> core.onNotSent(unsent));
        assertThat(scene.actor(2).refusedProposals).containsEntry(scene.lastSequence(), Refusal.NOT_LEADER);
    }

    @Test
    void members_in_the_same_state_have_the_same_digest() {
        Scene one = Scene.led(3);
        Scene other = Scene.led(3);
        assertThat(one.core(2).stateDigest()).isEqualTo(other.core(2).stateDigest());
        other.propose(1).settle();
        assertThat(one.core(2).stateDigest()).isNotEqualTo(other.core(2).stateDigest());
    }

    @Test
    void who_was_removed_refuses_proposals_without_asking_anybody() {
        Scene scene = Scene.led(4).change(1, 1, members("1 2 3")).settle().isolate(4);
        assertThat(scene.core(4).isRemoved()).isTrue();
        assertThat(scene.core(3).isRemoved()).isFalse();
        scene.propose(4);
        assertThat(scene.actor(4).refusedProposals).containsValue(Refusal.REMOVED);
    }
}
