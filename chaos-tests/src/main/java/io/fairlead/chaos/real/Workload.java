package io.fairlead.chaos.real;

import io.fairlead.chaos.check.Verdict;
import java.io.IOException;
import java.util.List;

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
     * Runs one client, which makes calls while {@link ClientSession#awaitNextCall()} returns true. The session handles failed calls.
     * An exception thrown from this method aborts the experiment.
     */
    void runClient(ClientSession session) throws Exception;

    /** Reads the final state, after all faults are healed and all clients have stopped. */
    default void readFinalState(ClientSession session) throws Exception {}

    /** The number of clients that run {@link #runClient}, given the number that the user asked for. */
    default int clientCount(int requested) {
        return requested;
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
