package io.fairlead.kv.lease;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.kv.BufferLayout;
import io.fairlead.kv.VirtualTime;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The transport may deliver lease requests and responses as slices of larger buffers. */
class LeaseBufferOffsetTest {
    @ParameterizedTest
    @EnumSource
    void batched_lease_calls_get_their_own_responses_from_any_buffer(BufferLayout layout) {
        LeaseCallBatcher.LeaderChannel echoingLeader = new LeaseCallBatcher.LeaderChannel() {
            @Override
            public CompletionStage<ByteBuffer> send(ByteBuffer bytes) {
                LeaseBatchRequest request = LeaseBatchRequest.decode(layout.copyOf(bytes));
                assertThat(request.size()).isEqualTo(2);
                ByteBuffer response = request.allocateResponse();
                for (int i = 0; i < request.size(); i++) {
                    LeaseBatchRequest.writeTimeToLive(
                            response, new TimeToLive(request.isRenewal(i) ? 1 : 0, request.leaseIdAt(i)));
                }
                return CompletableFuture.completedFuture(layout.copyOf(response.flip()));
            }

            @Override
            public boolean canServeLocally() {
                return false;
            }
        };
        VirtualTime time = new VirtualTime();
        LeaseCallBatcher calls = new LeaseCallBatcher(
                echoingLeader,
                time.new Machine().start("lease"),
                time,
                Duration.ofSeconds(5).toNanos());

        CompletionStage<TimeToLive> renewal = calls.enqueueCall(11, true);
        CompletionStage<TimeToLive> query = calls.enqueueCall(22, false);
        time.advance(Duration.ofMillis(10));

        assertThat(renewal).isCompletedWithValue(new TimeToLive(1, 11));
        assertThat(query).isCompletedWithValue(new TimeToLive(0, 22));
    }
}
