package io.fairlead.bench.http2;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.fairlead.bench.load.Call;
import io.fairlead.bench.load.Mix;
import io.fairlead.bench.load.Operation;
import io.fairlead.bench.load.Workload;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.DefaultHttp2HeadersDecoder;
import io.netty.handler.codec.http2.DefaultHttp2HeadersEncoder;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Headers;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class GrpcConnectionTest {
    private static final Workload WORKLOAD = new Workload(Mix.ofSingleOperation(Operation.PUT), 4, 3, 100, false, 1);

    private final GrpcConnection connection = new GrpcConnection("127.0.0.1:2379", "");
    private final EmbeddedChannel channel = new EmbeddedChannel(connection);
    private final DefaultHttp2HeadersEncoder encoder = new DefaultHttp2HeadersEncoder();
    private final DefaultHttp2HeadersDecoder decoder = new DefaultHttp2HeadersDecoder();
    private final List<String> results = new ArrayList<>();

    /** A frame as the server sees it. */
    private record Frame(int type, int flags, int stream, ByteBuf payload) {}

    private final class RecordingCall extends Call {
        private final String name;

        RecordingCall(String name) {
            this.name = name;
        }

        @Override
        public void onResponse(boolean found) {
            results.add(name + " " + found);
        }

        @Override
        public void onEvent(long writtenNanos) {
            results.add(name + " sees " + writtenNanos);
        }

        @Override
        public void onError(String error) {
            results.add(name + " " + error);
        }
    }

    @BeforeEach
    void completeHandshake() {
        readSentBytes();
        receive(Frames.SETTINGS, 0, 0, Unpooled.EMPTY_BUFFER);
        readSentBytes();
    }

    private ByteBuf readSentBytes() {
        ByteBuf all = Unpooled.buffer();
        for (ByteBuf part = channel.readOutbound(); part != null; part = channel.readOutbound()) {
            all.writeBytes(part);
            part.release();
        }
        return all;
    }

    private static ByteBuf message(ProtoWriter message) {
        byte[] bytes = message.toByteArray();
        return Unpooled.buffer().writeByte(0).writeInt(bytes.length).writeBytes(bytes);
    }

    private static List<Frame> frames(ByteBuf bytes) {
        List<Frame> frames = new ArrayList<>();
        while (bytes.isReadable()) {
            int length = bytes.readUnsignedMedium();
            int type = bytes.readUnsignedByte();
            int flags = bytes.readUnsignedByte();
            int stream = bytes.readInt();
            frames.add(new Frame(type, flags, stream, bytes.readSlice(length)));
        }
        return frames;
    }

    private void receive(int type, int flags, int stream, ByteBuf payload) {
        channel.writeInbound(frame(type, flags, stream, payload));
    }

    private static ByteBuf frame(int type, int flags, int stream, ByteBuf payload) {
        ByteBuf frame = Unpooled.buffer();
        Frames.writeHeader(payload.readableBytes(), type, flags, stream, frame);
        return frame.writeBytes(payload);
    }

    private ByteBuf headers(String... namesAndValues) throws Http2Exception {
        Http2Headers headers = new DefaultHttp2Headers(false);
        for (int i = 0; i < namesAndValues.length; i += 2) {
            headers.add(namesAndValues[i], namesAndValues[i + 1]);
        }
        ByteBuf block = Unpooled.buffer();
        encoder.encodeHeaders(1, headers, block);
        return block;
    }

    private void start(Operation operation, long key, String name) {
        connection.start(operation, EtcdRequests.template(operation, WORKLOAD).fill(key), new RecordingCall(name));
    }

    private ByteBuf encodeResponse(int stream, byte... message) throws Http2Exception {
        ByteBuf data = Unpooled.buffer().writeByte(0).writeInt(message.length).writeBytes(message);
        return Unpooled.wrappedBuffer(
                frame(
                        Frames.HEADERS,
                        Frames.END_HEADERS,
                        stream,
                        headers(":status", "200", "content-type", "application/grpc")),
                frame(Frames.DATA, 0, stream, data),
                frame(
                        Frames.HEADERS,
                        Frames.END_HEADERS | Frames.END_STREAM,
                        stream,
                        headers("grpc-status", "0", "grpc-message", "")));
    }

    @Test
    void request_headers_are_readable_by_standard_hpack_decoder() throws Http2Exception {
        start(Operation.PUT, 7, "a");
        start(Operation.GET, 8, "b");
        start(Operation.PUT, 9, "c");
        connection.flush();

        List<Frame> frames = frames(readSentBytes());

        assertThat(frames).extracting(Frame::type).containsExactly(1, 0, 1, 0, 1, 0);
        assertThat(frames).extracting(Frame::stream).containsExactly(1, 1, 3, 3, 5, 5);
        for (int i = 0; i < 6; i += 2) {
            Http2Headers headers =
                    decoder.decodeHeaders(1, frames.get(i).payload.duplicate());
            assertThat(headers.path()).hasToString(i == 2 ? "/etcdserverpb.KV/Range" : "/etcdserverpb.KV/Put");
            assertThat(headers.method()).hasToString("POST");
            assertThat(headers.authority()).hasToString("127.0.0.1:2379");
            assertThat(headers.get("content-type")).hasToString("application/grpc");
            assertThat(headers.get("te")).hasToString("trailers");
        }
        assertThat(frames.get(0).payload.readableBytes()).isGreaterThan(80);
        assertThat(frames.get(4).payload.readableBytes()).isEqualTo(7);
    }

    @Test
    void request_messages_use_etcd_wire_format() {
        start(Operation.PUT, 7, "a");
        start(Operation.SGET, 8, "b");
        connection.flush();

        List<Frame> frames = frames(readSentBytes());

        String put = frames.get(1).payload.toString(US_ASCII);
        assertThat(put).startsWith("\0\0\0\0\013\n\4k007\22\3");
        assertThat(frames.get(3).payload.toString(US_ASCII)).isEqualTo("\0\0\0\0\10\n\4k0088\1");
    }

    @Test
    void response_completes_matching_call() throws Http2Exception {
        start(Operation.PUT, 1, "put");
        start(Operation.GET, 2, "empty");
        start(Operation.GET, 3, "found");

        channel.writeInbound(encodeResponse(5, (byte) 0x0a, (byte) 1, (byte) 0, (byte) 0x12, (byte) 0));
        channel.writeInbound(encodeResponse(3, (byte) 0x0a, (byte) 1, (byte) 0));
        channel.writeInbound(encodeResponse(1, (byte) 0x0a, (byte) 1, (byte) 0));

        assertThat(results).containsExactly("found true", "empty false", "put true");
    }

    @Test
    void fragmented_response_is_reassembled() throws Http2Exception {
        start(Operation.PUT, 1, "put");
        ByteBuf response = encodeResponse(1, (byte) 0x0a, (byte) 0);

        while (response.isReadable()) {
            channel.writeInbound(response.readRetainedSlice(1).copy());
        }

        assertThat(results).containsExactly("put true");
    }

    @Test
    void error_includes_server_message() throws Http2Exception {
        start(Operation.PUT, 1, "put");

        receive(
                Frames.HEADERS,
                Frames.END_HEADERS | Frames.END_STREAM,
                1,
                headers(":status", "200", "grpc-status", "14", "grpc-message", "etcdserver: no leader"));

        assertThat(results).containsExactly("put UNAVAILABLE etcdserver: no leader");
    }

    @Test
    void lost_connection_fails_all_calls() {
        start(Operation.PUT, 1, "a");
        start(Operation.PUT, 1, "b");

        channel.close().syncUninterruptibly();

        assertThat(results).containsExactlyInAnyOrder("a connection lost", "b connection lost");
        assertThat(connection.hasCapacity()).isFalse();
    }

    @Test
    void ping_is_acknowledged_with_same_payload() {
        receive(Frames.PING, 0, 0, Unpooled.buffer().writeLong(42));

        Frame ping = frames(readSentBytes()).get(0);

        assertThat(ping.flags).isEqualTo(Frames.ACK);
        assertThat(ping.payload.getLong(ping.payload.readerIndex())).isEqualTo(42);
    }

    @Test
    void timed_out_call_fails_and_resets_stream() {
        start(Operation.PUT, 1, "slow");

        connection.expireCalls(1);

        assertThat(results).containsExactly("slow timeout");
        assertThat(frames(readSentBytes())).last().extracting(Frame::type).isEqualTo(Frames.RST_STREAM);
    }

    @Test
    void server_limit_on_concurrent_streams_is_respected() {
        receive(Frames.SETTINGS, 0, 0, Unpooled.buffer().writeShort(3).writeInt(1));
        assertThat(connection.hasCapacity()).isTrue();

        start(Operation.PUT, 1, "a");

        assertThat(connection.hasCapacity()).isFalse();
    }

    @Test
    void lease_renewals_of_one_client_share_stream() {
        RecordingCall client = new RecordingCall("client");
        byte[] renewal = EtcdRequests.template(Operation.RENEW, WORKLOAD).fill(7);
        connection.start(Operation.RENEW, renewal, client);
        receive(Frames.DATA, 0, 1, message(new ProtoWriter().writeNumber(2, 7).writeNumber(3, 60)));
        connection.start(Operation.RENEW, renewal, client);
        receive(Frames.DATA, 0, 1, message(new ProtoWriter().writeNumber(2, 7)));
        connection.flush();

        assertThat(frames(readSentBytes()))
                .extracting(Frame::type, Frame::flags, Frame::stream)
                .containsExactly(
                        tuple(Frames.HEADERS, Frames.END_HEADERS, 1),
                        tuple(Frames.DATA, 0, 1),
                        tuple(Frames.DATA, 0, 1));
        assertThat(results).containsExactly("client true", "client the lease has expired");
    }

    @Test
    void watches_share_a_stream_and_get_their_own_events() {
        start(Operation.WATCH, 1, "a");
        start(Operation.WATCH, 2, "b");
        ProtoWriter pair = new ProtoWriter()
                .writeBytes(1, new byte[4])
                .writeNumber(3, 9)
                .writeBytes(5, new byte[] {0, 0, 0, 0, 0, 0, 1, 0, 'x'});
        ProtoWriter written = new ProtoWriter().writeMessage(2, pair);
        ProtoWriter deleted =
                new ProtoWriter().writeNumber(1, 1).writeMessage(2, new ProtoWriter().writeBytes(1, new byte[4]));
        ByteBuf all = Unpooled.wrappedBuffer(
                message(new ProtoWriter().writeNumber(3, 1)),
                message(new ProtoWriter().writeNumber(2, 1).writeNumber(3, 1)),
                message(new ProtoWriter()
                        .writeNumber(2, 1)
                        .writeMessage(11, written)
                        .writeMessage(11, deleted)));

        while (all.isReadable()) { // A frame boundary can fall anywhere in a message.
            receive(Frames.DATA, 0, 1, all.readRetainedSlice(Math.min(7, all.readableBytes())));
        }
        channel.close().syncUninterruptibly();

        assertThat(results)
                .startsWith("a true", "b true", "b sees 256", "b sees 0")
                .contains("a connection lost", "b connection lost");
    }

    @Test
    void granting_existing_lease_counts_as_success() throws Http2Exception {
        start(Operation.GRANT, 1, "lease");

        receive(
                Frames.HEADERS,
                Frames.END_HEADERS | Frames.END_STREAM,
                1,
                headers(":status", "200", "grpc-status", "9", "grpc-message", "etcdserver: lease already exists"));

        assertThat(results).containsExactly("lease true");
    }

    @Test
    void out_of_order_responses_match_their_calls() throws Http2Exception {
        for (int i = 0; i < 1000; i++) {
            start(Operation.PUT, 1, "c" + i);
        }
        for (int i = 999; i >= 0; i--) {
            channel.writeInbound(encodeResponse(2 * i + 1, (byte) 0x0a, (byte) 0));
        }

        assertThat(results).hasSize(1000).startsWith("c999 true").endsWith("c0 true");
    }
}
