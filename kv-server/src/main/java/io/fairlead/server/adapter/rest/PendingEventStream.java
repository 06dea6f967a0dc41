package io.fairlead.server.adapter.rest;

import io.fairlead.server.api.http.EventSink;
import io.fairlead.server.api.http.WebResponse;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.QuorumMonitor;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * An event stream whose response starts only after its watch has been accepted, so that a refusal has its own status.
 *
 * <p><b>Threads:</b> any.
 */
final class PendingEventStream {
    private final QuorumMonitor quorum;
    private final Caller caller;
    private final CompletableFuture<WebResponse> response = new CompletableFuture<>();
    private final List<Consumer<EventSink>> deferred = new ArrayList<>();
    private volatile @Nullable EventSink sink;

    PendingEventStream(QuorumMonitor quorum, Caller caller) {
        this.quorum = quorum;
        this.caller = caller;
    }

    /**
     * Returns the response, given the actions that resume and close the watch.
     *
     * @param end reports an error to the client, when this member loses its quorum or stops
     */
    CompletionStage<WebResponse> response(Runnable resume, Runnable close, Consumer<RuntimeException> end) {
        withSink(started -> {
            started.whenReady(resume);
            resume.run();
        });
        Runnable unregister = quorum.register(() -> quorum.acceptsStale(caller), cause -> {
            close.run();
            end.accept(cause);
        });
        // A request that is refused is never canceled.
        var unused = response.whenComplete((any, refusal) -> {
            if (refusal != null) {
                unregister.run();
            }
        });
        caller.whenCancelled(() -> {
            unregister.run();
            close.run();
            start(); // A closed watch reports nothing, but the request must complete.
        });
        return response;
    }

    /** Starts the response, unless it has started or failed. */
    void start() {
        response.complete(WebResponse.events(this::attach));
    }

    /** The watch needs a ready listener to be created. After that, its events wait for the response to start. */
    boolean isReady() {
        EventSink started = sink;
        return started == null ? !response.isDone() : started.isReady();
    }

    void send(String text) {
        withSink(started -> started.send(text));
    }

    /** Fails the request with {@code cause}, or ends the response with {@code lastEvent} if it has started. */
    void fail(RuntimeException cause, String lastEvent) {
        if (!response.completeExceptionally(cause)) {
            send(lastEvent);
            withSink(EventSink::end);
        }
    }

    private synchronized void withSink(Consumer<EventSink> action) {
        EventSink started = sink;
        if (started == null) {
            deferred.add(action);
        } else {
            action.accept(started);
        }
    }

    private synchronized void attach(EventSink started) {
        sink = started;
        deferred.forEach(action -> action.accept(started));
        deferred.clear();
    }
}
