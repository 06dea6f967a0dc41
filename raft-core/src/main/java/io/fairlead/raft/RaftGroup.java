package io.fairlead.raft;

import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.Entry;
import io.fairlead.raft.message.FollowerStatus;
import io.fairlead.raft.message.Refusal;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * This member's handle to a Raft group: one replicated log and its state machine.
 *
 * <p><b>Threads:</b> thread-safe. Only {@link #close} blocks. Unless stated otherwise, stages complete on the group's
 * apply thread, so a callback that blocks delays every later command.
 *
 * <p><b>Failure:</b> failures are reported through the returned stage, always as a {@link RaftException} that tells
 * what is known about the effect. Proposals and reads fail after {@link RaftConfig#requestTimeout()}, also while the
 * state machine or a listener blocks.
 *
 * @param <R> the result type of the state machine
 */
public interface RaftGroup<R> extends AutoCloseable {
    /**
     * The maximum size of a {@link #queryLeader} request or response, in bytes. It is small because these messages share
     * a connection with heartbeats.
     */
    int MAX_QUERY_BYTES = 65_536;

    /** @deprecated Use {@link #MAX_QUERY_BYTES}. */
    @Deprecated
    int MAX_QUESTION_BYTES = MAX_QUERY_BYTES;

    /** {@return the ID of this group, which is the same on every member} */
    long groupId();

    /** {@return the ID of this member} */
    long memberId();

    /**
     * Appends a command to the group's log. If another member is the leader, the command is forwarded to it. The stage
     * completes when <em>this</em> member has applied the command, so a caller that has the result also sees the effect
     * in this member's state machine.
     *
     * <p><b>Order:</b> commands from one thread are appended in the order of the calls, as long as the leader does not
     * change.
     *
     * <p><b>Failure:</b> {@link NotAcceptedException} means that the command has no effect and is safe to retry.
     * {@link OutcomeUnknownException} means that it may take effect, now or later. A
     * {@linkplain io.fairlead.raft.session.Session session} retries such a command without applying it twice.
     * {@link Outcome#of} converts the stage to one of these cases.
     *
     * <p><b>Source:</b> Raft paper, §5.3 and §8.
     *
     * @param command the command, which is copied before this method returns
     * @return the result from the state machine
     */
    CompletionStage<R> propose(ByteBuffer command);

    /**
     * Proposes a command with a callback instead of a stage, which avoids allocating a future. The caller encodes the
     * entry, and the callback runs on the apply thread.
     *
     * @param proposal an entry from {@link #newProposal}; the group takes ownership of it
     * @param callback receives the outcome exactly once; a rejection may be reported on the caller's thread, before
     *     this method returns
     * @throws IllegalArgumentException if another group created the proposal, or if it was already proposed
     */
    void propose(Entry proposal, ProposalCallback<? super R> callback);

    /**
     * Encodes a command as an entry for {@link #propose(Entry, ProposalCallback)}.
     *
     * @param command the command, which is copied; proposing it fails if it exceeds {@link RaftConfig#maxEntryBytes()}
     * @return an entry that can be proposed once, to this group only
     */
    Entry newProposal(ByteBuffer command);

    /**
     * Waits until a read of this member's state machine satisfies {@code consistency}.
     *
     * <p><b>Source:</b> Raft dissertation, §6.4.
     *
     * @param consistency how up to date the state must be
     * @return an index, 0 or greater, up to which this member has applied the log
     */
    CompletionStage<Long> readBarrier(Consistency consistency);

    /**
     * Works like {@link #readBarrier(Consistency)}, but completes the stage on the caller's executor. If everything
     * that the read must see is already applied, the apply thread is not involved.
     *
     * @param consistency how up to date the state must be
     * @param executor completes the stage. The consensus threads call it, so it must only enqueue the task. It must
     *     never run the task directly, block or reject it
     * @return an index, 0 or greater, up to which this member has applied the log
     */
    default CompletionStage<Long> readBarrier(Consistency consistency, Executor executor) {
        return readBarrier(consistency).whenCompleteAsync((index, failure) -> {}, executor);
    }

    /**
     * Runs {@code read} as soon as {@code consistency} is satisfied. It runs on the apply thread, between two batches
     * of commands. If the state machine {@linkplain io.fairlead.raft.spi.StateMachine#allowsConcurrentReads allows concurrent
     * reads}, it runs immediately instead, possibly on the caller's thread and while commands are being applied.
     *
     * @param <T> the type of the value that is read
     * @param consistency how up to date the state must be
     * @param read reads the state machine; must not block
     * @return a stage with the value that {@code read} returned, or with the exception that it threw
     */
    default <T> CompletionStage<T> read(Consistency consistency, Supplier<T> read) {
        return readBarrier(consistency).thenApply(index -> read.get());
    }

    /**
     * Sends an application-defined request to the leader without writing to the log. The leader may be this member. The
     * leader's {@linkplain #setLeaderQueryHandler handler} produces the response.
     *
     * <p><b>Failure:</b> {@link NotAcceptedException} if no leader is known, or if the receiver is no longer the
     * leader, has no handler or rejects the request. {@link OutcomeUnknownException} if the handler fails or no
     * response arrives within {@link RaftConfig#requestTimeout()}, and immediately if the leader changes or becomes
     * unreachable. Requests are never retried.
     *
     * <p><b>Memory:</b> up to 4 MiB of requests may be in flight, counting 256 bytes of overhead for each. Further
     * requests are rejected as {@code OVERLOADED}.
     *
     * @param query the request, at most {@value #MAX_QUERY_BYTES} bytes; it is copied before this method returns
     * @return the leader's response, read-only; the stage completes on the group's notifier thread
     */
    default CompletionStage<ByteBuffer> queryLeader(ByteBuffer query) {
        return askLeader(query);
    }

    /**
     * @param query as for the new name
     * @return the same as the new name
     * @deprecated Use {@link #queryLeader(ByteBuffer)}.
     */
    @Deprecated
    default CompletionStage<ByteBuffer> askLeader(ByteBuffer query) {
        throw new UnsupportedOperationException("RaftGroup.queryLeader() is not implemented by "
                + getClass().getName() + ": override it, or use a group that a RaftNode created");
    }

    /**
     * Registers the handler for {@link #queryLeader} requests. It is called while this member is the leader. Leadership
     * can be lost before the response arrives, so a handler that depends on it must call {@link #readBarrier} before it
     * responds. If the network duplicates messages, the handler may receive a request more than once.
     *
     * <p>A failure of the handler is returned to the requesting member. A {@link NotAcceptedException} keeps its type
     * and reason. Any other exception is passed on as text.
     *
     * @param handler the handler, which replaces the previous one. It is called on a thread that all groups share, and
     *     must not block. Its response is limited to {@value #MAX_QUERY_BYTES} bytes and is copied as soon as it is
     *     available
     */
    default void setLeaderQueryHandler(Function<ByteBuffer, CompletionStage<ByteBuffer>> handler) {
        answerAsLeader(handler);
    }

    /**
     * @param handler as for the new name
     * @deprecated Use {@link #setLeaderQueryHandler(Function)}.
     */
    @Deprecated
    default void answerAsLeader(Function<ByteBuffer, CompletionStage<ByteBuffer>> handler) {
        throw new UnsupportedOperationException("RaftGroup.setLeaderQueryHandler() is not implemented by "
                + getClass().getName() + ": override it, or use a group that a RaftNode created");
    }

    /** {@return a consistent snapshot of this member's current status} */
    RaftStatus status();

    /**
     * Returns how stale a local read may be. In a group that has quiesced, this grows although nothing is missing.
     *
     * @return the time since this member last heard from a leader or was the leader; zero on the leader, and many years
     *     if neither has happened since the member started
     */
    default Duration sinceLeaderContact() {
        throw new UnsupportedOperationException("RaftGroup.sinceLeaderContact() is not implemented by "
                + getClass().getName() + ": override it, or use a group that a RaftNode created");
    }

    /**
     * Diagnoses why this member knows no leader or why the group is slow. The findings cover rejected votes and their
     * reasons, the leader lease, slow or unreachable members, slow disks, failed snapshots, and a membership change or leadership
     * transfer in progress. The text is meant to be read by an operator. Do not parse it.
     *
     * @return the current findings, one line each, with the most important first
     */
    CompletionStage<List<String>> explain();

    /**
     * Returns the replication progress of the other members, including learners, as the leader knows it.
     *
     * @return one status for each member, or an empty list if this member is not the leader
     */
    default CompletionStage<List<FollowerStatus>> followers() {
        throw new UnsupportedOperationException("RaftGroup.followers() is not implemented by "
                + getClass().getName() + ": override it, or use a group that a RaftNode created");
    }

    /** {@return the current configuration, which may not be committed yet} */
    Configuration configuration();

    /**
     * Transfers leadership to another member. If {@code target} is 0, the leader chooses the voter with the most
     * complete log and the fastest disk. Proposals made during the transfer wait and are not rejected. The transfer is
     * canceled after one election timeout, or when this method is called with the leader's ID.
     *
     * <p>Any member may call this method. It forwards the request in the same way as {@link #changeMembership}.
     *
     * <p><b>Source:</b> Raft dissertation, §3.10.
     *
     * @param target the ID of a voter, or 0 to let the leader choose
     * @return a stage that completes when the leader has stepped down; it fails with {@link NotAcceptedException} if
     *     the transfer was rejected or canceled
     */
    CompletionStage<Void> transferLeadership(long target);

    /**
     * Works like {@link #transferLeadership}, but never forwards the request. Use it to give up this member's own
     * leadership.
     *
     * @param target the ID of a voter, or 0 to let the leader choose
     * @return a stage that completes when this member has stepped down; on a member that is not the leader, it fails
     *     with the reason {@code NOT_LEADER}
     */
    default CompletionStage<Void> transferLeadershipIfLeader(long target) {
        return ifLeader(() -> transferLeadership(target));
    }

    /**
     * Changes the membership to {@code target}. One call can add, remove, promote and demote any number of members. New
     * voters first catch up as learners. If one of them is unreachable or cannot keep up, the change is aborted and the
     * membership stays as it was. A request for the current membership succeeds.
     *
     * <p>Any member may call this method. The request is forwarded to the leader, and takes effect at most once.
     *
     * <p><b>Timeouts:</b> new voters have {@link RaftConfig#catchUpTimeout()} to catch up. A forwarded request waits
     * for each response of the leader for {@link RaftConfig#requestTimeout()}. It fails with
     * {@link OutcomeUnknownException} if the leader may have started the change and no longer responds.
     *
     * <p><b>Failure:</b> {@link NotAcceptedException}, with one of these reasons:
     *
     * <ul>
     *   <li>{@code SUPERSEDED}: the configuration is not the version that the caller expected.
     *   <li>{@code NO_QUORUM}: the group would lose its quorum, or a new member did not catch up. The message names the
     *       members.
     *   <li>{@code TRANSFER_IN_PROGRESS}: another membership change or a leadership transfer is in progress.
     *   <li>{@code NOT_LEADER}: no leader responded, the leader runs a release that accepts no forwarded requests, or
     *       it lost its leadership during the change. {@link NotAcceptedException#leader()} and the message name the
     *       leader. Check the configuration before you retry.
     * </ul>
     *
     * <p><b>Source:</b> Raft paper, §6; Raft dissertation, §4.
     *
     * @param target the complete new membership, with all voters and learners
     * @param expectedVersion the index of the configuration that the caller saw
     *     ({@link RaftStatus#configurationIndex()}), or -1 to skip this check
     * @return the resulting configuration, once it is committed
     */
    CompletionStage<Configuration> changeMembership(Membership target, long expectedVersion);

    /**
     * Works like {@link #changeMembership}, but never forwards the request. Use it for a decision that is based on what
     * only the leader knows, such as {@link #followers()}.
     *
     * @param target the complete new membership, with all voters and learners
     * @param expectedVersion the index of the configuration that the caller saw, or -1 to skip this check
     * @return the resulting configuration; on a member that is not the leader, the stage fails with the reason
     *     {@code NOT_LEADER}
     */
    default CompletionStage<Configuration> changeMembershipIfLeader(Membership target, long expectedVersion) {
        return ifLeader(() -> changeMembership(target, expectedVersion));
    }

    private <T> CompletionStage<T> ifLeader(Supplier<CompletionStage<T>> request) {
        RaftStatus status = status();
        return status.role() == RaftStatus.Role.LEADER
                ? request.get()
                : CompletableFuture.failedFuture(
                        new NotAcceptedException(Refusal.NOT_LEADER, status.leader(), "this member is not the leader"));
    }

    /**
     * Makes this member a voter of an existing group: it is added as a learner, catches up and is promoted. Open the
     * group with an empty {@link Membership}, and start the node. The leader must
     * {@linkplain RaftConfig#allowsJoining() allow joining}.
     *
     * <p>It is safe to call this method at every start. An interrupted join continues, and a finished one succeeds
     * without contacting anyone. A member that was removed after it had caught up is not added again.
     *
     * <p><b>Failure:</b> {@link NotAcceptedException} with the reason {@code REMOVED} if the leader refuses this member,
     * or {@code NOT_LEADER} if no leader was found. {@link OutcomeUnknownException} if the join timed out and this
     * member may have been added; call this method again, or {@link #leave}. {@link InvalidConfigException} if no
     * address is given, or the transport cannot name its own.
     *
     * <p><b>Timeouts:</b> {@link RaftConfig#membershipTimeout()} without contact with a leader, and
     * {@link RaftConfig#catchUpTimeout()} in total. Canceling the stage also ends the attempt.
     *
     * @param addresses addresses of members, in the transport's format. One running member is enough, and it need not
     *     be the leader
     * @return a committed configuration with this member as a voter, once this member has applied the log up to it;
     *     the stage completes on the group's notifier thread
     */
    default CompletionStage<Configuration> join(String... addresses) {
        throw new UnsupportedOperationException("RaftGroup.join() is not implemented by "
                + getClass().getName() + ": override it, or use a group that a RaftNode created");
    }

    /**
     * Works like {@link #join}, but does not promote this member. A voter remains a voter.
     *
     * @param addresses addresses of members, in the transport's format
     * @return a committed configuration that contains this member, once this member has caught up
     */
    default CompletionStage<Configuration> joinAsLearner(String... addresses) {
        throw new UnsupportedOperationException("RaftGroup.joinAsLearner() is not implemented by "
                + getClass().getName() + ": override it, or use a group that a RaftNode created");
    }

    /**
     * Removes this member from the group, whether it is the leader, a follower or a learner. The group then
     * {@linkplain RaftConfig#stopsWhenRemoved() stops} on this member, and its data stays on disk. The call waits for
     * other membership changes, and ends a {@link #join} in progress. It also succeeds if this member was already
     * removed, so it is safe to repeat after a crash.
     *
     * <p><b>Failure:</b> {@link NotAcceptedException} with the reason {@code NO_QUORUM} if this member is the last
     * voter or the others would have no quorum. After {@link RaftConfig#membershipTimeout()}, it fails with the last
     * rejection, or with {@link OutcomeUnknownException} if the removal may still take effect.
     *
     * @return a stage that completes on the group's notifier thread when the removal is committed
     */
    default CompletionStage<Void> leave() {
        throw new UnsupportedOperationException("RaftGroup.leave() is not implemented by "
                + getClass().getName() + ": override it, or use a group that a RaftNode created");
    }

    /**
     * Adds a listener for this group's events. It is called in order on the group's consensus loop and must not block.
     *
     * @param listener first receives the current state, then every later event
     */
    void addListener(RaftListener listener);

    /**
     * Takes a snapshot of the state that this member has applied. No snapshot is taken if nothing has been applied
     * since the last one, or if nothing has been applied at all. Writing may take any time, but the stage fails if the
     * apply thread is blocked for {@link RaftConfig#requestTimeout()}.
     *
     * @return the last index in the snapshot, once the snapshot is durable; if none was taken, the index of the
     *     previous snapshot, or 0
     */
    CompletionStage<Long> takeSnapshot();

    /**
     * Stops the group on this member. If this member is the leader, it first tries to transfer leadership. If the
     * apply thread is blocked, leadership and proposals still end in time, but this method waits until the state
     * machine can be closed.
     *
     * @param timeout the timeout for the leadership transfer; zero or greater
     */
    void close(Duration timeout);

    /** Calls {@link #close(Duration)} with {@link RaftConfig#shutdownTransferTimeout()} as the timeout. */
    @Override
    void close();

    /**
     * {@return a future that completes when this group has stopped, exceptionally if a failure stopped it} Each call
     * creates a future that stays in memory until then, so use {@link #isStopped()} to check repeatedly.
     */
    CompletableFuture<Void> stopped();

    /** {@return whether {@link #stopped()} is complete} */
    default boolean isStopped() {
        return stopped().isDone();
    }

    /**
     * Receives the outcome of a proposal. Exactly one of {@link #onApplied} and {@link #onFailed} is called, once. The
     * methods must not block.
     *
     * @param <R> the result type of the state machine
     */
    interface ProposalCallback<R> {
        /**
         * {@return whether the caller has canceled the proposal} The group's consensus loop checks this each time
         * before it submits the command to a leader. A canceled command is not submitted and has no effect. A command
         * that was already submitted cannot be canceled. A callback that is also a
         * {@link java.util.concurrent.Future} must override this method: cancelling the future withdraws nothing.
         */
        default boolean isCancelled() {
            return hasGivenUp();
        }

        /**
         * @return the same as the new name
         * @deprecated Use {@link #isCancelled()}.
         */
        @Deprecated
        default boolean hasGivenUp() {
            return false;
        }

        /**
         * Called when the command is committed and this member has applied it.
         *
         * @param index the log index of the command
         * @param result the result from the state machine
         */
        void onApplied(long index, R result);

        /**
         * Called when the proposal has failed. {@link RaftException#effect()} tells whether it may still take effect.
         *
         * @param failure the reason for the failure
         */
        void onFailed(RaftException failure);
    }
}
