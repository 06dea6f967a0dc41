package io.fairlead.raft.runtime;

import io.fairlead.raft.GroupStoppedException;
import io.fairlead.raft.message.RaftMessage;
import io.fairlead.raft.spi.Worker;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The input queue of a group's loop: messages, callers' requests and reports from other stages, in arrival order. An
 * input that the loop cannot act on yet is queued without waking the loop.
 *
 * <p>Proposals from completion callbacks stay queued until the applier's batch has all its results, so that they share
 * one replication round.
 *
 * <p><b>Threads:</b> any thread may add inputs.
 *
 * <p><b>Memory:</b> at most {@value #MAX_QUEUED_MESSAGES} messages are queued. Further ones are dropped, which Raft
 * tolerates. {@link Group} limits proposals and reads.
 */
final class Inbox implements FailureHandler {
    private static final Logger log = LoggerFactory.getLogger(Inbox.class);

    private static final int MAX_QUEUED_MESSAGES = 16_384;

    private final long groupId;
    private final long memberId;
    private final Stage<Object> stage;
    private final AtomicInteger queuedMessages = new AtomicInteger();
    private final AtomicBoolean stopping = new AtomicBoolean();
    private volatile boolean awaitsPersisted = true;
    private volatile boolean awaitsApplied = true;
    private volatile boolean awaitsReads = true;
    /** The number of further proposals that can be queued without waking the loop. */
    private final AtomicInteger remainingBatchCapacity = new AtomicInteger();
    /** The number of proposals from completion callbacks that have not woken the loop yet. Only the applier uses it. */
    private int callbackProposals;

    /** The thread that is in {@link #wakeOnceAfter}. Only that one uses {@link #isWakeUpOwed}. */
    private final AtomicReference<@Nullable Thread> batchingThread = new AtomicReference<>();

    private boolean isWakeUpOwed;

    /** An input that stops the group, for example after a failure or the removal of this member. */
    record Stop(Throwable cause) {}

    /** An incoming message, with the history tag of its sender. */
    record Received(long historyTag, RaftMessage message) {}

    /**
     * Creates the input queue of a group.
     *
     * @param step handles each batch of queued inputs, on {@code loop}
     */
    Inbox(long groupId, long memberId, Worker loop, Consumer<List<Object>> step) {
        this.groupId = groupId;
        this.memberId = memberId;
        this.stage = new Stage<>(loop, step);
    }

    /** Queues an incoming message. Returns false if the queue is full and the message was dropped. */
    boolean tryQueueMessage(long historyTag, RaftMessage message) {
        if (queuedMessages.incrementAndGet() > MAX_QUEUED_MESSAGES) {
            queuedMessages.decrementAndGet();
            return false;
        }
        stage.offer(new Received(historyTag, message));
        return true;
    }

    /**
     * Queues a proposal. Proposals from completion callbacks wake the loop only when all callbacks of the apply batch
     * have run, or when they fill a batch. Otherwise the first one would get a replication round of its own.
     *
     * @param fromCallback whether the caller is a completion callback, on the applier's worker
     */
    void queueProposal(Proposal<?> proposal, boolean fromCallback) {
        stage.offerWithoutWakeUp(proposal);
        if (fromCallback ? countCallbackProposal() : !tryDeferWakeUp()) {
            if (batchingThread.get() == Thread.currentThread()) {
                isWakeUpOwed = true;
            } else {
                stage.wakeWorker();
            }
        }
    }

    /** Runs code whose proposals wake the loop only when it has returned. One thread at a time can do so. */
    void wakeOnceAfter(Runnable proposals) {
        if (!batchingThread.compareAndSet(null, Thread.currentThread())) {
            proposals.run();
            return;
        }
        try {
            proposals.run();
        } finally {
            boolean mustWake = isWakeUpOwed;
            isWakeUpOwed = false;
            batchingThread.set(null);
            if (mustWake) {
                stage.wakeWorker();
            }
        }
    }

    /** Counts a proposal from a completion callback, and returns whether it fills a batch. */
    private boolean countCallbackProposal() {
        if (++callbackProposals < ProposalBatcher.TARGET_BATCH_SIZE) {
            return false;
        }
        callbackProposals = 0;
        return true;
    }

    private boolean tryDeferWakeUp() {
        return remainingBatchCapacity.get() > 0 && remainingBatchCapacity.getAndDecrement() > 0;
    }

    /** Queues a linearizable read, and wakes the loop if the read can make progress now. */
    void offerRead(ReadFuture read) {
        stage.offerWithoutWakeUp(read);
        if (awaitsReads) {
            stage.wakeWorker();
        }
    }

    /** Queues a caller's task. If the group stops first, the task does not run and {@code done} fails. */
    void offerRequest(CompletableFuture<?> done, LoopTask task) {
        stage.offer(new LoopRequest(done, task));
    }

    /** Queues a task and wakes the loop. */
    void offer(LoopTask task) {
        stage.offer(task);
    }

    /**
     * Queues the log writer's report of a completed write, and wakes the loop only if it is waiting for one. Usually a
     * follower is not, nor is a leader that still lacks acknowledgments. Wake-ups are a large part of the cost of a
     * single write.
     *
     * <p>No wake-up is lost: this method reads the flag after queuing, and the loop checks the queue again after
     * setting the flag.
     */
    void queuePersistedReport(LoopTask report) {
        stage.offerWithoutWakeUp(report);
        if (awaitsPersisted) {
            stage.wakeWorker();
        }
    }

    /**
     * Queues the applier's report of an applied batch. Wakes the loop only if it is waiting for one, or if the batch's
     * callbacks made new proposals.
     */
    void queueAppliedReport(LoopTask report) {
        stage.offerWithoutWakeUp(report);
        if (awaitsApplied || callbackProposals > 0) {
            callbackProposals = 0;
            stage.wakeWorker();
        }
    }

    /** Stops the group for an expected reason, such as the removal of this member, and logs a warning. */
    void stopGroup(GroupStoppedException reason) {
        if (stopping.compareAndSet(false, true)) {
            log.warn("Raft group stops: {}; group={} member={}", reason.getMessage(), groupId, memberId);
        }
        stage.offer(new Stop(reason));
    }

    @Override
    public void onFatalError(String description, Throwable cause) {
        if (stopping.compareAndSet(false, true)) {
            log.error("Raft group stops: {}; group={} member={}", description, groupId, memberId, cause);
        }
        stage.offer(new Stop(cause));
    }

    /** Frees queue capacity for the messages that the loop has processed. */
    void onMessagesProcessed(int messages) {
        queuedMessages.addAndGet(-messages);
    }

    /** Sets whether reports of persisted entries and of applied entries wake the loop. */
    void setWakeOnReports(boolean persisted, boolean applied) {
        awaitsPersisted = persisted;
        awaitsApplied = applied;
    }

    /**
     * Sets which proposals and reads wake the loop. Requests that would only wait for the round in flight stay in the
     * queue until the step that completes that round.
     *
     * @param deferrableProposals the number of proposals that can be queued without a wake-up
     * @param reads whether a read wakes the loop
     */
    void setWakeOnRequests(int deferrableProposals, boolean reads) {
        remainingBatchCapacity.set(deferrableProposals);
        awaitsReads = reads;
    }

    /** Runs one step of the loop now, even if the queue is empty. Call it on the loop's thread, between steps. */
    void runLoopStepNow() {
        stage.runHandlerNow();
    }
}
