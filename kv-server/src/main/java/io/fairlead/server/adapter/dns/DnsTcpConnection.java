package io.fairlead.server.adapter.dns;

import io.fairlead.server.limits.MemoryBudget;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.FixedRecvByteBufAllocator;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.LengthFieldBasedFrameDecoder;
import io.netty.handler.codec.LengthFieldPrepender;
import io.netty.handler.codec.TooLongFrameException;
import io.netty.handler.timeout.ReadTimeoutException;
import io.netty.handler.timeout.ReadTimeoutHandler;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Answers the queries of one TCP connection in order. Nothing more is read or answered while a response is unread, so a
 * connection holds at most one response and one buffer of queries.
 */
final class DnsTcpConnection extends SimpleChannelInboundHandler<ByteBuf> {
    private static final int PREFIX_BYTES = 2;

    /** After this time, other clients are served before the next query of this one. */
    private static final long TURN_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    private final Channel channel;
    private final Function<byte[], Optional<byte[]>> resolver;
    private final MemoryBudget.Account unread;
    private final Queue<byte[]> queries = new ArrayDeque<>();
    private boolean isPaused;

    private DnsTcpConnection(Channel channel, MemoryBudget budget, Function<byte[], Optional<byte[]>> resolver) {
        this.channel = channel;
        this.resolver = resolver;
        unread = budget.open(MemoryBudget.Use.RESPONSES, this::disconnect);
    }

    /** Serves a channel. {@code resolver} returns the response to a query, or empty to close the connection. */
    static void serve(Channel channel, MemoryBudget budget, Function<byte[], Optional<byte[]>> resolver) {
        int maxBytes = DnsLimits.QUERY.maxInt();
        channel.config().setRecvByteBufAllocator(new FixedRecvByteBufAllocator(maxBytes).maxMessagesPerRead(1));
        channel.pipeline()
                .addLast(
                        new LengthFieldBasedFrameDecoder(maxBytes + PREFIX_BYTES, 0, PREFIX_BYTES, 0, PREFIX_BYTES),
                        // After the decoder, so that single bytes do not extend the deadline.
                        new ReadTimeoutHandler(DnsLimits.QUERY_TIME.maxInt()),
                        new LengthFieldPrepender(PREFIX_BYTES),
                        new DnsTcpConnection(channel, budget, resolver));
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, ByteBuf query) {
        if (!channel.isOpen() || DnsLimits.QUEUED.isExceededBy(queries.size() + 1L)) {
            disconnect();
        } else {
            queries.add(ByteBufUtil.getBytes(query));
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        if (!isPaused) {
            answerQueued();
        }
    }

    private void answerQueued() {
        long start = System.nanoTime();
        isPaused = false;
        while (!isPaused && !queries.isEmpty() && channel.isOpen()) {
            if (System.nanoTime() - start > TURN_NANOS) {
                isPaused = true;
                resumeLater();
            } else {
                resolver.apply(queries.remove()).ifPresentOrElse(this::send, this::disconnect);
            }
        }
        channel.config().setAutoRead(!isPaused);
    }

    private void send(byte[] response) {
        ChannelFuture sent = channel.writeAndFlush(Unpooled.wrappedBuffer(response));
        if (!sent.isDone()) {
            isPaused = true;
            unread.charge(response.length);
            sent.addListener(done -> {
                unread.release(response.length);
                resumeLater();
            });
        }
    }

    /** Unlike a submitted task, a scheduled one runs only after the loop has polled its sockets. */
    private void resumeLater() {
        var unused = channel.eventLoop().schedule(this::answerQueued, 0, TimeUnit.NANOSECONDS);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        if (cause instanceof TooLongFrameException) {
            DnsLimits.QUERY.count();
        } else if (cause instanceof ReadTimeoutException) {
            DnsLimits.QUERY_TIME.count();
        }
        disconnect();
    }

    /** May be called on any thread. */
    private void disconnect() {
        var unused = channel.close();
    }
}
