package io.fairlead.raft.runtime;

import io.fairlead.raft.GroupStoppedException;
import io.fairlead.raft.NotAcceptedException;
import io.fairlead.raft.OutcomeUnknownException;
import io.fairlead.raft.RaftConfig;
import io.fairlead.raft.RaftException;
import io.fairlead.raft.core.HistoryTag;
import io.fairlead.raft.core.RaftServer;
import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.Refusal;
import io.fairlead.raft.runtime.AdminMessage.Kind;
import io.fairlead.raft.runtime.AdminMessage.Reply;
import io.fairlead.raft.runtime.AdminMessage.Request;
import io.fairlead.raft.runtime.AdminMessage.State;
import io.fairlead.raft.runtime.AdminMessage.Token;
import io.fairlead.raft.spi.Worker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * What the parts of {@link AdminRequests} share: the core, the way to other members, and the way to callers.
 *
 * <p><b>Threads:</b> the loop; futures are completed on the notifier.
 */
final class AdminContext {
    private static final Duration MIN_REPLY_TIMEOUT = Duration.ofSeconds(1);

    final GroupContext<?> group;
    final RaftServer server;
    final Inbox inbox;
    final RaftConfig config;
    final long self;

    /** The number of the last disk batch that is durable. */
    long durableBatch;

    private final List<Runnable> completions = new ArrayList<>();
    private long lastRequestId;

    /**
     * Creates the context of a group.
     *
     * @param firstRequestId a random number, so that a reply from before a restart matches no new request
     */
    AdminContext(GroupContext<?> group, RaftServer server, Inbox inbox, long firstRequestId) {
        this.group = group;
        this.server = server;
        this.inbox = inbox;
        this.config = group.host().config();
        this.self = group.host().memberId();
        this.lastRequestId = firstRequestId;
    }

    Request newRequest(Kind kind, long argument, Configuration configuration) {
        return new Request(++lastRequestId, kind, Token.NONE, argument, configuration);
    }

    /** Sends a message to a member, which may be this one. It can be lost. */
    void send(long to, AdminMessage message) {
        if (to == self) {
            inbox.tryQueueMessage(HistoryTag.ABSENT, message.wrap(self, to));
        } else {
            group.host().transport().send(group.groupId(), message.wrap(self, to));
        }
    }

    Worker.Timer schedule(Duration delay, LoopTask task) {
        return group.workers().loop().schedule(delay.toNanos(), () -> inbox.offer(task));
    }

    /** Returns how long a running member may be silent. An election timeout can be too short for it to reconnect. */
    Duration replyTimeout() {
        return config.electionTimeout().compareTo(MIN_REPLY_TIMEOUT) > 0 ? config.electionTimeout() : MIN_REPLY_TIMEOUT;
    }

    /** Returns the index of the active configuration. */
    long version() {
        return server.configurationEntryId().index();
    }

    boolean isConfigurationCommitted() {
        return version() <= server.commitIndex();
    }

    /** Returns the time of the last contact with a leader. A quiescent member relies on the heartbeats of nodes. */
    long lastLeaderContact(long now) {
        return server.isQuiesced() ? now : Math.min(now, server.lastLeaderContactNanos());
    }

    /** Describes a voter whose transport advertises another address than the group uses. A join moves only learners. */
    Optional<String> describeMovedVoter() {
        HostContext host = group.host();
        if (!host.transportStarted().get()
                || !server.configuration().isVoter(self)
                || host.peers().newAddresses().containsKey(self)) {
            return Optional.empty();
        }
        String advertised;
        try {
            advertised = host.transport().advertisedAddress();
        } catch (RuntimeException e) {
            return Optional.empty(); // A member that has already joined does not need to advertise an address.
        }
        return server.configuration()
                .member(self)
                .filter(stored -> !stored.address().equals(advertised))
                .map(stored ->
                        "this member advertises " + advertised + ", but the group contacts it at " + stored.address()
                                + ", and join() does not move a voter. If it has moved, restart it at the old address, or"
                                + " change its address with changeMembership() on the leader. Without a leader, pass the"
                                + " addresses to RaftNode.Builder.newAddresses on all members");
    }

    /** Stops the group after this member's removal, unless the settings keep it open. */
    void stopBecauseRemoved(String reason) {
        if (config.stopsWhenRemoved()) {
            inbox.stopGroup(GroupStoppedException.becauseRemoved(reason));
        }
    }

    /** Completes a future at the end of the step, when the effect of its request is visible to all threads. */
    <T> void complete(CompletableFuture<T> done, @Nullable T result) {
        completions.add(() -> done.complete(result));
    }

    void fail(CompletableFuture<?> done, RaftException failure) {
        completions.add(() -> done.completeExceptionally(failure));
    }

    /**
     * Fails a future with the exception for an unsuccessful reply.
     *
     * @param action what the group was asked to do, such as "remove member 3"
     */
    void fail(CompletableFuture<?> done, String action, Reply reply) {
        if (reply.state() == State.UNKNOWN) {
            fail(
                    done,
                    new OutcomeUnknownException("group " + group.groupId() + " was asked to " + action
                            + ", but the outcome is unknown: " + reply.reason()));
            return;
        }
        long leader = server.visibleLeader();
        String message = "group " + group.groupId() + " did not " + action + ": " + reply.reason();
        if (reply.refusal() == Refusal.NOT_LEADER) {
            message += leader == 0 ? "; no leader is known" : "; the leader is member " + leader;
        }
        fail(done, new NotAcceptedException(reply.refusal(), leader, message));
    }

    void deliverCompletions() {
        if (!completions.isEmpty()) {
            completions.forEach(group.workers().notifier()::execute);
            completions.clear();
        }
    }
}
