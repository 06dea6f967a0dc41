package io.fairlead.server.service.registry;

import java.util.Comparator;
import java.util.List;
import java.util.Locale;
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

    /** The names of a snapshot. The name of a service that a filter hides does not pass to another. */
    public DomainNameIndex(RegistrySnapshot snapshot) {
        this.snapshot = snapshot;
    }

    /** The visible owner of a name, which is in lower case or spelled as its service's. */
    private @Nullable ServiceKey exactOwner(String name) {
        String lowerCase = name.toLowerCase(Locale.ROOT);
        return mostLiteral(snapshot.names()
                .named(lowerCase)
                .filter(key -> name.equals(lowerCase) || name.equals(spelledNameOf(key))));
    }

    /** The visible service that has a key apart from case; null if there is none, or if several fit equally well. */
    public @Nullable ServiceKey ownerIgnoringCase(ServiceKey wanted) {
        return mostLiteral(snapshot.names()
                .named(nameOf(wanted))
                .filter(key -> key.namespace().equalsIgnoreCase(wanted.namespace())
                        && key.group().equalsIgnoreCase(wanted.group())));
    }

    private @Nullable ServiceKey mostLiteral(Stream<ServiceKey> candidates) {
        List<ServiceKey> rivals = candidates.sorted(MOST_LITERAL_FIRST).toList();
        boolean isTied = rivals.size() > 1 && MOST_LITERAL_FIRST.compare(rivals.get(0), rivals.get(1)) == 0;
        return rivals.isEmpty() || isTied || snapshot.find(rivals.get(0)) == null ? null : rivals.get(0);
    }

    /** The services that would lose their name if a service were added; none if it exists already. */
    static Stream<ServiceKey> displacedBy(ServiceKey added, RegistrySnapshot snapshot) {
        return snapshot.find(added) != null
                ? Stream.empty()
                : snapshot.names().named(nameOf(added)).filter(rival -> MOST_LITERAL_FIRST.compare(added, rival) <= 0);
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

    /** The snapshot whose names these are. */
    public RegistrySnapshot snapshot() {
        return snapshot;
    }

    /** The key of the service that a name belongs to; null if there is none. The exact spelling comes first. */
    public @Nullable ServiceKey owner(String name) {
        ServiceKey exact = exactOwner(name);
        return exact == null && hasUpperCase(name) ? exactOwner(name.toLowerCase(Locale.ROOT)) : exact;
    }

    /** The service of a name; null if there is none. */
    public @Nullable Service find(String name) {
        ServiceKey key = owner(name);
        return key == null ? null : snapshot.find(key);
    }

    /** Whether a lower-case name is the zone or a parent domain of a service. */
    public boolean isParentDomain(String name) {
        return name.equals(ZONE)
                || snapshot.names()
                        .below(name)
                        .filter(key -> snapshot.find(key) != null)
                        .anyMatch(key -> exactOwner(nameOf(key)) != null
                                || (spelledNameOf(key).endsWith("." + name) && exactOwner(spelledNameOf(key)) != null));
    }
}
