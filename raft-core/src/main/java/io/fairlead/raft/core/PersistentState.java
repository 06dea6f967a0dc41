package io.fairlead.raft.core;

import static io.fairlead.raft.core.Invariant.check;
import static io.fairlead.raft.core.Invariant.checkAtMost;
import static io.fairlead.raft.core.Invariant.checkEqual;

import io.fairlead.raft.message.Entry;
import io.fairlead.raft.message.EntryId;
import io.fairlead.raft.message.HardState;
import io.fairlead.raft.message.RaftMessage;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Holds the current term and vote (figure 2, persistent state). Collects their changes and those of the log into disk
 * batches, and delays the messages that depend on a batch until it is durable.
 */
final class PersistentState {
    private final ReplicatedLog log;
    private final Outbox outbox;

    private long currentTerm;
    private long votedFor;
    private long durableTerm;
    private HardState lastWritten;

    private long lastBatchNumber;
    private long firstUnsubmittedIndex;
    private long pendingTruncate;
    private @Nullable EntryId pendingReset;
    private boolean pendingEndOfRepair;
    private boolean pendingCommitIndex;

    /** Since when the commit index is ahead of the written one; {@code Long.MAX_VALUE} while it is not. */
    private long commitUnwrittenSince = Long.MAX_VALUE;

    private List<RaftMessage> messagesAfterSync = new ArrayList<>();

    PersistentState(HardState restored, ReplicatedLog log, Outbox outbox) {
        this.log = log;
        this.outbox = outbox;
        this.lastWritten = restored;
        this.currentTerm = restored.term();
        this.votedFor = restored.votedFor();
        this.durableTerm = currentTerm;
        this.firstUnsubmittedIndex = log.lastIndex() + 1;
        checkAtMost("term of the last entry", log.lastEntryId().term(), "current term", currentTerm);
    }

    long term() {
        return currentTerm;
    }

    long votedFor() {
        return votedFor;
    }

    boolean isTermDurable() {
        return durableTerm == currentTerm;
    }

    /**
     * Advances to {@code term} with the vote {@code vote} (0 for none). Does nothing if that is the current term.
     * Lowering the term, or clearing the vote within a term, would allow a second vote in that term (§5.1, §5.2).
     */
    void enterTerm(long term, long vote) {
        checkAtMost("current term", currentTerm, "new term", term);
        if (term > currentTerm) {
            currentTerm = term;
            votedFor = vote;
        }
    }

    /**
     * Records the vote of the current term, after checking the voting rules once more. Voting for two candidates could
     * elect two leaders (§5.2), and voting for an older log could lose committed entries (§5.4.1).
     */
    void vote(long term, long candidate, EntryId candidateLast) {
        checkEqual("term of the vote request", term, "current term", currentTerm);
        check(votedFor == 0 || votedFor == candidate, "a member may vote only once per term (§5.2)");
        check(candidateLast.isAtLeastAsUpToDateAs(log.lastEntryId()), "a vote requires an up-to-date log (§5.4.1)");
        votedFor = candidate;
    }

    /** Records a vote for {@code member} unless this term already has one, so that no other candidate can get it. */
    void voteIfNotVoted(long member) {
        if (votedFor == 0) {
            votedFor = member;
        }
    }

    /** Records the end of repair mode in the next disk batch, and returns the number of that batch. */
    long queueEndOfRepair() {
        pendingEndOfRepair = true;
        return lastBatchNumber + 1;
    }

    /** Makes the next disk batch sync the commit index, and returns the number of that batch. */
    long queueCommitIndex() {
        pendingCommitIndex = true;
        return lastBatchNumber + 1;
    }

    /**
     * Writes a commit index that no other write has carried for some time. Otherwise, after a restart, the last write of
     * an idle group would look uncommitted, and members with outdated disks could replace it without a conflict.
     */
    void queueCommitIndexIfIdle(long now, long idleNanos) {
        if (log.commitIndex() > lastWritten.commitIndex()) {
            commitUnwrittenSince = Math.min(commitUnwrittenSince, now);
            pendingCommitIndex |= now - commitUnwrittenSince >= idleNanos;
        }
    }

    /** Records that the next disk batch must remove the entries from {@code index} on. */
    void onTruncated(long index) {
        if (index < firstUnsubmittedIndex) {
            pendingTruncate = pendingTruncate == 0 ? index : Math.min(pendingTruncate, index);
            firstUnsubmittedIndex = index;
        }
    }

    /** Records that the next disk batch must discard the log and restart it after {@code lastIncluded}. */
    void queueLogReset(EntryId lastIncluded) {
        pendingReset = lastIncluded;
        pendingTruncate = 0;
        firstUnsubmittedIndex = log.lastIndex() + 1;
    }

    /**
     * Sends a message as soon as the current term is on disk. Otherwise this member could respond in one term, restart
     * in an earlier one, and accept entries from a deposed leader (figure 2, dissertation §3.8).
     */
    void sendWhenTermDurable(RaftMessage message) {
        if (durableTerm < currentTerm) {
            messagesAfterSync.add(message);
        } else {
            outbox.send(message);
        }
    }

    /** Sends a message once all changes up to the end of this step are on disk. */
    void sendWhenDurable(RaftMessage message) {
        messagesAfterSync.add(message);
    }

    /** Submits all changes of this step to the disk, as one batch. */
    void persist() {
        List<Entry> entries = firstUnsubmittedIndex > log.lastIndex()
                ? List.of()
                : log.tail().entries(firstUnsubmittedIndex, Integer.MAX_VALUE);
        boolean termOrVoteChanged = currentTerm != lastWritten.term() || votedFor != lastWritten.votedFor();
        // A new commit index alone can wait: a restarted member learns it from the leader (dissertation §3.8).
        boolean mustSync = termOrVoteChanged
                || !entries.isEmpty()
                || pendingTruncate != 0
                || pendingReset != null
                || pendingCommitIndex
                || pendingEndOfRepair;
        if (!mustSync && messagesAfterSync.isEmpty()) {
            return;
        }
        HardState hardState = new HardState(currentTerm, votedFor, log.commitIndex());
        boolean changed = mustSync && !hardState.equals(lastWritten);
        if (changed) {
            lastWritten = hardState;
            commitUnwrittenSince = Long.MAX_VALUE;
        }
        List<RaftMessage> messages = messagesAfterSync;
        messagesAfterSync = new ArrayList<>();
        lastBatchNumber++;
        log.onWriteSubmitted(lastBatchNumber, currentTerm);
        outbox.persist(new PersistBatch(
                lastBatchNumber,
                pendingReset,
                pendingTruncate,
                entries,
                changed ? hardState : null,
                pendingEndOfRepair,
                mustSync,
                messages));
        pendingCommitIndex = false;
        pendingEndOfRepair = false;
        firstUnsubmittedIndex = log.lastIndex() + 1;
        pendingTruncate = 0;
        pendingReset = null;
    }

    /** Called when all disk batches up to this number are durable. */
    void onPersisted(long batch) {
        durableTerm = Math.max(durableTerm, log.onPersisted(batch));
    }
}
