package io.fairlead.server.transport;

import com.google.protobuf.MessageLite;
import io.fairlead.server.ServerConfig.HostPortUrl;
import io.fairlead.server.embedded.process.FreePort;
import io.fairlead.server.limits.MemoryBudget;
import io.fairlead.server.rpc.Rpcs;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.Http2Settings;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpVersion;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** Starts a transport server with test methods, and provides HTTP/2 clients that send it raw gRPC frames. */
final class FrameClient {
    static final int MAX_MESSAGE_BYTES = 1 << 20;
    static final Duration ELECTION_TIMEOUT = Duration.ofMillis(20);

    private final Vertx vertx = Vertx.vertx();
    /** Keeps the clients referenced, because Vert.x closes clients that are garbage collected. */
    private final Queue<HttpClient> clients = new ConcurrentLinkedQueue<>();

    private final Queue<String> httpPaths = new ConcurrentLinkedQueue<>();
    private final int port;
    private final TransportServer server;

    /** A response body with its gRPC status, which comes from either the headers or the trailers. */
    record GrpcResponse(Buffer body, String status, String message) {}

    FrameClient(Rpcs rpcs, BooleanSupplier hasLeader) throws Exception {
        GrpcDispatcher dispatcher = new GrpcDispatcher(
                rpcs,
                ClientMemory.of(MemoryBudget.forHeap()),
                Admission.EVERYBODY,
                MAX_MESSAGE_BYTES,
                hasLeader,
                ELECTION_TIMEOUT);
        port = FreePort.next();
        server = TransportServer.open(List.of(new HostPortUrl("127.0.0.1", port)), dispatcher, request -> {
            httpPaths.add(request.path());
            request.response().putTrailer("grpc-status", "0").end();
        });
    }

    int port() {
        return port;
    }

    TransportServer server() {
        return server;
    }

    /** Returns the paths of the received requests that were not gRPC calls. */
    Queue<String> receivedHttpPaths() {
        return httpPaths;
    }

    HttpClient newHttp2Client(Http2Settings settings) {
        HttpClient client = vertx.createHttpClient(new HttpClientOptions()
                .setProtocolVersion(HttpVersion.HTTP_2)
                .setHttp2ClearTextUpgrade(false)
                .setInitialSettings(settings)
                .setDefaultHost("127.0.0.1")
                .setDefaultPort(port()));
        clients.add(client);
        return client;
    }

    HttpClient newHttp2Client() {
        return newHttp2Client(new Http2Settings());
    }

    static HttpClientRequest openGrpcRequest(HttpClient client, String method) throws Exception {
        return awaitResult(client.request(HttpMethod.POST, "/test/" + method))
                .putHeader("content-type", "application/grpc")
                .putHeader("te", "trailers")
                .setChunked(true)
                .exceptionHandler(reset -> {});
    }

    /** Sends a request in the given pieces, and waits for the response. */
    static GrpcResponse sendAndAwaitResponse(HttpClientRequest request, Buffer... pieces) throws Exception {
        // Attach the handler before sending the request, so that no part of the response is missed.
        Future<GrpcResponse> result = request.response()
                .compose(response -> response.body().map(body -> {
                    boolean isTrailersOnly = response.headers().contains("grpc-status");
                    return new GrpcResponse(
                            body,
                            Objects.requireNonNullElse(
                                    isTrailersOnly
                                            ? response.getHeader("grpc-status")
                                            : response.getTrailer("grpc-status"),
                                    ""),
                            Objects.requireNonNullElse(response.getHeader("grpc-message"), ""));
                }));
        for (Buffer piece : pieces) {
            // A write fails if the server has already rejected the call. The response then shows the reason.
            awaitResult(request.write(piece).otherwiseEmpty());
        }
        request.end();
        return awaitResult(result);
    }

    static Buffer toGrpcFrame(MessageLite message) {
        byte[] bytes = message.toByteArray();
        return Buffer.buffer().appendByte((byte) 0).appendInt(bytes.length).appendBytes(bytes);
    }

    static <T> T awaitResult(Future<T> future) throws Exception {
        return future.toCompletionStage().toCompletableFuture().get(60, TimeUnit.SECONDS);
    }

    void stop() throws Exception {
        awaitResult(vertx.close());
        server.close();
    }
}
