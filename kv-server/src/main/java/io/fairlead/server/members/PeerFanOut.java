package io.fairlead.server.members;

import io.fairlead.kv.proto.Member;
import io.fairlead.server.tls.TlsPort;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Sends the same HTTP request to the peer ports of all members, and collects the responses.
 *
 * <p><b>Threads:</b> any; the blocking requests run on a pool whose threads exit when idle.
 */
public final class PeerFanOut {
    private static final int MAX_THREADS = 8;
    private static final int MAX_WAITING = 100;
    private static final long IDLE_SECONDS = 10;

    private final Members members;
    private final long self;
    private final PeerHttpHandler localHandler;
    private final Optional<TlsPort> tls;
    private final ThreadPoolExecutor executor;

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
        this.executor = new ThreadPoolExecutor(
                MAX_THREADS,
                MAX_THREADS,
                IDLE_SECONDS,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(MAX_WAITING),
                task -> {
                    Thread thread = new Thread(task, "colleagues");
                    thread.setDaemon(true);
                    return thread;
                });
        executor.allowCoreThreadTimeOut(true);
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
        Map<Long, CompletableFuture<String>> requests = new TreeMap<>(Long::compareUnsigned);
        for (Member member : members.list()) {
            requests.put(
                    member.getID(),
                    member.getID() == self ? localHandler.invoke(uri).toCompletableFuture() : query(member, uri));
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
            executor.execute(() -> {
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
