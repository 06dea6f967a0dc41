package io.fairlead.server.service.registry;

import io.fairlead.kv.KeyRange;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;

/** The keys of all services in two orders: that of the store, and that of their domain names. Immutable. */
final class ServiceNames {
    private static final RankedTree<Named> NONE = new RankedTree<>((one, other) ->
            one.name.equals(other.name) ? one.key.compareTo(other.key) : one.name.compareTo(other.name));

    static final ServiceNames EMPTY = new ServiceNames(NONE, NONE);

    private final RankedTree<Named> byStoreKey;

    /** Reversed, so that the names below a domain are adjacent. */
    private final RankedTree<Named> byDomainName;

    private record Named(String name, ServiceKey key) {}

    private ServiceNames(RankedTree<Named> byStoreKey, RankedTree<Named> byDomainName) {
        this.byStoreKey = byStoreKey;
        this.byDomainName = byDomainName;
    }

    /** One character per byte, so that strings compare as keys do. */
    private static String text(byte[] key) {
        return new String(key, StandardCharsets.ISO_8859_1);
    }

    private static String reversed(String name) {
        return new StringBuilder(name).reverse().toString();
    }

    private static Stream<Named> from(RankedTree<Named> tree, String name) {
        return tree.stream(0, one -> one.name.compareTo(name) < 0 ? -1 : 1);
    }

    /** The next version. {@code added} must be new keys. */
    ServiceNames with(List<ServiceKey> added, List<ServiceKey> removed) {
        if (added.isEmpty() && removed.isEmpty()) {
            return this;
        }
        RankedTree<Named>.Editor keys = byStoreKey.edit();
        RankedTree<Named>.Editor names = byDomainName.edit();
        for (ServiceKey key : removed) {
            keys.remove(0, new Named(text(key.range().from()), key));
            names.remove(0, new Named(reversed(DomainNameIndex.nameOf(key)), key));
        }
        for (ServiceKey key : added) {
            keys.add(0, new Named(text(key.range().from()), key));
            names.add(0, new Named(reversed(DomainNameIndex.nameOf(key)), key));
        }
        return new ServiceNames(keys.build(), names.build());
    }

    /** The services that overlap some ranges, which must be disjoint and in order. */
    Stream<ServiceKey> overlapping(List<KeyRange> ranges) {
        return ranges.stream().flatMap(this::overlapping).distinct();
    }

    private Stream<ServiceKey> overlapping(KeyRange range) {
        String start = text(range.from());
        byte[] to = range.to();
        String end = to == null ? null : text(to);
        // A range can begin in the middle of a service.
        return byStoreKey.stream(0, one -> one.name.compareTo(start) < 0 && !start.startsWith(one.name) ? -1 : 1)
                .takeWhile(one -> end == null || one.name.compareTo(end) < 0)
                .map(Named::key);
    }

    /** The services that have a {@linkplain DomainNameIndex#nameOf domain name}. */
    Stream<ServiceKey> named(String name) {
        String wanted = reversed(name);
        return from(byDomainName, wanted)
                .takeWhile(one -> one.name.equals(wanted))
                .map(Named::key);
    }

    /** The services whose domain names are below a lower-case domain. */
    Stream<ServiceKey> below(String domain) {
        String suffix = reversed("." + domain);
        return from(byDomainName, suffix)
                .takeWhile(one -> one.name.startsWith(suffix))
                .map(Named::key);
    }
}
