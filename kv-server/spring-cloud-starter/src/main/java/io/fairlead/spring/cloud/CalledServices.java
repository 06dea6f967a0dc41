package io.fairlead.spring.cloud;

import io.fairlead.client.FairleadClient;
import java.lang.annotation.Annotation;
import java.util.Arrays;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.springframework.boot.context.event.ApplicationStartedEvent;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.cloud.context.environment.EnvironmentChangeEvent;
import org.springframework.context.ApplicationContext;
import org.springframework.context.event.EventListener;
import org.springframework.core.annotation.AnnotationUtils;
import org.springframework.util.ClassUtils;

/** Follows the services of routes and Feign clients from the start, so that a first call during an outage succeeds. */
final class CalledServices {
    private static final String FEIGN = "org.springframework.cloud.openfeign.FeignClient";
    private static final Pattern BALANCED = Pattern.compile("lb:(?:\\w+:)?//([^/:?]+)");

    private final ApplicationContext context;
    private final FairleadClient client;

    CalledServices(ApplicationContext context, FairleadClient client) {
        this.context = context;
        this.client = client;
    }

    /** Ignores the URIs that are not load-balanced. */
    void follow(Stream<String> uris) {
        client.prefetch(uris.map(BALANCED::matcher)
                .filter(Matcher::lookingAt)
                .map(uri -> client.name(uri.group(1)))
                .distinct()
                .toList());
    }

    /** A servlet gateway does not publish its routes, so they are read from the properties. */
    @EventListener({ApplicationStartedEvent.class, EnvironmentChangeEvent.class})
    void followRoutes() {
        follow(Binder.get(context.getEnvironment())
                .bind("spring.cloud.gateway", Bindable.mapOf(String.class, String.class))
                .orElse(Map.of())
                .values()
                .stream());
    }

    @EventListener(ApplicationStartedEvent.class)
    void followFeignClients() {
        if (ClassUtils.isPresent(FEIGN, context.getClassLoader())) {
            Class<? extends Annotation> type =
                    ClassUtils.resolveClassName(FEIGN, context.getClassLoader()).asSubclass(Annotation.class);
            follow(Arrays.stream(context.getBeanNamesForAnnotation(type))
                    .flatMap(bean -> Stream.ofNullable(context.findAnnotationOnBean(bean, type)))
                    .map(this::uriOf));
        }
    }

    private String uriOf(Annotation feign) {
        String name = attribute(feign, "name").orElse("").replaceFirst("^https?://", "");
        String property = "spring.cloud.openfeign.client.config."
                + attribute(feign, "contextId").orElse(name) + ".url";
        return attribute(feign, "url").orElseGet(() -> context.getEnvironment().getProperty(property, "lb://" + name));
    }

    private Optional<String> attribute(Annotation feign, String name) {
        return ClientFactory.given(context.getEnvironment()
                .resolvePlaceholders(Objects.toString(AnnotationUtils.getValue(feign, name), "")));
    }
}
