package io.fairlead.server.service.registry;

import io.fairlead.kv.KeyRange;
import java.util.Comparator;
import java.util.Locale;

/**
 * Identifies a service; see {@link InstanceKey}.
 *
 * @param namespace separates fleets that share a cluster
 * @param group separates services that have the same name
 * @param service the service name, in lower case
 */
public record ServiceKey(String namespace, String group, String service) implements Comparable<ServiceKey> {
    private static final Comparator<ServiceKey> ORDER = Comparator.comparing(ServiceKey::namespace)
            .thenComparing(ServiceKey::service)
            .thenComparing(ServiceKey::group);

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
        return ORDER.compare(this, other);
    }
}
