package io.fairlead.spring.cloud;

import io.fairlead.client.Instance;
import java.net.URI;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.springframework.cloud.client.ServiceInstance;

/**
 * An instance as Spring Cloud sees it. Its metadata also has {@code zone} and {@code weight}, which Spring's own load
 * balancers read.
 *
 * @param serviceId the name of the service
 * @param instance the instance in the registry
 * @param metadata see above
 */
public record FairleadServiceInstance(String serviceId, Instance instance, Map<String, String> metadata)
        implements ServiceInstance {
    /** Spring's load balancer allocates an array as long as the sum of the weights. */
    private static final double MAX_FACTOR = 10_000;

    private static final double MAX_WEIGHT = 1_000_000;

    /** Spring needs integer weights, so fractions are scaled as the server scales them for other clients. */
    static List<ServiceInstance> of(String serviceId, List<Instance> instances) {
        double wanted = instances.stream()
                .mapToDouble(Instance::weight)
                .filter(weight -> weight != Math.rint(weight))
                .map(weight -> Math.max(100, Math.pow(10, Math.ceil(1 - Math.log10(weight)))))
                .max()
                .orElse(1);
        double largest = instances.stream().mapToDouble(Instance::weight).max().orElse(1);
        double factor = Math.min(wanted, Math.min(MAX_FACTOR, MAX_WEIGHT / largest));
        return instances.stream()
                .map(one -> of(serviceId, one, Math.max(1, Math.round(one.weight() * factor))))
                .toList();
    }

    private static ServiceInstance of(String serviceId, Instance instance, long weight) {
        Map<String, String> metadata = new HashMap<>(instance.metadata());
        // Spring takes an entry that is not a number for 1, so the application can keep it.
        metadata.merge(
                "weight",
                Long.toString(weight),
                (own, scaled) -> weight == 1 && !own.matches("[+\\d.]+") ? own : scaled);
        if (!instance.zone().isEmpty()) {
            metadata.put("zone", instance.zone());
        }
        return new FairleadServiceInstance(serviceId, instance, Map.copyOf(metadata));
    }

    @Override
    public String getInstanceId() {
        return instance.id();
    }

    @Override
    public String getServiceId() {
        return serviceId;
    }

    @Override
    public String getHost() {
        return instance.host();
    }

    @Override
    public int getPort() {
        return isSecure() ? instance.securePort() : instance.port();
    }

    @Override
    public boolean isSecure() {
        return instance.securePort() > 0;
    }

    @Override
    public URI getUri() {
        return instance.uri();
    }

    @Override
    public String getScheme() {
        return isSecure() ? "https" : "http";
    }

    @Override
    public Map<String, String> getMetadata() {
        return metadata;
    }
}
