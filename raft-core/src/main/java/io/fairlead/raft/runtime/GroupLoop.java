package io.fairlead.raft.runtime;

import io.fairlead.raft.GroupStoppedException;
import io.fairlead.raft.RaftException.Effect;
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
 * <p><b>Threads:</b> the group's loop worker, except for {@link #isHalted} and {@link #whyHalted}.
 *
 * <p><b>Failure:</b> any exception in a step, such as a violated invariant, stops this group only.
 */
final class GroupLoop<R> {
    private static final long NEVER = Long.MAX_VALUE;

    private final GroupParts<R> parts;
    private final HostParts host;
    private final Worker worker;
    private final Inbox inbox;
    private final RaftServer server;
    private final PendingRequests<R> callers;
    private final LeaderRequests questions;
    private final AdminRequests changes;
    private final SnapshotTraffic snapshots;
    private final DiskWatch disk;
    private final PublishedState published;
    private final Events events;
    private final TimerAdvice advice;
    private final Consumer<@Nullable Throwable> onHalted;

    private final Runnable onTimer = this::onTimer;
    private Worker.@Nullable Timer timer;
    private long timerAtNanos = NEVER;

    private long readyTerm;
    private long readyIndex;
    private long announcedTerm;

    private final long handOverNanos;
    private boolean stopping;
    private long stopAtNanos = NEVER;
    private long handOverAtNanos = NEVER;
    private volatile boolean halted;
    private volatile @Nullable Throwable haltedBecause;

    /**
     * Creates the event loop of a group.
     *
     * @param onHalted called once when the loop has stopped, with the cause, or with null after a regular close
     */
    GroupLoop(
            GroupParts<R> parts,
            Inbox inbox,
            Effects<R> effects,
            PublishedState published,
            Events events,
            TimerAdvice advice,
            Consumer<@Nullable Throwable> onHalted) {
        this.parts = parts;
        this.host = parts.host();
        this.worker = parts.workers().loop();
        this.inbox = inbox;
        this.server = effects.server();
        this.callers = effects.callers();
        this.questions = effects.questions();
        this.changes = effects.changes();
        this.snapshots = effects.snapshots();
        this.disk = effects.disk();
        this.published = published;
        this.events = events;
        this.advice = advice;
        this.onHalted = onHalted;
        this.handOverNanos =
                Math.max(1_000_000, host.config().heartbeatInterval().toNanos() / 2);
    }

    /** Processes all inputs that were queued since the previous step. */
    @SuppressWarnings("CatchingUnchecked") // Any failure must stop this group, but not the shared worker.
    void step(List<Object> inputs) {
        assert worker.isCurrent();
        int i = 0;
        try {
            long now = host.clock().nanoTime();
            noticePause(now);
            int messages = 0;
            for (; i < inputs.size() && !halted; i++) {
                Object input = inputs.get(i);
                if (input instanceof RaftMessage) {
                    messages++;
                }
                feed(input, now);
            }
            if (messages > 0) {
                inbox.onLookedAt(messages);
            }
            if (!halted) {
                finish(now);
            }
        } catch (GroupStoppedException e) {
            inbox.endBecause(e);
            halt(e);
        } catch (Throwable e) {
            inbox.failed("the consensus loop failed", e);
            halt(e);
        }
        for (; halted && i < inputs.size(); i++) {
            refuse(inputs.get(i));
        }
    }

    /** Reports to the core how late the timer is. A long delay indicates a process pause. */
    private void noticePause(long now) {
        if (timerAtNanos != NEVER && now > timerAtNanos) {
            server.onPause(now - timerAtNanos, now);
        }
        if (timer == null) {
            timerAtNanos = NEVER;
        }
    }

    private void feed(Object input, long now) {
        if (input instanceof Proposal<?> proposal) {
            callers.gather(proposal);
        } else if (input instanceof ForwardProposals forwarded && server.leads()) {
            callers.gather(forwarded);
        } else if (input instanceof RaftMessage message) {
            if (!questions.receive(message, server.leads(), now)) {
                noteRoundTrip(message, now);
                server.onMessage(message, now);
            }
        } else if (input instanceof LoopTask task) {
            task.run(now);
        } else if (input instanceof ReadFuture read) {
            callers.read(read);
        } else if (input instanceof Request request) {
            request.task().run(now);
        } else if (input instanceof Inbox.End end) {
            halt(end.cause());
        }
    }

    private void noteRoundTrip(RaftMessage message, long now) {
        if (message instanceof HeartbeatReply reply
                && reply.sentAtNanos() != 0
                && server.leads()
                && reply.term() == server.term()) {
            long took = now - reply.sentAtNanos();
            advice.onAnswer(reply.from(), took);
            events.tell(listener -> listener.onRoundTrip(reply.from(), took));
        }
    }

    private void finish(long now) {
        callers.ask(now);
        disk.check(now);
        if (now >= server.nextDeadlineNanos()) {
            server.onTick(now);
        }
        server.flush(now);
        callers.afterFlush(now);
        published.publish(server);
        published.publishLeaderContact(server, now);
        changes.answer();
        announceReadiness();
        boolean awaitsAll = stopping || !(server.leads() ? announcedTerm == server.term() : !callers.awaitEntries());
        inbox.await(awaitsAll || server.awaitsPersisted(), awaitsAll || server.awaitsApplied() || callers.mayGather());
        inbox.expect(awaitsAll ? 0 : callers.roomToGather(), awaitsAll || server.awaitsReads());
        callers.tellRefused(events);
        if (stopping) {
            goOnStopping(now);
        }
        if (!halted) {
            arm(now);
        }
    }

    /**
     * Notifies the listeners that the new leader is ready, once it has applied an entry of its own term. Before that,
     * its state machine may lack writes that earlier leaders committed (§8).
     */
    private void announceReadiness() {
        if (!server.isReady() || announcedTerm == server.term()) {
            return;
        }
        long term = server.term();
        if (readyTerm != term) {
            readyTerm = term;
            readyIndex = server.commitIndex();
        }
        if (server.appliedIndex() >= readyIndex) {
            announcedTerm = term;
            events.leaderReady(term);
        }
    }

    /** Sets the timer for the earliest deadline. A timer that is already set for an earlier time is kept. */
    private void arm(long now) {
        long at = Math.min(
                Math.min(server.nextDeadlineNanos(), callers.nextDeadlineNanos(now)),
                Math.min(disk.deadlineNanos(), Math.min(stopAtNanos, handOverAtNanos)));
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
        inbox.stepNow();
    }

    /**
     * Starts a graceful shutdown. The loop stops when leadership has been transferred and no requests are pending, or
     * when the timeout expires.
     */
    void beginStop(long patienceNanos, long now) {
        if (!stopping) {
            stopping = true;
            stopAtNanos = now + patienceNanos;
            handOverAtNanos = now;
        }
    }

    private void goOnStopping(long now) {
        boolean handsOver = server.leads() && hasOtherVoter();
        if (now >= stopAtNanos || (!handsOver && callers.isEmpty())) {
            halt(null);
        } else if (!handsOver) {
            handOverAtNanos = NEVER;
        } else if (now >= handOverAtNanos) {
            handOverAtNanos = now + handOverNanos;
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
        haltedBecause = cause;
        halted = true;
        if (timer != null) {
            timer.cancel();
        }
        String why = whyHalted();
        published.publishStopped();
        callers.failAll(why, cause);
        changes.failAll(Proposals.stopped(why, Effect.UNKNOWN, cause));
        snapshots.failWaiting(Proposals.stopped(why, Effect.NONE, cause));
        events.stopped(cause);
        onHalted.accept(cause);
    }

    /**
     * Fails a request that arrived after the loop stopped. Proposals are skipped here, because they are failed through
     * {@link PendingProposals}.
     */
    private void refuse(Object input) {
        GroupStoppedException failure = new GroupStoppedException(whyHalted(), Effect.NONE);
        if (input instanceof ReadFuture read) {
            parts.workers().notifier().execute(() -> read.completeExceptionally(failure));
        } else if (input instanceof Request request) {
            parts.workers().notifier().execute(() -> request.done().completeExceptionally(failure));
        }
    }

    /**
     * Returns whether the loop has stopped. If so, the caller must itself fail a request that it has just queued. May
     * be called from any thread.
     */
    boolean isHalted() {
        return halted;
    }

    /** Returns the error message for requests to a stopped group. May be called from any thread. */
    String whyHalted() {
        Throwable cause = haltedBecause;
        return "group " + parts.groupId() + " has stopped on member " + host.memberId()
                + (cause == null ? "" : ": " + inWords(cause));
    }

    /** Describes why a group stopped, including any details that the applier attached to the exception. */
    static String inWords(Throwable cause) {
        return Stream.concat(Stream.of(cause), Stream.of(cause.getSuppressed()))
                .filter(GroupStoppedException.class::isInstance)
                .map(Throwable::getMessage)
                .findFirst()
                .orElseGet(cause::toString);
    }
}
