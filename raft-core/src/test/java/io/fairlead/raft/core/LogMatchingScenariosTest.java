package io.fairlead.raft.core;

import static io.fairlead.raft.core.Given.append;
import static io.fairlead.raft.core.Given.appendAnswer;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fairlead.raft.message.AppendEntries;
import io.fairlead.raft.message.AppendEntriesReply;
import io.fairlead.raft.message.EntryId;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests how a follower's log is made to match the leader's (§5.3). */
class LogMatchingScenariosTest {
    /** The follower starts with entries of terms 1, 2 and 2. Only the first is committed. */
    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            value = {
                // Columns: previous entry; entry terms; leader commit; resulting log; response index; hint or ok.
                "3:4; 3; 0; 1 | 2 2; 4; 2:3",
                "3:3; 3; 0; 1 | 2 2; 3; 2:3",
                "1:2; 3; 0; 1 | 2 2; 2; 1:1",
                "2:3; ; 0; 1 | 2 2; 3; ok",
                "2:3; 3; 0; 1 | 2 2 3; 4; ok",
                "2:2; 2; 0; 1 | 2 2; 3; ok",
                "2:2; 3; 0; 1 | 2 3; 3; ok",
                "1:1; 2; 0; 1 | 2 2; 2; ok",
                "1:1; 3 3 3; 0; 1 | 3 3 3; 4; ok",
                "1:1; ; 3; 1 | 2 2; 1; ok",
                "1:1; 2; 3; 1 2 | 2; 2; ok",
                "1:1; 2 2; 3; 1 2 2 |; 3; ok",
                "2:3; 3; 9; 1 2 2 3 |; 4; ok",
                "0:0; 1 2; 0; 1 | 2 2; 1; ok",
            })
    void receiverRules(String prev, String entries, long commit, String log, long index, String hint) {
        Scene scene = Scene.of("1 term=3: 1 | 2 2\n2 term=3:\n3 term=3:");
        long[] terms = entries == null || entries.isBlank()
                ? new long[0]
                : Arrays.stream(entries.trim().split(" ", -1))
                        .mapToLong(Long::parseLong)
                        .toArray();
        AppendEntriesReply reply = appendAnswer(scene, append(3, id(prev), commit, terms));

        assertThat(scene.log(1)).isEqualTo(log);
        assertThat(reply.index()).isEqualTo(index);
        assertThat(reply.success() ? "ok" : reply.hint().toString()).isEqualTo(hint);
    }

    private static EntryId id(String words) {
        int colon = words.indexOf(':');
        return new EntryId(Long.parseLong(words.substring(0, colon)), Long.parseLong(words.substring(colon + 1)));
    }

    @Test
    void unknownTermMatchesNoUnknownEntry() {
        Scene scene = Scene.of("1 term=3: 1 | 2\n2:\n3:");
        assertThat(appendAnswer(scene, append(3, new EntryId(TermIndex.UNKNOWN, 9), 0))
                        .success())
                .isFalse();
    }

    @Test
    void whatIsCommittedIsNeverReplaced() {
        Scene scene = Scene.of("1 term=3: 1 2 |\n2:\n3:");
        AppendEntriesReply reply = appendAnswer(scene, append(3, new EntryId(1, 1), 0, 3));
        assertThat(reply.success()).as("what is committed is known to match").isTrue();
        assertThat(scene.log(1)).isEqualTo("1 2 |");
        assertThatThrownBy(() -> scene.core(1).log.truncateFrom(2)).isInstanceOf(InvariantViolation.class);
    }

    @Test
    void lateDuplicateShortensNothing() {
        Scene scene = Scene.of("1 term=1:\n2:\n3:");
        scene.deliver(append(1, EntryId.ZERO, 0, 1, 1, 1, 1, 1)).settle();
        AppendEntriesReply reply = appendAnswer(scene, append(1, EntryId.ZERO, 0, 1, 1));
        assertThat(scene.log(1)).isEqualTo("1 1 1 1 1");
        assertThat(reply.index()).as("only this request is acknowledged").isEqualTo(2);
    }

    @Test
    void successIsToldWhenItIsDurable() {
        Scene scene = Scene.of("1 term=1:\n2:\n3:");
        scene.actor(1).diskHeld = true;
        scene.forget().deliver(append(1, EntryId.ZERO, 1, 1, 1)).settle();
        assertThat(scene.sent(AppendEntriesReply.class)).isEmpty();
        assertThat(scene.actor(1).applied)
                .as("unsynced entries are not applied")
                .isEmpty();

        scene.actor(1).diskHeld = false;
        scene.settle();
        assertThat(scene.sent(AppendEntriesReply.class)).hasSize(1);
        assertThat(scene.actor(1).applied).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({"2, 1, ok", "2, 2, ok", "3, 1, no", "3, 2, ok", "4, 1, no", "4, 2, ok", "5, 2, no"})
    void aroundTheSnapshot(long prevIndex, long prevTerm, String expected) {
        Scene scene = Scene.of("1 term=2: 1 1 2 2 |\n2:\n3:");
        scene.settle();
        scene.actor(1).compact(3);
        assertThat(scene.log(1)).isEqualTo("..3 2 |");
        boolean belowCommit = prevIndex < 4;
        AppendEntriesReply reply = appendAnswer(scene, append(2, new EntryId(prevTerm, prevIndex), 0));
        assertThat(reply.success() ? "ok" : "no").isEqualTo(belowCommit ? "ok" : expected);
        assertThat(scene.log(1)).isEqualTo("..3 2 |");
    }

    @ParameterizedTest
    @CsvSource({
        "1 2 2 4 4 4 4, 1 2 2 3 3 3 3 3 3 3 3, 3@7, 2@3",
        "1 2 2 3 4 4 4 5, 1 2 2 3 3 3 3 3 3 3 3, 3@8, 3@4",
        "1 1 1 1, 1 2 2 4, 1@1, 1@1",
        "1 1 1 1 1 1, 1 2 2 4, 1@1, 1@1",
        "1 1 1 1, 1 2 2 4 4 4, 1@1, 1@1",
        "1 1 1 4 5, 1 1 1 4, 4@4, 4@4",
        "2 5 5 5 5 5 5 5 5, 2 4 4 4 4 4, 4@6, 2@1",
        "2 2 2 2 2, 2 4 4 4 4 4 4 4, 2@1, 2@1",
    })
    void fastBacktracking(String leaderLog, String followerLog, String hint, String probe) {
        Scene scene = Scene.of("1 term=9: " + leaderLog + "\n2 term=9: " + followerLog);
        ReplicatedLog leader = scene.core(1).log;
        ReplicatedLog follower = scene.core(2).log;
        EntryId told = follower.conflictHint(leader.last());
        long next = leader.probeAfter(told);
        assertThat(told.term() + "@" + told.index()).isEqualTo(hint);
        assertThat(leader.termAt(next) + "@" + next).isEqualTo(probe);
    }

    /** The number of probes depends on the number of conflicting terms, not on the number of entries. */
    @Test
    void longDivergentTailTakesFewProbes() {
        StringBuilder figure = new StringBuilder("1 term=5: 1");
        figure.append(" 5".repeat(300)).append("\n2 term=4: 1");
        for (int term = 2; term <= 4; term++) {
            figure.append((" " + term).repeat(400));
        }
        Scene scene = Scene.of(figure + "\n3 term=5: 1");
        scene.elect(1).elapse(2 * Scene.HEARTBEAT);
        assertThat(scene.log(2)).isEqualTo(scene.log(1));
        assertThat(scene.sent(AppendEntriesReply.class).stream().filter(r -> r.from() == 2 && !r.success()))
                .hasSizeLessThanOrEqualTo(4);
    }

    @Test
    void lateRefusalLowersNothing() {
        Scene scene = Scene.led(3).propose(1).propose(1).settle();
        Progress progress = scene.actor(1).progressOf(2);
        long next = progress.nextIndex();

        scene.deliver(new AppendEntriesReply(2, 1, 1, false, 1, EntryId.ZERO, 0, 1, 0));
        assertThat(progress.nextIndex()).isEqualTo(next);

        scene.actor(1).input(core -> core.onUnreachable(2, scene.now()));
        scene.deliver(new AppendEntriesReply(2, 1, 1, false, 2, EntryId.ZERO, 0, 1, 0));
        assertThat(progress.nextIndex()).isGreaterThan(progress.matchIndex());
    }

    @Test
    void heartbeatsMoveNeitherMatchNorNext() {
        Scene scene = Scene.led(3).drop(AppendEntries.class::isInstance).propose(1);
        Progress progress = scene.actor(1).progressOf(2);
        long match = progress.matchIndex();
        scene.elapse(3 * Scene.HEARTBEAT);
        assertThat(progress.matchIndex()).isEqualTo(match);
        assertThat(scene.core(1).commitIndex()).isEqualTo(1);
    }

    @Test
    void answersOfAnEarlierTermDoNotCount() {
        Scene scene = Scene.of("1 term=3: 1 1\n2 term=3: 1\n3 term=3: 1")
                .drop(AppendEntries.class::isInstance)
                .elect(1);
        scene.deliver(new AppendEntriesReply(2, 1, 3, true, 3, EntryId.ZERO, 0, 1, 0));
        assertThat(scene.actor(1).progressOf(2).matchIndex()).isZero();
        assertThat(scene.core(1).commitIndex()).isZero();
    }
}
