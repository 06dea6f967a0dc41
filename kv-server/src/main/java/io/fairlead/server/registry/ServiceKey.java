package io.fairlead.server.registry;

import java.util.Comparator;
import java.util.Locale;

/**
 * Which service is meant, see {@link InstanceKey}.
 *
 * @param namespace tells fleets apart that share a cluster
 * @param group tells services of one name apart
 * @param service the name, in small letters
 */
public record ServiceKey(String namespace, String group, String service) implements Comparable<ServiceKey> {
    private static final Comparator<ServiceKey> ORDER = Comparator.comparing(ServiceKey::namespace)
            .thenComparing(ServiceKey::service)
            .thenComparing(ServiceKey::group);

    /** In small letters. */
    public ServiceKey {
        service = service.toLowerCase(Locale.ROOT);
    }

    /** A service in the usual namespace and group. */
    public static ServiceKey of(String service) {
        return new ServiceKey(InstanceKey.NAMESPACE, InstanceKey.GROUP, service);
    }

    /** That of an instance. */
    public static ServiceKey of(InstanceKey key) {
        return new ServiceKey(key.namespace(), key.group(), key.service());
    }

    @Override
    public int compareTo(ServiceKey other) {
        return ORDER.compare(this, other);
    }
}
