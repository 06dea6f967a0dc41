package io.fairlead.server.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.server.transport.TrustedProxies.Origin;
import io.netty.channel.Channel;
import io.netty.channel.embedded.EmbeddedChannel;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.List;
import org.junit.jupiter.api.Test;

class TrustedProxiesTest {
    private static Origin originOf(String peer, String... forwardedFor) {
        Channel channel = new EmbeddedChannel() {
            @Override
            public SocketAddress remoteAddress() {
                return new InetSocketAddress(peer, 7);
            }
        };
        new TrustedProxies(List.of("10.9.0.0/16", "2001:db8::/32")).initConnection(channel);
        return TrustedProxies.originOf(channel, peer + ":7", name -> List.of(forwardedFor));
    }

    @Test
    void forwarded_client_address_is_accepted_only_from_a_trusted_proxy() {
        assertThat(originOf("10.8.0.1", "10.1.0.1")).isEqualTo(new Origin("10.8.0.1:7", false));
        assertThat(originOf("10.9.0.1", "10.1.0.2", "10.1.0.1, 2001:db8::1"))
                .isEqualTo(new Origin("10.1.0.1:7", false));
        assertThat(originOf("10.9.0.1")).isEqualTo(new Origin("10.9.0.1:7", true));
    }
}
