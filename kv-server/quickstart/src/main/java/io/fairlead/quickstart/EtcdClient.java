package io.fairlead.quickstart;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.fairlead.kv.proto.HashKVRequest;
import io.fairlead.kv.proto.HashKVResponse;
import io.fairlead.kv.proto.LeaseGrantRequest;
import io.fairlead.kv.proto.LeaseGrantResponse;
import io.fairlead.kv.proto.LeaseKeepAliveRequest;
import io.fairlead.kv.proto.LeaseKeepAliveResponse;
import io.fairlead.kv.proto.PutRequest;
import io.fairlead.kv.proto.PutResponse;
import io.fairlead.kv.proto.RangeRequest;
import io.fairlead.kv.proto.RangeResponse;
import io.fairlead.kv.proto.StatusRequest;
import io.fairlead.kv.proto.StatusResponse;
import io.fairlead.kv.proto.WatchCreateRequest;
import io.fairlead.kv.proto.WatchRequest;
import io.fairlead.kv.proto.WatchResponse;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.SocketAddress;
import io.vertx.grpc.client.GrpcClient;
import io.vertx.grpc.common.GrpcStatus;
import io.vertx.grpc.common.ServiceName;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/**
 * A small blocking client for one member, used by the tools in this package. <b>Threads:</b> any except event loops.
 */
final class EtcdClient implements AutoCloseable {
    private static final ServiceName KV = ServiceName.create("etcdserverpb.KV");
    private static final ServiceName LEASE = ServiceName.create("etcdserverpb.Lease");
    private static final ServiceName WATCH = ServiceName.create("etcdserverpb.Watch");
    private static final ServiceName MAINTENANCE = ServiceName.create("etcdserverpb.Maintenance");

    private final Vertx vertx;
    private final GrpcClient client;
    private final SocketAddress address;
    private final long timeoutMillis;

    /** The call failed, or its outcome is not known. */
    static final class CallFailedException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        CallFailedException(String message) {
            super(message);
        }
    }

    EtcdClient(int port, long timeoutMillis) {
        this.vertx = Vertx.vertx();
        this.client = GrpcClient.client(vertx);
        this.address = SocketAddress.inetSocketAddress(port, "127.0.0.1");
        this.timeoutMillis = timeoutMillis;
    }

    PutResponse put(String key, String value) {
        PutRequest request = PutRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(key))
                .setValue(ByteString.copyFromUtf8(value))
                .build();
        return call(KV, "Put", request, PutResponse.parser());
    }

    /** Puts a key that is attached to a lease. */
    PutResponse put(String key, String value, long lease) {
        PutRequest request = PutRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(key))
                .setValue(ByteString.copyFromUtf8(value))
                .setLease(lease)
                .build();
        return call(KV, "Put", request, PutResponse.parser());
    }

    /** Grants a lease and returns its ID. */
    long grantLease(long ttlSeconds) {
        LeaseGrantRequest request =
                LeaseGrantRequest.newBuilder().setTTL(ttlSeconds).build();
        return call(LEASE, "LeaseGrant", request, LeaseGrantResponse.parser()).getID();
    }

    /** Renews a lease. Returns false if it no longer exists. */
    boolean keepAlive(long lease) {
        LeaseKeepAliveRequest request =
                LeaseKeepAliveRequest.newBuilder().setID(lease).build();
        return call(LEASE, "LeaseKeepAlive", request, LeaseKeepAliveResponse.parser())
                        .getTTL()
                > 0;
    }

    /**
     * Watches all keys that begin with {@code prefix}.
     *
     * @param from the start revision, or 0 for future changes only
     * @param listener receives each response, on an event loop
     * @param onEnd called when the stream ends or fails
     */
    void watchPrefix(String prefix, long from, Consumer<WatchResponse> listener, Runnable onEnd) {
        WatchRequest request = WatchRequest.newBuilder()
                .setCreateRequest(WatchCreateRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8(prefix))
                        .setRangeEnd(prefixEnd(prefix))
                        .setStartRevision(from)
                        .setPrevKv(true))
                .build();
        client.request(address)
                .compose(call -> {
                    call.serviceName(WATCH).methodName("Watch");
                    call.write(Buffer.buffer(request.toByteArray()));
                    return call.response();
                })
                .onSuccess(response -> response.handler(message -> listener.accept(parseWatchResponse(message)))
                        .exceptionHandler(failure -> onEnd.run())
                        .endHandler(end -> onEnd.run()))
                .onFailure(failure -> onEnd.run());
    }

    private static WatchResponse parseWatchResponse(Buffer message) {
        try {
            return WatchResponse.parseFrom(message.getBytes());
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException(e);
        }
    }

    private static ByteString prefixEnd(String prefix) {
        byte[] end = prefix.getBytes(StandardCharsets.UTF_8);
        end[end.length - 1]++;
        return ByteString.copyFrom(end);
    }

    /** A linearizable read of all keys that begin with {@code prefix}. */
    RangeResponse getPrefix(String prefix) {
        RangeRequest request = RangeRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(prefix))
                .setRangeEnd(prefixEnd(prefix))
                .build();
        return call(KV, "Range", request, RangeResponse.parser());
    }

    StatusResponse status() {
        return call(MAINTENANCE, "Status", StatusRequest.getDefaultInstance(), StatusResponse.parser());
    }

    HashKVResponse hashKv(long revision) {
        return call(
                MAINTENANCE,
                "HashKV",
                HashKVRequest.newBuilder().setRevision(revision).build(),
                HashKVResponse.parser());
    }

    private <M> M call(ServiceName service, String method, MessageLite request, Parser<M> parser) {
        Future<Buffer> responseBytes = client.request(address).compose(call -> {
            call.serviceName(service).methodName(method).timeout(timeoutMillis, TimeUnit.MILLISECONDS);
            call.end(Buffer.buffer(request.toByteArray()));
            return call.response().compose(response -> {
                if (response.status() != null && response.status() != GrpcStatus.OK) {
                    return Future.failedFuture(response.status() + " " + response.statusMessage());
                }
                return response.last()
                        .compose(message -> response.status() == null || response.status() == GrpcStatus.OK
                                ? Future.succeededFuture(message)
                                : Future.failedFuture(response.status() + " " + response.statusMessage()));
            });
        });
        try {
            return parser.parseFrom(responseBytes
                    .toCompletionStage()
                    .toCompletableFuture()
                    .get(timeoutMillis, TimeUnit.MILLISECONDS)
                    .getBytes());
        } catch (ExecutionException | TimeoutException | InvalidProtocolBufferException e) {
            Throwable cause = e.getCause() == null ? e : e.getCause();
            throw new CallFailedException(method + ": " + cause);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CallFailedException("interrupted");
        }
    }

    @Override
    public void close() {
        vertx.close();
    }
}
