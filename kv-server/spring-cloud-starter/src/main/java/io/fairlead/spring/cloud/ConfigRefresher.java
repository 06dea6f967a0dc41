package io.fairlead.spring.cloud;

import io.fairlead.client.FairleadClient;
import io.fairlead.client.FairleadException;
import io.fairlead.client.Name;
import io.fairlead.client.Snapshot;
import io.fairlead.client.Watch;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.cloud.context.environment.EnvironmentChangeEvent;
import org.springframework.cloud.context.refresh.ContextRefresher;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.event.EventListener;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.core.env.PropertySource;

/**
 * Refreshes the application when an imported document changes, as {@code POST /actuator/refresh} does.
 *
 * <p><b>Threads:</b> the client's listener thread.
 */
final class ConfigRefresher {
    private static final Logger LOG = LoggerFactory.getLogger(ConfigRefresher.class);

    private final ConfigurableApplicationContext context;
    private final FairleadClient client;
    private final ObjectProvider<ContextRefresher> refresher;
    private volatile @Nullable Watch watch;
    /** The documents with which the last refresh failed. It is not repeated for each change of an instance. */
    private Map<Name, String> failed = Map.of();

    ConfigRefresher(
            ConfigurableApplicationContext context, FairleadClient client, ObjectProvider<ContextRefresher> refresher) {
        this.context = context;
        this.client = client;
        this.refresher = refresher;
    }

    @EventListener
    void onReady(ApplicationReadyEvent event) {
        if (event.getApplicationContext() == context && !imported().isEmpty()) {
            watch = client.watch(this::onChange);
        }
    }

    /** After the instance has been drained, because it serves requests until then. */
    @EventListener
    void onClosed(ContextClosedEvent event) {
        Watch started = watch;
        if (event.getApplicationContext() == context && started != null) {
            started.close();
        }
    }

    private Map<Name, String> imported() {
        Map<Name, String> versions = new HashMap<>();
        for (PropertySource<?> source : context.getEnvironment().getPropertySources()) {
            if (source.getSource() instanceof ImportedVersions state) {
                versions.putAll(state.versions());
            }
        }
        return versions;
    }

    private void onChange(Snapshot ignored) {
        Map<Name, String> imported = imported();
        Snapshot snapshot;
        try {
            snapshot = client.follow(List.of(), imported.keySet());
        } catch (FairleadException e) {
            LOG.debug("the imported documents will be compared when Fairlead is available", e);
            return;
        }
        Map<Name, String> current = new HashMap<>();
        imported.keySet().forEach(name -> current.put(name, ImportedVersions.versionOf(name, snapshot)));
        if (current.equals(imported) || current.equals(failed)) {
            return;
        }
        failed = Map.of();
        try {
            Set<String> keys = new Refresh(client, snapshot, imported.keySet()).run(refresher.getObject()::refresh);
            LOG.info("refreshed the configuration: revision={} changed={}", snapshot.revision(), keys);
        } catch (RuntimeException e) {
            boolean isOutage =
                    e instanceof FairleadException known && known.reason() == FairleadException.Reason.UNAVAILABLE;
            failed = isOutage ? Map.of() : current;
            LOG.error("cannot apply the configuration of revision {}: {}", snapshot.revision(), e.getMessage(), e);
        }
    }

    /**
     * A refresh adds and replaces property sources, but removes none, so a deleted document would stay in effect. This
     * runs before the beans are bound again.
     */
    @EventListener(EnvironmentChangeEvent.class)
    @Order(Ordered.HIGHEST_PRECEDENCE)
    void removeOutdatedSources() {
        Refresh refresh = Refresh.current();
        for (PropertySource<?> source : context.getEnvironment().getPropertySources()) {
            if (refresh != null && source.getName().startsWith(ImportLocation.PREFIX) && !refresh.hasLoaded(source)) {
                context.getEnvironment().getPropertySources().remove(source.getName());
            }
        }
    }
}
