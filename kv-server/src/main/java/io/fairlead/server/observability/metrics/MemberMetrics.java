package io.fairlead.server.observability.metrics;

import io.fairlead.raft.RaftGroup;
import io.fairlead.raft.RaftListener;
import io.fairlead.raft.RaftStatus;
import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.Member;
import io.fairlead.raft.netty.PeerStats;
import io.fairlead.server.Version;
import io.fairlead.server.common.DurationCounts;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.Labels;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

/**
 * Exports this member's identity and role, and its traffic with each other member, under etcd's names.
 *
 * <p><b>Threads:</b> any.
 */
public final class MemberMetrics implements RaftListener {
    private static final List<String> LOCAL_AND_REMOTE = List.of("Local", "Remote");

    private final RaftGroup<?> group;
    private final Supplier<Map<Long, PeerStats>> traffic;
    private final Exports exports;
    private final String self;
    private final Map<Long, PeerTimes> times = new ConcurrentHashMap<>();
    private final LongAdder promotions = new LongAdder();
    private volatile Configuration lastCommitted;

    /** The buckets are etcd's. */
    private record PeerTimes(DurationCounts roundTrips, DurationCounts snapshots) {
        PeerTimes() {
            this(DurationCounts.doubling(0.0001, 16), DurationCounts.doubling(0.1, 10));
        }
    }

    private MemberMetrics(PrometheusRegistry registry, RaftGroup<?> group, Supplier<Map<Long, PeerStats>> traffic) {
        this.group = group;
        this.traffic = traffic;
        exports = new Exports(registry);
        self = Long.toHexString(group.memberId());
        lastCommitted = group.configuration();
    }

    /** Registers the metrics. {@code traffic} returns the transport's counters by member ID. */
    public static void register(
            PrometheusRegistry registry, RaftGroup<?> group, Supplier<Map<Long, PeerStats>> traffic) {
        MemberMetrics metrics = new MemberMetrics(registry, group, traffic);
        metrics.registerIdentity();
        metrics.registerTraffic();
        group.addListener(metrics);
    }

    private void registerIdentity() {
        info("etcd_server_id", "This member's ID in hexadecimal.", "server_id", self);
        info("etcd_server_version", "The etcd release whose API is served.", "server_version", Version.ETCD);
        info(
                "etcd_cluster_version",
                "The etcd cluster version.",
                "cluster_version",
                Version.CLUSTER.substring(0, Version.CLUSTER.lastIndexOf('.')));
        exports.gauge(
                "etcd_server_is_learner",
                "1 if this member is a learner, otherwise 0.",
                () -> group.status().role() == RaftStatus.Role.LEARNER ? 1 : 0);
        exports.counter(
                "etcd_server_learner_promote_successes",
                "Number of learners that became voters while this member was the leader, including new members that"
                        + " were promoted automatically.",
                promotions::sum);
        exports.gauges(
                "etcd_network_known_peers",
                "1 for each member of the cluster, including this one.",
                LOCAL_AND_REMOTE,
                series -> group.configuration()
                        .members()
                        .forEach(member -> series.add(1, self, Long.toHexString(member.id()))));
    }

    private void info(String name, String help, String label, String value) {
        exports.gauges(name, help + " The value is always 1.", List.of(label), series -> series.add(1, value));
    }

    private void registerTraffic() {
        exports.gauges(
                "etcd_network_active_peers",
                "1 if this member is connected to the other member, otherwise 0.",
                LOCAL_AND_REMOTE,
                byLocalAndRemote(peer -> peer.isConnected() ? 1 : 0));
        exports.counters(
                "etcd_network_disconnected_peers",
                "Number of times that the connection to the other member broke.",
                LOCAL_AND_REMOTE,
                byLocalAndRemote(PeerStats::disconnects));
        byPeer("etcd_network_peer_sent_bytes", "Number of bytes sent to a member.", "To", PeerStats::bytesSent);
        byPeer(
                "etcd_network_peer_received_bytes",
                "Number of bytes received from a member.",
                "From",
                PeerStats::bytesReceived);
        byPeer(
                "etcd_network_peer_sent_failures",
                "Number of messages for a member that were dropped.",
                "To",
                PeerStats::sendFailures);
        byPeer(
                "etcd_network_peer_received_failures",
                "Number of connections from a member that ended with an error.",
                "From",
                PeerStats::receiveFailures);
        timesByPeer(
                "etcd_network_peer_round_trip_time_seconds",
                "Round-trip time of heartbeats, in seconds. Only the leader measures it.",
                "To",
                PeerTimes::roundTrips);
        timesByPeer(
                "etcd_network_snapshot_receive_total_duration_seconds",
                "Time to fetch a snapshot from a member and install it, in seconds.",
                "From",
                PeerTimes::snapshots);
        exports.counters(
                "etcd_network_snapshot_receive_success",
                "Number of snapshots that were fetched from a member and installed.",
                List.of("From"),
                series -> peers().forEach(
                                peer -> series.add(timesOf(peer).snapshots().count(), Long.toHexString(peer))));
    }

    private Consumer<Exports.Series> byLocalAndRemote(ToLongFunction<PeerStats> value) {
        return series ->
                traffic.get().forEach((id, peer) -> series.add(value.applyAsLong(peer), self, Long.toHexString(id)));
    }

    private void byPeer(String name, String help, String label, ToLongFunction<PeerStats> value) {
        exports.counters(
                name,
                help,
                List.of(label),
                series ->
                        traffic.get().forEach((id, peer) -> series.add(value.applyAsLong(peer), Long.toHexString(id))));
    }

    private void timesByPeer(String name, String help, String label, Function<PeerTimes, DurationCounts> durations) {
        exports.histograms(
                name,
                help,
                series -> peers().forEach(peer -> series.accept(
                        Labels.of(label, Long.toHexString(peer)), List.of(durations.apply(timesOf(peer))))));
    }

    private List<Long> peers() {
        return group.configuration().members().stream()
                .map(Member::id)
                .filter(id -> id != group.memberId())
                .toList();
    }

    private PeerTimes timesOf(long member) {
        return times.computeIfAbsent(member, any -> new PeerTimes());
    }

    @Override
    public void onRoundTrip(long member, long tookNanos) {
        timesOf(member).roundTrips().record(tookNanos);
    }

    @Override
    public void onSnapshotInstalled(long from, long index, long bytes, long tookNanos) {
        timesOf(from).snapshots().record(tookNanos);
    }

    @Override
    public void onConfigurationChanged(Configuration configuration, long index, boolean committed) {
        if (!committed) {
            return;
        }
        Configuration before = lastCommitted;
        lastCommitted = configuration;
        times.keySet().removeIf(member -> !configuration.contains(member));
        if (group.status().role() == RaftStatus.Role.LEADER) {
            promotions.add(before.members().stream()
                    .filter(member -> !before.isVoter(member.id()) && configuration.isVoter(member.id()))
                    .count());
        }
    }
}
