package io.fairlead.server.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.fairlead.kv.proto.PutRequest;
import io.fairlead.server.rpc.Requests;
import io.fairlead.server.rpc.Responses;
import io.fairlead.server.rpc.Rpcs;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.Status;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests streaming calls with the grpc-java client. */
class GrpcJavaTest {
    private static final int COUNT = 2000;

    private final AtomicInteger opened = new AtomicInteger();
    private final AtomicInteger closed = new AtomicInteger();
    private FrameClient frames;
    private ManagedChannel channel;

    /** Echoes every request, and ends the stream when the client half-closes it. */
    private final class EchoHandler implements Requests<PutRequest> {
        private final Responses responses;

        private EchoHandler(Responses responses) {
            this.responses = responses;
            opened.incrementAndGet();
        }

        @Override
        public void next(PutRequest request) {
            responses.send(request.toByteArray());
        }

        @Override
        public void end() {
            responses.end();
        }

        @Override
        public void closed() {
            closed.incrementAndGet();
        }
    }

    /** Records the responses and the final status of a call. */
    private static final class RecordingObserver implements StreamObserver<PutRequest> {
        private final List<PutRequest> messages = Collections.synchronizedList(new ArrayList<>());
        private final CompletableFuture<Status> status = new CompletableFuture<>();

        @Override
        public void onNext(PutRequest message) {
            messages.add(message);
        }

        @Override
        public void onError(Throwable failure) {
            status.complete(Status.fromThrowable(failure));
        }

        @Override
        public void onCompleted() {
            status.complete(Status.OK);
        }
    }

    @BeforeEach
    void start() throws Exception {
        Rpcs rpcs = new Rpcs();
        PutRequest empty = PutRequest.getDefaultInstance();
        rpcs.<PutRequest>streaming("test/Echo", empty, empty, (caller, responses) -> new EchoHandler(responses));
        rpcs.<PutRequest>streaming("test/Count", empty, empty, (caller, responses) -> request -> {
            for (int i = 0; i < COUNT; i++) {
                responses.send(putRequest(i).toByteArray());
            }
            responses.end();
        });
        frames = new FrameClient(rpcs, () -> true);
        channel = Grpc.newChannelBuilderForAddress("127.0.0.1", frames.port(), InsecureChannelCredentials.create())
                .build();
    }

    @AfterEach
    void stop() throws Exception {
        channel.shutdownNow();
        frames.stop();
    }

    private static PutRequest putRequest(int number) {
        return PutRequest.newBuilder()
                .setLease(number)
                .setValue(ByteString.copyFrom(new byte[number]))
                .build();
    }

    private static ClientCall<PutRequest, PutRequest> newClientCall(
            Channel channel, String method, MethodType type, CallOptions options) {
        return channel.newCall(
                MethodDescriptor.<PutRequest, PutRequest>newBuilder()
                        .setFullMethodName("test/" + method)
                        .setType(type)
                        .setRequestMarshaller(ProtoUtils.marshaller(PutRequest.getDefaultInstance()))
                        .setResponseMarshaller(ProtoUtils.marshaller(PutRequest.getDefaultInstance()))
                        .build(),
                options);
    }

    private StreamObserver<PutRequest> startEchoCall(CallOptions options, RecordingObserver received) {
        return ClientCalls.asyncBidiStreamingCall(
                newClientCall(channel, "Echo", MethodType.BIDI_STREAMING, options), received);
    }

    @Test
    void bidirectional_stream_echoes_all_messages_and_ends_with_status_ok() throws Exception {
        RecordingObserver received = new RecordingObserver();
        StreamObserver<PutRequest> requests = startEchoCall(CallOptions.DEFAULT, received);
        for (int i = 0; i < COUNT; i++) {
            requests.onNext(putRequest(i));
        }
        requests.onCompleted();

        assertThat(received.status.get(60, TimeUnit.SECONDS)).isEqualTo(Status.OK);
        assertThat(received.messages).hasSize(COUNT);
        for (int i = 0; i < COUNT; i++) {
            assertThat(received.messages.get(i)).isEqualTo(putRequest(i));
        }
        await().until(() -> closed.get() == 1);
    }

    @Test
    void server_stream_delivers_all_messages_to_a_slow_reader() {
        Iterator<PutRequest> responses = ClientCalls.blockingServerStreamingCall(
                newClientCall(channel, "Count", MethodType.SERVER_STREAMING, CallOptions.DEFAULT), putRequest(1));

        for (int i = 0; i < COUNT; i++) {
            assertThat(responses.next()).isEqualTo(putRequest(i));
        }
        assertThat(responses.hasNext()).isFalse();
    }

    @Test
    void cancellation_and_deadline_close_the_server_side_of_a_stream() throws Exception {
        RecordingObserver cancelled = new RecordingObserver();
        StreamObserver<PutRequest> requests = startEchoCall(CallOptions.DEFAULT, cancelled);
        requests.onNext(putRequest(1));
        await().until(() -> cancelled.messages.size() == 1);
        requests.onError(new IllegalStateException("enough"));
        assertThat(cancelled.status.get(60, TimeUnit.SECONDS).getCode()).isEqualTo(Status.Code.CANCELLED);
        await().until(() -> closed.get() == 1);

        // Double the deadline until a call reaches the server before it expires.
        for (long millis = 200; opened.get() == 1; millis *= 2) {
            RecordingObserver late = new RecordingObserver();
            startEchoCall(CallOptions.DEFAULT.withDeadlineAfter(millis, TimeUnit.MILLISECONDS), late)
                    .onNext(putRequest(1));
            assertThat(late.status.get(60, TimeUnit.SECONDS).getCode()).isEqualTo(Status.Code.DEADLINE_EXCEEDED);
        }
        await().until(() -> closed.get() == opened.get());
    }

    @Test
    void response_headers_arrive_before_the_first_request_message() throws Exception {
        ClientCall<PutRequest, PutRequest> call =
                newClientCall(channel, "Echo", MethodType.BIDI_STREAMING, CallOptions.DEFAULT);
        CompletableFuture<Metadata> headers = new CompletableFuture<>();
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onHeaders(Metadata received) {
                        headers.complete(received);
                    }
                },
                new Metadata());

        assertThat(headers.get(60, TimeUnit.SECONDS)).isNotNull();
        call.cancel("done", null);
    }
}
