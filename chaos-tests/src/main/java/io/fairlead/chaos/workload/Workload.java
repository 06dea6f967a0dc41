package io.fairlead.chaos.workload;

import io.fairlead.chaos.cluster.SimMember;
import io.fairlead.raft.spi.StateMachine;

/**
 * The clients of a simulated cluster, and the checks of their results. Violations during the run are reported to
 * {@link io.fairlead.chaos.cluster.SimCluster#reportFailure}.
 *
 * <p><b>Threads:</b> one.
 *
 * @param <R> the result type of the state machine
 */
public interface Workload<R> {
    /** Starts sending client requests. */
    void start();

    /** Stops sending new requests. Pending requests continue. */
    void stop();

    /** Returns the number of requests that are waiting for a response. */
    int pending();

    /**
     * Returns the clients' own timeout: how many nanoseconds their pauses and retries can keep a request pending after
     * {@link #stop}, even on a healthy cluster.
     */
    default long ownPatience() {
        return 0;
    }

    /** Sends one write through the given member. */
    void writeOnce(SimMember<R> member);

    /** Reads through every running member. Called after the cluster has recovered from all faults. */
    void readEverywhere();

    /** Returns whether two members' state machines have the same state. */
    boolean alike(StateMachine<R> first, StateMachine<R> other);

    /**
     * Checks the clients' results at the end of the run.
     *
     * @throws AssertionError if a check fails; the message starts with a short, stable ID
     */
    void checkAtEnd();

    /** Releases real resources, such as files, after a run has passed or failed. */
    default void releaseResources() {}

    /** Returns the number of requests that returned a result. */
    long acknowledged();

    /** Returns a readable summary of the number of requests by outcome. */
    String summary();

    /** Returns the options of {@code chaos simulate} that select this workload, preceded by a space. */
    default String options() {
        return "";
    }
}
