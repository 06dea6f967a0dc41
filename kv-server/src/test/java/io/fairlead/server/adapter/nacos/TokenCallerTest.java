package io.fairlead.server.adapter.nacos;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.server.adapter.nacos.proto.Metadata;
import io.fairlead.server.adapter.nacos.proto.Payload;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.FloodGate;
import org.junit.jupiter.api.Test;

/** Tests the {@link Caller} that is created for a Nacos gRPC request with an access token. */
class TokenCallerTest {
    private final FloodGate.Lane lane = new FloodGate.Lane();

    private final Caller stream = new Caller() {
        @Override
        public FloodGate.Lane lane() {
            return lane;
        }

        @Override
        public String address() {
            return "192.0.2.1:4000";
        }

        @Override
        public boolean isCancelled() {
            return false;
        }

        @Override
        public void whenCancelled(Runnable action) {}
    };

    /** The caller must keep its connection's write queue (lane), because writes without one bypass throttling. */
    @Test
    void request_with_a_token_is_throttled_with_its_connection() {
        Payload payload = Payload.newBuilder()
                .setMetadata(Metadata.newBuilder().setType("InstanceRequest").putHeaders("accessToken", "abc.1"))
                .build();

        Caller caller = NacosGrpcRequest.of(stream, payload).caller();

        assertThat(caller.token()).isEqualTo("abc.1");
        assertThat(caller.lane()).isSameAs(lane);
    }
}
