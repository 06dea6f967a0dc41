package io.fairlead.raft.runtime;

import io.fairlead.raft.Membership;
import io.fairlead.raft.core.RaftServer;
import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.Member;
import io.fairlead.raft.message.Refusal;
import io.fairlead.raft.runtime.AdminMessage.Kind;
import io.fairlead.raft.runtime.AdminMessage.Reply;
import io.fairlead.raft.runtime.AdminMessage.Request;
import io.fairlead.raft.runtime.AdminMessage.State;
import io.fairlead.raft.runtime.AdminMessage.Token;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Answers the calls of processes that want to join. All that such a process can cause is its own addition as a learner.
 * The leader keeps no state about it outside the configuration, so any later leader can continue.
 *
 * <p><b>Threads:</b> the loop.
 */
final class JoinHandler {
    private static final int MAX_ADDRESS_CHARS = 1_000;

    private final AdminContext context;
    private final RaftServer server;
    private final LocalChanges changes;

    JoinHandler(AdminContext context, LocalChanges changes) {
        this.context = context;
        this.server = context.server;
        this.changes = changes;
    }

    /**
     * Handles a call, and replies to it once.
     *
     * @param nodeGroups the configurations of all groups of this node
     */
    void onCall(long caller, byte[] bytes, List<Configuration> nodeGroups, Consumer<Reply> replyTo, long now) {
        if (!(AdminMessage.decode(bytes) instanceof Request request) || !isOwnJoin(caller, request)) {
            replyTo.accept(refuse("the request is not a valid join of member " + caller));
            return;
        }
        Member joiner = request.configuration().members().get(0);
        Reply reply = server.isVisibleLeader() ? replyWithoutChange(request, joiner, nodeGroups, now) : redirect();
        if (reply != null) {
            replyTo.accept(reply);
            return;
        }
        Membership others = Membership.of(server.configuration()).without(caller);
        List<Member> learners = new ArrayList<>(others.learners());
        int priority =
                server.configuration().member(caller).map(Member::priority).orElse(Member.DEFAULT_PRIORITY);
        learners.add(new Member(caller, joiner.address(), joiner.incarnation(), priority));
        changes.changeMembership(
                new Membership(others.voters(), learners, others.leaderLease()),
                -1,
                result -> replyTo.accept(
                        result.isSuccess() ? admitted(caller) : Reply.of(State.NOT_READY, result.reason())),
                now);
    }

    private static boolean isOwnJoin(long caller, Request request) {
        List<Member> members = request.configuration().members();
        return (request.kind() == Kind.JOIN || request.kind() == Kind.RESUME)
                && members.size() == 1
                && members.get(0).id() == caller
                && !members.get(0).address().isBlank()
                && members.get(0).address().length() <= MAX_ADDRESS_CHARS;
    }

    private Reply redirect() {
        String address = server.configuration()
                .member(server.visibleLeader())
                .map(Member::address)
                .orElse("");
        return Reply.notLeader(
                "member " + context.self + (address.isEmpty() ? " knows no leader" : " is not the leader"), address);
    }

    /** Returns the leader's reply, or null if it must first record the joiner as a learner at its address. */
    private @Nullable Reply replyWithoutChange(
            Request request, Member joiner, List<Configuration> nodeGroups, long now) {
        if (!server.isLeaderReady()
                || !context.isConfigurationCommitted()
                || request.argument() > server.commitIndex()) {
            return Reply.of(State.NOT_READY, "the leader has not committed its configuration yet");
        }
        Member known = server.configuration().member(joiner.id()).orElse(null);
        if (known == null && request.kind() == Kind.RESUME) {
            return Reply.of(
                    State.FINISHED,
                    Refusal.REMOVED,
                    "member " + joiner.id()
                            + " was removed from the group; to join again, delete its data with RaftNode.deleteGroup"
                            + " and the files of its state machine, or use a new member ID and an empty data directory");
        }
        if (known != null && known.address().equals(joiner.address()) && !hasOtherDisk(known, joiner.incarnation())) {
            return admitted(joiner.id());
        }
        String problem = findProblem(request, joiner, nodeGroups);
        if (problem != null) {
            return refuse(problem);
        }
        // A learner may have restarted at another address. It moves once the old address has fallen silent, so that a
        // copy of its disk cannot displace it.
        if (known != null && server.configuration().isVoter(known.id())) {
            return refuse("member ID " + known.id() + " is in use by a voter at " + known.address()
                    + "; if it has moved, change its address with changeMembership()");
        }
        if (known != null && isResponding(known.id(), now)) {
            return Reply.of(State.NOT_READY, describeIdInUse(known));
        }
        if (server.isChangeInProgress()) {
            return Reply.of(State.RUNNING, "another membership change or a leadership transfer is in progress");
        }
        return request.token().equals(changes.currentToken()) ? null : Reply.needsToken(changes.currentToken());
    }

    private @Nullable String findProblem(Request request, Member joiner, List<Configuration> nodeGroups) {
        if (!context.config.allowsJoining()) {
            return "the leader, member " + context.self
                    + ", does not allow joining; set allowsJoining(true) in the RaftConfig of all members";
        }
        if (!request.configuration().sessions().isCompatibleWith(context.group.sessions())) {
            return "the group runs " + context.group.sessions().describe()
                    + "; open it in the same way, with an empty data directory";
        }
        for (Member member : server.configuration().members()) {
            if (member.id() == joiner.id() && !isSameDisk(member, joiner)) {
                return describeIdInUse(member);
            }
            if (member.id() != joiner.id() && member.address().equals(joiner.address())) {
                return "the address " + joiner.address() + " is in use by member " + member.id()
                        + "; remove that member first, or use another address";
            }
        }
        // The transport has one address for each ID, so the joiner would take over the traffic of other groups.
        return nodeGroups.stream()
                .flatMap(other -> other.member(joiner.id()).stream())
                .filter(member -> !member.address().equals(joiner.address()) && !isSameDisk(member, joiner))
                .map(JoinHandler::describeIdInUse)
                .findFirst()
                .orElse(null);
    }

    private boolean isResponding(long member, long now) {
        long timeoutNanos = context.config.electionTimeout().toNanos();
        return server.isQuiesced()
                || server.followerStatuses(now).stream()
                        .anyMatch(
                                follower -> follower.member() == member && follower.sinceContactNanos() < timeoutNanos);
    }

    private static boolean isSameDisk(Member known, Member joiner) {
        return known.incarnation() != 0 && known.incarnation() == joiner.incarnation();
    }

    /** Returns whether a member is known to have another disk. Only a join records the disk of a member. */
    static boolean hasOtherDisk(Member known, long incarnation) {
        return known.incarnation() != 0 && known.incarnation() != incarnation;
    }

    static String describeIdInUse(Member known) {
        return "member ID " + known.id() + " is in use by another process or data directory, at " + known.address()
                + "; use a new member ID, and remove the old member if it is gone";
    }

    private Reply admitted(long joiner) {
        String reason = "the leader has added this member"
                + context.group
                        .host()
                        .transport()
                        .problemWith(joiner)
                        .map(problem -> " but cannot connect to it: " + problem)
                        .orElse("");
        return new Reply(
                0, State.FINISHED, Token.NONE, Refusal.NONE, reason, "", context.version(), server.configuration());
    }

    private static Reply refuse(String reason) {
        return Reply.of(State.REJECTED, Refusal.REMOVED, reason);
    }
}
