package io.fairlead.server.transport;

import io.fairlead.server.limits.MemoryBudget;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.websocketx.WebSocketFrame;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.AttributeKey;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Bounds what an HTTP connection holds before a handler sees a request: unfinished headers and frames in the decoder,
 * and pipelined requests. It compares the bytes that enter the decoder with what comes out, charges the difference to
 * the memory budget, and closes a connection that does not finish its headers in time.
 *
 * <p><b>Threads:</b> the connection's event loop.
 */
final class ConnectionGuard extends ChannelInboundHandlerAdapter {
    /** The heap that a parsed header takes in addition to its text. */
    static final int FIELD_OVERHEAD_BYTES = 128;

    private static final AttributeKey<ConnectionGuard> KEY = AttributeKey.valueOf(ConnectionGuard.class, "guard");
    private static final int REQUEST_OVERHEAD_BYTES = 512;
    /** Less than this is not charged. It may be framing that the decoder has consumed. */
    private static final int FREE_BYTES = 2 << 10;

    private final Channel channel;
    private final MemoryBudget.Account account;
    private final MemoryBudget.Account largeHead;
    private @Nullable Future<?> deadline;
    private boolean isHttp2;
    private int activeRequests;
    /** The requests that the HTTP/1 decoder has produced and that have not started. */
    private int queuedRequests;

    private long queuedCost;
    private long unfinishedBytes;
    private long unfinishedLines;
    /** The bytes that came out of the decoder during the current read; -1 if nothing did. */
    private long decodedBytes;

    private ConnectionGuard(Channel channel, MemoryBudget budget) {
        this.channel = channel;
        this.account = budget.open(MemoryBudget.Use.REQUESTS, () -> ConnectionLimiter.close(channel));
        this.largeHead = budget.open(MemoryBudget.Use.SUBSCRIPTIONS, () -> ConnectionLimiter.close(channel));
    }

    /** Returns the guard of a connection. The first call installs it, behind TLS if there is any. */
    static ConnectionGuard of(Channel channel, MemoryBudget budget) {
        ConnectionGuard guard = channel.attr(KEY).get();
        if (guard == null) {
            guard = new ConnectionGuard(channel, budget);
            channel.attr(KEY).set(guard);
            ChannelPipeline pipeline = channel.pipeline();
            ChannelHandlerContext tls = pipeline.context(SslHandler.class);
            ChannelPipeline unused =
                    tls == null ? pipeline.addFirst(guard) : pipeline.addAfter(tls.name(), null, guard);
        }
        return guard;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        startDeadline();
        channel.closeFuture().addListener(closed -> {
            cancelDeadline();
            account.close();
            largeHead.close();
        });
    }

    /** Starts observing the HTTP/1 decoder. Without TLS, Vert.x reports a connection after its first headers. */
    void observeHttp1(boolean hasDecodedHeaders) {
        if (hasDecodedHeaders) {
            decodedBytes = Long.MAX_VALUE / 2;
        }
        channel.pipeline().addAfter("httpDecoder", null, new ChannelInboundHandlerAdapter() {
            @Override
            public void channelRead(ChannelHandlerContext context, Object message) {
                onHttp1Message(message);
                context.fireChannelRead(message);
            }
        });
    }

    private void onHttp1Message(Object message) {
        long bytes = 0;
        long overhead = FIELD_OVERHEAD_BYTES;
        if (message instanceof HttpRequest request) {
            queuedRequests++;
            bytes = request.uri().length() + headerBytes(request.headers());
            overhead = REQUEST_OVERHEAD_BYTES + (long) request.headers().size() * FIELD_OVERHEAD_BYTES;
        } else if (message instanceof HttpContent content) {
            bytes = content.content().readableBytes();
        } else if (message instanceof WebSocketFrame frame) {
            bytes = frame.content().readableBytes();
        }
        queuedCost += queuedRequests > 0 ? bytes + overhead : 0;
        onDecoded(bytes);
    }

    /** Returns the size of headers on the wire. */
    static long headerBytes(Iterable<? extends Map.Entry<? extends CharSequence, ? extends CharSequence>> headers) {
        long bytes = 0;
        for (Map.Entry<? extends CharSequence, ? extends CharSequence> field : headers) {
            bytes += field.getKey().length() + field.getValue().length() + 4L;
        }
        return bytes;
    }

    /** Records that the decoder has produced something from about this many bytes. */
    void onDecoded(long bytes) {
        decodedBytes = Math.max(0, decodedBytes) + bytes;
    }

    /** Records that a request or an HTTP/2 stream has started. */
    void onRequestStarted() {
        if (queuedRequests > 0 && --queuedRequests == 0) {
            queuedCost = 0;
            account.release(Math.max(0, account.bytes() - unfinishedCost()));
        }
        if (activeRequests++ == 0) {
            ConnectionLimiter.of(channel).setIdle(false);
            largeHead.setBusy(true);
            cancelDeadline();
        }
    }

    /**
     * Reserves memory for large HTTP/1 headers, or throws. It is kept until the connection closes, as is the buffer of
     * Netty's decoder, but an idle connection loses it when memory is short.
     */
    void reserveForLargeHead(long cost) {
        largeHead.reserve(Math.max(0, cost - largeHead.bytes()));
    }

    /** Records that a request or an HTTP/2 stream has ended. */
    void onRequestEnded() {
        if (--activeRequests == 0) {
            ConnectionLimiter.of(channel).setIdle(true);
            largeHead.setBusy(false);
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (!(message instanceof ByteBuf in)) {
            context.fireChannelRead(message);
            return;
        }
        int bytes = in.readableBytes();
        int lines = isHttp2 ? 0 : countLines(in);
        decodedBytes = -1;
        context.fireChannelRead(in);
        if (decodedBytes < 0) {
            unfinishedBytes += bytes;
            unfinishedLines += lines;
        } else {
            unfinishedBytes = Math.max(0, bytes - decodedBytes);
            unfinishedLines = Math.min(lines, unfinishedBytes / 3);
            cancelDeadline();
        }
        if (activeRequests == 0 && isUnfinished()) {
            startDeadline();
        }
        long change = unfinishedCost() + (queuedCost > FREE_BYTES ? queuedCost : 0) - account.bytes();
        if (change < 0) {
            account.release(-change);
        } else if (change > 0) {
            account.markProgress(bytes);
            if (!account.tryReserve(change) && channel.isOpen()) {
                account.countExceeded();
                ConnectionLimiter.close(channel);
            }
        }
    }

    /** HTTP/2 has small frames that no listener hears, such as the reset of a stream that has ended. */
    private boolean isUnfinished() {
        return unfinishedBytes > FREE_BYTES || (decodedBytes < 0 && !isHttp2);
    }

    /** Records that the connection uses HTTP/2, whose headers stay compressed until they are complete. */
    void observeHttp2() {
        isHttp2 = true;
        onDecoded(0);
        cancelDeadline();
    }

    private static int countLines(ByteBuf in) {
        int lines = 0;
        int end = in.writerIndex();
        for (int at = in.indexOf(in.readerIndex(), end, (byte) '\n');
                at >= 0;
                at = in.indexOf(at + 1, end, (byte) '\n')) {
            lines++;
        }
        return lines;
    }

    /** The decoder keeps the bytes and a copy of the current line, and an object for each finished one. */
    private long unfinishedCost() {
        long cost = 2 * unfinishedBytes + unfinishedLines * FIELD_OVERHEAD_BYTES;
        return cost > 2 * FREE_BYTES ? cost : 0;
    }

    private void startDeadline() {
        if (deadline == null && channel.isOpen()) {
            deadline = channel.eventLoop()
                    .schedule(
                            () -> {
                                TransportLimits.HEAD_SECONDS.count();
                                ConnectionLimiter.close(channel);
                            },
                            TransportLimits.HEAD_SECONDS.max(),
                            TimeUnit.SECONDS);
        }
    }

    private void cancelDeadline() {
        if (deadline != null) {
            deadline.cancel(false);
            deadline = null;
        }
    }
}
