package io.fairlead.chaos.real;

/** The parts of a run, which decide what is expected of the calls that are made in them. */
enum Phase {
    /** The workloads create their data, or read the final state. */
    NO_LOAD,
    /** The clients connect, at the start or after the last fault. They have a time limit, but their calls may fail. */
    WARM_UP,
    /** From the injection of a fault until all members serve again. */
    FAULT,
    /** All members serve, and more faults may follow. */
    BETWEEN_FAULTS,
    /** All members serve, and no fault follows. */
    AFTER_FAULTS;

    /** Returns whether the clients are expected to reach their rate. */
    boolean isSteady() {
        return this == BETWEEN_FAULTS || this == AFTER_FAULTS;
    }
}
