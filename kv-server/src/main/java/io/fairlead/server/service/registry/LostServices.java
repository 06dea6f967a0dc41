package io.fairlead.server.service.registry;

import com.google.protobuf.ByteString;
import io.fairlead.kv.KvResult;
import io.fairlead.kv.KvStore;
import io.fairlead.kv.auth.Need;
import io.fairlead.kv.keys.SystemKeys;
import io.fairlead.kv.proto.AtomicWriteRequest;
import io.fairlead.kv.proto.Event;
import io.fairlead.server.replica.AtomicWrites;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.replica.ServerReads;
import io.fairlead.server.replica.StoreOps;
import java.time.Clock;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Remembers the services that have lost all instances, which the registry itself no longer has, and logs when a service
 * becomes unavailable. Each member does this on its own. After a restart it finds them in the store's history.
 * A dismissal is a key in the store, which hides the earlier losses of its service on all members.
 *
 * <p><b>Threads:</b> any.
 */
public final class LostServices {
    private static final Logger LOG = LoggerFactory.getLogger(LostServices.class);

    static final String DISMISSED_PREFIX = SystemKeys.DISMISSED_SERVICES;

    /** Bounds the work after a restart. */
    private static final long MAX_SCANNED_REVISIONS = 100_000;

    private final Replica replica;
    private final RegistryCache cache;
    private final Clock clock;
    /** The oldest first. */
    private final Map<ServiceKey, Loss> losses = new LinkedHashMap<>();

    /** When a service lost its last instance. */
    private record Loss(long millis, long revision) {}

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
        losses.entrySet()
                .removeIf(entry -> entry.getValue().millis < oldest
                        || now.find(entry.getKey()) != null
                        || dismissedRevision(entry.getKey()) > entry.getValue().revision);
        return losses.entrySet().stream()
                .collect(Collectors.toMap(Map.Entry::getKey, entry -> entry.getValue().millis));
    }

    /**
     * Stops listing a service until it loses instances again. The caller needs write permission on the whole service.
     *
     * @return false if the service has instances
     */
    public CompletionStage<Boolean> dismiss(Caller caller, ServiceKey key) {
        InstanceKey marker = markerOf(key);
        long lease = replica.randomId();
        AtomicWriteRequest.Builder write = AtomicWriteRequest.newBuilder().addPermissionKeys(marker.storeKey());
        // The key must outlive the loss, also on a member whose clock is behind.
        write.addGrantsBuilder()
                .setID(lease)
                .setTTL(TimeUnit.HOURS.toSeconds(RegistryLimits.LOST_SERVICE_HOURS.max() + 1));
        write.getTxnBuilder()
                .addCompare(StoreOps.unchangedSince(key.range(), 0))
                .addSuccess(StoreOps.put(DISMISSED_PREFIX + marker.path(), ByteString.EMPTY, lease));
        return replica.require(caller, Need.writing(key.range()))
                .thenCompose(allowed -> AtomicWrites.execute(replica, caller, write.build()))
                .thenApply(response -> response.getSucceeded());
    }

    /** A dismissal is named like an instance, so that the same permissions apply. */
    private static InstanceKey markerOf(ServiceKey key) {
        return new InstanceKey(key.namespace(), key.group(), key.service(), "*");
    }

    /** Returns 0 if there is no dismissal.  */
    private long dismissedRevision(ServiceKey key) {
        return ServerReads.localOr(
                replica,
                0L,
                store -> StoredInstance.revisionOf(
                        store, DISMISSED_PREFIX + markerOf(key).path()));
    }

    private synchronized void remember(ServiceKey key, long millis, long revision) {
        Loss before = losses.remove(key);
        losses.put(key, before != null && before.revision > revision ? before : new Loss(millis, revision));
        if (RegistryLimits.LOST_SERVICES.isExceededBy(losses.size())) {
            losses.remove(losses.keySet().iterator().next());
        }
    }

    private void onEvents(List<RegistryEvent> events) {
        if (events.isEmpty()) { // The registry was loaded.
            var unused = ServerReads.localLong(replica, this::scanHistory);
        }
        Map<ServiceKey, RegistryEvent> lastLosses = new HashMap<>();
        for (RegistryEvent event : events) {
            RegisteredInstance before = event.before();
            boolean isLoss = event.kind() == RegistryEvent.Kind.LEFT
                    || (before != null
                            && before.instance().isLive()
                            && !event.instance().instance().isLive());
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
            remember(key, event.atMillis(), event.revision());
            state = "lost all instances";
        } else if (before != null
                && before.instance().isLive()
                && service.instances().stream().noneMatch(one -> one.instance().isLive())) {
            state = service.health().available() == 0 ? "has no available instance" : "has only silent instances";
        } else {
            return;
        }
        String message = "service " + state + ": service={} namespace={} group={} last_instance={} because={}";
        Object[] fields = {
            key.service(),
            key.namespace(),
            key.group(),
            event.instance().instance().id(),
            event.reason()
        };
        // Jobs and replaced deployments deregister their last instance all the time.
        if (event.reason().startsWith("deregistered")) {
            LOG.info(message, fields);
        } else {
            LOG.warn(message, fields);
        }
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
                long revision = event.getKv().getModRevision();
                remember(ServiceKey.of(key), store.timeOf(revision), revision);
            }
        });
        return true;
    }
}
