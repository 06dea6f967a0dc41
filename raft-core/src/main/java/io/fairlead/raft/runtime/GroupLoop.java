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
 * The stage that owns the core: it takes everything from the {@link Inbox}, tells the core, and ends the step with one
 * flush. Then it publishes the state and arms one timer.
 *
 * <p><b>Threads:</b> the group's loop worker, but for {@link #isHalted} and {@link #whyHalted}.
 *
 * <p><b>Failure:</b> whatever fails in a step, a broken invariant above all, stops the group and nothing else.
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

    /** @param onHalted called once, as the loop's last act; null says that the group was asked to stop */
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

    // --------------------------------------------------------------------------------------------------- a step

    /** Looks at all that has come in since the last step. */
    @SuppressWarnings("CatchingUnchecked") // A stage's root: whatever happens here stops the group, nothing else.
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

    /** A timer that is long overdue says that this process stood still. */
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

    /** A new leader speaks up only when it has applied all that its predecessors committed. */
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

    /** Arms one timer for whatever is due first; one that is armed for earlier is left alone and finds nothing to do. */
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

    // ----------------------------------------------------------------------------------------------- the end

    /** Stops when leadership is handed over and nobody waits any more, or when {@code patienceNanos} are over. */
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

    /** Answers what came too late. Proposals are answered by who offered them, since they are in the open. */
    private void refuse(Object input) {
        GroupStoppedException failure = new GroupStoppedException(whyHalted(), Effect.NONE);
        if (input instanceof ReadFuture read) {
            parts.workers().notifier().execute(() -> read.completeExceptionally(failure));
        } else if (input instanceof Request request) {
            parts.workers().notifier().execute(() -> request.done().completeExceptionally(failure));
        }
    }

    /** Tells if the group takes no more part. Once that is so, nobody else answers what is offered. Any thread. */
    boolean isHalted() {
        return halted;
    }

    /** What those are told who come too late. Any thread. */
    String whyHalted() {
        Throwable cause = haltedBecause;
        return "group " + parts.groupId() + " has stopped on member " + host.memberId()
                + (cause == null ? "" : ": " + inWords(cause));
    }

    /** What a group stops for, with what the applier has added to the state machine's own words. */
    static String inWords(Throwable cause) {
        return Stream.concat(Stream.of(cause), Stream.of(cause.getSuppressed()))
                .filter(GroupStoppedException.class::isInstance)
                .map(Throwable::getMessage)
                .findFirst()
                .orElseGet(cause::toString);
    }
}
