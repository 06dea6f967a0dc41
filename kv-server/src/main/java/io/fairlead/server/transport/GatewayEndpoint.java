package io.fairlead.server.transport;

import io.fairlead.server.HostPort;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.RequestOptions;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One endpoint of a {@link TcpGateway}, which follows the readiness of its member by polling {@code /readyz}.
 *
 * <p><b>Threads:</b> the gateway's event loop.
 */
final class GatewayEndpoint {
    private static final Logger LOG = LoggerFactory.getLogger(TcpGateway.class);
    static final long CHECK_INTERVAL_MILLIS = 500;

    /** A check that takes this long stops new connections. It goes on, because a first TLS handshake can be slow. */
    private static final long OVERDUE_MILLIS = 1_000;

    /** Longer than a member waits for an election before it responds. */
    private static final long TIMEOUT_MILLIS = 7_000;

    /** In order of preference. */
    enum State {
        READY,
        /** It accepts connections, but does not report its readiness. */
        UNKNOWN,
        /** It can still serve stale reads. */
        NOT_READY,
        UNREACHABLE
    }

    private final Vertx vertx;
    private final HttpClient http;
    private final HostPort address;
    private final HostPort readinessAddress;
    private final long maxIntervalMillis;
    private final Promise<Void> firstState = Promise.promise();
    private State state = State.UNREACHABLE;
    private long intervalMillis = CHECK_INTERVAL_MILLIS;
    private boolean usesTls;
    private boolean hasResponded;

    GatewayEndpoint(Vertx vertx, HttpClient http, HostPort address, HostPort readinessAddress, Duration retryDelay) {
        this.vertx = vertx;
        this.http = http;
        this.address = address;
        this.readinessAddress = readinessAddress;
        this.maxIntervalMillis = Math.max(CHECK_INTERVAL_MILLIS, retryDelay.toMillis());
        this.usesTls = readinessAddress.isSecure();
    }

    /** Starts the checks. Completes when the first one has ended or is overdue. */
    Future<Void> start() {
        check();
        return firstState.future();
    }

    HostPort address() {
        return address;
    }

    State state() {
        return state;
    }

    boolean isUsable() {
        return state == State.READY || state == State.UNKNOWN;
    }

    /** An endpoint that has never responded to a check may use another protocol, and serve its clients well. */
    boolean hasFailed() {
        return hasResponded && !isUsable();
    }

    /** Avoids this endpoint until its next check. */
    void markUnreachable(Throwable cause) {
        setState(State.UNREACHABLE, String.valueOf(cause.getMessage()));
    }

    private void check() {
        long overdue = vertx.setTimer(OVERDUE_MILLIS, id -> {
            if (state != State.NOT_READY) {
                setState(State.UNREACHABLE, "no response to /readyz within " + OVERDUE_MILLIS + " ms");
            }
        });
        // As in etcd, an endpoint with TLS may be given without its scheme.
        requestStatus(usesTls)
                .recover(failure -> isUnreachable(failure)
                        ? Future.failedFuture(failure)
                        : requestStatus(!usesTls).recover(other -> Future.failedFuture(failure)))
                .onComplete(result -> {
                    vertx.cancelTimer(overdue);
                    if (result.succeeded()) {
                        onStatus(result.result());
                    } else {
                        onFailure(result.cause());
                    }
                    vertx.setTimer(intervalMillis, id -> check());
                });
    }

    private Future<Integer> requestStatus(boolean withTls) {
        return http.request(new RequestOptions()
                        .setHost(readinessAddress.host())
                        .setPort(readinessAddress.port())
                        .setSsl(withTls)
                        .setURI("/readyz")
                        .setConnectTimeout(TIMEOUT_MILLIS))
                .compose(request -> request.send()
                        .compose(response -> response.end().map(response.statusCode()))
                        .timeout(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
                        .onFailure(failure -> request.connection().close()))
                .onSuccess(status -> usesTls = withTls);
    }

    private void onStatus(int status) {
        hasResponded = true;
        intervalMillis = CHECK_INTERVAL_MILLIS;
        setState(
                status == 200 ? State.READY : status == 503 ? State.NOT_READY : State.UNKNOWN,
                "/readyz has status " + status);
    }

    private void onFailure(Throwable failure) {
        if (hasResponded || isUnreachable(failure)) {
            markUnreachable(failure);
        } else {
            // The endpoint may log every connection that it rejects.
            intervalMillis = Math.min(maxIntervalMillis, 2 * intervalMillis);
            setState(State.UNKNOWN, String.valueOf(failure.getMessage()));
        }
    }

    private static boolean isUnreachable(Throwable failure) {
        return failure instanceof ConnectException
                || failure instanceof NoRouteToHostException
                || failure instanceof UnknownHostException
                || failure instanceof TimeoutException;
    }

    private void setState(State next, String cause) {
        if (next == state && firstState.future().isComplete()) {
            return;
        }
        state = next;
        switch (next) {
            case READY -> LOG.info("activated endpoint: address={}", address);
            case UNKNOWN ->
                LOG.warn(
                        "using an endpoint whose readiness is unknown; see --readiness-endpoints and --cert-file:"
                                + " address={} cause={}",
                        address,
                        cause);
            default -> LOG.warn("deactivated endpoint: address={} cause={}", address, cause);
        }
        firstState.tryComplete();
    }
}
