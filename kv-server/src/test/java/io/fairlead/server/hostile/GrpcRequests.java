package io.fairlead.server.hostile;

import static io.fairlead.server.hostile.Payloads.MEGABYTE;
import static io.fairlead.server.hostile.Payloads.ascii;
import static io.fairlead.server.hostile.Payloads.fillerBytes;
import static io.fairlead.server.hostile.Payloads.int32;
import static io.fairlead.server.hostile.Payloads.join;
import static io.fairlead.server.hostile.Payloads.lengthPrefixed;
import static io.fairlead.server.hostile.Payloads.protobufField;
import static io.fairlead.server.hostile.Payloads.repeat;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Compressor;
import io.grpc.CompressorRegistry;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Builds oversized, malformed and unfinished requests for one gRPC method. An empty token means no credentials. */
record GrpcRequests(String method, String token) {
    private static final int DATA = 0;
    private static final int HEADERS = 1;
    private static final int SETTINGS = 4;
    private static final int WINDOW_UPDATE = 8;
    private static final int CONTINUATION = 9;
    private static final int END_HEADERS = 4;

    /**
     * An HTTP/2 preface that opens both flow-control windows fully, so that only TCP backpressure limits the responses.
     */
    private static final byte[] PREFACE = join(
            ascii("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"),
            encodeHttp2Frame(SETTINGS, 0, 0, join(new byte[] {0, 4}, int32(1 << 30))),
            encodeHttp2Frame(WINDOW_UPDATE, 0, 0, int32(1 << 30)));

    /** Oversized, deeply nested and highly compressed messages, keyed by description. */
    static final Map<String, byte[]> MESSAGES = buildHostileMessages();

    private static Map<String, byte[]> buildHostileMessages() {
        byte[] transaction = new byte[0];
        for (int depth = 0; depth < 2000; depth++) {
            transaction = protobufField(2, protobufField(4, transaction));
        }
        Map<String, byte[]> messages = new LinkedHashMap<>();
        messages.put("large message", protobufField(1, fillerBytes(MEGABYTE)));
        messages.put("oversized message", protobufField(1, fillerBytes(3 * MEGABYTE)));
        messages.put("many elements", repeat(protobufField(2, new byte[0]), 500_000));
        messages.put("deep messages", transaction);
        messages.put("deep groups", repeat(new byte[] {15 << 3 | 3}, 16_000));
        messages.put("gzip of 2 MB", Payloads.GZIP_2_MB);
        messages.put("gzip of 100 MB", Payloads.GZIP_100_MB);
        return messages;
    }

    /**
     * Opens a channel whose gzip compressor does nothing, so that tests can send payloads that are already compressed.
     */
    static ManagedChannel openChannel(int port) {
        CompressorRegistry compressors = CompressorRegistry.newEmptyInstance();
        compressors.register(new Compressor() {
            @Override
            public String getMessageEncoding() {
                return "gzip";
            }

            @Override
            public OutputStream compress(OutputStream out) {
                return out;
            }
        });
        return Grpc.newChannelBuilderForAddress("127.0.0.1", port, InsecureChannelCredentials.create())
                .compressorRegistry(compressors)
                .build();
    }

    /** Returns the status of a call, or OK as soon as it has a response. */
    Status callAndGetStatus(Channel channel, byte[] message, boolean isGzip, Duration timeout) {
        MethodDescriptor.Marshaller<byte[]> bytes = new MethodDescriptor.Marshaller<>() {
            @Override
            public InputStream stream(byte[] value) {
                return new ByteArrayInputStream(value);
            }

            @Override
            public byte[] parse(InputStream ignored) {
                return new byte[0];
            }
        };
        CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(timeout.toMillis(), TimeUnit.MILLISECONDS);
        ClientCall<byte[], byte[]> call = channel.newCall(
                MethodDescriptor.newBuilder(bytes, bytes)
                        .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
                        .setFullMethodName(method)
                        .build(),
                isGzip ? options.withCompression("gzip") : options);
        Metadata headers = new Metadata();
        if (!token.isEmpty()) {
            headers.put(Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER), token);
        }
        CompletableFuture<Status> result = new CompletableFuture<>();
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onMessage(byte[] response) {
                        result.complete(Status.OK);
                    }

                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        result.complete(status);
                    }
                },
                headers);
        call.request(1);
        call.sendMessage(message);
        call.halfClose();
        Status status = result.join();
        call.cancel("the first response is enough", null);
        return status;
    }

    /** Returns requests that stop in the middle of a message, a frame or a header block. */
    List<byte[]> buildUnfinishedRequests() {
        byte[] start = join(PREFACE, encodeHttp2Frame(HEADERS, END_HEADERS, 1, encodeRequestHeaders()));
        byte[] data = encodeHttp2Frame(DATA, 0, 1, fillerBytes(16_000));
        return List.of(
                join(start, encodeHttp2Frame(DATA, 0, 1, join(new byte[1], int32(2 * MEGABYTE))), repeat(data, 4)),
                join(start, encodeHttp2Frame(DATA, 0, 1, join(new byte[1], int32(Integer.MAX_VALUE))), data),
                join(start, Arrays.copyOf(data, 8000)),
                join(PREFACE, encodeHttp2Frame(HEADERS, 0, 1, encodeRequestHeaders())));
    }

    /** Returns unfinished header blocks, one below and one above the size limit. */
    List<byte[]> buildUnfinishedHeaderBlocks() {
        byte[] openHeaders = join(PREFACE, encodeHttp2Frame(HEADERS, 0, 1, encodeRequestHeaders()));
        byte[] continuation =
                encodeHttp2Frame(CONTINUATION, 0, 1, repeat(encodeHpackHeader("x-filler", "a".repeat(120)), 120));
        return List.of(join(openHeaders, repeat(continuation, 100)), join(openHeaders, repeat(continuation, 200)));
    }

    /** Returns four concurrent calls with the same message, for a client that never reads the responses. */
    byte[] buildPipelinedRequests(byte[] message, boolean endsStream) {
        byte[] calls = PREFACE;
        for (int stream = 1; stream < 8; stream += 2) {
            calls = join(
                    calls,
                    encodeHttp2Frame(HEADERS, END_HEADERS, stream, encodeRequestHeaders()),
                    encodeHttp2Frame(DATA, endsStream ? 1 : 0, stream, join(new byte[1], lengthPrefixed(message))));
        }
        return calls;
    }

    private byte[] encodeRequestHeaders() {
        return join(
                encodeHpackHeader(":method", "POST"),
                encodeHpackHeader(":scheme", "http"),
                encodeHpackHeader(":path", "/" + method),
                encodeHpackHeader(":authority", "127.0.0.1"),
                encodeHpackHeader("content-type", "application/grpc"),
                encodeHpackHeader("te", "trailers"),
                token.isEmpty() ? new byte[0] : encodeHpackHeader("token", token));
    }

    /** Encodes an HPACK literal header whose name and value are shorter than 127 bytes. */
    private static byte[] encodeHpackHeader(String name, String value) {
        return ascii("\0" + (char) name.length() + name + (char) value.length() + value);
    }

    private static byte[] encodeHttp2Frame(int type, int flags, int stream, byte[] payload) {
        return join(int32(payload.length << 8 | type), new byte[] {(byte) flags}, int32(stream), payload);
    }
}
