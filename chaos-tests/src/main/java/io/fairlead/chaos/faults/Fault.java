package io.fairlead.chaos.faults;

/**
 * One fault of a fault plan.
 *
 * @param number the fault's index in the original plan
 * @param kind the kind of fault
 * @param at the start time, in virtual nanoseconds
 * @param duration the duration in nanoseconds, for kinds that have one
 * @param choice the seed that selects the fault's target and severity
 */
public record Fault(int number, FaultKind kind, long at, long duration, long choice) {
    @Override
    public String toString() {
        return String.format("#%d %.3fs %s for %.3fs choice %x", number, at / 1e9, kind, duration / 1e9, choice);
    }
}
