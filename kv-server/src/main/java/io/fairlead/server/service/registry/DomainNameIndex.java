package io.fairlead.server.service.registry;

import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An index of services by domain name: {@code SERVICE.NAMESPACE.fairlead}, or {@code SERVICE.GROUP.NAMESPACE.fairlead}
 * outside the default group. Names are case-insensitive. Immutable.
 *
 * <p>Dots and upper case can give several services the same name. It then belongs to the one whose namespace and group
 * it states most literally, or to none if there is a tie. That does not depend on who asks or who registered first.
 */
public final class DomainNameIndex {
    /** The suffix of all names. */
    public static final String ZONE = "fairlead";

    private static final Comparator<ServiceKey> MOST_LITERAL_FIRST = Comparator.comparingLong(
                    (ServiceKey key) -> dots(key.namespace()))
            .thenComparing(key -> hasUpperCase(key.namespace()))
            .thenComparingLong(key -> dots(key.group()))
            .thenComparingLong(key -> dots(key.service()))
            .thenComparing(key -> hasUpperCase(key.group()));

    private final RegistrySnapshot snapshot;
    private final Map<String, ServiceKey> owners = new HashMap<>();

    /** A set of all parent domains would grow with the square of the number of dots in a name. */
    private final NavigableSet<String> reversedNames = new TreeSet<>();

    /** Indexes the services of a snapshot. The name of one that a filter hides does not pass to another. */
    public DomainNameIndex(RegistrySnapshot snapshot) {
        this.snapshot = snapshot;
        Set<String> tied = new HashSet<>();
        for (Service service : snapshot.unfiltered().services()) {
            String spelled = spelledNameOf(service.key());
            String name = spelled.toLowerCase(Locale.ROOT);
            claim(name, service.key(), tied);
            if (!spelled.equals(name)) {
                claim(spelled, service.key(), tied);
            }
        }
        tied.forEach(owners::remove);
        owners.values().removeIf(key -> snapshot.find(key) == null);
        owners.keySet().forEach(name -> reversedNames.add(reversed(name)));
    }

    private void claim(String name, ServiceKey key, Set<String> tied) {
        ServiceKey rival = owners.get(name);
        int order = rival == null ? -1 : MOST_LITERAL_FIRST.compare(key, rival);
        if (order < 0) {
            owners.put(name, key);
            tied.remove(name);
        } else if (order == 0) {
            tied.add(name);
        }
    }

    /** The services that would lose their name if a service were added; none if it exists already. */
    static Stream<ServiceKey> displacedBy(ServiceKey added, RegistrySnapshot snapshot) {
        return snapshot.find(added) != null
                ? Stream.empty()
                : snapshot.named(nameOf(added)).filter(rival -> MOST_LITERAL_FIRST.compare(added, rival) <= 0);
    }

    private static long dots(String name) {
        return name.chars().filter(character -> character == '.').count();
    }

    private static boolean hasUpperCase(String name) {
        return !name.equals(name.toLowerCase(Locale.ROOT));
    }

    /** The name of a service. It may belong to another one; see {@link #owner}. */
    public static String nameOf(ServiceKey key) {
        return spelledNameOf(key).toLowerCase(Locale.ROOT);
    }

    /** The name of a service, with its namespace and group in their own case. */
    public static String spelledNameOf(ServiceKey key) {
        String group = key.group().equals(InstanceKey.DEFAULT_GROUP) ? "" : key.group() + ".";
        return key.service() + "." + group + key.namespace() + "." + ZONE;
    }

    /** The snapshot that this index was built from. */
    public RegistrySnapshot snapshot() {
        return snapshot;
    }

    /** The key of the service that a name belongs to; null if there is none. The exact spelling comes first. */
    public @Nullable ServiceKey owner(String name) {
        ServiceKey exact = owners.get(name);
        return exact == null ? owners.get(name.toLowerCase(Locale.ROOT)) : exact;
    }

    /** The service of a name; null if there is none. */
    public @Nullable Service find(String name) {
        ServiceKey key = owner(name);
        return key == null ? null : snapshot.find(key);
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
