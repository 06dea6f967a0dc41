package io.fairlead.spring.cloud;

import java.util.regex.Pattern;
import org.springframework.boot.context.config.ConfigDataEnvironmentPostProcessor;
import org.springframework.boot.context.config.ConfigDataLocation;
import org.springframework.boot.context.config.Profiles;
import org.springframework.boot.context.properties.bind.BindContext;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.UnboundConfigurationPropertiesException;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.core.env.AbstractEnvironment;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.PropertySource;

/**
 * Reads the application's own configuration ahead of Spring Boot, which evaluates an import in {@code application.yml}
 * before it reads the files of profiles. Those often have the namespace, the endpoints and the token.
 */
final class LocalConfiguration {
    private static final ThreadLocal<Boolean> IS_READING = ThreadLocal.withInitial(() -> false);
    private static final Pattern REMOTE = Pattern.compile("(?!(file|classpath|configtree|env):)[\\w-]{2,}:");

    private LocalConfiguration() {}

    /** Other servers must not be contacted twice: Vault, for example, issues credentials for each import. */
    static boolean skips(ConfigDataLocation location) {
        return IS_READING.get() && REMOTE.matcher(location.getValue()).lookingAt();
    }

    /** Returns a binder that also has the files that Spring Boot has not read yet. */
    static Binder complete(Binder partial, Profiles profiles) {
        ConfigurableEnvironment environment = new AbstractEnvironment() {};
        environment.setActiveProfiles(profiles.getActive().toArray(String[]::new));
        environment.setDefaultProfiles(profiles.getDefault().toArray(String[]::new));
        // A binder shows its sources only to a handler.
        partial.bind(FairleadCloudProperties.PREFIX, Bindable.of(String.class), new BindHandler() {
            @Override
            public <T> Bindable<T> onStart(ConfigurationPropertyName name, Bindable<T> target, BindContext context) {
                context.getSources().forEach(source -> {
                    if (source.getUnderlyingSource() instanceof PropertySource<?> known
                            && !known.getName().startsWith("Config resource ")
                            && !known.getName().startsWith(ImportLocation.PREFIX)) {
                        environment.getPropertySources().addLast(known);
                    }
                });
                return target;
            }
        });
        IS_READING.set(true);
        try {
            ConfigDataEnvironmentPostProcessor.applyTo(environment);
            Binder complete = Binder.get(environment);
            FairleadCloudProperties unused = FairleadCloudProperties.bind(complete);
            return complete;
        } catch (RuntimeException e) {
            if (e.getCause() instanceof UnboundConfigurationPropertiesException) {
                throw e;
            }
            // A file can need a value from an import. Spring Boot reports a real error, and ImportCheck a difference.
            return partial;
        } finally {
            IS_READING.remove();
        }
    }
}
