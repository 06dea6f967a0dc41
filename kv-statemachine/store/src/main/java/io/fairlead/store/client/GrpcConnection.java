package io.fairlead.store.client;

import com.google.protobuf.MessageLite;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.DefaultHttp2Connection;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.DefaultHttp2LocalFlowController;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2ConnectionHandlerBuilder;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2EventAdapter;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2LocalFlowController;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.handler.codec.http2.Http2Stream;
import io.netty.util.concurrent.Future;
import java.io.IOException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The gRPC calls on one HTTP/2 connection. It uses Netty directly, because gRPC's own library does not report whether a
 * failed call was sent, and would add Guava to the jar. A call that the server has certainly not processed fails with
 * {@link CallStatus#ABORTED}.
 *
 * <p><b>Threads:</b> the event loop.
 */
final class GrpcConnection extends Http2EventAdapter {
    private static final int WINDOW_BYTES = 1 << 20;

    /** Further calls wait here, where they cost the server nothing and are safe to send to another. */
    private static final int MAX_UNARY_CALLS = 512;

    private final Endpoint endpoint;
    private final Supplier<String> token;
    private final BiConsumer<GrpcConnection, String> onLost;
    private final Http2ConnectionHandler http2;
    private final Map<Integer, GrpcCall> started = new HashMap<>();
    private final Deque<GrpcCall> urgent = new ArrayDeque<>();
    private final Deque<GrpcCall> waiting = new ArrayDeque<>();
    private @Nullable Channel channel;

    /** Null until the server has sent its settings. */
    private @Nullable ChannelHandlerContext context;

    /** Why the connection starts no more calls; null while it does. */
    private @Nullable String retirement;

    private int unaryCalls;
    private boolean isFlushScheduled;
    private boolean isClosed;

    /** {@code onLost} is told why the connection takes no more calls, unless that is a {@link #retire}. */
    GrpcConnection(Endpoint endpoint, Supplier<String> token, BiConsumer<GrpcConnection, String> onLost) {
        this.endpoint = endpoint;
        this.token = token;
        this.onLost = onLost;
        Http2Connection state = new DefaultHttp2Connection(false);
        // The window of the connection refills by itself, so that a paused stream cannot stall the others.
        state.local().flowController(new DefaultHttp2LocalFlowController(state, 0.5f, true));
        http2 = new Http2ConnectionHandlerBuilder()
                .connection(state)
                .frameListener(this)
                .gracefulShutdownTimeoutMillis(0)
                .initialSettings(
                        Http2Settings.defaultSettings().pushEnabled(false).initialWindowSize(WINDOW_BYTES))
                .build();
        state.addListener(this);
    }

    /** Takes over a channel that is about to connect. */
    void attach(Channel opened) {
        channel = opened;
        opened.pipeline().addLast(http2);
        closeIfIdle();
    }

    boolean wasEstablished() {
        return context != null;
    }

    void start(GrpcCall call) {
        if (retirement != null) {
            call.onFailed(new CallStatus(CallStatus.ABORTED, retirement));
        } else {
            (call.isUrgent() ? urgent : waiting).add(call);
            flushSoon();
        }
    }

    /** Sends a further request of a streaming call. */
    void send(GrpcCall call, MessageLite request) {
        Http2Stream stream = call.stream;
        ChannelHandlerContext ctx = context;
        if (stream == null) {
            call.backlog.add(request);
        } else if (ctx != null && started.containsKey(stream.id())) {
            byte[] bytes = request.toByteArray();
            ByteBuf message = ctx.alloc()
                    .buffer(GrpcCall.PREFIX_BYTES + bytes.length)
                    .writeByte(0)
                    .writeInt(bytes.length)
                    .writeBytes(bytes);
            Future<?> unused =
                    http2.encoder().writeData(ctx, stream.id(), message, 0, !call.isStreaming(), ctx.newPromise());
            flushSoon();
        }
    }

    /** Lets the server continue a paused call. */
    void resume(GrpcCall call) {
        Http2Stream stream = call.stream;
        if (call.isPaused && stream != null && started.containsKey(stream.id())) {
            call.isPaused = false;
            Http2LocalFlowController window = http2.decoder().flowController();
            try {
                window.consumeBytes(stream, window.unconsumedBytes(stream));
                flushSoon();
            } catch (Http2Exception e) {
                close(e.toString());
            }
        }
    }

    /** Ends a streaming call without notifying it. */
    void cancel(GrpcCall call) {
        Http2Stream stream = call.stream;
        if (stream == null) {
            urgent.remove(call);
        } else {
            remove(stream.id());
            reset(stream.id());
        }
    }

    /** Fails all calls except the writes in flight, and closes the connection when those have ended. */
    void retire(String reason) {
        if (retirement == null) {
            retirement = reason;
            List<GrpcCall> unsent =
                    Stream.concat(urgent.stream(), waiting.stream()).toList();
            urgent.clear();
            waiting.clear();
            unsent.forEach(this::start);
            failIf((id, call) -> !call.writes(), CallStatus.ABORTED, reason);
            closeIfIdle();
        }
    }

    /** Stops waiting for the writes whose callers can continue on another server. */
    void failRecoverableWrites() {
        failIf((id, call) -> call.isRecoverable(), CallStatus.UNAVAILABLE, "no response from " + endpoint);
    }

    /** Fails all calls, and closes the connection. */
    void close(String reason) {
        lose(reason);
        failIf((id, call) -> true, CallStatus.UNAVAILABLE, endpoint + ": " + reason);
        isClosed = true;
        closeIfIdle();
    }

    private void lose(String reason) {
        if (retirement == null) {
            onLost.accept(this, reason);
            retire(reason);
        }
    }

    private void closeIfIdle() {
        Channel open = channel;
        // The server would log a handshake that is broken off.
        if (retirement != null && started.isEmpty() && open != null && (wasEstablished() || isClosed)) {
            // Later, because the HTTP/2 decoder may be on the stack.
            open.eventLoop().execute(() -> {
                Future<?> unused = open.close();
            });
            channel = null;
        }
    }

    /** All calls of one iteration of the loop share a system call. */
    private void flushSoon() {
        ChannelHandlerContext ctx = context;
        if (ctx != null && !isFlushScheduled) {
            isFlushScheduled = true;
            ctx.executor().execute(() -> {
                startWaitingCalls(ctx);
                isFlushScheduled = false;
                http2.flush(ctx);
            });
        }
    }

    private void startWaitingCalls(ChannelHandlerContext ctx) {
        while (http2.connection().local().canOpenStream()
                && (!urgent.isEmpty() || (!waiting.isEmpty() && unaryCalls < MAX_UNARY_CALLS))) {
            int id = http2.connection().local().incrementAndGetNextStreamId();
            if (id < 0) {
                lose("the connection has used all stream IDs");
                return;
            }
            GrpcCall call = (urgent.isEmpty() ? waiting : urgent).remove();
            if (!call.isCancelled()) {
                started.put(id, call);
                unaryCalls += call.isStreaming() ? 0 : 1;
                ChannelFuture written =
                        http2.encoder().writeHeaders(ctx, id, headersOf(call), 0, false, ctx.newPromise());
                call.stream = http2.connection().stream(id);
                if (written.cause() != null) {
                    fail(id, CallStatus.ABORTED, written.cause().toString());
                }
                send(call, call.request);
                List<MessageLite> backlog = List.copyOf(call.backlog);
                call.backlog.clear();
                backlog.forEach(request -> send(call, request));
            }
        }
    }

    private Http2Headers headersOf(GrpcCall call) {
        Http2Headers headers = new DefaultHttp2Headers(false)
                .method("POST")
                .scheme(endpoint.scheme())
                .path(call.path)
                .authority(endpoint.authority())
                .add("te", "trailers")
                .add("content-type", "application/grpc");
        String credential = token.get();
        return credential.isEmpty() ? headers : headers.add("token", credential);
    }

    private @Nullable GrpcCall remove(int id) {
        GrpcCall call = started.remove(id);
        if (call != null) {
            unaryCalls -= call.isStreaming() ? 0 : 1;
            closeIfIdle();
        }
        return call;
    }

    private void fail(int id, int code, String message) {
        GrpcCall call = remove(id);
        if (call != null) {
            call.onFailed(new CallStatus(code, message));
        }
    }

    private void failIf(BiPredicate<Integer, GrpcCall> condition, int code, String message) {
        Map.copyOf(started).forEach((id, call) -> {
            if (condition.test(id, call)) {
                fail(id, code, message);
            }
        });
    }

    private void reset(int id) {
        ChannelHandlerContext ctx = Objects.requireNonNull(context);
        Future<?> unused = http2.resetStream(ctx, id, Http2Error.CANCEL.code(), ctx.newPromise());
        flushSoon();
    }

    @Override
    public void onSettingsRead(ChannelHandlerContext ctx, Http2Settings settings) throws Http2Exception {
        if (context == null) {
            http2.decoder()
                    .flowController()
                    .incrementWindowSize(http2.connection().connectionStream(), WINDOW_BYTES);
        }
        context = ctx;
        flushSoon();
        closeIfIdle();
    }

    @Override
    public int onDataRead(ChannelHandlerContext ctx, int id, ByteBuf data, int padding, boolean isLast) {
        int bytes = data.readableBytes() + padding;
        GrpcCall call = started.get(id);
        try {
            while (call != null && data.isReadable() && started.containsKey(id)) {
                byte[] message = call.read(data);
                if (message != null) {
                    call.onMessage(message);
                    if (!call.isStreaming()) {
                        remove(id);
                    }
                }
            }
        } catch (IOException e) {
            close("invalid response: " + e.getMessage());
        }
        return call != null && call.isPaused ? 0 : bytes;
    }

    @Override
    public void onHeadersRead(ChannelHandlerContext ctx, int id, Http2Headers headers, int padding, boolean isLast) {
        if (!started.containsKey(id)) {
            return;
        }
        CharSequence status = headers.status();
        if (status != null && !"200".contentEquals(status)) {
            fail(id, CallStatus.UNAVAILABLE, "HTTP status " + status + " instead of a gRPC response");
        } else if (isLast) {
            // Unlike in a form, a plus sign is not a space.
            String message =
                    headers.get("grpc-message", "the call has ended").toString().replace("+", "%2B");
            fail(
                    id,
                    headers.getInt("grpc-status", CallStatus.UNAVAILABLE),
                    URLDecoder.decode(message, StandardCharsets.UTF_8));
        }
        Http2Stream stream = http2.connection().stream(id);
        if (!started.containsKey(id) && stream != null && stream.state().localSideOpen()) {
            reset(id);
        }
    }

    @Override
    public void onHeadersRead(
            ChannelHandlerContext ctx,
            int id,
            Http2Headers headers,
            int parent,
            short weight,
            boolean isExclusive,
            int padding,
            boolean isLast) {
        onHeadersRead(ctx, id, headers, padding, isLast);
    }

    @Override
    public void onRstStreamRead(ChannelHandlerContext ctx, int id, long error) {
        fail(
                id,
                error == Http2Error.REFUSED_STREAM.code() ? CallStatus.ABORTED : CallStatus.UNAVAILABLE,
                "the server has reset the call: " + Http2Error.valueOf(error));
    }

    @Override
    public void onGoAwayReceived(int lastId, long error, ByteBuf details) {
        String reason = "the server is closing the connection";
        lose(reason);
        failIf((id, call) -> id > lastId, CallStatus.ABORTED, reason);
    }

    @Override
    public void onStreamClosed(Http2Stream stream) {
        fail(stream.id(), CallStatus.UNAVAILABLE, "the connection was closed before the response");
        if (!waiting.isEmpty() || !urgent.isEmpty()) {
            flushSoon();
        }
    }
}
