package io.fairlead.server.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ConnectionLimiterTest {
    private final ConnectionLimiter limiter = new ConnectionLimiter(() -> 40);
    private final List<EmbeddedChannel> channels = new ArrayList<>();

    private void fillWithBusyConnections(int count) {
        for (int i = 0; i < count; i++) {
            ConnectionLimiter.of(connect()).setIdle(false);
        }
    }

    private EmbeddedChannel connect() {
        EmbeddedChannel channel = new EmbeddedChannel();
        assertThat(limiter.admit(channel)).isTrue();
        channels.add(channel);
        channels.forEach(EmbeddedChannel::runPendingTasks);
        return channel;
    }

    @Test
    void connection_limit_evicts_unused_then_idle_but_never_busy_connections() {
        EmbeddedChannel idle = connect();
        ConnectionLimiter.of(idle).setIdle(false);
        ConnectionLimiter.of(idle).setIdle(true);
        EmbeddedChannel unused = connect();
        fillWithBusyConnections(39);
        assertThat(unused.isOpen()).isFalse();
        assertThat(idle.isOpen()).isTrue();

        fillWithBusyConnections(1);
        assertThat(idle.isOpen()).isFalse();
        assertThat(limiter.admit(new EmbeddedChannel())).isFalse();
    }

    @Test
    void connection_limit_reserves_file_descriptors_for_the_log_and_the_store() {
        assertThat(ConnectionLimiter.limitFor(512, 8_000)).isEqualTo(192);
        assertThat(ConnectionLimiter.limitFor(4_096, 8_000)).isEqualTo(2_816);
        assertThat(ConnectionLimiter.limitFor(65_536, 8_000)).isEqualTo(8_000);
    }
}
