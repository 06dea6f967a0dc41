package io.fairlead.server.adapter.etcd2;

import com.fasterxml.jackson.core.JsonGenerator;
import io.fairlead.server.api.http.HttpBody;
import io.fairlead.server.api.http.WebResponse;
import io.fairlead.server.common.Json;
import io.fairlead.server.limits.MemoryBudget;
import io.fairlead.server.limits.ResponseBuffer;
import io.fairlead.server.limits.WorkerPools;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.Replica;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An etcd v2 response. Only the leader knows the remaining TTLs of the nodes, so they are looked up last.
 *
 * @param isDeleted whether {@code node} is shown as deleted at {@code index}, without its value
 * @param children the listed nodes, by the path of their directory
 */
record KeysResult(
        String action,
        long index,
        KeysNode node,
        boolean isDeleted,
        @Nullable KeysNode previous,
        Map<String, List<KeysNode>> children) {
    private static final int CONCURRENT_TTL_LOOKUPS = 256;

    static KeysResult ofChange(
            String action, long index, KeysNode node, boolean isDeleted, @Nullable KeysNode previous) {
        return new KeysResult(action, index, node, isDeleted, previous, Map.of());
    }

    private Stream<KeysNode> nodes() {
        return Stream.concat(
                Stream.concat(Stream.of(node), Stream.ofNullable(previous)),
                children.values().stream().flatMap(List::stream));
    }

    CompletionStage<WebResponse> toResponse(Replica replica, int status) {
        List<Long> leases = nodes().map(one -> one.entry().getLease())
                .filter(lease -> lease != 0)
                .distinct()
                .toList();
        long bytes = nodes().mapToLong(one ->
                        64L + one.path().length() + one.entry().getValue().size())
                .sum();
        Map<Long, Long> ttls = new ConcurrentHashMap<>();
        return lookUpTtls(replica, leases, ttls)
                .thenApplyAsync(
                        any -> WebResponse.of(status, WebResponse.JSON, render(replica.memory(), ttls))
                                .withHeader("X-Etcd-Index", Long.toString(index))
                                .withHeader(
                                        "X-Raft-Index",
                                        Long.toString(replica.raftStatus().commitIndex()))
                                .withHeader("X-Raft-Term", Long.toString(replica.term())),
                        WorkerPools.renderer(bytes));
    }

    private static CompletionStage<?> lookUpTtls(Replica replica, List<Long> leases, Map<Long, Long> ttls) {
        int count = Math.min(CONCURRENT_TTL_LOOKUPS, leases.size());
        CompletableFuture<?> batch = CompletableFuture.allOf(leases.subList(0, count).stream()
                .map(lease -> replica.timeToLive(Caller.SERVER, lease)
                        .thenAccept(time -> ttls.put(
                                lease, Math.max(0, Math.min(time.grantedSeconds(), time.remainingSeconds() + 1))))
                        .toCompletableFuture())
                .toArray(CompletableFuture<?>[]::new));
        return count == leases.size()
                ? batch
                : batch.thenComposeAsync(
                        any -> lookUpTtls(replica, leases.subList(count, leases.size()), ttls), WorkerPools.RENDER);
    }

    private HttpBody render(MemoryBudget memory, Map<Long, Long> ttls) {
        // The response to a write must not be refused. Its nodes were reserved before the write.
        try (ByteArrayOutputStream out =
                children.isEmpty() ? new ByteArrayOutputStream() : new ResponseBuffer(memory)) {
            JsonGenerator json = Json.MAPPER.createGenerator(out);
            json.writeStartObject();
            json.writeStringField("action", action);
            json.writeFieldName("node");
            write(json, node, isDeleted, ttls);
            if (previous != null) {
                json.writeFieldName("prevNode");
                write(json, previous, false, ttls);
            }
            json.writeEndObject();
            json.writeRaw('\n');
            json.close();
            return HttpBody.of(out.toByteArray());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void write(JsonGenerator json, KeysNode one, boolean asDeleted, Map<Long, Long> ttls) throws IOException {
        json.writeStartObject();
        if (!one.path().isEmpty()) {
            json.writeStringField("key", one.path());
        }
        if (one.isDirectory()) {
            json.writeBooleanField("dir", true);
        } else if (!asDeleted) {
            json.writeStringField("value", one.entry().getValue().toStringUtf8());
        }
        if (!one.path().isEmpty()) {
            json.writeNumberField(
                    "modifiedIndex", asDeleted ? index : one.entry().getModRevision());
            json.writeNumberField("createdIndex", one.entry().getCreateRevision());
        }
        List<KeysNode> listed = one.isDirectory() ? children.get(one.path()) : null;
        if (listed != null) {
            json.writeArrayFieldStart("nodes");
            for (KeysNode child : listed) {
                write(json, child, false, ttls);
            }
            json.writeEndArray();
        }
        Long ttl = asDeleted ? null : ttls.get(one.entry().getLease());
        if (ttl != null) {
            json.writeStringField("expiration", Instant.now().plusSeconds(ttl).toString());
            json.writeNumberField("ttl", ttl);
        }
        json.writeEndObject();
    }
}
