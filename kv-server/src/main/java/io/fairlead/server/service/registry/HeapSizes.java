package io.fairlead.server.service.registry;

import static io.fairlead.server.limits.IndexAllowance.sizeOf;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Estimates the heap that a member spends on instances and services, including what other code keeps for each. Values
 * that instances share are counted for each of them. */
final class HeapSizes {
    /** The records, the place in the service, and two {@link CatalogTerms}. */
    private static final int INSTANCE_BYTES = 224;

    /** The timer on the leader. */
    private static final int LEASE_BYTES = 40;

    /** A task of the leader, with its key and its place in the schedule. */
    private static final int TASK_BYTES = 256;

    /** The records, the place in the snapshot, and an entry in each index of domain names. */
    private static final int SERVICE_BYTES = 320;

    private HeapSizes() {}

    /** The size of an instance in a snapshot, where it shares its names with its service; 0 for null. */
    static long of(@Nullable RegisteredInstance registered) {
        if (registered == null) {
            return 0;
        }
        Instance instance = registered.instance();
        ChangeInfo change = instance.change();
        long bytes = INSTANCE_BYTES
                + sizeOf(instance.id())
                + sizeOf(instance.host())
                + sizeOf(instance.zone())
                + (change.why().equals(ChangeInfo.REGISTERED) ? 0 : sizeOf(change.why()))
                + sizeOf(change.by())
                + of(instance.metadata())
                + of(instance.extras())
                + (registered.lease() == 0 ? 0 : LEASE_BYTES)
                + (instance.silence() == null ? 0 : TASK_BYTES);
        if (!instance.service().equals(instance.service().toLowerCase(Locale.ROOT))) {
            bytes += sizeOf(instance.service());
        }
        HealthCheck check = instance.check();
        if (check != null) {
            bytes += of(check);
        }
        for (Check one : instance.checks()) {
            bytes += (one.kind().isProbed() ? 2 * TASK_BYTES : TASK_BYTES) + of(one);
        }
        NodeLink node = instance.node();
        if (node != null) {
            bytes += 32 + sizeOf(node.name()) + sizeOf(node.address()) + sizeOf(node.serviceId());
        }
        Overrides overrides = instance.overrides();
        ReportedValues reported = instance.reported();
        if (overrides != null) {
            bytes += 128 + sizeOf(overrides.reason()) + sizeOf(reported.zone()) + of(overrides.metadata());
            bytes += sizeOf(overrides.keptOn()) + sizeOf(overrides.drainReason());
            bytes += overrides.changesMetadata() ? of(reported.metadata()) : 0;
            for (String name : overrides.removedMetadata()) {
                bytes += 64 + sizeOf(name);
            }
            for (String name : overrides.shortLived()) {
                bytes += 64 + sizeOf(name);
            }
        }
        return bytes;
    }

    /** The size of a service without its instances. */
    static long of(ServiceKey key) {
        return SERVICE_BYTES + 3 * (sizeOf(key.namespace()) + sizeOf(key.group()) + sizeOf(key.service()));
    }

    private static long of(Map<String, String> entries) {
        return entries.isEmpty() ? 0 : PackedMap.of(entries).heapBytes();
    }

    /** The size of a check with its result. */
    static long of(Check check) {
        CheckSpec spec = check.definition();
        long bytes = 160 + sizeOf(check.id()) + sizeOf(check.name()) + sizeOf(check.notes()) + sizeOf(check.output());
        bytes +=
                sizeOf(spec.target()) + sizeOf(spec.localHost()) + sizeOf(spec.method()) + sizeOf(spec.tlsServerName());
        // Only a record that was written through the etcd API has these.
        for (Map.Entry<String, List<String>> header : spec.headers().entrySet()) {
            bytes += 128 + sizeOf(header.getKey());
            bytes += header.getValue() == null
                    ? 0
                    : header.getValue().stream()
                            .mapToLong(value -> 8 + sizeOf(String.valueOf(value)))
                            .sum();
        }
        return bytes + sizeOf(spec.body());
    }

    private static long of(HealthCheck check) {
        return 128
                + sizeOf(check.path())
                + check.further().stream().mapToLong(HeapSizes::of).sum();
    }

    /** A generous estimate for a stored record that has not been parsed, as the first instance of its service. */
    static long ofUnparsed(ByteString key, ByteString value) {
        return 1536 + 6L * key.size() + 3L * value.size();
    }
}
