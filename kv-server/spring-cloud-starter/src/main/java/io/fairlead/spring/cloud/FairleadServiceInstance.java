package io.fairlead.spring.cloud;

import io.fairlead.client.Instance;
import java.net.URI;
import java.util.HashMap;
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
    static FairleadServiceInstance of(String serviceId, Instance instance) {
        Map<String, String> metadata = new HashMap<>(instance.metadata());
        metadata.put("weight", Long.toString(Math.max(1, Math.round(instance.weight())))); // Spring needs an integer.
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
