package io.fairlead.spring.cloud;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.cloud.context.environment.EnvironmentChangeEvent;
import org.springframework.cloud.context.properties.ConfigurationPropertiesRebinder;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.MapPropertySource;
import org.springframework.util.ClassUtils;

/**
 * Excludes the properties of a gateway's discovery locator from a refresh. Recent versions of Spring Cloud reset a bean
 * before they bind it again. That removes the default predicate and filter, and then each route matches every path.
 */
final class LocatorProtection implements ApplicationContextInitializer<ConfigurableApplicationContext> {
    private static final Logger LOG = LoggerFactory.getLogger(LocatorProtection.class);
    private static final String BEAN = "org.springframework.cloud.gateway.discovery.DiscoveryLocatorProperties";
    private static final String EXCLUDED = "spring.cloud.refresh.never-refreshable";

    @Override
    public void initialize(ConfigurableApplicationContext context) {
        Binder binder = Binder.get(context.getEnvironment());
        if (!binder.bind(FairleadCloudProperties.PREFIX + ".enabled", Boolean.class)
                        .orElse(true)
                || !ClassUtils.isPresent(BEAN, context.getClassLoader())
                || Arrays.stream(ConfigurationPropertiesRebinder.class.getDeclaredMethods())
                        .noneMatch(method -> method.getName().startsWith("reset"))) {
            return;
        }
        List<String> others = binder.bind(EXCLUDED, Bindable.listOf(String.class))
                .orElse(List.of("com.zaxxer.hikari.HikariDataSource")); // Spring Cloud's default
        context.getEnvironment()
                .getPropertySources()
                .addFirst(new MapPropertySource(
                        "fairleadLocator", Map.of(EXCLUDED, String.join(",", others) + "," + BEAN)));
        context.addApplicationListener(event -> {
            if (event instanceof EnvironmentChangeEvent change) {
                change.getKeys().stream()
                        .filter(key -> key.contains(".discovery.locator."))
                        .forEach(key -> LOG.warn("a changed property needs a restart: property={}", key));
            }
        });
    }
}
