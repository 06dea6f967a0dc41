package io.fairlead.raft.session;

import io.fairlead.raft.GroupStoppedException;
import io.fairlead.raft.NotAcceptedException;
import io.fairlead.raft.OutcomeUnknownException;
import io.fairlead.raft.RaftException;
import io.fairlead.raft.RaftException.Effect;
import io.fairlead.raft.SessionExpiredException;
import io.fairlead.raft.message.Refusal;
import io.fairlead.raft.spi.GuardedFuture;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * A client session, whose commands take effect exactly once (Raft dissertation, §6.3). Each command has a sequence
 * number and is retried across leader changes and lost responses until one copy is applied. Every copy returns the
 * result of the first. Open a session with {@link SessionGroup#openSession}. It is kept alive until it is
 * {@linkplain #close closed} or {@linkplain #detach detached}, or until its process ends.
 *
 * <p><b>Order:</b> concurrent commands are not ordered. If one command depends on another, wait for the first result.
 *
 * <p><b>Threads:</b> thread-safe and non-blocking. Results are delivered on the group's apply thread, and failures on
 * the session worker. Callbacks must not block.
 *
 * <p><b>Memory:</b> up to {@link SessionConfig#maxInflightCommands} commands in flight, and up to {@value #MAX_WAITING}
 * queued commands.
 *
 * @param <R> the result type of the state machine
 */
public final class Session<R> {
    private static final int KEEP_ALIVES_PER_TIMEOUT = 3;
    private static final int MAX_WAITING = 10_000;

    private final SessionGroup<R> group;
    private final long id;
    private final boolean resumed;
    private final int maxInflightCommands;
    private final AtomicLong nextSequence;
    private final AtomicLong firstUnanswered;
    private final AtomicReferenceArray<@Nullable SessionCommand> commands;
    /** The commands that are queued because too many are in flight. Guarded by the queue's own monitor. */
    private final ArrayDeque<QueuedCommand> waiting = new ArrayDeque<>();

    private final DeadlineTimer timeouts;

    private volatile boolean isAnyWaiting;
    private volatile long lastResponseNanos;
    private volatile boolean keepAliveInFlight;
    private volatile boolean expired;
    private volatile boolean closedOrDetached;
    private volatile boolean detached;

    Session(SessionGroup<R> group, long id, long firstUnanswered, boolean resumed) {
        this.group = group;
        this.id = id;
        this.resumed = resumed;
        this.timeouts = new DeadlineTimer(group, this::expireCommands);
        this.maxInflightCommands = group.config().maxInflightCommands();
        this.nextSequence = new AtomicLong(firstUnanswered);
        this.firstUnanswered = new AtomicLong(firstUnanswered);
        this.commands = new AtomicReferenceArray<>(maxInflightCommands);
        // The last activity of a resumed session is unknown, so its first keep-alive is due immediately.
        long timeoutNanos = resumed ? group.config().timeout().toNanos() : 0;
        this.lastResponseNanos = group.nanoTime() - timeoutNanos;
    }

    /** {@return the session ID, which the group never reuses} */
    public long id() {
        return id;
    }

    /**
     * Proposes a command that is applied exactly once, with the default timeout ({@link SessionConfig#commandTimeout()}). See
     * {@link #propose(ByteBuffer, Duration)}.
     *
     * @param command the command, which is copied before this method returns
     * @return the result from the state machine
     */
    public CompletionStage<R> propose(ByteBuffer command) {
        return propose(command, group.config().commandTimeout());
    }

    /**
     * Proposes a command that is applied exactly once. The stage completes when this member has applied it. If too many
     * commands are in flight, the command is queued.
     *
     * <p><b>Failure:</b>
     *
     * <ul>
     *   <li>{@link NotAcceptedException}: the command has no effect. The queue is full, or no leader accepted the
     *       command before the timeout.
     *   <li>{@link OutcomeUnknownException}: no response arrived before the timeout, or the session was detached. The
     *       command may take effect, now or later, at most once.
     *   <li>{@link SessionExpiredException}: the session has ended. The exception's effect tells whether the command
     *       may have been executed before that.
     * </ul>
     *
     * <p><b>Source:</b> Raft dissertation, §6.3.
     *
     * @param command the command, which is copied before this method returns
     * @param timeout the timeout, including all retries
     * @return the result from the state machine
     */
    public CompletionStage<R> propose(ByteBuffer command, Duration timeout) {
        if (closedOrDetached || expired) {
            return CompletableFuture.failedFuture(sessionEndedException(Effect.NONE));
        }
        long sequence = isAnyWaiting ? -1 : tryAllocateSequence();
        if (sequence >= 0) {
            return startCommand(new SessionCommand(sequence, command, timeout.toNanos()));
        }
        CompletionStage<R> queued = enqueueCommand(command, timeout);
        startQueuedCommands(); // The last command in flight may have completed while this one was being queued.
        return queued;
    }

    private SessionCommand startCommand(SessionCommand command) {
        commands.set(slotOf(command.sequence), command);
        timeouts.runBy(command.deadlineNanos);
        command.sendAttempt();
        return command;
    }

    private CompletionStage<R> enqueueCommand(ByteBuffer command, Duration timeout) {
        ByteBuffer copy = ByteBuffer.allocate(command.remaining()).put(command.duplicate());
        QueuedCommand queued = new QueuedCommand(copy.flip(), group.nanoTime() + timeout.toNanos());
        synchronized (waiting) {
            if (waiting.size() >= MAX_WAITING) {
                return CompletableFuture.failedFuture(overloadedException(" and " + MAX_WAITING + " queued"));
            }
            waiting.add(queued);
            isAnyWaiting = true;
        }
        timeouts.runBy(queued.deadlineNanos);
        return queued;
    }

    private NotAcceptedException overloadedException(String detail) {
        return new NotAcceptedException(
                Refusal.OVERLOADED,
                0,
                this + " has " + maxInflightCommands + " commands in flight" + detail + ": try again later");
    }

    /** A queued command that has no sequence number yet. */
    private final class QueuedCommand extends GuardedFuture<R> {
        private final ByteBuffer command;
        private final long deadlineNanos;

        QueuedCommand(ByteBuffer command, long deadlineNanos) {
            super(group.deadlockGuard());
            this.command = command;
            this.deadlineNanos = deadlineNanos;
        }

        void startWithSequence(long sequence) {
            long timeoutNanos = Math.max(1, deadlineNanos - group.nanoTime());
            var unused = startCommand(new SessionCommand(sequence, command, timeoutNanos))
                    .whenComplete((answer, failure) -> {
                        if (failure == null) {
                            complete(answer);
                        } else {
                            completeExceptionally(failure);
                        }
                    });
        }
    }

    /** Starts queued commands until the limit of commands in flight is reached. */
    private void startQueuedCommands() {
        while (isAnyWaiting) {
            QueuedCommand next;
            long sequence;
            synchronized (waiting) {
                sequence = waiting.isEmpty() ? -1 : tryAllocateSequence();
                if (sequence < 0) {
                    isAnyWaiting = !waiting.isEmpty();
                    return;
                }
                next = waiting.remove();
            }
            // Start the command outside the lock, because its callbacks may run immediately.
            next.startWithSequence(sequence);
        }
    }

    /** Fails the queued commands that have timed out, or all of them if the session has ended. */
    private void expireQueuedCommands(long nowNanos) {
        List<QueuedCommand> ended = new ArrayList<>();
        synchronized (waiting) {
            waiting.removeIf(
                    each -> (closedOrDetached || expired || each.deadlineNanos - nowNanos <= 0) && ended.add(each));
        }
        ended.forEach(each -> each.completeExceptionally(
                closedOrDetached || expired
                        ? sessionEndedException(Effect.NONE)
                        : overloadedException(", and the command" + " timed out in the queue")));
    }

    /** Allocates the next sequence number, or returns -1 if too many commands are in flight. */
    private long tryAllocateSequence() {
        advanceFirstUnanswered();
        while (true) {
            long next = nextSequence.get();
            if (next - firstUnanswered.get() >= maxInflightCommands) {
                return -1;
            }
            if (nextSequence.compareAndSet(next, next + 1)) {
                return next;
            }
        }
    }

    private int slotOf(long sequence) {
        return (int) (sequence % maxInflightCommands);
    }

    /**
     * {@return the lowest sequence number that has no response yet} All commands with lower numbers have completed. To
     * be able to resume the session elsewhere, store this number and, in order, all commands from this number on.
     */
    public long firstPendingSequence() {
        advanceFirstUnanswered();
        return firstUnanswered.get();
    }

    /**
     * @return the same as the new name
     * @deprecated Use {@link #firstPendingSequence()}.
     */
    @Deprecated
    public long firstUnanswered() {
        return firstPendingSequence();
    }

    /**
     * Advances {@code firstUnanswered} past completed commands. It stops at a command that is in flight or not yet
     * stored in its slot, because the group would otherwise discard a result that a retry still needs (dissertation
     * §6.3).
     */
    private void advanceFirstUnanswered() {
        while (true) {
            long first = firstUnanswered.get();
            SessionCommand command = commands.get(slotOf(first));
            if (command == null || command.sequence != first || !command.isDone() || detached) {
                // Commands that detach() failed stay unacknowledged, so that the next owner can get their results.
                return;
            }
            if (firstUnanswered.compareAndSet(first, first + 1)) {
                commands.compareAndSet(slotOf(first), command, null);
            }
        }
    }

    /** {@return whether the group has reported that this session has expired} */
    public boolean isExpired() {
        return expired;
    }

    /**
     * Closes the session. No more commands can be proposed, and the group deletes the session. Commands in flight may
     * still take effect before that, or fail with {@link SessionExpiredException}.
     *
     * @return a stage that completes when the group has deleted the session
     */
    public CompletionStage<Void> close() {
        closedOrDetached = true;
        expireQueuedCommands(group.nanoTime());
        CloseRequest closing = new CloseRequest();
        closing.sendWithTimer();
        return closing;
    }

    /**
     * Stops using the session without closing it, so that it can be {@linkplain SessionGroup#resumeSession resumed}
     * through another member. Commands in flight fail with {@link OutcomeUnknownException}. To get their results,
     * propose them again after resuming the session.
     */
    public void detach() {
        detached = true;
        closedOrDetached = true;
        group.unregisterSession(this);
        group.runOnSessionWorker(() -> {
            for (int i = 0; i < maxInflightCommands; i++) {
                SessionCommand command = commands.get(i);
                if (command != null) {
                    command.completeExceptionally(new OutcomeUnknownException(this + " was detached"));
                }
            }
            expireQueuedCommands(group.nanoTime());
        });
    }

    /** Fails the commands that have timed out, and sets the timer for the others. */
    private void expireCommands() {
        long nowNanos = group.nanoTime();
        expireQueuedCommands(nowNanos);
        long end = nextSequence.get();
        for (long sequence = firstPendingSequence(); sequence < end; sequence++) {
            SessionCommand command = commands.get(slotOf(sequence));
            if (command != null && !command.isDone() && !command.failIfTimedOut(nowNanos)) {
                timeouts.runBy(command.deadlineNanos);
            }
        }
        synchronized (waiting) {
            waiting.forEach(queued -> timeouts.runBy(queued.deadlineNanos));
        }
        startQueuedCommands();
    }

    /** Sends a keep-alive if the session is idle. Called periodically. */
    void onTimer(long nowNanos) {
        startQueuedCommands(); // A command that was canceled or too large has freed its slot without a response.
        long timeoutNanos = group.config().timeout().toNanos();
        if (!keepAliveInFlight
                && !closedOrDetached
                && nowNanos - lastResponseNanos >= timeoutNanos / KEEP_ALIVES_PER_TIMEOUT) {
            keepAliveInFlight = true;
            group.proposeSessionRequest(
                    new SessionRequest.KeepAlive(id, firstPendingSequence()).encode(),
                    new SessionGroup.ResponseCallback<>(answer -> {
                        keepAliveInFlight = false;
                        recordResponse(answer);
                    }));
        }
        if (closedOrDetached && firstPendingSequence() == nextSequence.get()) {
            group.unregisterSession(this);
        }
    }

    /** Updates the session's status from the group's response, which is null if the request failed. */
    private void recordResponse(@Nullable Answer<R> answer) {
        if (answer instanceof Answer.Expired) {
            expired = true;
            group.unregisterSession(this);
        } else if (answer != null) {
            lastResponseNanos = group.nanoTime();
        }
    }

    private RaftException sessionEndedException(Effect effect) {
        return new SessionExpiredException(this + (expired ? " has expired" : " was closed or detached"), effect);
    }

    @Override
    public String toString() {
        return "session " + id + " of group " + group.groupId();
    }

    /** A session command that is retried with the same sequence number until it completes or times out. */
    private final class SessionCommand extends RetryingRequest<R, R> {
        private final long sequence;
        private final ByteBuffer request;

        SessionCommand(long sequence, ByteBuffer command, long timeoutNanos) {
            super(group, timeoutNanos, resumed);
            this.sequence = sequence;
            this.request = new SessionRequest.Execute(id, sequence, 1, command).encode();
        }

        @Override
        ByteBuffer encodeRequest() {
            SessionRequest.setFirstUnanswered(request, firstPendingSequence());
            return request;
        }

        @Override
        void onGroupStopped(RaftException failure) {
            List<QueuedCommand> unsent;
            synchronized (waiting) {
                unsent = List.copyOf(waiting);
                waiting.clear();
            }
            RaftException stopped = new GroupStoppedException(
                    "the group of " + Session.this + " has stopped on this member", Effect.NONE, failure);
            unsent.forEach(queued -> queued.completeExceptionally(stopped));
        }

        @Override
        void onResponse(Answer<R> answer) {
            recordResponse(answer);
            if (answer instanceof Answer.Result<R> result) {
                complete(result.value());
            } else if (answer instanceof Answer.Full) {
                scheduleRetry(new NotAcceptedException(
                        Refusal.OVERLOADED,
                        0,
                        Session.this + " has reached its limit of commands in flight" + " (max-inflight-commands)"));
            } else if (answer instanceof Answer.Expired) {
                completeExceptionally(sessionEndedException(effectOfEarlierAttempts()));
            } else {
                completeExceptionally(new OutcomeUnknownException("command " + sequence + " of " + Session.this
                        + " was already completed or abandoned, and its" + " result is no longer stored"));
            }
            startQueuedCommands();
        }
    }

    /** A request to close the session, which is retried until it is applied or times out. */
    private final class CloseRequest extends RetryingRequest<R, Void> {
        CloseRequest() {
            super(group, group.config().commandTimeout().toNanos(), false);
        }

        @Override
        ByteBuffer encodeRequest() {
            return new SessionRequest.Close(id).encode();
        }

        @Override
        @SuppressWarnings("NullAway") // A Void future can only be completed with null.
        void onResponse(Answer<R> answer) {
            group.unregisterSession(Session.this);
            complete(null);
        }
    }
}
