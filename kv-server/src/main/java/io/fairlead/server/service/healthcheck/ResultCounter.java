package io.fairlead.server.service.healthcheck;

import io.fairlead.server.service.registry.Check;
import io.fairlead.server.service.registry.CheckSpec;
import io.fairlead.server.service.registry.CheckStatus;
import org.jspecify.annotations.Nullable;

/** Applies the thresholds of a check to its probes' results. <b>Threads:</b> one at a time. */
final class ResultCounter {
    private long successes;
    private long failures;

    /** Counts a result, and returns the status that the check should have now; null if it keeps what it has. */
    @Nullable CheckStatus count(Check check, CheckStatus result) {
        boolean isFailure = result == CheckStatus.CRITICAL;
        failures = isFailure ? failures + 1 : 0;
        successes = isFailure ? 0 : successes + 1;
        CheckSpec spec = check.definition();
        boolean isFirst = check.output().isEmpty();
        if (isFirst
                || (isFailure
                        ? failures >= spec.failuresBeforeCritical()
                        : successes >= spec.successesBeforePassing())) {
            return result;
        }
        // Further failures never improve a status.
        return isFailure && spec.failuresBeforeWarning() > 0 && failures >= spec.failuresBeforeWarning()
                ? check.status().worst(CheckStatus.WARNING)
                : null;
    }
}
