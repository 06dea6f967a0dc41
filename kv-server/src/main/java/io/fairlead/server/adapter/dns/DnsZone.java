package io.fairlead.server.adapter.dns;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fairlead.server.service.registry.DomainNameIndex;
import io.fairlead.server.service.registry.Instance;
import io.fairlead.server.service.registry.RegisteredInstance;
import io.fairlead.server.service.registry.RegistrySnapshot;
import io.fairlead.server.service.registry.Service;
import io.fairlead.server.service.registry.ServiceKey;
import io.fairlead.server.service.registry.WeightScaler;
import io.netty.util.NetUtil;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.ToIntFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.xbill.DNS.AAAARecord;
import org.xbill.DNS.ARecord;
import org.xbill.DNS.CNAMERecord;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.SOARecord;
import org.xbill.DNS.SRVRecord;
import org.xbill.DNS.Section;
import org.xbill.DNS.TXTRecord;
import org.xbill.DNS.TextParseException;
import org.xbill.DNS.Type;

/** The DNS records for one registry snapshot. */
final class DnsZone {
    static final Name ORIGIN = Name.fromConstantString(DomainNameIndex.ZONE + ".");
    private static final long TTL_SECONDS = 2;

    /** A query considers at most this many instances, so that its cost does not grow with the service. */
    private static final int MAX_CANDIDATES = 2_000;

    /** A compressed name, the type, the class, the TTL and the length. */
    private static final int RECORD_HEADER_BYTES = 12;

    /** A TCP message less the header, the longest question and the OPT record. */
    private static final int MAX_ANSWER_BYTES = Message.MAXLENGTH - 300;

    private static final int MAX_TEXT_BYTES = 255;

    /** The suffix of synthetic host names, since an SRV target must be a name. The label is the address in hex. */
    private static final String ADDRESSES = "addr." + DomainNameIndex.ZONE;

    private static final Pattern ADDRESS =
            Pattern.compile("(\\p{XDigit}{8}|\\p{XDigit}{32})\\." + Pattern.quote(ADDRESSES));

    /** RFC 2782: {@code _orders._tcp.public.fairlead}, and {@code _http._tcp.orders.public.fairlead}. */
    private static final Pattern WITH_PROTOCOL = Pattern.compile("_([^.]+)\\._(?:tcp|udp)\\.(.+)");

    /** If a group and a service have the same name, these labels are taken as a protocol, and others as a service. */
    private static final Set<String> PROTOCOLS = Set.of("http", "https", "grpc", "grpcs");

    private final DomainNameIndex names;

    /** The available instances of large services: one reference each, for as long as the snapshot is current. */
    private final Map<ServiceKey, List<Instance>> availableInstances = new HashMap<>();

    DnsZone(RegistrySnapshot visible) {
        this.names = new DomainNameIndex(visible);
    }

    RegistrySnapshot snapshot() {
        return names.snapshot();
    }

    /** Adds the records for a question. It stops once they exceed {@code maxBytes}, which truncates the response. */
    void resolve(Record question, Message response, int maxBytes) {
        response.getHeader().setFlag(Flags.AA);
        Name queryName = question.getName();
        String name = queryName.toString(true).toLowerCase(Locale.ROOT);
        Matcher address = ADDRESS.matcher(name);
        Service service = find(name);
        Stream<Record> records = Stream.empty();
        if (address.matches()) {
            records = Stream.of(addressRecord(queryName, HexFormat.of().parseHex(address.group(1))));
        } else if (service != null) {
            records = records(queryName, question.getType(), weightedShuffle(service), response);
        } else if (queryName.equals(ORIGIN)) {
            records = Stream.of(soaRecord());
        } else if (!name.equals(ADDRESSES) && !names.isParentDomain(name) && !name.matches("_(tcp|udp)\\..*")) {
            response.getHeader().setRcode(Rcode.NXDOMAIN);
        }
        Iterator<Record> answers = records.filter(one -> question.getType() == Type.ANY
                        || one.getType() == question.getType()
                        || one.getType() == Type.CNAME)
                .distinct()
                .iterator();
        int bytes = 0;
        while (bytes <= maxBytes && answers.hasNext()) {
            Record answer = answers.next();
            bytes += RECORD_HEADER_BYTES + answer.rdataToWireCanonical().length;
            if (bytes > MAX_ANSWER_BYTES) {
                DnsLimits.INSTANCES.count();
                break;
            }
            response.addRecord(answer, Section.ANSWER);
        }
        if (response.getSection(Section.ANSWER).isEmpty()) {
            response.addRecord(soaRecord(), Section.AUTHORITY);
        }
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

    /** Orders the available instances randomly by weight, because most clients use the first record. */
    private List<Instance> weightedShuffle(Service service) {
        List<Instance> available = service.instances().size() > MAX_CANDIDATES
                ? availableInstances.computeIfAbsent(service.key(), any -> available(service))
                : available(service);
        int size = available.size();
        int first = DnsLimits.INSTANCES.isExceededBy(size)
                ? ThreadLocalRandom.current().nextInt(size)
                : 0;
        int candidates = Math.min(size, MAX_CANDIDATES);
        return IntStream.range(0, candidates)
                .mapToObj(i -> available.get((int) ((first + (long) i * size / candidates) % size)))
                .map(instance -> Map.entry(ThreadLocalRandom.current().nextExponential() / instance.weight(), instance))
                .sorted(Map.Entry.comparingByKey())
                .limit(DnsLimits.INSTANCES.max())
                .map(Map.Entry::getValue)
                .toList();
    }

    private static List<Instance> available(Service service) {
        return service.instances().stream()
                .map(RegisteredInstance::instance)
                .filter(Instance::isAvailable)
                .toList();
    }

    private static Stream<Record> records(Name queryName, int type, List<Instance> instances, Message response) {
        if (type == Type.TXT) {
            return instances.stream().map(instance -> txtRecord(queryName, instance));
        }
        if (type == Type.SRV) {
            instances.stream()
                    .flatMap(instance -> hostName(instance).flatMap(host -> addressRecord(host, instance)))
                    .distinct()
                    .forEach(one -> response.addRecord(one, Section.ADDITIONAL));
            ToIntFunction<Instance> weight = WeightScaler.toIntegers(instances, 65_535);
            return instances.stream()
                    .flatMap(instance -> hostName(instance)
                            .map(host -> new SRVRecord(
                                    queryName,
                                    DClass.IN,
                                    TTL_SECONDS,
                                    1,
                                    weight.applyAsInt(instance),
                                    instance.primaryPort(),
                                    host)));
        }
        List<Record> addresses = instances.stream()
                .flatMap(instance -> addressRecord(queryName, instance))
                .toList();
        return addresses.isEmpty()
                ? instances.stream()
                        .flatMap(DnsZone::hostName)
                        .limit(1)
                        .map(host -> new CNAMERecord(queryName, DClass.IN, TTL_SECONDS, host))
                : addresses.stream();
    }

    private static Stream<Record> addressRecord(Name name, Instance instance) {
        return Stream.ofNullable(NetUtil.createByteArrayFromIpAddressString(instance.host()))
                .map(bytes -> addressRecord(name, bytes));
    }

    private static Record addressRecord(Name name, byte[] bytes) {
        return bytes.length == 4
                ? new ARecord(name, DClass.IN, TTL_SECONDS, bytes)
                : new AAAARecord(name, DClass.IN, TTL_SECONDS, bytes);
    }

    /** Empty if the host is not a valid DNS name. */
    private static Stream<Name> hostName(Instance instance) {
        byte[] bytes = NetUtil.createByteArrayFromIpAddressString(instance.host());
        try {
            return Stream.of(Name.fromString(
                    bytes == null ? instance.host() : HexFormat.of().formatHex(bytes) + "." + ADDRESSES, Name.root));
        } catch (TextParseException e) {
            return Stream.empty();
        }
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

    /** The SOA record, which also sets the TTL for negative caching. */
    private Record soaRecord() {
        return new SOARecord(
                ORIGIN,
                DClass.IN,
                TTL_SECONDS,
                ORIGIN,
                ORIGIN,
                names.snapshot().revision() & 0xFFFF_FFFFL,
                3600,
                600,
                86_400,
                TTL_SECONDS);
    }
}
