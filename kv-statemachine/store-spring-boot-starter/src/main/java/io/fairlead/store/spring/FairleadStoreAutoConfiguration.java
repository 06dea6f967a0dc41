package io.fairlead.store.spring;

import io.fairlead.store.FairleadStore;
import io.fairlead.store.shedlock.FairleadLockProvider;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.List;
import java.util.concurrent.Executor;
import net.javacrumbs.shedlock.core.LockProvider;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.actuate.autoconfigure.endpoint.condition.ConditionalOnAvailableEndpoint;
import org.springframework.boot.actuate.endpoint.Access;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.LivenessState;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.ApplicationListener;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotatedTypeMetadata;

/**
 * Provides a {@link FairleadStore} from the {@code fairlead.store.*} properties, with a health indicator, metrics, an
 * Actuator endpoint and a ShedLock provider if the application has their libraries.
 */
@AutoConfiguration
@ConditionalOnProperty(name = "fairlead.store.enabled", matchIfMissing = true)
@EnableConfigurationProperties(FairleadStoreProperties.class)
public class FairleadStoreAutoConfiguration {
    private static final Logger LOG = LoggerFactory.getLogger(FairleadStoreAutoConfiguration.class);

    /** The server's starter already has a bean with the name {@code fairleadStore}. */
    private static final String STORE_BEAN = "fairleadStoreInstance";

    @Bean(STORE_BEAN)
    @Lazy(false) // The other members need this one's vote.
    @ConditionalOnMissingBean
    FairleadStore fairleadStoreInstance(
            FairleadStoreProperties properties, BeanFactory beans, Environment environment) {
        return new StoreFactory(
                        properties,
                        new DiscoverySettings(Binder.get(environment)),
                        bundle -> BundleContexts.create(beans, bundle))
                .open();
    }

    /** Not an error, because tests replace the store and keep the application's properties. */
    @Bean
    SmartInitializingSingleton fairleadStoreUnusedPropertiesCheck(
            FairleadStoreProperties properties, BeanFactory beans) {
        return () -> {
            if (!beans.containsBean(STORE_BEAN) && (properties.endpoints() != null || properties.directory() != null)) {
                LOG.warn(
                        "the fairlead.store properties do not apply, because the application defines its own FairleadStore");
            }
        };
    }

    /**
     * Web servers and most executors finish their work before any bean is destroyed. An executor with {@code
     * await-termination} does so only when it is destroyed itself, which must therefore precede the store.
     */
    @Bean
    SmartInitializingSingleton fairleadStoreShutdownOrder(ConfigurableListableBeanFactory beans) {
        return () -> {
            for (String store : beans.getBeanNamesForType(FairleadStore.class, false, false)) {
                for (String executor : beans.getBeanNamesForType(Executor.class, false, false)) {
                    beans.registerDependentBean(store, executor);
                }
            }
        };
    }

    /** Fails the liveness probe if a store stops permanently. Spring Boot would overwrite the state during startup. */
    @Bean
    ApplicationListener<ApplicationReadyEvent> fairleadStoreFailureReporter(
            List<FairleadStore> stores, ApplicationEventPublisher events) {
        return ready -> stores.forEach(store -> {
            var unused = store.stopped().whenComplete((closed, failure) -> {
                if (failure != null) {
                    AvailabilityChangeEvent.publish(events, failure, LivenessState.BROKEN);
                }
            });
        });
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(name = "org.springframework.boot.actuate.health.HealthIndicator")
    @Conditional(HealthIsEnabled.class)
    static class HealthInBoot3 {
        @Bean
        @ConditionalOnMissingBean(name = "fairleadStoreHealthIndicator")
        org.springframework.boot.actuate.health.HealthIndicator fairleadStoreHealthIndicator(FairleadStore store) {
            return () -> {
                StoreHealth health = StoreHealth.of(store);
                return org.springframework.boot.actuate.health.Health.status(health.status())
                        .withDetails(health.details())
                        .build();
            };
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(name = "org.springframework.boot.health.contributor.HealthIndicator")
    @Conditional(HealthIsEnabled.class)
    static class HealthInBoot4 {
        @Bean
        @ConditionalOnMissingBean(name = "fairleadStoreHealthIndicator")
        org.springframework.boot.health.contributor.HealthIndicator fairleadStoreHealthIndicator(FairleadStore store) {
            return () -> {
                StoreHealth health = StoreHealth.of(store);
                return org.springframework.boot.health.contributor.Health.status(health.status())
                        .withDetails(health.details())
                        .build();
            };
        }
    }

    /** Spring Boot's own condition has another package in each generation. */
    static class HealthIsEnabled implements Condition {
        @Override
        public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
            Environment environment = context.getEnvironment();
            boolean byDefault = environment.getProperty("management.health.defaults.enabled", Boolean.class, true);
            return environment.getProperty("management.health.fairlead-store.enabled", Boolean.class, byDefault);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(MeterBinder.class)
    static class Meters {
        @Bean
        @ConditionalOnMissingBean(name = "fairleadStoreMeters")
        StoreMeters fairleadStoreMeters(FairleadStore store) {
            return new StoreMeters(store);
        }
    }

    /** Before Spring Boot 3.4, which added {@link Access}, an endpoint cannot be read-only. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass({ConditionalOnAvailableEndpoint.class, Access.class})
    static class Endpoints {
        @Bean
        @ConditionalOnAvailableEndpoint
        LocksEndpoint fairleadLocksEndpoint(FairleadStore store) {
            return new LocksEndpoint(store);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(LockProvider.class)
    static class ShedLock {
        @Bean
        @ConditionalOnMissingBean(LockProvider.class)
        FairleadLockProvider fairleadLockProvider(FairleadStore store, FairleadStoreProperties properties) {
            String name = properties.instanceName();
            return name == null || name.isBlank()
                    ? new FairleadLockProvider(store)
                    : new FairleadLockProvider(store, name);
        }
    }
}
