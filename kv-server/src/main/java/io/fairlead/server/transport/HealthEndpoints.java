package io.fairlead.server.transport;

import static java.util.Objects.requireNonNull;

import io.fairlead.kv.KvStore;
import io.fairlead.kv.proto.AlarmMember;
import io.fairlead.kv.proto.AlarmType;
import io.fairlead.server.common.Json;
import io.fairlead.server.limits.IndexAllowance;
import io.fairlead.server.observability.metrics.HealthMetrics;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.replica.Replica.Freshness;
import io.fairlead.server.replica.Replica.Length;
import io.fairlead.server.replica.ServerReads;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerRequest;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Serves the liveness probe {@code /livez}, the readiness probe {@code /readyz} and the cluster health check
 * {@code /health}. A member without a quorum is still live, because a restart would not help.
 *
 * <p><b>Threads:</b> event loops.
 */
final class HealthEndpoints implements Handler<HttpServerRequest> {
    /** Completes with a description of the problem, or with an empty string if the check passes. */
    private interface Check extends Supplier<Future<String>> {}

    private static final String HEALTHY = "";

    private final Replica replica;
    private final HealthMetrics metrics;
    private final Map<String, Map<String, Check>> checks = new LinkedHashMap<>();

    HealthEndpoints(Replica replica, HealthMetrics metrics) {
        this.metrics = metrics;
        this.replica = replica;
        Check localRead = () -> checkRead(Freshness.LOCAL);
        checks.put("/livez", Map.of("serializable_read", localRead));
        Map<String, Check> ready = new LinkedHashMap<>();
        ready.put("data_corruption", () -> checkAlarms(List.of(AlarmType.NOSPACE.name())));
        ready.put("serializable_read", localRead);
        ready.put("linearizable_read", () -> checkRead(Freshness.LINEARIZABLE));
        ready.put(
                "non_learner",
                () -> Future.succeededFuture(
                        replica.raftStatus().isLearner() ? "etcdserver: rpc not supported for learner" : HEALTHY));
        ready.put("indexes_loaded", this::checkIndexes);
        checks.put("/readyz", ready);
    }

    /** A rolling restart must not go on to the next member while this one cannot serve the whole registry. */
    private Future<String> checkIndexes() {
        return Future.succeededFuture(replica.indexes().indexes().stream()
                .filter(IndexAllowance.Index::isLoading)
                .map(index -> "still loading the " + index.name())
                .findFirst()
                .orElse(HEALTHY));
    }

    boolean handles(String path) {
        return path.equals("/health") || !checksOf(path).isEmpty();
    }

    /** Returns all checks of an endpoint, or the single check that a subpath names. */
    private Map<String, Check> checksOf(String path) {
        int slash = path.indexOf('/', 1);
        Map<String, Check> all = checks.getOrDefault(slash < 0 ? path : path.substring(0, slash), Map.of());
        if (slash < 0) {
            return all;
        }
        String name = path.substring(slash + 1);
        Check one = all.get(name);
        return one == null ? Map.of() : Map.of(name, one);
    }

    @Override
    public void handle(HttpServerRequest request) {
        String path = requireNonNull(request.path());
        List<String> excluded =
                new ArrayList<>(QueryFields.of(request).getAll("exclude").toList());
        String stale = QueryFields.of(request).get("stale");
        if (stale != null && !stale.equals("false") && replica.staleReads().isServing()) {
            excluded.addAll(List.of("linearizable_read", "indexes_loaded"));
        }
        if (path.equals("/health")) {
            handleHealth(request, excluded);
            return;
        }
        StringBuilder report = new StringBuilder();
        Future<Boolean> allHealthy = Future.succeededFuture(true);
        for (Map.Entry<String, Check> check : checksOf(path).entrySet()) {
            if (path.indexOf('/', 1) >= 0 || !excluded.contains(check.getKey())) {
                allHealthy = allHealthy.compose(healthySoFar -> check.getValue()
                        .get()
                        .map(problem -> {
                            metrics.countCheck(path.split("/", -1)[1], check.getKey(), problem.isEmpty());
                            report.append(problem.isEmpty() ? "[+]" : "[-]")
                                    .append(check.getKey())
                                    .append(problem.isEmpty() ? " ok\n" : " failed: " + problem + "\n");
                            return healthySoFar && problem.isEmpty();
                        }));
            }
        }
        allHealthy.onSuccess(isHealthy -> {
            if (path.equals("/readyz")) {
                // Only a warning, because the operator needs this member's etcd and admin APIs to delete data.
                replica.indexes().indexes().stream()
                        .filter(IndexAllowance.Index::isDropped)
                        .forEach(index -> report.append("[!]loaded_index warning: " + index.explanation() + "\n"));
            }
            if (!isHealthy) {
                OpsEndpoints.respond(request, 503, OpsEndpoints.TEXT, report.toString());
            } else {
                OpsEndpoints.respond(
                        request,
                        200,
                        OpsEndpoints.TEXT,
                        QueryFields.of(request).get("verbose") != null ? report + "ok\n" : "ok\n");
            }
        });
    }

    private void handleHealth(HttpServerRequest request, List<String> excludedAlarms) {
        boolean isLocal = "true".equals(QueryFields.of(request).get("serializable"));
        checkAlarms(excludedAlarms)
                .compose(alarm -> {
                    if (!alarm.isEmpty()) {
                        return Future.succeededFuture(alarm);
                    }
                    if (!isLocal && !replica.raftStatus().hasLeader()) {
                        return Future.succeededFuture("RAFT NO LEADER");
                    }
                    return checkRead(isLocal ? Freshness.LOCAL : Freshness.LINEARIZABLE)
                            .map(problem -> problem.isEmpty() ? HEALTHY : "RANGE ERROR:" + problem);
                })
                .onSuccess(problem -> metrics.countHealth(problem.isEmpty()))
                .onSuccess(problem -> OpsEndpoints.respond(
                        request,
                        problem.isEmpty() ? 200 : 503,
                        OpsEndpoints.TEXT,
                        Json.MAPPER
                                .createObjectNode()
                                .put("health", String.valueOf(problem.isEmpty()))
                                .put("reason", problem)
                                .toString()));
    }

    private Future<String> checkAlarms(List<String> excluded) {
        return queryStore(
                Freshness.LOCAL,
                store -> store.alarms().stream()
                        .map(AlarmMember::getAlarm)
                        .map(AlarmType::name)
                        .filter(name -> !excluded.contains(name))
                        .findFirst()
                        .map(name -> "ALARM " + name)
                        .orElse(HEALTHY));
    }

    private Future<String> checkRead(Freshness freshness) {
        return queryStore(freshness, store -> store.currentRevision() > 0 ? HEALTHY : "no revision");
    }

    /** Reads from the store and resumes on the request's context. A failed read is reported as the problem. */
    private Future<String> queryStore(Freshness freshness, Function<KvStore, String> query) {
        Context context = requireNonNull(Vertx.currentContext());
        return Future.fromCompletionStage(ServerReads.read(replica, freshness, Length.SHORT, query), context)
                .otherwise(failure -> "etcdserver: " + failure.getMessage());
    }
}
