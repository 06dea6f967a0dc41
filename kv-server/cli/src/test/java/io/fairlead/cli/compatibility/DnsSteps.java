package io.fairlead.cli.compatibility;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Section;
import org.xbill.DNS.SimpleResolver;
import org.xbill.DNS.Type;

/** Sends the DNS queries of a script, over TCP, which loses no packet on a busy machine. */
record DnsSteps(RecordedMember member) {
    void query(Step step, Result result) throws IOException {
        SimpleResolver resolver =
                new SimpleResolver(new InetSocketAddress(InetAddress.getLoopbackAddress(), member.ports.dns()));
        resolver.setTCP(true);
        resolver.setTimeout(RecordedMember.TIMEOUT);
        var question = org.xbill.DNS.Record.newRecord(
                Name.fromString(step.target() + "."), Type.value(step.body()), DClass.IN);
        Message response = resolver.send(Message.newQuery(question));
        result.isFailure = response.getRcode() != Rcode.NOERROR;
        result.put("status", Rcode.string(response.getRcode()));
        result.put("flags", response.getHeader().printFlags());
        for (int section : List.of(Section.ANSWER, Section.AUTHORITY, Section.ADDITIONAL)) {
            result.put(
                    Section.longString(section),
                    response.getSection(section).stream()
                            .map(Object::toString)
                            .sorted()
                            .toList());
        }
    }
}
