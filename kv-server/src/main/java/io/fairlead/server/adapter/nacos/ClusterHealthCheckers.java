package io.fairlead.server.adapter.nacos;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fairlead.server.api.http.WebException;
import io.fairlead.server.common.Json;
import io.fairlead.server.limits.WorkerPools;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.service.registry.HealthCheck;
import io.fairlead.server.service.registry.Instance;
import io.fairlead.server.service.registry.InstanceKey;
import io.fairlead.server.service.registry.RegisteredInstance;
import io.fairlead.server.service.registry.ServiceKey;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** The health checkers of Nacos clusters. Each becomes the health check of its cluster's persistent instances. */
record ClusterHealthCheckers(NacosCatalog catalog) {
    private static final int INTERVAL_SECONDS = 5;
    private static final int TIMEOUT_SECONDS = 3;
    private static final int FAILURES = 3;

    void addTo(NacosHttpApi api) {
        api.addResultRoutes("PUT", this::update, "/v1/ns/cluster");
    }

    /** Registers a persistent instance, with the check of its cluster. */
    CompletionStage<RegisteredInstance> register(Caller caller, Instance instance) {
        return catalog.registry()
                .authorizeWrite(caller, instance.key())
                .thenCompose(allowed -> catalog.metadataStore()
                        .checker(ServiceKey.of(instance.key()), NacosInstanceMapper.cluster(instance)))
                .thenCompose(check -> catalog.registry()
                        .register(
                                caller,
                                instance.toBuilder().check(check.orElse(null)).build()));
    }

    private CompletionStage<String> update(NacosHttpRequest request) {
        NacosServiceName service = request.service();
        String cluster = request.requiredParam("clusterName");
        ServiceMetadataStore store = catalog.metadataStore();
        ServiceMetadataStore.Entry entry = ServiceMetadataStore.Entry.ofChecker(service, cluster);
        return store.authorizeWrite(request.caller(), entry)
                .thenCompose(allowed -> NacosAccess.parse(
                        request.longParam("healthChecker").length(), () -> Optional.ofNullable(parse(request))))
                .thenCompose(check -> (check.isEmpty()
                                ? store.remove(request.caller(), entry)
                                : store.put(request.caller(), entry, Json.MAPPER.valueToTree(check.get())))
                        .thenCompose(any -> applyToInstances(request.caller(), service, cluster, check.orElse(null))))
                .thenApply(any -> "ok");
    }

    private static @Nullable HealthCheck parse(NacosHttpRequest request) {
        ObjectNode checker = request.objectParam("healthChecker");
        String type = checker.path("type").asText("").toLowerCase(Locale.ROOT);
        if (type.equals("none")) {
            return null;
        }
        if (!type.equals("tcp") && !type.equals("http")) {
            throw new WebException(400, "the type of healthChecker must be TCP, HTTP or NONE");
        }
        if (!checker.path("headers").asText("").isEmpty()
                || checker.path("expectedResponseCode").asInt(200) != 200) {
            throw new WebException(
                    400, "the fields 'headers' and 'expectedResponseCode' of healthChecker are not supported");
        }
        boolean usesInstancePort = !request.param("useInstancePort4Check").equalsIgnoreCase("false");
        int port = usesInstancePort ? 0 : (int) request.form().number("checkPort", 80, 1, 65535);
        return new HealthCheck(
                type, port, checker.path("path").asText(""), INTERVAL_SECONDS, TIMEOUT_SECONDS, FAILURES, 0);
    }

    /** One at a time. After a failure the request can be repeated. */
    private CompletionStage<?> applyToInstances(
            Caller caller, NacosServiceName service, String cluster, @Nullable HealthCheck check) {
        return catalog.registry()
                .snapshot(caller, service.range(), Replica.Freshness.LINEARIZABLE)
                .thenComposeAsync(
                        snapshot -> {
                            CompletionStage<?> done = completedFuture(true);
                            for (RegisteredInstance one : snapshot.instances(service.key())) {
                                if (one.lease() == 0
                                        && cluster.equals(
                                                one.instance().extras().get(NacosInstanceMapper.CLUSTER))) {
                                    InstanceKey key = one.instance().key();
                                    done = done.thenCompose(any -> catalog.registry()
                                            .change(
                                                    caller,
                                                    key,
                                                    "health checker changed",
                                                    old -> withChecker(old, check)));
                                }
                            }
                            return done.thenApply(any -> true);
                        },
                        WorkerPools.RENDER);
    }

    private static Instance withChecker(Instance instance, @Nullable HealthCheck check) {
        return Objects.equals(instance.check(), check)
                ? instance
                : instance.toBuilder().checks(List.of()).check(check).build();
    }

    /** The {@code healthChecker} object of a cluster that has this instance. */
    static ObjectNode toJson(Instance instance) {
        HealthCheck check = instance.check();
        ObjectNode json = NacosHttpApi.object()
                .put("type", check == null ? "NONE" : check.kind().toUpperCase(Locale.ROOT));
        return check == null || !check.kind().equals("http") ? json : json.put("path", check.path());
    }
}
