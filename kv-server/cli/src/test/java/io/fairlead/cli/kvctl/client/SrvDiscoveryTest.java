package io.fairlead.cli.kvctl.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests DNS SRV discovery against a stub DNS server. */
class SrvDiscoveryTest {
    private static final int HEADER_BYTES = 12;
    private static final short SRV = 33;
    private static final short FOUND = (short) 0x8180;
    private static final short NO_SUCH_NAME = (short) 0x8183;

    /** The stub's SRV records: each name maps to a port on {@code n1.example.org}. */
    private static final Map<String, Integer> RECORDS = Map.of(
            "_etcd-client-ssl._tcp.example.org", 2379,
            "_etcd-client._tcp.example.org", 2380,
            "_etcd-client-shop._tcp.example.org", 2381);

    private DatagramSocket socket;
    private Thread server;

    @BeforeEach
    void start() throws IOException {
        socket = new DatagramSocket(0, InetAddress.getLoopbackAddress());
        server = new Thread(this::serveDnsQueries, "names");
        server.start();
    }

    @AfterEach
    void stop() throws InterruptedException {
        socket.close();
        server.join();
    }

    private void serveDnsQueries() {
        DatagramPacket packet = new DatagramPacket(new byte[512], 512);
        while (!socket.isClosed()) {
            try {
                packet.setLength(512);
                socket.receive(packet);
                ByteBuffer response = buildResponse(ByteBuffer.wrap(packet.getData(), 0, packet.getLength()));
                socket.send(new DatagramPacket(response.array(), response.position(), packet.getSocketAddress()));
            } catch (IOException e) {
                return; // The socket was closed.
            }
        }
    }

    private static ByteBuffer buildResponse(ByteBuffer query) {
        short id = query.getShort();
        query.position(HEADER_BYTES);
        StringBuilder name = new StringBuilder();
        for (int length = query.get(); length > 0; length = query.get()) {
            byte[] label = new byte[length];
            query.get(label);
            name.append(name.length() == 0 ? "" : ".").append(new String(label, StandardCharsets.US_ASCII));
        }
        int end = query.position() + 4; // The query type and class follow the name.
        Integer port = RECORDS.get(name.toString());
        ByteBuffer response = ByteBuffer.allocate(512)
                .putShort(id)
                .putShort(port == null ? NO_SUCH_NAME : FOUND)
                .putShort((short) 1)
                .putShort((short) (port == null ? 0 : 1))
                .putInt(0)
                .put(query.slice(HEADER_BYTES, end - HEADER_BYTES));
        if (port != null) {
            byte[] host = "\2n1\7example\3org\0".getBytes(StandardCharsets.US_ASCII);
            response.putShort((short) (0xC000 | HEADER_BYTES)).putShort(SRV).putShort((short) 1);
            response.putInt(60).putShort((short) (6 + host.length));
            response.putShort((short) 0)
                    .putShort((short) 0)
                    .putShort(port.shortValue())
                    .put(host);
        }
        return response;
    }

    private String resolverUrl() {
        return "dns://127.0.0.1:" + socket.getLocalPort();
    }

    @Test
    void tls_endpoints_come_first_and_plaintext_endpoints_can_be_excluded() {
        assertThat(new SrvDiscovery("example.org", "", true).discoverEndpoints(resolverUrl()))
                .containsExactly("https://n1.example.org:2379", "http://n1.example.org:2380");
        assertThat(new SrvDiscovery("example.org", "", false).discoverEndpoints(resolverUrl()))
                .containsExactly("https://n1.example.org:2379");
    }

    @Test
    void srv_name_selects_a_cluster_and_missing_records_are_an_error() {
        assertThat(new SrvDiscovery("example.org", "shop", true).discoverEndpoints(resolverUrl()))
                .containsExactly("http://n1.example.org:2381");
        assertThatThrownBy(() -> new SrvDiscovery("example.com", "", true).discoverEndpoints(resolverUrl()))
                .hasMessageContaining("DNS SRV discovery found no members in example.com")
                .hasMessageContaining("_etcd-client._tcp.example.com");
    }
}
