package io.fairlead.raft.runtime;

import io.fairlead.raft.RaftException;
import io.fairlead.raft.runtime.AdminMessage.Kind;
import io.fairlead.raft.runtime.AdminMessage.Reply;
import io.fairlead.raft.runtime.AdminMessage.Request;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** A membership change or leadership transfer that was requested at a member other than the leader. */
final class ForwardTask implements AdminTask {
    private static final long NEVER = Long.MAX_VALUE;

    private final AdminContext context;
    private final Request request;
    private final ForwardedRequest forwarded;
    private final CompletableFuture<?> done;
    private final Consumer<Reply> onEnded;
    private long completeByNanos = NEVER;

    ForwardTask(AdminContext context, Request request, CompletableFuture<?> done, Consumer<Reply> onEnded, long now) {
        this.context = context;
        this.request = request;
        this.forwarded = new ForwardedRequest(context, request, context.replyTimeout(), now);
        this.done = done;
        this.onEnded = onEnded;
    }

    @Override
    public boolean advance(long now) {
        Reply result = forwarded.advance(now);
        if (result == null) {
            return false;
        }
        // Wait briefly until this member sees the effect, because callers base their next request on its view.
        completeByNanos = Math.min(completeByNanos, now + context.replyTimeout().toNanos());
        if (result.isSuccess() && now < completeByNanos && !isEffectVisible(result)) {
            return false;
        }
        onEnded.accept(result);
        return true;
    }

    private boolean isEffectVisible(Reply result) {
        if (request.kind() == Kind.CHANGE) {
            return context.version() >= result.version()
                    || !result.configuration().contains(context.self);
        }
        long leader = context.server.visibleLeader();
        return leader != 0 && (leader == request.argument() || leader != forwarded.receiver());
    }

    @Override
    public void onReply(long from, Reply reply, long now) {
        forwarded.onReply(from, reply, now);
    }

    @Override
    public void abort(RaftException failure) {
        context.fail(done, failure);
    }
}
