package io.fairlead.server.adapter.dns;

import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;

/**
 * What a zone knows about a name.
 *
 * @param rcode the response code
 * @param records the best first; those of other types than the requested one are dropped later
 * @param additional is given the records that fit into the response, and returns those that save the client a query
 */
record DnsAnswer(int rcode, Stream<Record> records, Function<List<Record>, Stream<Record>> additional) {
    static DnsAnswer of(Stream<Record> records) {
        return of(records, any -> Stream.empty());
    }

    static DnsAnswer of(Stream<Record> records, Function<List<Record>, Stream<Record>> additional) {
        return new DnsAnswer(Rcode.NOERROR, records, additional);
    }

    static DnsAnswer empty(int rcode) {
        return new DnsAnswer(rcode, Stream.empty(), any -> Stream.empty());
    }
}
