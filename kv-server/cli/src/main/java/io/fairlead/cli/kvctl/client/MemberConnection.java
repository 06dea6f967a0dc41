package io.fairlead.cli.kvctl.client;

import com.google.protobuf.Parser;
import io.fairlead.cli.kvctl.client.ClusterClient.Config;
import io.fairlead.cli.kvctl.common.CommandException;
import io.fairlead.server.rpc.Code;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.DefaultHttp2HeadersFrame;
import io.netty.handler.codec.http2.Http2FrameCodec;
import io.netty.handler.codec.http2.Http2FrameCodecBuilder;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2MultiplexHandler;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.handler.codec.http2.Http2SettingsFrame;
import io.netty.handler.codec.http2.Http2StreamChannel;
import io.netty.handler.codec.http2.Http2StreamChannelBootstrap;
import io.netty.handler.ssl.SslContext;
import io.netty.util.concurrent.Future;
import java.net.ConnectException;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/** A connection to one member, for any number of gRPC calls. <b>Threads:</b> any except the event loop. */
final class MemberConnection implements AutoCloseable {
    private static final int WINDOW_BYTES = 4 << 20;

    private final Endpoint endpoint;
    private final String scheme;
    private final Channel channel;

    private MemberConnection(Endpoint endpoint, String scheme, Channel channel) {
        this.endpoint = endpoint;
        this.scheme = scheme;
        this.channel = channel;
    }

    /**
     * Connects to a member.
     *
     * @param tls the TLS context, or null for plaintext
     * @throws CallException if the endpoint is unreachable or does not support HTTP/2
     */
    static MemberConnection open(EventLoopGroup loop, Endpoint endpoint, @Nullable SslContext tls, Config config) {
        Duration timeout = config.dialTimeout();
        SettingsAwaiter settingsAwaiter = new SettingsAwaiter();
        Bootstrap bootstrap = new Bootstrap()
                .group(loop)
                .channel(NioSocketChannel.class)
                .option(ChannelOption.TCP_NODELAY, true)
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, Math.toIntExact(timeout.toMillis()))
                .handler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel opened) {
                        if (tls != null) {
                            opened.pipeline().addLast(tls.newHandler(opened.alloc(), endpoint.host(), endpoint.port()));
                        }
                        Http2FrameCodec http2 = Http2FrameCodecBuilder.forClient()
                                .initialSettings(Http2Settings.defaultSettings()
                                        .pushEnabled(false)
                                        .initialWindowSize(WINDOW_BYTES))
                                .build();
                        opened.pipeline()
                                .addLast(
                                        http2,
                                        settingsAwaiter,
                                        new PingHandler(config.keepAliveTime(), config.keepAliveTimeout()),
                                        new Http2MultiplexHandler(new InboundStreamRejector()));
                    }
                });
        try {
            Channel channel =
                    bootstrap.connect(endpoint.host(), endpoint.port()).sync().channel();
            settingsAwaiter.settingsReceived.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
            return new MemberConnection(endpoint, tls == null ? "http" : "https", channel);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CommandException(CommandException.INTERRUPTED, "interrupted");
        } catch (ExecutionException e) {
            throw new CallException(endpoint, Code.UNAVAILABLE, describeFailure(e.getCause()), false);
        } catch (TimeoutException e) {
            throw new CallException(endpoint, Code.UNAVAILABLE, "no response", false);
        } catch (Exception e) { // Netty's sync() rethrows checked exceptions without declaring them.
            throw new CallException(endpoint, Code.UNAVAILABLE, describeFailure(e), false);
        }
    }

    static String describeFailure(@Nullable Throwable failure) {
        Throwable cause =
                failure instanceof DecoderException && failure.getCause() != null ? failure.getCause() : failure;
        if (cause instanceof UnknownHostException) {
            return "unknown host";
        }
        if (cause instanceof ConnectException) {
            return String.valueOf(cause.getMessage()).contains("refused") ? "connection refused" : "no response";
        }
        if (cause instanceof SSLException) {
            return "TLS handshake failed: "
                    + (String.valueOf(cause.getMessage()).contains("unable to find valid certification path")
                            ? "the member's certificate is not signed by a trusted CA"
                            : cause.getMessage());
        }
        return cause == null ? "cannot connect" : String.valueOf(cause.getMessage());
    }

    /** Waits for the server's initial SETTINGS frame, which confirms that the endpoint supports HTTP/2. */
    private static final class SettingsAwaiter extends ChannelInboundHandlerAdapter {
        private final CompletableFuture<Boolean> settingsReceived = new CompletableFuture<>();

        @Override
        public void channelRead(ChannelHandlerContext ctx, Object frame) {
            if (frame instanceof Http2SettingsFrame) {
                settingsReceived.complete(true);
            }
            ctx.fireChannelRead(frame);
        }

        @Override
        public void channelInactive(ChannelHandlerContext ctx) {
            settingsReceived.completeExceptionally(new ConnectException(
                    "connection closed by the endpoint: it may require TLS, or not be a client port"));
            ctx.fireChannelInactive();
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
            settingsReceived.completeExceptionally(cause);
            Future<?> unused = ctx.close();
        }
    }

    /** Closes streams that the server initiates, which a member never does. */
    private static final class InboundStreamRejector extends ChannelInboundHandlerAdapter {
        @Override
        public void channelRegistered(ChannelHandlerContext ctx) {
            Future<?> unused = ctx.close();
        }

        @Override
        public boolean isSharable() {
            return true;
        }
    }

    boolean isOpen() {
        return channel.isActive();
    }

    /**
     * Starts a gRPC call.
     *
     * @param method the full method name, such as {@code etcdserverpb.KV/Range}
     * @param metadata additional request headers
     */
    <A> ClientStream<A> startCall(String method, Parser<A> parser, Map<String, String> metadata) {
        Http2Headers headers = new DefaultHttp2Headers()
                .method("POST")
                .scheme(scheme)
                .path("/" + method)
                .authority(endpoint.host() + ":" + endpoint.port())
                .add("te", "trailers")
                .add("content-type", "application/grpc")
                .add("user-agent", "kvctl");
        metadata.forEach(headers::add);
        ClientStream<A> stream = new ClientStream<>(endpoint, parser);
        try {
            Http2StreamChannel opened = new Http2StreamChannelBootstrap(channel)
                    .option(ChannelOption.AUTO_READ, false)
                    .handler(stream)
                    .open()
                    .sync()
                    .getNow();
            Future<?> unused = opened.writeAndFlush(new DefaultHttp2HeadersFrame(headers));
            return stream;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CommandException(CommandException.INTERRUPTED, "interrupted");
        } catch (Exception e) { // Netty's sync() rethrows checked exceptions without declaring them.
            throw new CallException(endpoint, Code.UNAVAILABLE, describeFailure(e), false);
        }
    }

    @Override
    public void close() {
        Future<?> unused = channel.close();
    }
}
