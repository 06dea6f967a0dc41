package io.fairlead.server.observability.metrics;

import io.fairlead.server.replica.LeaderJobs;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.List;

/** Exports the state of the leader jobs. Their label is {@code name}, because Prometheus itself sets {@code job}. */
public final class JobMetrics {
    private JobMetrics() {}

    /** Registers the metrics. */
    public static void register(PrometheusRegistry registry, LeaderJobs jobs) {
        Exports exports = new Exports(registry);

        exports.gauges(
                "fairlead_leader_job_last_success_timestamp_seconds",
                "Unix time at which a job last succeeded on this member; 0 if it never has. Most jobs run only on the leader.",
                List.of("name"),
                series -> jobs.statuses().forEach(job -> series.add(job.lastSuccessMillis() / 1000, job.name())));
        exports.gauges(
                "fairlead_leader_job_stalled_seconds",
                "Seconds for which a job has been failing, or running without progress. 0 while this member need not run it.",
                List.of("name"),
                series ->
                        jobs.statuses().forEach(job -> series.add(job.stalled().toSeconds(), job.name())));
    }
}
