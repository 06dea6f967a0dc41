package io.fairlead.raft.runtime;

import io.fairlead.raft.Consistency;
import io.fairlead.raft.GroupStoppedException;
import io.fairlead.raft.Membership;
import io.fairlead.raft.NotAcceptedException;
import io.fairlead.raft.RaftException;
import io.fairlead.raft.RaftException.Effect;
import io.fairlead.raft.RaftGroup;
import io.fairlead.raft.RaftListener;
import io.fairlead.raft.RaftStatus;
import io.fairlead.raft.core.RaftServer;
import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.Entry;
import io.fairlead.raft.message.EntryKind;
import io.fairlead.raft.message.FollowerStatus;
import io.fairlead.raft.message.ForwardProposals;
import io.fairlead.raft.message.RaftMessage;
import io.fairlead.raft.message.Refusal;
import io.fairlead.raft.spi.GuardedFuture;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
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

    private final GroupParts<R> parts;
    private final HostParts host;
    private final PublishedState published;
    private final PendingProposals<R> pending;
    private final AtomicInteger pendingReads = new AtomicInteger();
    private final int maxPendingReads;
    private final long requestTimeoutNanos;
    private final long source;
    private final Events events;
    private final TimerAdvice advice;
    private final Inbox inbox;
    private final Effects<R> effects;
    private final GroupLoop<R> loop;
    private final RaftServer server;
    private final boolean readableByAll;
    private final Runnable onEnding;
    private final Runnable onClosed;
    private final ThreadGuard needsLoop;
    private final ThreadGuard needsApplier;
    private final CompletableFuture<Void> stopped;
    private volatile boolean closing;

    /**
     * Assembles a group from its recovered state.
     *
     * @param onEnding called when the loop has stopped, while the other stages may still be running
     * @param onClosed called when all stages have stopped
     */
    Group(GroupParts<R> parts, Recovery recovery, Runnable onEnding, Runnable onClosed) {
        this.parts = parts;
        this.host = parts.host();
        this.readableByAll = parts.stateMachine().readableByAll();
        this.onEnding = onEnding;
        this.onClosed = onClosed;
        GroupWorkers workers = parts.workers();
        this.needsLoop = new ThreadGuard(parts.groupId(), List.of(workers.loop()));
        this.needsApplier = new ThreadGuard(parts.groupId(), List.of(workers.loop(), workers.applier()));
        this.stopped = new GuardedFuture<>(needsApplier);
        this.published = new PublishedState(
                recovery.appliedConfiguration().configuration(),
                recovery.applied().index(),
                recovery.restored().standing());
        this.pending = new PendingProposals<>(
                host.config().maxPendingProposals(), host.config().maxPendingBytes());
        this.maxPendingReads = (int) Math.min(
                Integer.MAX_VALUE / 2, (long) READS_PER_PROPOSAL * host.config().maxPendingProposals());
        this.requestTimeoutNanos = host.config().requestTimeout().toNanos();
        this.source = parts.random().nextId();
        this.events = new Events(parts.groupId(), host.memberId());
        this.advice = new TimerAdvice(parts.groupId(), host.memberId(), host.config(), host.advised());
        events.add(advice);
        events.add(new Measurements(parts.groupId(), host.metrics(), published, pending, pendingReads));
        events.add(new FlightEvents(
                parts.groupId(),
                host.memberId(),
                host.config().electionTimeout().toNanos() / 4));
        this.inbox = new Inbox(parts.groupId(), host.memberId(), parts.workers().loop(), this::step);
        this.effects = new Effects<>(parts, recovery, inbox, events, published, pending, pendingReads, source);
        this.loop = new GroupLoop<>(parts, inbox, effects, published, events, advice, this::onHalted);
        this.server = effects.server();
        published.publish(server); // The status shows the recovered log before the loop has run.
    }

    /**
     * Forwards the inbox's inputs to the loop, which is constructed after the inbox. No inputs are queued before
     * {@link #start}.
     */
    private void step(List<Object> inputs) {
        loop.step(inputs);
    }

    /** Returns the Raft core. Only the loop's thread may use it, which includes a single-threaded simulation. */
    public RaftServer core() {
        return server;
    }

    /** Starts this member's participation in the group. */
    void start() {
        inbox.offer(effects::begin);
    }

    /** Accepts an incoming message for this group. Returns false if the message was dropped. */
    boolean receive(RaftMessage message) {
        return effects.snapshots().receive(message) || (!loop.isHalted() && inbox.receive(message));
    }

    /** Notifies the core that a node is alive, has restarted or is unreachable. See {@link RaftServer#onNode}. */
    void onNode(long member, long life, long heardAt) {
        inbox.offer(now -> server.onNode(member, life, heardAt, now));
    }

    /** Handles the loss of the connection to a member. */
    void onUnreachable(long member) {
        inbox.offer(now -> {
            server.onUnreachable(member, now);
            effects.questions().onUnreachable(member);
        });
    }

    /**
     * Handles forwarded proposals that the transport never sent to the leader, and that are therefore safe to retry.
     */
    void onNotSent(ForwardProposals unsent) {
        inbox.offer(now -> server.onNotSent(unsent));
    }

    @Override
    public long groupId() {
        return parts.groupId();
    }

    @Override
    public long memberId() {
        return host.memberId();
    }

    @Override
    public CompletionStage<R> propose(ByteBuffer command) {
        ProposalFuture<R> future = new ProposalFuture<>(needsApplier);
        if (command.remaining() > host.config().maxEntryBytes()) {
            future.onFailed(tooLarge(command.remaining()));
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
        if (entry.source() != source || entry.index() != 0) {
            throw new IllegalArgumentException(
                    "invalid proposal: create it with newProposal() of this group, and" + " propose it only once");
        }
        if (entry.payloadLength() > host.config().maxEntryBytes()) {
            callback.onFailed(tooLarge(entry.payloadLength()));
            return;
        }
        if (closing || loop.isHalted()) {
            callback.onFailed(hasStopped());
            return;
        }
        Proposal<R> proposal = new Proposal<>(entry, callback, host.clock().nanoTime(), requestTimeoutNanos);
        if (!pending.add(proposal)) {
            callback.onFailed(overloaded(pending.describe()));
            return;
        }
        inbox.propose(proposal, effects.applier().isAnsweringCaller());
        if (loop.isHalted() && pending.remove(entry.sequence()) != null) {
            callback.onFailed(hasStopped());
        }
    }

    private NotAcceptedException tooLarge(int bytes) {
        return new NotAcceptedException(
                Refusal.TOO_LARGE,
                published.status().leader(),
                "the command has " + bytes + " bytes; max-entry-bytes is "
                        + host.config().maxEntryBytes());
    }

    private NotAcceptedException overloaded(String what) {
        return new NotAcceptedException(
                Refusal.OVERLOADED,
                published.status().leader(),
                "group " + groupId() + " is overloaded with " + what + " in flight: try again later");
    }

    private GroupStoppedException hasStopped() {
        return new GroupStoppedException(
                loop.isHalted() ? loop.whyHalted() : "group " + groupId() + " is about to stop on member " + memberId(),
                Effect.NONE);
    }

    @Override
    public CompletionStage<Long> readBarrier(Consistency consistency) {
        return barrier(consistency, false);
    }

    @Override
    public CompletionStage<Long> readBarrier(Consistency consistency, Executor executor) {
        return barrier(consistency, true).whenCompleteAsync((index, failure) -> {}, executor);
    }

    private CompletionStage<Long> barrier(Consistency consistency, boolean isRelayed) {
        if (consistency instanceof Consistency.Local) {
            return loop.isHalted()
                    ? CompletableFuture.failedFuture(hasStopped())
                    : CompletableFuture.completedFuture(published.appliedIndex());
        }
        if (closing || loop.isHalted()) {
            return CompletableFuture.failedFuture(hasStopped());
        }
        if (pendingReads.incrementAndGet() > maxPendingReads) {
            pendingReads.decrementAndGet();
            return CompletableFuture.failedFuture(overloaded(maxPendingReads + " reads"));
        }
        ReadFuture read = new ReadFuture(isRelayed, isRelayed ? needsLoop : needsApplier);
        if (consistency instanceof Consistency.Bounded bounded) {
            return ask(read, now -> readBounded(read, bounded, now));
        }
        inbox.read(read);
        refuseIfHalted(read);
        return read;
    }

    @Override
    public <T> CompletionStage<T> read(Consistency consistency, Supplier<T> read) {
        CompletionStage<Long> barrier = readBarrier(consistency);
        if (readableByAll) {
            return barrier.thenApply(index -> read.get());
        }
        CompletableFuture<T> answer = new GuardedFuture<>(needsApplier);
        barrier.whenComplete((index, failure) -> {
            if (failure == null) {
                effects.applier().read(refusal -> answer(answer, read, refusal));
                refuseIfHalted(answer);
            } else {
                answer.completeExceptionally(failure);
            }
        });
        return answer;
    }

    @SuppressWarnings("CatchingUnchecked") // Any exception from the caller's code fails the caller's future.
    private static <T> void answer(CompletableFuture<T> answer, Supplier<T> read, @Nullable RaftException refusal) {
        if (refusal != null) {
            answer.completeExceptionally(refusal);
            return;
        }
        try {
            answer.complete(read.get());
        } catch (Throwable e) {
            answer.completeExceptionally(e);
        }
    }

    private void readBounded(ReadFuture read, Consistency.Bounded bounded, long now) {
        long silence = now - server.lastLeaderContactNanos();
        if (server.leader() != 0 && silence <= bounded.maxStaleness().toNanos()) {
            effects.reads().addBounded(read, bounded.minIndex(), now);
            return;
        }
        // A quiescent group sends no heartbeats, so this member may still be current. Use a linearizable read.
        if (server.isQuiet()) {
            inbox.read(read);
            return;
        }
        pendingReads.decrementAndGet();
        NotAcceptedException stale = new NotAcceptedException(
                Refusal.NOT_LEADER,
                server.leader(),
                "member " + memberId() + " of group " + groupId() + " has had no contact with the leader for longer"
                        + " than "
                        + bounded.maxStaleness());
        parts.workers().notifier().execute(() -> read.completeExceptionally(stale));
    }

    @Override
    public CompletionStage<ByteBuffer> askLeader(ByteBuffer question) {
        int length = question.remaining();
        if (length > MAX_QUESTION_BYTES) {
            return CompletableFuture.failedFuture(new NotAcceptedException(
                    Refusal.TOO_LARGE,
                    published.status().leader(),
                    "the askLeader request has " + length + " bytes; the limit is " + MAX_QUESTION_BYTES));
        }
        if (closing || loop.isHalted()) {
            return CompletableFuture.failedFuture(hasStopped());
        }
        if (!effects.questions().admits(length)) {
            return CompletableFuture.failedFuture(
                    overloaded("askLeader requests of " + LeaderRequests.MAX_ASKING_BYTES + " bytes"));
        }
        ByteBuffer copy = LeaderRequests.copyOf(question);
        CompletableFuture<ByteBuffer> answer = new GuardedFuture<>(needsLoop);
        return ask(answer, now -> effects.questions().ask(copy, answer, server.leader(), now));
    }

    @Override
    public void answerAsLeader(Function<ByteBuffer, CompletionStage<ByteBuffer>> answerer) {
        effects.questions().answerWith(answerer);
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
        CompletableFuture<List<String>> done = new GuardedFuture<>(needsLoop);
        if (loop.isHalted()) {
            return CompletableFuture.completedFuture(List.of(loop.whyHalted()));
        }
        return ask(done, now -> {
            List<String> findings = effects.findings().at(now);
            findings.addAll(effects.snapshots().findings());
            findings.addAll(advice.findings());
            parts.workers().notifier().execute(() -> done.complete(List.copyOf(findings)));
        });
    }

    @Override
    public CompletionStage<List<FollowerStatus>> followers() {
        CompletableFuture<List<FollowerStatus>> done = new GuardedFuture<>(needsLoop);
        return ask(done, now -> {
            List<FollowerStatus> followers = server.followers(now);
            parts.workers().notifier().execute(() -> done.complete(followers));
        });
    }

    @Override
    public Configuration configuration() {
        return published.configuration();
    }

    @Override
    public CompletionStage<Void> transferLeadership(long target) {
        CompletableFuture<Void> done = new GuardedFuture<>(needsLoop);
        return ask(done, now -> server.transferLeadership(effects.changes().add(done), target, now));
    }

    @Override
    public CompletionStage<Configuration> changeMembership(Membership target, long expectedVersion) {
        CompletableFuture<Void> done = new GuardedFuture<>(needsLoop);
        return ask(done, now -> {
                    Configuration wanted = Memberships.toConfiguration(target, server.configuration())
                            .with(parts.sessions());
                    server.changeMembership(effects.changes().add(done), wanted, expectedVersion, now);
                })
                .thenApply(nothing -> published.configuration());
    }

    @Override
    public CompletionStage<Long> takeSnapshot() {
        CompletableFuture<Long> done = new GuardedFuture<>(needsApplier);
        return ask(done, now -> effects.snapshots().request(done));
    }

    @Override
    public void addListener(RaftListener listener) {
        inbox.offer(now -> events.add(listener));
    }

    private <T> CompletableFuture<T> ask(CompletableFuture<T> done, LoopTask task) {
        inbox.request(done, now -> {
            try {
                task.run(now);
            } catch (IllegalArgumentException e) {
                parts.workers().notifier().execute(() -> done.completeExceptionally(e));
            }
        });
        refuseIfHalted(done);
        return done;
    }

    private void refuseIfHalted(CompletableFuture<?> done) {
        if (loop.isHalted()) {
            done.completeExceptionally(hasStopped());
        }
    }

    /** Starts to close the group without blocking. {@link #stopped()} completes when the group has stopped. */
    public void beginClose(Duration patience) {
        closing = true;
        inbox.offer(now -> loop.beginStop(patience.toNanos(), now));
    }

    /** Throws if waiting on the current thread for the group to stop would deadlock. */
    void checkMayAwaitStop() {
        if (!stopped.isDone()) {
            GroupWorkers workers = parts.workers();
            new ThreadGuard(groupId(), List.of(workers.loop(), workers.applier(), workers.notifier())).run();
        }
    }

    @Override
    public void close(Duration patience) {
        checkMayAwaitStop();
        beginClose(patience);
        try {
            stopped.join();
        } catch (CompletionException e) {
            // The failure has already been logged, and is available through stopped().
        }
    }

    @Override
    public void close() {
        close(host.config().shutdownPatience());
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
    private void onHalted(@Nullable Throwable cause) {
        onEnding.run();
        GroupWorkers workers = parts.workers();
        effects.applier()
                .offer(new ApplierTask.Close(error -> workers.background().execute(() -> {
                    effects.snapshots().close();
                    workers.snapshots()
                            .execute(() -> effects.logWriter().close(logError -> finish(cause, error, logError)));
                })));
    }

    private void finish(@Nullable Throwable cause, @Nullable Throwable error, @Nullable Throwable logError) {
        @Nullable Throwable snapshotError = null;
        try {
            parts.snapshots().close();
        } catch (IOException e) {
            snapshotError = e;
        }
        @Nullable Throwable first = cause;
        for (Throwable next : new @Nullable Throwable[] {error, logError, snapshotError}) {
            first = first == null ? next : first;
        }
        @Nullable Throwable failure = first;
        onClosed.run();
        parts.workers().notifier().execute(() -> {
            if (failure == null) {
                stopped.complete(null);
            } else {
                stopped.completeExceptionally(failure);
            }
        });
    }
}
