package io.fairlead.raft.runtime;

import io.fairlead.raft.InvalidConfigException;
import io.fairlead.raft.Membership;
import io.fairlead.raft.NotAcceptedException;
import io.fairlead.raft.RaftException;
import io.fairlead.raft.core.RaftServer;
import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.LeaderAnswer;
import io.fairlead.raft.message.LeaderQuestion;
import io.fairlead.raft.message.Member;
import io.fairlead.raft.message.RaftMessage;
import io.fairlead.raft.message.Refusal;
import io.fairlead.raft.message.RepairState;
import io.fairlead.raft.runtime.AdminMessage.Kind;
import io.fairlead.raft.runtime.AdminMessage.Reply;
import io.fairlead.raft.runtime.AdminMessage.Request;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The entry point for joins, leaves, membership changes and leadership transfers, from this member's callers and from
 * other processes. It has a timer only while a caller waits for another member.
 *
 * <p><b>Threads:</b> the loop; futures are completed on the notifier.
 */
final class AdminRequests {
    private static final int MAX_TASKS = 64;

    private final AdminContext context;
    private final RaftServer server;
    private final LocalChanges changes;
    private final ForwardedRequestHandler forwardedRequests;
    private final JoinHandler joins;
    private final List<AdminTask> tasks = new ArrayList<>();
    private boolean isTimerSet;
    private boolean wasJoinCalled;
    private @Nullable RaftException stopFailure;

    AdminRequests(AdminContext context) {
        this.context = context;
        this.server = context.server;
        this.changes = new LocalChanges(context);
        this.forwardedRequests = new ForwardedRequestHandler(context, changes);
        this.joins = new JoinHandler(context, changes);
    }

    void transferLeadership(long target, boolean mayForward, CompletableFuture<Void> done, long now) {
        Consumer<Reply> onEnded = reply -> reportChange(done, null, reply);
        if (mayForward && !server.isVisibleLeader()) {
            Request request = context.newRequest(Kind.TRANSFER, target, Configuration.empty());
            startTask(new ForwardTask(context, request, done, onEnded, now), now);
        } else {
            changes.transferLeadership(target, onEnded, now);
        }
    }

    void changeMembership(
            Membership target,
            long expectedVersion,
            boolean mayForward,
            CompletableFuture<Configuration> done,
            long now) {
        Consumer<Reply> onEnded = reply -> reportChange(done, reply.configuration(), reply);
        if (mayForward && !server.isVisibleLeader()) {
            // The leader adds the incarnations, because this member's configuration may be out of date.
            Configuration configuration = Memberships.toConfiguration(target, Configuration.empty());
            Request request = context.newRequest(Kind.CHANGE, expectedVersion, configuration);
            startTask(new ForwardTask(context, request, done, onEnded, now), now);
        } else {
            changes.changeMembership(target, expectedVersion, onEnded, now);
        }
    }

    private <T> void reportChange(CompletableFuture<T> done, @Nullable T result, Reply reply) {
        if (stopFailure != null) {
            context.fail(done, stopFailure);
        } else if (reply.isSuccess()) {
            context.complete(done, result);
        } else {
            context.fail(done, "make the requested change", reply);
        }
    }

    void join(List<String> addresses, boolean asVoter, CompletableFuture<Configuration> done, long now) {
        if (addresses.isEmpty()) {
            context.fail(done, new InvalidConfigException(List.of("joining needs the address of at least one member")));
        } else if (hasBootstrappedOtherGroup(addresses)) {
            context.fail(
                    done,
                    new InvalidConfigException(
                            List.of(
                                    "member " + context.self
                                            + " has bootstrapped a group of its own; to join another one, open it with Membership.of() and an empty data directory")));
        } else {
            wasJoinCalled = true;
            startTask(new JoinTask(context, addresses, asVoter, done, now), now);
        }
    }

    /** Detects a mistake that would otherwise look like a finished join, because this member is already a voter. */
    private boolean hasBootstrappedOtherGroup(List<String> addresses) {
        List<Member> members = server.configuration().members();
        return context.version() <= 1
                && server.repairState() == RepairState.INTACT
                && members.size() == 1
                && !addresses.contains(members.get(0).address());
    }

    void leave(CompletableFuture<Void> done, long now) {
        List<JoinTask> superseded = joinTasks();
        tasks.removeAll(superseded);
        superseded.forEach(join -> join.abort(new NotAcceptedException(
                Refusal.SUPERSEDED, server.visibleLeader(), "the join was ended by a call of leave()")));
        startTask(new LeaveTask(context, done, now), now);
    }

    /** Returns a finding for {@code explain()} for each join in progress, and for an address that a join did not store. */
    List<String> describeJoins() {
        List<String> findings = new ArrayList<>();
        joinTasks().forEach(join -> findings.add("this member is joining the group: " + join.describe()));
        if (wasJoinCalled) {
            context.describeMovedVoter().ifPresent(findings::add);
        }
        return findings;
    }

    private List<JoinTask> joinTasks() {
        return tasks.stream()
                .filter(JoinTask.class::isInstance)
                .map(JoinTask.class::cast)
                .toList();
    }

    private void startTask(AdminTask task, long now) {
        if (tasks.size() >= MAX_TASKS) {
            task.abort(new NotAcceptedException(
                    Refusal.OVERLOADED,
                    server.visibleLeader(),
                    MAX_TASKS + " membership requests are in flight: try again later"));
        } else {
            tasks.add(task);
            advanceTasks(now);
        }
    }

    private void advanceTasks(long now) {
        tasks.removeIf(task -> task.advance(now));
        if (!tasks.isEmpty() && !isTimerSet) {
            isTimerSet = true;
            context.schedule(context.config.heartbeatInterval().dividedBy(2), later -> {
                isTimerSet = false;
                advanceTasks(later);
            });
        }
    }

    /** Handles an {@link AdminMessage}, or rejects a non-member's question. Returns false for any other message. */
    boolean tryHandleMessage(RaftMessage message, long now) {
        if (message instanceof LeaderAnswer envelope && envelope.requestId() == AdminMessage.ENVELOPE_ID) {
            onMessage(envelope, now);
            return true;
        }
        if (message instanceof LeaderQuestion question
                && server.isVisibleLeader()
                && !server.configuration().contains(question.from())) {
            ByteBuffer reason = StandardCharsets.UTF_8.encode("member " + question.from() + " is not in the group");
            LeaderAnswer rejection = new LeaderAnswer(
                    context.self, question.from(), question.requestId(), Refusal.REMOVED, false, reason);
            context.group.host().transport().send(context.group.groupId(), rejection);
            return true;
        }
        return false;
    }

    private void onMessage(LeaderAnswer envelope, long now) {
        AdminMessage message = AdminMessage.unwrap(envelope);
        if (message instanceof Request request) {
            forwardedRequests.onRequest(envelope.from(), request, now);
        } else if (message instanceof Reply reply) {
            tasks.forEach(task -> task.onReply(envelope.from(), reply, now));
            advanceTasks(now);
        }
    }

    /** Handles the call of a process that wants to join. See {@link JoinHandler#onCall}. */
    void onCall(long caller, byte[] request, List<Configuration> nodeGroups, CompletableFuture<byte[]> done, long now) {
        joins.onCall(caller, request, nodeGroups, reply -> context.complete(done, reply.encode()), now);
    }

    /** Receives the outcome of a membership change or leadership transfer from the core. */
    void onChangeEnded(long changeId, Refusal refusal, String reason) {
        changes.onChangeEnded(changeId, refusal, reason);
    }

    void onPersisted(long batch) {
        context.durableBatch = batch;
    }

    /** Completes the futures of all finished requests. Call it after the new state has been published. */
    void completeFinished() {
        context.deliverCompletions();
    }

    /** Fails all pending requests because the group is stopping. */
    void failAll(RaftException failure) {
        stopFailure = failure;
        tasks.forEach(task -> task.abort(failure));
        tasks.clear();
        changes.onStopped();
        completeFinished();
    }
}
