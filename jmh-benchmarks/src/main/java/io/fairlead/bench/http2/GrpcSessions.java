package io.fairlead.bench.http2;

import io.fairlead.bench.load.Session;
import io.fairlead.bench.load.SessionFactory;
import io.fairlead.bench.load.Workload;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.socket.SocketChannel;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ApplicationProtocolConfig.Protocol;
import io.netty.handler.ssl.ApplicationProtocolConfig.SelectedListenerFailureBehavior;
import io.netty.handler.ssl.ApplicationProtocolConfig.SelectorFailureBehavior;
import io.netty.handler.ssl.ApplicationProtocolNames;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/** Opens sessions with servers that speak etcd's gRPC. */
public final class GrpcSessions implements SessionFactory {
    private final Bootstrap bootstrap;
    private final List<InetSocketAddress> endpoints;
    private final Workload workload;
    private final Duration callTimeout;
    private final @Nullable SslContext tls;
    private final String token;

    /**
     * Creates a session factory.
     *
     * @param channelType the channel class that matches the event loops
     * @param endpoints the server addresses, over which connections are distributed
     * @param workload the workload that defines the requests
     * @param callTimeout the time after which a call fails
     * @param isSecure whether to use TLS, without verifying server certificates
     * @param token the authentication token, or empty for none
     */
    public GrpcSessions(
            Class<? extends SocketChannel> channelType,
            List<InetSocketAddress> endpoints,
            Workload workload,
            Duration callTimeout,
            boolean isSecure,
            String token) {
        this.token = token;
        this.bootstrap = new Bootstrap()
                .channel(channelType)
                .option(ChannelOption.TCP_NODELAY, true)
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, 2000);
        this.endpoints = List.copyOf(endpoints);
        this.workload = workload;
        this.callTimeout = callTimeout;
        this.tls = isSecure ? createTrustAllContext() : null;
    }

    private static SslContext createTrustAllContext() {
        try {
            return SslContextBuilder.forClient()
                    .trustManager(InsecureTrustManagerFactory.INSTANCE)
                    .endpointIdentificationAlgorithm(null)
                    .applicationProtocolConfig(new ApplicationProtocolConfig(
                            Protocol.ALPN,
                            SelectorFailureBehavior.NO_ADVERTISE,
                            SelectedListenerFailureBehavior.ACCEPT,
                            ApplicationProtocolNames.HTTP_2))
                    .build();
        } catch (SSLException e) {
            throw new IllegalStateException("TLS cannot be used", e);
        }
    }

    @Override
    public CompletionStage<Session> open(EventLoop loop, int number) {
        return new GrpcSession(loop, bootstrap, tls, token, endpoints, number, workload, callTimeout.toNanos()).open();
    }
}
