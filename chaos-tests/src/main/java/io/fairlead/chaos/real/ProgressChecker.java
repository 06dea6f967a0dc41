package io.fairlead.chaos.real;

import io.fairlead.chaos.check.Verdict;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Checks that each operation of each workload succeeds while there is no fault. A history of failed calls satisfies
 * every safety check. The limits are shares of the calls and not rates, so that a slow machine passes.
 *
 * <p>Between faults, a quarter of an operation's calls must succeed, if there are at least 40.
 *
 * <p>After the last fault, the clients continue until half of its recent calls, and 20 calls of the workload, have
 * succeeded; the run fails if that takes more than about 2 minutes. An operation that a healthy cluster refuses, such
 * as acquiring a held lock, must succeed once. Registry lookups move to the next member after a failure. Most other
 * clients stay on one member, so that a stale read there is seen.
 */
final class ProgressChecker {
    /** The number of calls of each workload that must succeed after the last fault. */
    private static final int MIN_SUCCESSES = 20;

    /** The number of calls from which the share of successes between faults is meaningful. */
    private static final int MIN_SAMPLE = 40;

    private final List<String> problems = new ArrayList<>();
    private final List<String> gaps = new ArrayList<>();
    private boolean hasRecovered = true;
    private long judgedCalls;

    /** Adds a workload with the counts of the operations that it has called. */
    void add(String name, Workload workload, List<OperationCounts> operations) {
        Set<String> missing = new TreeSet<>(workload.requiredOperations());
        long successes = 0;
        for (OperationCounts counts : operations) {
            boolean mayFail = workload.refusableOperations().contains(counts.operation());
            if (!mayFail) {
                checkBetweenFaults(counts);
            }
            if (checkAfterFaults(counts, mayFail)) {
                missing.remove(counts.operation());
            }
            successes += counts.successesIn(Phase.AFTER_FAULTS);
        }
        if (!missing.isEmpty()) {
            gaps.add(name + " completed no call of " + String.join(", ", missing) + " after the last fault");
        }
        if (successes < MIN_SUCCESSES) {
            hasRecovered = false;
            problems.add(name + ": only " + successes + " calls succeeded after the last fault");
        }
    }

    /** Requires only a quarter, because these periods are short and clients spend a part of them reconnecting. */
    private void checkBetweenFaults(OperationCounts counts) {
        long successes = counts.successesIn(Phase.BETWEEN_FAULTS);
        long calls = successes + counts.failuresIn(Phase.BETWEEN_FAULTS);
        judgedCalls += calls;
        if (calls >= MIN_SAMPLE && successes * 4 < calls) {
            addProblem(counts, successes, calls, "while there was no fault");
        }
    }

    /** Requires half of the calls, or one if the server may refuse them. Returns whether there was a call. */
    private boolean checkAfterFaults(OperationCounts counts, boolean mayFail) {
        long successes = counts.successesIn(Phase.AFTER_FAULTS);
        long calls = successes + counts.failuresIn(Phase.AFTER_FAULTS);
        judgedCalls += calls;
        if (calls > 0 && (mayFail ? successes == 0 : successes * 2 < calls)) {
            hasRecovered = false;
            addProblem(counts, successes, calls, "after the last fault");
        }
        return calls > 0;
    }

    private void addProblem(OperationCounts counts, long successes, long calls, String when) {
        problems.add(counts.workload() + " " + counts.operation() + ": only " + successes + " of " + calls
                + " calls succeeded " + when);
    }

    /** Returns whether the calls after the last fault are sufficient, so that the clients may stop. */
    boolean hasRecovered() {
        return hasRecovered && gaps.isEmpty();
    }

    Verdict verdict() {
        if (!problems.isEmpty()) {
            return new Verdict.NotLinearizable(String.join("; ", problems));
        }
        return gaps.isEmpty() ? new Verdict.Linearizable(judgedCalls) : new Verdict.Unknown(String.join("; ", gaps));
    }
}
