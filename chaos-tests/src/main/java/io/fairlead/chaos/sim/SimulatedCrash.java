package io.fairlead.chaos.sim;

/**
 * Aborts the running task when its process crashes. Code that catches this error runs in a dead process and has no
 * effect.
 */
public final class SimulatedCrash extends Error {
    private static final long serialVersionUID = 1L;

    /** Creates the error. {@code where} describes the crash point. */
    public SimulatedCrash(String where) {
        super("crash at " + where, null, false, false);
    }
}
