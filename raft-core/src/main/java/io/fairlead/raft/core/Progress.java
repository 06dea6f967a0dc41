package io.fairlead.raft.core;

import io.fairlead.raft.message.RepairState;

/**
 * The leader's view of one peer's replication progress (figure 2, volatile state on leaders). Each term starts with new
 * progress, because another leader may have overwritten the entries that the peer acknowledged before.
 */
final class Progress {
    /**
     * The way in which the leader replicates to a peer.
     *
     * <ul>
     *   <li>{@code PROBE}: the last matching entry is unknown, so one message is sent at a time.
     *   <li>{@code REPLICATE}: the logs match, so messages are pipelined.
     *   <li>{@code SNAPSHOT}: the peer is fetching a snapshot, so no entries are sent.
     * </ul>
     */
    enum State {
        PROBE,
        REPLICATE,
        SNAPSHOT
    }

    /** A timestamp that means "never". It precedes all real times, and subtracting it does not overflow. */
    static final long NEVER = Long.MIN_VALUE / 4;

    final long peer;
    final Inflights inflights;

    private State state = State.PROBE;
    private long matchIndex;
    private long acknowledgedIndex;
    private RepairState repairState = RepairState.UNVERIFIED;
    private long nextIndex;
    private long pendingSnapshot;
    private long pendingSnapshotSince;

    /** Whether probing is paused until the peer's next response. */
    boolean probeSent;
    /** Whether entries for this peer are being read from disk. */
    boolean diskReadPending;
    /** The start index of the last disk read for this peer that returned no entries, or 0 if there was none. */
    long failedReadIndex;
    /** The log index at which two disk reads have failed. The peer needs a snapshot that includes it. */
    long unreadableIndex;
    /** Whether the leader is waiting for a snapshot to be taken for this peer. */
    boolean snapshotRequested;
    /** The send time of the newest message that the peer acknowledged. Leases must use only this timestamp. */
    long ackedSendNanos = NEVER;
    /**
     * The send time of the newest message whose response counts toward a quorum. It is also set when the leader starts
     * tracking the peer or leaves quiescence.
     */
    long quorumContactNanos;
    /** The send time of the newest message that the peer responded to, even in repair mode. */
    long contactNanos;
    /**
     * The arrival time of the newest response that counts toward a quorum. Check-quorum uses this, so that latency is
     * not mistaken for a failure.
     */
    long quorumArrivalNanos;
    /** The newest read round the peer has confirmed. */
    long ackedRound;

    /** Whether this peer was in the quorum that confirmed the last read round. */
    boolean inLastReadQuorum;

    /** Whether this peer was in the quorum that committed the newest committed entry. */
    boolean inLastCommitQuorum;

    /** Whether {@link DeferredAppends} holds back this peer's new entries. */
    boolean isDeferred;

    /** The index of the entry that removes this peer, or {@code Long.MAX_VALUE} while it is a member. */
    long removalIndex = Long.MAX_VALUE;
    /** The time at which the leader stops trying to notify this peer of its removal. */
    long removalDeadline = Long.MAX_VALUE;
    /** The highest commit index that was sent to this peer. */
    long commitSent;
    /** The highest index whose commit a proposal or read on this peer is waiting for. */
    long commitAwaited;
    /** Whether the peer has confirmed that it is quiesced. */
    boolean quiesced;

    /** Whether the peer's state machine is far behind the leader's, according to the {@link ReplayMonitor}. */
    boolean isReplaying;
    /** How long the peer's oldest unsynced write has been waiting, according to its last response. */
    long unsyncedNanos;

    Progress(long peer, long nextIndex, long nowNanos, int maxInflightMessages, long maxInflightBytes) {
        this.peer = peer;
        this.nextIndex = nextIndex;
        this.contactNanos = nowNanos;
        this.quorumContactNanos = nowNanos;
        this.quorumArrivalNanos = nowNanos;
        this.inflights = new Inflights(maxInflightMessages, maxInflightBytes);
    }

    State state() {
        return state;
    }

    long matchIndex() {
        return matchIndex;
    }

    /**
     * Returns the highest acknowledged index that counts toward a commit. Acknowledgments from a peer that may have
     * lost its term or vote are excluded: it may already have helped to elect a newer leader (ADR 0008).
     */
    long acknowledgedIndex() {
        return acknowledgedIndex;
    }

    /** Returns whether the peer has reported intact data, so that it can vote and become the leader. */
    boolean hasIntactData() {
        return repairState == RepairState.INTACT;
    }

    /** Returns whether the peer has not reported its repair state yet, or has started with an empty disk. */
    boolean isDataUnverified() {
        return repairState == RepairState.UNVERIFIED;
    }

    /** Returns whether the peer's responses count toward a quorum. False until it has reported its repair state. */
    boolean countsTowardQuorum() {
        return repairState.countsTowardQuorum();
    }

    long nextIndex() {
        return nextIndex;
    }

    long pendingSnapshotIndex() {
        return pendingSnapshot;
    }

    long pendingSnapshotSince() {
        return pendingSnapshotSince;
    }

    /** Returns whether the peer was removed, and is tracked only until it has been notified. */
    boolean isBeingRemoved() {
        return removalIndex != Long.MAX_VALUE;
    }

    /**
     * Returns whether the peer needs the commit index immediately: a request is waiting for it there, or it commits a
     * configuration, after which this leader may send the peer nothing more.
     */
    boolean isWaitingForCommit(long configurationIndex) {
        return commitSent < Math.max(commitAwaited, configurationIndex);
    }

    /** Restarts the snapshot timeout, because the peer has reported progress. */
    void onSnapshotProgress(long nowNanos) {
        pendingSnapshotSince = nowNanos;
    }

    /** Returns whether flow control allows another AppendEntries message to this peer. */
    boolean canSendAppend() {
        if (state == State.REPLICATE) {
            return !inflights.isFull() && !diskReadPending;
        }
        return state == State.PROBE && !probeSent && !diskReadPending;
    }

    /** Records the peer's response to a message that was sent at {@code sentAtNanos}. */
    void recordResponse(long sentAtNanos, long round, long unsynced, RepairState reportedState, long now) {
        unsyncedNanos = unsynced;
        repairState = reportedState;
        boolean countsTowardQuorum = countsTowardQuorum();
        if (sentAtNanos != 0) { // A send time of 0 means that the response belongs to no particular request.
            contactNanos = Math.max(contactNanos, sentAtNanos);
        }
        if (countsTowardQuorum && sentAtNanos != 0) {
            ackedSendNanos = Math.max(ackedSendNanos, sentAtNanos);
            quorumContactNanos = Math.max(quorumContactNanos, sentAtNanos);
            quorumArrivalNanos = now;
        }
        if (countsTowardQuorum) {
            ackedRound = Math.max(ackedRound, round);
        }
    }

    /**
     * Resets the match index and probes again, because the peer has lost entries that it had acknowledged. Those
     * acknowledgments still count toward a commit. That is safe because {@link RepairMode#mayVoteFor} keeps the peer
     * from voting for a candidate that lacks the entries (§5.4.1, ADR 0008).
     */
    void onEntriesLost(long rejected) {
        matchIndex = 0;
        reset(State.PROBE);
        nextIndex = rejected + 1;
    }

    /**
     * Records that entries up to {@code lastIndex} were sent. Only nextIndex may advance: the message can be lost, and
     * the leader commits by the acknowledged indexes (figure 2).
     */
    void onEntriesSent(long lastIndex, int bytes, long now) {
        if (state == State.REPLICATE) {
            inflights.add(lastIndex, bytes, now);
            nextIndex = lastIndex + 1;
        } else {
            probeSent = true;
        }
    }

    /** Records that the peer has all entries up to {@code index}, and returns whether that may be new progress. */
    boolean updateMatchIndex(long index, long now) {
        boolean advanced = index > matchIndex || index > acknowledgedIndex;
        matchIndex = Math.max(matchIndex, index);
        if (countsTowardQuorum()) {
            acknowledgedIndex = Math.max(acknowledgedIndex, index);
        }
        nextIndex = Math.max(nextIndex, index + 1);
        probeSent = false;
        inflights.releaseUpTo(index, now);
        return advanced;
    }

    void becomeReplicate() {
        reset(State.REPLICATE);
        nextIndex = matchIndex + 1;
    }

    void becomeProbe() {
        long next = state == State.SNAPSHOT ? Math.max(matchIndex, pendingSnapshot) + 1 : matchIndex + 1;
        reset(State.PROBE);
        nextIndex = next;
    }

    /** Resumes probing from the match index, because the peer did not install the snapshot. */
    void onSnapshotFailed() {
        pendingSnapshot = 0;
        becomeProbe();
    }

    void becomeSnapshot(long index, long nowNanos) {
        reset(State.SNAPSHOT);
        pendingSnapshot = index;
        pendingSnapshotSince = nowNanos;
    }

    /** Moves nextIndex back after a rejected append (§5.3). Returns false if the rejection is stale and was ignored. */
    boolean onAppendRejected(long rejected, long nextProbe) {
        if (state == State.REPLICATE) {
            if (rejected <= matchIndex) {
                return false;
            }
            becomeProbe();
            return true;
        }
        if (state == State.SNAPSHOT || rejected != nextIndex - 1) {
            return false;
        }
        nextIndex = Math.max(Math.min(rejected, nextProbe + 1), matchIndex + 1);
        probeSent = false;
        return true;
    }

    private void reset(State next) {
        state = next;
        probeSent = false;
        pendingSnapshot = 0;
        inflights.clear();
    }

    @Override
    public String toString() {
        return peer + " " + state + " match=" + matchIndex + " next=" + nextIndex + " inflight=" + inflights.count();
    }
}
