package io.fairlead.server.members;

import io.fairlead.raft.Consistency;
import io.fairlead.raft.RaftGroup;
import io.fairlead.server.tls.TlsPort;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Fetches the member list after a read barrier. A list from a lagging peer would not prove that a member was removed. */
public final class CommittedMembers {
    private static final Logger LOG = LoggerFactory.getLogger(CommittedMembers.class);
    private static final String BARRIER = "/fairlead/barrier";
    private static final long TIMEOUT_SECONDS = 5;

    private CommittedMembers() {}

    /** Adds the peer endpoint that {@link #fetch} needs. */
    public static void serve(PeerHttpHandler peers, RaftGroup<?> group) {
        peers.add(BARRIER, query -> group.readBarrier(Consistency.LINEARIZABLE).thenApply(String::valueOf));
    }

    /** Returns the list of the first peer that reaches a quorum; empty if none does. Never fails. */
    public static CompletableFuture<Optional<JoinInfo>> fetch(List<String> urls, Optional<TlsPort> tls) {
        CompletableFuture<Optional<JoinInfo>> first = new CompletableFuture<>();
        CompletableFuture<?>[] queries = urls.stream()
                .map(url -> CompletableFuture.runAsync(() -> query(url, tls, first), PeerQuery.THREADS))
                .toArray(CompletableFuture<?>[]::new);
        var unused = CompletableFuture.allOf(queries).thenRun(() -> first.complete(Optional.empty()));
        return first.completeOnTimeout(Optional.empty(), TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }

    private static void query(String url, Optional<TlsPort> tls, CompletableFuture<Optional<JoinInfo>> result) {
        try {
            var unused = PeerResponse.fetch(List.of(url), BARRIER, tls);
            result.complete(Optional.of(JoinInfo.fetchFrom(url, tls)));
        } catch (IOException | RuntimeException e) {
            LOG.debug("cannot query a peer for the members: url={} cause={}", url, e.toString());
        }
    }
}
