package io.fairlead.server.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fairlead.server.FreePort;
import io.fairlead.server.settings.GatewayOptions;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import org.junit.jupiter.api.Test;

class TcpGatewayTest {
    private static TcpGateway startGateway(String... arguments) {
        GatewayOptions options = GatewayOptions.parse(List.of(arguments));
        return TcpGateway.open(options.listen(), options.endpoints(), options.retryDelay());
    }

    @Test
    void gateway_skips_an_unreachable_endpoint_and_forwards_in_both_directions() throws IOException {
        int port = FreePort.next();
        try (ServerSocket member = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            member.setSoTimeout(60_000);
            String endpoints = "127.0.0.1:" + FreePort.next() + ",https://127.0.0.1:" + member.getLocalPort();
            TcpGateway gateway =
                    startGateway("--endpoints=" + endpoints, "start", "--listen-addr", "127.0.0.1:" + port);
            try (gateway;
                    Socket client = new Socket(InetAddress.getLoopbackAddress(), port)) {
                client.setSoTimeout(60_000);
                client.getOutputStream().write(1);
                try (Socket accepted = member.accept()) {
                    assertThat(accepted.getInputStream().read()).isEqualTo(1);
                    accepted.getOutputStream().write(2);
                }
                assertThat(client.getInputStream().readAllBytes()).containsExactly(2);
            }
        }
    }

    @Test
    void invalid_gateway_options_are_named_in_the_error() {
        assertThatThrownBy(() -> startGateway("start", "--endpoints=127.0.0.1:23790"))
                .hasMessageContaining("own address");
        assertThatThrownBy(() -> startGateway("start", "--discovery-srv=a")).hasMessageContaining("--discovery-srv");
        assertThatThrownBy(() -> startGateway("stop")).hasMessageContaining("'stop'");
    }
}
