package io.fairlead.server.members;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fairlead.kv.FeatureLevel;
import io.fairlead.kv.proto.Member;
import io.fairlead.server.common.Failures;
import io.fairlead.server.common.Json;
import io.fairlead.server.limits.CallerExecutor;
import io.fairlead.server.limits.WorkerPools;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves HTTP on the peer port. As in etcd, it provides {@code /version} and {@code /members}, from which a joining
 * member learns its id. Further endpoints can be added for cluster-wide diagnostics. Each connection serves one
 * request.
 *
 * <p><b>Threads:</b> the connections' event loops.
 */
public final class PeerHttpHandler implements Consumer<ChannelPipeline> {
    /** The endpoint that reports a member's leader and status. */
    public static final String STATE = "/fairlead/state";

    /** The endpoint that reports the ID of the member that responds. */
    public static final String MEMBER_ID = "/fairlead/id";

    /** The endpoint that reports whether the parameter {@code token} can be this cluster's {@code --initial-cluster-token}. */
    public static final String HAS_TOKEN = "/fairlead/has-token";

    static final String CLUSTER_HEADER = "X-Etcd-Cluster-ID";

    /** In the request of a joining member: the feature level that it supports. */
    static final String LEVEL_HEADER = "X-Fairlead-Feature-Level";

    private static final Logger LOG = LoggerFactory.getLogger(PeerHttpHandler.class);
    /** For the whole exchange, so that a client cannot keep a connection by sending or reading slowly. */
    private static final int DEADLINE_SECONDS = 10;

    /** The event loops of the peer port also run Raft. The render pool could delay the state of a busy member. */
    private static final Executor ENDPOINT_THREAD = CallerExecutor.boundPool(WorkerPools.single("peer-requests"));

    private final long clusterId;
    private final Supplier<List<Member>> members;
    private final String version;
    private final Map<String, Endpoint> endpoints = new ConcurrentHashMap<>();
    private volatile IntSupplier featureLevel = () -> FeatureLevel.INITIAL;

    /** An additional JSON endpoint. <b>Threads:</b> any; must not block. */
    @FunctionalInterface
    public interface Endpoint {
        /** {@return the response body} The query is decoded, and has the first value of a repeated parameter. */
        CompletionStage<String> handle(Map<String, String> query);
    }

    /**
     * Creates the handler for a member of the given cluster.
     *
     * @param version the body of {@code /version}
     */
    public PeerHttpHandler(long clusterId, Supplier<List<Member>> members, String version) {
        this.clusterId = clusterId;
        this.members = members;
        this.version = version;
    }

    /** Sets the source of the cluster's feature level. A member that supports less cannot join. */
    public void setFeatureLevel(IntSupplier source) {
        featureLevel = source;
    }

    /** Adds an endpoint. */
    public void add(String path, Endpoint endpoint) {
        endpoints.put(path, endpoint);
    }

    /** Invokes an added endpoint in this process. */
    CompletionStage<String> invoke(String uri) {
        QueryStringDecoder decoder = new QueryStringDecoder(uri);
        Endpoint endpoint = endpoints.get(decoder.path());
        if (endpoint == null) {
            return CompletableFuture.failedFuture(
                    new IllegalArgumentException("unknown peer endpoint " + decoder.path()));
        }
        Map<String, String> query = new HashMap<>();
        decoder.parameters().forEach((name, values) -> query.put(name, values.get(0)));
        try {
            return endpoint.handle(query);
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e); // The query is invalid for this endpoint.
        }
    }

    @Override
    public void accept(ChannelPipeline pipeline) {
        Channel channel = pipeline.channel();
        Runnable close = () -> {
            var unused = channel.close();
        };
        Future<?> deadline = channel.eventLoop().schedule(close, DEADLINE_SECONDS, TimeUnit.SECONDS);
        var unused = channel.closeFuture().addListener(closed -> deadline.cancel(false));
        // The codec limits the request line to 4 KiB and the headers to 8 KiB. No endpoint reads a body.
        pipeline.addLast(new HttpServerCodec(), new RequestHandler());
    }

    private String members() {
        ArrayNode all = Json.MAPPER.createArrayNode();
        for (Member member : members.get()) {
            ObjectNode one = all.addObject().put("id", new BigInteger(Long.toUnsignedString(member.getID())));
            member.getPeerURLsList().forEach(one.putArray("peerURLs")::add);
            if (member.getIsLearner()) {
                one.put("isLearner", true);
            }
            if (!member.getName().isEmpty()) {
                one.put("name", member.getName());
            }
            if (member.getClientURLsCount() > 0) {
                member.getClientURLsList().forEach(one.putArray("clientURLs")::add);
            }
        }
        return all + "\n";
    }

    /** Releases that send no level are recognized by their HTTP client, so that curl and etcd's tools can still read the list. */
    private boolean isJoiningWithOlderRelease(HttpRequest request) {
        Integer supported = request.headers().getInt(LEVEL_HEADER);
        return supported == null
                ? featureLevel.getAsInt() > FeatureLevel.INITIAL
                        && request.headers().get(HttpHeaderNames.USER_AGENT, "").startsWith("Java/")
                : featureLevel.getAsInt() > supported;
    }

    /** A page could read the diagnostics through DNS rebinding. Node.js also sends Accept-Language, with Sec-Fetch-Mode. */
    private static boolean isFromBrowser(HttpRequest request) {
        return request.headers().contains(HttpHeaderNames.ORIGIN)
                || request.headers().contains("sec-fetch-site")
                || (request.headers().contains(HttpHeaderNames.ACCEPT_LANGUAGE)
                        && !request.headers().contains("sec-fetch-mode"));
    }

    private final class RequestHandler extends SimpleChannelInboundHandler<HttpObject> {
        private boolean hasRequest;

        @Override
        protected void channelRead0(ChannelHandlerContext ctx, HttpObject message) {
            if (hasRequest || !(message instanceof HttpRequest request)) {
                return;
            }
            hasRequest = true;
            ctx.channel().config().setAutoRead(false);
            if (request.decoderResult().isFailure()) {
                write(ctx, HttpResponseStatus.BAD_REQUEST, "the request is malformed, or its headers are too long\n");
            } else if (isFromBrowser(request)) {
                write(
                        ctx,
                        HttpResponseStatus.FORBIDDEN,
                        "the peer port does not serve browsers, whatever --cors allows\n");
            } else {
                respond(ctx, request);
            }
        }

        private void respond(ChannelHandlerContext ctx, HttpRequest request) {
            String path = new QueryStringDecoder(request.uri()).path();
            switch (path) {
                case "/members" -> {
                    if (isJoiningWithOlderRelease(request)) {
                        LOG.error(
                                "a member of an older release tried to join and was rejected; upgrade it: from={} cluster-feature-level={}",
                                ctx.channel().remoteAddress(),
                                featureLevel.getAsInt());
                        write(
                                ctx,
                                HttpResponseStatus.UPGRADE_REQUIRED,
                                "the cluster has feature level " + featureLevel.getAsInt() + "; upgrade this member\n");
                    } else {
                        write(ctx, HttpResponseStatus.OK, members());
                    }
                }
                case "/version" -> write(ctx, HttpResponseStatus.OK, version);
                default -> {
                    if (endpoints.containsKey(path)) {
                        var unused = CompletableFuture.completedFuture(request.uri())
                                .thenComposeAsync(PeerHttpHandler.this::invoke, ENDPOINT_THREAD)
                                .whenComplete((body, failure) -> write(
                                        ctx,
                                        failure == null
                                                ? HttpResponseStatus.OK
                                                : HttpResponseStatus.INTERNAL_SERVER_ERROR,
                                        failure == null ? body : Failures.unwrap(failure) + "\n"));
                    } else {
                        write(ctx, HttpResponseStatus.NOT_FOUND, "404 page not found\n");
                    }
                }
            }
        }

        private void write(ChannelHandlerContext ctx, HttpResponseStatus status, String body) {
            FullHttpResponse response = new DefaultFullHttpResponse(
                    HttpVersion.HTTP_1_1, status, Unpooled.copiedBuffer(body, StandardCharsets.UTF_8));
            response.headers()
                    .set(
                            HttpHeaderNames.CONTENT_TYPE,
                            status.equals(HttpResponseStatus.OK) ? "application/json" : "text/plain")
                    .set(CLUSTER_HEADER, Long.toHexString(clusterId))
                    .set(HttpHeaderNames.CONTENT_LENGTH, response.content().readableBytes())
                    .set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE);
            var unused = ctx.writeAndFlush(response).addListener(ChannelFutureListener.CLOSE);
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext ctx, Throwable failure) {
            var unused = ctx.close(); // The client disconnected or does not speak HTTP.
        }
    }
}
