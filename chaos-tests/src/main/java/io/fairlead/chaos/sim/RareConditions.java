package io.fairlead.chaos.sim;

/**
 * Selects the runs that add rare conditions: short log retention, large snapshots, persistent state machines, requests
 * from within callbacks, requests to the leader, reads executed by the group, and invalid membership changes. The other
 * runs are unaffected, so their seeds keep reproducing known bugs.
 */
public final class RareConditions {
    private static final double RUN_FRACTION = 0.4;

    private RareConditions() {}

    /** Returns whether the run of a seed includes the rare conditions. */
    public static boolean areEnabledFor(long seed) {
        return Randomness.of(seed, "travel").chance(RUN_FRACTION);
    }
}
