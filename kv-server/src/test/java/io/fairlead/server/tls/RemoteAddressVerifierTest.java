package io.fairlead.server.tls;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RemoteAddressVerifierTest {
    @ParameterizedTest
    @CsvSource({"*.peers.example,true", "*.clients.example,true", "*.other.example,false"})
    void wildcard_is_checked_against_every_reverse_name(String name, boolean matches) throws Exception {
        try (DatagramSocket dns = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
            dns.setSoTimeout(60_000);
            CompletableFuture<Boolean> result =
                    CompletableFuture.supplyAsync(() -> RemoteAddressVerifier.matchesWildcard(
                            List.of(name), "127.0.0.1", "dns://127.0.0.1:" + dns.getLocalPort()));
            DatagramPacket packet = new DatagramPacket(new byte[512], 512);
            dns.receive(packet);
            assertThat(packet.getData()).containsSequence(encode("1.0.0.127.in-addr.arpa"));

            ByteBuffer response = ByteBuffer.wrap(packet.getData()).position(packet.getLength());
            response.putShort(2, (short) 0x8180).putShort(6, (short) 2); // A response with two records.
            for (byte[] host : List.of(encode("a.clients.example"), encode("a.Peers.example"))) {
                // The name of the question, PTR, IN and the TTL.
                response.putShort((short) 0xC00C)
                        .putShort((short) 12)
                        .putShort((short) 1)
                        .putInt(0);
                response.putShort((short) host.length).put(host);
            }
            packet.setLength(response.position());
            dns.send(packet);

            assertThat(result.get()).isEqualTo(matches);
        }
    }

    private static byte[] encode(String name) {
        return Stream.of((name + ".").split("\\.", -1))
                .map(label -> (char) label.length() + label)
                .collect(Collectors.joining())
                .getBytes(StandardCharsets.US_ASCII);
    }
}
