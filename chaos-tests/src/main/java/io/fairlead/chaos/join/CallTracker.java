package io.fairlead.chaos.join;

import io.fairlead.chaos.cluster.SimCluster;
import io.fairlead.chaos.cluster.SimMember;
import io.fairlead.chaos.invariant.SafetyViolation;
import io.fairlead.raft.NotAcceptedException;
import io.fairlead.raft.RaftException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/** Follows the administrative calls of a run, and checks that each ends in time and as documented (J5). */
final class CallTracker {
    private static final long TOLERANCE_NANOS = 500_000_000;

    private record Call(SimMember<?> member, int processRun, String name, long deadline, CompletionStage<?> stage) {
        boolean isProcessRunning() {
            return member.isUp() && member.processRun() == processRun;
        }
    }

    private final SimCluster<?> cluster;
    private final StepCoverage coverage;
    private final boolean checksDeadlines;
    private final List<Call> pending = new ArrayList<>();

    /**
     * Creates the tracker.
     *
     * @param checksDeadlines false if faults can delay timers; calls must then end after the faults have (L2)
     */
    CallTracker(SimCluster<?> cluster, StepCoverage coverage, boolean checksDeadlines) {
        this.cluster = cluster;
        this.coverage = coverage;
        this.checksDeadlines = checksDeadlines;
    }

    /** Follows a call. Its result is ignored if the process has ended before. */
    <T> void track(
            SimMember<?> member, String name, Duration timeout, CompletionStage<T> stage, Consumer<T> onSuccess) {
        long deadline = cluster.scheduler().now() + member.clock().toVirtualNanos(timeout.toNanos()) + TOLERANCE_NANOS;
        Call call = new Call(member, member.processRun(), name, deadline, stage);
        cluster.trace().recordEvent(member.id(), "calls", name);
        pending.add(call);
        stage.whenComplete((result, failure) -> {
            if (!call.isProcessRunning()) {
                return;
            }
            pending.remove(call);
            cluster.trace().recordEvent(member.id(), "completes " + name + ":", failure == null ? result : failure);
            try {
                coverage.addOutcome(name + ": " + (failure == null ? "succeeded" : describeFailure(call, failure)));
                if (failure == null) {
                    onSuccess.accept(result);
                }
            } catch (AssertionError | RuntimeException violation) {
                cluster.reportFailure(violation);
            }
        });
    }

    private static String describeFailure(Call call, Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        if (!(cause instanceof RaftException)) {
            throw violation(call, "failed with " + cause);
        }
        return cause instanceof NotAcceptedException rejection
                ? rejection.reason().name()
                : cause.getClass().getSimpleName();
    }

    /** Forgets the calls of processes that have ended, and checks the deadlines of the others. */
    void checkPendingCalls() {
        for (Call call : List.copyOf(pending)) {
            if (!call.isProcessRunning()) {
                pending.remove(call);
                coverage.addOutcome(call.name() + ": interrupted by the end of the process");
            } else if (checksDeadlines && cluster.scheduler().now() > call.deadline()) {
                cluster.reportFailure(violation(call, "has exceeded its timeout"));
            }
        }
    }

    private static SafetyViolation violation(Call call, String problem) {
        return new SafetyViolation(
                "J5",
                "every call ends",
                call.name() + " on member " + call.member().id() + " " + problem);
    }

    boolean hasPendingCall(SimMember<?> member) {
        for (Call call : pending) {
            if (call.member() == member) {
                return true;
            }
        }
        return false;
    }

    int pendingCount() {
        return pending.size();
    }
}
