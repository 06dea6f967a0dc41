package io.fairlead.server.service.healthcheck;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.fairlead.server.service.registry.CheckKind;
import io.fairlead.server.service.registry.CheckSpec;
import io.fairlead.server.service.registry.CheckStatus;
import io.fairlead.server.service.registry.CheckTarget;
import io.fairlead.server.service.registry.RegistryLimits;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpClientCodec;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URI;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Sends one HTTP request on a connection, and closes it. <b>Threads:</b> the connection's event loop. */
final class HttpProbe extends SimpleChannelInboundHandler<HttpObject> {
    private static final int MAX_HEADER_BYTES = 32 << 10;

    /** The status is known by then, and the body may be endless. */
    static final long BODY_MILLIS = 250;

    private static final Set<Integer> REDIRECTS = Set.of(301, 302, 303, 307, 308);
    private static final List<String> ONLY_FOR_ITS_HOST =
            List.of("Host", "Authorization", "Cookie", "Proxy-Authorization");

    private final CompletableFuture<Response> result;
    private final long bodyMillis;
    private final ByteArrayOutputStream body = new ByteArrayOutputStream(0);
    private @Nullable Response head;

    /** A request of a probe. */
    record Request(String method, CheckTarget target, HttpHeaders headers, String body) {
        static Request of(CheckSpec check, CheckTarget target) {
            HttpHeaders headers = new DefaultHttpHeaders();
            // Netty writes one byte for each character.
            check.headers()
                    .forEach((name, values) -> values.forEach(
                            value -> headers.add(name, new String(value.strip().getBytes(UTF_8), ISO_8859_1))));
            return new Request(methodOf(check), target, headers, check.body());
        }

        static String methodOf(CheckSpec check) {
            return check.method().isEmpty() ? "GET" : check.method();
        }

        /** The request that follows a redirect; null if the response is none. */
        @Nullable Request redirectedBy(Response response) {
            if (!REDIRECTS.contains(response.status) || response.location.isEmpty()) {
                return null;
            }
            CheckTarget next;
            try {
                next = CheckTarget.parse(CheckKind.HTTP, resolve(response.location));
            } catch (IllegalArgumentException quotesTheResponse) {
                throw new IllegalArgumentException("the redirect does not lead to an HTTP URL");
            }
            HttpHeaders kept = headers.copy();
            if (!next.host().equalsIgnoreCase(target.host())) {
                ONLY_FOR_ITS_HOST.forEach(kept::remove);
            }
            return response.status >= 307 || method.equals("HEAD")
                    ? new Request(method, next, kept, body)
                    : new Request("GET", next, kept, "");
        }

        private String resolve(String location) {
            String scheme = target.isHttps() ? "https:" : "http:";
            if (location.matches("[A-Za-z][A-Za-z0-9+.-]*:.*")) {
                return location;
            }
            if (location.startsWith("//")) {
                return scheme + location;
            }
            String path = target.path().replaceFirst("\\?.*", "");
            String base = location.startsWith("/")
                    ? ""
                    : location.startsWith("?") ? path : path.substring(0, path.lastIndexOf('/') + 1);
            String joined = base + location;
            return scheme + "//" + target.authority()
                    + (location.startsWith(".") ? URI.create(joined).normalize() : joined);
        }

        private FullHttpRequest toMessage() {
            byte[] content = body.getBytes(UTF_8);
            FullHttpRequest message = new DefaultFullHttpRequest(
                    HttpVersion.HTTP_1_1, HttpMethod.valueOf(method), target.path(), Unpooled.wrappedBuffer(content));
            message.headers()
                    .set("Host", target.authority())
                    .set("User-Agent", "Fairlead Health Check")
                    .set("Accept", "text/plain, text/*, */*");
            headers.names().forEach(message.headers()::remove);
            // One request for each connection, whatever the client's headers say about its length.
            message.headers()
                    .add(headers)
                    .remove("Transfer-Encoding")
                    .remove("Content-Length")
                    .set("Connection", "close");
            if (content.length > 0 || method.equals("POST") || method.equals("PUT") || method.equals("PATCH")) {
                message.headers().set("Content-Length", content.length);
            }
            return message;
        }

        @Override
        public String toString() {
            return method + " " + target;
        }
    }

    /** A response; the headers and the body may be empty. */
    record Response(int status, String location, String retryAfter, String body) {
        ProbeResult toResult() {
            CheckStatus meaning = status >= 200 && status <= 299
                    ? CheckStatus.PASSING
                    : status == 429 ? CheckStatus.WARNING : CheckStatus.CRITICAL;
            return new ProbeResult(meaning, HttpResponseStatus.valueOf(status).toString(), " Output: " + body);
        }
    }

    private HttpProbe(CompletableFuture<Response> result, long bodyMillis) {
        this.result = result;
        this.bodyMillis = bodyMillis;
    }

    /** Returns the response, with the beginning of its body that arrives within {@code bodyMillis}. */
    static CompletionStage<Response> send(Channel channel, Request request, long bodyMillis, long deadlineNanos) {
        CompletableFuture<Response> result = ProbeConnector.resultOf(channel, deadlineNanos);
        try {
            ChannelHandler codec =
                    new HttpClientCodec(new HttpDecoderConfig().setMaxHeaderSize(MAX_HEADER_BYTES), false, false);
            channel.pipeline().addLast(codec, new HttpProbe(result, bodyMillis));
            var unused = channel.writeAndFlush(request.toMessage()).addListener(sent -> {
                if (!sent.isSuccess()) {
                    result.completeExceptionally(sent.cause());
                }
            });
        } catch (RuntimeException e) {
            result.completeExceptionally(new IOException("the request is not valid HTTP"));
        }
        return result;
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, HttpObject message) {
        if (message.decoderResult().isFailure()) {
            finish(new IOException("the response is not valid HTTP"));
            return;
        }
        if (message instanceof HttpResponse response && response.status().code() >= 200 && head == null) {
            head = new Response(
                    response.status().code(),
                    response.headers().get("Location", ""),
                    response.headers().get("Retry-After", ""),
                    "");
            if (bodyMillis > 0) {
                var unused = context.executor().schedule(() -> finish(), bodyMillis, TimeUnit.MILLISECONDS);
            } else {
                finish();
            }
        }
        if (message instanceof HttpContent content && head != null && !result.isDone()) {
            int room = RegistryLimits.PROBE_RESPONSE.maxInt() - body.size();
            ByteBuf bytes = content.content();
            body.writeBytes(ByteBufUtil.getBytes(bytes, bytes.readerIndex(), Math.min(room, bytes.readableBytes())));
            if (content instanceof LastHttpContent || bytes.readableBytes() >= room) {
                finish();
            }
        }
    }

    private void finish() {
        if (head != null) {
            result.complete(new Response(head.status, head.location, head.retryAfter, body.toString(UTF_8)));
        }
    }

    /** A failure after the status does not change the result. */
    private void finish(Throwable failure) {
        finish();
        result.completeExceptionally(failure);
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        finish(new IOException("the connection was closed without a response"));
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        finish(cause);
    }
}
