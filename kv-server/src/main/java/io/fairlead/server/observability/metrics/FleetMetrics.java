package io.fairlead.server.observability.metrics;

import io.fairlead.server.replica.SubscriberCounts;
import io.fairlead.server.service.configcenter.ChangeFeed;
import io.fairlead.server.service.registry.Registry;
import io.fairlead.server.service.registry.RegistryLimits;
import io.fairlead.server.service.registry.ServiceHealth;
import io.fairlead.server.service.registry.ServiceKey;
import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.ToLongFunction;

/** Exports the health of the registered services, and the activity of the config center. */
public final class FleetMetrics {
    private FleetMetrics() {}

    private record Row(ServiceKey key, ServiceHealth health) {}

    /** Registers the metrics. */
    public static void register(
            PrometheusRegistry metrics, Registry registry, ChangeFeed changes, SubscriberCounts subscribers) {
        metrics.register((MultiCollector) () -> ofServices(registry));
        Exports exports = new Exports(metrics);
        exports.counter(
                "fairlead_config_publications",
                "Number of new versions of documents that this member has applied: publications, rollbacks, canary"
                        + " releases and deletions.",
                changes::count);
        exports.gauge(
                "fairlead_config_listeners",
                "Number of listeners, long polls and streams on documents at this member, in all protocols.",
                subscribers::ofDocuments);
        exports.gauge(
                "fairlead_registry_subscribers",
                "Number of subscriptions, blocking queries and streams on services at this member, in all protocols.",
                subscribers::ofServices);
    }

    /** One collector, so that a scrape visits the services once and its figures agree. */
    private static MetricSnapshots ofServices(Registry registry) {
        Map<ServiceKey, Row> byKey = new HashMap<>();
        registry.lostServices().list().keySet().forEach(key -> byKey.put(key, new Row(key, ServiceHealth.NONE)));
        registry.localServices().forEach(service -> byKey.put(service.key(), new Row(service.key(), service.health())));
        List<Row> rows = new ArrayList<>(byKey.values());
        rows.sort(Comparator.comparingDouble(
                        (Row row) -> row.health.live() / (double) Math.max(1, row.health.instances()))
                .thenComparing(Row::key));
        List<Row> monitored = RegistryLimits.MONITORED_SERVICES.isExceededBy(rows.size())
                ? rows.subList(0, RegistryLimits.MONITORED_SERVICES.maxInt())
                : rows;
        Function<ToLongFunction<ServiceHealth>, Long> sum =
                value -> rows.stream().map(Row::health).mapToLong(value).sum();
        return MetricSnapshots.of(
                perService(
                        "instances",
                        "Number of registered instances of a service; 0 if it has lost all of them lately.",
                        monitored,
                        ServiceHealth::instances),
                perService(
                        "available_instances",
                        "Number of instances of a service that can receive requests, without the silent ones.",
                        monitored,
                        ServiceHealth::live),
                perService(
                        "offered_silent_instances",
                        "Number of silent instances that callers get because their service has too few live ones.",
                        monitored,
                        ServiceHealth::offeredSilent),
                byLabel(
                        "fairlead_registry_services",
                        "Number of services, by state: available, unavailable (no instance is available, or only silent ones), lost (no instance is left).",
                        "state",
                        Map.of(
                                "available", sum.apply(one -> one.live() > 0 ? 1 : 0),
                                "unavailable", sum.apply(one -> one.live() == 0 && one.instances() > 0 ? 1 : 0),
                                "lost", sum.apply(one -> one.instances() == 0 ? 1 : 0))),
                byLabel(
                        "fairlead_registry_registered_instances",
                        "Number of all instances, by state: available, unavailable. A silent instance counts as unavailable.",
                        "state",
                        Map.of(
                                "available", sum.apply(ServiceHealth::live),
                                "unavailable", sum.apply(one -> one.instances() - one.live()))),
                byLabel(
                        "fairlead_registry_silent_instances",
                        "Number of silent instances that may still be running, by state: offered, withheld.",
                        "state",
                        Map.of(
                                "offered", sum.apply(ServiceHealth::offeredSilent),
                                "withheld", sum.apply(ServiceHealth::withheld))),
                byLabel(
                        "fairlead_registry_checks",
                        "Number of health checks of instances, by status: passing, warning, critical.",
                        "status",
                        Map.of(
                                "passing", sum.apply(ServiceHealth::passingChecks),
                                "warning", sum.apply(ServiceHealth::warningChecks),
                                "critical", sum.apply(ServiceHealth::criticalChecks))));
    }

    private static GaugeSnapshot perService(
            String name, String help, List<Row> rows, ToLongFunction<ServiceHealth> value) {
        GaugeSnapshot.Builder gauge = GaugeSnapshot.builder()
                .name(MetricsText.PER_SERVICE_PREFIX + name)
                .help(help);
        rows.forEach(row -> gauge.dataPoint(point(
                value.applyAsLong(row.health),
                // Prometheus on Kubernetes sets the labels "namespace" and "service" itself.
                Labels.of(
                        "service_namespace",
                        row.key.namespace(),
                        "service_group",
                        row.key.group(),
                        "service_name",
                        row.key.service()))));
        return gauge.build();
    }

    private static GaugeSnapshot byLabel(String name, String help, String label, Map<String, Long> values) {
        GaugeSnapshot.Builder gauge = GaugeSnapshot.builder().name(name).help(help);
        values.forEach((state, count) -> gauge.dataPoint(point(count, Labels.of(label, state))));
        return gauge.build();
    }

    private static GaugeSnapshot.GaugeDataPointSnapshot point(long value, Labels labels) {
        return GaugeSnapshot.GaugeDataPointSnapshot.builder()
                .value((double) value)
                .labels(labels)
                .build();
    }
}
