package io.fairlead.server.adapter.dns;

import io.fairlead.server.embedded.EmbeddedMember;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.util.Arrays;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.OPTRecord;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

/** Sends queries over UDP, and never retries over TCP. */
record DnsTester(EmbeddedMember member) {
    Message query(String name, String type, @Nullable OPTRecord edns) throws IOException {
        Message query =
                Message.newQuery(Record.newRecord(Name.fromString(name, Name.root), Type.value(type), DClass.IN));
        if (edns != null) {
            query.addRecord(edns, Section.ADDITIONAL);
        }
        try (DatagramSocket socket = new DatagramSocket()) {
            socket.setSoTimeout(60_000);
            byte[] wire = query.toWire();
            socket.send(new DatagramPacket(wire, wire.length, member.dns()));
            DatagramPacket response = new DatagramPacket(new byte[Message.MAXLENGTH], Message.MAXLENGTH);
            socket.receive(response);
            return new Message(Arrays.copyOf(response.getData(), response.getLength()));
        }
    }

    /** Sends a query and returns its answer records as sorted text, or the response code if there are none. */
    String resolveAsText(String name, String type) throws IOException {
        Message response = query(name, type, null);
        return response.getSection(Section.ANSWER).isEmpty()
                ? Rcode.string(response.getRcode())
                : formatSection(response, Section.ANSWER);
    }

    static String formatSection(Message response, int section) {
        return response.getSection(section).stream()
                .map(record -> record.rdataToString().replace("\"", ""))
                .sorted()
                .collect(Collectors.joining("; "));
    }
}
