package io.fairlead.spring.cloud;

import io.fairlead.client.FairleadClient;
import io.fairlead.client.Instance;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.event.InstanceRegisteredEvent;
import org.springframework.context.event.EventListener;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import reactor.core.scheduler.Schedulers;

/** What the blocking and the reactive discovery client share. <b>Threads:</b> any. */
final class ServiceCatalog {
    private static final Logger LOG = LoggerFactory.getLogger(ServiceCatalog.class);
    private static final Duration LOAD_TIMEOUT = Duration.ofSeconds(2);

    private final FairleadClient client;
    private final Map<String, Converted> converted = new ConcurrentHashMap<>();
    private final AtomicLong changes = new AtomicLong();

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
            if (known == null || !known.source.equals(current)) {
                changes.incrementAndGet();
            }
            known = new Converted(current, FairleadServiceInstance.of(service, current));
            converted.put(service, known);
        }
        return known.instances;
    }

    /** From memory, because Spring's health check calls it. */
    List<String> names() {
        return client.knownServiceNames();
    }

    /** Makes {@link #names} current for code that runs at startup. An outage delays the start only briefly. */
    @EventListener(InstanceRegisteredEvent.class)
    @Order(Ordered.HIGHEST_PRECEDENCE)
    void loadNames() {
        CompletableFuture.runAsync(client::serviceNames, Schedulers.boundedElastic()::schedule)
                .orTimeout(LOAD_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .exceptionally(failure -> {
                    LOG.debug("cannot list the services", failure);
                    return null;
                })
                .join();
    }

    /** A value that changes with the services and their instances, and after an outage, in which lookups may have failed. */
    Object version() {
        converted.keySet().forEach(this::instances);
        return List.of(
                names(),
                client.serviceListVersion(),
                changes.get(),
                client.status().isStale());
    }
}
