package io.fairlead.chaos.real;

import io.fairlead.chaos.check.Verdict;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Generates client requests during an experiment, and checks their results. Each experiment uses its own instance, and
 * calls {@link #runClient} from many threads concurrently.
 */
public interface Workload {
    /** Sets the server options that this workload needs, before the members start. */
    default void configureMembers(Cluster cluster) {}

    /** Sets up the workload, for example by creating its initial data. Called on a new, healthy cluster. */
    default void setUp(ClientSession session) throws Exception {}

    /**
     * Runs one client, which makes calls while {@link ClientSession#isRunning()}. The session paces the calls, and
     * handles failed ones. An exception thrown from this method aborts the experiment.
     */
    void runClient(ClientSession session) throws Exception;

    /** Reads the final state, after all faults are healed and all clients have stopped. */
    default void readFinalState(ClientSession session) throws Exception {}

    /** Returns the number of additional clients that only take measurements. They have the highest indexes. */
    default int observerCount() {
        return 0;
    }

    /** The number of clients that share the rate, given the number that the user asked for. */
    default int clientCount(int requested) {
        return requested;
    }

    /** Returns the operations without which a check has nothing to judge. Each must succeed after the last fault. */
    Set<String> requiredOperations();

    /** Returns the operations that often fail on a healthy cluster, for example because a lock is held. */
    default Set<String> refusableOperations() {
        return Set.of();
    }

    /** Returns the checks that cannot fail in a short run. */
    default List<TimedCheck> timedChecks() {
        return List.of();
    }

    /**
     * Returns the number of cases of each kind that {@link #checkHistory} has judged. The result of the workload is
     * undecided if one is zero.
     */
    default Map<String, Long> judgedCases(HistoryRecorder recorder) {
        Map<String, Long> cases = new TreeMap<>();
        requiredOperations().forEach(operation -> cases.put(operation, recorder.successCount(operation)));
        return cases;
    }

    /** Returns this workload's measurements as lines for the report. */
    default List<String> measurements() {
        return List.of();
    }

    /** Checks the results that the clients observed, usually with {@link HistoryRecorder#checkHistory}. */
    Verdict checkHistory(HistoryRecorder recorder) throws IOException;

    /** Returns the name of the property that {@link #checkHistory} checks, for the report. */
    String checkedPropertyName();
}
