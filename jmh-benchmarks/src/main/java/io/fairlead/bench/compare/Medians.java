package io.fairlead.bench.compare;

import io.fairlead.bench.measure.Median;
import java.util.List;

/** Computes medians across rounds. Rounds on a throttled disk are used only if there are no others. */
public final class Medians {
    private final List<Outcome> outcomes;

    public Medians(List<Outcome> outcomes) {
        this.outcomes = List.copyOf(outcomes);
    }

    /** Returns the median of a metric for a product and case, or NaN if it was not measured. */
    public double median(String product, String test, String name) {
        return Median.of(usableOutcomes(product, test).stream()
                .mapToDouble(outcome -> outcome.metricValue(name))
                .filter(value -> !Double.isNaN(value)));
    }

    private List<Outcome> usableOutcomes(String product, String test) {
        List<Outcome> all = outcomes.stream()
                .filter(outcome ->
                        outcome.product().equals(product) && outcome.caseName().equals(test))
                .toList();
        List<Outcome> unthrottled =
                all.stream().filter(outcome -> !outcome.throttled()).toList();
        return unthrottled.isEmpty() ? all : unthrottled;
    }

    /** Returns whether there are results and all of them come from a throttled disk. */
    public boolean wasDiskThrottledInAllRounds(String product, String test) {
        List<Outcome> usable = usableOutcomes(product, test);
        return !usable.isEmpty() && usable.stream().allMatch(Outcome::throttled);
    }

    /** Returns the number of rounds that contribute to the median. */
    public int countUsableRounds(String product, String test) {
        return usableOutcomes(product, test).size();
    }
}
