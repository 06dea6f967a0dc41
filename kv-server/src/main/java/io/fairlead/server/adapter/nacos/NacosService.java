package io.fairlead.server.adapter.nacos;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fairlead.server.service.registry.RegisteredInstance;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * A service as Nacos' admin API shows it.
 *
 * @param declared its record in the {@link ServiceMetadataStore}; empty if it has none
 */
record NacosService(NacosServiceName name, ObjectNode declared, Collection<RegisteredInstance> instances) {
    /** The field of the record that has the {@link ClusterSettings} by name. */
    static final String CLUSTERS = "clusterSettings";

    boolean exists() {
        return !declared.isEmpty() || !instances.isEmpty();
    }

    double protectThreshold() {
        return declared.path("protectThreshold").asDouble(0);
    }

    JsonNode metadata() {
        return declared.path("metadata").isObject() ? declared.path("metadata") : NacosHttpApi.object();
    }

    boolean isEphemeral() {
        return instances.isEmpty()
                ? declared.path("ephemeral").asBoolean(false)
                : instances.stream().anyMatch(one -> one.lease() != 0);
    }

    /** The instances by cluster. As in Nacos, a cluster is listed only while it has instances. */
    Map<String, List<RegisteredInstance>> clusters() {
        return instances.stream()
                .collect(Collectors.groupingBy(
                        one -> NacosInstanceMapper.cluster(one.instance()), TreeMap::new, Collectors.toList()));
    }

    static ClusterSettings settingsIn(ObjectNode declared, String cluster) {
        JsonNode stored = declared.path(CLUSTERS).path(cluster);
        return stored.isObject() ? ClusterSettings.fromJson(stored) : ClusterSettings.DEFAULT;
    }

    /** The failure of the catalog routes for a service that does not exist. */
    NacosService orNotFound() {
        if (!exists()) {
            throw NacosError.NOT_FOUND.failure("service " + name.groupedName() + " is not found!");
        }
        return this;
    }
}
