package io.fairlead.bench.zookeeper;

import io.fairlead.bench.load.Call;
import io.fairlead.bench.load.Operation;
import io.fairlead.bench.load.Session;
import io.fairlead.bench.load.SessionFactory;
import io.fairlead.bench.load.Workload;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.socket.SocketChannel;
import io.netty.handler.codec.LengthFieldBasedFrameDecoder;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Opens sessions with ZooKeeper servers. A session does not reconnect after a failure. */
public final class ZooKeeperSessions implements SessionFactory {
    private static final int MAX_FRAME_BYTES = 4 << 20;

    private final Class<? extends SocketChannel> channelType;
    private final List<InetSocketAddress> endpoints;
    private final Workload workload;

    /**
     * Creates a session factory.
     *
     * @param channelType the channel class that matches the event loops
     * @param endpoints the server addresses, over which sessions are distributed
     * @param workload the workload that defines the requests
     */
    public ZooKeeperSessions(
            Class<? extends SocketChannel> channelType, List<InetSocketAddress> endpoints, Workload workload) {
        this.channelType = channelType;
        this.endpoints = List.copyOf(endpoints);
        this.workload = workload;
    }

    @Override
    @SuppressWarnings("FutureReturnValueIgnored") // The returned future reports the result.
    public CompletionStage<Session> open(EventLoop loop, int number) {
        ZooKeeperConnection connection = new ZooKeeperConnection(workload.keyBytes(), workload.valueBytes());
        CompletableFuture<Session> opened = new CompletableFuture<>();
        ChannelFuture connecting = new Bootstrap()
                .group(loop)
                .channel(channelType)
                .option(ChannelOption.TCP_NODELAY, true)
                .handler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel ch) {
                        ch.pipeline()
                                .addLast(new LengthFieldBasedFrameDecoder(MAX_FRAME_BYTES, 0, 4, 0, 4))
                                .addLast(connection);
                    }
                })
                .connect(endpoints.get(number % endpoints.size()));
        connecting.addListener(future -> {
            if (!future.isSuccess()) {
                opened.completeExceptionally(future.cause());
            }
        });
        connection.whenReady().whenComplete((ready, failure) -> {
            if (failure == null) {
                opened.complete(new ZooKeeperSession(connecting.channel(), connection));
            } else {
                opened.completeExceptionally(failure);
            }
        });
        return opened;
    }

    /** A session that has been opened. */
    private record ZooKeeperSession(Channel channel, ZooKeeperConnection connection) implements Session {
        @Override
        public void sendRequest(Operation operation, long key, Call call) {
            if (connection.isClosed()) {
                call.onError("connection lost");
            } else {
                connection.startCall(operation, key, call);
            }
        }

        @Override
        public void flush() {
            connection.flush();
        }

        @Override
        @SuppressWarnings("FutureReturnValueIgnored") // Callers do not wait for the channel to close.
        public void close() {
            channel.close();
        }
    }
}
