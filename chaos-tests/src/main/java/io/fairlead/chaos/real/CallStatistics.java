package io.fairlead.chaos.real;

import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Counts the calls of a run by workload, operation and {@link Phase}, and the failed ones by cause. It also measures
 * the rate outside faults. Times are nanoseconds on the {@link Timeline}. Thread-safe.
 */
final class CallStatistics {
    /** The number of causes that are kept for one operation. Further ones are counted together. */
    private static final int MAX_CAUSES = 10;

    /** A pending call, with the phase in which it started and the number of faults until then. */
    record Call(String workload, String operation, boolean isPaced, Phase phase, long faults) {}

    private static final class Counters {
        final Map<Phase, Long> successes = new EnumMap<>(Phase.class);
        final Map<Phase, Long> failures = new EnumMap<>(Phase.class);
        final Map<String, Long> causes = new TreeMap<>();
    }

    private final Map<String, Map<String, Counters>> byWorkload = new TreeMap<>();
    private Phase phase = Phase.NO_LOAD;
    private long faults;
    private long lastEvent;
    private int pacedCallsInFlight;
    private long steadyNanos;
    private long steadyCalls;
    private long steadyWaitingNanos;

    /** Starts a phase. Returns false if the run is already in it. */
    synchronized boolean enter(Phase next, long now) {
        if (next == phase) {
            return false;
        }
        advanceTo(now);
        faults += next == Phase.FAULT ? 1 : 0;
        phase = next;
        return true;
    }

    /** Records the start of a call. Only paced calls count toward the rate. */
    synchronized Call start(String workload, String operation, boolean isPaced, long now) {
        advanceTo(now);
        if (isPaced) {
            pacedCallsInFlight++;
            steadyCalls += phase.isSteady() ? 1 : 0;
        }
        return new Call(workload, operation, isPaced, phase, faults);
    }

    /** Records the end of a call, with the cause if it failed. It belongs to a fault if it overlaps one. */
    synchronized void end(Call call, @Nullable String cause, long now) {
        advanceTo(now);
        pacedCallsInFlight -= call.isPaced() ? 1 : 0;
        Counters counters = byWorkload
                .computeIfAbsent(call.workload(), any -> new TreeMap<>())
                .computeIfAbsent(call.operation(), any -> new Counters());
        Phase during = call.faults() == faults ? call.phase() : Phase.FAULT;
        (cause == null ? counters.successes : counters.failures).merge(during, 1L, Long::sum);
        if (cause != null) {
            boolean isKept = counters.causes.size() < MAX_CAUSES || counters.causes.containsKey(cause);
            counters.causes.merge(isKept ? cause : "other causes", 1L, Long::sum);
        }
    }

    /**
     * Starts counting again for each operation that has mostly failed since the last fault. A client may fail many times
     * while it reconnects, and a rare operation would need minutes to make up for that.
     */
    synchronized void restartFailingOperations() {
        for (Map<String, Counters> operations : byWorkload.values()) {
            for (Counters counters : operations.values()) {
                if (counters.failures.getOrDefault(Phase.AFTER_FAULTS, 0L)
                        > counters.successes.getOrDefault(Phase.AFTER_FAULTS, 0L)) {
                    countAsWarmUp(counters.failures);
                    countAsWarmUp(counters.successes);
                }
            }
        }
    }

    private static void countAsWarmUp(Map<Phase, Long> counts) {
        counts.merge(Phase.WARM_UP, counts.getOrDefault(Phase.AFTER_FAULTS, 0L), Long::sum);
        counts.remove(Phase.AFTER_FAULTS);
    }

    private void advanceTo(long now) {
        // Threads read the clock before they get the lock, so times can arrive slightly out of order.
        long elapsed = Math.max(0, now - lastEvent);
        lastEvent += elapsed;
        if (phase.isSteady()) {
            steadyNanos += elapsed;
            steadyWaitingNanos += elapsed * pacedCallsInFlight;
        }
    }

    /** Returns the counts of each operation of a workload that has been called. */
    synchronized List<OperationCounts> operationsOf(String workload) {
        return byWorkload.getOrDefault(workload, Map.of()).entrySet().stream()
                .map(each -> new OperationCounts(
                        workload,
                        each.getKey(),
                        Map.copyOf(each.getValue().successes),
                        Map.copyOf(each.getValue().failures),
                        Map.copyOf(each.getValue().causes)))
                .toList();
    }

    synchronized Rate rate(int asked, int clients) {
        return new Rate(
                asked, clients, steadyCalls, Duration.ofNanos(steadyNanos), Duration.ofNanos(steadyWaitingNanos));
    }
}
