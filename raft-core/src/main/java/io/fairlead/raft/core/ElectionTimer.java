package io.fairlead.raft.core;

/**
 * Tracks the randomized election timeout (§5.2), and the period after contact with a leader in which this member
 * rejects other candidates (leader stickiness, dissertation §4.2.3).
 */
final class ElectionTimer {
    /**
     * The minimum number of election timeouts before a quiesced follower checks its leader, or a removed member
     * campaigns again. The actual wait is random, up to twice as long.
     */
    private static final int LONG_WAIT_TIMEOUTS = 64;

    /**
     * The number of election timeouts without leader contact after which a member accepts a removal that is in its log.
     * A member that was added again, and is only replaying its old removal, is contacted sooner.
     */
    private static final int REMOVAL_GRACE_TIMEOUTS = 5;

    /**
     * The number of consecutive elections that use the normal timeout. One split vote is common, and must not delay a
     * failover.
     */
    private static final int NORMAL_ELECTIONS = 2;

    private static final int MAX_DOUBLINGS = 3;

    /** The number of election timeouts that a voter with priority 0 leaves to the others. */
    private static final int LAST_RESORT_TIMEOUTS = 4;

    private final RaftServer server;
    private final SplitMix random;
    private final long timeoutNanos;

    private long deadline = Long.MAX_VALUE;
    private long stickyUntil = Progress.NEVER;
    private long lastLeaderContact = Progress.NEVER;
    private boolean rearmedAfterPause;
    private boolean postponedForReplay;
    private boolean suspended;
    private boolean removed;
    private boolean hasTimedOut;

    /** The number of consecutive terms in which this member has voted and no entry is known to be committed. */
    private int elections;

    private long lastVoteTerm;
    private long lastVoteNanos = Progress.NEVER;

    ElectionTimer(RaftServer server, SplitMix random) {
        this.server = server;
        this.random = random;
        this.timeoutNanos = server.settings.electionTimeoutNanos();
    }

    long deadline() {
        return deadline;
    }

    long lastLeaderContact() {
        return lastLeaderContact;
    }

    /** Returns whether the election timer has expired since the last contact with a leader. */
    boolean hasTimedOut() {
        return hasTimedOut;
    }

    /** Starts the election timer. A sole voter campaigns immediately, because there can be no other leader. */
    void start(long now) {
        reset(now);
        if (server.eligibility.isOnlyVoter()) {
            deadline = now;
        }
    }

    /**
     * Restarts the election timer with a random timeout. With equal timeouts, candidates could split the vote forever
     * (§5.2). A member that is not eligible for leadership has no deadline, except to confirm its own removal.
     */
    void reset(long now) {
        if (suspended) {
            suspended = false;
            // Quiescence ends, so stickiness again expires one timeout after the last leader contact.
            startLeaderStickiness(lastLeaderContact);
        }
        if (!server.eligibility.isEligible()) {
            deadline = server.eligibility.isRemovedAccordingToLog() && !removed
                    ? now + REMOVAL_GRACE_TIMEOUTS * timeoutNanos
                    : Long.MAX_VALUE;
        } else if (removed) {
            deadline = randomExtendedDeadline(now);
        } else {
            long wait = timeoutNanos << Math.max(0, refreshFailedElectionCount() - NORMAL_ELECTIONS);
            deadline = now + wait + random.nextBelow(wait) + priorityDelayNanos();
        }
    }

    /**
     * Restarts the election timer after this member has voted. An election needs two syncs and a round trip. If that
     * takes longer than the timeout, every election is abandoned for the next one, so the timeout grows until one
     * succeeds.
     */
    void onVoteCast(long now) {
        if (lastVoteTerm < server.term()) {
            elections = Math.min(refreshFailedElectionCount() + 1, NORMAL_ELECTIONS + MAX_DOUBLINGS);
            lastVoteTerm = server.term();
            lastVoteNanos = now;
        }
        reset(now);
    }

    /** Returns the time since this member last voted. On a new leader, this is the duration of its election. */
    long nanosSinceVote(long now) {
        return now - lastVoteNanos;
    }

    /** Returns the number of failed elections in a row, after resetting it if the latest election led to a commit. */
    private int refreshFailedElectionCount() {
        if (elections > 0 && server.log.termAt(server.log.commitIndex()) >= lastVoteTerm) {
            elections = 0;
        }
        return elections;
    }

    private long randomExtendedDeadline(long now) {
        return now + LONG_WAIT_TIMEOUTS * timeoutNanos + random.nextBelow(LONG_WAIT_TIMEOUTS * timeoutNanos);
    }

    /** Marks this member as removed from the group. It then campaigns rarely or never, until a leader contacts it. */
    void markRemoved(long now) {
        removed = true;
        reset(now);
    }

    /** Returns whether so much time has passed without leader contact that a removal in the log is taken as final. */
    boolean isRemovalGraceOver(long now) {
        return now - lastLeaderContact >= REMOVAL_GRACE_TIMEOUTS * timeoutNanos;
    }

    boolean isMemberRemoved() {
        return removed;
    }

    /**
     * Returns the extra delay that lets voters with a higher priority campaign first. */
    private long priorityDelayNanos() {
        if (server.eligibility.isLastResort()) {
            return LAST_RESORT_TIMEOUTS * timeoutNanos;
        }
        return !hasTimedOut && server.eligibility.hasHigherPriorityVoter() ? timeoutNanos / 2 : 0;
    }

    /**
     * Handles the expiry of the timer, and returns whether the leader should be considered lost. A very late tick means
     * that this process was paused and may have unread heartbeats, so the member first waits once more.
     */
    boolean onDeadline(long now) {
        if (suspended) {
            server.quiescence.resumeTimerAndProbeLeader(now);
            return false;
        }
        boolean paused = now - deadline > timeoutNanos / 2;
        reset(now);
        if (paused && !rearmedAfterPause) {
            rearmedAfterPause = true;
            return false;
        }
        if (server.log.isApplying() && !postponedForReplay && !server.eligibility.isOnlyVoter()) {
            // Entries have waited for a whole timeout, so this member could serve nothing as the leader. The delay
            // also covers that of the members with a lower priority.
            postponedForReplay = true;
            deadline = now + timeoutNanos + timeoutNanos / 2;
            return false;
        }
        hasTimedOut = true;
        return true;
    }

    /** Records contact with the leader, which restarts the election timer and the stickiness period. */
    void onLeaderContact(long now) {
        lastLeaderContact = now;
        rearmedAfterPause = false;
        postponedForReplay = false;
        hasTimedOut = false;
        removed = false;
        startLeaderStickiness(now);
        reset(now);
    }

    /** Suspends the election timer for quiescence. The leader is assumed to be alive as long as its node is. */
    void suspend(long now) {
        suspended = true;
        deadline = randomExtendedDeadline(now);
        stickyUntil = Long.MAX_VALUE;
    }

    boolean isSuspended() {
        return suspended;
    }

    /**
     * Resumes the election timer after quiescence, counting from {@code since} or from the last leader contact,
     * whichever is later. An earlier start could let this member campaign while the leader's lease is still valid.
     */
    void resume(long since) {
        long contactNanos = Math.max(since, lastLeaderContact);
        reset(contactNanos);
        startLeaderStickiness(contactNanos);
    }

    /** Starts the leader stickiness period, in which this member rejects candidates for one election timeout. */
    void startLeaderStickiness(long now) {
        stickyUntil = now + timeoutNanos;
    }

    /** Ends leader stickiness, because this member is starting a campaign itself. */
    void endLeaderStickiness() {
        stickyUntil = Progress.NEVER;
        suspended = false;
    }

    long remainingStickinessNanos(long now) {
        return stickyUntil - now;
    }

    boolean isWithinStickyPeriod(long now) {
        return now < stickyUntil;
    }
}
