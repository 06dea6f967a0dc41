package io.fairlead.kv.local;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The fair locks of one member. A caller withdraws a request by completing its future, for example with {@code cancel}
 * or {@code orTimeout}.
 *
 * <p><b>Threads:</b> any thread may call the public methods. The rest runs on the member's worker.
 */
public final class LocalLocks {
    /** The timeout of a request that waits without a limit. */
    public static final Duration NO_TIMEOUT = Duration.ofNanos(Long.MAX_VALUE);

    private final Backend member;
    private final Map<ByteString, LockQueueView> views = new HashMap<>();

    /** Concurrent, because a request to a stopped member ends on its caller's thread. */
    private final Set<LockAcquisition<?>> requests = ConcurrentHashMap.newKeySet();

    private @Nullable RuntimeException closeCause;

    /**
     * How the caller gets its result.
     *
     * @param executor completes the future
     * @param toResult converts the holder, which is absent if the lock was busy until the timeout
     */
    public record Delivery<T>(Executor executor, Function<Optional<LockClaim>, T> toResult) {}

    /** Creates the locks of a member. They use no resources while there is no request. */
    public LocalLocks(Backend member) {
        this.member = member;
    }

    /** Requests the lock with a key prefix. A timeout of 0 or less acquires the lock only if it is free. */
    public <T> CompletableFuture<T> acquire(
            ByteString prefix, LockLeasing leasing, Duration timeout, Delivery<T> delivery) {
        return new LockAcquisition<>(this, prefix, leasing, delivery).start(TimeUnit.NANOSECONDS.convert(timeout));
    }

    /**
     * Fails all waiting and later requests, and notifies the holders without releasing their locks.
     *
     * @return completes when the callbacks of the holders have returned, or the member has stopped
     */
    public CompletableFuture<Void> beginClose(RuntimeException cause) {
        CompletableFuture<Void> notified = new CompletableFuture<>();
        member.addListener(stopCause -> notified.complete(null));
        member.worker().execute(() -> {
            closeCause = cause;
            var unused = CompletableFuture.allOf(List.copyOf(requests).stream()
                            .map(request -> request.beginClose(cause))
                            .toArray(CompletableFuture<?>[]::new))
                    .thenRun(() -> notified.complete(null));
        });
        return notified;
    }

    Backend member() {
        return member;
    }

    void register(LockAcquisition<?> request) {
        if (closeCause == null) {
            requests.add(request);
        } else {
            request.fail(closeCause);
        }
    }

    void unregister(LockAcquisition<?> request) {
        requests.remove(request);
    }

    LockQueueView viewOf(ByteString prefix) {
        return views.computeIfAbsent(prefix, absent -> new LockQueueView(member, prefix));
    }

    void stopObserving(ByteString prefix, ByteString key, long createRevision, LockPositions.Observer observer) {
        LockQueueView view = views.get(prefix);
        if (view != null && view.remove(key, createRevision, observer)) {
            views.remove(prefix);
        }
    }
}
