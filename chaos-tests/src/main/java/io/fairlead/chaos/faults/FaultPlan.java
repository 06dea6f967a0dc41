package io.fairlead.chaos.faults;

import io.fairlead.chaos.sim.Randomness;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The faults to inject in a run. The plan is generated from a seed and kept as a list, so that it can be shrunk after a
 * failure.
 *
 * @param faults the faults, sorted by start time
 * @param drawn the number of faults before shrinking
 */
public record FaultPlan(List<Fault> faults, int drawn) {
    private static final long MILLIS = 1_000_000;

    /** Makes an immutable copy of the list of faults. */
    public FaultPlan {
        faults = List.copyOf(faults);
    }

    /** Returns a plan without faults. */
    public static FaultPlan none() {
        return new FaultPlan(List.of(), 0);
    }

    /** Generates random faults of the given kinds for a phase of {@code duration} nanoseconds. */
    public static FaultPlan draw(long seed, Set<FaultKind> kinds, long duration) {
        List<Fault> faults = new ArrayList<>();
        for (FaultKind kind : kinds) {
            Randomness random = Randomness.of(seed, "plan " + kind.id());
            if (kind.sort() == FaultKind.Sort.WHOLE_RUN) {
                faults.add(new Fault(0, kind, 0, duration, random.next()));
                continue;
            }
            double meanGap = random.logUniform(300 * MILLIS, 15_000 * MILLIS);
            double meanDuration = random.logUniform(20 * MILLIS, 3_000 * MILLIS);
            long at = random.exponential(meanGap);
            while (at < duration) {
                faults.add(new Fault(0, kind, at, MILLIS + random.exponential(meanDuration), random.next()));
                at += MILLIS + random.exponential(meanGap);
            }
        }
        faults.sort(Comparator.comparingLong(Fault::at));
        for (int i = 0; i < faults.size(); i++) {
            Fault fault = faults.get(i);
            faults.set(i, new Fault(i, fault.kind(), fault.at(), fault.duration(), fault.choice()));
        }
        return new FaultPlan(faults, faults.size());
    }

    /** Returns a plan that contains only the faults with the given numbers. */
    public FaultPlan keeping(List<Integer> numbers) {
        Set<Integer> keptNumbers = Set.copyOf(numbers);
        return new FaultPlan(
                faults.stream()
                        .filter(fault -> keptNumbers.contains(fault.number()))
                        .toList(),
                drawn);
    }

    /** Returns whether the plan still contains all generated faults. */
    public boolean isWhole() {
        return faults.size() == drawn;
    }

    /** Returns the numbers of the faults, separated by commas; "-1" if the plan is empty. */
    public String numbers() {
        return faults.isEmpty()
                ? "-1"
                : faults.stream().map(fault -> String.valueOf(fault.number())).collect(Collectors.joining(","));
    }

    /** Returns the kinds of fault in this plan. */
    public Set<FaultKind> kinds() {
        EnumSet<FaultKind> kinds = EnumSet.noneOf(FaultKind.class);
        faults.forEach(fault -> kinds.add(fault.kind()));
        return kinds;
    }
}
