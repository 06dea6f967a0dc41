package io.fairlead.server.adapter.rest;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fairlead.server.adapter.shared.JsonStream;
import io.fairlead.server.service.registry.ServiceHealth;
import io.fairlead.server.service.registry.ServiceKey;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** A service in the paged list. Its JSON is costly, and is made only for the rows of the page. */
record ServiceRow(ServiceKey key, ServiceHealth health, Predicate<String> contains, Supplier<ObjectNode> json) {
    /** From worst to best, and then the first three together. */
    private static final List<String> STATES = List.of("lost", "unavailable", "degraded", "healthy", "unhealthy");

    private static final Comparator<ServiceRow> BY_NAME = Comparator.comparing(
                    (ServiceRow one) -> one.key.service(), ListQuery::compareNames)
            .thenComparing(ServiceRow::key);
    private static final Map<String, Comparator<ServiceRow>> ORDERS = Map.of(
            "name",
            BY_NAME,
            "namespace",
            Comparator.comparing(one -> one.key.namespace()),
            "health",
            Comparator.comparingDouble(ServiceRow::rank),
            "available",
            Comparator.comparingInt(one -> one.health.available()));

    static JsonStream page(ObjectNode head, List<ServiceRow> all, ListQuery query) {
        List<ServiceRow> found = query.inGroup(head, all, one -> one.key.group())
                .filter(one -> query.words().stream().allMatch(one.contains))
                .toList();
        head.put(
                        "instances",
                        found.stream().mapToInt(one -> one.health.instances()).sum())
                .put(
                        "available",
                        found.stream().mapToInt(one -> one.health.available()).sum())
                .put(
                        "outOfService",
                        found.stream()
                                .mapToInt(one -> one.health.outOfService())
                                .sum());
        List<ServiceRow> page = query.page(
                head,
                found,
                STATES,
                ServiceRow::isIn,
                query.order("health", ORDERS).thenComparing(BY_NAME));
        return JsonStream.text(head)
                .add("services", () -> page, one -> one.json.get().put("state", one.state()));
    }

    /** Silent instances count as failed even while they are offered. Those taken out of service on purpose do not. */
    private String state() {
        if (health.live() == 0) {
            return health.instances() == 0 ? "lost" : "unavailable";
        }
        return health.live() + health.outOfService() < health.instances() || health.warningChecks() > 0
                ? "degraded"
                : "healthy";
    }

    private boolean isIn(String state) {
        return state.equals("unhealthy") ? !isIn("healthy") : state.equals(state());
    }

    private double rank() {
        return STATES.indexOf(state()) + (isIn("healthy") ? 0 : health.live() / (health.instances() + 1.0));
    }
}
