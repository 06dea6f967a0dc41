package io.fairlead.server.embedded;

import com.google.protobuf.ByteString;
import io.fairlead.kv.local.LocalLease;
import io.fairlead.kv.local.LocalLocks;
import io.fairlead.kv.local.LocalMember;
import io.fairlead.kv.local.LockKeys;
import io.fairlead.kv.local.LockLeasing;
import io.fairlead.server.Server;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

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
    private static final Duration MIN_TTL = Duration.ofSeconds(2);

    private final LocalMember member;
    private final LocalLocks locks;

    private LocalKv(Server server) {
        this.member = server.localMember();
        this.locks = server.localLocks();
    }

    /** Returns access to the store of a running member. */
    public static LocalKv of(Server server) {
        return new LocalKv(server);
    }

    /** Returns a typed map over the keys that start with {@code prefix}. */
    public <V> KvMap<V> map(String prefix, ValueCodec<V> codec) {
        return new KvMap<>(member, prefix, codec);
    }

    /**
     * Grants a lease that is renewed automatically until it is closed.
     *
     * @param time the time to live (TTL) without renewal; rounded up to whole seconds, and at least 2 seconds
     */
    public CompletionStage<KvLease> lease(Duration time) {
        CompletableFuture<KvLease> result = new CompletableFuture<>();
        var unused = LocalLease.grant(member, ttlOf(time))
                .whenCompleteAsync(
                        (lease, failure) -> {
                            if (failure != null) {
                                result.completeExceptionally(failure);
                            } else if (!result.complete(new KvLease(lease))) {
                                lease.close(); // The caller has canceled the request.
                            }
                        },
                        member.callbacks());
        return result;
    }

    /**
     * Acquires a distributed lock. Waiters get the lock in the order of their requests, including clients of etcd's
     * Lock service. The lock is not reentrant. To withdraw the request, call {@code cancel} or {@code orTimeout} on the
     * returned stage's own future, not on one that is derived from it. The request fails when the member stops.
     *
     * @param time the TTL of the lock's lease: how long others wait if this application crashes while it holds the lock
     */
    public CompletionStage<KvLock> lock(String name, Duration time) {
        return acquire(name, time, LocalLocks.NO_TIMEOUT, Optional::orElseThrow);
    }

    /**
     * Acquires a lock as {@link #lock} does, but withdraws the request after a timeout.
     *
     * @param time the TTL of the lock's lease
     * @param timeout how long to wait; zero acquires the lock only if it is free
     * @return the lock, or empty if it was busy until the timeout. The stage fails if no majority has responded
     */
    public CompletionStage<Optional<KvLock>> tryLock(String name, Duration time, Duration timeout) {
        return acquire(name, time, timeout, lock -> lock);
    }

    private <T> CompletionStage<T> acquire(
            String name, Duration time, Duration timeout, Function<Optional<KvLock>, T> toResult) {
        return locks.acquire(
                LockKeys.prefixOf(ByteString.copyFromUtf8(name)),
                LockLeasing.dedicated(member, ttlOf(time)),
                timeout,
                new LocalLocks.Delivery<>(member.callbacks(), holder -> toResult.apply(holder.map(KvLock::new))));
    }

    private static Duration ttlOf(Duration time) {
        return time.compareTo(MIN_TTL) < 0 ? MIN_TTL : time;
    }
}
