package io.fairlead.spring.cloud;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.cloud.client.discovery.ReactiveDiscoveryClient;
import org.springframework.cloud.loadbalancer.core.ReactorLoadBalancer;
import org.springframework.cloud.loadbalancer.core.ServiceInstanceListSupplier;
import org.springframework.cloud.loadbalancer.core.ServiceInstanceListSupplierBuilder;
import org.springframework.cloud.loadbalancer.support.LoadBalancerClientFactory;
import org.springframework.cloud.loadbalancer.support.LoadBalancerEnvironmentPropertyUtils;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Fallback;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotatedTypeMetadata;

/**
 * The beans of each service's load balancer context. They give way to the application's own, and to Spring's if {@code
 * spring.cloud.loadbalancer.configurations} selects some. It is public only for the code that AOT processing generates.
 */
@Configuration(proxyBeanMethods = false)
@Conditional(BalancerConfiguration.IsDefault.class)
public class BalancerConfiguration {
    static final class IsDefault implements Condition {
        @Override
        public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
            return LoadBalancerEnvironmentPropertyUtils.equalToOrMissingForClientOrDefault(
                    context.getEnvironment(), "configurations", "default");
        }
    }

    /** Without Spring's cache: the view is in memory, and is current. */
    @Bean
    @Fallback
    @ConditionalOnMissingBean
    ServiceInstanceListSupplier fairleadInstances(ConfigurableApplicationContext context) {
        ServiceInstanceListSupplierBuilder builder = ServiceInstanceListSupplier.builder();
        boolean isReactive = context.getBeanProvider(ReactiveDiscoveryClient.class).stream()
                .findAny()
                .isPresent();
        return (isReactive ? builder.withDiscoveryClient() : builder.withBlockingDiscoveryClient())
                .withHints()
                .build(context);
    }

    @Bean
    @Fallback
    @ConditionalOnMissingBean(ReactorLoadBalancer.class)
    FairleadLoadBalancer fairleadLoadBalancer(
            Environment environment,
            BalancerSettings settings,
            ObjectProvider<ServiceInstanceListSupplier> supplier,
            FairleadRegistration own) {
        return new FairleadLoadBalancer(
                environment.getRequiredProperty(LoadBalancerClientFactory.PROPERTY_NAME),
                settings,
                supplier,
                own.getUri().getRawAuthority());
    }
}
