package io.fairlead.spring.cloud;

import io.fairlead.client.FairleadClient;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.cloud.client.CommonsClientAutoConfiguration;
import org.springframework.cloud.client.ConditionalOnBlockingDiscoveryEnabled;
import org.springframework.cloud.client.ConditionalOnDiscoveryEnabled;
import org.springframework.cloud.client.ConditionalOnReactiveDiscoveryEnabled;
import org.springframework.cloud.client.ReactiveCommonsClientAutoConfiguration;
import org.springframework.cloud.client.serviceregistry.AutoServiceRegistrationAutoConfiguration;
import org.springframework.cloud.client.serviceregistry.ServiceRegistryAutoConfiguration;
import org.springframework.cloud.commons.util.InetUtils;
import org.springframework.cloud.loadbalancer.annotation.LoadBalancerClients;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;
import org.springframework.web.server.WebFilter;

/** Provides registration, the discovery clients and the load balancer. */
@AutoConfiguration(
        after = FairleadClientAutoConfiguration.class,
        before = {
            CommonsClientAutoConfiguration.class,
            ReactiveCommonsClientAutoConfiguration.class,
            ServiceRegistryAutoConfiguration.class,
            AutoServiceRegistrationAutoConfiguration.class
        })
@ConditionalOnDiscoveryEnabled
@ConditionalOnProperty(
        name = {"spring.cloud.fairlead.enabled", "spring.cloud.fairlead.discovery.enabled"},
        matchIfMissing = true)
public class FairleadDiscoveryAutoConfiguration {
    @Bean
    FairleadServiceRegistry fairleadServiceRegistry(FairleadClient client, FairleadCloudProperties properties) {
        return new FairleadServiceRegistry(client, properties.discovery());
    }

    @Bean
    FairleadRegistration fairleadRegistration(
            FairleadCloudProperties properties, Environment environment, InetUtils addresses) {
        return new FairleadRegistration(properties.discovery(), environment, addresses);
    }

    /** Exists also if it does not register, to drain what the application has registered itself. */
    @Bean
    AutoRegistration fairleadAutoRegistration(
            ApplicationContext context,
            FairleadServiceRegistry registry,
            FairleadRegistration registration,
            FairleadCloudProperties properties) {
        boolean isEnabled = context.getEnvironment()
                .getProperty("spring.cloud.service-registry.auto-registration.enabled", Boolean.class, true);
        return new AutoRegistration(
                context,
                registry,
                registration,
                isEnabled && properties.discovery().register());
    }

    @Bean
    ServiceCatalog fairleadServiceCatalog(FairleadClient client) {
        ServiceCatalog catalog = new ServiceCatalog(client);
        catalog.loadNames();
        return catalog;
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnBlockingDiscoveryEnabled
    static class Blocking {
        @Bean
        FairleadDiscoveryClient fairleadDiscoveryClient(ServiceCatalog catalog) {
            return new FairleadDiscoveryClient(catalog);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnReactiveDiscoveryEnabled
    static class Reactive {
        @Bean
        FairleadReactiveDiscoveryClient fairleadReactiveDiscoveryClient(ServiceCatalog catalog) {
            return new FairleadReactiveDiscoveryClient(catalog);
        }
    }

    @Bean
    CalledServices fairleadCalledServices(ApplicationContext context, FairleadClient client) {
        return new CalledServices(context, client);
    }

    @Bean
    HeartbeatPublisher fairleadCatalogWatch(ServiceCatalog catalog, ApplicationEventPublisher events) {
        return new HeartbeatPublisher(catalog, events);
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnProperty(name = "spring.cloud.fairlead.loadbalancer.enabled", matchIfMissing = true)
    @LoadBalancerClients(defaultConfiguration = BalancerConfiguration.class)
    static class Balancing {
        @Bean
        BalancerSettings fairleadBalancerSettings(
                FairleadClient client, Environment environment, FairleadCloudProperties properties) {
            return new BalancerSettings(client, environment, properties.loadbalancer());
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(name = "org.springframework.cloud.gateway.filter.ReactiveLoadBalancerClientFilter")
    static class ReactiveGateway {
        @Bean
        WebFilter fairleadSourceFilter() {
            return new GatewayExchangeFilter();
        }
    }
}
