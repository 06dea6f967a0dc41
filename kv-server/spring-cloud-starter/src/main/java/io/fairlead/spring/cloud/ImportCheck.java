package io.fairlead.spring.cloud;

import java.util.Collections;
import java.util.Objects;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.PropertySource;

/**
 * Stops an application whose imports used other settings than it runs with. That happens if a setting comes from a source
 * that is read later, such as an imported document or {@code @PropertySource}.
 */
final class ImportCheck implements ApplicationContextInitializer<ConfigurableApplicationContext> {
    private static final Logger LOG = LoggerFactory.getLogger(ImportCheck.class);
    private static final String REMEDY =
            "Set it in application.yml, the file of a profile, or an environment variable.";

    @Override
    public void initialize(ConfigurableApplicationContext context) {
        context.addBeanFactoryPostProcessor(beans -> {
            for (PropertySource<?> source : context.getEnvironment().getPropertySources()) {
                if (source.getSource() instanceof ImportedVersions imported) {
                    compare(imported, FairleadCloudProperties.bind(Binder.get(context.getEnvironment())));
                }
            }
        });
    }

    private static void compare(ImportedVersions imported, FairleadCloudProperties running) {
        ImportLocation location = imported.location();
        FairleadCloudProperties used = location.properties();
        if (!running.enabled() && !imported.isLoaded()) {
            return;
        }
        requireSame(location, "enabled", used.enabled(), running.enabled());
        requireSame(location, "namespace", used.namespace(), running.namespace());
        requireSame(location, "group", used.group(), running.group());
        // Lists with a common member belong to the same cluster.
        if (imported.isLoaded() && Collections.disjoint(used.endpoints(), running.endpoints())) {
            requireSame(location, "endpoints", used.endpoints(), running.endpoints());
        }
        if (!Objects.equals(used.token(), running.token())
                || !Objects.equals(used.tokenFile(), running.tokenFile())
                || !Objects.equals(used.username(), running.username())) {
            LOG.warn(
                    "the import '{}' used another spring.cloud.fairlead.token, .token-file or .username than the application. {}",
                    location,
                    REMEDY);
        }
    }

    private static void requireSame(ImportLocation location, String property, Object used, Object running) {
        if (!used.equals(running) && !location.sets(property)) {
            throw new InvalidConfigurationPropertyValueException(
                    FairleadCloudProperties.PREFIX + "." + property,
                    running,
                    "It is set too late for the import '" + location + "', which used '" + used + "'. " + REMEDY);
        }
    }
}
