package io.fairlead.spring.cloud;

import io.fairlead.client.FairleadClient;
import io.fairlead.client.InstanceSpec;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.springframework.cloud.client.serviceregistry.Registration;
import org.springframework.cloud.client.serviceregistry.ServiceRegistry;

/**
 * Registers instances and keeps them registered. It accepts any of Spring's registrations, and takes the weight, the TTL
 * and the drain time from the properties.
 */
public final class FairleadServiceRegistry implements ServiceRegistry<Registration> {
    private final FairleadClient client;
    private final FairleadCloudProperties.Discovery properties;
    private final Map<String, io.fairlead.client.Registration> registered = new ConcurrentHashMap<>();

    FairleadServiceRegistry(FairleadClient client, FairleadCloudProperties.Discovery properties) {
        this.client = client;
        this.properties = properties;
    }

    private static String idOf(Registration registration) {
        return ClientFactory.given(registration.getInstanceId())
                .orElseGet(() -> registration.getHost() + ":" + registration.getPort());
    }

    private static String keyOf(Registration registration) {
        return registration.getServiceId() + "/" + idOf(registration);
    }

    private Optional<io.fairlead.client.Registration> find(Registration registration) {
        return Optional.ofNullable(registered.get(keyOf(registration)));
    }

    /** Registers an instance, unless it is registered. If the cluster is down, that happens when it is back. */
    @Override
    public synchronized void register(Registration registration) {
        if (find(registration).isPresent()) {
            return;
        }
        InstanceSpec spec = client.instance(registration.getServiceId(), registration.getPort())
                .id(idOf(registration))
                .host(registration.getHost())
                .secure(registration.isSecure())
                .weight(properties.weight())
                .ttl(properties.ttl())
                .drainTime(properties.drainTime());
        Objects.requireNonNullElse(registration.getMetadata(), Map.<String, String>of())
                .forEach(spec::metadata);
        registered.put(keyOf(registration), spec.register());
    }

    /** Drains an instance unless that is done, and deregisters it. */
    @Override
    public void deregister(Registration registration) {
        Optional.ofNullable(registered.remove(keyOf(registration))).ifPresent(io.fairlead.client.Registration::close);
    }

    /** Drains all instances at the same time. */
    void drain() {
        registered.values().stream()
                .filter(one -> !one.status().equals("DRAINING"))
                .forEach(one -> one.setStatus("DRAINING"));
        registered.values().forEach(io.fairlead.client.Registration::drain);
    }

    /** Why an instance is not registered now; empty if all are. */
    Optional<String> problem() {
        return registered.values().stream()
                .map(io.fairlead.client.Registration::problem)
                .filter(text -> !text.isEmpty())
                .findFirst();
    }

    @Override
    public void close() {
        drain();
        registered.values().forEach(io.fairlead.client.Registration::close);
        registered.clear();
    }

    @Override
    public void setStatus(Registration registration, String status) {
        find(registration)
                .orElseThrow(() -> new IllegalStateException(keyOf(registration) + " is not registered"))
                .setStatus(status);
    }

    /** {@return the status that the instance reports, as a string; {@code UNKNOWN} if it is not registered} */
    @Override
    @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"})
    public <T> T getStatus(Registration registration) {
        return (T)
                find(registration).map(io.fairlead.client.Registration::status).orElse("UNKNOWN");
    }
}
