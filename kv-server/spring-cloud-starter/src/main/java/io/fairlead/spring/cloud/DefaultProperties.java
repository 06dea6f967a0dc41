package io.fairlead.spring.cloud;

import java.util.Map;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;

/** Changes two of Spring's defaults, unless the application sets them. */
final class DefaultProperties implements ApplicationContextInitializer<ConfigurableApplicationContext> {
    @Override
    public void initialize(ConfigurableApplicationContext context) {
        ConfigurableEnvironment environment = context.getEnvironment();
        if (environment.getProperty(FairleadCloudProperties.PREFIX + ".enabled", Boolean.class, true)
                && environment.getProperty(
                        FairleadCloudProperties.PREFIX + ".discovery.enabled", Boolean.class, true)) {
            environment
                    .getPropertySources()
                    .addLast(new MapPropertySource(
                            "fairleadDefaults",
                            Map.of(
                                    // The cache would send requests to a drained instance for 35 seconds.
                                    "spring.cloud.loadbalancer.cache.enabled",
                                    "false",
                                    // This is the default only since Spring Boot 3.4.
                                    "server.shutdown",
                                    "graceful")));
        }
    }
}
