package io.fairlead.server.nacos;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fairlead.server.registry.Directory;
import io.fairlead.server.registry.InstanceJson;
import io.fairlead.server.registry.Registered;
import java.util.List;

/**
 * What a client wants to know of a service.
 *
 * @param clusters separated by commas, and repeated as they were written; empty for all
 * @param isHttp clients over HTTP know a service by its name with the group, and ask again after a while
 */
record Lookup(ServiceName service, String clusters, boolean onlyHealthy, boolean isHttp) {
    /**
     * Clients drop what seems older than they have. Revisions are in order on all members, as clocks are not; and counted from the
     * year 2096 they are later than what a running client has from the Nacos that it is moved away from.
     */
    private static final long FIRST_REF_TIME = 4_000_000_000_000L;

    /** The answer. If no more than {@code threshold} of all are healthy, all are called so, lest the rest be overrun. */
    ObjectNode in(Directory directory, double threshold) {
        List<String> wanted = List.of(clusters.split(",", -1));
        List<Registered> found = directory.instances(service.key()).stream()
                .filter(one -> Hosts.isEnabled(one.instance()))
                .filter(one -> clusters.isEmpty() || wanted.contains(Hosts.cluster(one.instance())))
                .toList();
        long healthy =
                found.stream().filter(one -> Hosts.isHealthy(one.instance())).count();
        boolean protects = threshold > 0 && !found.isEmpty() && (double) healthy / found.size() <= threshold;
        ObjectNode info = InstanceJson.MAPPER.createObjectNode();
        info.put("name", isHttp ? service.withGroup() : service.name());
        info.put("groupName", service.group()).put("clusters", clusters).put("cacheMillis", isHttp ? 3_000 : 10_000);
        ArrayNode hosts = info.putArray("hosts");
        for (Registered one : found) {
            boolean isHealthy = protects || Hosts.isHealthy(one.instance());
            if (isHealthy || !onlyHealthy) {
                hosts.add(Hosts.write(one, service).put("healthy", isHealthy));
            }
        }
        info.put("lastRefTime", FIRST_REF_TIME + directory.revision());
        return info.put("checksum", "")
                .put("allIPs", false)
                .put("reachProtectionThreshold", protects)
                .put("valid", true);
    }
}
