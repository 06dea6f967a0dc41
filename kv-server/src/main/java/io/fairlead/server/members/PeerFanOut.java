package io.fairlead.server.members;

import io.fairlead.kv.proto.Member;
import io.fairlead.server.common.DaemonThreads;
import io.fairlead.server.limits.CallerExecutor;
import io.fairlead.server.tls.TlsPort;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Sends the same HTTP request to the peer ports of all members, and collects the responses.
 *
 * <p><b>Threads:</b> any; the blocking requests run on a pool whose threads exit when idle.
 */
public final class PeerFanOut {
    private static final int MAX_THREADS = 8;
    private static final int MAX_WAITING = 100;
    private static final long IDLE_SECONDS = 10;
    private static final long PROBE_WAIT_MILLIS = 500;

    private final Members members;
    private final long self;
    private final PeerHttpHandler localHandler;
    private final Optional<TlsPort> tls;
    private final Executor executor = DaemonThreads.pool("peer-fan-out", MAX_THREADS, IDLE_SECONDS, MAX_WAITING);

    /** The members whose last poll failed, and for each of them the poll that is in flight. */
    private final Set<Long> failing = ConcurrentHashMap.newKeySet();

    private final Map<Long, CompletableFuture<Boolean>> probes = new ConcurrentHashMap<>();

    /**
     * Creates a fan-out to the given members.
     *
     * @param self this member's id
     * @param localHandler this member's endpoints, which are called directly
     * @param tls the TLS settings for peers, if they use TLS
     */
    public PeerFanOut(Members members, long self, PeerHttpHandler localHandler, Optional<TlsPort> tls) {
        this.members = members;
        this.self = self;
        this.localHandler = localHandler;
        this.tls = tls;
    }

    /** Returns the members, ordered by id. */
    public List<Member> members() {
        return members.list();
    }

    /**
     * Returns each member's response body by member id. Members that fail or time out are omitted.
     *
     * @param uri the path and query
     */
    public CompletionStage<Map<Long, String>> query(String uri) {
        return collect(uri, member -> query(member, uri));
    }

    /**
     * Like {@link #query}, but only one request at a time waits for the timeout of a member that has failed before.
     * Otherwise, the polls of a few console tabs would occupy all connections of their browser.
     */
    public CompletionStage<Map<Long, String>> poll(String uri) {
        return collect(uri, member -> poll(member, uri));
    }

    private CompletableFuture<String> poll(Member member, String uri) {
        long id = member.getID();
        CompletableFuture<Boolean> own = new CompletableFuture<>();
        CompletableFuture<Boolean> other = failing.contains(id)
                ? probes.putIfAbsent(id, own.orTimeout(PROBE_WAIT_MILLIS, TimeUnit.MILLISECONDS))
                : null;
        if (other != null) {
            return other.thenCompose(any -> query(member, uri));
        }
        return query(member, uri).whenComplete((response, failure) -> {
            if (failure == null) {
                failing.remove(id);
            } else {
                failing.add(id);
            }
            probes.remove(id, own);
            own.complete(true);
        });
    }

    private CompletionStage<Map<Long, String>> collect(String uri, Function<Member, CompletableFuture<String>> remote) {
        Map<Long, CompletableFuture<String>> requests = new TreeMap<>(Long::compareUnsigned);
        for (Member member : members.list()) {
            requests.put(
                    member.getID(),
                    member.getID() == self ? localHandler.invoke(uri).toCompletableFuture() : remote.apply(member));
        }
        return CompletableFuture.allOf(requests.values().toArray(CompletableFuture[]::new))
                .handle((done, failure) -> {
                    Map<Long, String> responses = new TreeMap<>(Long::compareUnsigned);
                    requests.forEach((member, response) -> {
                        if (!response.isCompletedExceptionally()) {
                            responses.put(member, response.join());
                        }
                    });
                    return responses;
                });
    }

    private CompletableFuture<String> query(Member member, String uri) {
        CompletableFuture<String> response = new CompletableFuture<>();
        try {
            CallerExecutor.inheritedBy(executor).execute(() -> {
                try {
                    response.complete(PeerResponse.fetch(member.getPeerURLsList(), uri, tls)
                            .body());
                } catch (IOException | RuntimeException e) {
                    response.completeExceptionally(e);
                }
            });
        } catch (RejectedExecutionException e) {
            response.completeExceptionally(e);
        }
        return response;
    }
}
