package io.fairlead.server.service.registry;

import java.util.Collection;

/**
 * What {@link InstanceMapping} must know about a whole service to keep the ratios of its weights.
 *
 * @param factor multiplies all weights for callers that need integers
 * @param hasSeveralSources whether the weights were set through several protocols, or one was set by an operator
 */
public record ServiceWeights(double factor, boolean hasSeveralSources) {
    /** For a service without weights, and for a response that does not list the instances of a service. */
    public static final ServiceWeights UNSCALED = new ServiceWeights(1, false);

    /** The weights of a service, which need not exist. */
    public static ServiceWeights of(RegistrySnapshot snapshot, ServiceKey key) {
        Service service = snapshot.find(key);
        return service == null ? UNSCALED : service.weights();
    }

    static ServiceWeights of(Collection<RegisteredInstance> instances) {
        if (instances.stream().allMatch(one -> InstanceMapping.weight(one.instance()) == 1)) {
            return UNSCALED;
        }
        double[] weights = instances.stream()
                .mapToDouble(one -> InstanceMapping.weight(one.instance()))
                .toArray();
        RegistrationApi protocol =
                instances.iterator().next().instance().reported().api();
        return new ServiceWeights(
                WeightScaler.factor(weights, RegistryLimits.WEIGHT.maxInt()),
                instances.stream()
                        .map(RegisteredInstance::instance)
                        .anyMatch(one -> InstanceMapping.hasOperatorWeight(one)
                                || one.reported().api() != protocol));
    }

    /** Whether an event can change the factor, and so the integer weights of the service's other instances. */
    public static boolean mayBeRescaledBy(RegistryEvent event) {
        RegisteredInstance old = event.before();
        double before = old == null ? 1 : InstanceMapping.weight(old.instance());
        double after = event.kind() == RegistryEvent.Kind.LEFT
                ? 1
                : InstanceMapping.weight(event.instance().instance());
        return before != after && (affectsFactor(before) || affectsFactor(after));
    }

    private static boolean affectsFactor(double weight) {
        return weight != Math.rint(weight) || weight * WeightScaler.MAX_FACTOR > RegistryLimits.WEIGHT.max();
    }

    /** Whether the integer weight of an instance depends on the other instances. */
    boolean isScaled() {
        return factor != 1;
    }

    int toInteger(double weight) {
        return WeightScaler.toInteger(weight, factor);
    }
}
