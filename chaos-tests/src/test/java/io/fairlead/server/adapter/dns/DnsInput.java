package io.fairlead.server.adapter.dns;

import io.fairlead.chaos.input.Decoder;
import io.fairlead.server.FuzzedMember;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.List;
import org.xbill.DNS.ClientSubnetOption;
import org.xbill.DNS.CookieOption;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Header;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.OPTRecord;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

/** The fuzz target for DNS queries. */
public final class DnsInput {
    private static final int MAX_ANSWERED_BYTES = 2000;

    private DnsInput() {}

    /** Returns the DNS fuzz target, with a sample query for each supported record type. */
    public static List<Decoder> decoders() {
        return List.of(FuzzedMember.newFuzzTarget(
                "dns: queries",
                List.of(
                        encodeQuery("web.public.fairlead.", Type.A),
                        encodeQuery("web.fairlead.", Type.TXT),
                        encodeQuery("_web._tcp.public.fairlead.", Type.SRV),
                        encodeQuery("7f000001.addr.fairlead.", Type.ANY),
                        encodeQuery("v1.web.service.dc1.consul.", Type.SRV),
                        encodeQuery("_web._tcp.consul.", Type.ANY),
                        encodeQuery("127.0.0.1.node.consul.", Type.TXT),
                        encodeQuery("1.0.0.127.in-addr.arpa.", Type.PTR),
                        encodeQuery("fairlead.", Type.SOA)),
                DnsInput::sendQueryAndParseResponse));
    }

    private static byte[] encodeQuery(String name, int type) {
        Message query = new Message(1);
        query.addRecord(Record.newRecord(Name.fromConstantString(name), type, DClass.IN), Section.QUESTION);
        query.addRecord(
                new OPTRecord(
                        1232,
                        0,
                        0,
                        0,
                        new CookieOption(new byte[8]),
                        new ClientSubnetOption(32, InetAddress.getLoopbackAddress())),
                Section.ADDITIONAL);
        return query.toWire();
    }

    /** Sends an input that has a DNS query header, and checks that the response can be parsed. */
    private static void sendQueryAndParseResponse(FuzzedMember member, byte[] input) throws IOException {
        if (input.length < Header.LENGTH || input.length > MAX_ANSWERED_BYTES || input[2] < 0) {
            return;
        }
        try (Socket socket = member.connectToDns()) {
            socket.getOutputStream()
                    .write(ByteBuffer.allocate(2 + input.length)
                            .putShort((short) input.length)
                            .put(input)
                            .array());
            DataInputStream in = new DataInputStream(socket.getInputStream());
            var unused = new Message(in.readNBytes(in.readUnsignedShort()));
        }
    }
}
