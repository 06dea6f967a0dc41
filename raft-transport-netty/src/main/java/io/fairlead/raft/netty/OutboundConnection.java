package io.fairlead.raft.netty;

import io.fairlead.raft.netty.codec.FrameAssembler;
import io.fairlead.raft.netty.codec.HandshakeCodec;
import io.fairlead.raft.netty.codec.HandshakeRefusal;
import io.fairlead.raft.netty.codec.Hello;
import io.fairlead.raft.netty.codec.HelloReply;
import io.fairlead.raft.netty.codec.MalformedFrameException;
import io.fairlead.raft.netty.codec.Wire;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.netty.util.ReferenceCountUtil;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.ScheduledFuture;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Establishes one outbound connection for a {@link Link}. It sends the handshake, waits for the response, and then
 * reports changes of the connection's state to the link. The peer sends nothing else on this connection.
 */
@SuppressWarnings("FutureReturnValueIgnored") // Netty futures can be ignored: a failed operation closes the channel.
final class OutboundConnection extends ChannelInboundHandlerAdapter {
    private static final Logger LOG = LoggerFactory.getLogger(OutboundConnection.class);
    private static final WriteBufferWaterMark WATER_MARK = new WriteBufferWaterMark(64 << 10, 256 << 10);

    private final TransportContext context;
    private final Link link;
    private final EventLoop loop;
    private final FrameAssembler assembler = new FrameAssembler(Wire.MAX_HANDSHAKE_BYTES);
    private @Nullable ScheduledFuture<?> handshakeTimer;
    private @Nullable Channel channel;
    private boolean aborted;
    private boolean responseReceived;
    private String closeCause = "closed by the peer";

    OutboundConnection(TransportContext context, Link link, EventLoop loop) {
        this.context = context;
        this.link = link;
        this.loop = loop;
    }

    /**
     * Starts connecting, and reports the result to the link.
     *
     * @param attempt the attempt number, which selects one of the peer's addresses
     */
    void dial(int attempt) {
        Peer.Target target = link.peer().selectAddressForAttempt(attempt);
        Address address = target.formatAddresses();
        if (address.isUnixSocket()) {
            loop.execute(() -> {
                if (!aborted) {
                    connect(context.io().unixSocketAddress(address.host()), address);
                }
            });
            return;
        }
        Future<InetSocketAddress> resolved = context.resolver().resolve(address, target.attempt(), loop);
        resolved.addListener((Future<InetSocketAddress> done) -> {
            if (!done.isSuccess()) {
                link.onConnectionEnded(this, "cannot resolve " + address.host() + ": " + done.cause());
            } else if (!aborted) {
                connect(done.getNow(), address);
            }
        });
    }

    /** Returns whether the socket is connected. The handshake may still be in progress. */
    boolean isConnected() {
        return channel != null && channel.isActive();
    }

    /** Cancels the connection attempt, or closes the connection if it is established. */
    void abort() {
        aborted = true;
        if (channel != null) {
            channel.close();
        }
    }

    private void connect(SocketAddress target, Address asConfigured) {
        NettyTransportConfig config = context.config();
        Bootstrap bootstrap = new Bootstrap().group(loop);
        context.io()
                .configureSocketOptions(
                        bootstrap, asConfigured, config.deadPeerTimeout().toMillis());
        bootstrap
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, (int)
                        config.connectTimeout().toMillis())
                .option(ChannelOption.WRITE_BUFFER_WATER_MARK, WATER_MARK)
                .handler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        config.tls()
                                .ifPresent(
                                        tls -> channel.pipeline().addLast(tls.newClientHandler(channel, asConfigured)));
                        channel.pipeline().addLast(OutboundConnection.this);
                    }
                });
        ChannelFuture connecting = bootstrap.connect(target);
        channel = connecting.channel();
        connecting.addListener((ChannelFuture done) -> {
            if (!done.isSuccess()) {
                // The native transport puts the system call and its error number before the reason.
                link.onConnectionEnded(
                        this,
                        String.valueOf(done.cause()).replaceFirst(".*(Connection refused|No route to host).*", "$1"));
            }
        });
    }

    @Override
    public void channelActive(ChannelHandlerContext ctx) {
        handshakeTimer = ctx.executor()
                .schedule(
                        () -> close(ctx, "the handshake timed out"),
                        context.config().handshakeTimeout().toNanos(),
                        TimeUnit.NANOSECONDS);
        if (context.config().tls().isEmpty()) {
            sendHandshake(ctx);
        }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        if (event instanceof SslHandshakeCompletionEvent completion) {
            if (completion.isSuccess()) {
                sendHandshake(ctx);
            } else {
                failHandshake(ctx, "TLS: " + Tls.explain(completion.cause()));
            }
        }
    }

    private void sendHandshake(ChannelHandlerContext ctx) {
        NettyTransportConfig config = context.config();
        Hello hello = new Hello(
                Wire.MIN_VERSION,
                Wire.MAX_VERSION,
                0,
                config.clusterId(),
                config.memberId(),
                config.incarnation().getAsLong(),
                link.peer().memberId(),
                link.lane().wireNumber(),
                config.advertisedAddress());
        ByteBuf out = ctx.alloc().ioBuffer();
        HandshakeCodec.encode(hello, out);
        ctx.writeAndFlush(out, ctx.voidPromise());
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        ByteBuf in = (ByteBuf) message;
        try {
            assembler.readFrames(in, frame -> {
                if (responseReceived) {
                    throw new IllegalStateException("the peer sent unexpected data after its handshake response: check"
                            + " that its address is the peer port of a member");
                }
                responseReceived = true;
                onHandshakeResponse(ctx, HandshakeCodec.decodeReply(frame));
            });
        } finally {
            ReferenceCountUtil.release(in);
        }
    }

    private void onHandshakeResponse(ChannelHandlerContext ctx, HelloReply reply) {
        if (handshakeTimer != null) {
            handshakeTimer.cancel(false);
        }
        String problem = validateHandshakeResponse(reply);
        String logKey = "refused by " + link.peer().memberId();
        if (problem.isEmpty()) {
            context.logSuppressor().reset(logKey);
            link.onHandshakeAccepted(this, ctx.channel(), reply);
            return;
        }
        context.counters().handshakesRefusedByPeers.increment();
        if (context.logSuppressor().recordOccurrence(logKey, System.nanoTime())) {
            LOG.warn(
                    "peer rejected the connection: peer={} address={} code={} reason={}",
                    link.peer().memberId(),
                    link.peer().formatAddresses(),
                    reply.refusal(),
                    problem);
        }
        link.onHandshakeRejected(this);
        failHandshake(ctx, "rejected: " + problem);
    }

    /**
     * Returns the reason why the connection cannot be used, or an empty string. A response that accepts the connection
     * is validated too.
     */
    private String validateHandshakeResponse(HelloReply reply) {
        NettyTransportConfig config = context.config();
        if (reply.refusal() != HandshakeRefusal.NONE) {
            return reply.reason();
        }
        if (reply.version() < Wire.MIN_VERSION || reply.version() > Wire.MAX_VERSION) {
            return "the peer chose protocol version " + reply.version() + ", which was not offered";
        }
        if (reply.clusterId() != config.clusterId()
                || reply.memberId() != link.peer().memberId()) {
            return "the peer is member " + reply.memberId() + " of cluster " + Long.toHexString(reply.clusterId());
        }
        return reply.maxFrameBytes() > 0 ? "" : "the peer announced an invalid maximum frame size";
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext ctx) {
        if (ctx.channel().isWritable()) {
            link.writeQueuedMessages();
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        if (handshakeTimer != null) {
            handshakeTimer.cancel(false);
        }
        link.onConnectionEnded(this, closeCause);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        if (cause instanceof MalformedFrameException malformed) {
            (malformed.isOversized() ? context.counters().oversizedFrames : context.counters().malformedFrames)
                    .increment();
        }
        // With TLS 1.3, a peer's rejection of our certificate arrives after the handshake has completed on this side.
        if (cause instanceof DecoderException) {
            failHandshake(ctx, "TLS: " + Tls.explain(cause));
        } else {
            close(ctx, String.valueOf(cause));
        }
    }

    /** Closes the connection, and records why the handshake with a reachable peer failed. */
    private void failHandshake(ChannelHandlerContext ctx, String cause) {
        link.peer().onHandshakeFailed(cause);
        close(ctx, cause);
    }

    private void close(ChannelHandlerContext ctx, String cause) {
        closeCause = cause;
        ctx.close();
    }
}
