package io.fairlead.server.adapter.dns;

import io.fairlead.server.service.catalog.Catalog;
import io.fairlead.server.service.registry.CheckStatus;
import io.fairlead.server.service.registry.ConsulAttributes;
import io.fairlead.server.service.registry.Instance;
import io.fairlead.server.service.registry.InstanceMapping;
import io.fairlead.server.service.registry.RegisteredInstance;
import io.fairlead.server.service.registry.ServiceKey;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Selects and orders the available instances of a service for a response. It serves one zone of one snapshot. */
final class InstanceSelector {
    /** A query considers at most this many instances, so that its cost does not grow with the service. */
    private static final int MAX_CANDIDATES = 2_000;

    /** Smaller services are read again for each query. */
    private static final int MIN_CACHED_INSTANCES = 64;

    private final Catalog catalog;

    // A few references for each instance, for as long as the snapshot is current.
    private final Map<ServiceKey, List<Endpoint>> available = new HashMap<>();
    private final Map<ServiceKey, Map<String, List<Endpoint>>> availableByTag = new HashMap<>();

    /** An available instance, with the weight that applies in its present state. */
    record Endpoint(RegisteredInstance registered, double weight) {
        Instance instance() {
            return registered.instance();
        }
    }

    InstanceSelector(Catalog catalog) {
        this.catalog = catalog;
    }

    /**
     * Orders the instances randomly by weight, because most clients use the first record.
     *
     * @param tag in lower case; empty for all instances
     */
    List<Endpoint> select(ServiceKey service, String tag, Supplier<Stream<RegisteredInstance>> instances) {
        Supplier<List<Endpoint>> read = () -> instances
                .get()
                .filter(one -> one.instance().isAvailable())
                .map(one -> new Endpoint(one, weightOf(one)))
                .toList();
        boolean isCached = catalog.snapshot().instances(service).size() >= MIN_CACHED_INSTANCES;
        List<Endpoint> all = isCached ? available.computeIfAbsent(service, any -> read.get()) : read.get();
        if (tag.isEmpty()) {
            return weightedShuffle(all);
        }
        Map<String, List<Endpoint>> byTag =
                isCached ? availableByTag.computeIfAbsent(service, any -> byTag(all)) : byTag(all);
        return weightedShuffle(byTag.getOrDefault(tag, List.of()));
    }

    /** Only instances that were registered through Consul's API have a second weight. */
    private double weightOf(RegisteredInstance registered) {
        Instance instance = registered.instance();
        if (!instance.extras().containsKey(ConsulAttributes.WARNING_WEIGHT) || !isWarning(registered)) {
            return InstanceMapping.weight(instance);
        }
        // A warning must not bring more traffic to an instance than an operator has allowed.
        int warning = ConsulAttributes.warningWeight(instance);
        return InstanceMapping.hasOperatorWeight(instance)
                ? Math.min(warning, InstanceMapping.weight(instance))
                : warning;
    }

    private boolean isWarning(RegisteredInstance registered) {
        RegisteredInstance node = catalog.nodeOf(registered).record();
        return registered.instance().checkStatus() == CheckStatus.WARNING
                || (node != null && node.instance().checkStatus() == CheckStatus.WARNING);
    }

    private static Map<String, List<Endpoint>> byTag(List<Endpoint> endpoints) {
        Map<String, List<Endpoint>> byTag = new HashMap<>();
        for (Endpoint endpoint : endpoints) {
            ConsulAttributes.tags(endpoint.registered).stream()
                    .map(tag -> tag.toLowerCase(Locale.ROOT))
                    .distinct()
                    .forEach(tag -> byTag.computeIfAbsent(tag, any -> new ArrayList<>(1))
                            .add(endpoint));
        }
        return byTag;
    }

    private static List<Endpoint> weightedShuffle(List<Endpoint> endpoints) {
        int size = endpoints.size();
        int first = DnsLimits.INSTANCES.isExceededBy(size)
                ? ThreadLocalRandom.current().nextInt(size)
                : 0;
        int candidates = Math.min(size, MAX_CANDIDATES);
        return IntStream.range(0, candidates)
                .mapToObj(i -> endpoints.get((int) ((first + (long) i * size / candidates) % size)))
                .map(endpoint -> Map.entry(ThreadLocalRandom.current().nextExponential() / endpoint.weight, endpoint))
                .sorted(Map.Entry.comparingByKey())
                .limit(DnsLimits.INSTANCES.max())
                .map(Map.Entry::getValue)
                .toList();
    }
}
