package io.fairlead.server.transport;

import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.timeout.IdleState;
import io.netty.handler.timeout.IdleStateEvent;
import io.netty.handler.timeout.IdleStateHandler;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends an HTTP/2 PING on an idle connection and closes it if nothing arrives in time, so that vanished clients do not
 * hold resources forever.
 *
 * <p><b>Threads:</b> the connection's event loop.
 */
final class KeepAliveHandler extends IdleStateHandler {
    private static final Logger LOG = LoggerFactory.getLogger(KeepAliveHandler.class);
    private static final long PING = 0x6661_6972_6c65_6164L;

    private final ChannelHandlerContext context;
    private final Http2ConnectionHandler http2;
    private final Duration timeout;
    /** Null unless a ping is unanswered. */
    private @Nullable Future<?> deadline;

    private KeepAliveHandler(
            ChannelHandlerContext context, Http2ConnectionHandler http2, Duration interval, Duration timeout) {
        super(interval.toMillis(), 0, 0, TimeUnit.MILLISECONDS);
        this.context = context;
        this.http2 = http2;
        this.timeout = timeout;
    }

    /**
     * Adds the handler to a connection.
     *
     * @param context the pipeline context of {@code http2}
     * @param interval the idle time after which a PING is sent
     * @param timeout how long to wait for the response
     */
    static void install(
            ChannelHandlerContext context, Http2ConnectionHandler http2, Duration interval, Duration timeout) {
        context.pipeline()
                .addBefore(context.name(), "idle-ping", new KeepAliveHandler(context, http2, interval, timeout));
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) throws Exception {
        if (deadline != null) {
            deadline.cancel(false); // any inbound data counts as a response
            deadline = null;
        }
        super.channelRead(ctx, message);
    }

    @Override
    protected void channelIdle(ChannelHandlerContext ctx, IdleStateEvent event) {
        if (event.state() != IdleState.READER_IDLE || deadline != null) {
            return;
        }
        Future<?> unused = http2.encoder().writePing(context, false, PING, context.newPromise());
        http2.flush(context);
        deadline = context.executor().schedule(this::closeUnresponsive, timeout.toMillis(), TimeUnit.MILLISECONDS);
    }

    private void closeUnresponsive() {
        LOG.debug(
                "closing a connection after a keepalive timeout: address={}",
                context.channel().remoteAddress());
        Future<?> unused = context.close();
    }
}
