package io.fairlead.raft.session;

import io.fairlead.raft.Consistency;
import io.fairlead.raft.Membership;
import io.fairlead.raft.RaftException;
import io.fairlead.raft.RaftGroup;
import io.fairlead.raft.RaftListener;
import io.fairlead.raft.RaftStatus;
import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.Entry;
import io.fairlead.raft.message.FollowerStatus;
import io.fairlead.raft.spi.Clock;
import io.fairlead.raft.spi.GuardedFuture;
import io.fairlead.raft.spi.Worker;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A {@link RaftGroup} that supports client sessions. Create it with {@link io.fairlead.raft.RaftNode#openGroup(long,
 * Membership, io.fairlead.raft.spi.StateMachine, SessionConfig)}. A group uses sessions either on all members and from
 * its first command on, or not at all.
 *
 * <p>While sessions are open, the leader writes its clock to the log 8 times per {@link SessionConfig#timeout()}, and
 * every idle session writes 3 keep-alives in the same time. Without open sessions, no extra entries are written.
 *
 * <p><b>Threads:</b> thread-safe.
 *
 * @param <R> the result type of the state machine
 */
public final class SessionGroup<R> implements RaftGroup<R> {
    private static final long MIN_CHECK_INTERVAL_NANOS = 1_000_000;
    private static final int TICKS_PER_TIMEOUT = 8;
    private static final int CHECKS_PER_TICK = 2;
    private static final int CHECKS_PER_COMMAND_TIMEOUT = 16;

    private final RaftGroup<Answer<R>> group;
    private final IntSupplier sessions;
    private final SessionConfig<R> config;
    private final Clock clock;
    private final Worker worker;
    private final LeaderClock leaderClock;
    private final long checkIntervalNanos;
    private final ConcurrentSkipListMap<Long, Session<R>> open = new ConcurrentSkipListMap<>();
    private final ConcurrentSkipListMap<Long, RetryingRequest<R, ?>> scheduledRetries = new ConcurrentSkipListMap<>();
    private final AtomicLong retryIds = new AtomicLong();
    private final CompletableFuture<Void> ended;
    private boolean clockUpdateInFlight;

    /**
     * Adds sessions to a group.
     *
     * @param group a group whose state machine is {@code machine}
     * @param machine the state machine, wrapped with a session table
     * @param config the session settings
     * @param clock the clock for timeouts and keep-alives
     * @param worker runs retries, keep-alives and failure callbacks; other groups may share it
     */
    public SessionGroup(
            RaftGroup<Answer<R>> group,
            SessionMachine<R> machine,
            SessionConfig<R> config,
            Clock clock,
            Worker worker) {
        this.group = group;
        this.sessions = machine::sessions;
        this.config = config;
        this.clock = clock;
        this.worker = worker;
        long tickNanos = config.timeout().toNanos() / TICKS_PER_TIMEOUT;
        this.checkIntervalNanos = Math.max(
                MIN_CHECK_INTERVAL_NANOS,
                Math.min(tickNanos / CHECKS_PER_TICK, config.commandTimeout().toNanos() / CHECKS_PER_COMMAND_TIMEOUT));
        this.leaderClock = new LeaderClock(clock.nanoTime(), tickNanos, tickNanos);
        scheduleTimer();
        this.ended = group.stopped()
                .whenComplete((none, failure) -> scheduledRetries.keySet().forEach(this::runRetry));
    }

    /**
     * Opens a session.
     *
     * <p><b>Failure:</b> the same as for any proposal. If the session was opened but the response was lost, the session
     * expires automatically.
     *
     * @return the open session, which is kept alive automatically
     */
    public CompletionStage<Session<R>> openSession() {
        OpenRequest opening = new OpenRequest();
        opening.sendWithTimer();
        return opening;
    }

    /**
     * Resumes a session that another process opened, after that process has ended or has {@linkplain Session#detach
     * detached} from it. Commands are numbered consecutively from {@code firstPendingSequence}. Therefore, propose the
     * commands that were in flight again, in their original order, before any new command. If the session has expired,
     * the first command fails with that reason.
     *
     * @param id the {@link Session#id} of the session
     * @param firstPendingSequence the {@link Session#firstPendingSequence} of the previous owner, or a lower number
     * @return the session, which is kept alive automatically from now on
     */
    public Session<R> resumeSession(long id, long firstPendingSequence) {
        if (firstPendingSequence < 1) {
            throw new IllegalArgumentException(
                    "firstPendingSequence is " + firstPendingSequence + ", must be at least 1");
        }
        Session<R> session = new Session<>(this, id, firstPendingSequence, true);
        open.put(id, session);
        return session;
    }

    /** {@return the number of open sessions in the state that this member has applied} */
    public int sessions() {
        return sessions.getAsInt();
    }

    /**
     * Returns the deadlock check for the futures of session requests. It is the same as for the group's stop future.
     */
    Runnable deadlockGuard() {
        return GuardedFuture.guardOf(ended);
    }

    /** A request to open a session, which is retried until it is applied or times out. */
    private final class OpenRequest extends RetryingRequest<R, Session<R>> {
        OpenRequest() {
            super(SessionGroup.this, config.commandTimeout().toNanos(), false);
        }

        @Override
        ByteBuffer encodeRequest() {
            return new SessionRequest.Open(
                            newSessionId(),
                            config.timeout().toNanos(),
                            config.maxInflightCommands(),
                            config.maxSessions())
                    .encode();
        }

        @Override
        void onResponse(Answer<R> answer) {
            if (answer instanceof Answer.Opened<R> opened) {
                Session<R> session = new Session<>(SessionGroup.this, opened.session(), 1, false);
                open.put(session.id(), session);
                if (!complete(session)) {
                    unregisterSession(session); // The request has just timed out, so nobody could close the session.
                }
            }
        }
    }

    /**
     * Returns a new random session ID, derived from the group's random proposal source. Bit 62 is set, so the ID cannot
     * be 0 or a log index, which older releases use as IDs.
     */
    private long newSessionId() {
        Entry proposal = group.newProposal(ByteBuffer.allocate(0));
        long random = new SplittableRandom(proposal.source() + proposal.sequence()).nextLong();
        return (random & Long.MAX_VALUE) | (1L << 62);
    }

    SessionConfig<R> config() {
        return config;
    }

    long nanoTime() {
        return clock.nanoTime();
    }

    void proposeSessionRequest(ByteBuffer request, ProposalCallback<Answer<R>> callback) {
        group.propose(group.newProposal(request), callback);
    }

    void runOnSessionWorker(Runnable task) {
        worker.execute(task);
    }

    Worker.Timer scheduleAt(long atNanos, Runnable task) {
        return worker.schedule(Math.max(0, atNanos - nanoTime()), task);
    }

    /** Retries a request after a delay. If the group stops first, the retry runs immediately and fails. */
    void scheduleRetry(RetryingRequest<R, ?> request, long delayNanos) {
        long retryId = retryIds.incrementAndGet();
        scheduledRetries.put(retryId, request);
        worker.schedule(delayNanos, () -> runRetry(retryId));
        if (group.isStopped()) {
            runRetry(retryId);
        }
    }

    private void runRetry(long retryId) {
        RetryingRequest<R, ?> request = scheduledRetries.remove(retryId);
        if (request != null) {
            request.sendAttempt();
        }
    }

    /** Stops the keep-alives of a session. */
    void unregisterSession(Session<R> session) {
        open.remove(session.id(), session);
    }

    /** A proposal callback that passes the response to a consumer, or null if the proposal failed. */
    static final class ResponseCallback<R> implements ProposalCallback<Answer<R>> {
        private final Consumer<@Nullable Answer<R>> consumer;

        ResponseCallback(Consumer<@Nullable Answer<R>> consumer) {
            this.consumer = consumer;
        }

        @Override
        public void onApplied(long index, Answer<R> answer) {
            consumer.accept(answer);
        }

        @Override
        public void onFailed(RaftException failure) {
            consumer.accept(null);
        }
    }

    private void scheduleTimer() {
        worker.schedule(checkIntervalNanos, this::onTimer);
    }

    private void onTimer() {
        if (group.isStopped()) {
            return;
        }
        long now = nanoTime();
        open.values().forEach(session -> session.onTimer(now));
        RaftStatus status = group.status();
        if (leaderClock.advanceClock(now)
                && status.role() == RaftStatus.Role.LEADER
                && sessions.getAsInt() > 0
                && !clockUpdateInFlight) {
            clockUpdateInFlight = true;
            proposeSessionRequest(
                    new SessionRequest.Clock(status.term(), leaderClock.takeReading()).encode(),
                    new ResponseCallback<>(answer -> worker.execute(() -> clockUpdateInFlight = false)));
        }
        scheduleTimer();
    }

    // The following methods implement RaftGroup. Their commands use no session and are not deduplicated.

    @Override
    public CompletionStage<R> propose(ByteBuffer command) {
        CompletableFuture<R> future = new GuardedFuture<>(deadlockGuard());
        propose(newProposal(command), new ProposalCallback<R>() {
            @Override
            public void onApplied(long index, R result) {
                future.complete(result);
            }

            @Override
            public void onFailed(RaftException failure) {
                future.completeExceptionally(failure);
            }
        });
        return future;
    }

    @Override
    public void propose(Entry proposal, ProposalCallback<? super R> callback) {
        group.propose(proposal, new ProposalCallback<Answer<R>>() {
            @Override
            @SuppressWarnings("deprecation") // The isCancelled() of a future does not call the deprecated method.
            public boolean isCancelled() {
                return callback.isCancelled() || (callback instanceof Future && callback.hasGivenUp());
            }

            @Deprecated
            @Override
            public boolean hasGivenUp() {
                return isCancelled();
            }

            @Override
            public void onApplied(long index, Answer<R> answer) {
                if (answer instanceof Answer.Result<R> result) {
                    callback.onApplied(index, result.value());
                }
            }

            @Override
            public void onFailed(RaftException failure) {
                callback.onFailed(failure);
            }
        });
    }

    @Override
    public Entry newProposal(ByteBuffer command) {
        return group.newProposal(new SessionRequest.Plain(command).encode());
    }

    @Override
    public long groupId() {
        return group.groupId();
    }

    @Override
    public long memberId() {
        return group.memberId();
    }

    @Override
    public CompletionStage<Long> readBarrier(Consistency consistency) {
        return group.readBarrier(consistency);
    }

    @Override
    public CompletionStage<Long> readBarrier(Consistency consistency, Executor executor) {
        return group.readBarrier(consistency, executor);
    }

    @Override
    public <T> CompletionStage<T> read(Consistency consistency, Supplier<T> read) {
        return group.read(consistency, read);
    }

    @Override
    public CompletionStage<ByteBuffer> queryLeader(ByteBuffer question) {
        return group.queryLeader(question);
    }

    /** @deprecated Use {@link #queryLeader}. */
    @Deprecated
    @Override
    public CompletionStage<ByteBuffer> askLeader(ByteBuffer question) {
        return queryLeader(question);
    }

    @Override
    public void setLeaderQueryHandler(Function<ByteBuffer, CompletionStage<ByteBuffer>> answerer) {
        group.setLeaderQueryHandler(answerer);
    }

    /** @deprecated Use {@link #setLeaderQueryHandler}. */
    @Deprecated
    @Override
    public void answerAsLeader(Function<ByteBuffer, CompletionStage<ByteBuffer>> answerer) {
        setLeaderQueryHandler(answerer);
    }

    @Override
    public RaftStatus status() {
        return group.status();
    }

    @Override
    public CompletionStage<List<String>> explain() {
        return group.explain();
    }

    @Override
    public Duration sinceLeaderContact() {
        return group.sinceLeaderContact();
    }

    @Override
    public CompletionStage<List<FollowerStatus>> followers() {
        return group.followers();
    }

    @Override
    public Configuration configuration() {
        return group.configuration();
    }

    @Override
    public CompletionStage<Void> transferLeadership(long target) {
        return group.transferLeadership(target);
    }

    @Override
    public CompletionStage<Configuration> changeMembership(Membership target, long expectedVersion) {
        return group.changeMembership(target, expectedVersion);
    }

    @Override
    public CompletionStage<Void> transferLeadershipIfLeader(long target) {
        return group.transferLeadershipIfLeader(target);
    }

    @Override
    public CompletionStage<Configuration> changeMembershipIfLeader(Membership target, long expectedVersion) {
        return group.changeMembershipIfLeader(target, expectedVersion);
    }

    @Override
    public CompletionStage<Configuration> join(String... addresses) {
        return group.join(addresses);
    }

    @Override
    public CompletionStage<Configuration> joinAsLearner(String... addresses) {
        return group.joinAsLearner(addresses);
    }

    @Override
    public CompletionStage<Void> leave() {
        return group.leave();
    }

    @Override
    public void addListener(RaftListener listener) {
        group.addListener(listener);
    }

    @Override
    public CompletionStage<Long> takeSnapshot() {
        return group.takeSnapshot();
    }

    @Override
    public void close(Duration timeout) {
        group.close(timeout);
    }

    @Override
    public void close() {
        group.close();
    }

    @Override
    public CompletableFuture<Void> stopped() {
        return ended.copy();
    }

    @Override
    public boolean isStopped() {
        return ended.isDone();
    }
}
