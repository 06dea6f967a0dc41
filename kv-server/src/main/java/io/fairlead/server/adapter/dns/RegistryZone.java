package io.fairlead.server.adapter.dns;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fairlead.server.adapter.dns.InstanceSelector.Endpoint;
import io.fairlead.server.service.catalog.Catalog;
import io.fairlead.server.service.registry.DomainNameIndex;
import io.fairlead.server.service.registry.Instance;
import io.fairlead.server.service.registry.Service;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Name;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.TXTRecord;
import org.xbill.DNS.Type;

/** The zone {@code fairlead} for one registry snapshot. */
final class RegistryZone {
    static final Name ORIGIN = Name.fromConstantString(DomainNameIndex.ZONE + ".");

    private static final long TTL_SECONDS = 2;
    private static final int MAX_TEXT_BYTES = 255;
    private static final String ADDRESSES = "addr." + DomainNameIndex.ZONE;
    private static final RecordFactory RECORDS = new RecordFactory(ORIGIN, TTL_SECONDS, ADDRESSES);

    /** RFC 2782: {@code _orders._tcp.public.fairlead}, and {@code _http._tcp.orders.public.fairlead}. */
    private static final Pattern WITH_PROTOCOL = Pattern.compile("_([^.]+)\\._(?:tcp|udp)\\.(.+)");

    /** If a group and a service have the same name, these labels are taken as a protocol, and others as a service. */
    private static final Set<String> PROTOCOLS = Set.of("http", "https", "grpc", "grpcs");

    private final Catalog catalog;
    private final DomainNameIndex names;
    private final InstanceSelector selector;

    RegistryZone(Catalog visible) {
        this.catalog = visible;
        this.names = new DomainNameIndex(visible.snapshot());
        this.selector = new InstanceSelector(visible);
    }

    Record soa() {
        return RECORDS.soa(names.snapshot().revision());
    }

    DnsAnswer resolve(Name queryName, int type) {
        String name = queryName.toString(true).toLowerCase(Locale.ROOT);
        if (name.indexOf('\\') >= 0) {
            // The library has escaped a character such as @, or one that is not ASCII.
            name = String.join(".", ConsulZone.labelsBelowOrigin(queryName)) + "." + DomainNameIndex.ZONE;
        }
        String label = queryName.getLabelString(0);
        if (name.equalsIgnoreCase(label + "." + ADDRESSES) && RecordFactory.isAddressLabel(label)) {
            return DnsAnswer.of(Stream.of(RECORDS.addressOfLabel(queryName, label)));
        }
        Service service = find(name);
        if (service != null) {
            return records(queryName, type, selector.select(service.key(), "", service.instances()::stream));
        }
        if (queryName.equals(ORIGIN)) {
            return RECORDS.apex(
                    soa(),
                    catalog.members().stream()
                            .flatMap(member -> RECORDS.target(member.address()))
                            .toList());
        }
        boolean isParent = name.equals(ADDRESSES) || names.isParentDomain(name) || name.matches("_(tcp|udp)\\..*");
        return DnsAnswer.empty(isParent ? Rcode.NOERROR : Rcode.NXDOMAIN);
    }

    private @Nullable Service find(String name) {
        Matcher parts = WITH_PROTOCOL.matcher(name);
        if (!parts.matches()) {
            return names.find(name);
        }
        String label = parts.group(1);
        Service named = names.find(label + "." + parts.group(2));
        if (named != null && !named.key().service().equals(label)) {
            named = null; // The service "http.orders" must not answer for _http._tcp.orders.
        }
        // gRPC looks up load balancers under this name, and would mistake the instances for them.
        if (label.equals("grpclb")) {
            return names.find(parts.group(2)) == null ? named : null;
        }
        Service host = names.find(parts.group(2));
        return named == null || (host != null && PROTOCOLS.contains(label)) ? host : named;
    }

    private static DnsAnswer records(Name name, int type, List<Endpoint> endpoints) {
        return switch (type) {
            case Type.TXT -> DnsAnswer.of(endpoints.stream().map(one -> txtRecord(name, one.instance())));
            case Type.SRV ->
                RECORDS.services(
                        name, endpoints, one -> RECORDS.target(one.instance().host()));
            default ->
                DnsAnswer.of(RECORDS.addresses(
                        name,
                        endpoints.stream().map(one -> one.instance().host()).toList()));
        };
    }

    private static Record txtRecord(Name queryName, Instance instance) {
        Stream<String> own =
                Stream.of("id=" + instance.id(), "host=" + instance.host(), "port=" + instance.primaryPort());
        List<String> texts = Stream.concat(
                        own,
                        new TreeMap<>(instance.metadata())
                                .entrySet().stream().map(one -> one.getKey() + "=" + one.getValue()))
                .filter(text -> text.getBytes(UTF_8).length <= MAX_TEXT_BYTES)
                .limit(100)
                .map(text -> text.replace("\\", "\\\\"))
                .toList();
        return new TXTRecord(queryName, DClass.IN, TTL_SECONDS, texts);
    }
}
