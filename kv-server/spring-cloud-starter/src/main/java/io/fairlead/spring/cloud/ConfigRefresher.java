package io.fairlead.spring.cloud;

import io.fairlead.client.FairleadClient;
import io.fairlead.client.FairleadException;
import io.fairlead.client.Name;
import io.fairlead.client.Snapshot;
import io.fairlead.client.Watch;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.boot.context.event.ApplicationStartedEvent;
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
    private final GatewayRoutes routes;
    private volatile @Nullable Watch watch;
    /** The documents with which the last refresh failed. It is not repeated for each change of an instance. */
    private Map<Name, String> failed = Map.of();
    /** A snapshot with the documents that are in effect; null if they changed while the application was starting. */
    private @Nullable Snapshot applied;

    private volatile String problem = "";

    ConfigRefresher(
            ConfigurableApplicationContext context,
            FairleadClient client,
            ObjectProvider<ContextRefresher> refresher,
            GatewayRoutes routes) {
        this.context = context;
        this.client = client;
        this.refresher = refresher;
        this.routes = routes;
    }

    /** Before the runners, which may never return. */
    @EventListener
    void onStarted(ApplicationStartedEvent event) {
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
        if (current.equals(imported)) {
            applied = snapshot;
            failed = Map.of();
            problem = "";
        } else if (!current.equals(failed)) {
            apply(snapshot, imported, current);
        }
    }

    private void apply(Snapshot snapshot, Map<Name, String> before, Map<Name, String> current) {
        try {
            Set<String> keys = refresh(snapshot, before.keySet());
            applied = snapshot;
            failed = Map.of();
            problem = "";
            LOG.info("refreshed the configuration: revision={} changed={}", snapshot.revision(), keys);
        } catch (RuntimeException e) {
            boolean isOutage =
                    e instanceof FairleadException known && known.reason() == FairleadException.Reason.UNAVAILABLE;
            failed = isOutage ? Map.of() : current;
            // A document that cannot be parsed changes nothing, but a value that a bean rejects is already in effect.
            Snapshot previous = applied;
            if (previous != null && !imported().equals(before)) {
                restore(previous, before.keySet());
            }
            problem = "cannot apply the configuration of revision " + snapshot.revision();
            LOG.error("{}: {}", problem, e.getMessage(), e);
        }
    }

    private void restore(Snapshot previous, Set<Name> documents) {
        try {
            Set<String> unused = refresh(previous, documents);
        } catch (RuntimeException e) {
            LOG.error("cannot restore the configuration of revision {}", previous.revision(), e);
        }
    }

    /** Creates the refresh-scoped beans at once, as at startup, so that they fail here instead of in each request. */
    private Set<String> refresh(Snapshot snapshot, Set<Name> documents) {
        boolean hadValidRoutes = routes.failure().isEmpty();
        Set<String> keys = new Refresh(client, snapshot, documents).run(refresher.getObject()::refresh);
        routes.failure().filter(cause -> hadValidRoutes).ifPresent(cause -> {
            throw new IllegalStateException("the gateway rejects its routes: " + cause.getMessage(), cause);
        });
        for (String name : context.getBeanDefinitionNames()) {
            BeanDefinition definition = context.getBeanFactory().getBeanDefinition(name);
            if ("refresh".equals(definition.getScope()) && !definition.isLazyInit()) {
                Object unused = context.getBean(name);
            }
        }
        return keys;
    }

    /** Why the published configuration is not in effect; empty if it is. The cause is only logged: it can quote a secret. */
    Optional<String> problem() {
        return ClientFactory.given(problem).or(() -> routes.failure().map(cause -> "the gateway rejects its routes"));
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
