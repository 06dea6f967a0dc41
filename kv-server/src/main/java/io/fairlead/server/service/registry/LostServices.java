package io.fairlead.server.service.registry;

import io.fairlead.kv.KvResult;
import io.fairlead.kv.KvStore;
import io.fairlead.kv.auth.Need;
import io.fairlead.kv.proto.Event;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.replica.Replica.Freshness;
import io.fairlead.server.replica.Replica.Length;
import java.time.Clock;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Remembers the services that have lost all instances, which the registry itself no longer has, and logs when a service
 * becomes unavailable. Each member does this on its own. After a restart it finds them in the store's history.
 *
 * <p><b>Threads:</b> any.
 */
public final class LostServices {
    private static final Logger LOG = LoggerFactory.getLogger(LostServices.class);

    /** Bounds the work after a restart. */
    private static final long MAX_SCANNED_REVISIONS = 100_000;

    private final Replica replica;
    private final RegistryCache cache;
    private final Clock clock;
    /** When each lost its last instance, in epoch milliseconds; the oldest first. */
    private final Map<ServiceKey, Long> lostMillis = new LinkedHashMap<>();

    LostServices(Replica replica, RegistryCache cache, Clock clock) {
        this.replica = replica;
        this.cache = cache;
        this.clock = clock;
    }

    void start() {
        cache.addListener(this::onEvents);
        if (cache.snapshot() != null) {
            onEvents(List.of());
        }
    }

    /** Returns the services that have no instances now, and when they lost the last. */
    public synchronized Map<ServiceKey, Long> list() {
        long oldest = clock.millis() - TimeUnit.HOURS.toMillis(RegistryLimits.LOST_SERVICE_HOURS.max());
        RegistrySnapshot now = cache.latest();
        lostMillis.entrySet().removeIf(entry -> entry.getValue() < oldest || now.find(entry.getKey()) != null);
        return Map.copyOf(lostMillis);
    }

    private synchronized void remember(ServiceKey key, long millis) {
        Long before = lostMillis.remove(key);
        lostMillis.put(key, before == null ? millis : Math.max(before, millis));
        if (RegistryLimits.LOST_SERVICES.isExceededBy(lostMillis.size())) {
            lostMillis.remove(lostMillis.keySet().iterator().next());
        }
    }

    private void onEvents(List<RegistryEvent> events) {
        if (events.isEmpty()) { // The registry was loaded.
            var unused = replica.read(Caller.SERVER, Need.NOTHING, Freshness.LOCAL, Length.LONG, this::scanHistory);
        }
        Map<ServiceKey, RegistryEvent> lastLosses = new HashMap<>();
        for (RegistryEvent event : events) {
            RegisteredInstance before = event.before();
            boolean isLoss = event.kind() == RegistryEvent.Kind.LEFT
                    || (before != null
                            && before.instance().isAvailable()
                            && !event.instance().instance().isAvailable());
            if (isLoss) {
                lastLosses.put(ServiceKey.of(event.instance().instance().key()), event);
            }
        }
        lastLosses.forEach(this::onLoss);
    }

    private void onLoss(ServiceKey key, RegistryEvent event) {
        Service service = cache.latest().find(key);
        RegisteredInstance before = event.before();
        String state;
        if (service == null) {
            remember(key, event.atMillis());
            state = "lost all instances";
        } else if (before != null
                && before.instance().isAvailable()
                && service.instances().stream().noneMatch(one -> one.instance().isAvailable())) {
            state = "has no available instance";
        } else {
            return;
        }
        LOG.warn(
                "service " + state + ": service={} namespace={} group={} last_instance={} because={}",
                key.service(),
                key.namespace(),
                key.group(),
                event.instance().instance().id(),
                event.reason());
    }

    private boolean scanHistory(KvStore store) {
        long oldest = clock.millis() - TimeUnit.HOURS.toMillis(RegistryLimits.LOST_SERVICE_HOURS.max());
        long from = Math.max(
                Math.max(store.compactedRevision(), store.restoredRevision() + 1),
                Math.max(store.revisionAt(oldest), store.currentRevision() - MAX_SCANNED_REVISIONS));
        RegistrySnapshot now = cache.latest();
        KvResult unused = store.changes(InstanceKey.all(), from, false, event -> {
            InstanceKey key = event.getType() == Event.EventType.DELETE
                    ? InstanceKey.parseOrNull(event.getKv().getKey())
                    : null;
            if (key != null && !key.isNode() && now.find(ServiceKey.of(key)) == null) {
                remember(ServiceKey.of(key), store.timeOf(event.getKv().getModRevision()));
            }
        });
        return true;
    }
}
