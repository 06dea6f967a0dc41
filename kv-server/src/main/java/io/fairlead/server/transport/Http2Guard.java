package io.fairlead.server.transport;

import io.fairlead.server.limits.MemoryBudget;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2DataFrame;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2HeadersFrame;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.handler.codec.http2.Http2Stream;

/**
 * Charges the memory budget for the open streams of an HTTP/2 connection and their headers, and refuses a stream that
 * does not fit. It also tells the {@link ConnectionGuard} about the frames that have been decoded.
 *
 * <p><b>Threads:</b> the connection's event loop.
 */
final class Http2Guard extends Http2FrameListenerDecorator {
    /** The objects of a stream, with a request or a response that is too small to be counted itself. */
    private static final int STREAM_BYTES = 2 << 10;
    /** What a connection may use without asking, so that a simple client is served when the budget is used up. */
    private static final int FREE_BYTES = 12 << 10;
    /** Memory is reserved in steps, so that most calls do not touch the budget. */
    private static final int STEP_BYTES = 16 << 10;

    private static final int SMALL_FRAME_BYTES = Http2CodecUtil.FRAME_HEADER_LENGTH + 8;

    private final Http2ConnectionHandler http2;
    private final ConnectionGuard guard;
    private final MemoryBudget.Account account;
    private final Http2Connection.PropertyKey costKey;
    private long cost;

    private Http2Guard(Http2ConnectionHandler http2, ConnectionGuard guard, MemoryBudget budget) {
        super(http2.decoder().frameListener());
        this.http2 = http2;
        this.guard = guard;
        this.account = budget.open(MemoryBudget.Use.SUBSCRIPTIONS);
        this.costKey = http2.connection().newKey();
    }

    /** Puts a guard in front of the connection's frame listener. Must be called before the first request. */
    static void install(
            ChannelHandlerContext context, Http2ConnectionHandler http2, ConnectionGuard guard, MemoryBudget budget) {
        Http2Guard installed = new Http2Guard(http2, guard, budget);
        guard.observeHttp2();
        http2.decoder().frameListener(installed);
        http2.connection().addListener(new Http2ConnectionAdapter() {
            @Override
            public void onStreamClosed(Http2Stream stream) {
                installed.release(stream);
            }
        });
        context.channel().closeFuture().addListener(closed -> installed.account.close());
        Http2Stream upgraded = http2.connection().stream(Http2CodecUtil.HTTP_UPGRADE_STREAM_ID);
        if (upgraded != null) {
            context.pipeline().addBefore(context.name(), null, installed.new UpgradedRequest(context, upgraded));
        }
    }

    /** Guards the request with {@code Upgrade: h2c}. Vert.x passes it through the pipeline, so no frame listener sees it. */
    private final class UpgradedRequest extends ChannelInboundHandlerAdapter {
        private final ChannelHandlerContext http2Context;
        private final Http2Stream stream;
        private long bodyBytes;

        UpgradedRequest(ChannelHandlerContext http2Context, Http2Stream stream) {
            this.http2Context = http2Context;
            this.stream = stream;
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object frame) {
            if (frame instanceof Http2HeadersFrame head
                    ? admitHead(head.headers())
                    : admitBody((Http2DataFrame) frame)) {
                context.fireChannelRead(frame);
            }
            if (frame instanceof Http2DataFrame data && data.isEndStream()) {
                context.pipeline().remove(this);
            }
        }

        /** Vert.x upgrades even a request that the HTTP/1 decoder has rejected. */
        private boolean admitHead(Http2Headers headers) {
            if (headers.contains("content-length") && headers.getLong("content-length") == null) {
                reset(http2Context, stream, Http2Error.PROTOCOL_ERROR);
                return false;
            }
            return admit(http2Context, stream.id(), headers);
        }

        /** The body has no flow control, so Vert.x keeps all of it while the request is paused. */
        private boolean admitBody(Http2DataFrame data) {
            int bytes = data.content().readableBytes();
            guard.onDecoded(bytes);
            bodyBytes += bytes;
            return stream.getProperty(costKey) != null
                    && !stream.isResetSent()
                    && (bodyBytes <= PortListener.STREAM_WINDOW_BYTES || charge(http2Context, stream, bytes));
        }
    }

    /** Returns whether the headers may be passed on. */
    private boolean admit(ChannelHandlerContext context, int streamId, Http2Headers headers) {
        long headerBytes = ConnectionGuard.headerBytes(headers);
        guard.onDecoded(headerBytes + SMALL_FRAME_BYTES);
        Http2Stream stream = http2.connection().stream(streamId);
        if (stream == null || stream.getProperty(costKey) != null) {
            return true;
        }
        // The headers of an ordinary call are part of STREAM_BYTES.
        long streamCost =
                Math.max(STREAM_BYTES, headerBytes + (long) headers.size() * ConnectionGuard.FIELD_OVERHEAD_BYTES);
        if (!charge(context, stream, streamCost)) {
            return false;
        }
        guard.onRequestStarted();
        return true;
    }

    /** Adds to the cost of a stream. If that does not fit, it resets the stream and returns false. */
    private boolean charge(ChannelHandlerContext context, Http2Stream stream, long bytes) {
        long missing = cost + bytes - FREE_BYTES - account.bytes();
        if (missing > 0 && !account.tryReserve(Math.max(missing, STEP_BYTES))) {
            account.countExceeded();
            reset(context, stream, Http2Error.ENHANCE_YOUR_CALM);
            return false;
        }
        cost += bytes;
        Long before = stream.getProperty(costKey);
        stream.setProperty(costKey, before == null ? bytes : before + bytes);
        return true;
    }

    private void reset(ChannelHandlerContext context, Http2Stream stream, Http2Error error) {
        ChannelFuture unused = http2.resetStream(context, stream.id(), error.code(), context.newPromise());
    }

    /** Counts a connection error if its cause is headers far above the limit, for which Netty has no exception class. */
    static void countIfHeadersTooLarge(Throwable failure) {
        if (failure instanceof Http2Exception
                && String.valueOf(failure.getMessage()).startsWith("Header size exceeded")) {
            TransportLimits.HTTP2_HEADERS.count();
        }
    }

    private void release(Http2Stream stream) {
        Long streamCost = stream.removeProperty(costKey);
        if (streamCost != null) {
            cost -= streamCost;
            long spare = account.bytes() - Math.max(0, cost - FREE_BYTES);
            if (spare > 2 * STEP_BYTES || (cost == 0 && spare > 0)) {
                account.release(spare);
            }
            guard.onRequestEnded();
        } else if (stream.isHeadersSent() && stream.isResetSent()) {
            // No listener has seen this stream: Netty has responded with 431 and reset it.
            TransportLimits.HTTP2_HEADERS.count();
        }
    }

    @Override
    public void onHeadersRead(
            ChannelHandlerContext context, int streamId, Http2Headers headers, int padding, boolean endOfStream)
            throws Http2Exception {
        if (admit(context, streamId, headers)) {
            super.onHeadersRead(context, streamId, headers, padding, endOfStream);
        }
    }

    @Override
    public void onHeadersRead(
            ChannelHandlerContext context,
            int streamId,
            Http2Headers headers,
            int streamDependency,
            short weight,
            boolean exclusive,
            int padding,
            boolean endOfStream)
            throws Http2Exception {
        if (admit(context, streamId, headers)) {
            super.onHeadersRead(context, streamId, headers, streamDependency, weight, exclusive, padding, endOfStream);
        }
    }

    @Override
    public int onDataRead(ChannelHandlerContext context, int streamId, ByteBuf data, int padding, boolean endOfStream)
            throws Http2Exception {
        guard.onDecoded((long) data.readableBytes() + padding + SMALL_FRAME_BYTES);
        return super.onDataRead(context, streamId, data, padding, endOfStream);
    }

    @Override
    public void onRstStreamRead(ChannelHandlerContext context, int streamId, long errorCode) throws Http2Exception {
        guard.onDecoded(SMALL_FRAME_BYTES);
        super.onRstStreamRead(context, streamId, errorCode);
    }

    @Override
    public void onSettingsRead(ChannelHandlerContext context, Http2Settings settings) throws Http2Exception {
        guard.onDecoded(SMALL_FRAME_BYTES);
        super.onSettingsRead(context, settings);
    }

    @Override
    public void onSettingsAckRead(ChannelHandlerContext context) throws Http2Exception {
        guard.onDecoded(SMALL_FRAME_BYTES);
        super.onSettingsAckRead(context);
    }

    @Override
    public void onPingRead(ChannelHandlerContext context, long data) throws Http2Exception {
        guard.onDecoded(SMALL_FRAME_BYTES);
        super.onPingRead(context, data);
    }

    @Override
    public void onPingAckRead(ChannelHandlerContext context, long data) throws Http2Exception {
        guard.onDecoded(SMALL_FRAME_BYTES);
        super.onPingAckRead(context, data);
    }

    @Override
    public void onWindowUpdateRead(ChannelHandlerContext context, int streamId, int increment) throws Http2Exception {
        guard.onDecoded(SMALL_FRAME_BYTES);
        super.onWindowUpdateRead(context, streamId, increment);
    }
}
