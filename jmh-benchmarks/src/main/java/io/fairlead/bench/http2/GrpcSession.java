package io.fairlead.bench.http2;

import io.fairlead.bench.load.Call;
import io.fairlead.bench.load.Operation;
import io.fairlead.bench.load.RequestTemplate;
import io.fairlead.bench.load.Session;
import io.fairlead.bench.load.Workload;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoop;
import io.netty.handler.ssl.SslContext;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A {@link Session} over gRPC. It keeps one connection, and fails over to the next endpoint when that breaks. */
@SuppressWarnings("FutureReturnValueIgnored") // Netty futures can be ignored: a failed operation closes the channel.
final class GrpcSession implements Session {
    private static final long RECONNECT_MILLIS = 50;
    private static final long EXPIRY_MILLIS = 500;

    private final EventLoop loop;
    private final Bootstrap bootstrap;
    private final @Nullable SslContext tls;
    private final String token;
    private final List<InetSocketAddress> endpoints;
    private final long callTimeoutNanos;
    private final RequestTemplate[] templates;
    private final ArrayDeque<QueuedCall> waiting = new ArrayDeque<>();
    private final CompletableFuture<Session> opened = new CompletableFuture<>();
    private @Nullable GrpcConnection connection;
    private @Nullable Channel channel;
    private int endpoint;
    private boolean closed;

    /** A call that is queued because the server's limit on concurrent streams is reached. */
    private record QueuedCall(Operation operation, long key, Call call) {}

    GrpcSession(
            EventLoop loop,
            Bootstrap bootstrap,
            @Nullable SslContext tls,
            String token,
            List<InetSocketAddress> endpoints,
            int firstEndpoint,
            Workload workload,
            long callTimeoutNanos) {
        this.loop = loop;
        this.bootstrap = bootstrap;
        this.tls = tls;
        this.token = token;
        this.endpoints = endpoints;
        this.endpoint = firstEndpoint % endpoints.size();
        this.callTimeoutNanos = callTimeoutNanos;
        this.templates = new RequestTemplate[Operation.typeCount()];
        for (Operation operation : Operation.values()) {
            templates[operation.arrayIndex()] = EtcdRequests.buildRequestTemplate(operation, workload);
        }
    }

    /** Opens the first connection, on the event loop. */
    CompletionStage<Session> open() {
        loop.execute(this::connect);
        loop.schedule(this::expireCalls, EXPIRY_MILLIS, TimeUnit.MILLISECONDS);
        return opened;
    }

    private void connect() {
        if (closed) {
            return;
        }
        InetSocketAddress address = endpoints.get(endpoint);
        GrpcConnection fresh = new GrpcConnection(address.getHostString() + ":" + address.getPort(), token);
        ChannelFuture connecting = bootstrap
                .clone()
                .group(loop)
                .handler(new PipelineInitializer(fresh, tls))
                .connect(address);
        channel = connecting.channel();
        connecting.addListener(future -> {
            if (!future.isSuccess()) {
                onConnectionFailure(future.cause());
            }
        });
        fresh.whenReady().whenComplete((ready, failure) -> {
            if (ready != null) {
                connection = ready;
                opened.complete(this);
            }
        });
        connecting.channel().closeFuture().addListener(future -> {
            if (connecting.isSuccess()) {
                connection = null;
                onConnectionFailure(new IOException("closed"));
            }
        });
    }

    /** Puts the connection into the channel's pipeline. */
    private static final class PipelineInitializer extends ChannelInitializer<Channel> {
        private final GrpcConnection connection;
        private final @Nullable SslContext tls;

        PipelineInitializer(GrpcConnection connection, @Nullable SslContext tls) {
            this.connection = connection;
            this.tls = tls;
        }

        @Override
        protected void initChannel(Channel ch) {
            if (tls != null) {
                ch.pipeline().addLast(tls.newHandler(ch.alloc()));
            }
            ch.pipeline().addLast(connection);
        }
    }

    private void onConnectionFailure(Throwable cause) {
        if (endpoints.size() == 1 && !opened.isDone()) {
            opened.completeExceptionally(cause);
            return;
        }
        endpoint = (endpoint + 1) % endpoints.size();
        loop.schedule(this::connect, RECONNECT_MILLIS, TimeUnit.MILLISECONDS);
        failQueuedCalls("connection lost");
    }

    private void failQueuedCalls(String error) {
        for (int i = waiting.size(); i > 0; i--) {
            waiting.remove().call.onError(error);
        }
    }

    private void expireCalls() {
        if (closed) {
            return;
        }
        GrpcConnection present = connection;
        if (present != null) {
            present.expireCalls(System.nanoTime() - callTimeoutNanos);
        }
        loop.schedule(this::expireCalls, EXPIRY_MILLIS, TimeUnit.MILLISECONDS);
    }

    @Override
    public void sendRequest(Operation operation, long key, Call call) {
        startOrQueueCall(operation, key, operation == Operation.LOCK ? new LockCall(key, call) : call);
    }

    /** Releases a lock as soon as it is acquired, and then completes the original call. */
    private final class LockCall extends Call {
        private final long key;
        private final Call original;

        LockCall(long key, Call original) {
            this.key = key;
            this.original = original;
            sentNanos = original.sentNanos();
        }

        @Override
        public void onResponse(boolean found) {
            startOrQueueCall(Operation.UNLOCK, key, original);
        }

        @Override
        public void onError(String error) {
            original.onError(error);
        }
    }

    private void startOrQueueCall(Operation operation, long key, Call call) {
        GrpcConnection present = connection;
        if (present == null) {
            call.onError("not connected");
        } else if (present.closeReason() != null) {
            call.onError("connection lost");
        } else if (!waiting.isEmpty() || !present.canOpenStream()) {
            waiting.add(new QueuedCall(operation, key, call));
            startQueuedCalls(present);
        } else {
            present.startCall(
                    operation, templates[operation.arrayIndex()].fillPlaceholders(key, call.sentNanos()), call);
        }
    }

    private void startQueuedCalls(GrpcConnection present) {
        while (!waiting.isEmpty() && present.canOpenStream()) {
            QueuedCall next = waiting.remove();
            present.startCall(
                    next.operation,
                    templates[next.operation.arrayIndex()].fillPlaceholders(next.key, next.call.sentNanos()),
                    next.call);
        }
    }

    @Override
    public void flush() {
        GrpcConnection present = connection;
        if (present != null) {
            present.flush();
        }
    }

    @Override
    public void close() {
        loop.execute(() -> {
            closed = true;
            Channel open = channel;
            if (open != null) {
                open.close();
            }
        });
    }
}
