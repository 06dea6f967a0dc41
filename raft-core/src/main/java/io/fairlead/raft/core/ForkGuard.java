package io.fairlead.raft.core;

import io.fairlead.raft.message.AppendEntries;
import io.fairlead.raft.message.EntryId;
import io.fairlead.raft.message.Heartbeat;
import io.fairlead.raft.message.InstallSnapshot;
import io.fairlead.raft.message.RaftMessage;
import io.fairlead.raft.message.SnapshotMeta;
import io.fairlead.raft.message.TermStart;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Compares this log with the leader's by term IDs, before the leader's message is handled (ADR 0019). Afterwards, equal
 * term and index mean equal entries, even if a rolled-back disk has given a term two leaders.
 *
 * <p>Uncommitted entries of the other leader are removed. A leader that contradicts a committed entry is ignored. This
 * member stops only if that leader keeps a quorum without it, so that one forked member cannot stop a majority.
 */
final class ForkGuard {
    /** The number of election timeouts after which a leader without a quorum has certainly stepped down. */
    private static final int DEPOSED_LEADER_TIMEOUTS = 6;

    /** A leader that contradicts this log, and the send time of its first message since then, or 0. */
    private record Rejected(long leader, long term, long termId, long sinceNanos) {}

    private final RaftServer server;
    private final ReplicatedLog log;
    private @Nullable Rejected rejected;
    private long admittedTerm;
    private long admittedTermId;

    ForkGuard(RaftServer server) {
        this.server = server;
        this.log = server.log;
    }

    /**
     * Returns whether to handle a leader's message of the current or a later term.
     *
     * @throws HistoryConflict if the group continues without entries that this member has committed
     */
    boolean admits(RaftMessage message, long term, long now) {
        long leader = message.from();
        if (term == server.term()
                && server.leader() != 0
                && server.leader() != leader
                && server.eligibility.isLeaderSticky(now)) {
            return false; // The term has two leaders, and this member stays with its own.
        }
        List<TermStart> terms = List.of();
        long termId = 0;
        long sentAtNanos = 0;
        boolean contradicts = false;
        if (message instanceof AppendEntries append) {
            terms = append.terms();
            termId = Terms.lastId(terms);
            sentAtNanos = append.sentAtNanos();
            contradicts = contradictsCommitted(append);
        } else if (message instanceof Heartbeat heartbeat) {
            termId = heartbeat.termId();
            sentAtNanos = heartbeat.sentAtNanos();
        } else if (message instanceof InstallSnapshot offer) {
            terms = offer.snapshot().terms();
            contradicts = contradictsCommitted(offer.snapshot());
        }
        long foreignIndex = log.terms().firstIndexOfOtherLeader(term, termId);
        for (int i = 0; i < terms.size(); i++) {
            TermStart start = terms.get(i);
            foreignIndex = Math.min(foreignIndex, log.terms().firstIndexOfOtherLeader(start.term(), start.termId()));
        }
        if (contradicts || foreignIndex <= log.commitIndex() || isRejected(leader, term, termId)) {
            reject(new Rejected(leader, term, termId, sentAtNanos), now);
            return false;
        }
        if (foreignIndex <= log.lastIndex() || (term == admittedTerm && Terms.differ(termId, admittedTermId))) {
            server.roles.becomeFollower(term, 0, "a term has had two leaders", now);
            server.appendHandler.forgetLeader();
            if (foreignIndex <= log.lastIndex()) {
                server.logEditor.truncateFrom(foreignIndex, now);
            }
        }
        if (termId != 0) {
            admittedTerm = term;
            admittedTermId = termId;
        }
        rejected = null;
        return true;
    }

    boolean contradictsCommitted(SnapshotMeta snapshot) {
        EntryId last = snapshot.lastIncluded();
        return log.contradictsCommitted(last) || log.contradictsCommitted(snapshot.terms(), last.index());
    }

    private boolean contradictsCommitted(AppendEntries append) {
        // An earlier release or a custom transport reports no terms, so the newest comparable entry is checked too.
        long committed = Math.min(
                append.entries().size(), log.commitIndex() - append.prev().index());
        EntryId newest =
                committed > 0 ? append.entries().get((int) committed - 1).id() : append.prev();
        return log.contradictsCommitted(newest) || log.contradictsCommitted(append.terms(), Long.MAX_VALUE);
    }

    private boolean isRejected(long leader, long term, long termId) {
        return rejected != null
                && rejected.leader() == leader
                && rejected.term() == term
                && !Terms.differ(rejected.termId(), termId);
    }

    private void reject(Rejected sender, long now) {
        Rejected first = rejected;
        if (first == null || first.sinceNanos() == 0 || !isRejected(sender.leader(), sender.term(), sender.termId())) {
            rejected = sender;
            server.roles.becomeFollower(sender.term(), 0, "the leader contradicts a committed entry", now);
            server.rollCall.open(now);
        } else if (sender.sinceNanos() != 0
                && sender.sinceNanos() - first.sinceNanos()
                        > DEPOSED_LEADER_TIMEOUTS * server.settings.electionTimeoutNanos()) {
            throw conflictWith("the leader, member " + Long.toHexString(sender.leader()) + ",");
        }
    }

    static HistoryConflict conflictWith(String others) {
        return new HistoryConflict(others + " has other entries in the place of ones that this member has committed."
                + " Some members have continued from older data, for example from a snapshot of a volume");
    }
}
