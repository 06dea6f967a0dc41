package io.fairlead.raft.runtime;

import io.fairlead.raft.Membership;
import io.fairlead.raft.core.RaftServer;
import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.Member;
import io.fairlead.raft.runtime.AdminMessage.Kind;
import io.fairlead.raft.runtime.AdminMessage.Reply;
import io.fairlead.raft.runtime.AdminMessage.Request;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Asks the leader to make this learner a voter. Each request names the configuration that it replaces, so it cannot
 * undo another change.
 *
 * <p><b>Threads:</b> the loop.
 */
final class Promotion {
    private final AdminContext context;
    private final RaftServer server;
    private final long firstVersion;
    private @Nullable ForwardedRequest attempt;
    private long nextAttemptNanos;
    private long lastReplyNanos;
    private long promotedVersion = Long.MAX_VALUE;
    private String status = "the leader has not replied";

    Promotion(AdminContext context, long now) {
        this.context = context;
        this.server = context.server;
        this.firstVersion = context.version();
        this.nextAttemptNanos = now;
        this.lastReplyNanos = now;
    }

    /** Takes the next step. This member must be a learner in the active configuration, which must be committed. */
    void advance(long now) {
        if (attempt == null && now >= nextAttemptNanos) {
            Request request = context.newRequest(Kind.CHANGE, context.version(), withSelfAsVoter());
            attempt = new ForwardedRequest(context, request, context.replyTimeout(), now);
        }
        Reply result = attempt == null ? null : attempt.advance(now);
        if (result != null) {
            attempt = null;
            nextAttemptNanos = now + context.config.heartbeatInterval().toNanos();
            status = result.reason();
            if (result.isSuccess()) {
                promotedVersion = result.version();
            }
        }
    }

    private Configuration withSelfAsVoter() {
        Configuration current = server.configuration();
        Membership others = Membership.of(current).without(context.self);
        List<Member> voters = new ArrayList<>(others.voters());
        voters.add(current.member(context.self).orElseThrow());
        return Memberships.toConfiguration(new Membership(voters, others.learners(), others.leaderLease()), current);
    }

    /** Returns whether this learner was a voter in the meantime, which means that someone has demoted it. */
    boolean wasReverted() {
        return context.version() > promotedVersion || server.wasVoterAfter(firstVersion);
    }

    void onReply(long from, Reply reply, long now) {
        lastReplyNanos = now;
        if (attempt != null) {
            attempt.onReply(from, reply, now);
        }
    }

    long lastReplyNanos() {
        return lastReplyNanos;
    }

    String describe() {
        return status;
    }
}
