package io.fairlead.chaos.real;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * How long a run must last for the checks of its workloads to apply.
 *
 * @param duration how long to inject faults
 * @param notices one line for each check that needs more than the requested duration
 */
public record RunLength(Duration duration, List<String> notices) {
    private static final Duration DEFAULT = Duration.ofMinutes(1);

    /** A requested duration is not extended beyond this, because scripts rely on the approximate length of a run. */
    private static final Duration MAX_EXTENDED = Duration.ofMinutes(3);

    /**
     * Chooses the duration of a run.
     *
     * @param requested the duration that the user asked for, or null
     */
    public static RunLength of(@Nullable Duration requested, Map<String, Workload> workloads) {
        Duration duration = requested == null ? DEFAULT : requested;
        List<String> notices = new ArrayList<>();
        for (Map.Entry<String, Workload> workload : workloads.entrySet()) {
            for (TimedCheck check : workload.getValue().timedChecks()) {
                Duration needed = check.minimumDuration();
                boolean extendsRun = requested == null || needed.compareTo(MAX_EXTENDED) <= 0;
                if (extendsRun && needed.compareTo(duration) > 0) {
                    duration = needed;
                }
                if (requested != null && needed.compareTo(requested) > 0) {
                    notices.add(workload.getKey() + " needs " + needed.toSeconds() + " s to check that " + check.name()
                            + (extendsRun ? ", so the run is extended" : ", so the result will be undecided"));
                }
            }
        }
        return new RunLength(duration, notices);
    }
}
