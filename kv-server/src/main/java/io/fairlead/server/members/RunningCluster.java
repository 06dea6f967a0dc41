package io.fairlead.server.members;

import com.fasterxml.jackson.databind.JsonNode;
import io.fairlead.server.common.Json;
import io.fairlead.server.tls.TlsPort;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A cluster that has a leader, as one of its members describes it. Members without a leader are not trusted: they may
 * be empty themselves, or left over from before a restore.
 *
 * @param appliedIndex how much of the log that member has applied
 * @param hasToken false if that member was started with another cluster token than the one in the query
 */
public record RunningCluster(JoinInfo members, long appliedIndex, boolean hasToken) {
    private static final Logger LOG = LoggerFactory.getLogger(RunningCluster.class);

    /** Each request has its own timeout, but a DNS lookup has none. */
    private static final long TIMEOUT_SECONDS = 10;

    /** Queries all peers at the same time. The most recent description comes first in the result, which never fails. */
    public static CompletableFuture<List<RunningCluster>> find(
            Collection<String> urls, String token, Optional<TlsPort> tls) {
        List<CompletableFuture<Optional<RunningCluster>>> responses = urls.stream()
                .map(url -> CompletableFuture.supplyAsync(() -> query(url, token, tls), RunningCluster::startThread)
                        .completeOnTimeout(Optional.empty(), TIMEOUT_SECONDS, TimeUnit.SECONDS))
                .toList();
        return CompletableFuture.allOf(responses.toArray(CompletableFuture<?>[]::new))
                .thenApply(all -> responses.stream()
                        .flatMap(response -> response.join().stream())
                        .sorted(Comparator.comparingLong(RunningCluster::appliedIndex)
                                .reversed())
                        .toList());
    }

    static void startThread(Runnable query) {
        Thread thread = new Thread(query, "peer-query");
        thread.setDaemon(true);
        thread.start();
    }

    private static Optional<RunningCluster> query(String url, String token, Optional<TlsPort> tls) {
        try {
            String body =
                    PeerResponse.fetch(List.of(url), PeerHttpHandler.STATE, tls).body();
            JsonNode state = Json.MAPPER.readTree(body);
            if (state.path("leader").asText("0").equals("0")) {
                return Optional.empty();
            }
            JoinInfo members = JoinInfo.fetchFrom(url, tls);
            return Optional.of(new RunningCluster(members, state.path("applied").asLong(), hasToken(url, token, tls)));
        } catch (IOException | RuntimeException e) {
            LOG.debug("cannot query a peer for its cluster: url={} cause={}", url, e.toString());
            return Optional.empty();
        }
    }

    private static boolean hasToken(String url, String token, Optional<TlsPort> tls) throws IOException {
        String uri = PeerHttpHandler.HAS_TOKEN + "?token=" + URLEncoder.encode(token, StandardCharsets.UTF_8);
        try {
            return Boolean.parseBoolean(
                    PeerResponse.fetch(List.of(url), uri, tls).body());
        } catch (FileNotFoundException e) {
            return true; // An earlier release cannot tell.
        }
    }
}
