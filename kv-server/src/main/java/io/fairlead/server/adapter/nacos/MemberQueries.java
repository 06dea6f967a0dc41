package io.fairlead.server.adapter.nacos;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.fasterxml.jackson.databind.JsonNode;
import io.fairlead.server.api.http.WebException;
import io.fairlead.server.common.Json;
import io.fairlead.server.limits.WorkerPools;
import io.fairlead.server.members.PeerFanOut;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/** Queries all members, a limited number of requests at a time. <b>Threads:</b> thread-safe. */
final class MemberQueries {
    private final PeerFanOut peers;
    private final Semaphore permits = new Semaphore(NacosLimits.MEMBER_QUERIES.maxInt());

    MemberQueries(PeerFanOut peers) {
        this.peers = peers;
    }

    /** Returns the responses by member ID. A member that does not respond is left out. */
    CompletionStage<Map<Long, JsonNode>> query(String uri) {
        if (!permits.tryAcquire()) {
            throw NacosLimits.MEMBER_QUERIES.busy(NacosLimits.MEMBER_QUERIES.maxText());
        }
        return completedFuture(uri)
                .thenCompose(peers::query)
                .thenApplyAsync(MemberQueries::parse, WorkerPools.RENDER)
                .whenComplete((responses, failure) -> permits.release());
    }

    /** Queries a path with parameters. In Base64, the longest names fit into the request line of the peer port. */
    CompletionStage<Map<Long, JsonNode>> query(String path, Map<String, String> fields) {
        return query(fields.entrySet().stream()
                .map(field -> field.getKey() + "="
                        + Base64.getUrlEncoder()
                                .withoutPadding()
                                .encodeToString(field.getValue().getBytes(StandardCharsets.UTF_8)))
                .collect(Collectors.joining("&", path + "?", "")));
    }

    /** Decodes the parameters that {@link #query(String, Map)} has sent. A missing one is empty. */
    static UnaryOperator<String> fieldsOf(Map<String, String> query) {
        return name -> new String(Base64.getUrlDecoder().decode(query.getOrDefault(name, "")), StandardCharsets.UTF_8);
    }

    private static Map<Long, JsonNode> parse(Map<Long, String> responses) {
        Map<Long, JsonNode> parsed = new HashMap<>();
        responses.forEach((member, text) -> {
            try {
                parsed.put(member, Json.MAPPER.readTree(text));
            } catch (IOException e) {
                throw new WebException(502, "member " + Long.toHexString(member) + " returned invalid JSON");
            }
        });
        return parsed;
    }
}
