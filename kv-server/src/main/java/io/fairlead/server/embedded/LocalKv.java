package io.fairlead.server.embedded;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.fairlead.kv.KvCommand;
import io.fairlead.kv.local.LocalMember;
import io.fairlead.kv.proto.LeaseGrantRequest;
import io.fairlead.kv.proto.LockRequest;
import io.fairlead.kv.proto.LockResponse;
import io.fairlead.server.Server;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.RefusedException;
import io.fairlead.server.rpc.LongMessage;
import io.fairlead.server.rpc.Reply;
import io.fairlead.server.rpc.Rpc;
import io.fairlead.server.rpc.RpcError;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadLocalRandom;

/**
 * In-process access to the replicated store, for the application that embeds a member. It needs no client library and
 * no network connection.
 *
 * <pre>{@code
 * KvMap<String> greetings = LocalKv.of(server).map("greetings/", ValueCodec.TEXT);
 * greetings.put("en", "hello").toCompletableFuture().join();
 * }</pre>
 *
 * <p>Permissions are not checked, because the application already has access to the data directory.
 *
 * <p><b>Threads:</b> thread-safe. No method blocks. The returned stages complete on the member's threads, so move slow
 * work to another thread.
 */
public final class LocalKv {
    private static final String LOCK = "v3lockpb.Lock/Lock";

    private final Server server;
    private final LocalMember member;

    private LocalKv(Server server) {
        this.server = server;
        this.member = server.localMember();
    }

    /** Returns access to the store of a running member. */
    public static LocalKv of(Server server) {
        return new LocalKv(server);
    }

    /** Returns a typed map over the keys that start with {@code prefix}. */
    public <V> KvMap<V> map(String prefix, ValueCodec<V> codec) {
        return new KvMap<>(server.replica(), prefix, codec);
    }

    /**
     * Grants a lease that is renewed automatically until it is closed.
     *
     * @param time the time to live (TTL) without renewal; rounded up to whole seconds, and at least 2 seconds
     */
    public CompletionStage<KvLease> lease(Duration time) {
        long id = ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE);
        long seconds = Math.max(2, time.plusMillis(999).toSeconds());
        LeaseGrantRequest request =
                LeaseGrantRequest.newBuilder().setID(id).setTTL(seconds).build();
        return member.write(KvCommand.Kind.LEASE_GRANT, request).thenApply(result -> {
            RefusedException.throwIfError(result);
            return new KvLease(server.replica(), id, Duration.ofSeconds(seconds));
        });
    }

    /**
     * Acquires a distributed lock. Waiters get the lock in the order of their requests, including clients of etcd's
     * Lock service.
     *
     * @param time the TTL of the lock's lease: how long others wait if this application crashes while it holds the lock
     */
    public CompletionStage<KvLock> lock(String name, Duration time) {
        return lease(time)
                .thenCompose(lease -> lock(name, lease).whenComplete((lock, failure) -> {
                    if (failure != null) {
                        lease.close();
                    }
                }));
    }

    private CompletionStage<KvLock> lock(String name, KvLease lease) {
        if (!(server.rpcs().find(LOCK) instanceof Rpc.UnaryRpc<?> method)) {
            throw new IllegalStateException("cannot acquire the lock: the embedded server has no gRPC method " + LOCK);
        }
        byte[] request = LockRequest.newBuilder()
                .setName(ByteString.copyFromUtf8(name))
                .setLease(lease.id())
                .build()
                .toByteArray();
        CompletableFuture<KvLock> locked = new CompletableFuture<>();
        method.call(Caller.SERVER, request, 0, request.length, new Reply() {
            @Override
            public void send(byte[] response) {
                try {
                    locked.complete(new KvLock(lease, LockResponse.parseFrom(response)));
                } catch (InvalidProtocolBufferException e) {
                    locked.completeExceptionally(e);
                }
            }

            @Override
            public void send(LongMessage response) {
                response.close();
                locked.completeExceptionally(
                        new IllegalStateException("unexpectedly large response to a lock request"));
            }

            @Override
            public void fail(RpcError error) {
                locked.completeExceptionally(new IllegalStateException("cannot acquire the lock: " + error.message()));
            }
        });
        return locked;
    }
}
