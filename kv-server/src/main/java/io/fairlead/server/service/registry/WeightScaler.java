package io.fairlead.server.service.registry;

import java.util.Arrays;
import java.util.Collection;
import java.util.function.DoubleToIntFunction;
import java.util.function.ToIntFunction;

/** Scales weights for protocols that support only integers. */
public final class WeightScaler {
    private WeightScaler() {}

    /**
     * Maps the instances' weights proportionally to integers from 1 to {@code max}. If all are such integers already,
     * they are unchanged.
     */
    public static ToIntFunction<Instance> toIntegers(Collection<Instance> instances, int max) {
        DoubleToIntFunction scale =
                toIntegers(instances.stream().mapToDouble(Instance::weight).toArray(), max);
        return instance -> scale.applyAsInt(instance.weight());
    }

    /** As above, for plain weights. */
    public static DoubleToIntFunction toIntegers(double[] weights, int max) {
        boolean areIntegers = Arrays.stream(weights).allMatch(weight -> weight == Math.rint(weight));
        double scale = Math.min(
                areIntegers ? 1 : 100, max / Arrays.stream(weights).max().orElse(1));
        return weight -> (int) Math.max(1, Math.round(weight * scale));
    }
}
