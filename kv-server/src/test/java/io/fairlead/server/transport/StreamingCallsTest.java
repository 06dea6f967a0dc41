package io.fairlead.server.transport;

import static io.fairlead.server.transport.FrameClient.MAX_MESSAGE_BYTES;
import static io.fairlead.server.transport.FrameClient.awaitResult;
import static io.fairlead.server.transport.FrameClient.openGrpcRequest;
import static io.fairlead.server.transport.FrameClient.toGrpcFrame;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.fairlead.kv.proto.PutRequest;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.rpc.Code;
import io.fairlead.server.rpc.Requests;
import io.fairlead.server.rpc.Responses;
import io.fairlead.server.rpc.RpcError;
import io.fairlead.server.rpc.Rpcs;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.Http2Settings;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpClientResponse;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests streaming gRPC calls at the frame level: fragmentation, flow control, stalled readers and termination. */
class StreamingCallsTest {
    private final BlockingQueue<ServerCall> calls = new LinkedBlockingQueue<>();
    private volatile boolean hasLeader = true;
    private FrameClient frames;

    /** The server side of one streaming call. */
    private static final class ServerCall implements Requests<PutRequest> {
        private final Caller caller;
        private final Responses responses;
        private final List<PutRequest> requests = Collections.synchronizedList(new ArrayList<>());
        private final AtomicInteger ends = new AtomicInteger();
        private final AtomicInteger closed = new AtomicInteger();

        private ServerCall(Caller caller, Responses responses) {
            this.caller = caller;
            this.responses = responses;
        }

        @Override
        public void next(PutRequest request) {
            requests.add(request);
        }

        @Override
        public void end() {
            ends.incrementAndGet();
        }

        @Override
        public void closed() {
            closed.incrementAndGet();
        }
    }

    /** The client side of one streaming call. */
    private static final class ClientCall {
        private final HttpClientRequest request;
        private final HttpClientResponse response;
        private final Buffer received = Buffer.buffer();
        private volatile int size;
        private volatile boolean ended;

        private ClientCall(HttpClientRequest request, HttpClientResponse response) {
            this.request = request;
            this.response = response;
            response.handler(data -> {
                received.appendBuffer(data);
                size = received.length();
            });
            response.endHandler(end -> ended = true);
            response.exceptionHandler(reset -> {});
        }

        private @Nullable String awaitGrpcStatus() {
            await().until(() -> ended);
            return response.getTrailer("grpc-status");
        }
    }

    @BeforeEach
    void start() throws Exception {
        Rpcs rpcs = new Rpcs();
        rpcs.streaming(
                "test/Chat",
                PutRequest.getDefaultInstance(),
                PutRequest.getDefaultInstance(),
                (Caller caller, Responses responses) -> {
                    ServerCall serverSide = new ServerCall(caller, responses);
                    calls.add(serverSide);
                    return serverSide;
                });
        rpcs.streaming(
                "test/Echo",
                PutRequest.getDefaultInstance(),
                PutRequest.getDefaultInstance(),
                (Caller caller, Responses responses) -> {
                    calls.add(new ServerCall(caller, responses));
                    return request -> responses.send(request.toByteArray());
                });
        rpcs.streaming(
                "test/Refuse",
                PutRequest.getDefaultInstance(),
                PutRequest.getDefaultInstance(),
                (Caller caller, Responses responses) -> {
                    ServerCall serverSide = new ServerCall(caller, responses);
                    calls.add(serverSide);
                    responses.fail(new RpcError(Code.ABORTED, "not you"));
                    return serverSide;
                });
        rpcs.streaming(
                "test/Greet",
                PutRequest.getDefaultInstance(),
                PutRequest.getDefaultInstance(),
                (Caller caller, Responses responses) -> {
                    ServerCall serverSide = new ServerCall(caller, responses);
                    calls.add(serverSide);
                    responses.send(new byte[10]);
                    return serverSide;
                });
        frames = new FrameClient(rpcs, () -> hasLeader);
    }

    @AfterEach
    void stop() throws Exception {
        frames.stop();
    }

    private static ClientCall openCall(HttpClient client, String method, String... header) throws Exception {
        HttpClientRequest request = openGrpcRequest(client, method);
        if (header.length == 2) {
            request.putHeader(header[0], header[1]);
        }
        Future<ClientCall> opened = request.response().map(response -> new ClientCall(request, response));
        awaitResult(request.sendHead());
        return awaitResult(opened);
    }

    private ClientCall openCall() throws Exception {
        return openCall(frames.newHttp2Client(), "Chat");
    }

    private ServerCall awaitServerCall() throws InterruptedException {
        ServerCall serverSide = calls.poll(60, TimeUnit.SECONDS);
        assertThat(serverSide).isNotNull();
        return serverSide;
    }

    private static Buffer grpcFrameOf(byte... message) {
        return Buffer.buffer().appendByte((byte) 0).appendInt(message.length).appendBytes(message);
    }

    private static PutRequest putRequest(int number, int valueBytes) {
        return PutRequest.newBuilder()
                .setLease(number)
                .setValue(ByteString.copyFrom(new byte[valueBytes]))
                .build();
    }

    private static List<Integer> receivedSequenceNumbers(ServerCall serverSide) {
        synchronized (serverSide.requests) {
            return serverSide.requests.stream()
                    .map(request -> (int) request.getLease())
                    .toList();
        }
    }

    @Test
    void response_headers_are_sent_before_the_first_message() throws Exception {
        ClientCall call = openCall(); // Opening the call waits for the response headers.

        assertThat(call.response.getHeader("content-type")).isEqualTo("application/grpc");
        assertThat(awaitServerCall().caller.address()).contains("127.0.0.1");
    }

    @Test
    void messages_are_reassembled_across_arbitrary_frame_boundaries() throws Exception {
        ClientCall call = openCall();
        ServerCall serverSide = awaitServerCall();
        Buffer all = Buffer.buffer();
        for (int i = 0; i < 200; i++) {
            all.appendBuffer(toGrpcFrame(putRequest(i, i)));
        }
        Random random = new Random(7);
        for (int at = 0; at < all.length(); ) {
            int end = Math.min(all.length(), at + 1 + random.nextInt(random.nextBoolean() ? 7 : 3000));
            awaitResult(call.request.write(all.getBuffer(at, end)));
            at = end;
        }

        await().until(() -> serverSide.requests.size() == 200);
        assertThat(receivedSequenceNumbers(serverSide)).isSorted();
        for (int i = 0; i < 200; i++) {
            assertThat(serverSide.requests.get(i)).isEqualTo(putRequest(i, i));
        }
    }

    @Test
    void client_can_send_more_than_the_initial_flow_control_window() throws Exception {
        ClientCall call = openCall();
        ServerCall serverSide = awaitServerCall();
        Buffer message = toGrpcFrame(putRequest(1, 10_000));
        for (int i = 0; i < 1000; i++) {
            awaitResult(call.request.write(message));
        }

        await().until(() -> serverSide.requests.size() == 1000);
    }

    @Test
    void half_closed_stream_still_receives_responses() throws Exception {
        ClientCall call = openCall();
        ServerCall serverSide = awaitServerCall();
        awaitResult(call.request.end());
        await().until(() -> serverSide.ends.get() == 1);
        serverSide.responses.send(new byte[100]);
        await().until(() -> call.size == 105);
        assertThat(serverSide.closed).hasValue(0);

        serverSide.responses.send(new byte[10]);
        serverSide.responses.end();

        assertThat(call.awaitGrpcStatus()).isEqualTo("0");
        assertThat(call.size).isEqualTo(120);
        await().until(() -> serverSide.closed.get() == 1);
    }

    @Test
    void error_follows_earlier_messages_and_later_messages_are_dropped() throws Exception {
        ClientCall call = openCall();
        ServerCall serverSide = awaitServerCall();
        serverSide.responses.send(new byte[10]);
        serverSide.responses.fail(new RpcError(Code.OUT_OF_RANGE, "compacted"));
        serverSide.responses.send(new byte[10]);
        serverSide.responses.end();

        assertThat(call.awaitGrpcStatus()).isEqualTo("11");
        assertThat(call.response.getTrailer("grpc-message")).isEqualTo("compacted");
        assertThat(call.size).isEqualTo(15);
        await().until(() -> serverSide.closed.get() == 1);
        assertThat(serverSide.caller.isCancelled()).isTrue();
    }

    @Test
    void immediately_rejected_call_has_its_status_in_the_headers() throws Exception {
        ClientCall call = openCall(frames.newHttp2Client(), "Refuse");
        ServerCall serverSide = awaitServerCall();

        assertThat(call.response.getHeader("grpc-status")).isEqualTo("10");
        assertThat(call.response.getHeader("grpc-message")).isEqualTo("not you");
        await().until(() -> serverSide.closed.get() == 1);
    }

    @Test
    void call_is_closed_once_on_cancellation_or_disconnect() throws Exception {
        HttpClient client = frames.newHttp2Client();
        ClientCall cancelled = openCall(client, "Chat");
        ServerCall first = awaitServerCall();
        openCall(client, "Chat");
        ServerCall second = awaitServerCall();

        awaitResult(cancelled.request.reset(8));
        await().until(() -> first.closed.get() == 1);
        assertThat(second.closed).hasValue(0);
        first.responses.send(new byte[10]);
        first.responses.end();
        awaitResult(client.close());

        await().until(() -> second.closed.get() == 1);
        second.responses.end();
        openCall();
        awaitServerCall();
        assertThat(first.closed).hasValue(1);
        assertThat(second.closed).hasValue(1);
    }

    @Test
    void malformed_message_fails_the_call() throws Exception {
        for (Buffer malformed : List.of(
                Buffer.buffer().appendByte((byte) 0).appendInt(MAX_MESSAGE_BYTES + 1),
                Buffer.buffer().appendByte((byte) 1).appendInt(0),
                grpcFrameOf((byte) 0xFF))) {
            ClientCall call = openCall();
            ServerCall serverSide = awaitServerCall();
            awaitResult(call.request.write(
                    toGrpcFrame(putRequest(1, 1)).appendBuffer(malformed).appendBuffer(toGrpcFrame(putRequest(2, 1)))));

            assertThat(call.awaitGrpcStatus()).isIn("8", "13");
            await().until(() -> serverSide.closed.get() == 1);
            assertThat(receivedSequenceNumbers(serverSide)).containsExactly(1);
        }
    }

    @Test
    void messages_arrive_in_order_for_any_flow_control_window() throws Exception {
        Random random = new Random(3);
        for (int window : new int[] {1, 4, 6, 1000, 65535}) {
            ClientCall call = openCall(frames.newHttp2Client(new Http2Settings().setInitialWindowSize(window)), "Chat");
            ServerCall serverSide = awaitServerCall();
            Buffer expected = Buffer.buffer();
            for (int i = 0; i < 50; i++) {
                byte[][] parts = new byte[random.nextInt(4)][];
                Buffer message = Buffer.buffer();
                for (int p = 0; p < parts.length; p++) {
                    parts[p] = new byte[random.nextInt(3) * random.nextInt(window < 10 ? 10 : 20_000)];
                    random.nextBytes(parts[p]);
                    message.appendBytes(parts[p]);
                }
                serverSide.responses.send(parts);
                expected.appendBuffer(grpcFrameOf(message.getBytes()));
            }
            serverSide.responses.end();

            assertThat(call.awaitGrpcStatus()).isEqualTo("0");
            assertThat(call.received).isEqualTo(expected);
        }
    }

    @Test
    void unsent_bytes_of_a_paused_reader_are_counted_exactly() throws Exception {
        ClientCall call = openCall(frames.newHttp2Client(new Http2Settings().setInitialWindowSize(1000)), "Chat");
        ServerCall serverSide = awaitServerCall();
        AtomicInteger drained = new AtomicInteger();
        serverSide.responses.whenDrained(drained::incrementAndGet);
        await().until(() -> drained.get() == 1);

        call.response.pause();
        byte[] shared = new byte[495];
        for (int i = 0; i < 10; i++) {
            serverSide.responses.send(shared, shared);
        }
        serverSide.responses.whenDrained(drained::incrementAndGet);
        await().until(() -> serverSide.responses.waitingBytes() == 10 * 995 - 1000);
        assertThat(drained).hasValue(1);
        call.response.resume();

        await().until(() -> drained.get() == 2);
        assertThat(serverSide.responses.waitingBytes()).isZero();
        await().until(() -> call.size == 9950);
    }

    @Test
    void paused_stream_does_not_block_other_streams_on_its_connection() throws Exception {
        HttpClient client = frames.newHttp2Client(new Http2Settings().setInitialWindowSize(1000));
        ClientCall stopped = openCall(client, "Chat");
        stopped.response.pause();
        ServerCall slow = awaitServerCall();
        ClientCall call = openCall(client, "Chat");
        ServerCall quick = awaitServerCall();
        slow.responses.send(new byte[100_000]);
        for (int i = 0; i < 100; i++) {
            quick.responses.send(new byte[995]);
        }

        await().until(() -> call.size == 100_000);
        assertThat(slow.responses.waitingBytes()).isEqualTo(100_005 - 1000);
    }

    @Test
    @Tag("extended")
    void concurrent_senders_keep_the_message_order_of_each_stream() throws Exception {
        List<HttpClient> clients = List.of(frames.newHttp2Client(), frames.newHttp2Client());
        List<ClientCall> opened = new ArrayList<>();
        List<ServerCall> serverSide = new ArrayList<>();
        for (int i = 0; i < 60; i++) {
            opened.add(openCall(clients.get(i % 2), "Chat"));
            serverSide.add(awaitServerCall());
        }
        Thread[] senders = new Thread[3];
        for (int s = 0; s < senders.length; s++) {
            int sender = s;
            senders[s] = new Thread(() -> {
                for (int message = 0; message < 200; message++) {
                    for (int i = sender; i < serverSide.size(); i += senders.length) {
                        serverSide.get(i).responses.send(new byte[] {(byte) i}, new byte[] {(byte) message});
                    }
                }
            });
            senders[s].start();
        }
        for (Thread sender : senders) {
            sender.join();
        }

        for (int i = 0; i < opened.size(); i++) {
            ClientCall call = opened.get(i);
            await().until(() -> call.size == 200 * 7);
            for (int message = 0; message < 200; message++) {
                byte[] bytes = call.received.getBytes(message * 7, message * 7 + 7);
                assertThat(bytes).isEqualTo(new byte[] {0, 0, 0, 0, 2, (byte) i, (byte) message});
            }
        }
        assertThat(Arrays.stream(senders)).noneMatch(Thread::isAlive);
    }

    @Test
    void leader_loss_ends_only_streams_that_require_a_leader() throws Exception {
        HttpClient client = frames.newHttp2Client();
        ClientCall leaderOptional = openCall(client, "Chat");
        ServerCall other = awaitServerCall();
        ClientCall leaderRequired = openCall(client, "Chat", "hasleader", "true");
        ServerCall serverSide = awaitServerCall();
        hasLeader = false;

        assertThat(leaderRequired.awaitGrpcStatus()).isEqualTo("14");
        assertThat(leaderRequired.response.getTrailer("grpc-message")).isEqualTo("etcdserver: no leader");
        await().until(() -> serverSide.closed.get() == 1);
        other.responses.send(new byte[10]);
        await().until(() -> leaderOptional.size == 15);
        assertThat(openCall(client, "Chat", "hasleader", "true").response.getHeader("grpc-status"))
                .isEqualTo("14");

        hasLeader = true;
        assertThat(openCall(client, "Chat", "hasleader", "true")
                        .response
                        .headers()
                        .contains("grpc-status"))
                .isFalse();
    }

    @Test
    void stream_ends_at_its_deadline() throws Exception {
        ClientCall call = openCall(frames.newHttp2Client(), "Greet", "grpc-timeout", "100m");
        ServerCall serverSide = awaitServerCall();

        assertThat(call.awaitGrpcStatus()).isEqualTo("4");
        assertThat(call.size).isEqualTo(15);
        await().until(() -> serverSide.closed.get() == 1);
    }

    @Test
    @Tag("extended")
    void client_that_sends_without_reading_is_throttled_until_it_reads() throws Exception {
        HttpClient client = frames.newHttp2Client(new Http2Settings().setInitialWindowSize(1000));
        ClientCall paused = openCall(client, "Echo");
        ServerCall serverSide = awaitServerCall();
        paused.response.pause();
        Buffer message = toGrpcFrame(putRequest(1, 10_000));
        for (int i = 0; i < 1000; i++) {
            paused.request.write(message);
        }
        await().until(() -> serverSide.responses.waitingBytes() > 1 << 20);
        ClientCall other = openCall(client, "Echo");
        awaitResult(other.request.write(message));
        await().until(() -> other.size == message.length());

        assertThat(serverSide.responses.waitingBytes()).isLessThan(3 << 20);
        paused.response.resume();
        await().until(() -> paused.size == 1000 * message.length());
    }
}
