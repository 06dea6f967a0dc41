package io.fairlead.spring.cloud;

import java.time.Duration;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.boot.context.event.ApplicationStartedEvent;
import org.springframework.cloud.client.discovery.event.InstancePreRegisteredEvent;
import org.springframework.cloud.client.discovery.event.InstanceRegisteredEvent;
import org.springframework.cloud.client.serviceregistry.AutoServiceRegistration;
import org.springframework.context.ApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.event.EventListener;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import reactor.core.Disposable;
import reactor.core.publisher.Mono;

/**
 * Registers the application when it is ready, and follows its readiness from then on. Spring's abstract class would
 * register before the application's runners have ended, and deregister only after the web server has stopped.
 */
final class AutoRegistration implements AutoServiceRegistration, SmartLifecycle {
    private static final Logger LOG = LoggerFactory.getLogger(AutoRegistration.class);
    private static final Duration RUNNER_WARNING_DELAY = Duration.ofSeconds(10);
    private static final String NOT_READY =
            "not registered until each CommandLineRunner and ApplicationRunner has returned";

    private final ApplicationContext context;
    private final FairleadServiceRegistry registry;
    private final FairleadRegistration registration;
    private final boolean isEnabled;
    private boolean isRegistered;
    private boolean isClosing;
    private boolean isRefusingTraffic;
    private volatile boolean isReady;
    private volatile boolean isRunning;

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

    /** Why an instance is not registered now; empty if all are. */
    Optional<String> problem() {
        return awaitsRunners() ? Optional.of(NOT_READY) : registry.problem();
    }

    private boolean awaitsRunners() {
        return isEnabled && isRunning && !isReady && registration.getPort() > 0;
    }

    @EventListener(ApplicationStartedEvent.class)
    void onStarted() {
        Disposable unused =
                Mono.delay(RUNNER_WARNING_DELAY).filter(tick -> awaitsRunners()).subscribe(tick -> LOG.warn(NOT_READY));
    }

    @EventListener
    synchronized void onReady(ApplicationReadyEvent event) {
        if (event.getApplicationContext() == context) {
            isReady = true;
            register();
        }
    }

    /** The default phase starts after the web server, and stops before it. */
    @Override
    public synchronized void start() {
        isRunning = true;
        if (isReady) {
            register();
            if (isRegistered && isRefusingTraffic) {
                registry.setStatus(registration, "DRAINING");
            }
        }
    }

    @Override
    public synchronized void stop() {
        isRunning = false;
        if (isRegistered && !isClosing) {
            isRegistered = false;
            registry.deregister(registration);
        }
    }

    @Override
    public boolean isRunning() {
        return isRunning;
    }

    /** Overrides a method of Spring 7, which pauses cached test contexts but leaves their web servers running. */
    public boolean isPauseable() {
        return false;
    }

    private void register() {
        if (!isEnabled || !isRunning || isClosing) {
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
        if (event.getSource() instanceof ApplicationContext source && source != context) {
            return;
        }
        isRefusingTraffic = event.getState() == ReadinessState.REFUSING_TRAFFIC;
        String status = isRefusingTraffic ? "DRAINING" : "UP";
        String current = registry.getStatus(registration);
        if (isRegistered && !isClosing && !current.equals("UNKNOWN") && !current.equals(status)) {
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
