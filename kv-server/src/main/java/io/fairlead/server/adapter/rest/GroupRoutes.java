package io.fairlead.server.adapter.rest;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fairlead.kv.auth.Need;
import io.fairlead.kv.proto.ExternalIdentity;
import io.fairlead.kv.proto.MapGroup;
import io.fairlead.kv.proto.User;
import io.fairlead.server.adapter.shared.JsonStream;
import io.fairlead.server.api.http.WebException;
import io.fairlead.server.api.http.WebHandler;
import io.fairlead.server.api.http.WebRequest;
import io.fairlead.server.api.http.WebResponse;
import io.fairlead.server.api.http.WebRoutes;
import io.fairlead.server.common.Failures;
import io.fairlead.server.limits.WorkerPools;
import io.fairlead.server.replica.RefusedException;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.service.access.ExternalUsers;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The routes for the identity provider's groups and people. They need no provider. */
final class GroupRoutes {
    private static final String GROUPS = "/auth/v1/groups";

    private final Replica replica;
    private final ExternalUsers users;
    private final Clock clock;
    private final Predicate<ExternalIdentity> isRefreshable;

    GroupRoutes(Replica replica, Clock clock, Predicate<ExternalIdentity> isRefreshable) {
        this.clock = clock;
        this.isRefreshable = isRefreshable;
        this.replica = replica;
        this.users = new ExternalUsers(replica);
    }

    void addTo(WebRoutes routes) {
        routes.add("GET", GROUPS, this::list)
                .add("POST", GROUPS, authorized(this::map))
                .add("DELETE", GROUPS, authorized(request -> change(request, request.query()::get, true)))
                .add("GET", "/auth/v1/external-users", this::listUsers);
    }

    /** The store checks the permission again; this check comes before the request is parsed. */
    private WebHandler authorized(WebHandler handler) {
        return request ->
                replica.require(request.caller(), Need.ADMINISTRATOR).thenCompose(allowed -> handler.handle(request));
    }

    private CompletionStage<WebResponse> list(WebRequest request) {
        return users.mappings(request.caller())
                .thenApply(all -> JsonStream.text(RegistryJson.object())
                        .add(
                                "mappings",
                                () -> all,
                                one -> RegistryJson.object()
                                        .put("group", one.group())
                                        .put("role", one.role()))
                        .toResponse());
    }

    private CompletionStage<WebResponse> map(WebRequest request) {
        return new RequestBodies(replica).parse(request, body -> {
            RegistryJson.rejectUnknownFields(body, List.of("group", "role"));
            return change(request, name -> body.path(name).textValue(), false);
        });
    }

    private CompletionStage<WebResponse> change(
            WebRequest request, Function<String, @Nullable String> fields, boolean remove) {
        String group = fields.apply("group");
        String role = fields.apply("role");
        if (group == null || group.isBlank() || role == null || role.isEmpty()) {
            throw new WebException(400, "'group' and 'role' must be strings that are not empty");
        }
        return users.map(
                        request.caller(),
                        MapGroup.newBuilder()
                                .setGroup(group.strip())
                                .setRole(role)
                                .setRemove(remove)
                                .build())
                .thenApply(done -> WebResponse.empty(204))
                .exceptionallyCompose(failure -> CompletableFuture.failedFuture(
                        Failures.unwrap(failure) instanceof RefusedException refused ? explain(refused) : failure));
    }

    private static RuntimeException explain(RefusedException refused) {
        return switch (refused.reason()) {
            case ROLE_NOT_FOUND -> new WebException(404, "the role does not exist; create it with kvctl role add");
            case ROLE_NOT_GRANTED -> new WebException(404, "the group does not have this role");
            default -> refused;
        };
    }

    private CompletionStage<WebResponse> listUsers(WebRequest request) {
        // Not on an event loop, because a refresh token is tested with the file of the client secret.
        return users.list(request.caller())
                .thenApplyAsync(
                        all -> JsonStream.text(RegistryJson.object())
                                .add("users", () -> all, this::json)
                                .toResponse(),
                        WorkerPools.RENDER);
    }

    private JsonNode json(User user) {
        ExternalIdentity person = user.getExternal();
        ObjectNode json = RegistryJson.object()
                .put("name", user.getName().toStringUtf8())
                .put("issuer", person.getIssuer())
                .put("subject", person.getSubject())
                .put(
                        "confirmed",
                        Instant.ofEpochMilli(person.getConfirmedMillis()).toString())
                .put("refreshable", isRefreshable.test(person))
                .put("suspended", person.getValidUntilMillis() <= clock.millis())
                .put("refused", person.getValidUntilMillis() == 0);
        person.getGroupsList().forEach(json.putArray("groups")::add);
        user.getRolesList().forEach(json.putArray("roles")::add);
        return json;
    }
}
