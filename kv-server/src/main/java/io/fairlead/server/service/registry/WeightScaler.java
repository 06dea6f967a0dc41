package io.fairlead.server.service.registry;

import java.util.Collection;
import java.util.function.DoubleToIntFunction;
import java.util.function.ToIntFunction;

/** Scales weights for protocols that support only integers. */
public final class WeightScaler {
    /** Spring's load balancer allocates an array as long as the sum of the weights. */
    static final int MAX_FACTOR = 10_000;

    private WeightScaler() {}

    /**
     * Maps the instances' weights proportionally to integers from 1 to {@code max}. If all are such integers already,
     * they are unchanged.
     */
    public static ToIntFunction<Instance> toIntegers(Collection<Instance> instances, int max) {
        DoubleToIntFunction scale = toIntegers(
                instances.stream().mapToDouble(InstanceMapping::weight).toArray(), max);
        return instance -> scale.applyAsInt(InstanceMapping.weight(instance));
    }

    /** As above, for plain weights. */
    public static DoubleToIntFunction toIntegers(double[] weights, int max) {
        double factor = factor(weights, max);
        return weight -> toInteger(weight, factor);
    }

    /** Fractions are multiplied by 100, or by the higher power of ten that keeps two digits of the smallest. */
    static double factor(double[] weights, int max) {
        double factor = 1;
        double limit = MAX_FACTOR;
        for (double weight : weights) {
            if (weight != Math.rint(weight)) {
                factor = Math.max(factor, Math.max(100, Math.pow(10, Math.ceil(1 - Math.log10(weight)))));
            }
            if (weight > 0) {
                limit = Math.min(limit, max / weight);
            }
        }
        return Math.min(factor, limit);
    }

    static int toInteger(double weight, double factor) {
        return (int) Math.max(1, Math.round(weight * factor));
    }
}
