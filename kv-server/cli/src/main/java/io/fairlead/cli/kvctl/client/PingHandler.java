package io.fairlead.cli.kvctl.client;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http2.DefaultHttp2PingFrame;
import io.netty.util.concurrent.Future;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * Detects a member that disappeared without closing the connection, for example after a power failure. It closes a
 * connection that receives nothing, not even a response to a ping.
 *
 * <p><b>Threads:</b> the connection's event loop.
 */
final class PingHandler extends ChannelInboundHandlerAdapter {
    /** The minimum ping interval. Servers disconnect clients that ping more often. */
    private static final long SHORTEST_PERIOD_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final long periodNanos;
    private final long timeoutNanos;
    private long lastReceivedNanos = System.nanoTime();

    /**
     * Creates the handler.
     *
     * @param period the interval between pings
     * @param timeout the timeout for the response to a ping
     */
    PingHandler(Duration period, Duration timeout) {
        this.periodNanos = Math.max(SHORTEST_PERIOD_NANOS, period.toNanos());
        this.timeoutNanos = timeout.toNanos();
    }

    @Override
    public void channelActive(ChannelHandlerContext ctx) {
        Future<?> unused = ctx.executor()
                .scheduleAtFixedRate(() -> pingOrClose(ctx), periodNanos, periodNanos, TimeUnit.NANOSECONDS);
        ctx.fireChannelActive();
    }

    private void pingOrClose(ChannelHandlerContext ctx) {
        if (System.nanoTime() - lastReceivedNanos > periodNanos + timeoutNanos) {
            Future<?> unused = ctx.close();
        } else if (ctx.channel().isActive()) {
            Future<?> unused = ctx.writeAndFlush(new DefaultHttp2PingFrame(0));
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object frame) {
        lastReceivedNanos = System.nanoTime();
        ctx.fireChannelRead(frame);
    }
}
