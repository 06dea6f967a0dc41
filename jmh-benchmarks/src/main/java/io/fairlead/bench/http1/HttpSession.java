package io.fairlead.bench.http1;

import io.fairlead.bench.load.Call;
import io.fairlead.bench.load.Operation;
import io.fairlead.bench.load.Session;
import io.fairlead.bench.load.SessionFactory;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.SocketChannel;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseDecoder;
import io.netty.handler.codec.http.LastHttpContent;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;

/** An HTTP/1.1 connection with at most one request in flight. After the connection is lost, all calls fail. */
@SuppressWarnings("FutureReturnValueIgnored") // Netty futures can be ignored: a failed operation closes the channel.
public final class HttpSession extends SimpleChannelInboundHandler<HttpObject> implements Session {

    private final Channel channel;
    private final HttpRequests requests;
    private final Queue<PendingRequest> pending = new ArrayDeque<>();
    private int status;

    private record PendingRequest(String request, Call call) {}

    HttpSession(Channel channel, HttpRequests requests) {
        this.channel = channel;
        this.requests = requests;
        channel.pipeline().addLast(this);
    }

    /** Opens sessions that are spread over {@code endpoints}. */
    public static SessionFactory createSessionFactory(
            Class<? extends SocketChannel> channelType, List<InetSocketAddress> endpoints, HttpRequests requests) {
        return (loop, number) -> {
            CompletableFuture<Session> opened = new CompletableFuture<>();
            ChannelFuture connecting = new Bootstrap()
                    .group(loop)
                    .channel(channelType)
                    .handler(new HttpResponseDecoder())
                    .connect(endpoints.get(number % endpoints.size()));
            connecting.addListener(done -> {
                if (done.isSuccess()) {
                    opened.complete(new HttpSession(connecting.channel(), requests));
                } else {
                    opened.completeExceptionally(done.cause());
                }
            });
            return opened;
        };
    }

    @Override
    public void sendRequest(Operation operation, long key, Call call) {
        if (!channel.isActive()) {
            call.onError("connection lost");
            return;
        }
        pending.add(new PendingRequest(requests.buildRequest(operation, key), call));
        if (pending.size() == 1) {
            sendNextRequest();
        }
    }

    private void sendNextRequest() {
        channel.writeAndFlush(ByteBufUtil.writeAscii(channel.alloc(), pending.element().request));
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, HttpObject part) {
        if (part instanceof HttpResponse response) {
            status = response.status().code();
        }
        if (part instanceof LastHttpContent) {
            Call call = pending.remove().call;
            if (!pending.isEmpty()) {
                sendNextRequest();
            }
            if (status < 300) {
                call.onResponse(true);
            } else {
                call.onError("HTTP " + status);
            }
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        while (!pending.isEmpty()) {
            pending.remove().call.onError("connection lost");
        }
    }

    @Override
    public void flush() {}

    @Override
    public void close() {
        channel.close();
    }
}
