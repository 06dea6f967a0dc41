package io.fairlead.server.service.registry;

import com.google.protobuf.ByteString;
import io.fairlead.kv.KvStore;
import io.fairlead.kv.keys.SystemKeys;
import io.fairlead.server.common.Json;
import io.fairlead.server.limits.MalformedRecords;
import io.fairlead.server.replica.StoreOps;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * The headers and bodies of an instance's HTTP checks, which often have credentials. Every reader of a service can read
 * its records through the etcd API, so they are in a key of their own that no grant covers. That key is written with
 * the record, and has its lease.
 *
 * @param requests by check id
 */
public record CheckSecrets(Map<String, Request> requests) {
    static final CheckSecrets NONE = new CheckSecrets(Map.of());

    /** The confidential parts of one check. */
    record Request(Map<String, List<String>> headers, String body) {
        Request {
            headers = Map.copyOf(headers);
            Objects.requireNonNull(body);
        }

        @Override
        public String toString() {
            return "(confidential)";
        }
    }

    /** Copies the map. */
    public CheckSecrets {
        requests = Map.copyOf(requests);
    }

    static String keyOf(InstanceKey key) {
        return SystemKeys.CHECK_SECRETS + key.path();
    }

    /** Reads those of an instance. This is a short read. */
    public static CheckSecrets read(KvStore store, InstanceKey key) {
        return StoreOps.read(store, StoreOps.key(keyOf(key))).getKvsList().stream()
                .findFirst()
                .map(record ->
                        MalformedRecords.parseOrSkip("set of check headers", record, any -> parse(any.getValue())))
                .orElse(NONE);
    }

    private static CheckSecrets parse(ByteString value) {
        try {
            return Objects.requireNonNullElse(Json.MAPPER.readValue(value.newInput(), CheckSecrets.class), NONE);
        } catch (IOException quotesTheValue) {
            throw new IllegalArgumentException("the value is not JSON of the expected form");
        }
    }

    /** Those of {@code after}. A confidential check that comes without them, as it was read, keeps what it has. */
    CheckSecrets updatedFrom(Instance after) {
        Map<String, Request> updated = new TreeMap<>();
        for (Check check : after.checks()) {
            CheckSpec spec = check.definition();
            Request stored = requests.get(check.id());
            if (!spec.headers().isEmpty() || !spec.body().isEmpty()) {
                updated.put(check.id(), new Request(spec.headers(), spec.body()));
            } else if (spec.confidential() && stored != null) {
                updated.put(check.id(), stored);
            }
        }
        return updated.isEmpty() ? NONE : new CheckSecrets(updated);
    }

    /** The complete definition of a stored check, for its probe. */
    public CheckSpec complete(Check check) {
        Request request = requests.get(check.id());
        return request == null
                ? check.definition()
                : check.definition().toBuilder()
                        .headers(request.headers())
                        .body(request.body())
                        .buildUnchecked();
    }
}
