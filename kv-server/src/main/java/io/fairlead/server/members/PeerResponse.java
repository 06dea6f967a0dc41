package io.fairlead.server.members;

import io.fairlead.kv.FeatureLevel;
import io.fairlead.server.HostPort;
import io.fairlead.server.tls.TlsPort;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioDomainSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpClientCodec;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.ssl.SslContext;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.SocketTimeoutException;
import java.net.UnixDomainSocketAddress;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * A response from one of a member's {@linkplain PeerHttpHandler peer endpoints}. The request is sent with Netty,
 * because the JDK's HTTP clients cannot use Unix sockets.
 *
 * @param clusterId the member's cluster id
 * @param body the response body
 */
record PeerResponse(long clusterId, String body) {
    private static final Duration TIMEOUT = Duration.ofSeconds(3);
    private static final int MAX_BYTES = 4 << 20;

    /**
     * Sends a GET request to a member, at each of its URLs in turn until one responds. Blocks.
     *
     * @param uri the path and query
     * @throws IOException if the request fails or the server is not a cluster member
     */
    static PeerResponse fetch(List<String> urls, String uri, Optional<TlsPort> tls) throws IOException {
        IOException failure = new IOException("the member has no peer URL");
        for (String url : urls) {
            try {
                return fetch(HostPort.parse(url), uri, tls.map(TlsPort::clientContext));
            } catch (UnknownHostException e) {
                // The JDK has another message for a cached failure, and callers log each new message.
                failure =
                        new IOException("cannot resolve " + HostPort.parse(url).host(), e);
            } catch (IOException e) {
                failure = e;
            }
        }
        throw failure;
    }

    private static PeerResponse fetch(HostPort peer, String uri, Optional<SslContext> tls) throws IOException {
        SocketAddress address = peer.isUnixSocket()
                ? UnixDomainSocketAddress.of(peer.host())
                : new InetSocketAddress(InetAddress.getByName(peer.host()), peer.port());
        FullHttpRequest request = new DefaultFullHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.GET, uri);
        request.headers()
                .set(HttpHeaderNames.HOST, peer.isUnixSocket() ? "localhost" : peer.toString())
                .setInt(PeerHttpHandler.LEVEL_HEADER, FeatureLevel.SUPPORTED);
        Reader reader = new Reader();
        EventLoopGroup loop = new MultiThreadIoEventLoopGroup(
                1, new DefaultThreadFactory("peer-request", true), NioIoHandler.newFactory());
        try {
            ChannelFutureListener send = connected -> {
                if (connected.isSuccess()) {
                    var unused = connected.channel().writeAndFlush(request);
                } else {
                    reader.response.completeExceptionally(connected.cause());
                }
            };
            var unused = new Bootstrap()
                    .group(loop)
                    .channel(peer.isUnixSocket() ? NioDomainSocketChannel.class : NioSocketChannel.class)
                    .handler(new ChannelInitializer<Channel>() {
                        @Override
                        protected void initChannel(Channel channel) {
                            tls.ifPresent(context -> channel.pipeline()
                                    .addLast(context.newHandler(channel.alloc(), peer.serverName(), peer.port())));
                            channel.pipeline()
                                    .addLast(new HttpClientCodec(), new HttpObjectAggregator(MAX_BYTES), reader);
                        }
                    })
                    .connect(address)
                    .addListener(send);
            return reader.await();
        } finally {
            var unused = loop.shutdownGracefully(0, 0, TimeUnit.SECONDS); // Also closes the connection.
        }
    }

    private static final class Reader extends SimpleChannelInboundHandler<FullHttpResponse> {
        final CompletableFuture<PeerResponse> response = new CompletableFuture<>();

        PeerResponse await() throws IOException {
            try {
                return response.get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
            } catch (ExecutionException e) {
                throw e.getCause() instanceof IOException failure ? failure : new IOException(e.getCause());
            } catch (TimeoutException e) {
                throw new SocketTimeoutException("no response within " + TIMEOUT.toSeconds() + " seconds");
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new InterruptedIOException();
            }
        }

        @Override
        protected void channelRead0(ChannelHandlerContext context, FullHttpResponse message) throws IOException {
            if (message.status().equals(HttpResponseStatus.UPGRADE_REQUIRED)) {
                throw new IOException(
                        "the cluster's feature level is higher than this release supports; upgrade this member");
            }
            String cluster = message.headers().get(PeerHttpHandler.CLUSTER_HEADER);
            if (cluster == null) {
                throw new IOException("the response is not from the peer port of a cluster member: check the peer URL");
            }
            if (message.status().equals(HttpResponseStatus.NOT_FOUND)) {
                throw new FileNotFoundException("the member does not have this endpoint");
            }
            if (!message.status().equals(HttpResponseStatus.OK)
                    || message.decoderResult().isFailure()) {
                throw new IOException("the response is incomplete or an error: " + message.status());
            }
            response.complete(new PeerResponse(
                    Long.parseUnsignedLong(cluster, 16), message.content().toString(StandardCharsets.UTF_8)));
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable failure) {
            response.completeExceptionally(failure);
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            response.completeExceptionally(new IOException("the connection was closed without a response"));
        }
    }
}
