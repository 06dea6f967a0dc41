package io.fairlead.spring;

import io.fairlead.server.embedded.LocalKv;
import io.micrometer.core.instrument.binder.MeterBinder;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.LivenessState;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.ApplicationListener;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/**
 * Starts an embedded member, and provides beans for its store, health indicator and metrics. Set {@code
 * fairlead.enabled=false} to disable it.
 */
@AutoConfiguration
@ConditionalOnProperty(name = "fairlead.enabled", havingValue = "true", matchIfMissing = true)
@EnableConfigurationProperties(FairleadProperties.class)
public class FairleadAutoConfiguration {
    /** Starts the embedded member. It is stopped when the application context closes. */
    @Bean(destroyMethod = "close")
    @ConditionalOnMissingBean
    public ClusterMember fairleadMember(FairleadProperties properties) {
        return ClusterMember.start(properties.getServer());
    }

    /** Provides in-process access to the member's store. */
    @Bean
    @ConditionalOnMissingBean
    public LocalKv fairleadStore(ClusterMember member) {
        return member.store();
    }

    /** Reports a member that cannot recover to the application's listeners and to its liveness probe. */
    @Bean
    ApplicationListener<ApplicationReadyEvent> fairleadFailureReporter(
            ClusterMember member, ApplicationEventPublisher events) {
        // Spring Boot overwrites an earlier state during startup. Listeners need their own thread to close the member.
        return ready -> member.onFailure(failure -> new Thread(
                        () -> AvailabilityChangeEvent.publish(events, failure, LivenessState.BROKEN),
                        "fairlead-failure")
                .start());
    }

    /** The health indicator for Spring Boot 3. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(name = "org.springframework.boot.actuate.health.HealthIndicator")
    static class HealthInBoot3 {
        @Bean
        @ConditionalOnMissingBean(name = "fairleadHealthIndicator")
        org.springframework.boot.actuate.health.HealthIndicator fairleadHealthIndicator(ClusterMember member) {
            return () -> (member.problem().isEmpty()
                            ? org.springframework.boot.actuate.health.Health.up()
                            : org.springframework.boot.actuate.health.Health.down()
                                    .withDetail("reason", member.problem()))
                    .withDetail("endpoints", member.endpoints())
                    .build();
        }
    }

    /** The health indicator for Spring Boot 4. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(name = "org.springframework.boot.health.contributor.HealthIndicator")
    static class HealthInBoot4 {
        @Bean
        @ConditionalOnMissingBean(name = "fairleadHealthIndicator")
        org.springframework.boot.health.contributor.HealthIndicator fairleadHealthIndicator(ClusterMember member) {
            return () -> (member.problem().isEmpty()
                            ? org.springframework.boot.health.contributor.Health.up()
                            : org.springframework.boot.health.contributor.Health.down()
                                    .withDetail("reason", member.problem()))
                    .withDetail("endpoints", member.endpoints())
                    .build();
        }
    }

    /** The metrics, if Micrometer is on the class path. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(MeterBinder.class)
    static class Meters {
        @Bean
        @ConditionalOnMissingBean(name = "fairleadMeters")
        MeterBinder fairleadMeters(ClusterMember member) {
            return new MemberMeters(member::metrics);
        }
    }
}
