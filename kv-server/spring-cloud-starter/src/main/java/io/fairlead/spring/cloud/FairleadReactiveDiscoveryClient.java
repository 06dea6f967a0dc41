package io.fairlead.spring.cloud;

import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.ReactiveDiscoveryClient;
import reactor.core.publisher.Flux;
import reactor.core.scheduler.Schedulers;

/** Returns the available instances from the client's view. Only the first lookup of a service needs another thread. */
final class FairleadReactiveDiscoveryClient implements ReactiveDiscoveryClient {
    private final ServiceCatalog catalog;

    FairleadReactiveDiscoveryClient(ServiceCatalog catalog) {
        this.catalog = catalog;
    }

    @Override
    public String description() {
        return "Fairlead Reactive Discovery Client";
    }

    @Override
    public Flux<ServiceInstance> getInstances(String serviceId) {
        Flux<ServiceInstance> lookup = Flux.defer(() -> Flux.fromIterable(catalog.instances(serviceId)));
        return Flux.defer(
                () -> catalog.isFollowed(serviceId) ? lookup : lookup.subscribeOn(Schedulers.boundedElastic()));
    }

    @Override
    public Flux<String> getServices() {
        return Flux.defer(() -> Flux.fromIterable(catalog.names()));
    }
}
