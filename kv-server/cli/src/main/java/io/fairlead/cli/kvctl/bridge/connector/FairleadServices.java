package io.fairlead.cli.kvctl.bridge.connector;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fairlead.cli.kvctl.bridge.BridgeRecords;
import io.fairlead.cli.kvctl.bridge.Copies;
import io.fairlead.cli.kvctl.bridge.DataStore;
import io.fairlead.cli.kvctl.bridge.InstanceStore;
import io.fairlead.cli.kvctl.bridge.KeyClient;
import io.fairlead.cli.kvctl.bridge.RangeCache;
import io.fairlead.kv.proto.KeyValue;
import io.fairlead.server.limits.LimitExceededException;
import io.fairlead.server.service.registry.ChangeInfo;
import io.fairlead.server.service.registry.Instance;
import io.fairlead.server.service.registry.InstanceBuilder;
import io.fairlead.server.service.registry.InstanceJson;
import io.fairlead.server.service.registry.InstanceKey;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The instances of a Fairlead namespace, as keys. That allows comparing revisions, and one lease for all copies. The ID of
 * the lease is derived from the options, so the next process takes the copies over without writing them.
 */
final class FairleadServices implements InstanceStore {
    private final KeyClient keys;
    private final String namespace;
    private final Duration ttl;
    private final String anchorKey;
    private final long lease;
    private final RangeCache<Registration> cache;
    private boolean isLeaseChecked;

    /** Takes null as the group for all groups. */
    FairleadServices(KeyClient keys, String namespace, @Nullable String group, String origin, Duration ttl) {
        this.keys = keys;
        this.namespace = namespace;
        this.ttl = ttl;
        anchorKey = BridgeRecords.PREFIX + "lease/" + origin + "/" + namespace + (group == null ? "" : "/" + group);
        lease = HexFormat.fromHexDigitsToLong(Copies.digest(anchorKey + " " + ttl), 0, 15) | 1;
        cache = new RangeCache<>(
                keys,
                group == null ? InstanceKey.ofNamespace(namespace) : InstanceKey.ofGroup(namespace, group),
                this::parse);
    }

    /** Skips what the registry skips. A record must not claim another service than its writer's key. */
    private Optional<Registration> parse(KeyValue stored) {
        try {
            Instance instance = InstanceJson.read(stored.getValue().toByteArray());
            return Optional.of(new Registration(instance, "", stored.getModRevision(), stored.getLease() == lease))
                    .filter(any -> keyOf(instance).equals(stored.getKey().toStringUtf8()));
        } catch (IllegalArgumentException | LimitExceededException e) {
            return Optional.empty();
        }
    }

    private static String keyOf(Instance instance) {
        return new String(instance.key().storeKeyBytes(), UTF_8);
    }

    @Override
    public Listing read() {
        synchronized (this) {
            isLeaseChecked = false;
        }
        long before = cache.revision();
        List<Registration> all = new ArrayList<>();
        cache.read((key, one) -> all.add(one));
        return new Listing(all, cache.revision() >= before, List.of());
    }

    @Override
    public void put(Instance copy, @Nullable Registration previous) {
        ensureLease();
        long now = System.currentTimeMillis();
        InstanceBuilder record = copy.toBuilder()
                .namespace(namespace)
                .registeredMillis(now)
                .upMillis(now)
                .change(new ChangeInfo(now, "copied from " + copy.metadata().get(Copies.ORIGIN), ""));
        String key = keyOf(record.build());
        long revision = 0;
        if (previous != null && keyOf(previous.instance()).equals(key)) {
            Instance old = previous.instance();
            record.overrides(old.overridesOrNone())
                    .registeredMillis(old.registeredMillis())
                    .upMillis(old.upMillis());
            revision = previous.version();
        }
        DataStore.checkUnchanged(keys.putIf(key, revision, InstanceJson.write(record.build()), lease));
    }

    /** The anchor is a second key on the lease. Self-preservation would extend a lease that has only one instance. */
    private synchronized void ensureLease() {
        if (!isLeaseChecked) {
            KeyValue anchor = keys.get(anchorKey);
            if (!keys.renew(lease)) {
                keys.put(anchorKey, "", keys.grant(lease, ttl));
            } else if (anchor == null || anchor.getLease() != lease) {
                keys.put(anchorKey, "", lease);
            }
            isLeaseChecked = true;
        }
    }

    @Override
    public void remove(Registration copy) {
        DataStore.checkUnchanged(keys.deleteIf(keyOf(copy.instance()), copy.version()));
    }

    @Override
    public void keepAlive() {
        keys.renew(lease);
    }
}
