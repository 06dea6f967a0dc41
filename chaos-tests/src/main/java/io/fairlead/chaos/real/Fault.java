package io.fairlead.chaos.real;

/**
 * A fault that was injected and healed. Times are nanoseconds on the {@link Timeline}.
 *
 * @param nemesis the name of the nemesis that injected it
 * @param description a description of the fault and the affected members
 * @param injectedAt the time of injection
 * @param healedAt the time at which it was healed
 */
public record Fault(String nemesis, String description, long injectedAt, long healedAt) {}
