package io.fairlead.chaos.real;

import io.fairlead.chaos.check.Verdict;
import java.io.IOException;
import java.util.List;

/**
 * Generates client requests during an experiment, and checks their results. Each experiment uses its own instance, and
 * calls {@link #work} from many threads concurrently.
 */
public interface Workload {
    /** Sets the server options that this workload needs, before the members start. */
    default void arrange(Cluster cluster) {}

    /** Creates the initial data. Called on a new, healthy cluster. */
    default void prepare(Session session) throws Exception {}

    /**
     * Runs one client, which makes calls while {@link Session#goesOn()} returns true. The session handles failed calls.
     * An exception thrown from this method aborts the experiment.
     */
    void work(Session session) throws Exception;

    /** Reads the final state, after all faults are healed and all clients have stopped. */
    default void finish(Session session) throws Exception {}

    /** The number of clients that run {@link #work}, given the number that the user asked for. */
    default int clients(int requested) {
        return requested;
    }

    /** Returns this workload's measurements as lines for the report. */
    default List<String> figures() {
        return List.of();
    }

    /** Checks the results that the clients observed, usually with {@link Journal#judge}. */
    Verdict judge(Journal journal) throws IOException;

    /** Returns the name of the property that {@link #judge} checks, for the report. */
    String checkName();
}
