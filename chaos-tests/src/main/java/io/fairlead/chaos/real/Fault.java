package io.fairlead.chaos.real;

/**
 * A fault that was injected and healed. Times are nanoseconds on the {@link Timeline}.
 *
 * @param nemesis the name of the nemesis that injected it
 * @param what a description of the fault and the affected members
 * @param struck the time of injection
 * @param healed the time at which it was healed
 */
public record Fault(String nemesis, String what, long struck, long healed) {}
