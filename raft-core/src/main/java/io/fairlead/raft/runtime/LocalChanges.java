package io.fairlead.raft.runtime;

import io.fairlead.raft.Membership;
import io.fairlead.raft.core.RaftServer;
import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.Refusal;
import io.fairlead.raft.runtime.AdminMessage.Reply;
import io.fairlead.raft.runtime.AdminMessage.State;
import io.fairlead.raft.runtime.AdminMessage.Token;
import io.fairlead.raft.spi.Worker;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Runs membership changes and leadership transfers in this member's core, and issues the tokens for them.
 *
 * <p><b>Threads:</b> the loop. Callbacks run inside the core, so they must not pass inputs to it.
 */
final class LocalChanges {
    private final AdminContext context;
    private final RaftServer server;
    private final Map<Long, Consumer<Reply>> running = new TreeMap<>();
    private long lastChangeId;

    LocalChanges(AdminContext context) {
        this.context = context;
        this.server = context.server;
    }

    Token currentToken() {
        return new Token(server.term(), lastChangeId);
    }

    void expireToken() {
        lastChangeId++;
    }

    void transferLeadership(long target, Consumer<Reply> onEnded, long now) {
        running.put(++lastChangeId, onEnded);
        server.transferLeadership(lastChangeId, target, now);
    }

    void changeMembership(Membership target, long expectedVersion, Consumer<Reply> onEnded, long now) {
        Configuration configuration =
                Memberships.toConfiguration(target, server.configuration()).with(context.group.sessions());
        long changeId = ++lastChangeId;
        Worker.Timer timeout = context.schedule(context.config.catchUpTimeout(), later -> {
            server.abortCatchUp(changeId, later);
            end(changeId, Reply.of(State.UNKNOWN, "the change was not committed within catchUpTimeout"));
        });
        running.put(changeId, onEnded.andThen(reply -> timeout.cancel()));
        server.changeMembership(changeId, configuration, expectedVersion, now);
    }

    void onChangeEnded(long changeId, Refusal refusal, String reason) {
        if (changeId == 0 && refusal == Refusal.NONE) {
            expireToken(); // The leader made this change by itself, for example to store new addresses.
        }
        end(
                changeId,
                refusal == Refusal.NONE
                        ? Reply.success(context.version(), server.configuration())
                        : Reply.of(State.FINISHED, refusal, reason));
    }

    void onStopped() {
        Reply stopped = Reply.of(State.UNKNOWN, "the leader, member " + context.self + ", has stopped");
        List.copyOf(running.keySet()).forEach(changeId -> end(changeId, stopped));
    }

    private void end(long changeId, Reply reply) {
        Consumer<Reply> onEnded = running.remove(changeId);
        if (onEnded != null) {
            onEnded.accept(reply);
        }
    }
}
