package io.fairlead.chaos.real;

import java.time.Duration;

/**
 * A check that cannot fail in a short run.
 *
 * @param name the property that is checked
 * @param minimumDuration how long the clients must run for a violation to be visible
 */
public record TimedCheck(String name, Duration minimumDuration) {}
