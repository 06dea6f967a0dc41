package io.fairlead.server.service.registry;

import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * An index of services by domain name: {@code SERVICE.NAMESPACE.fairlead}, or {@code SERVICE.GROUP.NAMESPACE.fairlead}
 * outside the default group. Names are case-insensitive. Immutable.
 */
public final class DomainNameIndex {
    /** The suffix of all names. */
    public static final String ZONE = "fairlead";

    private final RegistrySnapshot snapshot;
    private final Map<String, Service> services = new HashMap<>();

    /** A set of all parent domains would grow with the square of the number of dots in a name. */
    private final NavigableSet<String> reversedNames = new TreeSet<>();

    /** Indexes the services of a snapshot. */
    public DomainNameIndex(RegistrySnapshot snapshot) {
        this.snapshot = snapshot;
        for (Service service : snapshot.services()) {
            String name = nameOf(service.key());
            services.putIfAbsent(name, service);
            reversedNames.add(reversed(name));
        }
    }

    /** The name of a service. */
    public static String nameOf(ServiceKey key) {
        String group = key.group().equals(InstanceKey.DEFAULT_GROUP) ? "" : key.group() + ".";
        return (key.service() + "." + group + key.namespace() + "." + ZONE).toLowerCase(Locale.ROOT);
    }

    /** The snapshot that this index was built from. */
    public RegistrySnapshot snapshot() {
        return snapshot;
    }

    /** The service of a name; null if there is none. */
    public @Nullable Service find(String name) {
        return services.get(name.toLowerCase(Locale.ROOT));
    }

    /** Whether a lower-case name is the zone or a parent domain of a service. */
    public boolean isParentDomain(String name) {
        String suffix = reversed("." + name);
        String first = reversedNames.ceiling(suffix);
        return name.equals(ZONE) || (first != null && first.startsWith(suffix));
    }

    private static String reversed(String name) {
        return new StringBuilder(name).reverse().toString();
    }
}
