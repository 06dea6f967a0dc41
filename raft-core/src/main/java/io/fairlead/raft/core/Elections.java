package io.fairlead.raft.core;

import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.EntryId;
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

/** Standing for election, and voting (§5.2, §5.4.1; pre-vote: dissertation §9.6). */
final class Elections {
    private final RaftServer server;
    private final ReplicatedLog log;
    private final long self;

    /** Who refused in the newest campaign, and why. */
    private final TreeMap<Long, Refusal> refusals = new TreeMap<>();

    Elections(RaftServer server) {
        this.server = server;
        this.log = server.log;
        this.self = server.settings.memberId();
    }

    /** Tells if this member may campaign now. */
    boolean mayCampaign() {
        return server.candidacy.mayStand()
                && server.leadership() == null
                && !server.incoming.isUnderWay()
                && !server.repair.isNeeded()
                && !server.disk.isSick();
    }

    /** Who refused in the newest campaign, and why: for {@link Explanation}. */
    SortedMap<Long, Refusal> refusals() {
        return refusals;
    }

    private void note(Role.Campaign campaign, long voter, Refusal refusal) {
        campaign.record(voter, refusal == Refusal.NONE);
        if (refusal != Refusal.NONE) {
            refusals.put(voter, refusal);
        }
    }

    /** The election timeout passed: ask first whether an election could be won. */
    void startPreVote(long now) {
        Role.PreCandidate campaign = server.roles.becomePreCandidate("election timeout elapsed without a leader", now);
        refusals.clear();
        campaign.record(self, true);
        for (Long voter : otherVoters()) {
            server.send(new RequestPreVote(self, voter, server.term() + 1, log.last()));
        }
        conclude(campaign, now);
    }

    /** Stands for election; the requests leave, and the own vote counts, when term and vote are durable. */
    void startElection(boolean transfer, long now) {
        refusals.clear();
        server.roles.becomeCandidate(transfer, now);
        for (Long voter : otherVoters()) {
            server.sendWhenDurable(new RequestVote(self, voter, server.term(), log.last(), transfer));
        }
    }

    /** Term and vote of this campaign are on disk. */
    void onOwnVoteDurable(long now) {
        if (server.roles.current() instanceof Role.Candidate campaign) {
            campaign.record(self, true);
            conclude(campaign, now);
        }
    }

    private SortedSet<Long> otherVoters() {
        Configuration configuration = server.configuration();
        SortedSet<Long> others = new TreeSet<>(configuration.voters());
        others.addAll(configuration.outgoingVoters());
        others.remove(self);
        return others;
    }

    void onRequestPreVote(RequestPreVote request, long now) {
        Refusal refusal = judgePreVote(request, now);
        long term = refusal == Refusal.NONE ? request.term() : server.term();
        server.send(new RequestPreVoteReply(self, request.from(), term, refusal, server.leader()));
    }

    /** Changes nothing, whatever the answer. */
    private Refusal judgePreVote(RequestPreVote request, long now) {
        if (request.term() <= server.term() && !couldVoteAgain(request)) {
            return Refusal.STALE_TERM;
        }
        if (!server.repair.mayVoteFor(request.last())) {
            return Refusal.IN_REPAIR;
        }
        if (server.disk.isSick()) {
            return Refusal.SICK_DISK;
        }
        if (server.candidacy.isSticky(now) && request.from() != server.leader()) {
            return stickiness(request.from());
        }
        if (isStranger(request.from(), request.last())) {
            return Refusal.REMOVED;
        }
        if (!upToDate(request.last())) {
            return Refusal.LOG_BEHIND;
        }
        return wantsToStandFirst(request) ? Refusal.LOWER_PRIORITY : Refusal.NONE;
    }

    /** What keeps this member from voting: a leader, or what it may have promised before it restarted. */
    private Refusal stickiness(long candidate) {
        if (server.leadership() != null && server.candidacy.isRemoved(candidate)) {
            return Refusal.REMOVED;
        }
        return server.leader() == 0 ? Refusal.RESTART_SILENCE : Refusal.LEADER_ALIVE;
    }

    /** Whoever is wanted more stands first if the logs are equal, but tries only once. */
    private boolean wantsToStandFirst(RequestPreVote request) {
        Configuration configuration = server.configuration();
        return configuration.isVoter(request.from())
                && configuration.priority(request.from()) < configuration.priority(self)
                && request.last().equals(log.last())
                && !server.timer.hasWaitedInVain()
                && mayCampaign();
    }

    /** A pre-vote for the present term can only be won by whoever has this member's vote in it already. */
    private boolean couldVoteAgain(RequestPreVote request) {
        return request.term() == server.term() && server.votedFor() == request.from();
    }

    private boolean upToDate(EntryId candidateLast) {
        return candidateLast.isAtLeastAsUpToDateAs(log.last());
    }

    void onRequestPreVoteReply(RequestPreVoteReply reply, long now) {
        if (!reply.granted() && reply.term() > server.term()) {
            server.roles.becomeFollower(reply.term(), 0, "a voter has a higher term", now);
            return;
        }
        if (reply.refusal() == Refusal.REMOVED && reply.leader() == reply.from() && reply.term() == server.term()) {
            removed(reply.leader(), now);
        }
        if (server.roles.current() instanceof Role.PreCandidate campaign
                && (!reply.granted() || reply.term() == server.term() + 1)) {
            note(campaign, reply.from(), reply.refusal());
            conclude(campaign, now);
        }
    }

    /**
     * The leader has told this member that it has no part in the group, in words or by the entry that removes it. One that
     * never had a vote is a newcomer that was given up, or whose entry was lost with a leader: it may still be added.
     *
     * @param leader 0 if that was in another life
     */
    void removed(long leader, long now) {
        boolean news = !server.timer.isUnwanted();
        server.timer.retire(now);
        if (news && server.candidacy.wasVoter()) {
            server.outbox.removed(leader);
        }
    }

    void onRequestVote(RequestVote request, long now) {
        if (request.term() < server.term()) {
            refuse(request, Refusal.STALE_TERM);
            return;
        }
        boolean sticky = server.candidacy.isSticky(now) && !request.transfer() && request.from() != server.leader();
        if (request.term() > server.term()) {
            if (sticky) {
                refuse(request, stickiness(request.from()));
                return;
            }
            server.roles.becomeFollower(request.term(), 0, "a candidate has a higher term", now);
        }
        Refusal refusal = judgeVote(request);
        if (refusal != Refusal.NONE) {
            refuse(request, refusal);
            return;
        }
        server.persistent.vote(request.from());
        server.timer.voted(now);
        server.sendWhenDurable(
                new RequestVoteReply(self, request.from(), server.term(), Refusal.NONE, server.leader()));
    }

    /** One vote a term, and only for a log that has all that this one has (§5.2, §5.4.1). */
    private Refusal judgeVote(RequestVote request) {
        if (!server.repair.mayVoteFor(request.last())) {
            return Refusal.IN_REPAIR;
        }
        if (server.votedFor() != 0 && server.votedFor() != request.from()) {
            return Refusal.ALREADY_VOTED;
        }
        if (server.leader() != 0) {
            return Refusal.LEADER_ALIVE;
        }
        if (isStranger(request.from(), request.last())) {
            return Refusal.REMOVED;
        }
        return upToDate(request.last()) ? Refusal.NONE : Refusal.LOG_BEHIND;
    }

    /**
     * Who founds a cluster is among its voters: a candidate without a log that is not has been started with others. Once
     * there is an entry the configuration is in the log, and a voter may lag behind it.
     */
    private boolean isStranger(long candidate, EntryId last) {
        Configuration configuration = server.configuration();
        return last.index() == 0 && !configuration.voters().isEmpty() && !configuration.isVoter(candidate);
    }

    private void refuse(RequestVote request, Refusal refusal) {
        server.send(new RequestVoteReply(self, request.from(), server.term(), refusal, server.leader()));
    }

    void onRequestVoteReply(RequestVoteReply reply, long now) {
        if (reply.term() > server.term()) {
            server.roles.becomeFollower(reply.term(), 0, "a voter has a higher term", now);
            return;
        }
        if (server.roles.current() instanceof Role.Candidate campaign
                && (!reply.granted() || reply.term() == server.term())) {
            note(campaign, reply.from(), reply.refusal());
            conclude(campaign, now);
        }
    }

    /** The leader hands over: no asking first, the others need not believe it dead. */
    void onTimeoutNow(TimeoutNow message, long now) {
        if (message.term() == server.term() && mayCampaign()) {
            startElection(true, now);
        }
    }

    private void conclude(Role.Campaign campaign, long now) {
        Quorum.Outcome outcome =
                Quorum.vote(server.configuration(), campaign.granted::contains, campaign.refused::contains);
        if (outcome == Quorum.Outcome.LOST) {
            server.roles.becomeFollower(
                    server.term(), 0, "a majority rejected the vote request: " + campaign.refused, now);
        } else if (outcome == Quorum.Outcome.WON && campaign instanceof Role.Candidate) {
            if (campaign.granted.contains(self)) { // Else the others were faster than the own disk: it concludes.
                server.roles.becomeLeader("elected by " + campaign.granted, now);
            }
        } else if (outcome == Quorum.Outcome.WON) {
            startElection(false, now);
        }
    }
}
