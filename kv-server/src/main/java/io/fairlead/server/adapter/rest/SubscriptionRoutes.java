package io.fairlead.server.adapter.rest;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fairlead.server.adapter.shared.ConfigErrors;
import io.fairlead.server.adapter.spi.AdapterContext;
import io.fairlead.server.api.http.WebException;
import io.fairlead.server.api.http.WebRequest;
import io.fairlead.server.api.http.WebResponse;
import io.fairlead.server.api.http.WebRoutes;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The route with which a client follows services and documents in one stream: {@code /registry/v1/subscribe}. It ends
 * the streams of a member that has lost its quorum, whose silence would look like a lack of changes.
 *
 * <p><b>Threads:</b> any; the timer runs on the adapters' worker.
 */
final class SubscriptionRoutes {
    private static final Duration TICK = Duration.ofMillis(500);
    private static final int TICKS_PER_KEEP_ALIVE = 4;

    /** Members confirm their data every second, so this leaves time for an election. */
    private static final Duration MAX_DATA_AGE = Duration.ofSeconds(3);

    private final AdapterContext context;
    private final RequestBodies bodies;
    private final SubscriptionEvents events = new SubscriptionEvents();
    private final Set<SubscriptionStream> streams = ConcurrentHashMap.newKeySet();
    private long ticks;

    SubscriptionRoutes(AdapterContext context) {
        this.context = context;
        this.bodies = new RequestBodies(context.replica());
    }

    void addTo(WebRoutes routes) {
        routes.add(
                "POST",
                RegistryRoutes.ROOT + "/subscribe",
                ConfigErrors.withErrorMapping(request -> bodies.parse(request, body -> subscribe(request, body))));
        context.host().beforeShutdown(() -> endAll("this member is stopping"));
        context.worker().execute(this::tick);
    }

    private CompletionStage<WebResponse> subscribe(WebRequest request, ObjectNode body) {
        SubscriptionRequest subscription = SubscriptionRequest.parse(request, body);
        long startNanos = context.replica().nanoTime();
        return SubscriptionState.read(context, request.caller(), subscription).thenCompose(state -> {
            context.replica().staleReads().confirm(startNanos); // A quorum that has just returned must not end it.
            SubscriptionStream stream = new SubscriptionStream(context, events, request.caller(), subscription, state);
            streams.add(stream);
            return stream.start(() -> streams.remove(stream));
        });
    }

    private void tick() {
        context.worker().schedule(TICK.toNanos(), this::tick);
        if (!context.replica().staleReads().isWithin(MAX_DATA_AGE)) {
            endAll("this member cannot reach a quorum");
        } else if (++ticks % TICKS_PER_KEEP_ALIVE == 0) {
            streams.forEach(SubscriptionStream::keepAlive);
        }
    }

    private void endAll(String reason) {
        for (SubscriptionStream stream : List.copyOf(streams)) {
            if (streams.remove(stream)) {
                stream.end(new WebException(503, reason));
            }
        }
    }
}
