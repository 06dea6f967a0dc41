package io.fairlead.spring.cloud;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.cloud.client.discovery.event.InstancePreRegisteredEvent;
import org.springframework.cloud.client.discovery.event.InstanceRegisteredEvent;
import org.springframework.cloud.client.serviceregistry.AutoServiceRegistration;
import org.springframework.context.ApplicationContext;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.event.EventListener;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;

/**
 * Registers the application when it is ready, and follows its readiness from then on. Spring's abstract class would
 * register before the application's runners have ended, and deregister only after the web server has stopped.
 */
final class AutoRegistration implements AutoServiceRegistration {
    private static final Logger LOG = LoggerFactory.getLogger(AutoRegistration.class);

    private final ApplicationContext context;
    private final FairleadServiceRegistry registry;
    private final FairleadRegistration registration;
    private final boolean isEnabled;
    private boolean isRegistered;
    private boolean isClosing;

    AutoRegistration(
            ApplicationContext context,
            FairleadServiceRegistry registry,
            FairleadRegistration registration,
            boolean isEnabled) {
        this.context = context;
        this.registry = registry;
        this.registration = registration;
        this.isEnabled = isEnabled;
    }

    @EventListener
    synchronized void onReady(ApplicationReadyEvent event) {
        if (event.getApplicationContext() != context || !isEnabled || isClosing) {
            return;
        }
        if (registration.getPort() <= 0) {
            LOG.info("not registering: no web server is running, and spring.cloud.fairlead.discovery.port is not set");
            return;
        }
        context.publishEvent(new InstancePreRegisteredEvent(this, registration));
        registry.register(registration);
        isRegistered = true;
        context.publishEvent(new InstanceRegisteredEvent<>(this, registration));
    }

    @EventListener
    synchronized void onReadiness(AvailabilityChangeEvent<ReadinessState> event) {
        // A separate management port has a context of its own.
        boolean isOfOtherContext = event.getSource() instanceof ApplicationContext source && source != context;
        String status = event.getState() == ReadinessState.ACCEPTING_TRAFFIC ? "UP" : "DRAINING";
        String current = registry.getStatus(registration);
        if (isRegistered && !isClosing && !isOfOtherContext && !current.equals("UNKNOWN") && !current.equals(status)) {
            registry.setStatus(registration, status);
        }
    }

    /** First, because other listeners of this event stop executors that requests still need. */
    @EventListener
    @Order(Ordered.HIGHEST_PRECEDENCE)
    synchronized void onClosed(ContextClosedEvent event) {
        if (event.getApplicationContext() == context) {
            isClosing = true;
            registry.drain(); // It is deregistered when the registry bean is closed, after the web server.
        }
    }
}
