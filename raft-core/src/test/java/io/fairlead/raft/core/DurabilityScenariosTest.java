package io.fairlead.raft.core;

import static io.fairlead.raft.core.Given.append;
import static io.fairlead.raft.core.Given.vote;
import static io.fairlead.raft.core.Given.voteAnswer;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fairlead.raft.message.AppendEntries;
import io.fairlead.raft.message.AppendEntriesReply;
import io.fairlead.raft.message.EntryId;
import io.fairlead.raft.message.Heartbeat;
import io.fairlead.raft.message.HeartbeatReply;
import io.fairlead.raft.message.RaftMessage;
import io.fairlead.raft.message.Refusal;
import io.fairlead.raft.message.RequestVoteReply;
import io.fairlead.raft.message.TimeoutNow;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which state must be synced before a member acts on it. */
class DurabilityScenariosTest {
    @Test
    void completionOfWhatWasOverwrittenSaysNothing() {
        Scene scene = Scene.of("1 term=1:\n2:\n3:");
        scene.actor(1).diskHeld = true;
        scene.deliver(append(1, EntryId.ZERO, 0, 1, 1));
        scene.deliver(new AppendEntries(
                3, 1, 2, EntryId.ZERO, 0, 0, 1, append(2, EntryId.ZERO, 0, 2).entries()));
        scene.deliver(new AppendEntries(
                2, 1, 3, EntryId.ZERO, 0, 0, 1, append(3, EntryId.ZERO, 0, 1, 1).entries()));
        assertThat(scene.log(1)).isEqualTo("1 1");

        scene.actor(1).sync();
        assertThat(scene.core(1).durableIndex())
                .as("the first write was overwritten since")
                .isZero();
        scene.actor(1).sync();
        assertThat(scene.core(1).durableIndex()).isZero();
        scene.actor(1).sync();
        assertThat(scene.core(1).durableIndex()).isEqualTo(2);
    }

    @Test
    void whatIsCutOffTwiceIsOffTheDisk() {
        EntryId first = new EntryId(1, 1);
        Scene deeper = Scene.of("1 term=1: 1 1 1\n2:\n3:");
        answers(deeper, from(2, 2, new EntryId(1, 2), 0, 2), from(3, 3, first, 0, 3));
        assertThat(terms(deeper)).isEqualTo("1 3").isEqualTo(deeper.log(1));

        Scene shallower = Scene.of("1 term=1: 1 1 1\n2:\n3:");
        answers(shallower, from(2, 2, first, 0, 2, 2), from(3, 3, new EntryId(2, 2), 0, 3));
        assertThat(terms(shallower)).isEqualTo("1 2 3").isEqualTo(shallower.log(1));
    }

    private static String terms(Scene scene) {
        return scene.actor(1).disk.values().stream()
                .map(entry -> Long.toString(entry.term()))
                .collect(Collectors.joining(" "));
    }

    @Test
    void nothingIsSaidInATermThatIsNotOnDisk() {
        Scene scene = Scene.of(3);
        scene.actor(1).diskHeld = true;
        scene.deliver(new Heartbeat(2, 1, 5, 0, 0, 1)).settle();
        assertThat(scene.sent).isEmpty();

        scene.actor(1).diskHeld = false;
        assertThat(scene.settle().sent(HeartbeatReply.class)).hasSize(1);
    }

    @Test
    void voteInATermThatIsKnownIsWritten() {
        Scene scene = Scene.of(3);
        scene.deliver(new HeartbeatReply(2, 3, 5, 0, 0, 0)).settle();
        assertThat(scene.core(3).term()).isEqualTo(5);
        assertThat(voteAnswer(scene, vote(1, 3, 5, 0, 0))).isEqualTo(Refusal.NONE);
        assertThat(voteAnswer(scene.restart(3), vote(2, 3, 5, 0, 0))).isEqualTo(Refusal.ALREADY_VOTED);
    }

    @Test
    void completionOfAnEarlierWriteIsNoVote() {
        Scene scene = Scene.of("1 term=1:\n2:\n3:");
        scene.actor(1).diskHeld = true;
        scene.deliver(append(1, EntryId.ZERO, 0, 1)).deliver(new TimeoutNow(2, 1, 1));
        assertThat(scene.role(1)).isEqualTo("CANDIDATE");

        scene.actor(1).sync();
        scene.deliver(new RequestVoteReply(3, 1, 2, Refusal.NONE, 0));
        assertThat(scene.role(1)).isEqualTo("CANDIDATE");
        scene.actor(1).sync();
        assertThat(scene.role(1)).isEqualTo("LEADER");
    }

    private static AppendEntries from(long leader, long term, EntryId prev, long round, long... terms) {
        return new AppendEntries(
                leader, 1, term, prev, 0, round, 1, append(term, prev, 0, terms).entries());
    }

    /** Delivers messages to member 1 in one step, and returns its AppendEntries responses. */
    private static List<AppendEntriesReply> answers(Scene scene, RaftMessage... together) {
        scene.forget().actor(1).input(core -> {
            for (RaftMessage message : together) {
                core.onMessage(message, scene.now());
            }
        });
        return scene.settle().sent(AppendEntriesReply.class);
    }

    @Test
    void oneStepHasOneAcknowledgement() {
        Scene scene = Scene.of("1 term=1:\n2:\n3:");
        assertThat(answers(scene, from(2, 1, EntryId.ZERO, 5, 1, 1, 1), from(2, 1, EntryId.ZERO, 4, 1)))
                .singleElement()
                .satisfies(reply -> {
                    assertThat(reply.index()).isEqualTo(3);
                    assertThat(reply.readRound()).isEqualTo(5);
                });
    }

    @ParameterizedTest
    @ValueSource(longs = {2, 3})
    void nextLeaderIsToldOnlyWhatItSent(long next) {
        Scene scene = Scene.of("1 term=1: 1\n2:\n3:");
        EntryId first = new EntryId(1, 1);
        assertThat(answers(scene, from(2, 1, first, 5, 1, 1), from(next, 2, first, 1)))
                .singleElement()
                .satisfies(reply -> {
                    assertThat(reply.to()).isEqualTo(next);
                    assertThat(reply.term()).isEqualTo(2);
                    assertThat(reply.index()).isEqualTo(1);
                    assertThat(reply.readRound()).isEqualTo(1);
                });
    }

    @Test
    void nothingIsAcknowledgedInATermThatIsOver() {
        Scene scene = Scene.of("1 term=1:\n2:\n3:");
        scene.pass(Scene.E);
        assertThat(answers(scene, from(2, 1, EntryId.ZERO, 0, 1), new Heartbeat(3, 1, 2, 0, 0, 1)))
                .isEmpty();
        assertThat(scene.core(1).leader()).isEqualTo(3);
    }

    @Test
    void completionBehindASnapshotSaysNothing() {
        Scene scene = Scene.led(3).isolate(3).propose(1).propose(1).settle();
        scene.actor(1).compact(3);
        scene.actor(3).diskHeld = true;
        scene.deliver(new AppendEntries(
                1,
                3,
                1,
                new EntryId(1, 1),
                1,
                0,
                1,
                append(1, new EntryId(1, 1), 1, 1).entries()));
        scene.heal().elapse(2 * Scene.HEARTBEAT);
        scene.actor(3).diskHeld = false;
        scene.settle();
        assertThat(scene.core(3).durableIndex()).isEqualTo(scene.core(3).lastIndex());
        assertThat(scene.core(3).durableIndex()).isEqualTo(3);
    }

    @Test
    void whatNeedsASync() {
        Scene scene = Scene.of("1 term=1: 1\n2:\n3:");
        scene.actor(1).diskHeld = true;
        scene.deliver(new Heartbeat(2, 1, 1, 1, 0, 0));
        assertThat(scene.actor(1).writing).noneMatch(PersistBatch::mustSync);
        scene.deliver(new Heartbeat(2, 1, 2, 1, 0, 0));
        assertThat(scene.actor(1).writing.stream().filter(PersistBatch::mustSync))
                .hasSize(1);
        scene.deliver(append(2, new EntryId(1, 1), 0, 2));
        assertThat(scene.actor(1).writing.stream().filter(PersistBatch::mustSync))
                .hasSize(2);
    }

    @Test
    void a_second_vote_in_a_term_stops_the_member() {
        PersistentState state = Scene.of("1 term=2 vote=2: 1\n2: 1\n3: 1").core(1).persistent;

        assertThatThrownBy(() -> state.vote(2, 3, new EntryId(1, 1))).isInstanceOf(InvariantViolation.class);
    }
}
