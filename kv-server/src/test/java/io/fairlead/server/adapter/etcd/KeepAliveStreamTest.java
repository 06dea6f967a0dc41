package io.fairlead.server.adapter.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.InvalidProtocolBufferException;
import io.fairlead.kv.proto.LeaseKeepAliveRequest;
import io.fairlead.kv.proto.LeaseKeepAliveResponse;
import io.fairlead.kv.proto.ResponseHeader;
import io.fairlead.server.rpc.Responses;
import io.fairlead.server.rpc.RpcError;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class KeepAliveStreamTest {
    private final List<String> sent = new ArrayList<>();
    private final AtomicLong remainingCapacity = new AtomicLong(2);

    @Test
    void too_many_unanswered_renewals_close_only_the_stream_that_sends_them() {
        CompletableFuture<Long> response = new CompletableFuture<>();
        KeepAliveStream overloaded = new KeepAliveStream(
                lease -> response, ResponseHeader::getDefaultInstance, new Client(), remainingCapacity);
        for (int i = 0; i < 5; i++) {
            overloaded.next(keepAliveRequest(1));
        }
        new KeepAliveStream(lease -> response, ResponseHeader::getDefaultInstance, new Client(), remainingCapacity)
                .next(keepAliveRequest(2));

        response.complete(10L);

        assertThat(sent).hasSize(2).endsWith("2 for 10 s");
        assertThat(sent.get(0)).contains("etcd_pending_renewals");
        assertThat(remainingCapacity).hasValue(2);
    }

    @Test
    void renewal_responses_keep_request_order_and_precede_the_end_of_the_stream() {
        List<CompletableFuture<Long>> responses = List.of(new CompletableFuture<>(), new CompletableFuture<>());
        KeepAliveStream stream = new KeepAliveStream(
                lease -> responses.get((int) lease),
                ResponseHeader::getDefaultInstance,
                new Client(),
                remainingCapacity);
        stream.next(keepAliveRequest(0));
        stream.next(keepAliveRequest(1));
        stream.end();

        responses.get(1).complete(20L);
        assertThat(sent).isEmpty();
        responses.get(0).complete(10L);

        assertThat(sent).containsExactly("0 for 10 s", "1 for 20 s", "end");
    }

    /**
     * Simulates a race in which another thread completes the renewal's stage while the stream attaches its callback.
     */
    @Test
    void renewal_response_is_sent_when_its_future_completes_after_the_original_stage() {
        CompletableFuture<Long> copy = new CompletableFuture<>();
        CompletableFuture<Long> stage = new CompletableFuture<>() {
            @Override
            public CompletableFuture<Long> toCompletableFuture() {
                return copy;
            }
        };
        new KeepAliveStream(lease -> stage, ResponseHeader::getDefaultInstance, new Client(), remainingCapacity)
                .next(keepAliveRequest(7));

        stage.complete(10L);
        copy.complete(10L);

        assertThat(sent).containsExactly("7 for 10 s");
    }

    private static LeaseKeepAliveRequest keepAliveRequest(long lease) {
        return LeaseKeepAliveRequest.newBuilder().setID(lease).build();
    }

    private final class Client implements Responses {
        @Override
        public void send(byte[]... parts) {
            try {
                LeaseKeepAliveResponse response = LeaseKeepAliveResponse.parseFrom(parts[0]);
                sent.add(response.getID() + " for " + response.getTTL() + " s");
            } catch (InvalidProtocolBufferException e) {
                throw new AssertionError(e);
            }
        }

        @Override
        public void end() {
            sent.add("end");
        }

        @Override
        public void fail(RpcError error) {
            sent.add(error.message());
        }

        @Override
        public int waitingBytes() {
            return 0;
        }

        @Override
        public void whenDrained(Runnable action) {
            action.run();
        }
    }
}
