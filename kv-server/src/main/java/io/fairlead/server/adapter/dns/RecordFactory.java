package io.fairlead.server.adapter.dns;

import io.fairlead.server.adapter.dns.InstanceSelector.Endpoint;
import io.fairlead.server.service.registry.WeightScaler;
import io.netty.util.NetUtil;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.function.DoubleToIntFunction;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.xbill.DNS.AAAARecord;
import org.xbill.DNS.ARecord;
import org.xbill.DNS.CNAMERecord;
import org.xbill.DNS.DClass;
import org.xbill.DNS.NSRecord;
import org.xbill.DNS.Name;
import org.xbill.DNS.Record;
import org.xbill.DNS.SOARecord;
import org.xbill.DNS.SRVRecord;
import org.xbill.DNS.TextParseException;
import org.xbill.DNS.Type;

/**
 * Builds the records that all zones have.
 *
 * @param origin the zone's name
 * @param ttlSeconds of all records, and of negative responses
 * @param addressDomain the parent of synthetic host names, whose label is an IP address in hex. The target of an SRV or
 *     NS record must be a name.
 */
record RecordFactory(Name origin, long ttlSeconds, String addressDomain) {
    private static final Pattern ADDRESS_LABEL = Pattern.compile("\\p{XDigit}{8}|\\p{XDigit}{32}");

    /** A host as the target of a record, with the records of that name. */
    record Target(Name name, List<Record> records) {}

    /** Empty if the text is not a valid DNS name. */
    static Stream<Name> parseName(String text) {
        try {
            return Stream.of(Name.fromString(text, Name.root));
        } catch (TextParseException | IllegalArgumentException e) {
            return Stream.empty();
        }
    }

    static boolean isAddressLabel(String label) {
        return ADDRESS_LABEL.matcher(label).matches();
    }

    /** The record of a synthetic host name. */
    Record addressOfLabel(Name name, String label) {
        return address(name, HexFormat.of().parseHex(label));
    }

    /** The A or AAAA record of a host; empty if it is a host name. */
    Stream<Record> address(Name name, String host) {
        return Stream.ofNullable(NetUtil.createByteArrayFromIpAddressString(host))
                .map(bytes -> address(name, bytes));
    }

    private Record address(Name name, byte[] bytes) {
        return bytes.length == 4
                ? new ARecord(name, DClass.IN, ttlSeconds, bytes)
                : new AAAARecord(name, DClass.IN, ttlSeconds, bytes);
    }

    /** The addresses of some hosts. If all have host names, one CNAME record, because it cannot stand with others. */
    Stream<Record> addresses(Name name, List<String> hosts) {
        List<Record> addresses =
                hosts.stream().flatMap(host -> address(name, host)).toList();
        return addresses.isEmpty()
                ? hosts.stream()
                        .flatMap(RecordFactory::parseName)
                        .limit(1)
                        .map(host -> new CNAMERecord(name, DClass.IN, ttlSeconds, host))
                : addresses.stream();
    }

    /** A host under its own or a synthetic name; empty if it is neither an IP address nor a valid DNS name. */
    Stream<Target> target(String host) {
        byte[] bytes = NetUtil.createByteArrayFromIpAddressString(host);
        return bytes == null
                ? parseName(host).map(name -> new Target(name, List.of()))
                : parseName(HexFormat.of().formatHex(bytes) + "." + addressDomain)
                        .map(name -> new Target(name, List.of(address(name, bytes))));
    }

    /** The SRV records of some instances. */
    DnsAnswer services(Name name, List<Endpoint> endpoints, Function<Endpoint, Stream<Target>> targetOf) {
        DoubleToIntFunction weight = WeightScaler.toIntegers(
                endpoints.stream().mapToDouble(Endpoint::weight).toArray(), 65_535);
        Map<Name, List<Record>> targets = new HashMap<>();
        Stream<Record> records = endpoints.stream()
                .flatMap(endpoint -> targetOf.apply(endpoint).map(target -> {
                    targets.put(target.name, target.records);
                    return new SRVRecord(
                            name,
                            DClass.IN,
                            ttlSeconds,
                            1,
                            endpoint.weight() == 0 ? 0 : weight.applyAsInt(endpoint.weight()),
                            endpoint.instance().primaryPort(),
                            target.name);
                }));
        return DnsAnswer.of(
                records,
                sent -> sent.stream()
                        .flatMap(one -> targets.getOrDefault(one.getAdditionalName(), List.of()).stream()));
    }

    /** The records of the zone's own name. */
    DnsAnswer apex(Record soa, List<Target> servers) {
        return DnsAnswer.of(
                Stream.concat(
                        Stream.of(soa),
                        servers.stream().map(server -> new NSRecord(origin, DClass.IN, ttlSeconds, server.name))),
                sent -> servers.stream()
                        .filter(server -> sent.stream().anyMatch(one -> server.name.equals(one.getAdditionalName())))
                        .flatMap(server -> server.records.stream())
                        .filter(one -> one.getType() != Type.TXT));
    }

    /** The SOA record, which also sets the TTL for negative caching. */
    Record soa(long revision) {
        return new SOARecord(
                origin,
                DClass.IN,
                ttlSeconds,
                Name.fromConstantString("ns." + origin),
                Name.fromConstantString("hostmaster." + origin),
                revision & 0xFFFF_FFFFL,
                3600,
                600,
                86_400,
                ttlSeconds);
    }
}
