package io.fairlead.server.observability.metrics;

import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import io.prometheus.metrics.instrumentation.jvm.JvmMetrics;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.MetricMetadata;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Renders the metrics of a member and of its JVM in Prometheus' text format. */
public final class MetricsText {
    static final String PER_SERVICE_PREFIX = "fairlead_registry_service_";
    static final String PER_NAMESPACE_PREFIX = "fairlead_namespace_";

    /** The media type of the text. */
    public static final String CONTENT_TYPE = PrometheusTextFormatWriter.CONTENT_TYPE;

    /** etcd names these counters without {@code _total}, which the Java client always appends. */
    private static final List<String> WITHOUT_SUFFIX = List.of(
            "etcd_server_health_success",
            "etcd_server_health_failures",
            "etcd_server_learner_promote_successes",
            "etcd_network_snapshot_receive_success");

    private static final Map<String, String> ETCD_NAMES =
            Map.of("process_open_fds", "os_fd_used", "process_max_fds", "os_fd_limit");

    /** The JVM metrics. They are initialized lazily, because they would take 10% of the startup time. */
    private static final class Jvm {
        static final PrometheusRegistry METRICS = new PrometheusRegistry();

        static {
            JvmMetrics.builder().register(METRICS);
        }
    }

    private MetricsText() {}

    /**
     * Reads all metrics. This blocks: the text has thousands of lines, and the first call loads many classes.
     *
     * @param namesServices whether to include the metrics that name services
     */
    public static String scrape(PrometheusRegistry member, boolean namesServices) {
        PrometheusTextFormatWriter writer = PrometheusTextFormatWriter.builder().build();
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        MetricSnapshots jvm = Jvm.METRICS.scrape();
        try {
            writer.write(
                    bytes,
                    new MetricSnapshots(member.scrape().stream()
                            .filter(one -> namesServices
                                    || Stream.of(PER_SERVICE_PREFIX, PER_NAMESPACE_PREFIX)
                                            .noneMatch(one.getMetadata().getName()::startsWith))
                            .toList()));
            writer.write(bytes, underEtcdNames(jvm));
            writer.write(bytes, jvm);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        String text = bytes.toString(StandardCharsets.UTF_8);
        for (String name : WITHOUT_SUFFIX) {
            text = text.replace(name + "_total", name);
        }
        return text;
    }

    private static MetricSnapshots underEtcdNames(MetricSnapshots jvm) {
        MetricSnapshots.Builder renamed = MetricSnapshots.builder();
        for (MetricSnapshot metric : jvm) {
            String name = ETCD_NAMES.get(metric.getMetadata().getName());
            if (name != null && metric instanceof GaugeSnapshot gauge) {
                renamed.metricSnapshot(new GaugeSnapshot(
                        new MetricMetadata(name, gauge.getMetadata().getHelp()), gauge.getDataPoints()));
            }
        }
        return renamed.build();
    }
}
