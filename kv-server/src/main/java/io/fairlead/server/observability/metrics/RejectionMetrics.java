package io.fairlead.server.observability.metrics;

import io.fairlead.server.replica.Refusals;
import io.fairlead.server.replica.ReplicaException;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.List;
import java.util.Locale;
import java.util.function.LongSupplier;

/** Exports counters for rejected requests and for connections closed by the server. */
public final class RejectionMetrics {
    private RejectionMetrics() {}

    /**
     * Registers the metrics.
     *
     * @param refusals the requests that the replica rejected or dropped, by reason
     * @param queueFullRejections the requests that were rejected because too many were queued
     * @param stalledConnectionsClosed the connections that were closed because the client did not read
     */
    public static void register(
            PrometheusRegistry registry,
            Refusals refusals,
            LongSupplier queueFullRejections,
            LongSupplier stalledConnectionsClosed) {
        Exports exports = new Exports(registry);
        exports.counter(
                "etcd_server_proposals_failed",
                "Number of writes proposed on this member that failed: no leader, leader change, timeout,"
                        + " cancellation or overload.",
                refusals::failedProposals);
        exports.counter(
                "etcd_server_read_indexes_failed",
                "Number of linearizable reads that the leader did not confirm, not counting timeouts.",
                refusals::failedBarriers);
        exports.counter(
                "etcd_server_slow_read_indexes",
                "Number of linearizable reads that timed out while they waited for the leader's confirmation.",
                refusals::timedOutBarriers);
        exports.counters(
                "fairlead_refused_requests",
                "Number of rejected or dropped requests, by reason: no_room (request queue full),"
                        + " no_leader, leader_changed, timed_out, overloaded (too many in flight), limited (rate"
                        + " limit), too_large, given_up (canceled by the client), incomplete (member not caught"
                        + " up), stopped (member stopping or store unusable).",
                List.of("reason"),
                series -> {
                    series.add(queueFullRejections.getAsLong(), "no_room");
                    for (ReplicaException.Reason reason : ReplicaException.Reason.values()) {
                        series.add(refusals.count(reason), reason.name().toLowerCase(Locale.ROOT));
                    }
                });
        exports.counter(
                "fairlead_unread_connections_closed",
                "Number of connections closed because the client did not read its responses while other"
                        + " clients waited for buffer memory.",
                stalledConnectionsClosed);
    }
}
