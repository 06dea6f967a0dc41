package io.fairlead.server.adapter.dns;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNullElse;

import io.fairlead.server.adapter.dns.InstanceSelector.Endpoint;
import io.fairlead.server.adapter.dns.RecordFactory.Target;
import io.fairlead.server.service.catalog.Catalog;
import io.fairlead.server.service.registry.DomainNameIndex;
import io.fairlead.server.service.registry.InstanceKey;
import io.fairlead.server.service.registry.Node;
import io.fairlead.server.service.registry.NodeLink;
import io.fairlead.server.service.registry.RegistryScope;
import io.fairlead.server.service.registry.ServiceKey;
import io.netty.util.NetUtil;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.xbill.DNS.DClass;
import org.xbill.DNS.DNSOutput;
import org.xbill.DNS.Name;
import org.xbill.DNS.PTRRecord;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.ReverseMap;
import org.xbill.DNS.Type;

/**
 * Consul's DNS names for one registry snapshot, and reverse lookups. The form of a name alone decides which service it
 * refers to, so no service can take another's name with dots or tags.
 */
final class ConsulZone {
    static final Name ORIGIN = Name.fromConstantString("consul.");

    private static final String SERVICE = "service";
    private static final String NODE = "node";
    private static final String ADDRESS = "addr";
    private static final Set<String> KINDS = Set.of(SERVICE, NODE, ADDRESS);
    private static final Pattern HOST_NAME = Pattern.compile("[\\w.-]+");

    /** The service names of Consul Enterprise, in which a group may precede the namespace. */
    private static final Pattern SCOPED = Pattern.compile("(?:(?<subject>.+)\\.service|(?<rfc2782>_[^.]+\\._[^.]+))"
            + "(?:\\.(?<group>.+)\\.group)?(?:\\.(?<namespace>.+)\\.ns)?(?:\\.default\\.ap)?"
            + "(?:\\.(?<datacenter>[^.]+)(?:\\.dc)?)?");

    private static final int MAX_TEXT_BYTES = 255;

    private final Catalog catalog;
    private final String datacenter;
    private final RecordFactory records;
    private final InstanceSelector selector;

    /** Finding a node can visit all of its instances. Only nodes that exist are kept. */
    private final Map<String, Node> nodes = new HashMap<>();

    ConsulZone(Catalog catalog, String datacenter) {
        this.catalog = catalog;
        this.datacenter = datacenter;
        this.records = new RecordFactory(ORIGIN, 0, domain(ADDRESS));
        this.selector = new InstanceSelector(catalog);
    }

    private String domain(String kind) {
        return kind + "." + datacenter + "." + ORIGIN;
    }

    Record soa() {
        return records.soa(catalog.snapshot().revision());
    }

    /** Resolves {@code SUBJECT.KIND[.DATACENTER].consul}, or {@code _SERVICE._TAG[.DATACENTER].consul}. */
    DnsAnswer resolve(Name name, int type) {
        List<String> labels = labelsBelowOrigin(name);
        if (labels.isEmpty()) {
            return records.apex(
                    soa(),
                    catalog.members().stream()
                            .flatMap(member -> target(node(member.name()), member.address()))
                            .toList());
        }
        int last = labels.size() - 1;
        boolean hasDatacenter = last > 0
                && isKind(labels.get(last - 1))
                && (labels.get(last).equals(datacenter) || !isKind(labels.get(last)));
        int end = hasDatacenter ? last - 1 : last;
        String kind = labels.get(end);
        if (!isKind(kind)) {
            return resolveScoped(name, type, String.join(".", labels));
        }
        if (end == 0) {
            return DnsAnswer.empty(Rcode.NXDOMAIN);
        }
        if (hasDatacenter && !labels.get(last).equals(datacenter)) {
            return DnsAnswer.empty(Rcode.SERVFAIL);
        }
        List<String> subject = labels.subList(0, KINDS.contains(kind) ? end : end + 1);
        return switch (kind) {
            case NODE -> resolveNode(name, type, String.join(".", subject));
            case ADDRESS ->
                end == 1 && RecordFactory.isAddressLabel(subject.get(0))
                        ? DnsAnswer.of(Stream.of(records.addressOfLabel(name, subject.get(0))))
                        : DnsAnswer.empty(Rcode.NXDOMAIN);
            default ->
                kind.equals(SERVICE) || isRfc2782(subject)
                        ? resolveService(name, type, subject, RegistryScope.DEFAULT)
                        : DnsAnswer.empty(Rcode.NXDOMAIN);
        };
    }

    private DnsAnswer resolveScoped(Name name, int type, String text) {
        Matcher parts = SCOPED.matcher(text);
        if (!parts.matches()) {
            return DnsAnswer.empty(Rcode.NXDOMAIN);
        }
        if (!requireNonNullElse(parts.group("datacenter"), datacenter).equals(datacenter)) {
            return DnsAnswer.empty(Rcode.SERVFAIL);
        }
        String namespace = requireNonNullElse(parts.group("namespace"), "default");
        String group = requireNonNullElse(parts.group("group"), InstanceKey.DEFAULT_GROUP);
        String subject = requireNonNullElse(parts.group("subject"), parts.group("rfc2782"));
        return resolveService(
                name,
                type,
                List.of(subject.split("\\.", -1)),
                new RegistryScope(
                        namespace.equals("default") ? InstanceKey.DEFAULT_NAMESPACE : namespace,
                        group.equalsIgnoreCase(InstanceKey.DEFAULT_GROUP) ? InstanceKey.DEFAULT_GROUP : group));
    }

    /** The labels of a name below its top-level domain, in lower case and without the escapes of zone files. */
    static List<String> labelsBelowOrigin(Name name) {
        List<String> labels = new ArrayList<>();
        for (int i = 0; i < name.labels() - ORIGIN.labels(); i++) {
            byte[] counted = name.getLabel(i);
            labels.add(new String(counted, 1, counted.length - 1, UTF_8).toLowerCase(Locale.ROOT));
        }
        return labels;
    }

    /** The label {@code service} is optional in the form of RFC 2782. */
    private static boolean isKind(String label) {
        return KINDS.contains(label) || label.startsWith("_");
    }

    private static boolean isRfc2782(List<String> labels) {
        return labels.size() == 2 && labels.stream().allMatch(label -> label.startsWith("_"));
    }

    private DnsAnswer resolveService(Name name, int type, List<String> labels, RegistryScope scope) {
        int last = labels.size() - 1;
        boolean isRfc2782 = isRfc2782(labels);
        String service = isRfc2782 ? labels.get(0).substring(1) : labels.get(last);
        String tag = isRfc2782
                ? labels.get(1).equals("_tcp") ? "" : labels.get(1).substring(1)
                : String.join(".", labels.subList(0, last));
        ServiceKey key = scope.isDefault()
                ? scope.service(service)
                : new DomainNameIndex(catalog.snapshot()).ownerIgnoringCase(scope.service(service));
        List<Endpoint> endpoints = key == null
                ? List.of()
                : selector.select(
                        key, tag, () -> catalog.in(RegistryScope.of(key)).instances(service));
        if (endpoints.isEmpty()) {
            return DnsAnswer.empty(Rcode.NXDOMAIN);
        }
        return switch (type) {
            case Type.SRV -> records.services(name, endpoints, this::target);
            case Type.TXT ->
                DnsAnswer.of(endpoints.stream().flatMap(one -> metadata(name, catalog.nodeOf(one.registered()))));
            default ->
                DnsAnswer.of(records.addresses(
                        name,
                        endpoints.stream().map(one -> one.instance().host()).toList()));
        };
    }

    private Stream<Target> target(Endpoint endpoint) {
        NodeLink link = endpoint.instance().node();
        return target(
                link != null && link.inheritsAddress() ? node(link.name()) : null,
                endpoint.instance().host());
    }

    /** Uses the node's name only if it leads to this host. Another service may have decided the node's address. */
    private Stream<Target> target(@Nullable Node node, String host) {
        Name name =
                node == null || !node.address().equals(host) || node.isNamed(host) ? null : nameOf(node.name(), NODE);
        List<Record> address =
                name == null ? List.of() : records.address(name, host).toList();
        return node == null || name == null || address.isEmpty()
                ? records.target(host)
                : Stream.of(new Target(
                        name,
                        Stream.concat(address.stream(), metadata(name, node)).toList()));
    }

    private @Nullable Name nameOf(String subject, String kind) {
        return HOST_NAME.matcher(subject).matches()
                ? RecordFactory.parseName(subject + "." + domain(kind))
                        .findFirst()
                        .orElse(null)
                : null;
    }

    private @Nullable Node node(String name) {
        return nodes.computeIfAbsent(Node.folded(name), catalog::node);
    }

    private DnsAnswer resolveNode(Name name, int type, String nameOrId) {
        Node named = node(nameOrId);
        Node identified = named == null ? catalog.nodeWithId(nameOrId) : null;
        Node node = identified == null ? named : node(identified.name());
        if (node == null) {
            return DnsAnswer.empty(Rcode.NXDOMAIN);
        }
        Stream<Record> address = records.addresses(name, List.of(node.address()));
        return switch (type) {
            case Type.TXT -> DnsAnswer.of(metadata(name, node));
            case Type.ANY -> DnsAnswer.of(Stream.concat(address, metadata(name, node)));
            case Type.A, Type.AAAA -> DnsAnswer.of(address, any -> metadata(name, node));
            default -> DnsAnswer.of(address);
        };
    }

    /** One TXT record for each entry, in the form of RFC 1464. A key that starts with {@code rfc1035-} is left out. */
    private Stream<Record> metadata(Name name, Node node) {
        return new TreeMap<>(node.metadata())
                .entrySet().stream()
                        .map(entry -> entry.getKey().toLowerCase(Locale.ROOT).startsWith("rfc1035-")
                                ? entry.getValue()
                                : entry.getKey().replaceAll("[`=]", "`$0") + "="
                                        + entry.getValue().replace("`", "``"))
                        .map(text -> text.getBytes(UTF_8))
                        .filter(text -> text.length < Short.MAX_VALUE)
                        .map(text ->
                                Record.newRecord(name, Type.TXT, DClass.IN, records.ttlSeconds(), inStrings(text)));
    }

    private static byte[] inStrings(byte[] text) {
        DNSOutput strings = new DNSOutput();
        for (int start = 0; start == 0 || start < text.length; start += MAX_TEXT_BYTES) {
            int length = Math.min(MAX_TEXT_BYTES, text.length - start);
            strings.writeU8(length);
            strings.writeByteArray(text, start, length);
        }
        return strings.toByteArray();
    }

    /**
     * Names the node at an address, or else a service. Other addresses are refused, so that the client tries the server
     * that is responsible for them.
     */
    DnsAnswer resolveReverse(Name name) {
        // Both forms have two labels and the root after those of the address.
        if (name.labels() != 4 + 3 && name.labels() != 32 + 3) {
            return DnsAnswer.empty(Rcode.REFUSED);
        }
        String address;
        try {
            address = NetUtil.toAddressString(ReverseMap.fromName(name));
        } catch (UnknownHostException | IllegalArgumentException e) {
            return DnsAnswer.empty(Rcode.REFUSED);
        }
        Stream<Name> services = catalog.instancesAt(address)
                .map(one -> one.instance().service())
                .filter(service -> !service.contains("."))
                .flatMap(service -> Stream.ofNullable(nameOf(service, SERVICE)));
        Stream<Name> hosts = catalog.nodesAt(address).flatMap(node -> Stream.ofNullable(nameOf(node.name(), NODE)));
        return hosts.findFirst()
                .or(services::findFirst)
                .map(target -> DnsAnswer.of(Stream.of(new PTRRecord(name, DClass.IN, records.ttlSeconds(), target))))
                .orElseGet(() -> DnsAnswer.empty(Rcode.REFUSED));
    }
}
