package io.fairlead.spring.cloud;

import io.fairlead.client.FairleadClient;
import io.fairlead.client.FairleadException;
import io.fairlead.client.Instance;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.cloud.client.ServiceInstance;

/** What the blocking and the reactive discovery client share. <b>Threads:</b> any. */
final class ServiceCatalog {
    private static final Logger LOG = LoggerFactory.getLogger(ServiceCatalog.class);

    private final FairleadClient client;
    private final Map<String, Converted> converted = new ConcurrentHashMap<>();
    private volatile List<String> names = List.of();

    /** Every call asks for the instances, so they are converted only when they have changed. */
    private record Converted(List<Instance> source, List<ServiceInstance> instances) {}

    ServiceCatalog(FairleadClient client) {
        this.client = client;
    }

    /** Whether {@link #instances} returns without blocking. */
    boolean isFollowed(String service) {
        return converted.containsKey(service);
    }

    List<ServiceInstance> instances(String service) {
        List<Instance> current = client.instances(service);
        Converted known = converted.get(service);
        if (known == null || known.source != current) {
            known = new Converted(current, FairleadServiceInstance.of(service, current));
            converted.put(service, known);
        }
        return known.instances;
    }

    /** Spring's health check calls this, and must neither fail nor wait because the cluster is down. */
    List<String> names() {
        try {
            if (names.isEmpty() || !client.status().isStale()) {
                names = client.serviceNames();
            }
        } catch (FairleadException e) {
            LOG.debug("cannot list the services", e);
        }
        return names;
    }
}
