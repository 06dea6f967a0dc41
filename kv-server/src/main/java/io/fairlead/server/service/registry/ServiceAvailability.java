package io.fairlead.server.service.registry;

import com.google.protobuf.ByteString;
import io.fairlead.kv.KvStore;
import io.fairlead.kv.proto.Event;
import io.fairlead.kv.proto.KeyValue;
import io.fairlead.kv.proto.RangeRequest;
import io.fairlead.server.replica.RefusedException;
import io.fairlead.server.replica.StoreOps;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Finds out from the store's history whether a service is up, that is, has a {@linkplain Instance#isLive live} instance.
 *
 * <p><b>Threads:</b> one that allows long reads.
 */
public final class ServiceAvailability {
    private static final int MAX_REMEMBERED = 64;

    private final KvStore store;

    /** Some live instances of each service, so that a large one is not read again for each instance that fails. */
    private final Map<ServiceKey, Set<ByteString>> knownLive = new HashMap<>();

    /** Creates it for one pass over the history. */
    public ServiceAvailability(KvStore store) {
        this.store = store;
    }

    /** Returns the service of a key below the prefix of instances; empty for a node or a malformed key. */
    public static Optional<ServiceKey> serviceOf(ByteString key) {
        return Optional.ofNullable(InstanceKey.parseOrNull(key))
                .filter(one -> !one.isNode())
                .map(ServiceKey::of);
    }

    /** Returns whether a service is up after an event; empty if the event cannot have changed that. Pass all its events in order. */
    public Optional<Boolean> stateAfter(ServiceKey service, Event event) {
        KeyValue entry = event.getKv();
        if (event.getType() == Event.EventType.PUT && isLive(entry)) {
            return Optional.of(true);
        }
        Set<ByteString> live = knownLive.computeIfAbsent(service, any -> new HashSet<>());
        live.remove(entry.getKey());
        RangeRequest.Builder before =
                RangeRequest.newBuilder().setKey(entry.getKey()).setRevision(entry.getModRevision() - 1);
        if (!live.isEmpty()
                || StoreOps.read(store, before).getKvsList().stream().noneMatch(ServiceAvailability::isLive)) {
            return Optional.empty();
        }
        live.addAll(findLive(service, entry.getModRevision(), MAX_REMEMBERED));
        return Optional.of(!live.isEmpty());
    }

    /** Returns whether a service is up at a revision. */
    public boolean isUp(ServiceKey service, long revision) {
        return !findLive(service, revision, 1).isEmpty();
    }

    private List<ByteString> findLive(ServiceKey service, long revision, int max) {
        List<ByteString> keys = new ArrayList<>();
        RefusedException.throwIfError(store.scanWhile(service.range(), revision, entry -> {
            if (isLive(entry)) {
                keys.add(entry.getKey());
            }
            return keys.size() < max;
        }));
        return keys;
    }

    private static boolean isLive(KeyValue entry) {
        RegisteredInstance registered = InstanceLoader.readOrSkip(entry);
        return registered != null && registered.instance().isLive();
    }
}
