package io.fairlead.server.adapter.nacos;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fairlead.server.adapter.shared.JsonStream;
import io.fairlead.server.common.Json;
import io.fairlead.server.service.registry.RegisteredInstance;
import io.fairlead.server.service.registry.RegistrySnapshot;
import io.fairlead.server.service.registry.ServiceKey;
import io.fairlead.server.service.registry.ServiceWeights;
import java.util.List;
import java.util.Set;

/**
 * A query for the instances of a service.
 *
 * @param clusters comma-separated, and echoed unchanged in the response; empty for all
 * @param isHttp whether the client uses HTTP; such clients expect the grouped service name and poll periodically
 */
record ServiceQuery(NacosServiceName service, String clusters, boolean onlyHealthy, boolean isHttp) {
    static final int POLL_CACHE_MILLIS = 3_000;
    static final int PUSH_CACHE_MILLIS = 10_000;

    /** Estimates the heap of a subscription to this query, with a pending push. */
    long subscriptionBytes() {
        return 1_024
                + 4L
                        * (service.namespace().length()
                                + service.group().length()
                                + service.name().length()
                                + clusters.length());
    }

    /**
     * Builds the response. If the healthy share is at most {@code threshold}, all instances are reported as healthy, so
     * that the remaining ones are not overloaded.
     */
    ObjectNode evaluate(RegistrySnapshot snapshot, double threshold, long refTime) {
        Set<String> wanted = Set.copyOf(List.of(clusters.split(",", -1)));
        ServiceKey key = service.key();
        ServiceWeights weights = ServiceWeights.of(snapshot, key);
        List<RegisteredInstance> found = snapshot.instances(key).stream()
                .filter(one -> NacosInstanceMapper.isEnabled(one.instance())
                        && !one.instance().isOnlyKept())
                .filter(one -> clusters.isEmpty() || wanted.contains(NacosInstanceMapper.cluster(one.instance())))
                .toList();
        long healthy = found.stream()
                .filter(one -> NacosInstanceMapper.isHealthy(one.instance()))
                .count();
        boolean isProtected = threshold > 0 && !found.isEmpty() && (double) healthy / found.size() <= threshold;
        ObjectNode info = Json.MAPPER.createObjectNode();
        info.put("name", isHttp ? service.groupedName() : service.name());
        info.put("groupName", service.group())
                .put("clusters", clusters)
                .put("cacheMillis", isHttp ? POLL_CACHE_MILLIS : PUSH_CACHE_MILLIS);
        List<RegisteredInstance> hosts = onlyHealthy && !isProtected
                ? found.stream()
                        .filter(one -> NacosInstanceMapper.isHealthy(one.instance()))
                        .toList()
                : found;
        info.putPOJO(
                "hosts",
                JsonStream.lazy(
                        hosts,
                        one -> NacosInstanceMapper.toJson(one, service, weights)
                                .put("healthy", isProtected || NacosInstanceMapper.isHealthy(one.instance()))));
        info.put("lastRefTime", refTime);
        return info.put("checksum", "")
                .put("allIPs", false)
                .put("reachProtectionThreshold", isProtected)
                .put("valid", true);
    }
}
