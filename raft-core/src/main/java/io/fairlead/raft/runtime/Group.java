package io.fairlead.raft.runtime;

import io.fairlead.raft.Consistency;
import io.fairlead.raft.GroupStoppedException;
import io.fairlead.raft.Membership;
import io.fairlead.raft.NotAcceptedException;
import io.fairlead.raft.OutcomeUnknownException;
import io.fairlead.raft.RaftException;
import io.fairlead.raft.RaftException.Effect;
import io.fairlead.raft.RaftGroup;
import io.fairlead.raft.RaftListener;
import io.fairlead.raft.RaftStatus;
import io.fairlead.raft.core.HistoryConflict;
import io.fairlead.raft.core.RaftServer;
import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.Entry;
import io.fairlead.raft.message.EntryKind;
import io.fairlead.raft.message.FollowerStatus;
import io.fairlead.raft.message.ForwardProposals;
import io.fairlead.raft.message.RaftMessage;
import io.fairlead.raft.message.Refusal;
import io.fairlead.raft.spi.GuardedFuture;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Implements {@link RaftGroup}: validates requests, enforces the limits on pending ones, and queues them for the loop.
 *
 * <p><b>Threads:</b> any. Requests neither block the caller's thread nor access the core from it.
 */
public final class Group<R> implements RaftGroup<R> {
    private static final int READS_PER_PROPOSAL = 8;

    private final GroupContext<R> context;
    private final HostContext host;
    private final PublishedState published;
    private final PendingProposals<R> pending;
    private final AtomicInteger pendingReads = new AtomicInteger();
    private final int maxPendingReads;
    private final long requestTimeoutNanos;
    private final long source;
    private final EventDispatcher events;
    private final ElectionTimeoutAdvisor timeoutAdvisor;
    private final CallbackFailures callbackFailures;
    private final RequestWatchdog watchdog;
    private final ExpiredBacklog expiredReads;
    private final Inbox inbox;
    private final Effects<R> effects;
    private final GroupLoop<R> loop;
    private final RaftServer server;
    private final boolean allowsConcurrentReads;
    private final Runnable onEnding;
    private final Runnable onClosed;
    private final ThreadGuard loopGuard;
    private final ThreadGuard applierGuard;
    private final ApplyThreadProbe applyThreadProbe;
    private final CompletableFuture<Void> stopped;
    private volatile boolean closing;

    /**
     * Assembles a group from its recovered state.
     *
     * @param onEnding called when the loop has stopped, while the other stages may still be running
     * @param onClosed called when all stages have stopped
     */
    Group(GroupContext<R> context, Recovery recovery, Runnable onEnding, Runnable onClosed) {
        this.context = context;
        this.host = context.host();
        this.allowsConcurrentReads = context.stateMachine().allowsConcurrentReads();
        this.onEnding = onEnding;
        this.onClosed = onClosed;
        GroupWorkers workers = context.workers();
        this.loopGuard = new ThreadGuard(context.groupId(), List.of(workers.loop()));
        this.applierGuard = new ThreadGuard(context.groupId(), List.of(workers.loop(), workers.applier()));
        this.stopped = new GuardedFuture<>(applierGuard);
        this.callbackFailures = new CallbackFailures(context.groupId());
        this.published = new PublishedState(
                recovery.appliedConfiguration().configuration(),
                recovery.applied().index(),
                recovery.restored().repairState(),
                callbackFailures);
        this.pending = new PendingProposals<>(
                host.config().maxPendingProposals(), host.config().maxPendingBytes());
        this.maxPendingReads = (int) Math.min(
                Integer.MAX_VALUE / 2, (long) READS_PER_PROPOSAL * host.config().maxPendingProposals());
        this.requestTimeoutNanos = host.config().requestTimeout().toNanos();
        this.source = context.random().nextId();
        this.watchdog = new RequestWatchdog(context, pending, callbackFailures);
        this.applyThreadProbe = new ApplyThreadProbe(workers, host.clock(), host.config());
        this.expiredReads = new ExpiredBacklog(workers.applier(), maxPendingReads);
        this.events = new EventDispatcher(context.groupId(), host.memberId(), callbackFailures);
        this.timeoutAdvisor = new ElectionTimeoutAdvisor(
                context.groupId(), host.memberId(), host.config(), host.timeoutWarningLogged());
        events.addListener(timeoutAdvisor);
        events.addListener(new FlightRecorderListener(
                context.groupId(),
                host.memberId(),
                host.config().electionTimeout().toNanos() / 4));
        this.inbox =
                new Inbox(context.groupId(), host.memberId(), context.workers().loop(), this::processInputBatch);
        this.effects = new Effects<>(context, recovery, inbox, events, published, pending, pendingReads, source);
        this.loop =
                new GroupLoop<>(context, inbox, effects, published, events, timeoutAdvisor, this::closeRemainingStages);
        this.server = effects.server();
        published.publish(server); // Publish now, so that the status shows the recovered log before the loop has run.
        // This comes last, because nothing would close the recorder if the constructor failed later.
        events.addListener(new MetricsListener(context.groupId(), host.metrics(), published, pending, pendingReads));
    }

    /**
     * Forwards the inbox's inputs to the loop, which is constructed after the inbox. No inputs are queued before
     * {@link #start}.
     */
    private void processInputBatch(List<Object> inputs) {
        loop.processInputs(inputs);
    }

    /** Returns the Raft core. Only the loop's thread may use it, which includes a single-threaded simulation. */
    public RaftServer raftServer() {
        return server;
    }

    /** Starts this member's participation in the group. */
    void start() {
        inbox.offer(effects::publishInitialState);
    }

    FailureHandler failureHandler() {
        return inbox;
    }

    CallbackFailures callbackFailures() {
        return callbackFailures;
    }

    /** Accepts an incoming message for this group. Returns false if the message was dropped. */
    boolean tryAcceptMessage(long historyTag, RaftMessage message) {
        return effects.snapshotCoordinator().tryHandleChunkMessage(message)
                || (!loop.isHalted() && inbox.tryQueueMessage(historyTag, message));
    }

    long historyTag() {
        return published.historyTag();
    }

    /** Stops this member like any that has found a history conflict, for evidence from outside its group. */
    public void reportHistoryConflict(String evidence) {
        inbox.offer(now -> {
            throw new HistoryConflict(evidence);
        });
    }

    /**
     * Notifies the core that a node is alive, has restarted or is unreachable. See
     * {@link RaftServer#onNodeStatusChanged}.
     */
    void onNodeStatus(long member, long processRun, long lastContactNanos) {
        inbox.offer(now -> server.onNodeStatusChanged(member, processRun, lastContactNanos, now));
    }

    /** Handles the loss of the connection to a member. */
    void onUnreachable(long member) {
        inbox.offer(now -> {
            server.onUnreachable(member, now);
            effects.leaderRequests().onUnreachable(member);
        });
    }

    /**
     * Handles forwarded proposals that the transport never sent to the leader, and that are therefore safe to retry.
     */
    void onProposalsNotSent(ForwardProposals unsent) {
        inbox.offer(now -> server.onForwardedProposalsNotSent(unsent));
    }

    @Override
    public long groupId() {
        return context.groupId();
    }

    @Override
    public long memberId() {
        return host.memberId();
    }

    @Override
    public CompletionStage<R> propose(ByteBuffer command) {
        ProposalFuture<R> future = new ProposalFuture<>(applierGuard);
        if (command.remaining() > host.config().maxEntryBytes()) {
            future.onFailed(tooLargeException(command.remaining()));
        } else {
            propose(newProposal(command), future);
        }
        return future;
    }

    /** A future that also serves as the proposal's callback, which saves an allocation. */
    private static final class ProposalFuture<R> extends GuardedFuture<R> implements ProposalCallback<R> {
        ProposalFuture(Runnable guard) {
            super(guard);
        }

        @Override
        public void onApplied(long index, R result) {
            complete(result);
        }

        @Override
        public void onFailed(RaftException failure) {
            completeExceptionally(failure);
        }
    }

    @Override
    public Entry newProposal(ByteBuffer command) {
        return Entry.proposal(EntryKind.COMMAND, source, pending.newSequence(), command);
    }

    @Override
    public void propose(Entry entry, ProposalCallback<? super R> callback) {
        Objects.requireNonNull(callback, "callback");
        if (entry.source() != source || entry.index() != 0) {
            throw new IllegalArgumentException(
                    "invalid proposal: create it with newProposal() of this group, and" + " propose it only once");
        }
        if (entry.payloadLength() > host.config().maxEntryBytes()) {
            callbackFailures.failProposal(callback, tooLargeException(entry.payloadLength()));
            return;
        }
        if (closing || loop.isHalted()) {
            callbackFailures.failProposal(callback, stoppedException());
            return;
        }
        if (!watchdog.acceptsProposals()) {
            callbackFailures.failProposal(callback, blockedException("consensus"));
            return;
        }
        Proposal<R> proposal = new Proposal<>(entry, callback, host.clock().nanoTime(), requestTimeoutNanos);
        if (!pending.add(proposal)) {
            callbackFailures.failProposal(callback, overloadedException(pending.describeCountAndSize()));
            return;
        }
        watchdog.onProposalAdded();
        inbox.queueProposal(proposal, effects.applier().isInProposalCallback());
        if (loop.isHalted() && pending.remove(entry.sequence()) != null) {
            callbackFailures.failProposal(callback, stoppedException(proposal.inDoubt ? Effect.UNKNOWN : Effect.NONE));
        }
    }

    /** Runs code that makes several proposals, and wakes the loop after the last, so that they share a round. */
    public void proposeTogether(Runnable proposals) {
        inbox.wakeOnceAfter(proposals);
    }

    private NotAcceptedException tooLargeException(int bytes) {
        return new NotAcceptedException(
                Refusal.TOO_LARGE,
                published.status().leader(),
                "the command has " + bytes + " bytes; max-entry-bytes is "
                        + host.config().maxEntryBytes());
    }

    private NotAcceptedException overloadedException(String load) {
        return new NotAcceptedException(
                Refusal.OVERLOADED,
                published.status().leader(),
                "group " + groupId() + " is overloaded with " + load + " in flight: try again later");
    }

    private NotAcceptedException blockedException(String thread) {
        return new NotAcceptedException(Refusal.OVERLOADED, published.status().leader(), describeBlockedThread(thread));
    }

    private String describeBlockedThread(String thread) {
        return "group " + groupId() + " cannot serve requests in time: the " + thread + " thread is slow or blocked";
    }

    private GroupStoppedException stoppedException() {
        return stoppedException(Effect.NONE);
    }

    private GroupStoppedException stoppedException(Effect effect) {
        return ProposalTracker.stoppedException(
                loop.isHalted()
                        ? loop.haltMessage()
                        : "group " + groupId() + " is about to stop on member " + memberId(),
                effect,
                published.status().stopCause());
    }

    @Override
    public CompletionStage<Long> readBarrier(Consistency consistency) {
        return startReadBarrier(consistency, false);
    }

    @Override
    public CompletionStage<Long> readBarrier(Consistency consistency, Executor executor) {
        return startReadBarrier(consistency, true).whenCompleteAsync((index, failure) -> {}, executor);
    }

    private CompletionStage<Long> startReadBarrier(Consistency consistency, boolean usesExecutor) {
        if (consistency instanceof Consistency.Local) {
            return loop.isHalted()
                    ? CompletableFuture.failedFuture(stoppedException())
                    : CompletableFuture.completedFuture(published.appliedIndex());
        }
        if (closing || loop.isHalted()) {
            return CompletableFuture.failedFuture(stoppedException());
        }
        if (pendingReads.incrementAndGet() > maxPendingReads) {
            pendingReads.decrementAndGet();
            return CompletableFuture.failedFuture(overloadedException(maxPendingReads + " reads"));
        }
        ReadFuture read = new ReadFuture(usesExecutor, usesExecutor ? loopGuard : applierGuard);
        if (consistency instanceof Consistency.Bounded bounded) {
            inbox.offerRequest(read, now -> startBoundedStalenessRead(read, bounded, now));
        } else {
            inbox.offerRead(read);
        }
        watchdog.watch(read, this::readTimeoutException);
        failIfHalted(read);
        return read;
    }

    @Override
    public <T> CompletionStage<T> read(Consistency consistency, Supplier<T> read) {
        if (expiredReads.isFull()) {
            return CompletableFuture.failedFuture(blockedException("apply"));
        }
        CompletionStage<Long> barrier = readBarrier(consistency);
        CompletableFuture<T> result = allowsConcurrentReads
                ? barrier.thenApply(index -> callReadFunction(read)).toCompletableFuture()
                : readOnApplier(barrier, read);
        watchdog.watch(result, () -> {
            if (!allowsConcurrentReads) {
                expiredReads.add(1);
            }
            return readTimeoutException();
        });
        return result;
    }

    /** Has the same reason as a read that the loop times out, so that callers try another member. */
    private NotAcceptedException readTimeoutException() {
        return new NotAcceptedException(
                Refusal.NOT_LEADER, published.status().leader(), describeBlockedThread("consensus or apply"));
    }

    private <T> T callReadFunction(Supplier<T> read) {
        try {
            return read.get();
        } catch (Throwable e) {
            callbackFailures.count(e);
            throw e;
        }
    }

    private <T> CompletableFuture<T> readOnApplier(CompletionStage<Long> barrier, Supplier<T> read) {
        CompletableFuture<T> result = new GuardedFuture<>(applierGuard);
        barrier.whenComplete((index, failure) -> {
            if (failure == null) {
                effects.applier().runOrQueueRead(refusal -> executeRead(result, read, refusal));
                failIfHalted(result);
            } else {
                result.completeExceptionally(failure);
            }
        });
        return result;
    }

    @SuppressWarnings("CatchingUnchecked") // Any exception from the caller's code fails the caller's future.
    private <T> void executeRead(CompletableFuture<T> result, Supplier<T> read, @Nullable RaftException refusal) {
        if (refusal != null) {
            result.completeExceptionally(refusal);
            return;
        }
        try {
            if (!result.isDone()) {
                result.complete(callReadFunction(read));
            }
        } catch (Throwable e) {
            result.completeExceptionally(e);
        }
    }

    private void startBoundedStalenessRead(ReadFuture read, Consistency.Bounded bounded, long now) {
        Duration sinceContact = Duration.ofNanos(now - server.lastLeaderContactNanos());
        if (server.leader() != 0 && sinceContact.compareTo(bounded.maxStaleness()) <= 0) {
            effects.readTracker().addBoundedStalenessRead(read, bounded.minIndex(), now);
            return;
        }
        // A quiescent group sends no heartbeats, so this member may still be current. Use a linearizable read.
        if (server.isQuiesced()) {
            inbox.offerRead(read);
            return;
        }
        pendingReads.decrementAndGet();
        NotAcceptedException stale = new NotAcceptedException(
                Refusal.NOT_LEADER,
                server.visibleLeader(),
                "member " + memberId() + " of group " + groupId() + " has had no contact with the leader for longer"
                        + " than "
                        + bounded.maxStaleness());
        context.workers().notifier().execute(() -> read.completeExceptionally(stale));
    }

    @Override
    public CompletionStage<ByteBuffer> queryLeader(ByteBuffer request) {
        int length = request.remaining();
        if (length > MAX_QUERY_BYTES) {
            return CompletableFuture.failedFuture(new NotAcceptedException(
                    Refusal.TOO_LARGE,
                    published.status().leader(),
                    "the queryLeader request has " + length + " bytes; the limit is " + MAX_QUERY_BYTES));
        }
        if (closing || loop.isHalted()) {
            return CompletableFuture.failedFuture(stoppedException());
        }
        if (!effects.leaderRequests().tryReserveBytes(length)) {
            return CompletableFuture.failedFuture(
                    overloadedException("queryLeader requests of " + LeaderRequests.MAX_OUTGOING_BYTES + " bytes"));
        }
        ByteBuffer copy = LeaderRequests.copyWithinSizeLimit(request);
        CompletableFuture<ByteBuffer> result = new GuardedFuture<>(loopGuard);
        inbox.offerRequest(
                result, now -> effects.leaderRequests().sendRequest(copy, result, server.visibleLeader(), now));
        watchdog.watch(result, () -> new OutcomeUnknownException(describeBlockedThread("consensus")));
        if (loop.isHalted()) {
            result.completeExceptionally(stoppedException(Effect.UNKNOWN));
        }
        return result;
    }

    /** @deprecated Use {@link #queryLeader}. */
    @Deprecated
    @Override
    public CompletionStage<ByteBuffer> askLeader(ByteBuffer request) {
        return queryLeader(request);
    }

    @Override
    public void setLeaderQueryHandler(Function<ByteBuffer, CompletionStage<ByteBuffer>> handler) {
        effects.leaderRequests().setHandler(handler);
    }

    /** @deprecated Use {@link #setLeaderQueryHandler}. */
    @Deprecated
    @Override
    public void answerAsLeader(Function<ByteBuffer, CompletionStage<ByteBuffer>> handler) {
        setLeaderQueryHandler(handler);
    }

    @Override
    public RaftStatus status() {
        return published.status();
    }

    @Override
    public Duration sinceLeaderContact() {
        return Duration.ofNanos(published.nanosSinceLeaderContact(host.clock().nanoTime()));
    }

    @Override
    public CompletionStage<List<String>> explain() {
        CompletableFuture<List<String>> done = new GuardedFuture<>(loopGuard);
        if (loop.isHalted()) {
            return CompletableFuture.completedFuture(List.of(loop.haltMessage()));
        }
        return submitToLoop(done, now -> {
                    List<String> findings = effects.diagnostics().describeProblems(now);
                    findings.addAll(effects.snapshotCoordinator().describeFailures());
                    findings.addAll(0, effects.adminRequests().describeJoins());
                    findings.addAll(timeoutAdvisor.recommendations());
                    applyThreadProbe.check(blocked -> {
                        findings.addAll(blocked);
                        done.complete(List.copyOf(findings));
                    });
                })
                .exceptionally(failure -> List.of(String.valueOf(failure.getMessage())));
    }

    @Override
    public CompletionStage<List<FollowerStatus>> followers() {
        CompletableFuture<List<FollowerStatus>> done = new GuardedFuture<>(loopGuard);
        return submitToLoop(done, now -> {
            List<FollowerStatus> followers = server.followerStatuses(now);
            context.workers().notifier().execute(() -> done.complete(followers));
        });
    }

    @Override
    public Configuration configuration() {
        return published.configuration();
    }

    @Override
    public CompletionStage<Void> transferLeadership(long target) {
        return requestTransfer(target, true);
    }

    @Override
    public CompletionStage<Void> transferLeadershipIfLeader(long target) {
        return requestTransfer(target, false);
    }

    private CompletionStage<Void> requestTransfer(long target, boolean mayForward) {
        CompletableFuture<Void> done = new GuardedFuture<>(loopGuard);
        return submitToLoop(done, now -> effects.adminRequests().transferLeadership(target, mayForward, done, now));
    }

    @Override
    public CompletionStage<Configuration> changeMembership(Membership target, long expectedVersion) {
        return requestChange(target, expectedVersion, true);
    }

    @Override
    public CompletionStage<Configuration> changeMembershipIfLeader(Membership target, long expectedVersion) {
        return requestChange(target, expectedVersion, false);
    }

    private CompletionStage<Configuration> requestChange(Membership target, long version, boolean mayForward) {
        Objects.requireNonNull(target, "target");
        CompletableFuture<Configuration> done = new GuardedFuture<>(loopGuard);
        // The callbacks of existing programs expect a failure inside a CompletionException, as a copy reports it.
        return submitToLoop(
                        done, now -> effects.adminRequests().changeMembership(target, version, mayForward, done, now))
                .copy();
    }

    @Override
    public CompletionStage<Configuration> join(String... addresses) {
        return requestJoin(List.of(addresses), true);
    }

    @Override
    public CompletionStage<Configuration> joinAsLearner(String... addresses) {
        return requestJoin(List.of(addresses), false);
    }

    private CompletionStage<Configuration> requestJoin(List<String> addresses, boolean asVoter) {
        CompletableFuture<Configuration> done = new GuardedFuture<>(applierGuard);
        return submitToLoop(done, now -> effects.adminRequests().join(addresses, asVoter, done, now));
    }

    @Override
    public CompletionStage<Void> leave() {
        CompletableFuture<Void> done = new GuardedFuture<>(loopGuard);
        return submitToLoop(done, now -> effects.adminRequests().leave(done, now))
                .exceptionallyCompose(
                        failure -> loop.isHaltedByRemoval() ? CompletableFuture.completedFuture(null) : done);
    }

    /** Answers the call of a process that wants to join. See {@link JoinHandler#onCall}. */
    CompletableFuture<byte[]> onCall(long caller, byte[] request, List<Configuration> nodeGroups) {
        CompletableFuture<byte[]> done = new CompletableFuture<>();
        return submitToLoop(done, now -> effects.adminRequests().onCall(caller, request, nodeGroups, done, now));
    }

    @Override
    public CompletionStage<Long> takeSnapshot() {
        CompletableFuture<Long> done = new GuardedFuture<>(applierGuard);
        return submitToLoop(done, now -> {
            effects.snapshotCoordinator().requestSnapshot(done);
            watchdog.watchWorker(
                    context.workers().applier(),
                    done,
                    () -> new OutcomeUnknownException(
                            describeBlockedThread("apply") + "; the snapshot may still be taken"));
        });
    }

    @Override
    public void addListener(RaftListener listener) {
        Objects.requireNonNull(listener, "listener");
        CompletableFuture<Boolean> added = new CompletableFuture<>();
        var unused = added.exceptionally(halted -> {
            RaftStatus last = published.status();
            events.replayStop(listener, last.term(), last.stopCause());
            return false;
        });
        inbox.offerRequest(added, now -> {
            added.complete(true);
            events.addListener(listener);
        });
        failIfHalted(added);
    }

    /** Runs a request on the loop. It may take any time, but fails if the loop is blocked for the request timeout. */
    private <T> CompletableFuture<T> submitToLoop(CompletableFuture<T> done, LoopTask task) {
        // Either the loop starts the task, or the caller learns that it has no effect.
        AtomicBoolean claimed = new AtomicBoolean();
        inbox.offerRequest(done, now -> {
            try {
                if (claimed.compareAndSet(false, true)) {
                    task.run(now);
                }
            } catch (IllegalArgumentException e) {
                context.workers().notifier().execute(() -> done.completeExceptionally(e));
            }
        });
        if (loop.isHalted() && claimed.compareAndSet(false, true)) {
            done.completeExceptionally(stoppedException());
        }
        watchdog.watchWorker(
                context.workers().loop(),
                done,
                () -> claimed.compareAndSet(false, true)
                        ? blockedException("consensus")
                        : new OutcomeUnknownException(describeBlockedThread("consensus")));
        return done;
    }

    private void failIfHalted(CompletableFuture<?> done) {
        if (loop.isHalted()) {
            done.completeExceptionally(stoppedException());
        }
    }

    /** Starts to close the group without blocking. {@link #stopped()} completes when the group has stopped. */
    public void beginClose(Duration timeout) {
        closing = true;
        inbox.offer(now -> loop.beginShutdown(timeout.toNanos(), now));
    }

    /** Throws if waiting on the current thread for the group to stop would deadlock. */
    void checkCloseWouldNotDeadlock() {
        if (!stopped.isDone()) {
            GroupWorkers workers = context.workers();
            new ThreadGuard(groupId(), List.of(workers.loop(), workers.applier(), workers.notifier())).run();
        }
    }

    @Override
    public void close(Duration timeout) {
        checkCloseWouldNotDeadlock();
        beginClose(timeout);
        try {
            stopped.join();
        } catch (CompletionException e) {
            // The failure has already been logged, and is available through stopped().
        }
    }

    @Override
    public void close() {
        close(host.config().shutdownTransferTimeout());
    }

    @Override
    public CompletableFuture<Void> stopped() {
        return stopped.copy();
    }

    @Override
    public boolean isStopped() {
        return stopped.isDone();
    }

    /** Closes the remaining stages one after another when the loop has stopped. The log writer is closed last. */
    private void closeRemainingStages(@Nullable Throwable cause) {
        onEnding.run();
        effects.releaseLogMemory();
        boolean removed = cause instanceof GroupStoppedException stop && stop.isRemoval();
        GroupWorkers workers = context.workers();
        effects.applier()
                .queueTask(new ApplierTask.Close(error -> workers.background().execute(() -> {
                    Throwable failure = closeAndKeepFirstFailure(
                            () -> effects.snapshotCoordinator().close(removed), firstOf(cause, error));
                    workers.snapshots()
                            .execute(() ->
                                    effects.logWriter().close(logError -> finishClose(firstOf(failure, logError))));
                })));
    }

    private static @Nullable Throwable firstOf(@Nullable Throwable first, @Nullable Throwable second) {
        return first == null ? second : first;
    }

    private static @Nullable Throwable closeAndKeepFirstFailure(AutoCloseable resource, @Nullable Throwable earlier) {
        try {
            resource.close();
            return earlier;
        } catch (Throwable e) {
            return firstOf(earlier, e);
        }
    }

    private void finishClose(@Nullable Throwable cause) {
        Throwable storeFailure = closeAndKeepFirstFailure(context.snapshots(), cause);
        context.workers().notifier().execute(() -> {
            // One task does both, because a node that closes no longer waits for a group that is unregistered.
            Throwable failure = closeAndKeepFirstFailure(onClosed::run, storeFailure);
            published.publishStopCause(failure);
            applyThreadProbe.onResponse(); // The workers may close before a queued probe returns.
            if (failure == null) {
                stopped.complete(null);
            } else {
                stopped.completeExceptionally(failure);
            }
        });
    }
}
