package io.fairlead.server.adapter.dns;

import io.fairlead.server.service.catalog.Catalog;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Stream;
import org.xbill.DNS.CNAMERecord;
import org.xbill.DNS.Compression;
import org.xbill.DNS.DNSOutput;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Header;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

/** Resolves names in the zones of one registry snapshot, and fills a response with as many records as fit. */
final class DnsResolver {
    private static final Name REVERSE_IPV4 = Name.fromConstantString("in-addr.arpa.");
    private static final Name REVERSE_IPV6 = Name.fromConstantString("ip6.arpa.");

    /** The type, the class, the TTL and the length. */
    private static final int RECORD_HEADER_BYTES = 10;

    private static final int NAME_POINTER_BYTES = 2;
    private static final int TYPE_AND_CLASS_BYTES = 4;
    private static final int MAX_ALIASES = 3;

    private final Catalog catalog;
    private final RegistryZone registryZone;
    private final ConsulZone consulZone;

    DnsResolver(Catalog visible, String datacenter) {
        this.catalog = visible;
        this.registryZone = new RegistryZone(visible);
        this.consulZone = new ConsulZone(visible, datacenter);
    }

    Catalog catalog() {
        return catalog;
    }

    /** Whether a name is in one of the zones, or is that of an address. */
    static boolean serves(Name name) {
        return isInZone(name) || name.subdomain(REVERSE_IPV4) || name.subdomain(REVERSE_IPV6);
    }

    private static boolean isInZone(Name name) {
        return name.subdomain(RegistryZone.ORIGIN) || name.subdomain(ConsulZone.ORIGIN);
    }

    private DnsAnswer lookUp(Name name, int type) {
        if (name.subdomain(RegistryZone.ORIGIN)) {
            return registryZone.resolve(name, type);
        }
        return name.subdomain(ConsulZone.ORIGIN) ? consulZone.resolve(name, type) : consulZone.resolveReverse(name);
    }

    /**
     * Adds the records for a question to a response that has only that question.
     *
     * @return whether all answers fit into {@code maxBytes}. Additional records are optional.
     */
    boolean resolve(Record question, Message response, int maxBytes) {
        Name name = question.getName();
        DnsAnswer answer = lookUp(name, question.getType());
        response.getHeader().setRcode(answer.rcode());
        if (answer.rcode() != Rcode.NOERROR && answer.rcode() != Rcode.NXDOMAIN) {
            return true;
        }
        response.getHeader().setFlag(Flags.AA);
        int room = maxBytes - Header.LENGTH - name.length() - TYPE_AND_CLASS_BYTES;
        Iterator<Record> answers =
                matching(answer, question.getType(), MAX_ALIASES).distinct().iterator();
        List<Record> sent = new ArrayList<>();
        boolean isComplete = true;
        // The library's own truncation drops all records of a name if one does not fit.
        while (answers.hasNext() && (isComplete || sent.isEmpty())) {
            Record next = answers.next();
            int bytes = NAME_POINTER_BYTES + bytesAfterName(next);
            if (bytes > room) {
                isComplete = false;
            } else {
                room -= bytes;
                sent.add(next);
                response.addRecord(next, Section.ANSWER);
            }
        }
        if (sent.isEmpty() && isComplete && isInZone(name)) {
            Record soa = name.subdomain(ConsulZone.ORIGIN) ? consulZone.soa() : registryZone.soa();
            response.addRecord(soa, Section.AUTHORITY);
            room -= NAME_POINTER_BYTES + bytesAfterName(soa);
        }
        addAdditional(answer.additional().apply(sent), response, maxBytes - room, maxBytes);
        return isComplete;
    }

    /** Adds addresses before metadata. Their size depends on how their names are compressed at that offset. */
    private static void addAdditional(Stream<Record> records, Message response, int offset, int maxBytes) {
        List<Record> ordered = records.distinct()
                .sorted(Comparator.comparing(one -> one.getType() == Type.TXT))
                .toList();
        if (ordered.isEmpty()) {
            return;
        }
        DNSOutput wire = new DNSOutput();
        wire.writeByteArray(new byte[offset]);
        Compression compression = new Compression();
        for (Record next : ordered) {
            next.getName().toWire(wire, compression);
            wire.writeByteArray(new byte[bytesAfterName(next)]);
            if (wire.current() > maxBytes) {
                return;
            }
            response.addRecord(next, Section.ADDITIONAL);
        }
    }

    private static int bytesAfterName(Record record) {
        return RECORD_HEADER_BYTES + record.rdataToWireCanonical().length;
    }

    /** The records of a type. Stub resolvers do not follow an alias, so one within the zones is followed here. */
    private Stream<Record> matching(DnsAnswer answer, int type, int aliasesLeft) {
        return answer.records().mapMulti((one, out) -> {
            if (one instanceof CNAMERecord || type == Type.ANY || one.getType() == type) {
                out.accept(one);
            }
            if (one instanceof CNAMERecord alias
                    && (type == Type.A || type == Type.AAAA)
                    && aliasesLeft > 0
                    && isInZone(alias.getTarget())) {
                matching(lookUp(alias.getTarget(), type), type, aliasesLeft - 1).forEach(out);
            }
        });
    }
}
