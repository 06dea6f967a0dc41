package io.fairlead.server.service.healthcheck;

import io.fairlead.server.service.registry.Reachability;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelException;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.ConnectTimeoutException;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.FixedRecvByteBufAllocator;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ApplicationProtocolNames;
import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeTimeoutException;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.net.BindException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.UnsupportedAddressTypeException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import javax.net.ssl.SSLException;

/** Opens the connections of probes. <b>Threads:</b> any; the stages complete on the connection's event loop. */
final class ProbeConnector implements AutoCloseable {
    static final String TIMED_OUT = "timed out";

    /** The default cache has 20,480 sessions, each with its certificates. */
    private static final int TLS_SESSIONS = 1_024;

    private final EventLoopGroup loops = new MultiThreadIoEventLoopGroup(
            Math.max(1, Math.min(4, Runtime.getRuntime().availableProcessors() / 2)),
            new DefaultThreadFactory("probe", true),
            NioIoHandler.newFactory());
    private final Map<TlsOptions, SslContext> contexts = new ConcurrentHashMap<>();

    private record TlsOptions(boolean skipsVerification, boolean isHttp2) {}

    /** Connects to the first address that accepts. Each gets an equal part of the time that is left. */
    CompletionStage<Channel> connect(List<InetSocketAddress> addresses, long deadlineNanos) {
        long millis = Math.max(1, TimeUnit.NANOSECONDS.toMillis(deadlineNanos - System.nanoTime()) / addresses.size());
        CompletableFuture<Channel> connected = new CompletableFuture<>();
        ChannelFuture attempt = new Bootstrap()
                .group(loops)
                .channel(NioSocketChannel.class)
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, (int) millis)
                .option(ChannelOption.RECVBUF_ALLOCATOR, new FixedRecvByteBufAllocator(4096))
                .handler(new Closer())
                .connect(addresses.get(0));
        attempt.addListener(done -> {
            if (done.isSuccess()) {
                connected.complete(attempt.channel());
            } else {
                connected.completeExceptionally(done.cause());
            }
        });
        return addresses.size() == 1
                ? connected
                : connected.exceptionallyCompose(
                        failure -> connect(addresses.subList(1, addresses.size()), deadlineNanos)
                                // A member without IPv6 must not hide that the IPv4 address refuses connections.
                                .exceptionallyCompose(
                                        next -> CompletableFuture.failedFuture(isLocalFailure(next) ? failure : next)));
    }

    /** What a failure to connect says. The type is used, because the message depends on the system's language. */
    static Reachability reachabilityAfter(Throwable failure) {
        return failure instanceof ConnectException && !(failure instanceof ConnectTimeoutException)
                ? Reachability.REFUSED
                : Reachability.UNKNOWN;
    }

    /** Whether the member had no socket, memory, source port or address family for a connection. */
    static boolean isLocalFailure(Throwable failure) {
        Throwable cause = failure.getCause();
        return failure instanceof ChannelException
                || failure instanceof BindException
                || failure instanceof UnsupportedAddressTypeException
                || failure instanceof RejectedExecutionException
                || failure instanceof OutOfMemoryError
                || (cause != null && isLocalFailure(cause));
    }

    /** Completes a TLS handshake, or closes the connection. Certificates are verified with the JVM's trust store. */
    CompletionStage<Channel> secure(
            Channel channel, String serverName, boolean skipsVerification, boolean isHttp2, long deadlineNanos) {
        return secure(
                channel,
                serverName,
                () -> contexts.computeIfAbsent(new TlsOptions(skipsVerification, isHttp2), ProbeConnector::newContext),
                deadlineNanos);
    }

    /** Completes a TLS handshake with the given settings, or closes the connection. */
    static CompletionStage<Channel> secure(
            Channel channel, String serverName, Supplier<SslContext> context, long deadlineNanos) {
        CompletableFuture<Channel> secured = new CompletableFuture<>();
        try {
            int port = channel.remoteAddress() instanceof InetSocketAddress remote ? remote.getPort() : 0;
            SslHandler tls = context.get().newHandler(channel.alloc(), serverName, port);
            tls.setHandshakeTimeoutMillis(
                    Math.max(1, TimeUnit.NANOSECONDS.toMillis(deadlineNanos - System.nanoTime())));
            tls.setCloseNotifyFlushTimeoutMillis(100);
            channel.pipeline().addFirst(tls);
            tls.handshakeFuture().addListener(done -> {
                if (done.isSuccess()) {
                    secured.complete(channel);
                } else {
                    secured.completeExceptionally(done.cause());
                }
            });
        } catch (RuntimeException e) {
            secured.completeExceptionally(e);
        }
        return secured.whenComplete((any, failure) -> {
            if (failure != null) {
                var unused = channel.close();
            }
        });
    }

    private static SslContext newContext(TlsOptions options) {
        SslContextBuilder builder = SslContextBuilder.forClient()
                .sslProvider(SslProvider.JDK)
                .sessionCacheSize(TLS_SESSIONS)
                .endpointIdentificationAlgorithm(options.skipsVerification ? null : "HTTPS");
        if (options.skipsVerification) {
            builder.trustManager(InsecureTrustManagerFactory.INSTANCE);
        }
        if (options.isHttp2) {
            builder.applicationProtocolConfig(new ApplicationProtocolConfig(
                    ApplicationProtocolConfig.Protocol.ALPN,
                    ApplicationProtocolConfig.SelectorFailureBehavior.NO_ADVERTISE,
                    ApplicationProtocolConfig.SelectedListenerFailureBehavior.ACCEPT,
                    ApplicationProtocolNames.HTTP_2));
        }
        try {
            return builder.build();
        } catch (SSLException e) {
            throw new IllegalStateException("cannot set up TLS", e);
        }
    }

    /** A result that fails at the deadline, and that closes the connection when it completes in any way. */
    static <T> CompletableFuture<T> resultOf(Channel channel, long deadlineNanos) {
        CompletableFuture<T> result = new CompletableFuture<>();
        ScheduledFuture<?> timeout = channel.eventLoop()
                .schedule(
                        () -> result.completeExceptionally(new IOException(TIMED_OUT)),
                        deadlineNanos - System.nanoTime(),
                        TimeUnit.NANOSECONDS);
        var unused = result.whenComplete((any, failure) -> {
            timeout.cancel(false);
            // From the first handler, so that no protocol waits for the target.
            ChannelHandlerContext first = channel.pipeline().firstContext();
            var unusedClose = first == null ? channel.close() : first.close();
        });
        return result;
    }

    /** Describes a failure without quoting what the target has sent. */
    static String describe(Throwable failure) {
        if (failure instanceof ConnectTimeoutException || failure instanceof SslHandshakeTimeoutException) {
            return TIMED_OUT;
        }
        if (failure instanceof DecoderException && failure.getCause() != null) {
            return describe(failure.getCause());
        }
        if (failure instanceof NotSslRecordException) {
            return "the target does not use TLS";
        }
        if (failure instanceof Http2Exception) {
            return "the response is not valid HTTP/2";
        }
        if (failure instanceof ClosedChannelException) {
            return "the connection was closed";
        }
        String message = failure.getMessage() == null ? failure.getClass().getSimpleName() : failure.getMessage();
        return failure instanceof ConnectException ? message.toLowerCase(Locale.ROOT) : message;
    }

    /** Keeps errors out of the log that no protocol handler takes, such as those of a handshake. */
    private static final class Closer extends ChannelInboundHandlerAdapter {
        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            if (context.pipeline().last() == this) {
                var unused = context.close();
            } else {
                context.fireExceptionCaught(cause);
            }
        }
    }

    @Override
    public void close() {
        var unused = loops.shutdownGracefully(0, 1, TimeUnit.SECONDS);
    }
}
