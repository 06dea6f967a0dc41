package io.fairlead.server.adapter.rest;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fairlead.server.adapter.shared.ConfigErrors;
import io.fairlead.server.adapter.spi.AdapterContext;
import io.fairlead.server.api.http.WebRequest;
import io.fairlead.server.api.http.WebResponse;
import io.fairlead.server.api.http.WebRoutes;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The route with which a client follows services and documents in one stream: {@code /registry/v1/subscribe}.
 *
 * <p><b>Threads:</b> any; the timer runs on the adapters' worker.
 */
final class SubscriptionRoutes {
    private static final Duration KEEP_ALIVE_INTERVAL = Duration.ofSeconds(2);

    private final AdapterContext context;
    private final RequestBodies bodies;
    private final SubscriptionEvents events = new SubscriptionEvents();
    private final Set<SubscriptionStream> streams = ConcurrentHashMap.newKeySet();

    SubscriptionRoutes(AdapterContext context) {
        this.context = context;
        this.bodies = new RequestBodies(context.replica());
    }

    void addTo(WebRoutes routes) {
        routes.add(
                "POST",
                RegistryRoutes.ROOT + "/subscribe",
                ConfigErrors.withErrorMapping(request -> bodies.parse(request, body -> subscribe(request, body))));

        context.worker().execute(this::tick);
    }

    private CompletionStage<WebResponse> subscribe(WebRequest request, ObjectNode body) {
        SubscriptionRequest subscription = SubscriptionRequest.parse(request, body);

        return SubscriptionState.read(context, request.caller(), subscription).thenCompose(state -> {
            SubscriptionStream stream = new SubscriptionStream(context, events, request.caller(), subscription, state);
            streams.add(stream);
            return stream.start(() -> streams.remove(stream));
        });
    }

    private void tick() {
        context.worker().schedule(KEEP_ALIVE_INTERVAL.toNanos(), this::tick);
        streams.forEach(SubscriptionStream::keepAlive);
    }
}
