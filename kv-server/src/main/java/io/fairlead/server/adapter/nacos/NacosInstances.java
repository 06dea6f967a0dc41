package io.fairlead.server.adapter.nacos;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fairlead.server.service.registry.Instance;
import io.fairlead.server.service.registry.RegisteredInstance;
import io.fairlead.server.service.registry.ServiceWeights;

/** The adapter's mapping of instances, for tools that call a Nacos server. */
public final class NacosInstances {
    private NacosInstances() {}

    /** Parses an instance of a service in the default namespace. */
    public static Instance fromJson(String group, String service, JsonNode json) {
        return NacosInstanceMapper.fromJson(NacosServiceName.of("", group, service), json);
    }

    /** An instance as Nacos callers get it. */
    public static ObjectNode toJson(Instance instance) {
        return NacosInstanceMapper.toJson(
                new RegisteredInstance(instance, 0, 0),
                new NacosServiceName(instance.namespace(), instance.group(), instance.service()),
                ServiceWeights.UNSCALED);
    }
}
