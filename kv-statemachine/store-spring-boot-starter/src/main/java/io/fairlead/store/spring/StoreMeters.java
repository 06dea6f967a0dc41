package io.fairlead.store.spring;

import io.fairlead.store.ClusterStatus;
import io.fairlead.store.FairleadStore;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.ToDoubleFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Exports the store's metrics below {@code fairlead.store}. A thread reads them once per second, so that the series of
 * members are not added and removed from inside a registry's scrape.
 */
final class StoreMeters implements MeterBinder, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(StoreMeters.class);
    private static final String PREFIX = "fairlead.store.";
    private static final Set<String> COUNTERS = Set.of(
            "store.server_changes",
            "raft.elections",
            "raft.leader_changes",
            "raft.proposals_refused",
            "raft.log_entries",
            "raft.log_bytes",
            "raft.commands_applied",
            "raft.snapshots_taken",
            "raft.snapshots_installed");

    private final FairleadStore store;
    private final List<MemberGauge> memberGauges = new ArrayList<>();
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor(task -> {
        Thread thread = new Thread(task, "fairlead-meters");
        thread.setDaemon(true);
        return thread;
    });
    private volatile Map<String, Number> values = Map.of();
    private volatile List<ClusterStatus.Member> members = List.of();

    private record MemberGauge(MultiGauge series, ToDoubleFunction<ClusterStatus.Member> value) {}

    StoreMeters(FairleadStore store) {
        this.store = store;
        var unused = timer.scheduleWithFixedDelay(this::refresh, 1, 1, TimeUnit.SECONDS);
    }

    @Override
    public synchronized void bindTo(MeterRegistry registry) {
        memberGauges.add(new MemberGauge(
                MultiGauge.builder(PREFIX + "member.reachable").register(registry),
                member -> member.isReachable() ? 1 : 0));
        memberGauges.add(new MemberGauge(
                MultiGauge.builder(PREFIX + "member.lag.entries").register(registry),
                ClusterStatus.Member::lagEntries));
        refresh();
        for (String key : store.metrics().keySet()) {
            String name = PREFIX + key.replaceFirst("^store\\.", "").replace('_', '.');
            ToDoubleFunction<StoreMeters> value =
                    meters -> meters.values.getOrDefault(key, 0).doubleValue();
            if (COUNTERS.contains(key) || key.endsWith(".count") || key.endsWith(".sum")) {
                FunctionCounter.builder(name, this, value).register(registry);
            } else {
                Gauge.builder(name, this, value).register(registry);
            }
        }
    }

    private synchronized void refresh() {
        try {
            values = store.metrics();
            members = store.clusterStatus().members();
            for (MemberGauge gauge : memberGauges) {
                gauge.series()
                        .register(members.stream()
                                .<MultiGauge.Row<?>>map(member -> row(gauge, member.address()))
                                .toList());
            }
        } catch (RuntimeException e) {
            // The timer would otherwise stop without a message.
            LOG.warn("cannot refresh the store's metrics", e);
        }
    }

    private MultiGauge.Row<?> row(MemberGauge gauge, String address) {
        return MultiGauge.Row.of(
                Tags.of("member", address.isEmpty() ? "local" : address),
                this,
                meters -> meters.members.stream()
                        .filter(member -> member.address().equals(address))
                        .mapToDouble(gauge.value())
                        .findFirst()
                        .orElse(Double.NaN));
    }

    @Override
    public synchronized void close() {
        timer.shutdown();
    }
}
