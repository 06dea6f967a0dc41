package io.fairlead.raft.core;

import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.EntryId;
import io.fairlead.raft.message.RaftMessage;
import io.fairlead.raft.message.Refusal;
import io.fairlead.raft.message.RequestPreVote;
import io.fairlead.raft.message.RequestPreVoteReply;
import io.fairlead.raft.message.RequestVote;
import io.fairlead.raft.message.RequestVoteReply;
import io.fairlead.raft.message.TimeoutNow;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** Runs leader elections, as a candidate and as a voter (§5.2, §5.4.1), with pre-vote (dissertation §9.6). */
final class Elections {
    private final RaftServer server;
    private final ReplicatedLog log;
    private final long self;

    /** The voters that rejected this member's latest campaign, with their reasons. */
    private final TreeMap<Long, Refusal> rejections = new TreeMap<>();

    /** The latest request of each candidate that waits for the {@link ElectionRollCall}. */
    private final TreeMap<Long, RaftMessage> deferredRequests = new TreeMap<>();

    Elections(RaftServer server) {
        this.server = server;
        this.log = server.log;
        this.self = server.settings.memberId();
    }

    /**
     * Returns whether this member may campaign now. In repair mode it may not: it could win although it has lost
     * committed entries (§5.4.1). An incoming snapshot is about to replace its log and its configuration.
     */
    boolean mayCampaign() {
        return server.eligibility.isEligible()
                && server.leadership() == null
                && !server.snapshotHandler.isInProgress()
                && !server.repair.isActive()
                && !server.disk.isStalled();
    }

    /** Returns the voters that rejected the latest campaign, with their reasons, for diagnostics. */
    SortedMap<Long, Refusal> voteRejections() {
        return rejections;
    }

    private void recordVote(Role.Campaign campaign, long voter, Refusal refusal) {
        campaign.recordVote(voter, refusal == Refusal.NONE);
        if (refusal != Refusal.NONE) {
            rejections.put(voter, refusal);
        }
    }

    /**
     * Starts a pre-vote, which asks whether this member could win the next term without entering that term. Without
     * pre-vote, a partitioned member would keep incrementing its term, and would depose a working leader when it
     * reconnects (dissertation §9.6).
     */
    void startPreVote(long now) {
        server.rollCall.keepProbing(now);
        Role.PreCandidate campaign = server.roles.becomePreCandidate("election timeout elapsed without a leader", now);
        rejections.clear();
        campaign.recordVote(self, true);
        for (Long voter : otherVoters()) {
            server.sendWhenTermDurable(new RequestPreVote(self, voter, server.term() + 1, log.lastEntryId()));
        }
        tallyVotes(campaign, now);
    }

    /**
     * Starts an election in the next term. The requests are sent, and this member's own vote counts, only after the
     * term and the vote are durable. Otherwise it could crash, forget its vote and vote again in the same term (figure
     * 2, dissertation §3.8).
     */
    void startElection(boolean transfer, long now) {
        rejections.clear();
        server.roles.becomeCandidate(transfer, now);
        for (Long voter : otherVoters()) {
            server.sendWhenDurable(new RequestVote(self, voter, server.term(), log.lastEntryId(), transfer));
        }
    }

    /** Counts this candidate's own vote, now that its term and vote are on disk. */
    void onOwnVoteDurable(long now) {
        if (server.roles.currentRole() instanceof Role.Candidate campaign) {
            campaign.recordVote(self, true);
            tallyVotes(campaign, now);
        }
    }

    private SortedSet<Long> otherVoters() {
        Configuration configuration = server.configuration();
        SortedSet<Long> others = new TreeSet<>(configuration.voters());
        others.addAll(configuration.outgoingVoters());
        others.remove(self);
        return others;
    }

    /** Continues what has waited for the roll call. Called at the end of every step. */
    void resumeAfterRollCall(long now) {
        if (!server.rollCall.isOpen()) {
            deferredRequests.clear();
        } else if (!server.rollCall.isWaiting()) {
            while (!deferredRequests.isEmpty()) {
                server.onMessage(deferredRequests.pollFirstEntry().getValue(), now);
            }
            if (server.roles.currentRole() instanceof Role.PreCandidate campaign && mayCampaign()) {
                tallyVotes(campaign, now);
            }
        }
    }

    /** Returns whether a request must wait for the roll call. A rejection would cost its sender a whole timeout. */
    private boolean deferForRollCall(RaftMessage request, long now) {
        server.rollCall.keepProbing(now);
        server.rollCall.onElectionPossible(now);
        boolean waits = server.rollCall.isWaiting() && !server.eligibility.isLeaderSticky(now);
        if (waits) {
            deferredRequests.put(request.from(), request);
        }
        return waits;
    }

    void onRequestPreVote(RequestPreVote request, long now) {
        if (deferForRollCall(request, now)) {
            return;
        }
        Refusal refusal = preVoteRejectionReason(request, now);
        // A grant carries the requested term, so that the requester can tell it from a grant for another term. A
        // rejection carries this member's term, so that a requester with a stale term can catch up. Otherwise the
        // member with the best log could be rejected forever (pre-vote: dissertation §9.6).
        long term = refusal == Refusal.NONE ? request.term() : server.term();
        server.sendWhenTermDurable(new RequestPreVoteReply(self, request.from(), term, refusal, server.leader()));
        if (shouldCampaignInstead(request, now)) {
            startPreVote(now);
        }
    }

    /** Returns whether the group may be waiting for this member's longer log, so that it should not await its timeout. */
    private boolean shouldCampaignInstead(RequestPreVote request, long now) {
        return (server.rollCall.isOpen() || server.eligibility.isLastResort())
                && !isLogUpToDate(request.last())
                && server.configuration().isVoter(request.from())
                && server.roles.currentRole() instanceof Role.Follower
                && !server.timer.isWithinStickyPeriod(now)
                && server.timer.nanosSinceVote(now) >= server.settings.electionTimeoutNanos()
                && mayCampaign();
    }

    /**
     * Returns the reason to reject a pre-vote, or {@code NONE} to grant it. A pre-vote changes neither the term, the
     * vote nor the election timer, so it can be granted to several members.
     */
    private Refusal preVoteRejectionReason(RequestPreVote request, long now) {
        if (request.term() <= server.term() && !hasVotedForRequester(request)) {
            return Refusal.STALE_TERM;
        }
        if (!server.repair.mayVoteFor(request.last())) {
            return Refusal.IN_REPAIR;
        }
        if (server.disk.isStalled()) {
            // This member could not sync its vote, so the candidate would increment its term without getting it.
            return Refusal.DISK_STALLED;
        }
        if (server.eligibility.isLeaderSticky(now) && request.from() != server.leader()) {
            return stickyLeaderRejectionReason(request.from(), request.last());
        }
        if (isNonVoterWithEmptyLog(request.from(), request.last())) {
            return Refusal.REMOVED;
        }
        if (!isLogUpToDate(request.last())) {
            return Refusal.LOG_BEHIND;
        }
        if (!server.rollCall.supports(request.from(), request.last(), now)) {
            return Refusal.LOG_BEHIND;
        }
        return shouldCampaignFirst(request) ? Refusal.LOWER_PRIORITY : Refusal.NONE;
    }

    /** Returns the reason to give a candidate that is rejected because of leader stickiness. */
    private Refusal stickyLeaderRejectionReason(long candidate, EntryId last) {
        // No quorum confirms a sole voter. If its disk was rolled back, it has forgotten members, not removed them.
        boolean mayHaveForgotten = server.eligibility.isOnlyVoter()
                && (last.index() > log.commitIndex() || log.contradictsCommitted(last));
        if (server.leadership() != null && server.eligibility.isRemoved(candidate) && !mayHaveForgotten) {
            return Refusal.REMOVED;
        }
        return server.leader() == 0 ? Refusal.RECENTLY_RESTARTED : Refusal.LEADER_ALIVE;
    }

    /**
     * Returns whether this member should campaign instead of the requester: their logs are equal and it has the higher
     * priority. This ends with its first election timeout, so that it cannot block elections.
     */
    private boolean shouldCampaignFirst(RequestPreVote request) {
        Configuration configuration = server.configuration();
        return configuration.isVoter(request.from())
                && configuration.priority(request.from()) < configuration.priority(self)
                && request.last().equals(log.lastEntryId())
                && !server.timer.hasTimedOut()
                && !server.log.isApplying()
                && mayCampaign();
    }

    /**
     * Returns whether the pre-vote is for the current term, and from the candidate that already has this member's vote.
     */
    private boolean hasVotedForRequester(RequestPreVote request) {
        return request.term() == server.term() && server.votedFor() == request.from();
    }

    private boolean isLogUpToDate(EntryId candidateLast) {
        return candidateLast.isAtLeastAsUpToDateAs(log.lastEntryId());
    }

    void onRequestPreVoteReply(RequestPreVoteReply reply, long now) {
        // Only a rejection carries the voter's own term. A grant echoes the proposed term; adopting that without a
        // majority would cause the disruption that pre-vote prevents (dissertation §9.6).
        if (!reply.granted() && reply.term() > server.term()) {
            server.roles.becomeFollower(reply.term(), 0, "a voter has a higher term", now);
            return;
        }
        if (reply.refusal() == Refusal.REMOVED && reply.leader() == reply.from() && reply.term() == server.term()) {
            onRemovedFromGroup(reply.leader(), now);
        }
        if (server.roles.currentRole() instanceof Role.PreCandidate campaign
                && (!reply.granted() || reply.term() == server.term() + 1)) {
            recordVote(campaign, reply.from(), reply.refusal());
            tallyVotes(campaign, now);
        }
    }

    /**
     * Handles the removal of this member from the group. The removal is not reported if the member never was a voter:
     * an attempt to add it was aborted or lost in a leader change, and may be repeated.
     *
     * @param leader the leader that reported the removal, or 0 if it is known only from the log
     */
    void onRemovedFromGroup(long leader, long now) {
        boolean firstNotice = !server.timer.isMemberRemoved();
        server.timer.markRemoved(now);
        if (firstNotice && server.eligibility.computeAndCacheWasVoter()) {
            server.outbox.onRemovedFromGroup(leader);
        }
    }

    void onRequestVote(RequestVote request, long now) {
        if (deferForRollCall(request, now)) {
            return;
        }
        // This member remembers only its vote in the current term, so a vote in an earlier term could be its second
        // one. The rejection tells the candidate the current term (§5.1).
        if (request.term() < server.term()) {
            rejectVote(request, Refusal.STALE_TERM);
            return;
        }
        // While a leader is alive, reject candidates without adopting their term, which would depose that leader
        // (dissertation §4.2.3). There are two exceptions, and neither can break a lease:
        // - In a leadership transfer, the leader has requested this election and has stopped using its lease.
        // - If the candidate is the known leader itself, it has restarted or stepped down.
        boolean sticky =
                server.eligibility.isLeaderSticky(now) && !request.transfer() && request.from() != server.leader();
        if (request.term() > server.term()) {
            if (sticky) {
                rejectVote(request, stickyLeaderRejectionReason(request.from(), request.last()));
                return;
            }
            server.roles.becomeFollower(request.term(), 0, "a candidate has a higher term", now);
        }
        Refusal refusal = voteRejectionReason(request, now);
        if (refusal != Refusal.NONE) {
            rejectVote(request, refusal);
            return;
        }
        server.persistent.vote(request.term(), request.from(), request.last());
        // Only a granted vote restarts the timer (figure 2). Otherwise a candidate that cannot win could keep the other
        // members from campaigning.
        server.timer.onVoteCast(now);
        // Sync the vote before responding, or this member could restart and vote again in this term (figure 2).
        server.sendWhenDurable(
                new RequestVoteReply(self, request.from(), server.term(), Refusal.NONE, server.leader()));
    }

    /** Returns the reason to reject a vote request of the current term, or {@code NONE} to grant it (figure 2). */
    private Refusal voteRejectionReason(RequestVote request, long now) {
        if (!server.repair.mayVoteFor(request.last())) {
            return Refusal.IN_REPAIR;
        }
        // One vote per term. Any two majorities share a voter, so a second vote is all that it would take to elect two
        // leaders in one term (Election Safety, §5.2).
        if (server.votedFor() != 0 && server.votedFor() != request.from()) {
            return Refusal.ALREADY_VOTED;
        }
        // This term already has a leader, so no other candidate can win it.
        if (server.leader() != 0) {
            return Refusal.LEADER_ALIVE;
        }
        if (isNonVoterWithEmptyLog(request.from(), request.last())) {
            return Refusal.REMOVED;
        }
        if (!server.rollCall.supports(request.from(), request.last(), now)) {
            return Refusal.LOG_BEHIND;
        }
        // Every majority includes a voter that has all committed entries. That voter must reject a candidate with an
        // older log, which as leader would overwrite them (Leader Completeness, §5.4.1).
        return isLogUpToDate(request.last()) ? Refusal.NONE : Refusal.LOG_BEHIND;
    }

    /**
     * Returns whether a candidate has an empty log and is not a known voter, which means that it was bootstrapped with
     * other members. An unknown candidate that has entries is accepted, because this member may lack the entry that
     * added it (dissertation §4.1).
     */
    private boolean isNonVoterWithEmptyLog(long candidate, EntryId last) {
        Configuration configuration = server.configuration();
        return last.index() == 0 && !configuration.voters().isEmpty() && !configuration.isVoter(candidate);
    }

    private void rejectVote(RequestVote request, Refusal refusal) {
        server.sendWhenTermDurable(new RequestVoteReply(self, request.from(), server.term(), refusal, server.leader()));
    }

    void onRequestVoteReply(RequestVoteReply reply, long now) {
        if (reply.term() > server.term()) {
            server.roles.becomeFollower(reply.term(), 0, "a voter has a higher term", now);
            return;
        }
        // Ignore a vote from an earlier term: in this term, the voter may have chosen another candidate (§5.1, §5.2).
        if (server.roles.currentRole() instanceof Role.Candidate campaign
                && (!reply.granted() || reply.term() == server.term())) {
            recordVote(campaign, reply.from(), reply.refusal());
            tallyVotes(campaign, now);
        }
    }

    /**
     * Starts an election for a leadership transfer (dissertation §3.10). Pre-vote is skipped, because the voters are
     * still in contact with the leader and would reject it.
     */
    void onTimeoutNow(TimeoutNow message, long now) {
        if (message.term() == server.term() && mayCampaign() && !server.eligibility.isLastResort()) {
            startElection(true, now);
        }
    }

    private void tallyVotes(Role.Campaign campaign, long now) {
        Quorum.Outcome outcome =
                Quorum.countVotes(server.configuration(), campaign.granted::contains, campaign.rejected::contains);
        if (outcome == Quorum.Outcome.LOST) {
            server.roles.becomeFollower(
                    server.term(), 0, "a majority rejected the vote request: " + campaign.rejected, now);
        } else if (outcome == Quorum.Outcome.WON && campaign instanceof Role.Candidate) {
            // If this member's own vote is not durable yet, onOwnVoteDurable completes the election later.
            if (campaign.granted.contains(self)) {
                server.roles.becomeLeader("elected by " + campaign.granted, now);
            }
        } else if (outcome == Quorum.Outcome.WON) {
            server.rollCall.onElectionPossible(now);
            if (!server.rollCall.isWaiting() && server.rollCall.supports(self, log.lastEntryId(), now)) {
                startElection(false, now);
            }
        }
    }
}
