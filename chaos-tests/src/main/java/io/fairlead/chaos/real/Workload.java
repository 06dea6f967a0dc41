package io.fairlead.chaos.real;

import io.fairlead.chaos.check.Verdict;
import java.io.IOException;
import java.util.List;

/**
 * What clients do while a cluster breaks, and whether what they saw can be right. One object serves one experiment;
 * {@link #work} runs in many threads at once.
 */
public interface Workload {
    /** Says how members have to be started. */
    default void arrange(Cluster cluster) {}

    /** Makes what the clients need. The cluster is new, and well. */
    default void prepare(Session session) throws Exception {}

    /**
     * One client: calls, and writes down what it sees, while {@link Session#goesOn()}. What a call throws is for the
     * session to deal with; an exception that leaves this method fails the experiment.
     */
    void work(Session session) throws Exception;

    /** Looks at what is left. The faults are healed, and all clients have ended. */
    default void finish(Session session) throws Exception {}

    /** The number of clients that run {@link #work}, given the number that the user asked for. */
    default int clients(int requested) {
        return requested;
    }

    /** Lines with measurements for the report. */
    default List<String> figures() {
        return List.of();
    }

    /** Judges what was seen, most often by {@link Journal#judge}. */
    Verdict judge(Journal journal) throws IOException;
}
