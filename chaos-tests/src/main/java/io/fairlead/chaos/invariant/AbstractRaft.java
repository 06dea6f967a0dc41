package io.fairlead.chaos.invariant;

import io.fairlead.raft.core.RaftServer;
import io.fairlead.raft.core.RestoredState.ConfigurationAt;
import io.fairlead.raft.message.AppendEntries;
import io.fairlead.raft.message.AppendEntriesReply;
import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.Entry;
import io.fairlead.raft.message.EntryId;
import io.fairlead.raft.message.HardState;
import io.fairlead.raft.message.Heartbeat;
import io.fairlead.raft.message.HeartbeatReply;
import io.fairlead.raft.message.InstallSnapshot;
import io.fairlead.raft.message.InstallSnapshotReply;
import io.fairlead.raft.message.RaftMessage;
import io.fairlead.raft.message.RequestPreVoteReply;
import io.fairlead.raft.message.RequestVote;
import io.fairlead.raft.message.RequestVoteReply;
import io.fairlead.raft.message.RollCallReply;
import io.fairlead.raft.message.TimeoutNow;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.SortedSet;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Checks every simulation against the formal specification of Raft. It sees each message, and each server's variables
 * after each step, and rejects a step that no action of the specification allows. The actions are Restart, Timeout,
 * UpdateTerm, HandleRequestVote, BecomeLeader, ClientRequest, HandleAppendEntries and AdvanceCommitIndex, plus
 * InstallSnapshot. One real step may combine several actions.
 *
 * <p>The model ignores timers, pre-votes, flow control, leases and message order. It rejects an illegal step even if no
 * harm results, such as a commit with too few acknowledgments whose entry is never lost.
 */
final class AbstractRaft extends Invariant
        implements Invariant.StartObserver, Invariant.StepObserver, Invariant.MessageObserver {
    private final ClusterLog logs;
    private final MemberMap<AbstractMember> members = new MemberMap<>(AbstractMember::new);
    private final Map<Long, Long> leaders = new HashMap<>();
    private long lastLeader;
    private long lastTerm;

    AbstractRaft(ClusterLog logs) {
        super("R1", "every step follows the Raft specification");
        this.logs = logs;
    }

    private AbstractMember modelOfMember(long id) {
        return members.getOrCreate(id);
    }

    // Checks of state transitions

    /**
     * Checks the specification's Restart action: the term and vote are those on disk, and the server is not a leader.
     */
    @Override
    public void onStarted(MemberView view) {
        RaftServer server = view.server();
        AbstractMember member = modelOfMember(view.id());
        member.started = false;
        if (server == null) {
            return;
        }
        HardState durable = view.durableState().hardState();
        requireLegalStep(
                server.term() == durable.term() && server.votedFor() == durable.votedFor(),
                view,
                () -> "Restart: term and vote differ from those on disk, " + durable);
        requireLegalStep(!server.isLeader(), view, () -> "Restart: the member restarted as leader");
        copyServerStateToModel(member, server);
        member.started = true;
    }

    private static void copyServerStateToModel(AbstractMember member, RaftServer server) {
        member.currentTerm = server.term();
        member.votedFor = server.votedFor();
        member.isLeader = server.isLeader();
        long last = server.lastIndex();
        if (member.lastLog.index() != last || member.lastLog.term() != server.termAt(last)) {
            member.lastLog = server.entryId(last);
        }
        member.commitIndex = server.commitIndex();
        member.configuration = server.configuration();
    }

    @Override
    public void afterStep(MemberView view) {
        RaftServer server = view.server();
        AbstractMember before = modelOfMember(view.id());
        if (server == null || !before.started) {
            return;
        }
        checkTermAndVote(view, before, server);
        boolean leads = server.isLeader();
        if (leads && !(before.isLeader && before.currentTerm == server.term())) {
            checkBecomeLeader(view, before, server);
        }
        checkLogChangeIsLegal(view, before, server, leads);
        if (server.commitIndex() > before.commitIndex) {
            checkCommitAdvanceIsLegal(view, before, server, leads);
        }
        copyServerStateToModel(before, server);
    }

    /**
     * Checks a change of term or vote against the specification's UpdateTerm, Timeout and HandleRequestVote actions.
     */
    private void checkTermAndVote(MemberView view, AbstractMember before, RaftServer server) {
        long term = server.term();
        long vote = server.votedFor();
        if (term == before.currentTerm && vote == before.votedFor) {
            return;
        }
        long highestKnownTerm = Math.max(before.currentTerm, before.highestMessageTerm);
        boolean timeout = vote == view.id() && term > before.currentTerm;
        requireLegalStep(
                term >= before.currentTerm && term <= (timeout ? highestKnownTerm + 1 : highestKnownTerm),
                view,
                () -> "UpdateTerm, Timeout: from term " + before.currentTerm + " to " + term + ", highest known term "
                        + highestKnownTerm);
        if (vote == 0 || timeout) {
            return;
        }
        requireLegalStep(
                term > before.currentTerm || before.votedFor == 0,
                view,
                () -> "HandleRequestVote: this term's vote was already granted to " + before.votedFor);
        if (vote == view.id() || Objects.equals(leaders.get(term), vote)) {
            return; // A member that leaves repair mode uses up its vote, on itself or on the term's elected leader.
        }
        EntryId candidateLast = before.voteRequests(term).get(vote);
        EntryId last = server.entryId(server.lastIndex());
        requireLegalStep(
                candidateLast != null
                        && (isCandidateLogUpToDate(candidateLast, last)
                                || isCandidateLogUpToDate(candidateLast, before.lastLog)),
                view,
                () -> "HandleRequestVote: " + vote + " requested a vote with last entry " + candidateLast
                        + ", the voter has " + last);
    }

    /** Compares two logs as in §5.4.1 of the Raft paper. Does not use the library's comparison, which is under test. */
    private static boolean isCandidateLogUpToDate(EntryId candidate, EntryId voter) {
        return candidate.term() > voter.term()
                || (candidate.term() == voter.term() && candidate.index() >= voter.index());
    }

    /**
     * Checks the specification's BecomeLeader action: a quorum has granted its votes. The candidate's own vote counts
     * only if it is on disk.
     */
    private void checkBecomeLeader(MemberView view, AbstractMember before, RaftServer server) {
        long term = server.term();
        recordLeader(view.id(), term, view);
        requireLegalStep(
                hasVoteQuorum(view, before, server, term),
                view,
                () -> "BecomeLeader: votes of " + before.votesGranted(term) + " and, on disk, "
                        + view.durableState().hardState() + " are not a quorum of " + server.configuration());
    }

    private static boolean hasVoteQuorum(MemberView view, AbstractMember before, RaftServer server, long term) {
        HardState durable = view.durableState().hardState();
        LongPredicate granted = id -> id == view.id()
                ? durable.term() == term && durable.votedFor() == id
                : before.votesGranted(term).contains(id);
        return isQuorum(server.configuration(), granted) || isQuorum(before.configuration, granted);
    }

    /**
     * Returns whether the server can have won {@code term} and stepped down again within one step, as after a long
     * process pause. If so, records it as that term's leader.
     */
    private boolean recordIfBrieflyLeader(MemberView view, AbstractMember before, RaftServer server, long term) {
        boolean led = term >= before.currentTerm && term < server.term() && hasVoteQuorum(view, before, server, term);
        if (led) {
            recordLeader(view.id(), term, view);
        }
        return led;
    }

    private void recordLeader(long leader, long term, MemberView view) {
        if (leader == lastLeader && term == lastTerm) {
            return; // Fast path: the leader and term are unchanged.
        }
        lastLeader = leader;
        lastTerm = term;
        Long other = leaders.putIfAbsent(term, leader);
        requireLegalStep(
                other == null || other == leader, view, () -> "BecomeLeader: term " + term + " belongs to " + other);
    }

    /**
     * Checks log changes against the specification: ClientRequest on a leader, and HandleAppendEntries or
     * InstallSnapshot on a follower.
     */
    private void checkLogChangeIsLegal(MemberView view, AbstractMember before, RaftServer server, boolean leads) {
        long kept = logs.lastUnchangedIndex(view.id());
        long last = server.lastIndex();
        if (kept < before.lastLog.index()) {
            EntryId base = server.entryId(server.firstIndex() - 1);
            requireLegalStep(
                    last > kept || before.snapshots.contains(base),
                    view,
                    () -> "HandleAppendEntries: entries after " + kept + " were removed, and none took their place");
        }
        for (long index = Math.max(kept + 1, server.firstIndex()); index <= last; index++) {
            long term = server.termAt(index);
            boolean own = (leads && term == server.term()) || (before.isLeader && term == before.currentTerm);
            if (!own
                    && !before.wasEntrySentByLeader(index, term, server.term())
                    && !recordIfBrieflyLeader(view, before, server, term)) {
                throw illegalStepViolation(
                        view, "HandleAppendEntries: no leader sent entry " + term + ":" + index + " to this server");
            }
        }
    }

    /**
     * Checks an increase of the commit index. A leader needs a quorum of acknowledgments, and a follower needs a
     * leader's message.
     */
    private void checkCommitAdvanceIsLegal(MemberView view, AbstractMember before, RaftServer server, boolean leads) {
        long commit = server.commitIndex();
        if ((leads && mayAdvanceCommit(view, before, server, server.term()))
                || before.mayCommit(commit, server.term())
                || (before.isLeader && mayAdvanceCommit(view, before, server, before.currentTerm))) {
            return;
        }
        throw illegalStepViolation(
                view,
                "AdvanceCommitIndex: " + server.entryId(commit) + " is not acknowledged by a quorum of "
                        + server.configuration() + ", " + describeAcknowledgments(before, server) + "; leaders allowed "
                        + before.maxAllowedCommit(server.term()));
    }

    private static String describeAcknowledgments(AbstractMember leader, RaftServer server) {
        return server.configuration().members().stream()
                .map(member -> member.id() + ": " + leader.quorumMatchIndex(server.term(), member.id()))
                .collect(Collectors.joining(", ", "but by ", ""));
    }

    /**
     * Returns whether a quorum has acknowledged the leader's new commit index. A joint configuration needs both
     * majorities until it is committed. In the step that commits it, the leader may commit further entries with the new
     * voters alone.
     */
    private static boolean mayAdvanceCommit(MemberView view, AbstractMember before, RaftServer server, long term) {
        EntryId id = server.entryId(server.commitIndex());
        LongPredicate hasEntry = member -> member == view.id()
                ? view.durableState().containsEntry(id)
                : before.quorumMatchIndex(term, member) >= id.index();
        return id.term() == term
                && (isQuorum(before.configuration, hasEntry)
                        || (mayUseNewConfiguration(view, before, server, term)
                                && isQuorum(server.configuration(), hasEntry))
                        || (leftJointConfigurationBeforeStepDown(view, before, server, term)
                                && isMajority(before.configuration.voters(), hasEntry)));
    }

    /**
     * Returns whether the leader may have committed the joint configuration, appended the final one, and had that entry
     * overwritten by a new leader, all in one step. The step then ends in the joint configuration, although a majority
     * of the new voters was briefly enough to commit.
     */
    private static boolean leftJointConfigurationBeforeStepDown(
            MemberView view, AbstractMember before, RaftServer server, long term) {
        EntryId joint = server.configurationEntryId();
        LongPredicate hasEntry = member -> member == view.id()
                ? view.durableState().containsEntry(joint)
                : before.quorumMatchIndex(term, member) >= joint.index();
        return server.term() > term
                && before.configuration.isJoint()
                && server.configuration().equals(before.configuration)
                && isQuorum(before.configuration, hasEntry);
    }

    private static boolean mayUseNewConfiguration(
            MemberView view, AbstractMember before, RaftServer server, long term) {
        if (!before.configuration.isJoint()) {
            return true;
        }
        ConfigurationAt joint =
                server.configurationAt(server.configurationEntryId().index() - 1);
        LongPredicate hasEntry = member -> member == view.id()
                ? view.durableState().containsEntry(joint.id())
                : before.matchIndex(term, member) >= joint.id().index();
        return joint.configuration().equals(before.configuration) && isQuorum(before.configuration, hasEntry);
    }

    private static boolean isQuorum(Configuration configuration, LongPredicate agrees) {
        return isMajority(configuration.voters(), agrees) && isMajority(configuration.outgoingVoters(), agrees);
    }

    private static boolean isMajority(SortedSet<Long> voters, LongPredicate agrees) {
        int count = 0;
        for (Long voter : voters) {
            count += agrees.test(voter) ? 1 : 0;
        }
        return voters.isEmpty() || count > voters.size() / 2;
    }

    // Checks of messages

    @Override
    public void onSend(MemberView from, RaftMessage message) {
        AbstractMember to = modelOfMember(message.to());
        if (message instanceof AppendEntries m) {
            recordAppendEntries(from, m, to);
        } else if (message instanceof AppendEntriesReply m) {
            checkAndRecordAcknowledgment(from, m, to);
        } else if (message instanceof Heartbeat m) {
            recordMessageTerm(to, m.term());
            recordLeader(m.from(), m.term(), from);
            long match = modelOfMember(m.from()).matchIndex(m.term(), m.to());
            requireLegalStep(
                    m.commitIndex() <= match,
                    from,
                    () -> "Heartbeat: commits " + m.commitIndex() + ", but the follower acknowledged only " + match);
            allowCommitUpTo(to.leaderMessages(m.term()), m.commitIndex());
        } else if (message instanceof HeartbeatReply m) {
            recordMessageTerm(to, m.term());
        } else if (message instanceof InstallSnapshot m) {
            recordMessageTerm(to, m.term());
            recordLeader(m.from(), m.term(), from);
            to.snapshots.add(m.snapshot().lastIncluded());
            to.latestSnapshot =
                    Math.max(to.latestSnapshot, m.snapshot().lastIncluded().index());
        } else if (message instanceof InstallSnapshotReply m) {
            recordMessageTerm(to, m.term());
        } else {
            recordElectionMessage(message, to);
        }
    }

    private static void recordElectionMessage(RaftMessage message, AbstractMember to) {
        if (message instanceof RequestVote m) {
            recordMessageTerm(to, m.term());
            to.voteRequests(m.term()).put(m.from(), m.last());
        } else if (message instanceof RequestVoteReply m) {
            recordMessageTerm(to, m.term());
            if (m.granted()) {
                to.votesGranted(m.term()).add(m.from());
            }
        } else if (message instanceof RequestPreVoteReply m && !m.granted()) {
            recordMessageTerm(to, m.term());
        } else if (message instanceof TimeoutNow m) {
            recordMessageTerm(to, m.term());
        } else if (message instanceof RollCallReply m) {
            recordMessageTerm(to, m.term());
        }
    }

    private static void recordMessageTerm(AbstractMember to, long term) {
        to.highestMessageTerm = Math.max(to.highestMessageTerm, term);
    }

    private static void allowCommitUpTo(AbstractMember.LeaderMessages sent, long commit) {
        sent.commitIndex = Math.max(sent.commitIndex, commit);
    }

    private void recordAppendEntries(MemberView from, AppendEntries request, AbstractMember to) {
        recordMessageTerm(to, request.term());
        recordLeader(request.from(), request.term(), from);
        AbstractMember.LeaderMessages sent = to.leaderMessages(request.term());
        for (Entry entry : request.entries()) {
            sent.recordEntry(entry.id());
        }
        long lastNew = request.prev().index() + request.entries().size();
        sent.matchIndex = Math.max(sent.matchIndex, lastNew);
        allowCommitUpTo(sent, Math.min(request.leaderCommit(), lastNew));
    }

    /**
     * Checks that a successful AppendEntries response acknowledges only entries that the leader sent, that are
     * committed, or that a snapshot contains.
     */
    private void checkAndRecordAcknowledgment(MemberView from, AppendEntriesReply reply, AbstractMember leader) {
        recordMessageTerm(leader, reply.term());
        if (!reply.success()) {
            return;
        }
        AbstractMember follower = modelOfMember(reply.from());
        RaftServer server = from.server();
        long known = Math.max(follower.latestSnapshot, server == null ? 0 : server.commitIndex());
        requireLegalStep(
                reply.index() <= Math.max(known, follower.leaderMessages(reply.term()).matchIndex),
                from,
                () -> "HandleAppendEntries: acknowledges " + reply.index() + ", but the leader sent only up to "
                        + follower.leaderMessages(reply.term()).matchIndex + ", committed " + known);
        leader.recordAcknowledgment(
                reply.term(), reply.from(), reply.index(), reply.repairState().countsTowardQuorum());
    }

    /** Throws a violation unless the condition holds. The message is built lazily, because violations are rare. */
    private void requireLegalStep(boolean holds, MemberView view, Supplier<String> action) {
        if (!holds) {
            throw illegalStepViolation(view, action.get());
        }
    }

    private SafetyViolation illegalStepViolation(MemberView view, String action) {
        return violation("member " + view.id() + " took a step that no action allows; " + action);
    }
}
