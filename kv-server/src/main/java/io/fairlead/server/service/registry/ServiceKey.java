package io.fairlead.server.service.registry;

import io.fairlead.kv.KeyRange;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Identifies a service; see {@link InstanceKey}.
 *
 * @param namespace separates fleets that share a cluster
 * @param group separates services that have the same name
 * @param service the service name, in lower case
 */
public record ServiceKey(String namespace, String group, String service) implements Comparable<ServiceKey> {
    /** Converts the service name to lower case. */
    public ServiceKey {
        service = service.toLowerCase(Locale.ROOT);
    }

    /** The key of a service in the default namespace and group. */
    public static ServiceKey of(String service) {
        return new ServiceKey(InstanceKey.DEFAULT_NAMESPACE, InstanceKey.DEFAULT_GROUP, service);
    }

    /** The key of an instance's service. */
    public static ServiceKey of(InstanceKey key) {
        return new ServiceKey(key.namespace(), key.group(), key.service());
    }

    /** The keys of the service's instances. */
    public KeyRange range() {
        return InstanceKey.ofService(namespace, group, service);
    }

    @Override
    public int compareTo(ServiceKey other) {
        int order = namespace.compareTo(other.namespace);
        order = order == 0 ? service.compareTo(other.service) : order;
        return order == 0 ? group.compareTo(other.group) : order;
    }

    // The generated methods of a record are much slower until they are compiled, and loading the registry uses them.
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof ServiceKey key && compareTo(key) == 0;
    }

    @Override
    public int hashCode() {
        return (namespace.hashCode() * 31 + group.hashCode()) * 31 + service.hashCode();
    }
}
