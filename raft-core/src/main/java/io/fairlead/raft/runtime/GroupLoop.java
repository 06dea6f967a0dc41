package io.fairlead.raft.runtime;

import io.fairlead.raft.GroupStoppedException;
import io.fairlead.raft.RaftException.Effect;
import io.fairlead.raft.core.HistoryConflict;
import io.fairlead.raft.core.RaftServer;
import io.fairlead.raft.message.ForwardProposals;
import io.fairlead.raft.message.HeartbeatReply;
import io.fairlead.raft.message.RaftMessage;
import io.fairlead.raft.spi.Worker;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The event loop of a group, which owns the Raft core. Each step passes all inputs from the {@link Inbox} to the core,
 * flushes the core's outputs once, publishes the status, and sets one timer.
 *
 * <p><b>Threads:</b> the group's loop worker, except for {@link #isHalted} and {@link #haltMessage}.
 *
 * <p><b>Failure:</b> any exception in a step, such as a violated invariant, stops this group only.
 */
final class GroupLoop<R> {
    private static final long NEVER = Long.MAX_VALUE;

    private final GroupContext<R> context;
    private final HostContext host;
    private final Worker worker;
    private final Inbox inbox;
    private final RaftServer server;
    private final PendingRequests<R> pendingRequests;
    private final LeaderRequests leaderRequests;
    private final AdminRequests adminRequests;
    private final SnapshotCoordinator snapshots;
    private final DiskDelayMonitor diskMonitor;
    private final PublishedState published;
    private final EventDispatcher events;
    private final ElectionTimeoutAdvisor timeoutAdvisor;
    private final Consumer<@Nullable Throwable> onHalted;

    private final Runnable onTimer = this::onTimer;
    private Worker.@Nullable Timer timer;
    private long timerAtNanos = NEVER;

    private long readyTerm;
    private long readyIndex;
    private long announcedTerm;

    private final long transferRetryNanos;
    private boolean stopping;
    private long stopAtNanos = NEVER;
    private long nextTransferNanos = NEVER;
    private volatile boolean halted;
    private volatile @Nullable Throwable haltCause;

    /**
     * Creates the event loop of a group.
     *
     * @param onHalted called once when the loop has stopped, with the cause, or with null after a regular close
     */
    GroupLoop(
            GroupContext<R> context,
            Inbox inbox,
            Effects<R> effects,
            PublishedState published,
            EventDispatcher events,
            ElectionTimeoutAdvisor timeoutAdvisor,
            Consumer<@Nullable Throwable> onHalted) {
        this.context = context;
        this.host = context.host();
        this.worker = context.workers().loop();
        this.inbox = inbox;
        this.server = effects.server();
        this.pendingRequests = effects.pendingRequests();
        this.leaderRequests = effects.leaderRequests();
        this.adminRequests = effects.adminRequests();
        this.snapshots = effects.snapshotCoordinator();
        this.diskMonitor = effects.diskMonitor();
        this.published = published;
        this.events = events;
        this.timeoutAdvisor = timeoutAdvisor;
        this.onHalted = onHalted;
        this.transferRetryNanos =
                Math.max(1_000_000, host.config().heartbeatInterval().toNanos() / 2);
    }

    /** Processes all inputs that were queued since the previous step. */
    @SuppressWarnings("CatchingUnchecked") // Any failure must stop this group, but not the shared worker.
    void processInputs(List<Object> inputs) {
        assert worker.isCurrent();
        int i = 0;
        try {
            long now = host.clock().nanoTime();
            detectProcessPause(now);
            int messages = 0;
            for (; i < inputs.size() && !halted; i++) {
                Object input = inputs.get(i);
                if (input instanceof Inbox.Received) {
                    messages++;
                }
                dispatchInput(input, now);
            }
            if (messages > 0) {
                inbox.onMessagesProcessed(messages);
            }
            if (!halted) {
                finishStep(now);
            }
        } catch (HistoryConflict conflict) {
            GroupStoppedException stop = recordConflict(String.valueOf(conflict.getMessage()));
            inbox.stopGroup(stop);
            halt(stop);
        } catch (GroupStoppedException e) {
            inbox.stopGroup(e);
            halt(e);
        } catch (Throwable e) {
            inbox.onFatalError("the consensus loop failed", e);
            halt(e);
        }
        for (; halted && i < inputs.size(); i++) {
            rejectAfterHalt(inputs.get(i));
        }
    }

    /** Without a log, the other history is that of the state machine, and removing its files must be enough. */
    private GroupStoppedException recordConflict(String evidence) {
        return server.lastIndex() == 0 && server.appliedIndex() > 0
                ? context.historyFiles().foreignStateException(evidence)
                : context.historyFiles().recordConflict(evidence);
    }

    /** Reports to the core how late the timer is. A long delay indicates a process pause. */
    private void detectProcessPause(long now) {
        if (timerAtNanos != NEVER && now > timerAtNanos) {
            server.onProcessPause(now - timerAtNanos, now);
        }
        if (timer == null) {
            timerAtNanos = NEVER;
        }
    }

    private void dispatchInput(Object input, long now) {
        if (input instanceof Proposal<?> proposal) {
            pendingRequests.addToBatch(proposal);
        } else if (input instanceof Inbox.Received received) {
            if (server.admits(received.historyTag(), received.message(), now)) {
                dispatchMessage(received.message(), now);
            }
        } else if (input instanceof LoopTask task) {
            task.run(now);
        } else if (input instanceof ReadFuture read) {
            pendingRequests.addRead(read);
        } else if (input instanceof LoopRequest request) {
            request.task().run(now);
        } else if (input instanceof Inbox.Stop stop) {
            halt(stop.cause());
        }
    }

    private void dispatchMessage(RaftMessage message, long now) {
        if (message instanceof ForwardProposals forwarded && server.isLeader()) {
            pendingRequests.addToBatch(forwarded);
        } else if (!adminRequests.tryHandleMessage(message, now)
                && !leaderRequests.tryHandleMessage(message, server.isVisibleLeader(), now)) {
            recordRoundTrip(message, now);
            server.onMessage(message, now);
        }
    }

    private void recordRoundTrip(RaftMessage message, long now) {
        if (message instanceof HeartbeatReply reply
                && reply.sentAtNanos() != 0
                && server.isVisibleLeader()
                && reply.term() == server.term()) {
            long elapsedNanos = now - reply.sentAtNanos();
            timeoutAdvisor.recordRoundTrip(reply.from(), elapsedNanos);
            events.notifyListeners(listener -> listener.onRoundTrip(reply.from(), elapsedNanos));
        }
    }

    private void finishStep(long now) {
        pendingRequests.submitPending(now);
        diskMonitor.reportDelayIfDue(now);
        if (now >= server.nextDeadlineNanos()) {
            server.onTick(now);
        }
        server.flush(now);
        pendingRequests.afterFlush(now);
        published.publish(server);
        published.publishLeaderContact(server, now);
        adminRequests.completeFinished();
        maybeAnnounceLeaderReady();
        boolean awaitsAll = stopping
                || !(server.isLeader() ? announcedTerm == server.term() : !pendingRequests.hasProposalsOrReads());
        inbox.setWakeOnReports(
                awaitsAll || server.isWaitingForSync(),
                awaitsAll || server.isWaitingForApply() || pendingRequests.isBatching());
        inbox.setWakeOnRequests(
                awaitsAll ? 0 : pendingRequests.remainingBatchCapacity(), awaitsAll || server.canStartRead());
        pendingRequests.reportRejections(events);
        if (stopping) {
            continueShutdown(now);
        }
        if (!halted) {
            scheduleTimer(now);
        }
    }

    /**
     * Notifies the listeners that the new leader is ready, once it has applied an entry of its own term. Before that,
     * its state machine may lack writes that earlier leaders committed (§8).
     */
    private void maybeAnnounceLeaderReady() {
        if (!server.isLeaderReady() || !server.isVisibleLeader() || announcedTerm == server.term()) {
            return;
        }
        long term = server.term();
        if (readyTerm != term) {
            readyTerm = term;
            readyIndex = server.commitIndex();
        }
        if (server.appliedIndex() >= readyIndex) {
            announcedTerm = term;
            events.onLeaderReady(term);
        }
    }

    /** Sets the timer for the earliest deadline. A timer that is already set for an earlier time is kept. */
    private void scheduleTimer(long now) {
        long at = Math.min(
                Math.min(server.nextDeadlineNanos(), pendingRequests.scheduleNextDeadline(now)),
                Math.min(diskMonitor.deadlineNanos(), Math.min(stopAtNanos, nextTransferNanos)));
        if (at < timerAtNanos) {
            if (timer != null) {
                timer.cancel();
            }
            timerAtNanos = at;
            timer = worker.schedule(Math.max(0, at - now), onTimer);
        }
    }

    private void onTimer() {
        timer = null;
        inbox.runLoopStepNow();
    }

    /**
     * Starts a graceful shutdown. The loop stops when leadership has been transferred and no requests are pending, or
     * when the timeout expires.
     */
    void beginShutdown(long timeoutNanos, long now) {
        if (!stopping) {
            stopping = true;
            stopAtNanos = now + timeoutNanos;
            nextTransferNanos = now;
        }
    }

    private void continueShutdown(long now) {
        boolean mustTransferLeadership = server.isVisibleLeader() && hasOtherVoter();
        if (now >= stopAtNanos || (!mustTransferLeadership && pendingRequests.isEmpty())) {
            halt(null);
        } else if (!mustTransferLeadership) {
            nextTransferNanos = NEVER;
        } else if (now >= nextTransferNanos) {
            nextTransferNanos = now + transferRetryNanos;
            server.transferLeadership(0, 0, now);
        }
    }

    private boolean hasOtherVoter() {
        return server.configuration().voters().stream().anyMatch(id -> id != host.memberId());
    }

    private void halt(@Nullable Throwable cause) {
        if (halted) {
            return;
        }
        published.publishStopCause(cause);
        published.publishStopped();
        haltCause = cause;
        halted = true;
        if (timer != null) {
            timer.cancel();
        }
        String reason = haltMessage();
        pendingRequests.failAll(reason, cause);
        adminRequests.failAll(ProposalTracker.stoppedException(reason, Effect.UNKNOWN, cause));
        snapshots.failPendingRequests(ProposalTracker.stoppedException(reason, Effect.NONE, cause));
        events.onStopped(cause);
        onHalted.accept(cause);
    }

    /**
     * Fails a request that arrived after the loop stopped. Proposals are skipped here, because they are failed through
     * {@link PendingProposals}.
     */
    private void rejectAfterHalt(Object input) {
        GroupStoppedException failure = new GroupStoppedException(haltMessage(), Effect.NONE);
        if (input instanceof ReadFuture read) {
            context.workers().notifier().execute(() -> read.completeExceptionally(failure));
        } else if (input instanceof LoopRequest request) {
            context.workers().notifier().execute(() -> request.done().completeExceptionally(failure));
        }
    }

    /**
     * Returns whether the loop has stopped. If so, the caller must itself fail a request that it has just queued. May
     * be called from any thread.
     */
    boolean isHalted() {
        return halted;
    }

    /** Returns whether the loop has stopped because this member was removed. May be called from any thread. */
    boolean isHaltedByRemoval() {
        return haltCause instanceof GroupStoppedException stopped && stopped.isRemoval();
    }

    /** Returns the error message for requests to a stopped group. May be called from any thread. */
    String haltMessage() {
        Throwable cause = haltCause;
        return "group " + context.groupId() + " has stopped on member " + host.memberId()
                + (cause == null ? "" : ": " + describeCause(cause));
    }

    /** Describes why a group stopped, including any details that the applier attached to the exception. */
    static String describeCause(Throwable cause) {
        return Stream.concat(Stream.of(cause), Stream.of(cause.getSuppressed()))
                .filter(GroupStoppedException.class::isInstance)
                .map(Throwable::getMessage)
                .findFirst()
                .orElseGet(cause::toString);
    }
}
