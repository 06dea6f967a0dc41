package io.fairlead.raft.core;

/**
 * How long to wait for a leader before standing for election (§5.2), and for how long a live one is not to be replaced
 * (dissertation §4.2.3).
 */
final class ElectionTimer {
    /**
     * How many election timeouts a quiet follower waits, once to twice, before it asks whether it is still led, and a member
     * that was removed before it asks for votes again.
     */
    private static final int QUIET_TIMEOUTS = 64;

    /**
     * For how many election timeouts a member that has the entry which removes it listens for a leader. One that was added
     * again, and is taking in the log from before, hears of one sooner.
     */
    private static final int FAREWELL_TIMEOUTS = 5;

    /** The elections in a row that use the normal timeout. One split vote is common, and must not delay a failover. */
    private static final int NORMAL_ELECTIONS = 2;

    private static final int MAX_DOUBLINGS = 3;

    private final RaftServer server;
    private final SplitMix random;
    private final long timeoutNanos;

    private long deadline = Long.MAX_VALUE;
    private long stickyUntil = Progress.NEVER;
    private long lastLeaderContact = Progress.NEVER;
    private boolean rearmedAfterPause;
    private boolean suspended;
    private boolean unwanted;
    private boolean hasWaitedInVain;

    /** The terms in a row in which this member has voted, and in which no entry is known to be committed. */
    private int elections;

    private long lastVoteTerm;
    private long lastVoteNanos;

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

    /** Tells if this member has waited in vain since it last heard of a leader. */
    boolean hasWaitedInVain() {
        return hasWaitedInVain;
    }

    /** Begins to wait for the first time. The only voter knows that nobody else leads. */
    void begin(long now) {
        reset(now);
        if (server.candidacy.isOnlyVoter()) {
            deadline = now;
        }
    }

    /** Begins to wait anew; who may not stand for election does not wait, unless for a leader that no longer speaks to it. */
    void reset(long now) {
        if (suspended) {
            suspended = false;
            promise(lastLeaderContact); // What was said while the leader spoke is kept, and no more.
        }
        if (!server.candidacy.mayStand()) {
            deadline = server.candidacy.seemsRemoved() && !unwanted
                    ? now + FAREWELL_TIMEOUTS * timeoutNanos
                    : Long.MAX_VALUE;
        } else if (unwanted) {
            deadline = longAfter(now);
        } else {
            long wait = timeoutNanos << Math.max(0, failedElections() - NORMAL_ELECTIONS);
            deadline = now + wait + random.below(wait) + precedence();
        }
    }

    /**
     * This member has voted, for itself or another one. An election needs two syncs and a round trip. If that
     * takes longer than the timeout, every election is abandoned for the next one, so the timeout grows until one succeeds.
     */
    void voted(long now) {
        if (lastVoteTerm < server.term()) {
            elections = Math.min(failedElections() + 1, NORMAL_ELECTIONS + MAX_DOUBLINGS);
            lastVoteTerm = server.term();
            lastVoteNanos = now;
        }
        reset(now);
    }

    /** For a member that has just been elected, this is how long the election took. */
    long nanosSinceVote(long now) {
        return now - lastVoteNanos;
    }

    /** A leader that is replaced before it has committed an entry counts as a failed election. */
    private int failedElections() {
        if (elections > 0 && server.log.termAt(server.log.commitIndex()) >= lastVoteTerm) {
            elections = 0;
        }
        return elections;
    }

    private long longAfter(long now) {
        return now + QUIET_TIMEOUTS * timeoutNanos + random.below(QUIET_TIMEOUTS * timeoutNanos);
    }

    /**
     * The leader says that this member has no part in the group any more, which it had not heard: it disturbs the others
     * rarely from now on, until a leader speaks to it.
     */
    void retire(long now) {
        unwanted = true;
        reset(now);
    }

    /** Tells if no leader has spoken for as long as one needs who has something to say to this member. */
    boolean isForsaken(long now) {
        return now - lastLeaderContact >= FAREWELL_TIMEOUTS * timeoutNanos;
    }

    boolean isUnwanted() {
        return unwanted;
    }

    /** Others are wanted more: they go first, once. */
    private long precedence() {
        return !hasWaitedInVain && server.candidacy.othersHavePriority() ? timeoutNanos / 2 : 0;
    }

    /**
     * The wait is over: tells if it is for lack of a leader. A tick that comes late says that this process was paused,
     * not that the leader is silent: listen once more first.
     */
    boolean expire(long now) {
        if (suspended) {
            server.quiet.listen(now);
            return false;
        }
        boolean paused = now - deadline > timeoutNanos / 2;
        reset(now);
        if (paused && !rearmedAfterPause) {
            rearmedAfterPause = true;
            return false;
        }
        hasWaitedInVain = true;
        return true;
    }

    /** The leader spoke: no other one is to be elected for an election timeout. */
    void heardLeader(long now) {
        lastLeaderContact = now;
        rearmedAfterPause = false;
        hasWaitedInVain = false;
        unwanted = false;
        promise(now);
        reset(now);
    }

    /** The leader need not speak: it is there as long as its node is. */
    void suspend(long now) {
        suspended = true;
        deadline = longAfter(now);
        stickyUntil = Long.MAX_VALUE;
    }

    boolean isSuspended() {
        return suspended;
    }

    /**
     * The leader has to speak again, as if it had spoken last at {@code since}, or when it did. Nobody may stand for
     * election before what he promised the leader then is over: its lease rests on that.
     */
    void resume(long since) {
        long heard = Math.max(since, lastLeaderContact);
        reset(heard);
        promise(heard);
    }

    /** Votes for nobody for an election timeout. */
    void promise(long now) {
        stickyUntil = now + timeoutNanos;
    }

    /** Whoever campaigns has given up on the leader. */
    void forgetLeader() {
        stickyUntil = Progress.NEVER;
        suspended = false;
    }

    long promisedFor(long now) {
        return stickyUntil - now;
    }

    boolean hasPromised(long now) {
        return now < stickyUntil;
    }
}
