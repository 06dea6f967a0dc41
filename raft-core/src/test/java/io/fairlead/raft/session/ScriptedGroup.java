package io.fairlead.raft.session;

import io.fairlead.raft.Consistency;
import io.fairlead.raft.GroupStoppedException;
import io.fairlead.raft.Membership;
import io.fairlead.raft.NotAcceptedException;
import io.fairlead.raft.OutcomeUnknownException;
import io.fairlead.raft.RaftException.Effect;
import io.fairlead.raft.RaftGroup;
import io.fairlead.raft.RaftListener;
import io.fairlead.raft.RaftStatus;
import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.Entry;
import io.fairlead.raft.message.EntryKind;
import io.fairlead.raft.message.Refusal;
import io.fairlead.raft.message.RepairState;
import io.fairlead.raft.spi.Clock;
import io.fairlead.raft.spi.Command;
import io.fairlead.raft.spi.Worker;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** A fake single-member group. The test scripts the outcome of each proposal, and controls the time. */
final class ScriptedGroup implements RaftGroup<Answer<Long>>, Worker, Clock {
    /** The scripted outcome of a proposal. */
    enum ScriptedOutcome {
        APPLIED,
        /** The proposal is applied, but its caller gets an unknown outcome. */
        ANSWER_LOST,
        /** The proposal is not applied, and its caller gets an unknown outcome. */
        LOST,
        REFUSED,
        /** The proposal stays pending until the test releases it. */
        HELD
    }

    record HeldProposal(ByteBuffer request, ProposalCallback<? super Answer<Long>> callback) {}

    private record ScheduledTask(long atNanos, long number, Runnable task) {}

    final Ledger ledger = new Ledger();
    final SessionMachine<Long> machine = new SessionMachine<>(ledger, ResultCodec.LONG);
    final Queue<ScriptedOutcome> outcomes = new ArrayDeque<>();
    final Queue<HeldProposal> held = new ArrayDeque<>();
    final List<SessionRequest> proposed = new ArrayList<>();
    final CompletableFuture<Void> stopped = new CompletableFuture<>();
    private final PriorityQueue<ScheduledTask> timers = new PriorityQueue<>(
            Comparator.comparingLong(ScheduledTask::atNanos).thenComparingLong(ScheduledTask::number));
    private long nowNanos;
    private long timerNumber;
    private long index;
    private long sequence;

    /** Sets the outcomes of the next proposals. Later proposals are applied normally. */
    void scriptOutcomes(ScriptedOutcome... next) {
        outcomes.addAll(List.of(next));
    }

    @Override
    public void propose(Entry proposal, ProposalCallback<? super Answer<Long>> callback) {
        ByteBuffer request = proposal.payload();
        if (stopped.isDone()) {
            callback.onFailed(new GroupStoppedException("stopped", Effect.NONE));
            return;
        }
        proposed.add(SessionRequest.decode(request));
        ScriptedOutcome outcome = outcomes.isEmpty() ? ScriptedOutcome.APPLIED : outcomes.remove();
        switch (outcome) {
            case APPLIED -> apply(new HeldProposal(request, callback), true);
            case ANSWER_LOST -> apply(new HeldProposal(request, callback), false);
            case LOST -> callback.onFailed(new OutcomeUnknownException("lost"));
            case REFUSED -> callback.onFailed(new NotAcceptedException(Refusal.NOT_LEADER, 0, "refused"));
            case HELD -> held.add(new HeldProposal(request, callback));
        }
    }

    private void apply(HeldProposal proposal, boolean deliverResult) {
        Answer<Long> answer = machine.apply(new Command(++index, 1, proposal.request(), true));
        if (deliverResult) {
            proposal.callback().onApplied(index, answer);
        } else {
            proposal.callback().onFailed(new OutcomeUnknownException("the response was lost"));
        }
    }

    /** Applies the oldest held proposal. */
    void applyOldestHeldProposal() {
        apply(held.remove(), true);
    }

    /** Advances virtual time, and runs the timers that become due. */
    void advanceTime(Duration time) {
        long end = nowNanos + time.toNanos();
        while (!timers.isEmpty() && timers.peek().atNanos() <= end) {
            ScheduledTask next = timers.remove();
            nowNanos = Math.max(nowNanos, next.atNanos());
            next.task().run();
        }
        nowNanos = end;
    }

    /** Simulates a process pause: advances the time without running any timer. */
    void pauseProcess(Duration time) {
        nowNanos += time.toNanos();
    }

    <T extends SessionRequest> List<T> proposalsOfType(Class<T> kind) {
        return proposed.stream().filter(kind::isInstance).map(kind::cast).toList();
    }

    @Override
    public void execute(Runnable task) {
        schedule(0, task);
    }

    @Override
    public Timer schedule(long delayNanos, Runnable task) {
        ScheduledTask scheduled = new ScheduledTask(nowNanos + delayNanos, ++timerNumber, task);
        timers.add(scheduled);
        return () -> timers.remove(scheduled);
    }

    @Override
    public boolean isCurrent() {
        return true;
    }

    @Override
    public long nanoTime() {
        return nowNanos;
    }

    @Override
    public long wallMillis() {
        return 0;
    }

    @Override
    public Entry newProposal(ByteBuffer command) {
        return Entry.proposal(EntryKind.COMMAND, 1, ++sequence, command);
    }

    @Override
    public RaftStatus status() {
        return new RaftStatus(
                RaftStatus.Role.LEADER, 1, 1, 1, index, index, index, index, 0, RepairState.INTACT.toWire());
    }

    @Override
    public CompletableFuture<Void> stopped() {
        return stopped.copy();
    }

    @Override
    public boolean isStopped() {
        return stopped.isDone();
    }

    @Override
    public long groupId() {
        return 7;
    }

    @Override
    public long memberId() {
        return 1;
    }

    @Override
    public void close() {
        stopped.complete(null);
    }

    @Override
    public void close(Duration timeout) {
        close();
    }

    @Override
    public CompletionStage<Answer<Long>> propose(ByteBuffer command) {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletionStage<Long> readBarrier(Consistency consistency) {
        return CompletableFuture.completedFuture(index);
    }

    @Override
    public CompletionStage<List<String>> explain() {
        throw new UnsupportedOperationException();
    }

    @Override
    public Configuration configuration() {
        return Configuration.empty();
    }

    @Override
    public CompletionStage<Void> transferLeadership(long target) {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletionStage<Configuration> changeMembership(Membership target, long expectedVersion) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void addListener(RaftListener listener) {}

    @Override
    public CompletionStage<Long> takeSnapshot() {
        throw new UnsupportedOperationException();
    }
}
