package io.fairlead.spring.cloud;

import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.cloud.client.discovery.event.HeartbeatEvent;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.SmartLifecycle;
import reactor.core.Disposable;
import reactor.core.scheduler.Schedulers;

/** Publishes the event on which a gateway's discovery locator and Spring Boot Admin look up the services again. */
final class HeartbeatPublisher implements SmartLifecycle {
    private static final Logger LOG = LoggerFactory.getLogger(HeartbeatPublisher.class);
    private static final long INTERVAL_SECONDS = 2;

    private final ServiceCatalog catalog;
    private final ApplicationEventPublisher events;
    private volatile @Nullable Disposable task;

    HeartbeatPublisher(ServiceCatalog catalog, ApplicationEventPublisher events) {
        this.catalog = catalog;
        this.events = events;
    }

    @Override
    public void start() {
        task = Schedulers.boundedElastic()
                .schedulePeriodically(this::publish, INTERVAL_SECONDS, INTERVAL_SECONDS, TimeUnit.SECONDS);
    }

    private void publish() {
        try {
            events.publishEvent(new HeartbeatEvent(catalog, catalog.version()));
        } catch (RuntimeException e) {
            LOG.warn("a listener of HeartbeatEvent failed", e);
        }
    }

    @Override
    public void stop() {
        Optional.ofNullable(task).ifPresent(Disposable::dispose);
        task = null;
    }

    @Override
    public boolean isRunning() {
        return task != null;
    }
}
