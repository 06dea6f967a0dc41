package io.fairlead.server.adapter.nacos;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fairlead.server.service.access.Grants;
import io.fairlead.server.service.access.Grants.Grant;
import io.fairlead.server.service.access.Resource;
import io.fairlead.server.service.access.ResourceType;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.regex.Pattern;

/** Nacos HTTP routes for the permissions of roles, which are stored as grants. Only root may call them. */
record NacosPermissionRoutes(Grants grants) {
    /** {@code NAMESPACE:GROUP:*}, {@code NAMESPACE:GROUP:config/NAME} or {@code NAMESPACE:GROUP:naming/NAME}. */
    private static final Pattern RESOURCE = Pattern.compile("([^:]*):(.+?):(?:\\*|(config|naming)/(.+))");

    private record Row(String role, String resource, String action) {}

    void addTo(NacosHttpApi api) {
        String v1 = "/v1/auth/permissions";
        String v3 = "/v3/auth/permission";
        api.forRoot()
                .addRestResultRoutes("POST", this::add, v1, v3)
                .addRestResultRoutes("DELETE", this::delete, v1, v3)
                .addResultRoutes("GET", this::list, v3 + "/list")
                .addResultRoutes("GET", this::has, v3)
                .addResultRoutes(
                        "GET",
                        request -> request.param("resource").isEmpty()
                                ? list(request)
                                : has(request).thenApply(has -> NacosHttpApi.envelope(0, "success", has)),
                        v1);
    }

    private static Grant parse(NacosHttpRequest request) {
        String action = request.requiredParam("action");
        if (!action.equals("r") && !action.equals("rw")) {
            throw new IllegalArgumentException("action '" + action + "' is not supported; use r or rw");
        }
        String text = request.requiredParam("resource");
        var parts = RESOURCE.matcher(text);
        if (!parts.matches()) {
            throw new IllegalArgumentException("resource '" + text + "' is not supported; use NAMESPACE:GROUP:*,"
                    + " NAMESPACE:GROUP:config/NAME or NAMESPACE:GROUP:naming/NAME");
        }
        String namespace = NacosServiceName.namespace(parts.group(1));
        String group = parts.group(2);
        Resource resource;
        if (parts.group(3) != null) {
            resource = Resource.of(
                    parts.group(3).equals("config") ? ResourceType.DOCUMENT : ResourceType.SERVICE,
                    Map.of("namespace", namespace, "group", group, "name", parts.group(4))::get);
        } else if (group.equals("*")) {
            resource = Resource.of(ResourceType.NAMESPACE, Map.of("name", namespace)::get);
        } else {
            resource = Resource.of(ResourceType.GROUP, Map.of("namespace", namespace, "name", group)::get);
        }
        return new Grant(resource, action.equals("rw"));
    }

    /** Empty for what Nacos does not have, such as znodes. */
    private static Optional<String> format(Resource resource) {
        List<String> names = resource.names();
        return switch (resource.type()) {
            case NAMESPACE -> Optional.of(names.get(0) + ":*:*");
            case GROUP -> Optional.of(names.get(0) + ":" + names.get(1) + ":*");
            case DOCUMENT -> Optional.of(names.get(0) + ":" + names.get(1) + ":config/" + names.get(2));
            case SERVICE -> Optional.of(names.get(0) + ":" + names.get(1) + ":naming/" + names.get(2));
            case NODE, ZNODE, CONSUL_KEY, STORE -> Optional.empty();
        };
    }

    private CompletionStage<List<Grant>> grantsOfRole(NacosHttpRequest request) {
        return grants.list(request.caller(), request.requiredParam("role")).thenApply(Grants.RoleGrants::grants);
    }

    private CompletionStage<Boolean> has(NacosHttpRequest request) {
        Grant grant = parse(request);
        return grantsOfRole(request).thenApply(held -> held.contains(grant));
    }

    /** A role has one grant for a resource, so {@code r} would take away an earlier {@code rw}, which Nacos keeps. */
    private CompletionStage<String> add(NacosHttpRequest request) {
        Grant grant = parse(request);
        return grantsOfRole(request).thenCompose(held -> {
            if (!grant.mayWrite() && held.contains(new Grant(grant.resource(), true))) {
                throw new IllegalArgumentException("the role has the action rw for this resource; delete that first");
            }
            return grants.grant(request.caller(), request.param("role"), grant).thenApply(any -> "add permission ok!");
        });
    }

    private CompletionStage<String> delete(NacosHttpRequest request) {
        return has(request)
                .thenCompose(has -> has
                        ? grants.revoke(
                                        request.caller(),
                                        request.param("role"),
                                        parse(request).resource())
                                .thenApply(any -> true)
                        : completedFuture(false))
                .thenApply(any -> "delete permission ok!");
    }

    private CompletionStage<ObjectNode> list(NacosHttpRequest request) {
        return grants.listAll(request.caller(), ConfigSearch.matcher(request, request.param("role")))
                .thenApply(all -> {
                    List<Row> rows = new ArrayList<>();
                    all.forEach((role, held) -> held.forEach(grant -> format(grant.resource())
                            .ifPresent(resource -> rows.add(new Row(role, resource, grant.mayWrite() ? "rw" : "r")))));
                    return request.pageJson(
                            rows,
                            row -> NacosHttpApi.object()
                                    .put("role", row.role)
                                    .put("resource", row.resource)
                                    .put("action", row.action));
                });
    }
}
