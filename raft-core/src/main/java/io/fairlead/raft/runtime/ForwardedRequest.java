package io.fairlead.raft.runtime;

import io.fairlead.raft.core.RaftServer;
import io.fairlead.raft.runtime.AdminMessage.Kind;
import io.fairlead.raft.runtime.AdminMessage.Reply;
import io.fairlead.raft.runtime.AdminMessage.Request;
import io.fairlead.raft.runtime.AdminMessage.State;
import io.fairlead.raft.runtime.AdminMessage.Token;
import java.time.Duration;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * One request of this member to the leader, which is repeated until it has a result.
 *
 * <p>The request first has no token, so it cannot take effect and may go to any number of leaders. Once it has a token,
 * it is bound to the leader and term that issued it, and silence means that the outcome is unknown.
 *
 * <p><b>Threads:</b> the loop.
 */
final class ForwardedRequest {
    private final AdminContext context;
    private final RaftServer server;
    private final long startNanos;
    private final long maxIgnoredNanos;
    private final SortedSet<Long> referredLeaders = new TreeSet<>();
    private Request request;
    private Token firstToken = Token.NONE;
    private long receiver;
    private long silentSinceNanos;
    private long nextSendNanos;
    private boolean ignored;
    private @Nullable Reply result;

    /**
     * Creates a request that {@link #advance} sends.
     *
     * @param maxIgnored how long a leader may send heartbeats but no reply, as those of earlier releases do
     */
    ForwardedRequest(AdminContext context, Request request, Duration maxIgnored, long now) {
        this.context = context;
        this.server = context.server;
        this.request = request;
        this.maxIgnoredNanos = maxIgnored.toNanos();
        this.startNanos = now;
        this.silentSinceNanos = now;
        this.nextSendNanos = now;
    }

    boolean hasToken() {
        return !firstToken.equals(Token.NONE);
    }

    /** Returns whether the request failed because a running leader never replied. */
    boolean wasIgnored() {
        return ignored;
    }

    /** Returns the leader that the request was last sent to, or 0. */
    long receiver() {
        return receiver;
    }

    /** Sends the request if that is due. Returns its result, or null if it has none yet. */
    @Nullable Reply advance(long now) {
        if (result == null) {
            result = hasToken() ? checkReceiverResponds(now) : followLeader(now);
        }
        if (result == null && now >= nextSendNanos) {
            nextSendNanos = now + context.config.heartbeatInterval().toNanos();
            receivers().forEach(member -> context.send(member, request));
        }
        return result;
    }

    private SortedSet<Long> receivers() {
        SortedSet<Long> receivers = new TreeSet<>();
        if (receiver != 0) {
            receivers.add(receiver);
        }
        if (!hasToken() && request.kind() == Kind.LEAVE) {
            // No leader announces itself to a member that is already removed.
            server.configuration().members().forEach(member -> receivers.add(member.id()));
            receivers.addAll(referredLeaders);
        }
        return receivers;
    }

    private @Nullable Reply followLeader(long now) {
        if (receiver != server.visibleLeader()) {
            receiver = server.visibleLeader();
            silentSinceNanos = now;
            nextSendNanos = now;
        }
        if (receiver != 0 && context.lastLeaderContact(now) >= silentSinceNanos + maxIgnoredNanos) {
            ignored = true;
            return Reply.notLeader(
                    "this member is not the leader, and the leader does not reply to forwarded requests (it runs an earlier release, or this member cannot reach it): make the change there",
                    "");
        }
        return now - startNanos >= context.config.requestTimeout().toNanos()
                ? Reply.notLeader("no leader accepted the request within " + callerTimeoutName(), "")
                : null;
    }

    /** Names the limit that the caller sees. A leave makes new requests until its own limit is reached. */
    private String callerTimeoutName() {
        return request.kind() == Kind.LEAVE ? "membershipTimeout" : "requestTimeout";
    }

    private @Nullable Reply checkReceiverResponds(long now) {
        boolean stillLeads = server.visibleLeader() == receiver && server.term() == firstToken.term();
        Duration limit = stillLeads ? context.config.requestTimeout() : context.replyTimeout();
        return now - silentSinceNanos >= limit.toNanos()
                ? Reply.of(State.UNKNOWN, "member " + receiver + ", which was the leader, did not report the result")
                : null;
    }

    void onReply(long from, Reply reply, long now) {
        if (reply.id() != request.id() || result != null || (hasToken() && from != receiver)) {
            return;
        }
        switch (reply.state()) {
            case FINISHED, UNKNOWN -> result = reply;
            case REJECTED -> result = hasToken() ? null : reply;
            case RUNNING -> silentSinceNanos = now;
            case NEEDS_TOKEN -> useToken(from, reply.token(), now);
            case NOT_LEADER, NOT_READY -> {
                if (request.kind() == Kind.LEAVE && reply.version() > context.version()) {
                    context.group.host().peers().registerGroupMembers(context.group.groupId(), reply.configuration());
                    referredLeaders.addAll(reply.configuration().voters());
                }
                if (!hasToken() && from == receiver) {
                    silentSinceNanos = now;
                }
            }
        }
    }

    private void useToken(long from, Token token, long now) {
        if (!hasToken()) {
            firstToken = token;
            receiver = from;
        } else if (token.sequence() <= request.token().sequence() || mayHaveForgottenRequest(token)) {
            return;
        }
        request = request.withToken(token);
        silentSinceNanos = now;
        nextSendNanos = now;
    }

    /** Returns whether the issuer of a new token may have run this request already, and would run it again. */
    private boolean mayHaveForgottenRequest(Token token) {
        return token.term() != firstToken.term()
                || token.sequence() - firstToken.sequence() >= ForwardedRequestHandler.REMEMBERED_REQUESTS;
    }
}
