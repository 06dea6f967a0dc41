package io.fairlead.server.adapter.dns;

import static io.fairlead.server.AdapterSupport.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.server.AdapterSupport;
import io.fairlead.server.embedded.EmbeddedKv;
import io.fairlead.server.embedded.EmbeddedMember;
import io.fairlead.server.embedded.KvCluster;
import io.fairlead.server.limits.MemoryBudget.Use;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

@KvCluster
@Tag("extended")
class DnsLimitsTest {
    private static Socket connect(EmbeddedMember member) throws IOException {
        Socket socket = new Socket();
        socket.setReceiveBufferSize(16 << 10);
        socket.setSoTimeout(60_000);
        socket.connect(member.dns());
        return socket;
    }

    private static void sendTcpQuery(Socket socket, byte[] query) throws IOException {
        socket.getOutputStream()
                .write(ByteBuffer.allocate(2 + query.length)
                        .putShort((short) query.length)
                        .put(query)
                        .array());
    }

    private static Message receiveTcpResponse(Socket socket) throws IOException {
        DataInputStream in = new DataInputStream(socket.getInputStream());
        return new Message(in.readNBytes(in.readUnsignedShort()));
    }

    /**
     * The queries contain a name pointer to itself, a pointer loop through a label, and record counts without records.
     */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "000100000001000000000000c00c00010001",
                "0001000000010000000000000161c00c00010001",
                "00010000ffffffffffffffff"
            })
    void malformed_query_gets_a_format_error(String hex, EmbeddedKv kv) throws Exception {
        try (Socket socket = connect(kv.members().get(0))) {
            sendTcpQuery(socket, HexFormat.of().parseHex(hex));
            assertThat(receiveTcpResponse(socket).getRcode()).isEqualTo(Rcode.FORMERR);
        }
    }

    @Test
    void server_buffers_one_response_for_a_stalled_client_and_delivers_the_rest_later(EmbeddedKv kv) throws Exception {
        EmbeddedMember member = kv.members().get(0);
        String metadata = IntStream.range(0, 40)
                .mapToObj(i -> "'k" + i + "':'" + "v".repeat(200) + "'")
                .collect(Collectors.joining(","));
        for (int i = 0; i < 10; i++) {
            AdapterSupport.registerInstance(
                    AdapterSupport.httpClientFor(member),
                    "wordy",
                    "i" + i,
                    "'host':'192.0.2.1','metadata':{" + metadata + "}");
        }
        byte[] query = Message.newQuery(
                        Record.newRecord(Name.fromString("wordy.public.fairlead."), Type.TXT, DClass.IN))
                .toWire();
        try (Socket stalled = connect(member);
                Socket other = connect(member)) {
            for (int i = 0; i < 400; i++) {
                sendTcpQuery(stalled, query);
            }
            eventually(() -> assertThat(member.server().replica().memory().bytes(Use.RESPONSES))
                    .isBetween(1L, 65_535L));
            sendTcpQuery(other, query);
            assertThat(receiveTcpResponse(other).getSection(Section.ANSWER)).hasSize(7);
            for (int i = 0; i < 400; i++) {
                assertThat(receiveTcpResponse(stalled).getSection(Section.ANSWER))
                        .hasSize(7);
            }
        }
    }
}
