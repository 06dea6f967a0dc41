package io.fairlead.chaos.real.workload;

import com.fasterxml.jackson.databind.JsonNode;
import io.fairlead.chaos.real.ClientSession;
import io.fairlead.chaos.real.NotAppliedException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Acquires locks with Consul sessions, and writes the protected keys in transactions that check the session. The key's
 * {@code LockIndex} is the fencing token.
 */
final class ConsulLockWorkload extends FencingWorkload<ConsulLockWorkload.HeldLock> {

    private static final int CONFLICT = 409;

    /** A lock that a Consul session acquired, and may have lost since. */
    record HeldLock(String sessionId, long fence) {}

    ConsulLockWorkload() {
        super("former lock holders cannot write");
    }

    @Override
    public void runClient(ClientSession session) throws Exception {
        while (session.isRunning()) {
            String lock = "locks/" + randomLock(session);
            // Record the session's creation as a release, which the checker ignores, because the session holds no lock
            // yet.
            Optional<String> id = session.callAndRecord(
                    Map.of("f", "release", "op", "create a session", "key", lock),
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

    private void acquireAndWrite(ClientSession session, String lock, String id) throws Exception {
        Optional<Long> fence = session.callAndRecord(
                Map.of("f", "acquire", "key", lock),
                () -> sendTransaction(session, kvOperationJson("lock", lock, id))
                        .thenApply(result -> result.orElseThrow(() -> new NotAppliedException("the lock was refused"))
                                .path("LockIndex")
                                .asLong()),
                index -> Map.of("fence", index));
        if (fence.isPresent()) {
            writeAsCurrentAndFormerHolder(
                    session, lock, new HeldLock(id, fence.get()), (fields, hold) -> write(session, fields, lock, hold));
        }
    }

    private static boolean write(ClientSession session, Map<String, ?> fields, String lock, HeldLock hold)
            throws Exception {
        String operations = kvOperationJson("check-session", lock, hold.sessionId) + ","
                + kvOperationJson("set", "data/" + lock, "");
        return session.callAndRecord(
                        fields,
                        () -> sendTransaction(session, operations),
                        result -> Map.of(
                                "done",
                                result.isPresent(),
                                "fence",
                                hold.fence,
                                "revision",
                                result.map(key -> key.path("ModifyIndex").asLong())
                                        .orElse(0L)))
                .flatMap(result -> result)
                .isPresent();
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
