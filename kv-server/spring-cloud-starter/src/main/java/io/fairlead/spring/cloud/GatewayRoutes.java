package io.fairlead.spring.cloud;

import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.aot.hint.MemberCategory;
import org.springframework.aot.hint.RuntimeHints;
import org.springframework.aot.hint.RuntimeHintsRegistrar;
import org.springframework.beans.BeanWrapperImpl;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.event.SmartApplicationListener;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;

/** Observes the routes that a WebFlux gateway builds. It uses reflection, because the gateway is not a dependency. */
final class GatewayRoutes implements SmartApplicationListener {
    private static final String PACKAGE = "org.springframework.cloud.gateway.";
    private static final String RESULT = PACKAGE + "event.RefreshRoutesResultEvent";
    private static final String LOCATOR = PACKAGE + "route.CachingRouteLocator";

    private final ObjectProvider<CalledServices> services;
    private volatile @Nullable Throwable failure;

    static final class Hints implements RuntimeHintsRegistrar {
        @Override
        public void registerHints(RuntimeHints hints, @Nullable ClassLoader loader) {
            for (String type : List.of(RESULT, LOCATOR, PACKAGE + "route.Route")) {
                hints.reflection().registerTypeIfPresent(loader, type, MemberCategory.INVOKE_PUBLIC_METHODS);
            }
        }
    }

    GatewayRoutes(ObjectProvider<CalledServices> services) {
        this.services = services;
    }

    @Override
    public boolean supportsEventType(Class<? extends ApplicationEvent> type) {
        return type.getName().equals(RESULT);
    }

    @Override
    public void onApplicationEvent(ApplicationEvent event) {
        failure = (Throwable) read(event, "throwable");
        if (failure == null
                && event.getSource().getClass().getName().equals(LOCATOR)
                && read(event.getSource(), "routes") instanceof Flux<?> routes) {
            Disposable unused = routes.map(route -> String.valueOf(read(route, "uri")))
                    .collectList()
                    .onErrorComplete()
                    .subscribe(uris -> services.ifAvailable(called -> called.follow(uris.stream())));
        }
    }

    private static @Nullable Object read(Object bean, String property) {
        return new BeanWrapperImpl(bean).getPropertyValue(property);
    }

    /** Why the gateway has rejected its latest routes. */
    Optional<Throwable> failure() {
        return Optional.ofNullable(failure);
    }
}
