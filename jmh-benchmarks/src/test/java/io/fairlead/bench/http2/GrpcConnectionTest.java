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
import org.junit.jupiter.api.Tag;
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
        deliverInboundFrame(Frames.SETTINGS, 0, 0, Unpooled.EMPTY_BUFFER);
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

    private static ByteBuf encodeGrpcMessage(ProtoWriter message) {
        byte[] bytes = message.toByteArray();
        return Unpooled.buffer().writeByte(0).writeInt(bytes.length).writeBytes(bytes);
    }

    private static List<Frame> parseFrames(ByteBuf bytes) {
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

    private void deliverInboundFrame(int type, int flags, int stream, ByteBuf payload) {
        channel.writeInbound(encodeFrame(type, flags, stream, payload));
    }

    private static ByteBuf encodeFrame(int type, int flags, int stream, ByteBuf payload) {
        ByteBuf frame = Unpooled.buffer();
        Frames.writeHeader(payload.readableBytes(), type, flags, stream, frame);
        return frame.writeBytes(payload);
    }

    private ByteBuf encodeHeaderBlock(String... namesAndValues) throws Http2Exception {
        Http2Headers headers = new DefaultHttp2Headers(false);
        for (int i = 0; i < namesAndValues.length; i += 2) {
            headers.add(namesAndValues[i], namesAndValues[i + 1]);
        }
        ByteBuf block = Unpooled.buffer();
        encoder.encodeHeaders(1, headers, block);
        return block;
    }

    private void startCall(Operation operation, long key, String name) {
        connection.startCall(
                operation,
                EtcdRequests.buildRequestTemplate(operation, WORKLOAD).fillPlaceholders(key),
                new RecordingCall(name));
    }

    private ByteBuf encodeResponse(int stream, byte... message) throws Http2Exception {
        ByteBuf data = Unpooled.buffer().writeByte(0).writeInt(message.length).writeBytes(message);
        return Unpooled.wrappedBuffer(
                encodeFrame(
                        Frames.HEADERS,
                        Frames.END_HEADERS,
                        stream,
                        encodeHeaderBlock(":status", "200", "content-type", "application/grpc")),
                encodeFrame(Frames.DATA, 0, stream, data),
                encodeFrame(
                        Frames.HEADERS,
                        Frames.END_HEADERS | Frames.END_STREAM,
                        stream,
                        encodeHeaderBlock("grpc-status", "0", "grpc-message", "")));
    }

    @Test
    void request_headers_are_readable_by_standard_hpack_decoder() throws Http2Exception {
        startCall(Operation.PUT, 7, "a");
        startCall(Operation.GET, 8, "b");
        startCall(Operation.PUT, 9, "c");
        connection.flush();

        List<Frame> frames = parseFrames(readSentBytes());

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
        startCall(Operation.PUT, 7, "a");
        startCall(Operation.SGET, 8, "b");
        connection.flush();

        List<Frame> frames = parseFrames(readSentBytes());

        String put = frames.get(1).payload.toString(US_ASCII);
        assertThat(put).startsWith("\0\0\0\0\013\n\4k007\22\3");
        assertThat(frames.get(3).payload.toString(US_ASCII)).isEqualTo("\0\0\0\0\10\n\4k0088\1");
    }

    @Test
    void response_completes_matching_call() throws Http2Exception {
        startCall(Operation.PUT, 1, "put");
        startCall(Operation.GET, 2, "empty");
        startCall(Operation.GET, 3, "found");

        channel.writeInbound(encodeResponse(5, (byte) 0x0a, (byte) 1, (byte) 0, (byte) 0x12, (byte) 0));
        channel.writeInbound(encodeResponse(3, (byte) 0x0a, (byte) 1, (byte) 0));
        channel.writeInbound(encodeResponse(1, (byte) 0x0a, (byte) 1, (byte) 0));

        assertThat(results).containsExactly("found true", "empty false", "put true");
    }

    @Test
    void fragmented_response_is_reassembled() throws Http2Exception {
        startCall(Operation.PUT, 1, "put");
        ByteBuf response = encodeResponse(1, (byte) 0x0a, (byte) 0);

        while (response.isReadable()) {
            channel.writeInbound(response.readRetainedSlice(1).copy());
        }

        assertThat(results).containsExactly("put true");
    }

    @Test
    void error_includes_server_message() throws Http2Exception {
        startCall(Operation.PUT, 1, "put");

        deliverInboundFrame(
                Frames.HEADERS,
                Frames.END_HEADERS | Frames.END_STREAM,
                1,
                encodeHeaderBlock(":status", "200", "grpc-status", "14", "grpc-message", "etcdserver: no leader"));

        assertThat(results).containsExactly("put UNAVAILABLE etcdserver: no leader");
    }

    @Test
    void lost_connection_fails_all_calls() {
        startCall(Operation.PUT, 1, "a");
        startCall(Operation.PUT, 1, "b");

        channel.close().syncUninterruptibly();

        assertThat(results).containsExactlyInAnyOrder("a connection lost", "b connection lost");
        assertThat(connection.canOpenStream()).isFalse();
    }

    @Test
    void ping_is_acknowledged_with_same_payload() {
        deliverInboundFrame(Frames.PING, 0, 0, Unpooled.buffer().writeLong(42));

        Frame ping = parseFrames(readSentBytes()).get(0);

        assertThat(ping.flags).isEqualTo(Frames.ACK);
        assertThat(ping.payload.getLong(ping.payload.readerIndex())).isEqualTo(42);
    }

    @Test
    void timed_out_call_fails_and_resets_stream() {
        startCall(Operation.PUT, 1, "slow");

        connection.expireCalls(1);

        assertThat(results).containsExactly("slow timeout");
        assertThat(parseFrames(readSentBytes())).last().extracting(Frame::type).isEqualTo(Frames.RST_STREAM);
    }

    @Test
    void server_limit_on_concurrent_streams_is_respected() {
        deliverInboundFrame(
                Frames.SETTINGS, 0, 0, Unpooled.buffer().writeShort(3).writeInt(1));
        assertThat(connection.canOpenStream()).isTrue();

        startCall(Operation.PUT, 1, "a");

        assertThat(connection.canOpenStream()).isFalse();
    }

    @Test
    void lease_renewals_of_one_client_share_stream() {
        RecordingCall client = new RecordingCall("client");
        byte[] renewal =
                EtcdRequests.buildRequestTemplate(Operation.RENEW, WORKLOAD).fillPlaceholders(7);
        connection.startCall(Operation.RENEW, renewal, client);
        deliverInboundFrame(
                Frames.DATA,
                0,
                1,
                encodeGrpcMessage(new ProtoWriter().writeNumber(2, 7).writeNumber(3, 60)));
        connection.startCall(Operation.RENEW, renewal, client);
        deliverInboundFrame(Frames.DATA, 0, 1, encodeGrpcMessage(new ProtoWriter().writeNumber(2, 7)));
        connection.flush();

        assertThat(parseFrames(readSentBytes()))
                .extracting(Frame::type, Frame::flags, Frame::stream)
                .containsExactly(
                        tuple(Frames.HEADERS, Frames.END_HEADERS, 1),
                        tuple(Frames.DATA, 0, 1),
                        tuple(Frames.DATA, 0, 1));
        assertThat(results).containsExactly("client true", "client the lease has expired");
    }

    @Test
    void watches_share_a_stream_and_get_their_own_events() {
        startCall(Operation.WATCH, 1, "a");
        startCall(Operation.WATCH, 2, "b");
        ProtoWriter pair = new ProtoWriter()
                .writeBytes(1, new byte[4])
                .writeNumber(3, 9)
                .writeBytes(5, new byte[] {0, 0, 0, 0, 0, 0, 1, 0, 'x'});
        ProtoWriter written = new ProtoWriter().writeMessage(2, pair);
        ProtoWriter deleted =
                new ProtoWriter().writeNumber(1, 1).writeMessage(2, new ProtoWriter().writeBytes(1, new byte[4]));
        ByteBuf all = Unpooled.wrappedBuffer(
                encodeGrpcMessage(new ProtoWriter().writeNumber(3, 1)),
                encodeGrpcMessage(new ProtoWriter().writeNumber(2, 1).writeNumber(3, 1)),
                encodeGrpcMessage(new ProtoWriter()
                        .writeNumber(2, 1)
                        .writeMessage(11, written)
                        .writeMessage(11, deleted)));

        while (all.isReadable()) { // A frame boundary can fall anywhere in a message.
            deliverInboundFrame(Frames.DATA, 0, 1, all.readRetainedSlice(Math.min(7, all.readableBytes())));
        }
        channel.close().syncUninterruptibly();

        assertThat(results)
                .startsWith("a true", "b true", "b sees 256", "b sees 0")
                .contains("a connection lost", "b connection lost");
    }

    @Test
    void granting_existing_lease_counts_as_success() throws Http2Exception {
        startCall(Operation.GRANT, 1, "lease");

        deliverInboundFrame(
                Frames.HEADERS,
                Frames.END_HEADERS | Frames.END_STREAM,
                1,
                encodeHeaderBlock(
                        ":status", "200", "grpc-status", "9", "grpc-message", "etcdserver: lease already exists"));

        assertThat(results).containsExactly("lease true");
    }

    @Test
    @Tag("extended")
    void out_of_order_responses_match_their_calls() throws Http2Exception {
        for (int i = 0; i < 1000; i++) {
            startCall(Operation.PUT, 1, "c" + i);
        }
        for (int i = 999; i >= 0; i--) {
            channel.writeInbound(encodeResponse(2 * i + 1, (byte) 0x0a, (byte) 0));
        }

        assertThat(results).hasSize(1000).startsWith("c999 true").endsWith("c0 true");
    }
}
