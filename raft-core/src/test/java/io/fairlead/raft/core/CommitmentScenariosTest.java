package io.fairlead.raft.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fairlead.raft.message.AppendEntries;
import io.fairlead.raft.message.AppendEntriesReply;
import io.fairlead.raft.message.Entry;
import io.fairlead.raft.message.EntryId;
import io.fairlead.raft.message.Heartbeat;
import io.fairlead.raft.message.HeartbeatReply;
import io.fairlead.raft.message.Refusal;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests when entries are committed, and how followers learn of it (§5.3, §5.4). */
class CommitmentScenariosTest {
    @Test
    void quorumIndexAgainstCounting() {
        SplitMix random = new SplitMix(3);
        for (int round = 0; round < 2000; round++) {
            int voters = 1 + (int) random.below(9);
            long[] match = new long[voters + 1];
            StringBuilder words = new StringBuilder();
            for (int id = 1; id <= voters; id++) {
                match[id] = random.below(6);
                words.append(id).append(' ');
            }
            long expected = 0;
            for (long index = 1; index <= 6; index++) {
                long candidate = index;
                if (Arrays.stream(match).skip(1).filter(m -> m >= candidate).count() >= voters / 2 + 1) {
                    expected = index;
                }
            }
            assertThat(Quorum.reached(Figure.members(words.toString()), id -> match[(int) id]))
                    .as(Arrays.toString(match))
                    .isEqualTo(expected);
        }
    }

    @ParameterizedTest
    @CsvSource({"1, 0, true", "3, 1, true", "3, 0, false", "5, 2, true", "5, 1, false"})
    void committedIffAMajorityHasIt(int voters, int answering, boolean committed) {
        Scene scene = Scene.of(voters).elect(1).elapse(Scene.HEARTBEAT);
        scene.drop(m -> m instanceof AppendEntriesReply && m.from() > answering + 1)
                .propose(1)
                .settle();
        assertThat(scene.log(1)).isEqualTo(committed ? "1 1 |" : "1 | 1");
    }

    @Test
    void noOpCommitsTheInheritedTail() {
        Scene scene =
                Scene.of("1 term=2: 1 | 2 2\n2 term=2: 1 |\n3 term=2: 1 |").elect(1);
        assertThat(scene.log(1)).isEqualTo("1 2 2 3 |");
    }

    @Test
    void learnersDoNotCommit() {
        Scene scene = Scene.of("1:\n2:\n3:\n4 learner:\n5 learner:").elect(1).elapse(Scene.HEARTBEAT);
        scene.isolate(2).isolate(3).propose(1).settle();
        assertThat(scene.log(4)).isEqualTo("1 | 1");
        assertThat(scene.log(1)).isEqualTo("1 | 1");
    }

    /** The leader writes to its disk in parallel with replication (dissertation §10.2.1). */
    @Test
    void leaderCountsItselfWhenItsOwnDiskIsDone() {
        Scene scene = Scene.led(3).isolate(3);
        scene.actor(1).diskHeld = true;
        scene.propose(1).settle();
        assertThat(scene.log(2)).as("sent in parallel").isEqualTo("1 | 1");
        assertThat(scene.log(1)).isEqualTo("1 | 1");

        scene.actor(1).diskHeld = false;
        scene.settle();
        assertThat(scene.log(1)).isEqualTo("1 1 |");
    }

    /** The leader still waits for its own sync before it applies the entry. */
    @Test
    void followersMayBeQuickerThanTheLeadersDisk() {
        Scene scene = Scene.led(3);
        scene.actor(1).diskHeld = true;
        scene.propose(1).settle();
        assertThat(scene.log(1)).isEqualTo("1 1 |");
        assertThat(scene.actor(1).applied).hasSize(1);
    }

    @Test
    void commitIndexNeverFalls() {
        Scene scene = Scene.led(3).propose(1).settle();
        scene.deliver(new Heartbeat(1, 2, 1, 0, 0, 1));
        scene.deliver(new AppendEntries(1, 2, 1, new EntryId(1, 1), 0, 0, 1, List.of()));
        assertThat(scene.core(2).commitIndex()).isEqualTo(2);
    }

    @Test
    void heartbeatNeverNamesMoreThanTheFollowerHas() {
        Scene scene = Scene.led(3)
                .drop(m -> m instanceof AppendEntries && m.to() == 3)
                .propose(1)
                .propose(1)
                .forget();
        scene.elapse(3 * Scene.HEARTBEAT);
        assertThat(scene.core(1).commitIndex()).isEqualTo(3);
        assertThat(scene.sent(Heartbeat.class, 3)).isNotEmpty().allMatch(beat -> beat.commitIndex() <= 1);
    }

    /** A heartbeat that commits beyond the end of the log means that the member has lost acknowledged entries. */
    @Test
    void heartbeatBeyondTheLogStopsTheMember() {
        Scene scene = Scene.of("1 term=1: 1\n2:\n3:");
        assertThatThrownBy(() -> scene.core(1).onMessage(new Heartbeat(2, 1, 1, 5, 0, 1), scene.now()))
                .hasMessageContaining("acknowledged entries were lost");
    }

    @Test
    void followersLearnOfTheCommitmentAtOnce() {
        Scene scene = Scene.led(3);
        long before = scene.now();
        scene.propose(1).settle();
        assertThat(scene.now()).isEqualTo(before);
        assertThat(scene.log(2)).isEqualTo("1 1 |");
        assertThat(scene.log(3)).isEqualTo("1 1 |");
    }

    @Test
    void nothingIsAppliedBeforeItIsCommitted() {
        Scene scene = Scene.led(3)
                .drop(AppendEntriesReply.class::isInstance)
                .propose(1)
                .settle();
        for (long id = 1; id <= 3; id++) {
            assertThat(scene.actor(id).applied).hasSize(1);
        }
    }

    @Test
    void restartedSingleMemberAppliesEverythingAgain() {
        Scene scene = Scene.of(1).elect(1).propose(1).propose(1).settle();
        scene.actor(1).applied.clear();
        scene.restart(1).elect(1);
        assertThat(scene.actor(1).applied.stream().map(Entry::index)).containsExactly(1L, 2L, 3L, 4L);
    }

    @Test
    void proposalOfAFollowerReachesTheLeader() {
        Scene scene = Scene.led(3).propose(2).settle().propose(3).settle();
        assertThat(scene.log(2)).isEqualTo("1 1 1 |");
        scene.pass(Scene.E).elapse(Scene.HEARTBEAT);
    }

    @Test
    void proposalWithoutALeaderIsRefused() {
        Scene scene = Scene.of(3).propose(2);
        assertThat(scene.actor(2).refusedProposals).containsValue(Refusal.NOT_LEADER);
    }

    @Test
    void repeatedForwardedProposalIsAppendedOnce() {
        Scene scene = Scene.led(3).forget().propose(2);
        var message = scene.sent.get(0);
        scene.deliver(message).deliver(message).settle();
        assertThat(scene.core(1).lastIndex()).isEqualTo(2);
    }

    @Test
    void answerOfOnePeerReleasesOnlyThatOne() {
        Scene scene = Scene.of(3)
                .hold(m -> m instanceof AppendEntriesReply || m instanceof HeartbeatReply)
                .elect(1);
        assertThat(scene.actor(1).progressOf(2).maySend()).isFalse();
        scene.acknowledge(2, 1, 1);
        assertThat(scene.actor(1).progressOf(2).maySend()).isTrue();
        assertThat(scene.actor(1).progressOf(3).maySend()).isFalse();
    }
}
