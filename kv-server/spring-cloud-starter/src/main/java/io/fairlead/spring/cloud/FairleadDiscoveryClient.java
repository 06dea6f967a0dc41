package io.fairlead.spring.cloud;

import java.util.List;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;

/** Returns the available instances from the client's view. */
final class FairleadDiscoveryClient implements DiscoveryClient {
    private final ServiceCatalog catalog;

    FairleadDiscoveryClient(ServiceCatalog catalog) {
        this.catalog = catalog;
    }

    @Override
    public String description() {
        return "Fairlead Discovery Client";
    }

    @Override
    public List<ServiceInstance> getInstances(String serviceId) {
        return catalog.instances(serviceId);
    }

    @Override
    public List<String> getServices() {
        return catalog.names();
    }
}
