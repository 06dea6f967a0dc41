package io.fairlead.raft.runtime;

import io.fairlead.raft.Membership;
import io.fairlead.raft.core.RaftServer;
import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.Refusal;
import io.fairlead.raft.runtime.AdminMessage.Kind;
import io.fairlead.raft.runtime.AdminMessage.Reply;
import io.fairlead.raft.runtime.AdminMessage.Request;
import io.fairlead.raft.runtime.AdminMessage.State;
import io.fairlead.raft.runtime.AdminMessage.Token;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The leader's side of a {@link ForwardedRequest}: runs each one at most once. <b>Threads:</b> the loop. */
final class ForwardedRequestHandler {
    /** The number of most recently started requests whose replies are kept for senders that ask again. */
    static final int REMEMBERED_REQUESTS = 128;

    private final AdminContext context;
    private final RaftServer server;
    private final LocalChanges changes;
    private final Map<Key, Reply> replies = new LinkedHashMap<>();

    private record Key(long member, long requestId) {}

    ForwardedRequestHandler(AdminContext context, LocalChanges changes) {
        this.context = context;
        this.server = context.server;
        this.changes = changes;
    }

    void onRequest(long from, Request request, long now) {
        Key key = new Key(from, request.id());
        Reply reply = replies.containsKey(key) ? replies.get(key) : replyWithoutStarting(from, request);
        if (reply == null) {
            start(key, request, now);
        } else {
            context.send(from, reply.withId(request.id()));
        }
    }

    /** Returns the reply to a request that must not start now, or null. */
    private @Nullable Reply replyWithoutStarting(long from, Request request) {
        boolean leaves = request.kind() == Kind.LEAVE;
        if (!server.isVisibleLeader()) {
            return referToLeader();
        }
        if (!server.isLeaderReady() || (leaves && request.argument() > server.commitIndex())) {
            return Reply.of(State.NOT_READY, "the leader has not confirmed its leadership yet");
        }
        boolean isMember = server.configuration().contains(from);
        if (!isMember && !leaves) {
            return Reply.of(State.REJECTED, Refusal.REMOVED, "member " + from + " is not in the group");
        }
        if (!isMember && context.isConfigurationCommitted()) {
            changes.expireToken(); // The sender's request to join may still be on its way.
            return Reply.success(context.version(), Configuration.empty());
        }
        // A sender that has a token needs a final reply, which the core gives.
        if (request.token().equals(Token.NONE) && request.kind() != Kind.TRANSFER && server.isChangeInProgress()) {
            return Reply.of(
                    State.REJECTED,
                    Refusal.TRANSFER_IN_PROGRESS,
                    "another membership change or a leadership transfer is in progress");
        }
        return request.token().equals(changes.currentToken()) ? null : Reply.needsToken(changes.currentToken());
    }

    /** Names the leader, because a removed member does not know one that has joined since. */
    private Reply referToLeader() {
        Configuration leader = server.configuration()
                .member(server.visibleLeader())
                .map(member -> Configuration.ofVoters(List.of(member)))
                .orElse(Configuration.empty());
        return new Reply(
                0,
                State.NOT_LEADER,
                Token.NONE,
                Refusal.NOT_LEADER,
                "member " + context.self + " is not the leader",
                "",
                context.version(),
                leader);
    }

    private void start(Key key, Request request, long now) {
        replies.put(key, Reply.of(State.RUNNING, "the change is in progress"));
        forgetOldReplies();
        Consumer<Reply> onEnded = reply -> {
            replies.put(key, reply);
            context.send(key.member(), reply.withId(request.id()));
        };
        switch (request.kind()) {
            case TRANSFER -> changes.transferLeadership(request.argument(), onEnded, now);
            case LEAVE ->
                changes.changeMembership(Membership.of(server.configuration()).without(key.member()), -1, onEnded, now);
            case CHANGE -> {
                try {
                    changes.changeMembership(Membership.of(request.configuration()), request.argument(), onEnded, now);
                } catch (IllegalArgumentException e) {
                    onEnded.accept(Reply.of(State.FINISHED, Refusal.NO_QUORUM, String.valueOf(e.getMessage())));
                }
            }
            case JOIN, RESUME ->
                onEnded.accept(Reply.of(State.FINISHED, Refusal.REMOVED, "a join cannot be forwarded"));
        }
    }

    private void forgetOldReplies() {
        var oldestFirst = replies.values().iterator();
        for (int excess = replies.size() - REMEMBERED_REQUESTS; excess > 0; excess--) {
            if (oldestFirst.next().state() != State.RUNNING) {
                oldestFirst.remove();
            }
        }
    }
}
