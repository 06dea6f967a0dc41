package io.fairlead.server.observability.metrics;

import io.fairlead.kv.FeatureLevel;
import io.fairlead.kv.KvStore;
import io.fairlead.kv.StoreCounters;
import io.fairlead.kv.StoreCounters.Kind;
import io.fairlead.kv.limit.Limit;
import io.fairlead.kv.limit.NamespaceUsage;
import io.fairlead.kv.proto.AlarmType;
import io.fairlead.kv.watch.Watches;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.TreeMap;
import java.util.function.LongSupplier;

/** Exports store metrics under etcd's names, and the feature level and watch metrics. */
public final class StoreMetrics {
    private static final int MAX_NAMESPACES = 1000;

    private StoreMetrics() {}

    /**
     * Registers the metrics of {@code store} and its watches.
     *
     * @param directory the store's directory
     * @param quotaBytes the storage quota; negative for no limit
     */
    public static void register(
            PrometheusRegistry registry, KvStore store, Watches watches, Path directory, LongSupplier quotaBytes) {
        Exports exports = new Exports(registry);
        registerOperations(exports, store.counters());
        registerWatches(exports, watches);
        registerNamespaces(exports, store);
        exports.gauges(
                "fairlead_alarm_active",
                "1 while the alarm NOSPACE or CORRUPT is active in the cluster, otherwise 0.",
                List.of("alarm"),
                series -> EnumSet.complementOf(EnumSet.of(AlarmType.NONE, AlarmType.UNRECOGNIZED))
                        .forEach(type -> series.add(store.hasAlarm(type) ? 1 : 0, type.name())));
        exports.gauge(
                "etcd_mvcc_db_total_size_in_bytes",
                "Size of the store's files and of its unflushed data in memory, in bytes.",
                store::dbSizeBytes);
        exports.gauge(
                "etcd_mvcc_db_total_size_in_use_in_bytes",
                "Estimated size of the store without obsolete data that RocksDB has yet to remove, in"
                        + " bytes. Includes key history that is not compacted.",
                store::dbSizeInUseBytes);
        exports.gauge(
                "etcd_server_quota_backend_bytes",
                "Storage quota in bytes (--quota-backend-bytes), or the store size plus the free disk"
                        + " space if that is less.",
                () -> {
                    long capacity = store.dbSizeBytes() + usableBytes(directory);
                    long quota = quotaBytes.getAsLong();
                    return quota < 0 ? capacity : Math.min(quota, capacity);
                });
        exports.gauge(
                "etcd_debugging_mvcc_current_revision",
                "Current revision of this member's store.",
                store::currentRevision);
        exports.gauge(
                "fairlead_cluster_feature_level",
                "Feature level of the cluster. It increases when all members support a higher level.",
                store::featureLevel);
        exports.gauge(
                "fairlead_supported_feature_level",
                "Highest feature level that this member supports.",
                () -> FeatureLevel.SUPPORTED);
        exports.gauge(
                "etcd_debugging_mvcc_compact_revision",
                "Revision of the last compaction, or -1 if there was none.",
                store::compactedRevision);
        exports.gauge(
                "etcd_debugging_mvcc_keys_total", "Number of keys, including those of other APIs.", store::keyCount);
        exports.gauge(
                "etcd_debugging_mvcc_db_total_size_in_bytes",
                "The name of etcd_mvcc_db_total_size_in_bytes in older dashboards.",
                store::dbSizeBytes);
        exports.gauge(
                "etcd_debugging_auth_revision",
                "Current revision of users and roles.",
                () -> store.accounts().state().getRevision());
    }

    private static void registerOperations(Exports exports, StoreCounters counters) {
        exports.counter("etcd_mvcc_put", "Number of keys written, through any API.", () -> counters.get(Kind.PUTS));
        exports.counter(
                "etcd_mvcc_delete",
                "Number of deletions of a key or a range, through any API, and of keys deleted with their lease.",
                () -> counters.get(Kind.DELETES));
        exports.counter(
                "etcd_mvcc_range",
                "Number of reads of a key or a range outside of transactions, including this member's own reads.",
                () -> counters.get(Kind.RANGES));
        exports.counter("etcd_mvcc_txn", "Number of transactions, through any API.", () -> counters.get(Kind.TXNS));
        exports.gauge(
                "etcd_debugging_mvcc_total_put_size_in_bytes",
                "Total size of the keys and values written since this member started.",
                () -> counters.get(Kind.PUT_BYTES));
        exports.counter(
                "etcd_debugging_lease_granted", "Number of leases granted.", () -> counters.get(Kind.LEASES_GRANTED));
        exports.counter(
                "etcd_debugging_lease_revoked",
                "Number of leases that were revoked or have expired.",
                () -> counters.get(Kind.LEASES_ENDED));
        exports.counter(
                "etcd_debugging_server_lease_expired",
                "Number of leases that have expired. Every member counts them.",
                () -> counters.get(Kind.LEASES_EXPIRED));
        exports.counter(
                "etcd_debugging_lease_renewed",
                "Number of lease renewals that this member has received from clients.",
                () -> counters.get(Kind.LEASE_RENEWALS));
        exports.gauge(
                "etcd_server_snapshot_apply_in_progress_total",
                "1 while this member installs a snapshot, otherwise 0.",
                () -> counters.get(Kind.RESTORES_IN_PROGRESS));
    }

    private static void registerNamespaces(Exports exports, KvStore store) {
        exports.gauge(
                "fairlead_quotas_nearly_full",
                "Number of namespaces that use 90% or more of one of their quotas.",
                () -> store.limits().quotas().entrySet().stream()
                        .filter(quota -> isNearlyFull(store.namespaceUsage(quota.getKey()), quota.getValue()))
                        .count());
        List<String> labels = List.of("service_namespace", "resource");
        exports.gauges(
                MetricsText.PER_NAMESPACE_PREFIX + "usage",
                "What a namespace stores, by resource: instances, documents, bytes. For up to 1,000 namespaces, first those with a quota.",
                labels,
                series -> store.namespaces(any -> true, MAX_NAMESPACES).forEach(name -> {
                    NamespaceUsage used = store.namespaceUsage(name);
                    Limit.OF_NAMESPACE.forEach(kind -> series.add(used.of(kind), name, kind.fieldName()));
                }));
        exports.gauges(
                MetricsText.PER_NAMESPACE_PREFIX + "quota",
                "The quota of a namespace, for each resource that has one.",
                labels,
                series -> new TreeMap<>(store.limits().quotas())
                        .entrySet().stream()
                                .limit(MAX_NAMESPACES)
                                .forEach(quota -> Limit.OF_NAMESPACE.stream()
                                        .filter(quota.getValue()::isLimited)
                                        .forEach(kind -> series.add(
                                                quota.getValue().max(kind), quota.getKey(), kind.fieldName()))));
    }

    private static boolean isNearlyFull(NamespaceUsage used, Limit quota) {
        return Limit.OF_NAMESPACE.stream()
                .anyMatch(kind -> used.of(kind) > 0 && used.of(kind) >= quota.max(kind) - quota.max(kind) / 10);
    }

    private static void registerWatches(Exports exports, Watches watches) {
        for (String name : List.of("fairlead_watch_streams", "etcd_debugging_mvcc_watch_stream_total")) {
            exports.gauge(
                    name,
                    "Number of open watch streams on this member. One stream can carry many watchers.",
                    () -> watches.counts().streams());
        }
        for (String name : List.of("fairlead_watchers", "etcd_debugging_mvcc_watcher_total")) {
            exports.gauge(
                    name,
                    "Number of active watchers on this member.",
                    () -> watches.counts().watchers());
        }
        for (String name : List.of("fairlead_slow_watchers", "etcd_debugging_mvcc_slow_watcher_total")) {
            exports.gauge(
                    name,
                    "Number of watchers that lag behind, because they started at an old revision or their"
                            + " client reads too slowly.",
                    () -> watches.counts().slow());
        }
        for (String name : List.of("fairlead_watch_events", "etcd_debugging_mvcc_events")) {
            exports.counter(
                    name,
                    "Number of events sent to watchers. An event is counted once for each watcher that receives it.",
                    () -> watches.counts().events());
        }
    }

    private static long usableBytes(Path directory) {
        try {
            return Files.getFileStore(directory).getUsableSpace();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
