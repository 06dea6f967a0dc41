package io.fairlead.server.transport;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fairlead.server.Version;
import io.fairlead.server.common.Json;
import io.fairlead.server.observability.metrics.HealthMetrics;
import io.fairlead.server.observability.metrics.MetricsText;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.replica.Standing;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import java.util.Objects;
import java.util.Set;

/** Serves the health, version, metrics and debug endpoints. */
public final class OpsEndpoints implements Handler<HttpServerRequest> {
    static final String TEXT = "text/plain; charset=utf-8";

    private static final Set<String> REDIRECTED = Set.of("//health", "//livez", "//readyz", "//version", "//metrics");

    private final Replica replica;
    private final HealthEndpoints health;

    private final PrometheusRegistry metrics;
    private final boolean isMetricsPort;

    /** Creates the endpoints for {@code replica} and {@code metrics}. */
    public OpsEndpoints(Replica replica, PrometheusRegistry metrics) {
        this(replica, new HealthEndpoints(replica, new HealthMetrics(metrics)), metrics, false);
    }

    private OpsEndpoints(Replica replica, HealthEndpoints health, PrometheusRegistry metrics, boolean isMetricsPort) {
        this.replica = replica;
        this.health = health;
        this.metrics = metrics;
        this.isMetricsPort = isMetricsPort;
    }

    /**
     * The same endpoints for {@code --listen-metrics-urls}. When authentication is enabled, only these name the services:
     * every team reaches the other ports.
     */
    public OpsEndpoints forMetricsPort() {
        return new OpsEndpoints(replica, health, metrics, true);
    }

    /** As in etcd, a probe works if its base URL ends with a slash. */
    static boolean isRedirected(String path) {
        return path.startsWith("//") && REDIRECTED.contains(path);
    }

    @Override
    public void handle(HttpServerRequest request) {
        if (!request.method().equals(HttpMethod.GET) && !request.method().equals(HttpMethod.HEAD)) {
            request.response().putHeader("allow", "GET");
            respond(request, 405, TEXT, "Method Not Allowed\n");
            return;
        }
        String path = request.path() == null ? "" : request.path();
        if (isRedirected(path)) {
            String clean = path.substring(1);
            request.response().putHeader("location", request.query() == null ? clean : clean + "?" + request.query());
            respond(request, 301, TEXT, "Moved Permanently\n");
            return;
        }
        if (health.handles(path)) {
            health.handle(request);
            return;
        }
        switch (path) {
            case "/version" -> respond(request, 200, "application/json", Version.JSON);
            case "/metrics" -> handleMetrics(request);
            case "/debug/vars" -> respond(request, 200, "application/json; charset=utf-8", variables());
            default -> respond(request, 404, TEXT, "404 page not found\n");
        }
    }

    /** etcd's variables without those of the Go runtime, and without the command line, which may hold secrets. */
    private String variables() {
        Standing standing = replica.raftStatus();
        String state = standing.leader() == replica.memberId() ? "StateLeader" : "StateFollower";
        ObjectNode variables = Json.MAPPER.createObjectNode();
        variables.put("file_descriptor_limit", ConnectionLimiter.maxFileDescriptors());
        variables
                .putObject("raft.status")
                .put("id", Long.toHexString(replica.memberId()))
                .put("term", standing.term())
                .put("commit", standing.commitIndex())
                .put("lead", Long.toHexString(standing.leader()))
                .put("raftState", state)
                .put("applied", standing.appliedIndex());
        return variables + "\n";
    }

    /** Scrapes on a worker thread: the output has thousands of lines, and the first scrape loads many classes. */
    private void handleMetrics(HttpServerRequest request) {
        Objects.requireNonNull(Vertx.currentContext())
                .executeBlocking(
                        () -> MetricsText.scrape(
                                metrics, isMetricsPort || !replica.accounts().isEnabled()),
                        false)
                .onComplete(
                        text -> respond(request, 200, MetricsText.CONTENT_TYPE, text),
                        failure -> respond(request, 500, TEXT, "the metrics cannot be read: " + failure + "\n"));
    }

    static void respond(HttpServerRequest request, int status, String type, String body) {
        request.response().setStatusCode(status).putHeader("content-type", type).end(Buffer.buffer(body));
    }
}
