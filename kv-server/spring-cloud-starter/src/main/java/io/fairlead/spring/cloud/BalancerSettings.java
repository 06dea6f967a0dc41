package io.fairlead.spring.cloud;

import io.fairlead.client.FairleadClient;
import io.fairlead.client.LoadBalancer;
import io.fairlead.client.Policy;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.cloud.context.environment.EnvironmentChangeEvent;
import org.springframework.context.event.EventListener;
import org.springframework.core.env.Environment;

/** Keeps the load balancers' properties current, for their child contexts, which receive no events. */
final class BalancerSettings {
    private final FairleadClient client;
    private final Environment environment;
    private volatile FairleadCloudProperties.Balancing properties;

    /** What a load balancer is built from. */
    record OfService(Policy policy, Map<String, String> metadata, Duration avoidTime) {}

    BalancerSettings(FairleadClient client, Environment environment, FairleadCloudProperties.Balancing properties) {
        this.client = client;
        this.environment = environment;
        this.properties = properties;
    }

    @EventListener(EnvironmentChangeEvent.class)
    void bindAgain() {
        properties = FairleadCloudProperties.bind(Binder.get(environment)).loadbalancer();
    }

    OfService of(String service) {
        FairleadCloudProperties.Balancing all = properties;
        Optional<FairleadCloudProperties.ServiceBalancing> own = all.services().entrySet().stream()
                .filter(entry -> entry.getKey().equalsIgnoreCase(service))
                .map(Map.Entry::getValue)
                .findFirst();
        return new OfService(
                own.map(FairleadCloudProperties.ServiceBalancing::policy).orElse(all.policy()),
                own.map(FairleadCloudProperties.ServiceBalancing::metadata).orElse(all.metadata()),
                all.avoidTime());
    }

    LoadBalancer build(String service, OfService settings) {
        client.prefetch(List.of(client.name(service))); // For spring.cloud.loadbalancer.eager-load.
        LoadBalancer.Builder builder =
                client.loadBalancer(service).policy(settings.policy).avoidTime(settings.avoidTime);
        settings.metadata.forEach(builder::metadata);
        return builder.build();
    }
}
