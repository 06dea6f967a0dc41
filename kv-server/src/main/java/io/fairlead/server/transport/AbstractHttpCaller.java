package io.fairlead.server.transport;

import io.fairlead.server.replica.BuiltInCaller;
import io.vertx.core.http.HttpServerRequest;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * What the callers of all protocols over HTTP have in common: the client's identity, and a request that ends once, either
 * completed or cancelled.
 *
 * <p><b>Threads:</b> any.
 */
public abstract class AbstractHttpCaller implements BuiltInCaller {
    final TrustedProxies.Origin origin;
    private final String call;
    private final String commonName;
    private final String traceParent;
    private boolean hasEnded;
    private volatile boolean isCancelled;
    private @Nullable Runnable onCancelled;

    /** Creates the caller of a request for the route or method {@code call}. */
    protected AbstractHttpCaller(String call, HttpServerRequest request) {
        this.call = call;
        this.origin = TrustedProxies.originOf(request);
        this.traceParent = Objects.requireNonNullElse(request.getHeader("traceparent"), "");
        this.commonName = ClientCertificate.commonName(VertxInternals.channel(request));
    }

    /** Called once, when the request has been completed or cancelled. */
    protected void onEnded() {}

    /** Marks the request as completed, so that it can no longer be cancelled. */
    public final void markCompleted() {
        end(false);
    }

    /** Cancels the request, because the client has disconnected or its deadline has passed. */
    public final void cancel() {
        end(true);
    }

    private void end(boolean cancels) {
        Runnable action;
        synchronized (this) {
            if (hasEnded) {
                return;
            }
            hasEnded = true;
            isCancelled = cancels;
            action = onCancelled;
            onCancelled = null;
        }
        if (cancels && action != null) {
            action.run();
        }
        onEnded();
    }

    @Override
    public final void whenCancelled(Runnable action) {
        synchronized (this) {
            if (!isCancelled) {
                onCancelled = hasEnded ? null : action;
                return;
            }
        }
        action.run();
    }

    @Override
    public final boolean isCancelled() {
        return isCancelled;
    }

    @Override
    public final String call() {
        return call;
    }

    @Override
    public final String address() {
        return origin.address();
    }

    @Override
    public final String commonName() {
        return commonName;
    }

    @Override
    public final String traceParent() {
        return traceParent;
    }
}
