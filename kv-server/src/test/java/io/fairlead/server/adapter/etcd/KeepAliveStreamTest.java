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
    private final AtomicLong freePlaces = new AtomicLong(2);

    @Test
    void too_many_unanswered_renewals_close_only_the_stream_that_sends_them() {
        CompletableFuture<Long> answer = new CompletableFuture<>();
        KeepAliveStream flooded =
                new KeepAliveStream(lease -> answer, ResponseHeader::getDefaultInstance, new Client(), freePlaces);
        for (int i = 0; i < 5; i++) {
            flooded.next(renewal(1));
        }
        new KeepAliveStream(lease -> answer, ResponseHeader::getDefaultInstance, new Client(), freePlaces)
                .next(renewal(2));

        answer.complete(10L);

        assertThat(sent).hasSize(2).endsWith("2 for 10 s");
        assertThat(sent.get(0)).contains("etcd_pending_renewals");
        assertThat(freePlaces).hasValue(2);
    }

    @Test
    void renewals_are_answered_in_their_order_and_the_stream_ends_behind_the_last() {
        List<CompletableFuture<Long>> answers = List.of(new CompletableFuture<>(), new CompletableFuture<>());
        KeepAliveStream stream = new KeepAliveStream(
                lease -> answers.get((int) lease), ResponseHeader::getDefaultInstance, new Client(), freePlaces);
        stream.next(renewal(0));
        stream.next(renewal(1));
        stream.end();

        answers.get(1).complete(20L);
        assertThat(sent).isEmpty();
        answers.get(0).complete(10L);

        assertThat(sent).containsExactly("0 for 10 s", "1 for 20 s", "end");
    }

    /**
     * Simulates a race in which another thread completes the renewal's stage while the stream attaches its callback.
     */
    @Test
    void a_renewal_is_answered_though_the_copy_of_its_stage_is_done_later_than_the_stage() {
        CompletableFuture<Long> copy = new CompletableFuture<>();
        CompletableFuture<Long> stage = new CompletableFuture<>() {
            @Override
            public CompletableFuture<Long> toCompletableFuture() {
                return copy;
            }
        };
        new KeepAliveStream(lease -> stage, ResponseHeader::getDefaultInstance, new Client(), freePlaces)
                .next(renewal(7));

        stage.complete(10L);
        copy.complete(10L);

        assertThat(sent).containsExactly("7 for 10 s");
    }

    private static LeaseKeepAliveRequest renewal(long lease) {
        return LeaseKeepAliveRequest.newBuilder().setID(lease).build();
    }

    private final class Client implements Responses {
        @Override
        public void send(byte[]... parts) {
            try {
                LeaseKeepAliveResponse answer = LeaseKeepAliveResponse.parseFrom(parts[0]);
                sent.add(answer.getID() + " for " + answer.getTTL() + " s");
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
