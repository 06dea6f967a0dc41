package io.fairlead.server.members;

import com.fasterxml.jackson.databind.JsonNode;
import io.fairlead.server.ClusterMember;
import io.fairlead.server.common.DaemonThreads;
import io.fairlead.server.common.Failures;
import io.fairlead.server.common.Json;
import io.fairlead.server.tls.TlsPort;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Queries the peers of a member that has no data.
 *
 * <p><b>Threads:</b> one query at a time.
 */
public final class PeerQuery {
    /** Each request has its own timeout, but a DNS lookup has none. */
    private static final long TIMEOUT_SECONDS = 10;

    static final Executor THREADS = DaemonThreads.perTask("peer-query");

    private final ClusterMember self;
    private final Map<String, String> namesByUrl = new LinkedHashMap<>();
    private final String token;
    private final Optional<TlsPort> tls;
    private volatile boolean hasTimedOut;

    public PeerQuery(ClusterMember self, List<ClusterMember> peers, String token, Optional<TlsPort> tls) {
        this.self = self;
        this.token = token;
        this.tls = tls;
        peers.forEach(peer -> peer.peerUrls().forEach(url -> namesByUrl.put(url, peer.name())));
    }

    /** Queries all peers at the same time. The result never fails. */
    public CompletableFuture<PeerSurvey> run() {
        hasTimedOut = false;
        return queryAll(namesByUrl)
                .thenCompose(survey -> survey.newestWithData()
                        .map(newest -> addNamesakes(survey, newest.members()))
                        .orElseGet(() -> CompletableFuture.completedFuture(survey)));
    }

    /** Whether a request of the last query has timed out. */
    public boolean hasTimedOut() {
        return hasTimedOut;
    }

    /** A member with this member's name may be running at a URL that the options do not list. */
    private CompletableFuture<PeerSurvey> addNamesakes(PeerSurvey survey, JoinInfo cluster) {
        Map<String, String> unlisted = new LinkedHashMap<>();
        cluster.peerUrls()
                .forEach((id, urls) -> urls.stream()
                        .filter(url -> self.name().equals(cluster.names().get(id)))
                        .filter(url ->
                                !namesByUrl.containsKey(url) && !self.peerUrls().contains(url))
                        .forEach(url -> unlisted.put(url, "")));
        return queryAll(unlisted).thenApply(more -> {
            List<PeerReply> replies = new ArrayList<>(survey.replies());
            more.replies().stream()
                    .filter(peer -> peer.clusterId() == cluster.clusterId())
                    .forEach(replies::add);
            return new PeerSurvey(replies, survey.failures());
        });
    }

    private CompletableFuture<PeerSurvey> queryAll(Map<String, String> names) {
        Map<String, CompletableFuture<PeerReply>> responses = new LinkedHashMap<>();
        names.forEach((url, name) -> responses.put(
                url,
                CompletableFuture.supplyAsync(() -> query(url, name), THREADS)
                        .orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS)));
        return CompletableFuture.allOf(responses.values().toArray(CompletableFuture<?>[]::new))
                .handle((all, anyFailure) -> {
                    List<PeerReply> replies = new ArrayList<>();
                    Map<String, String> failures = new TreeMap<>();
                    responses.forEach((url, response) -> {
                        try {
                            replies.add(response.join());
                        } catch (CompletionException e) {
                            failures.put(names.getOrDefault(url, ""), url + ": " + describe(Failures.unwrap(e)));
                        }
                    });
                    replies.forEach(reply -> failures.remove(reply.name()));
                    return new PeerSurvey(replies, failures);
                });
    }

    private String describe(Throwable failure) {
        if (failure instanceof SocketTimeoutException || failure instanceof TimeoutException) {
            hasTimedOut = true;
        }
        return failure.getMessage() == null ? failure.toString() : failure.getMessage();
    }

    private PeerReply query(String url, String name) {
        try {
            // The state comes first, so that the list is at least as new as the applied index.
            JsonNode state = Json.MAPPER.readTree(fetch(url, PeerHttpHandler.STATE, "{}"));
            boolean hasLeader = !state.path("leader").asText("0").equals("0");
            String tokenUri = PeerHttpHandler.HAS_TOKEN + "?token=" + URLEncoder.encode(token, StandardCharsets.UTF_8);
            return new PeerReply(
                    name,
                    Long.parseUnsignedLong(fetch(url, PeerHttpHandler.MEMBER_ID, "0")),
                    JoinInfo.fetchFrom(url, tls),
                    hasLeader,
                    state.path("applied").asLong(),
                    !hasLeader || Boolean.parseBoolean(fetch(url, tokenUri, "true")),
                    hasLeader
                            ? InitialStoreQuery.STARTED
                            : fetch(url, InitialStoreQuery.PATH, InitialStoreQuery.STARTED));
        } catch (IOException e) {
            throw new CompletionException(e);
        }
    }

    /** An earlier release may lack an endpoint, and so may a member that is starting. */
    private String fetch(String url, String uri, String ifMissing) throws IOException {
        try {
            return PeerResponse.fetch(List.of(url), uri, tls).body();
        } catch (FileNotFoundException e) {
            return ifMissing;
        }
    }
}
