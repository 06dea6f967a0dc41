package io.fairlead.raft.core;

import static io.fairlead.raft.core.Fixtures.appendRequest;
import static io.fairlead.raft.core.Fixtures.deliverAppend;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fairlead.raft.message.AppendEntries;
import io.fairlead.raft.message.AppendEntriesReply;
import io.fairlead.raft.message.EntryId;
import java.util.Arrays;
import java.util.List;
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
    void follower_applies_the_append_entries_receiver_rules(
            String prev, String entries, long commit, String log, long index, String hint) {
        ScriptedCluster cluster = ScriptedCluster.of("1 term=3: 1 | 2 2\n2 term=3:\n3 term=3:");
        long[] terms = entries == null || entries.isBlank()
                ? new long[0]
                : Arrays.stream(entries.trim().split(" ", -1))
                        .mapToLong(Long::parseLong)
                        .toArray();
        AppendEntriesReply reply = deliverAppend(cluster, appendRequest(3, parseEntryId(prev), commit, terms));

        assertThat(cluster.formatLog(1)).isEqualTo(log);
        assertThat(reply.index()).isEqualTo(index);
        assertThat(reply.success() ? "ok" : reply.hint().toString()).isEqualTo(hint);
    }

    private static EntryId parseEntryId(String words) {
        int colon = words.indexOf(':');
        return new EntryId(Long.parseLong(words.substring(0, colon)), Long.parseLong(words.substring(colon + 1)));
    }

    @Test
    void append_with_an_unknown_previous_term_is_rejected() {
        ScriptedCluster cluster = ScriptedCluster.of("1 term=3: 1 | 2\n2:\n3:");
        assertThat(deliverAppend(cluster, appendRequest(3, new EntryId(TermIndex.UNKNOWN, 9), 0))
                        .success())
                .isFalse();
    }

    @Test
    void committed_entries_are_never_replaced() {
        ScriptedCluster cluster = ScriptedCluster.of("1 term=3: 1 2 |\n2:\n3:");
        cluster.clearSentMessages()
                .deliver(appendRequest(3, new EntryId(1, 1), 0, 3))
                .runUntilIdle();
        assertThat(cluster.sentMessages(AppendEntriesReply.class))
                .as("a deposed leader gets no acknowledgment")
                .isEmpty();
        cluster.deliver(appendRequest(3, new EntryId(1, 1), 2, 3)).runUntilIdle();
        assertThat(cluster.sentMessages(AppendEntriesReply.class)).isEmpty();
        assertThat(cluster.raftServer(1).leader()).isZero();
        assertThat(cluster.formatLog(1)).isEqualTo("1 2 |");
        assertThatThrownBy(() -> cluster.raftServer(1).log.truncateFrom(2)).isInstanceOf(InvariantViolation.class);
    }

    @Test
    void leader_that_keeps_contradicting_a_committed_entry_is_a_history_conflict() {
        ScriptedCluster cluster = ScriptedCluster.of("1 term=3: 1 2 |\n2:\n3:");
        RaftServer follower = cluster.raftServer(1);
        follower.onMessage(new AppendEntries(2, 1, 3, new EntryId(3, 2), 0, 0, 1, List.of()), cluster.now());
        AppendEntries later = new AppendEntries(2, 1, 3, new EntryId(3, 2), 0, 0, 60_000_000_000L, List.of());

        assertThatThrownBy(() -> follower.onMessage(later, cluster.now())).isInstanceOf(HistoryConflict.class);
    }

    @Test
    void delayed_duplicate_append_does_not_truncate_the_log() {
        ScriptedCluster cluster = ScriptedCluster.of("1 term=1:\n2:\n3:");
        cluster.deliver(appendRequest(1, EntryId.ZERO, 0, 1, 1, 1, 1, 1)).runUntilIdle();
        AppendEntriesReply reply = deliverAppend(cluster, appendRequest(1, EntryId.ZERO, 0, 1, 1));
        assertThat(cluster.formatLog(1)).isEqualTo("1 1 1 1 1");
        assertThat(reply.index()).as("only this request is acknowledged").isEqualTo(2);
    }

    @Test
    void append_is_acknowledged_only_after_it_is_durable() {
        ScriptedCluster cluster = ScriptedCluster.of("1 term=1:\n2:\n3:");
        cluster.member(1).diskPaused = true;
        cluster.clearSentMessages()
                .deliver(appendRequest(1, EntryId.ZERO, 1, 1, 1))
                .runUntilIdle();
        assertThat(cluster.sentMessages(AppendEntriesReply.class)).isEmpty();
        assertThat(cluster.member(1).applied)
                .as("unsynced entries are not applied")
                .isEmpty();

        cluster.member(1).diskPaused = false;
        cluster.runUntilIdle();
        assertThat(cluster.sentMessages(AppendEntriesReply.class)).hasSize(1);
        assertThat(cluster.member(1).applied).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({
        "2, 1, ok",
        "2, 2, ok",
        "2, 3, dropped",
        "3, 1, dropped",
        "3, 2, ok",
        "4, 1, dropped",
        "4, 2, ok",
        "5, 2, no"
    })
    void append_consistency_check_works_at_the_snapshot_boundary(long prevIndex, long prevTerm, String expected) {
        ScriptedCluster cluster = ScriptedCluster.of("1 term=2: 1 1 2 2 |\n2:\n3:");
        cluster.runUntilIdle();
        cluster.member(1).snapshotAndCompactLog(3);
        assertThat(cluster.formatLog(1)).isEqualTo("..3 2 |");
        cluster.clearSentMessages()
                .deliver(appendRequest(2, new EntryId(prevTerm, prevIndex), 0))
                .runUntilIdle();
        assertThat(cluster.sentMessages(AppendEntriesReply.class).stream()
                        .map(reply -> reply.success() ? "ok" : "no")
                        .findFirst()
                        .orElse("dropped"))
                .isEqualTo(expected);
        assertThat(cluster.formatLog(1)).isEqualTo("..3 2 |");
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
    void conflict_hint_lets_the_leader_skip_entire_terms(
            String leaderLog, String followerLog, String hint, String probe) {
        ScriptedCluster cluster = ScriptedCluster.of("1 term=9: " + leaderLog + "\n2 term=9: " + followerLog);
        ReplicatedLog leader = cluster.raftServer(1).log;
        ReplicatedLog follower = cluster.raftServer(2).log;
        EntryId actualHint = follower.conflictHint(leader.lastEntryId());
        long next = leader.probeIndexForHint(actualHint);
        assertThat(actualHint.term() + "@" + actualHint.index()).isEqualTo(hint);
        assertThat(leader.termAt(next) + "@" + next).isEqualTo(probe);
    }

    /** The number of probes depends on the number of conflicting terms, not on the number of entries. */
    @Test
    void long_divergent_tail_takes_few_probes() {
        StringBuilder diagram = new StringBuilder("1 term=5: 1");
        diagram.append(" 5".repeat(300)).append("\n2 term=4: 1");
        for (int term = 2; term <= 4; term++) {
            diagram.append((" " + term).repeat(400));
        }
        ScriptedCluster cluster = ScriptedCluster.of(diagram + "\n3 term=5: 1");
        cluster.elect(1).runFor(2 * ScriptedCluster.HEARTBEAT);
        assertThat(cluster.formatLog(2)).isEqualTo(cluster.formatLog(1));
        assertThat(cluster.sentMessages(AppendEntriesReply.class).stream().filter(r -> r.from() == 2 && !r.success()))
                .hasSizeLessThanOrEqualTo(4);
    }

    @Test
    void stale_append_rejection_does_not_lower_next_index() {
        ScriptedCluster cluster =
                ScriptedCluster.withLeader(3).propose(1).propose(1).runUntilIdle();
        Progress progress = cluster.member(1).progressOf(2);
        long next = progress.nextIndex();

        cluster.deliver(new AppendEntriesReply(2, 1, 1, false, 1, EntryId.ZERO, 0, 1, 0));
        assertThat(progress.nextIndex()).isEqualTo(next);

        cluster.member(1).runStep(core -> core.onUnreachable(2, cluster.now()));
        cluster.deliver(new AppendEntriesReply(2, 1, 1, false, 2, EntryId.ZERO, 0, 1, 0));
        assertThat(progress.nextIndex()).isGreaterThan(progress.matchIndex());
    }

    @Test
    void heartbeat_responses_do_not_advance_the_match_index() {
        ScriptedCluster cluster = ScriptedCluster.withLeader(3)
                .dropMessages(AppendEntries.class::isInstance)
                .propose(1);
        Progress progress = cluster.member(1).progressOf(2);
        long match = progress.matchIndex();
        cluster.runFor(3 * ScriptedCluster.HEARTBEAT);
        assertThat(progress.matchIndex()).isEqualTo(match);
        assertThat(cluster.raftServer(1).commitIndex()).isEqualTo(1);
    }

    @Test
    void acknowledgments_from_an_earlier_term_are_ignored() {
        ScriptedCluster cluster = ScriptedCluster.of("1 term=3: 1 1\n2 term=3: 1\n3 term=3: 1")
                .dropMessages(AppendEntries.class::isInstance)
                .elect(1);
        cluster.deliver(new AppendEntriesReply(2, 1, 3, true, 3, EntryId.ZERO, 0, 1, 0));
        assertThat(cluster.member(1).progressOf(2).matchIndex()).isZero();
        assertThat(cluster.raftServer(1).commitIndex()).isZero();
    }
}
