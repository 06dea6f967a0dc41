package io.fairlead.cli.kvctl.bridge;

import static io.fairlead.cli.kvctl.client.HttpApiClient.urlEncode;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.ByteString;
import io.fairlead.cli.kvctl.client.RangeIterator;
import io.fairlead.cli.kvctl.client.RequestRange;
import io.fairlead.cli.kvctl.common.CommandException;
import io.fairlead.cli.kvctl.common.Sleeps;
import io.fairlead.kv.KeyRange;
import io.fairlead.kv.proto.KeyValue;
import io.fairlead.server.common.Json;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The keys that the processes of one bridge share. A status is written only on request, so it is always fresh, and a
 * bridge that nobody asks writes none.
 */
public record BridgeRecords(KeyClient keys, String peerName) {
    /** Keys with this prefix are never copied. */
    public static final String PREFIX = "fairlead-bridge/";

    private static final String LOCKS = PREFIX + "lock/";
    private static final Duration STATUS_TIMEOUT = Duration.ofMinutes(2);

    /** The peer names of the bridges that are active. */
    public static List<String> activeNames(KeyClient keys) {
        List<String> names = new ArrayList<>();
        new RangeIterator(keys.client(), RequestRange.ofPrefix(ByteString.copyFromUtf8(LOCKS)), 0, true)
                .forEachRemaining(lock -> names.add(lock.getKey().toStringUtf8().substring(LOCKS.length())));
        return names;
    }

    String lockKey() {
        return LOCKS + peerName;
    }

    private String key(String kind) {
        return PREFIX + kind + "/" + peerName;
    }

    public Direction direction(Direction initial) {
        KeyValue stored = keys.get(key("direction"));
        return stored == null ? initial : Direction.parse(stored.getValue().toStringUtf8());
    }

    public void setDirection(Direction direction) {
        keys.put(key("direction"), direction.label(), 0);
    }

    /** The revision of the last request for the status; 0 if there is none. */
    long statusRequest() {
        KeyValue request = keys.get(key("request"));
        return request == null ? 0 : request.getModRevision();
    }

    void respond(long request, BridgeStatus status, long lease) {
        keys.put(
                key("status"),
                Json.MAPPER
                        .createObjectNode()
                        .put("request", request)
                        .set("status", Json.MAPPER.valueToTree(status))
                        .toString(),
                lease);
    }

    /** Makes the active process compare both sides, and waits for the result. */
    public BridgeStatus requestStatus() {
        long deadline = System.nanoTime() + STATUS_TIMEOUT.toNanos();
        long request = 0;
        for (KeyValue lock = keys.get(lockKey()); lock != null; lock = keys.get(lockKey())) {
            if (request < lock.getModRevision()) {
                request = keys.put(key("request"), "", lock.getLease());
            }
            KeyValue stored = keys.get(key("status"));
            try {
                JsonNode response = Json.MAPPER.readTree(
                        stored == null || stored.getModRevision() < request
                                ? "{}"
                                : stored.getValue().toStringUtf8());
                if (response.path("request").asLong() >= request) {
                    return Json.MAPPER.treeToValue(response.path("status"), BridgeStatus.class);
                }
            } catch (IOException e) {
                throw new CommandException(
                        CommandException.FAILED, "cannot read the status: use the bridge's version of kvctl");
            }
            if (System.nanoTime() - deadline > 0) {
                throw new CommandException(
                        CommandException.FAILED,
                        "the bridge to " + peerName + " has not finished a comparison within 2 minutes: see its log");
            }
            Sleeps.sleepMillis(100);
        }
        throw new CommandException(CommandException.FAILED, "no bridge to " + peerName + " is active");
    }

    /** The baselines of one pair of stores, which {@code scope} identifies. */
    public DataSync.Baselines baselines(String scope) {
        String prefix = key("copied") + "/" + urlEncode(scope) + "/";
        RangeCache<String> cache = new RangeCache<>(
                keys,
                KeyRange.ofPrefix(prefix.getBytes(UTF_8)),
                stored -> Optional.of(stored.getValue().toStringUtf8()));
        return new DataSync.Baselines() {
            @Override
            public Map<String, String> read() {
                Map<String, String> digests = new HashMap<>();
                cache.read((key, digest) -> digests.put(key.substring(prefix.length()), digest));
                return digests;
            }

            @Override
            public void write(String name, @Nullable String digest) {
                if (digest == null) {
                    keys.delete(prefix + name);
                } else {
                    keys.put(prefix + name, digest, 0);
                }
            }
        };
    }
}
