package io.fairlead.server.adapter.rest;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fairlead.server.adapter.shared.JsonStream;
import io.fairlead.server.api.http.WebRequest;
import io.fairlead.server.api.http.WebResponse;
import io.fairlead.server.api.http.WebRoutes;
import io.fairlead.server.limits.WorkerPools;
import io.fairlead.server.replica.Replica.Freshness;
import io.fairlead.server.service.registry.Instance;
import io.fairlead.server.service.registry.InstanceKey;
import io.fairlead.server.service.registry.InstanceMapping;
import io.fairlead.server.service.registry.RegisteredInstance;
import io.fairlead.server.service.registry.Registry;
import java.math.BigDecimal;
import java.util.Locale;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Lists instances as targets for Prometheus' HTTP service discovery ({@code http_sd_configs}). */
record PrometheusRoutes(Registry registry) {
    private static final String META = "__meta_fairlead_";
    private static final Pattern INVALID_IN_LABEL = Pattern.compile("[^a-zA-Z0-9_]");

    void addTo(WebRoutes routes) {
        routes.add("GET", RegistryRoutes.ROOT + "/prometheus", this::targets);
    }

    /** The read is linearizable: after an error Prometheus keeps its targets, but an outdated list would replace them. */
    private CompletionStage<WebResponse> targets(WebRequest request) {
        Predicate<String> namespaces = filter(request, "namespace", name -> name);
        Predicate<String> groups = filter(request, "group", name -> name);
        Predicate<String> names = filter(request, "service", name -> name.toLowerCase(Locale.ROOT));
        boolean onlyAvailable = request.query().isEnabled("available");
        return registry.list(request.caller(), InstanceKey.all(), Freshness.LINEARIZABLE)
                .thenApplyAsync(
                        snapshot -> {
                            Stream<Instance> instances = snapshot.services().stream()
                                    .filter(service ->
                                            namespaces.test(service.key().namespace())
                                                    && groups.test(service.key().group())
                                                    && names.test(service.key().service()))
                                    .flatMap(service -> service.instances().stream())
                                    .map(RegisteredInstance::instance)
                                    .filter(instance -> !onlyAvailable || instance.isAvailable());
                            return JsonStream.of(JsonStream.array(
                                            instances, (json, one) -> json.writeObject(targetGroup(one))))
                                    .toResponse();
                        },
                        WorkerPools.RENDER);
    }

    /** Accepts the values of a parameter that may be repeated, or everything if it has none or is {@code *}. */
    private static Predicate<String> filter(WebRequest request, String parameter, UnaryOperator<String> normalizer) {
        Set<String> values = request.query()
                .getAll(parameter)
                .filter(value -> !value.isEmpty())
                .map(normalizer)
                .collect(Collectors.toSet());
        return value -> values.isEmpty() || values.contains("*") || values.contains(value);
    }

    private static ObjectNode targetGroup(Instance instance) {
        boolean isSecure = InstanceMapping.isSecure(instance);
        String host = InstanceMapping.host(instance, isSecure);
        int port = InstanceMapping.port(instance);
        ObjectNode group = RegistryJson.object();
        group.putArray("targets")
                .add((host.contains(":") && !host.startsWith("[") ? "[" + host + "]" : host)
                        + (port == 0 ? "" : ":" + port));
        ObjectNode labels = group.putObject("labels")
                .put(META + "namespace", instance.namespace())
                .put(META + "group", instance.group())
                .put(META + "service", InstanceMapping.serviceName(instance))
                .put(META + "id", instance.id())
                .put(META + "host", host)
                .put(META + "port", Integer.toString(port))
                .put(META + "secure_port", Integer.toString(InstanceMapping.securePort(instance)))
                .put(META + "zone", InstanceMapping.zone(instance))
                .put(
                        META + "weight",
                        BigDecimal.valueOf(InstanceMapping.weight(instance))
                                .stripTrailingZeros()
                                .toPlainString())
                .put(META + "available", Boolean.toString(instance.isAvailable()));
        if (isSecure) {
            labels.put("__scheme__", "https"); // Other targets keep the scheme of their job.
        }
        // Sorted, so that all members choose the same value if two keys yield one label.
        new TreeMap<>(instance.metadata())
                .forEach((key, value) -> labels.put(
                        META + "metadata_" + INVALID_IN_LABEL.matcher(key).replaceAll("_"), value));
        return group;
    }
}
