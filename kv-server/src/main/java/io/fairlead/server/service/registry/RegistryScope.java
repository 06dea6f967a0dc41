package io.fairlead.server.service.registry;

import io.fairlead.kv.KeyRange;

/**
 * One group of one namespace: the part of the registry that a client sees if its protocol names only services.
 *
 * @param namespace separates fleets that share a cluster
 * @param group separates services that have the same name
 */
public record RegistryScope(String namespace, String group) {
    /** The scope of clients that select none. */
    public static final RegistryScope DEFAULT =
            new RegistryScope(InstanceKey.DEFAULT_NAMESPACE, InstanceKey.DEFAULT_GROUP);

    private static final KeyRange DEFAULT_RANGE = InstanceKey.ofGroup(DEFAULT.namespace, DEFAULT.group);

    /**
     * Returns the scope that a client has named. It need not have any instances.
     *
     * @throws IllegalArgumentException if no instance can have these names
     */
    public static RegistryScope parse(String namespace, String group) {
        return of(new InstanceKey(namespace, group, "any", "any"));
    }

    /** The scope of a service. */
    public static RegistryScope of(ServiceKey key) {
        return new RegistryScope(key.namespace(), key.group());
    }

    /** The scope of an instance. */
    public static RegistryScope of(InstanceKey key) {
        return new RegistryScope(key.namespace(), key.group());
    }

    /** The scope of an instance. */
    public static RegistryScope of(Instance instance) {
        return new RegistryScope(instance.namespace(), instance.group());
    }

    /** Whether this is {@link #DEFAULT}. */
    public boolean isDefault() {
        return DEFAULT.is(namespace, group);
    }

    /** The keys of all instances in this scope. */
    public KeyRange range() {
        return isDefault() ? DEFAULT_RANGE : InstanceKey.ofGroup(namespace, group);
    }

    /** The key of a service in this scope. */
    public ServiceKey service(String name) {
        return new ServiceKey(namespace, group, name);
    }

    /** The key of an instance in this scope. */
    public InstanceKey instance(String service, String id) {
        return new InstanceKey(namespace, group, service, id);
    }

    /** Whether a service is in this scope. */
    public boolean contains(ServiceKey key) {
        return is(key.namespace(), key.group());
    }

    /** Whether an instance is in this scope. */
    public boolean contains(Instance instance) {
        return is(instance.namespace(), instance.group());
    }

    /** Returns an instance with this namespace and group, and otherwise unchanged. */
    public Instance place(Instance instance) {
        return contains(instance)
                ? instance
                : instance.toBuilder().namespace(namespace).group(group).build();
    }

    private boolean is(String otherNamespace, String otherGroup) {
        return namespace.equals(otherNamespace) && group.equals(otherGroup);
    }
}
