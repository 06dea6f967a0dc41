package io.fairlead.server.transport;

import io.fairlead.server.replica.FloodGate;
import io.fairlead.server.rpc.RpcError;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2HeadersEncoder;
import io.netty.handler.codec.http2.Http2Stream;
import org.jspecify.annotations.Nullable;

/**
 * Serves the gRPC calls of one connection directly from Netty's HTTP/2 frames. An HTTP request layer with a gRPC layer
 * on top would cost more than all other work for a read. Netty still implements HTTP/2 (header compression, flow
 * control, stream lifecycle, settings), and Vert.x still handles all other requests, including gRPC-Web.
 *
 * <p><b>Threads:</b> the connection's event loop.
 */
final class GrpcConnection extends Http2FrameListenerDecorator {
    private final Http2ConnectionHandler http2;
    private final ChannelHandlerContext context;
    private final Http2HeadersEncoder headersEncoder;
    private final Http2Connection.PropertyKey key;
    private final GrpcDispatcher dispatcher;
    private final GrpcLoopContext loop;

    private final UnreadResponses.Client outboundBuffer;
    private final FloodGate.Lane lane = new FloodGate.Lane();
    private final UnaryResponseBatch unaryBatch;
    private boolean isFlushScheduled;

    private GrpcConnection(
            Http2ConnectionHandler http2,
            ChannelHandlerContext context,
            Http2HeadersEncoder headersEncoder,
            GrpcDispatcher dispatcher,
            GrpcLoopContext loop) {
        super(http2.decoder().frameListener());
        this.http2 = http2;
        this.context = context;
        this.headersEncoder = headersEncoder;
        this.key = http2.connection().newKey();
        this.dispatcher = dispatcher;
        this.loop = loop;
        this.unaryBatch = new UnaryResponseBatch(http2, context, headersEncoder);
        this.outboundBuffer = dispatcher.memory().responses().open(this::close);
    }

    /** Takes over the gRPC calls of a connection. Must be called before the first request. */
    static void install(ChannelHandlerContext context, Http2ConnectionHandler http2, GrpcDispatcher dispatcher) {
        if (http2.encoder().configuration().headersConfiguration() instanceof Http2HeadersEncoder encoder) {
            GrpcLoopContext loop = dispatcher.loop(context.channel().eventLoop());
            GrpcConnection served = new GrpcConnection(http2, context, encoder, dispatcher, loop);
            http2.decoder().frameListener(served);
            http2.connection().addListener(served.new StreamCloseListener());
            loop.add(served);
            context.channel().closeFuture().addListener(closed -> {
                loop.remove(served);
                served.outboundBuffer.end();
            });
        }
    }

    /** Ends a call when its stream closes: normally, by a client reset, or by connection loss. */
    private final class StreamCloseListener extends Http2ConnectionAdapter {
        @Override
        public void onStreamClosed(Http2Stream stream) {
            GrpcStream call = stream.getProperty(key);
            if (call != null) {
                call.onClosed();
            }
        }
    }

    @Override
    public void onHeadersRead(
            ChannelHandlerContext ctx, int streamId, Http2Headers headers, int padding, boolean endOfStream)
            throws Http2Exception {
        if (!handleHeaders(streamId, headers, endOfStream)) {
            super.onHeadersRead(ctx, streamId, headers, padding, endOfStream);
        }
    }

    @Override
    public void onHeadersRead(
            ChannelHandlerContext ctx,
            int streamId,
            Http2Headers headers,
            int streamDependency,
            short weight,
            boolean exclusive,
            int padding,
            boolean endOfStream)
            throws Http2Exception {
        if (!handleHeaders(streamId, headers, endOfStream)) {
            super.onHeadersRead(ctx, streamId, headers, streamDependency, weight, exclusive, padding, endOfStream);
        }
    }

    /** Starts a call on gRPC request headers, or half-closes it on trailers. Returns false if this is not gRPC. */
    private boolean handleHeaders(int streamId, Http2Headers headers, boolean endOfStream) {
        Http2Stream stream = http2.connection().stream(streamId);
        if (stream == null) {
            return false;
        }
        GrpcStream call = stream.getProperty(key);
        if (call == null) {
            if (!GrpcHeaders.isGrpcRequest(headers)) {
                return false;
            }
            call = new GrpcStream(this, stream, dispatcher.maxMessageBytes());
            stream.setProperty(key, call);
            dispatcher.open(call, headers);
        }
        if (endOfStream) {
            call.onEnd();
        }
        return true;
    }

    @Override
    public int onDataRead(ChannelHandlerContext ctx, int streamId, ByteBuf data, int padding, boolean endOfStream)
            throws Http2Exception {
        GrpcStream call = call(streamId);
        if (call == null) {
            return super.onDataRead(ctx, streamId, data, padding, endOfStream);
        }
        int processed = data.readableBytes() + padding;
        call.onData(data);
        if (endOfStream) {
            call.onEnd();
        }
        return call.withholdsWindow(processed) ? 0 : processed;
    }

    private @Nullable GrpcStream call(int streamId) {
        Http2Stream stream = http2.connection().stream(streamId);
        return stream == null ? null : stream.getProperty(key);
    }

    Http2ConnectionHandler http2() {
        return http2;
    }

    ChannelHandlerContext context() {
        return context;
    }

    Http2HeadersEncoder headersEncoder() {
        return headersEncoder;
    }

    UnaryResponseBatch unaryBatch() {
        return unaryBatch;
    }

    FloodGate.Lane lane() {
        return lane;
    }

    GrpcLoopContext loop() {
        return loop;
    }

    GrpcDispatcher dispatcher() {
        return dispatcher;
    }

    /** Returns the accounting of large responses that the client has not read yet. */
    UnreadResponses.Client outboundBuffer() {
        return outboundBuffer;
    }

    /** Ends all streaming calls. */
    void endStreams(RpcError error) {
        try {
            http2.connection().forEachActiveStream(stream -> {
                GrpcStream call = stream.getProperty(key);
                if (call != null && call.isStreaming()) {
                    call.end(error);
                }
                return true;
            });
        } catch (Http2Exception e) {
            throw new IllegalStateException(e); // nothing above throws it
        }
    }

    /** Returns withheld bytes to the flow-control window of a stream. */
    void consumeBytes(Http2Stream stream, int bytes) {
        try {
            http2.decoder().flowController().consumeBytes(stream, bytes);
        } catch (Http2Exception e) {
            http2.onError(context, false, e);
        }
    }

    /** Enlarges the flow-control window of a stream after memory has been reserved for its request. */
    void growWindow(Http2Stream stream) {
        try {
            http2.decoder().flowController().incrementWindowSize(stream, PortListener.LONG_REQUEST_WINDOW_BYTES);
        } catch (Http2Exception e) {
            http2.onError(context, false, e);
        }
    }

    /** Closes the connection at once. <b>Threads:</b> any. */
    void close() {
        ConnectionLimiter.close(context.channel());
    }

    /** Resets a stream and discards its pending data. */
    void reset(Http2Stream stream, Http2Error error) {
        ChannelFuture unused = http2.resetStream(context, stream.id(), error.code(), context.newPromise());
    }

    /** Schedules a flush for after the current batch of responses. */
    void flushSoon() {
        if (!isFlushScheduled) {
            isFlushScheduled = true;
            loop.responseQueue().flushSoon(this);
        }
    }

    void flush() {
        isFlushScheduled = false;
        unaryBatch.write();
        http2.flush(context);
    }
}
