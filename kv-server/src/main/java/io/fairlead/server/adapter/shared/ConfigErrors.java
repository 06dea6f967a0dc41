package io.fairlead.server.adapter.shared;

import io.fairlead.server.api.http.WebErrors;
import io.fairlead.server.api.http.WebHandler;
import io.fairlead.server.api.http.WebResponse;
import io.fairlead.server.common.Failures;
import io.fairlead.server.replica.ReplicaException;
import io.fairlead.server.service.configcenter.ConfigException;
import io.fairlead.server.service.configcenter.ConfigLimits;
import java.util.concurrent.CompletableFuture;

/** Maps config center failures to HTTP error responses. */
public final class ConfigErrors {
    private ConfigErrors() {}

    /** Wraps a handler so that its failures become error responses. */
    public static WebHandler withErrorMapping(WebHandler handler) {
        return request -> CompletableFuture.completedStage(request)
                .thenCompose(handler::handle)
                .exceptionally(ConfigErrors::toResponse);
    }

    private static WebResponse toResponse(Throwable failure) {
        Throwable cause = Failures.unwrap(failure);
        if (cause instanceof ConfigException known) {
            return WebErrors.of(status(known), String.valueOf(known.getMessage()));
        }
        if (cause instanceof ReplicaException known && known.reason() == ReplicaException.Reason.TOO_LARGE) {
            ConfigLimits.DOCUMENT.count();
            // Each document has passed its own limit, but the write holds several copies.
            return WebErrors.of(
                    413,
                    "the change is too large with its copies for the history and the canary release: "
                            + known.getMessage());
        }
        return WebErrors.of(failure);
    }

    /** Returns the HTTP status for a failure of the configuration center. */
    public static int status(ConfigException failure) {
        return switch (failure.reason()) {
            case INVALID -> 400;
            case NOT_FOUND -> 404;
            case CONFLICT -> 409;
        };
    }
}
