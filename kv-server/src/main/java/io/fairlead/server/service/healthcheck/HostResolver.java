package io.fairlead.server.service.healthcheck;

import io.netty.util.NetUtil;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Resolves host names with the system's resolver, which blocks. Each service gets a few of the threads only, so that
 * names whose servers do not respond delay no other service.
 *
 * <p><b>Threads:</b> any; guarded by this object.
 */
final class HostResolver implements AutoCloseable {
    private static final int MAX_THREADS = 64;
    private static final int THREADS_PER_OWNER = 4;

    private final Lookup lookup;
    private final ThreadPoolExecutor threads = new ThreadPoolExecutor(
            MAX_THREADS,
            MAX_THREADS,
            30,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            new DefaultThreadFactory("probe-dns", true));
    private final Map<Object, Owner> owners = new HashMap<>();

    /** The blocking call. */
    @FunctionalInterface
    interface Lookup {
        InetAddress[] addressesOf(String host) throws UnknownHostException;
    }

    private record Request(String host, CompletableFuture<List<InetAddress>> result) {}

    private static final class Owner {
        private final Set<Request> waiting = new LinkedHashSet<>();
        private int threads;
    }

    HostResolver(Lookup lookup) {
        this.lookup = lookup;
        threads.allowCoreThreadTimeOut(true);
    }

    /** The addresses of a host; empty if it has none, or if they are not known in time. Fails if no thread was free. */
    CompletableFuture<List<InetAddress>> resolve(Object ownerKey, String host, long timeoutNanos) {
        InetAddress literal = NetUtil.createInetAddressFromIpAddressString(host);
        if (literal != null) {
            return CompletableFuture.completedFuture(List.of(literal));
        }
        Request request = new Request(host, new CompletableFuture<>());
        Owner owner = enqueue(ownerKey, request);
        return request.result
                .completeOnTimeout(List.of(), timeoutNanos, TimeUnit.NANOSECONDS)
                .thenApply(addresses -> {
                    if (forget(owner, request)) {
                        throw NotProbedException.unable("the member is busy with other DNS lookups");
                    }
                    return addresses;
                });
    }

    private synchronized Owner enqueue(Object ownerKey, Request request) {
        Owner owner = owners.computeIfAbsent(ownerKey, any -> new Owner());
        owner.waiting.add(request);
        if (owner.threads < THREADS_PER_OWNER) {
            owner.threads++;
            threads.execute(() -> serve(ownerKey, owner));
        }
        return owner;
    }

    private synchronized boolean forget(Owner owner, Request request) {
        return owner.waiting.remove(request);
    }

    private void serve(Object ownerKey, Owner owner) {
        for (Request request = next(ownerKey, owner); request != null; request = next(ownerKey, owner)) {
            List<InetAddress> addresses;
            try {
                addresses = List.of(lookup.addressesOf(request.host));
            } catch (UnknownHostException | RuntimeException unknown) {
                addresses = List.of();
            }
            request.result.complete(addresses);
        }
    }

    private synchronized @Nullable Request next(Object ownerKey, Owner owner) {
        Request request =
                owner.waiting.isEmpty() ? null : owner.waiting.iterator().next();
        if (request != null) {
            owner.waiting.remove(request);
        } else if (--owner.threads == 0) {
            owners.remove(ownerKey);
        }
        return request;
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
