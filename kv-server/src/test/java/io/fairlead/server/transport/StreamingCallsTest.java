package io.fairlead.server.transport;

import static io.fairlead.server.transport.FrameClient.MAX_MESSAGE_BYTES;
import static io.fairlead.server.transport.FrameClient.framed;
import static io.fairlead.server.transport.FrameClient.get;
import static io.fairlead.server.transport.FrameClient.request;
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
import org.junit.jupiter.api.Test;

/** Tests streaming gRPC calls at the frame level: fragmentation, flow control, stalled readers and termination. */
class StreamingCallsTest {
    private final BlockingQueue<Served> calls = new LinkedBlockingQueue<>();
    private volatile boolean hasLeader = true;
    private FrameClient frames;

    /** The server side of one streaming call. */
    private static final class Served implements Requests<PutRequest> {
        private final Caller caller;
        private final Responses responses;
        private final List<PutRequest> requests = Collections.synchronizedList(new ArrayList<>());
        private final AtomicInteger ends = new AtomicInteger();
        private final AtomicInteger closed = new AtomicInteger();

        private Served(Caller caller, Responses responses) {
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
    private static final class Opened {
        private final HttpClientRequest request;
        private final HttpClientResponse response;
        private final Buffer received = Buffer.buffer();
        private volatile int size;
        private volatile boolean ended;

        private Opened(HttpClientRequest request, HttpClientResponse response) {
            this.request = request;
            this.response = response;
            response.handler(data -> {
                received.appendBuffer(data);
                size = received.length();
            });
            response.endHandler(end -> ended = true);
            response.exceptionHandler(reset -> {});
        }

        private @Nullable String status() {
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
                    Served served = new Served(caller, responses);
                    calls.add(served);
                    return served;
                });
        rpcs.streaming(
                "test/Echo",
                PutRequest.getDefaultInstance(),
                PutRequest.getDefaultInstance(),
                (Caller caller, Responses responses) -> {
                    calls.add(new Served(caller, responses));
                    return request -> responses.send(request.toByteArray());
                });
        rpcs.streaming(
                "test/Refuse",
                PutRequest.getDefaultInstance(),
                PutRequest.getDefaultInstance(),
                (Caller caller, Responses responses) -> {
                    Served served = new Served(caller, responses);
                    calls.add(served);
                    responses.fail(new RpcError(Code.ABORTED, "not you"));
                    return served;
                });
        rpcs.streaming(
                "test/Greet",
                PutRequest.getDefaultInstance(),
                PutRequest.getDefaultInstance(),
                (Caller caller, Responses responses) -> {
                    Served served = new Served(caller, responses);
                    calls.add(served);
                    responses.send(new byte[10]);
                    return served;
                });
        frames = new FrameClient(rpcs, () -> hasLeader);
    }

    @AfterEach
    void stop() throws Exception {
        frames.stop();
    }

    private static Opened open(HttpClient client, String method, String... header) throws Exception {
        HttpClientRequest request = request(client, method);
        if (header.length == 2) {
            request.putHeader(header[0], header[1]);
        }
        Future<Opened> opened = request.response().map(response -> new Opened(request, response));
        get(request.sendHead());
        return get(opened);
    }

    private Opened open() throws Exception {
        return open(frames.client(), "Chat");
    }

    private Served served() throws InterruptedException {
        Served served = calls.poll(60, TimeUnit.SECONDS);
        assertThat(served).isNotNull();
        return served;
    }

    private static Buffer message(byte... message) {
        return Buffer.buffer().appendByte((byte) 0).appendInt(message.length).appendBytes(message);
    }

    private static PutRequest put(int number, int valueBytes) {
        return PutRequest.newBuilder()
                .setLease(number)
                .setValue(ByteString.copyFrom(new byte[valueBytes]))
                .build();
    }

    private static List<Integer> numbers(Served served) {
        synchronized (served.requests) {
            return served.requests.stream()
                    .map(request -> (int) request.getLease())
                    .toList();
        }
    }

    @Test
    void headers_come_before_there_is_a_message() throws Exception {
        Opened call = open(); // Opening the call waits for the response headers.

        assertThat(call.response.getHeader("content-type")).isEqualTo("application/grpc");
        assertThat(served().caller.address()).contains("127.0.0.1");
    }

    @Test
    void messages_come_in_pieces_and_together() throws Exception {
        Opened call = open();
        Served served = served();
        Buffer all = Buffer.buffer();
        for (int i = 0; i < 200; i++) {
            all.appendBuffer(framed(put(i, i)));
        }
        Random random = new Random(7);
        for (int at = 0; at < all.length(); ) {
            int end = Math.min(all.length(), at + 1 + random.nextInt(random.nextBoolean() ? 7 : 3000));
            get(call.request.write(all.getBuffer(at, end)));
            at = end;
        }

        await().until(() -> served.requests.size() == 200);
        assertThat(numbers(served)).isSorted();
        for (int i = 0; i < 200; i++) {
            assertThat(served.requests.get(i)).isEqualTo(put(i, i));
        }
    }

    @Test
    void a_client_may_send_for_ever() throws Exception {
        Opened call = open();
        Served served = served();
        Buffer message = framed(put(1, 10_000));
        for (int i = 0; i < 1000; i++) {
            get(call.request.write(message));
        }

        await().until(() -> served.requests.size() == 1000);
    }

    @Test
    void a_client_that_sends_no_more_still_listens() throws Exception {
        Opened call = open();
        Served served = served();
        get(call.request.end());
        await().until(() -> served.ends.get() == 1);
        served.responses.send(new byte[100]);
        await().until(() -> call.size == 105);
        assertThat(served.closed).hasValue(0);

        served.responses.send(new byte[10]);
        served.responses.end();

        assertThat(call.status()).isEqualTo("0");
        assertThat(call.size).isEqualTo(120);
        await().until(() -> served.closed.get() == 1);
    }

    @Test
    void an_error_comes_behind_the_messages_before_it_and_nothing_behind_it() throws Exception {
        Opened call = open();
        Served served = served();
        served.responses.send(new byte[10]);
        served.responses.fail(new RpcError(Code.OUT_OF_RANGE, "compacted"));
        served.responses.send(new byte[10]);
        served.responses.end();

        assertThat(call.status()).isEqualTo("11");
        assertThat(call.response.getTrailer("grpc-message")).isEqualTo("compacted");
        assertThat(call.size).isEqualTo(15);
        await().until(() -> served.closed.get() == 1);
        assertThat(served.caller.hasGivenUp()).isTrue();
    }

    @Test
    void a_call_that_is_refused_at_once_is_headers_only() throws Exception {
        Opened call = open(frames.client(), "Refuse");
        Served served = served();

        assertThat(call.response.getHeader("grpc-status")).isEqualTo("10");
        assertThat(call.response.getHeader("grpc-message")).isEqualTo("not you");
        await().until(() -> served.closed.get() == 1);
    }

    @Test
    void a_call_ends_once_when_its_client_cancels_or_is_lost() throws Exception {
        HttpClient client = frames.client();
        Opened cancelled = open(client, "Chat");
        Served first = served();
        open(client, "Chat");
        Served second = served();

        get(cancelled.request.reset(8));
        await().until(() -> first.closed.get() == 1);
        assertThat(second.closed).hasValue(0);
        first.responses.send(new byte[10]);
        first.responses.end();
        get(client.close());

        await().until(() -> second.closed.get() == 1);
        second.responses.end();
        open();
        served();
        assertThat(first.closed).hasValue(1);
        assertThat(second.closed).hasValue(1);
    }

    @Test
    void what_is_no_message_ends_the_call() throws Exception {
        for (Buffer wrong : List.of(
                Buffer.buffer().appendByte((byte) 0).appendInt(MAX_MESSAGE_BYTES + 1),
                Buffer.buffer().appendByte((byte) 1).appendInt(0),
                message((byte) 0xFF))) {
            Opened call = open();
            Served served = served();
            get(call.request.write(framed(put(1, 1)).appendBuffer(wrong).appendBuffer(framed(put(2, 1)))));

            assertThat(call.status()).isIn("8", "13");
            await().until(() -> served.closed.get() == 1);
            assertThat(numbers(served)).containsExactly(1);
        }
    }

    @Test
    void all_parts_arrive_in_order_through_windows_of_any_size() throws Exception {
        Random random = new Random(3);
        for (int window : new int[] {1, 4, 6, 1000, 65535}) {
            Opened call = open(frames.client(new Http2Settings().setInitialWindowSize(window)), "Chat");
            Served served = served();
            Buffer expected = Buffer.buffer();
            for (int i = 0; i < 50; i++) {
                byte[][] parts = new byte[random.nextInt(4)][];
                Buffer message = Buffer.buffer();
                for (int p = 0; p < parts.length; p++) {
                    parts[p] = new byte[random.nextInt(3) * random.nextInt(window < 10 ? 10 : 20_000)];
                    random.nextBytes(parts[p]);
                    message.appendBytes(parts[p]);
                }
                served.responses.send(parts);
                expected.appendBuffer(message(message.getBytes()));
            }
            served.responses.end();

            assertThat(call.status()).isEqualTo("0");
            assertThat(call.received).isEqualTo(expected);
        }
    }

    @Test
    void what_a_reader_does_not_take_is_known_to_the_byte() throws Exception {
        Opened call = open(frames.client(new Http2Settings().setInitialWindowSize(1000)), "Chat");
        Served served = served();
        AtomicInteger drained = new AtomicInteger();
        served.responses.whenDrained(drained::incrementAndGet);
        await().until(() -> drained.get() == 1);

        call.response.pause();
        byte[] shared = new byte[495];
        for (int i = 0; i < 10; i++) {
            served.responses.send(shared, shared);
        }
        served.responses.whenDrained(drained::incrementAndGet);
        await().until(() -> served.responses.waitingBytes() == 10 * 995 - 1000);
        assertThat(drained).hasValue(1);
        call.response.resume();

        await().until(() -> drained.get() == 2);
        assertThat(served.responses.waitingBytes()).isZero();
        await().until(() -> call.size == 9950);
    }

    @Test
    void a_reader_that_stops_does_not_hold_up_others_on_its_connection() throws Exception {
        HttpClient client = frames.client(new Http2Settings().setInitialWindowSize(1000));
        Opened stopped = open(client, "Chat");
        stopped.response.pause();
        Served slow = served();
        Opened call = open(client, "Chat");
        Served quick = served();
        slow.responses.send(new byte[100_000]);
        for (int i = 0; i < 100; i++) {
            quick.responses.send(new byte[995]);
        }

        await().until(() -> call.size == 100_000);
        assertThat(slow.responses.waitingBytes()).isEqualTo(100_005 - 1000);
    }

    @Test
    void many_streams_get_their_own_messages_in_order_whoever_sends_them() throws Exception {
        List<HttpClient> clients = List.of(frames.client(), frames.client());
        List<Opened> opened = new ArrayList<>();
        List<Served> served = new ArrayList<>();
        for (int i = 0; i < 60; i++) {
            opened.add(open(clients.get(i % 2), "Chat"));
            served.add(served());
        }
        Thread[] senders = new Thread[3];
        for (int s = 0; s < senders.length; s++) {
            int sender = s;
            senders[s] = new Thread(() -> {
                for (int message = 0; message < 200; message++) {
                    for (int i = sender; i < served.size(); i += senders.length) {
                        served.get(i).responses.send(new byte[] {(byte) i}, new byte[] {(byte) message});
                    }
                }
            });
            senders[s].start();
        }
        for (Thread sender : senders) {
            sender.join();
        }

        for (int i = 0; i < opened.size(); i++) {
            Opened call = opened.get(i);
            await().until(() -> call.size == 200 * 7);
            for (int message = 0; message < 200; message++) {
                byte[] bytes = call.received.getBytes(message * 7, message * 7 + 7);
                assertThat(bytes).isEqualTo(new byte[] {0, 0, 0, 0, 2, (byte) i, (byte) message});
            }
        }
        assertThat(Arrays.stream(senders)).noneMatch(Thread::isAlive);
    }

    @Test
    void a_stream_that_requires_a_leader_ends_when_none_is_known_for_long_and_others_go_on() throws Exception {
        HttpClient client = frames.client();
        Opened indifferent = open(client, "Chat");
        Served other = served();
        Opened demanding = open(client, "Chat", "hasleader", "true");
        Served served = served();
        hasLeader = false;

        assertThat(demanding.status()).isEqualTo("14");
        assertThat(demanding.response.getTrailer("grpc-message")).isEqualTo("etcdserver: no leader");
        await().until(() -> served.closed.get() == 1);
        other.responses.send(new byte[10]);
        await().until(() -> indifferent.size == 15);
        assertThat(open(client, "Chat", "hasleader", "true").response.getHeader("grpc-status"))
                .isEqualTo("14");

        hasLeader = true;
        assertThat(open(client, "Chat", "hasleader", "true").response.headers().contains("grpc-status"))
                .isFalse();
    }

    @Test
    void a_stream_ends_at_its_deadline() throws Exception {
        Opened call = open(frames.client(), "Greet", "grpc-timeout", "100m");
        Served served = served();

        assertThat(call.status()).isEqualTo("4");
        assertThat(call.size).isEqualTo(15);
        await().until(() -> served.closed.get() == 1);
    }

    @Test
    void a_client_that_sends_without_reading_is_held_up_until_it_reads() throws Exception {
        HttpClient client = frames.client(new Http2Settings().setInitialWindowSize(1000));
        Opened deaf = open(client, "Echo");
        Served served = served();
        deaf.response.pause();
        Buffer message = framed(put(1, 10_000));
        for (int i = 0; i < 1000; i++) {
            deaf.request.write(message);
        }
        await().until(() -> served.responses.waitingBytes() > 1 << 20);
        Opened other = open(client, "Echo");
        get(other.request.write(message));
        await().until(() -> other.size == message.length());

        assertThat(served.responses.waitingBytes()).isLessThan(3 << 20);
        deaf.response.resume();
        await().until(() -> deaf.size == 1000 * message.length());
    }
}
