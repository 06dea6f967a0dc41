package io.fairlead.raft.netty;

import io.fairlead.raft.message.RaftMessage;
import io.fairlead.raft.netty.codec.Frame;
import io.fairlead.raft.netty.codec.FrameAssembler;
import io.fairlead.raft.netty.codec.HandshakeCodec;
import io.fairlead.raft.netty.codec.HandshakeRefusal;
import io.fairlead.raft.netty.codec.Hello;
import io.fairlead.raft.netty.codec.HelloReply;
import io.fairlead.raft.netty.codec.MalformedFrameException;
import io.fairlead.raft.netty.codec.MessageDecoder;
import io.fairlead.raft.netty.codec.Wire;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.DecoderException;
import io.netty.util.concurrent.ScheduledFuture;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An inbound connection from a peer. It accepts or rejects the handshake, then decodes messages and passes them to the
 * receiver.
 *
 * <p><b>Threads:</b> confined to the connection's event loop.
 */
@SuppressWarnings("FutureReturnValueIgnored") // Netty futures can be ignored: a failed operation closes the channel.
final class InboundConnection {
    private static final Logger LOG = LoggerFactory.getLogger(InboundConnection.class);

    private final TransportContext context;
    private final Acceptor acceptor;
    private final HandshakeResponder responder;
    private final ChannelHandlerContext ctx;
    private final FrameAssembler assembler = new FrameAssembler(Wire.MAX_HANDSHAKE_BYTES);
    private final FrameAssembler.Sink sink = this::onFrame;
    private final ScheduledFuture<?> handshakeTimer;
    private @Nullable MessageDecoder decoder;
    private @Nullable Hello acceptedHello;
    private boolean helloReceived;
    private boolean closed;
    private int frames;

    InboundConnection(
            TransportContext context, Acceptor acceptor, HandshakeResponder responder, ChannelHandlerContext ctx) {
        this.context = context;
        this.acceptor = acceptor;
        this.responder = responder;
        this.ctx = ctx;
        long timeoutNanos = context.config().handshakeTimeout().toNanos();
        handshakeTimer = ctx.executor().schedule(this::close, timeoutNanos, TimeUnit.NANOSECONDS);
    }

    void onBytes(ByteBuf in) {
        if (closed) {
            return;
        }
        context.counters().bytesReceived.add(in.readableBytes());
        PeerCounters sender = senderCounters();
        if (sender != null) {
            sender.bytesReceived.add(in.readableBytes());
        }
        try {
            assembler.readFrames(in, sink);
        } finally {
            context.counters().framesReceived.add(frames);
            frames = 0;
        }
    }

    private @Nullable PeerCounters senderCounters() {
        return acceptedHello == null ? null : context.counters().peers.get(acceptedHello.memberId());
    }

    private void onFrame(Frame frame) {
        if (closed) {
            return;
        }
        MessageDecoder messages = decoder;
        if (messages == null) {
            onHello(HandshakeCodec.decodeHello(frame));
            return;
        }
        RaftMessage message = messages.decode(frame);
        frames++;
        if (message == null) {
            context.counters().recordDrop(DropCause.UNKNOWN_MESSAGE);
        } else {
            context.receiver().onMessage(messages.lastDecodedGroupId(), messages.lastDecodedHistoryTag(), message);
        }
    }

    private void onHello(Hello hello) {
        if (helloReceived) {
            close(); // The peer must wait for the reply.
            return;
        }
        helloReceived = true;
        CompletableFuture<HelloReply> response = responder.respond(hello, Tls.peerCertificates(ctx.channel()));
        Executor executor = response.isDone() ? Runnable::run : ctx.executor();
        response.thenAcceptAsync(reply -> sendReply(hello, reply), executor)
                .exceptionallyAsync(
                        failure -> {
                            LOG.debug("cannot reply to a handshake: peer={}", hello.memberId(), failure);
                            close();
                            return null;
                        },
                        executor);
    }

    private void sendReply(Hello hello, HelloReply reply) {
        if (closed) {
            return;
        }
        ByteBuf out = ctx.alloc().ioBuffer();
        HandshakeCodec.encode(reply, out);
        boolean isRejected = reply.refusal() != HandshakeRefusal.NONE;
        if (isRejected) {
            acceptor.onHandshakeRejected(hello, ctx.channel().remoteAddress(), reply);
        }
        if (isRejected || hello.isCall()) {
            closed = true;
            ctx.writeAndFlush(out).addListener(ChannelFutureListener.CLOSE);
            return;
        }
        handshakeTimer.cancel(false);
        decoder = new MessageDecoder(hello.memberId(), context.config().memberId());
        acceptedHello = hello;
        assembler.setMaxFrameBytes(context.config().maxFrameBytes());
        ctx.writeAndFlush(out, ctx.voidPromise());
        acceptor.onHandshakeAccepted(hello, ctx.channel());
    }

    void onClosed() {
        closed = true;
        handshakeTimer.cancel(false);
        if (acceptedHello != null) {
            acceptor.onClosed(acceptedHello, ctx.channel());
        }
    }

    /** Counts an unrecoverable error, logs it at a level that depends on its cause, and closes the connection. */
    void onFailure(Throwable failure) {
        if (closed) {
            return;
        }
        PeerCounters sender = senderCounters();
        if (sender != null) {
            sender.receiveFailures.increment();
        }
        Object peer = acceptedHello == null ? "unknown" : acceptedHello.memberId();
        if (failure instanceof MalformedFrameException malformed) {
            (malformed.isOversized() ? context.counters().oversizedFrames : context.counters().malformedFrames)
                    .increment();
            warnUnlessSuppressed("malformed", peer, failure.getMessage());
        } else if (failure instanceof DecoderException) {
            context.counters().malformedFrames.increment();
            warnUnlessSuppressed("tls", peer, Tls.explain(failure));
        } else if (failure instanceof IOException) {
            LOG.debug("peer connection lost: peer={} cause={}", peer, failure.toString());
        } else {
            LOG.error(
                    "closing a peer connection after an unexpected error: member={} peer={}",
                    context.config().memberId(),
                    peer,
                    failure);
        }
        close();
    }

    private void warnUnlessSuppressed(String kind, Object peer, @Nullable String cause) {
        Object source = acceptedHello == null && ctx.channel().remoteAddress() instanceof InetSocketAddress remote
                ? remote.getHostString()
                : peer;
        if (context.logSuppressor().recordOccurrence(kind + " from " + source, System.nanoTime())) {
            LOG.warn(
                    acceptedHello == null
                            ? "rejected connection on peer endpoint: peer={} remote={} cause={}"
                            : "closing a peer connection: peer={} remote={} cause={}",
                    peer,
                    ctx.channel().remoteAddress(),
                    cause);
        }
    }

    private void close() {
        closed = true;
        ctx.close();
    }

    /** Forwards a channel's events to an {@link InboundConnection}. */
    static final class Handler extends ChannelInboundHandlerAdapter {
        private final TransportContext context;
        private final Acceptor acceptor;
        private final HandshakeResponder responder;
        private @Nullable InboundConnection inbound;
        private boolean hasRead;

        Handler(TransportContext context, Acceptor acceptor, HandshakeResponder responder) {
            this.context = context;
            this.acceptor = acceptor;
            this.responder = responder;
        }

        private InboundConnection requireConnection() {
            if (inbound == null) {
                throw new IllegalStateException("the handler is not in a pipeline");
            }
            return inbound;
        }

        @Override
        public void handlerAdded(ChannelHandlerContext ctx) {
            inbound = new InboundConnection(context, acceptor, responder, ctx);
        }

        @Override
        public void channelRead(ChannelHandlerContext ctx, Object message) {
            ByteBuf in = (ByteBuf) message;
            if (!hasRead && in.isReadable()) {
                hasRead = true;
                if (context.config().nonPeerHandler().isPresent() && isTextProtocol(in.getByte(in.readerIndex()))) {
                    handOffToTextProtocolHandler(
                            ctx, in, context.config().nonPeerHandler().get());
                    return;
                }
            }
            try {
                requireConnection().onBytes(in);
            } finally {
                in.release();
            }
        }

        /**
         * Returns whether the first byte indicates a text protocol such as HTTP. Those start with an uppercase word,
         * while peers start with {@link Wire#MAGIC}.
         */
        private static boolean isTextProtocol(byte first) {
            return first >= 'A' && first <= 'Z' && first != (byte) (Wire.MAGIC >> 24);
        }

        private void handOffToTextProtocolHandler(
                ChannelHandlerContext ctx, ByteBuf in, Consumer<ChannelPipeline> textProtocolHandler) {
            requireConnection().onClosed(); // Stop treating the channel as a peer connection.
            textProtocolHandler.accept(ctx.pipeline());
            ctx.fireChannelRead(in);
            ctx.pipeline().remove(this);
        }

        @Override
        public void channelInactive(ChannelHandlerContext ctx) {
            requireConnection().onClosed();
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext ctx, Throwable failure) {
            requireConnection().onFailure(failure);
        }
    }
}
