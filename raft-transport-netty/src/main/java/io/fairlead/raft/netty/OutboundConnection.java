package io.fairlead.raft.netty;

import io.fairlead.raft.netty.codec.FrameAssembler;
import io.fairlead.raft.netty.codec.HandshakeCodec;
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
import java.nio.channels.ClosedChannelException;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * Establishes one outbound connection. It sends the handshake, waits for the response, and reports changes of the
 * connection's state to its owner. The peer sends nothing else on this connection.
 */
@SuppressWarnings("FutureReturnValueIgnored") // Netty futures can be ignored: a failed operation closes the channel.
final class OutboundConnection extends ChannelInboundHandlerAdapter {
    /** The user of a connection. It is called on the connection's event loop. */
    interface Owner {
        /** Creates the handshake request for a connection that has the given local address. */
        Hello createHello(SocketAddress local);

        /** Handles the handshake response, which may be a rejection. */
        void onReply(OutboundConnection source, Channel channel, HelloReply reply);

        /** Called when the attempt has failed or the connection has closed. */
        void onConnectionEnded(OutboundConnection source, Ending ending, String cause);

        /** Called when the socket accepts data again. */
        default void writeQueuedMessages() {}
    }

    /** How a connection ended, from the least to the most informative. */
    enum Ending {
        /** Nothing responded, or an established connection was closed. */
        UNREACHABLE,
        /** The name lookup or the handshake failed, which may be temporary. */
        FAILED,
        /** One side does not accept the other, so another attempt would fail too. */
        REJECTED
    }

    private static final WriteBufferWaterMark WATER_MARK = new WriteBufferWaterMark(64 << 10, 256 << 10);

    private final TransportContext context;
    private final Owner owner;
    private final Address address;
    private final EventLoop loop;
    private final FrameAssembler assembler = new FrameAssembler(Wire.MAX_REPLY_BYTES);
    private @Nullable ScheduledFuture<?> handshakeTimer;
    private @Nullable Channel channel;
    private boolean aborted;
    private boolean responseReceived;
    private boolean ended;

    OutboundConnection(TransportContext context, Owner owner, Address address, EventLoop loop) {
        this.context = context;
        this.owner = owner;
        this.address = address;
        this.loop = loop;
    }

    Address address() {
        return address;
    }

    /**
     * Starts connecting, and reports the result to the owner.
     *
     * @param attempt the attempt number, which selects one of the host's IP addresses
     */
    void dial(int attempt) {

        if (address.isUnixSocket()) {
            loop.execute(() -> {
                if (!aborted) {
                    connect(context.io().unixSocketAddress(address.host()));
                }
            });
            return;
        }
        Future<InetSocketAddress> resolved = context.resolver().resolve(address, attempt, loop);
        resolved.addListener((Future<InetSocketAddress> done) -> {
            if (!done.isSuccess()) {
                end(Ending.FAILED, "cannot resolve " + address.host() + ": " + done.cause());
            } else if (!aborted) {
                connect(done.getNow());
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

    private void connect(SocketAddress target) {
        NettyTransportConfig config = context.config();
        Bootstrap bootstrap = new Bootstrap().group(loop);
        context.io()
                .configureSocketOptions(
                        bootstrap, address, config.deadPeerTimeout().toMillis());
        bootstrap
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, (int)
                        config.connectTimeout().toMillis())
                .option(ChannelOption.WRITE_BUFFER_WATER_MARK, WATER_MARK)
                .handler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        config.tls()
                                .ifPresent(tls -> channel.pipeline().addLast(tls.newClientHandler(channel, address)));
                        channel.pipeline().addLast(OutboundConnection.this);
                    }
                });
        ChannelFuture connecting = bootstrap.connect(target);
        channel = connecting.channel();
        connecting.addListener((ChannelFuture done) -> {
            if (!done.isSuccess()) {
                // The native transport puts the system call and its error number before the reason.
                end(
                        Ending.UNREACHABLE,
                        String.valueOf(done.cause()).replaceFirst(".*(Connection refused|No route to host).*", "$1"));
            }
        });
    }

    @Override
    public void channelActive(ChannelHandlerContext ctx) {
        handshakeTimer = ctx.executor()
                .schedule(
                        () -> end(Ending.FAILED, "the handshake timed out"),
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
                onFailure(completion.cause());
            }
        }
    }

    private void sendHandshake(ChannelHandlerContext ctx) {
        Hello hello = owner.createHello(ctx.channel().localAddress());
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
                cancelHandshakeTimer();
                owner.onReply(this, ctx.channel(), HandshakeCodec.decodeReply(frame));
            });
        } finally {
            ReferenceCountUtil.release(in);
        }
    }

    private void cancelHandshakeTimer() {
        if (handshakeTimer != null) {
            handshakeTimer.cancel(false);
        }
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext ctx) {
        if (ctx.channel().isWritable()) {
            owner.writeQueuedMessages();
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        onClosedByPeer("closed by the peer");
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        if (cause instanceof MalformedFrameException malformed) {
            (malformed.isOversized() ? context.counters().oversizedFrames : context.counters().malformedFrames)
                    .increment();
        }
        onFailure(cause);
    }

    private void onFailure(Throwable cause) {
        // With TLS 1.3, a peer's rejection of our certificate arrives after the handshake has completed on this side.
        Optional<String> rejection = Tls.describeRejection(cause);
        if (rejection.isPresent()) {
            end(Ending.REJECTED, "TLS: " + rejection.get());
        } else if (cause instanceof MalformedFrameException) {
            end(Ending.REJECTED, String.valueOf(cause.getMessage()));
        } else if (cause instanceof DecoderException || cause instanceof SSLException) {
            end(Ending.FAILED, "TLS: " + Tls.explain(cause));
        } else {
            onClosedByPeer(cause instanceof ClosedChannelException ? "closed by the peer" : cause.toString());
        }
    }

    private void onClosedByPeer(String cause) {
        if (responseReceived) {
            end(Ending.UNREACHABLE, cause);
        } else {
            end(
                    Ending.FAILED,
                    "the handshake ended without a response (" + cause
                            + "); if this persists, check that this is the peer port of a member that "
                            + (context.config().tls().isPresent()
                                    ? "uses TLS and trusts the certificate of this member"
                                    : "does not require TLS"));
        }
    }

    /** Closes the connection. Only the first cause is reported, because later ones are its consequences. */
    void end(Ending ending, String cause) {
        if (!ended) {
            ended = true;
            cancelHandshakeTimer();
            abort();
            // A write can fail at once, and its caller must not see the state change.
            loop.execute(() -> owner.onConnectionEnded(this, ending, cause));
        }
    }
}
