package io.fairlead.chaos.real.workload;

import com.fasterxml.jackson.databind.JsonNode;
import io.fairlead.chaos.history.HistoryModel;
import io.fairlead.chaos.real.ClientSession;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Acquires locks with Consul sessions, and writes the protected keys in transactions that check the session. The key's
 * {@code LockIndex} is the fencing token.
 */
final class ConsulLockWorkload extends ModelWorkload {
    private static final int LOCKS = 3;
    private static final int WRITES = 10;
    private static final int CONFLICT = 409;

    ConsulLockWorkload() {
        super(HistoryModel.FENCES, "former lock holders cannot write");
    }

    @Override
    public void runClient(ClientSession session) throws Exception {
        while (session.awaitNextCall()) {
            String lock = "locks/" + session.random().nextInt(LOCKS);
            // Record the session's creation as a release, which the checker ignores, because the session holds no lock
            // yet.
            Optional<String> id = session.callAndRecord(
                    Map.of("f", "release", "key", lock),
                    () -> HttpCalls.send(
                                    session, "PUT", "/v1/session/create", "{\"TTL\":\"10s\",\"LockDelay\":\"1ms\"}")
                            .thenApply(response -> HttpCalls.parseJson(HttpCalls.requireSuccessBody(response))
                                    .path("ID")
                                    .asText()),
                    created -> Map.of());
            if (id.isPresent()) {
                acquireAndWrite(session, lock, id.get());
                session.callAndRecord(
                        Map.of("f", "release", "key", lock),
                        () -> HttpCalls.send(session, "PUT", "/v1/session/destroy/" + id.get(), "")
                                .thenApply(HttpCalls::requireSuccessBody),
                        destroyed -> Map.of());
            }
        }
    }

    private static void acquireAndWrite(ClientSession session, String lock, String id) throws Exception {
        Optional<Long> fence = session.callAndRecord(
                Map.of("f", "acquire", "key", lock),
                () -> sendTransaction(session, kvOperationJson("lock", lock, id))
                        .thenApply(
                                result -> result.orElseThrow().path("LockIndex").asLong()),
                index -> Map.of("fence", index));
        boolean isHolder = fence.isPresent();
        for (int i = 0; i < WRITES && isHolder && session.awaitNextCall(); i++) {
            isHolder = session.callAndRecord(
                            Map.of("f", "write", "key", lock),
                            () -> sendTransaction(
                                    session,
                                    kvOperationJson("check-session", lock, id) + ","
                                            + kvOperationJson("set", "data/" + lock, "")),
                            result -> Map.of(
                                    "done", result.isPresent(),
                                    "fence", fence.get(),
                                    "revision",
                                            result.map(key -> key.path("ModifyIndex")
                                                            .asLong())
                                                    .orElse(0L)))
                    .flatMap(result -> result)
                    .isPresent();
        }
    }

    private static String kvOperationJson(String verb, String key, String session) {
        return "{\"KV\":{\"Verb\":\"" + verb + "\",\"Key\":\"" + key + "\",\"Session\":\"" + session + "\"}}";
    }

    /**
     * Sends a Consul transaction. Returns the key-value entry of its last operation, or empty if it was rolled back.
     */
    private static CompletableFuture<Optional<JsonNode>> sendTransaction(ClientSession session, String operations) {
        return HttpCalls.send(session, "PUT", "/v1/txn", "[" + operations + "]").thenApply(response -> {
            if (response.statusCode() == CONFLICT) {
                return Optional.empty();
            }
            JsonNode results =
                    HttpCalls.parseJson(HttpCalls.requireSuccessBody(response)).path("Results");
            return Optional.of(results.path(results.size() - 1).path("KV"));
        });
    }
}
