package io.fairlead.spring.cloud;

import io.fairlead.client.FairleadClient;
import io.fairlead.client.Snapshot;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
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
    private static final String REMEDY =
            "Set it in application.yml, the file of a profile, or an environment variable.";

    @Override
    public void initialize(ConfigurableApplicationContext context) {
        context.addBeanFactoryPostProcessor(beans -> {
            for (PropertySource<?> source : context.getEnvironment().getPropertySources()) {
                if (source.getSource() instanceof ImportedVersions imported) {
                    compare(imported, Binder.get(context.getEnvironment()));
                }
            }
        });
    }

    private static void compare(ImportedVersions imported, Binder binder) {
        FairleadCloudProperties running = FairleadCloudProperties.bind(binder);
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
        if (imported.isLoaded()
                && !(Objects.equals(used.token(), running.token())
                        && Objects.equals(used.tokenFile(), running.tokenFile())
                        && Objects.equals(used.username(), running.username()))) {
            try (FairleadClient client = ClientFactory.builder(running, binder).build()) {
                requireSameDocuments(
                        imported, client.follow(List.of(), imported.versions().keySet()));
            }
        }
    }

    /** An import skips what it may not read, so other credentials are harmless only if they read the same documents. */
    private static void requireSameDocuments(ImportedVersions imported, Snapshot readable) {
        imported.versions().forEach((name, version) -> {
            if (version.isEmpty() != ImportedVersions.versionOf(name, readable).isEmpty()) {
                // Spring's exception for an invalid value would print the token.
                throw new IllegalStateException(
                        "spring.cloud.fairlead.token, .token-file or .username is set too late for the import '"
                                + imported.location() + "': only the " + (version.isEmpty() ? "application" : "import")
                                + " may read the document " + name + ". " + REMEDY);
            }
        });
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
