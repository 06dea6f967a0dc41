package io.fairlead.raft.runtime;

/** A task that needs access to the Raft core. <b>Threads:</b> runs on the loop, as part of a step. */
interface LoopTask {
    /** Runs the task. {@code now} is the start time of the current step, in nanoseconds. */
    void run(long now);
}
