package io.fairlead.store.client;

import io.fairlead.raft.netty.Tls;
import io.fairlead.raft.spi.Worker;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.Future;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.jspecify.annotations.Nullable;

/** Owns the event loop, and opens connections on it. <b>Threads:</b> any. */
public final class Connector {
    private static final int DNS_NAME = 2;

    private final EventLoopGroup group;
    private final Supplier<SslContext> tls;
    private final Supplier<String> token;
    private final Executor blocking;

    /**
     * Creates a connector.
     *
     * @param tls called for each connection that uses TLS; it may block
     * @param token returns the current token, or an empty string
     * @param blocking resolves host names
     */
    public Connector(LoopWorker worker, Supplier<SslContext> tls, Supplier<String> token, Executor blocking) {
        this.tls = tls;
        this.token = token;
        this.blocking = blocking;
        group = worker.loop;
    }

    /** Runs a task on the loop, unless that has ended. */
    void execute(Runnable task) {
        try {
            group.execute(task);
        } catch (RejectedExecutionException closed) {
            // Closing the store has already failed whatever the task was for.
        }
    }

    /** Schedules a task from the loop. */
    Worker.Timer schedule(Duration delay, Runnable task) {
        Future<?> timer = group.schedule(task, delay.toNanos(), TimeUnit.NANOSECONDS);
        return () -> timer.cancel(false);
    }

    /** Starts to connect. Each attempt resolves the name again, and {@code turn} chooses among its addresses. */
    GrpcConnection open(Endpoint endpoint, int turn, BiConsumer<GrpcConnection, String> onLost) {
        GrpcConnection connection = new GrpcConnection(endpoint, token, onLost);
        blocking.execute(() -> {
            try {
                InetAddress[] addresses = InetAddress.getAllByName(endpoint.host());
                SslContext context = endpoint.usesTls() ? tls.get() : null;
                execute(() -> connect(connection, endpoint, context, addresses[Math.floorMod(turn, addresses.length)]));
            } catch (UnknownHostException e) {
                execute(() -> connection.close("unknown host"));
            }
        });
        return connection;
    }

    private void connect(
            GrpcConnection connection, Endpoint endpoint, @Nullable SslContext context, InetAddress address) {
        Future<?> unused = new Bootstrap()
                .group(group)
                .channel(NioSocketChannel.class)
                .option(ChannelOption.TCP_NODELAY, true)
                .handler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        if (context != null) {
                            channel.pipeline().addLast(tlsHandler(context, channel, endpoint));
                        }
                        channel.pipeline().addLast(new LossReporter(connection, endpoint));
                        connection.attach(channel);
                    }
                })
                .connect(address, endpoint.port())
                .addListener(connected -> {
                    if (!connected.isSuccess()) {
                        connection.close(describe(connected.cause()));
                    }
                });
    }

    private static SslHandler tlsHandler(SslContext context, Channel channel, Endpoint endpoint) {
        SslHandler handler = context.newHandler(channel.alloc(), endpoint.host(), endpoint.port());
        SSLParameters parameters = handler.engine().getSSLParameters();
        // The JDK rejects every name with an underscore. No call starts before the handshake's listeners have run.
        boolean hasUnderscore = endpoint.host().contains("_");
        parameters.setEndpointIdentificationAlgorithm(hasUnderscore ? "" : "HTTPS");
        Future<?> unused = handler.handshakeFuture().addListener(handshake -> {
            if (hasUnderscore && handshake.isSuccess() && !certifies(handler.engine(), endpoint.host())) {
                channel.pipeline().fireExceptionCaught(new CertificateException("it does not name " + endpoint.host()));
            }
        });
        parameters.setApplicationProtocols(new String[] {"h2"});
        handler.engine().setSSLParameters(parameters);
        return handler;
    }

    private static boolean certifies(SSLEngine engine, String host) {
        try {
            Collection<List<?>> names =
                    ((X509Certificate) engine.getSession().getPeerCertificates()[0]).getSubjectAlternativeNames();
            return names != null
                    && names.stream()
                            .anyMatch(name -> name.get(0).equals(DNS_NAME)
                                    && name.get(1) instanceof String text
                                    && (text.equalsIgnoreCase(host)
                                            || text.equalsIgnoreCase(host.replaceFirst("^[^.]+\\.", "*."))));
        } catch (SSLPeerUnverifiedException | CertificateException e) {
            return false;
        }
    }

    private static String describe(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof NotSslRecordException) {
                return "the port does not use TLS: check the scheme, and that this is a client port";
            }
            if (cause instanceof CertificateException) {
                return "the server's certificate must be signed by a trusted CA and match the host: "
                        + cause.getMessage();
            }
        }
        return Tls.isRefusedCertificate(failure)
                ? "the server requires a client certificate that it trusts"
                : Objects.requireNonNullElse(failure.getMessage(), failure.toString());
    }

    /** Closes all connections, and waits for the loop to end. */
    public void close() {
        Future<?> unused = group.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
    }

    private static final class LossReporter extends ChannelInboundHandlerAdapter {
        private final GrpcConnection connection;
        private final Endpoint endpoint;

        LossReporter(GrpcConnection connection, Endpoint endpoint) {
            this.connection = connection;
            this.endpoint = endpoint;
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            connection.close(describe(cause));
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            String advice = ": check that this is a client port, and whether it requires "
                    + (endpoint.usesTls() ? "a client certificate or http://" : "https://");
            connection.close("the connection was closed" + (connection.wasEstablished() ? "" : advice));
            context.fireChannelInactive();
        }
    }
}
