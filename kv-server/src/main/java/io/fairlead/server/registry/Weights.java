package io.fairlead.server.registry;

import java.util.Collection;
import java.util.function.ToIntFunction;

/** Weights for protocols that have whole numbers only. */
public final class Weights {
    private Weights() {}

    /** From 1 to {@code most}, in the proportions that some instances have; as they are if they are such already. */
    public static ToIntFunction<Instance> whole(Collection<Instance> instances, int most) {
        boolean areWhole = instances.stream().allMatch(instance -> instance.weight() == Math.rint(instance.weight()));
        double scale = Math.min(
                areWhole ? 1 : 100,
                most / instances.stream().mapToDouble(Instance::weight).max().orElse(1));
        return instance -> (int) Math.max(1, Math.round(instance.weight() * scale));
    }
}
