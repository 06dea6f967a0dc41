package io.fairlead.spring.cloud;

import io.fairlead.client.ClientMetrics;
import io.fairlead.client.FairleadClient;
import io.micrometer.core.instrument.binder.MeterBinder;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.cloud.context.refresh.ContextRefresher;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.ImportRuntimeHints;
import org.springframework.core.env.Environment;

/** Provides the {@link FairleadClient}, the refresh of imported documents, the health indicator and the metrics. */
@AutoConfiguration
@ConditionalOnProperty(name = "spring.cloud.fairlead.enabled", matchIfMissing = true)
@EnableConfigurationProperties(FairleadCloudProperties.class)
@ImportRuntimeHints(GatewayRoutes.Hints.class)
public class FairleadClientAutoConfiguration {
    @Bean
    @ConditionalOnMissingBean
    FairleadClient fairleadClient(
            FairleadCloudProperties properties, Environment environment, ObjectProvider<ClientMetrics> metrics) {
        return ClientFactory.builder(properties, Binder.get(environment))
                .metrics(metrics.getIfUnique(() -> ClientMetrics.NONE))
                .build();
    }

    @Bean
    @ConditionalOnProperty(
            name = {"spring.cloud.fairlead.config.refresh", "spring.cloud.refresh.enabled"},
            matchIfMissing = true)
    ConfigRefresher fairleadConfigRefresher(
            ConfigurableApplicationContext context,
            FairleadClient client,
            ObjectProvider<ContextRefresher> refresher,
            GatewayRoutes routes) {
        return new ConfigRefresher(context, client, refresher, routes);
    }

    @Bean
    GatewayRoutes fairleadGatewayRoutes(ObjectProvider<CalledServices> services) {
        return new GatewayRoutes(services);
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(MeterBinder.class)
    static class Meters {
        @Bean
        @ConditionalOnMissingBean(ClientMetrics.class)
        ClientMeters fairleadClientMetrics() {
            return new ClientMeters();
        }

        @Bean
        MeterBinder fairleadClientMeterBinder(
                ObjectProvider<ClientMeters> meters, FairleadClient client, ObjectProvider<ConfigRefresher> refresher) {
            return registry -> meters.ifAvailable(own -> own.bindTo(registry, client, refresher));
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(name = "org.springframework.boot.actuate.health.HealthIndicator")
    @ConditionalOnProperty(name = "management.health.fairlead-client.enabled", matchIfMissing = true)
    static class HealthInBoot3 {
        @Bean
        @ConditionalOnMissingBean(name = "fairleadClientHealthIndicator")
        org.springframework.boot.actuate.health.HealthIndicator fairleadClientHealthIndicator(
                FairleadClient client,
                ObjectProvider<AutoRegistration> registry,
                ObjectProvider<ConfigRefresher> refresher) {
            return () -> {
                ClientHealth health = ClientHealth.of(client, registry, refresher);
                return org.springframework.boot.actuate.health.Health.status(health.status())
                        .withDetails(health.details())
                        .build();
            };
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(name = "org.springframework.boot.health.contributor.HealthIndicator")
    @ConditionalOnProperty(name = "management.health.fairlead-client.enabled", matchIfMissing = true)
    static class HealthInBoot4 {
        @Bean
        @ConditionalOnMissingBean(name = "fairleadClientHealthIndicator")
        org.springframework.boot.health.contributor.HealthIndicator fairleadClientHealthIndicator(
                FairleadClient client,
                ObjectProvider<AutoRegistration> registry,
                ObjectProvider<ConfigRefresher> refresher) {
            return () -> {
                ClientHealth health = ClientHealth.of(client, registry, refresher);
                return org.springframework.boot.health.contributor.Health.status(health.status())
                        .withDetails(health.details())
                        .build();
            };
        }
    }
}
