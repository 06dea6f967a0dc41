package io.fairlead.server.adapter.rest;

import static io.fairlead.server.adapter.rest.ChangeRequestJson.text;
import static io.fairlead.server.api.http.WebException.validated;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.fairlead.kv.KeyRange;
import io.fairlead.kv.auth.Accounts;
import io.fairlead.kv.auth.Need;
import io.fairlead.kv.auth.Rights;
import io.fairlead.kv.proto.Permission;
import io.fairlead.server.adapter.shared.JsonStream;
import io.fairlead.server.api.http.WebException;
import io.fairlead.server.api.http.WebHandler;
import io.fairlead.server.api.http.WebRequest;
import io.fairlead.server.api.http.WebResponse;
import io.fairlead.server.api.http.WebRoutes;
import io.fairlead.server.auth.ApiTokens;
import io.fairlead.server.common.Durations;
import io.fairlead.server.common.Failures;
import io.fairlead.server.replica.Authenticator;
import io.fairlead.server.replica.Protocol;
import io.fairlead.server.replica.RefusedException;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.service.access.AnonymousRoles;
import io.fairlead.server.service.access.ApiTokenStore;
import io.fairlead.server.service.access.ApiTokenStore.Token;
import io.fairlead.server.service.access.Grants;
import io.fairlead.server.service.access.Grants.Grant;
import io.fairlead.server.service.access.Identity;
import io.fairlead.server.service.access.Passwords;
import io.fairlead.server.service.access.Resource;
import io.fairlead.server.service.access.ResourceType;
import io.fairlead.server.service.access.RootCredentials;
import io.fairlead.server.service.registry.InstanceKey;
import io.fairlead.server.service.registry.RegistryScope;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The routes below {@code /auth/v1}: grants by resource, API tokens and anonymous roles. */
final class AccessRoutes {
    private static final String ROOT = "/auth/v1";
    private static final List<String> RESOURCE_FIELDS = List.of("type", "namespace", "group", "name");
    private static final List<String> GRANT_FIELDS =
            List.of("type", "namespace", "group", "name", "access", "delegate");
    private static final List<String> TOKEN_FIELDS =
            List.of("name", "user", "role", "namespace", "group", "ttl", "token", "pipeline");
    private static final Duration MAX_TTL = Duration.ofDays(100 * 365);

    private final Replica replica;
    private final Clock clock;
    private final RequestBodies bodies;
    private final Grants grants;
    private final Passwords passwords;
    private final ApiTokenStore tokens;
    private final AnonymousRoles anonymous;

    AccessRoutes(Replica replica, Authenticator authenticator, Clock clock, String consulKeyPrefix) {
        this.replica = replica;
        this.clock = clock;
        this.passwords = new Passwords(replica, authenticator);
        this.bodies = new RequestBodies(replica);
        this.grants = new Grants(replica, consulKeyPrefix);
        this.tokens = new ApiTokenStore(replica);
        this.anonymous = new AnonymousRoles(replica);
    }

    void addTo(WebRoutes routes) {
        routes.withStaleReads(Duration.ZERO).add("GET", ROOT + "/self", this::self);
        routes.add("GET", ROOT + "/roles/{role}/grants", request -> explained(listGrants(request), ""))
                .add("POST", ROOT + "/roles/{role}/grants", requiring(Need.ADMINISTRATOR, this::grant))
                .add("DELETE", ROOT + "/roles/{role}/grants", requiring(Need.ADMINISTRATOR, this::revokeGrant))
                .add("PUT", ROOT + "/self/password", requiring(Need.CREDENTIALS, this::changePassword))
                .add("DELETE", ROOT + "/self/token", this::revokePresentedToken)
                .add("GET", ROOT + "/tokens", this::listTokens)
                .add("POST", ROOT + "/tokens", requiring(Need.CREDENTIALS, this::createToken))
                .add("DELETE", ROOT + "/tokens/{name}", this::revokeToken)
                .add("GET", ROOT + "/anonymous", this::listAnonymous)
                .add("PUT", ROOT + "/anonymous/{protocol}", requiring(Need.ROOT, this::setAnonymous))
                .add("DELETE", ROOT + "/anonymous/{protocol}", requiring(Need.ROOT, this::removeAnonymous));
    }

    /** The store checks the permission again; this check comes before the request is parsed. */
    private WebHandler requiring(Need need, WebHandler handler) {
        return request ->
                explained(replica.require(request.caller(), need).thenCompose(allowed -> handler.handle(request)), "");
    }

    private CompletionStage<WebResponse> changePassword(WebRequest request) {
        return bodies.parse(request, body -> {
            RegistryJson.rejectUnknownFields(body, List.of("currentPassword", "password"));
            String current = text(body, "currentPassword")
                    .orElseThrow(() -> new WebException(400, "'currentPassword' is missing"));
            return noContent(passwords.changeOwn(
                    request.caller(), current, text(body, "password").orElse("")));
        });
    }

    private CompletionStage<WebResponse> revokePresentedToken(WebRequest request) {
        return explained(noContent(tokens.revokePresented(request.caller())), "this request has no API token");
    }

    private CompletionStage<WebResponse> self(WebRequest request) {
        return Identity.of(replica, request.caller())
                .thenApply(identity -> JsonStream.text(RegistryJson.object()
                                .put("user", identity.rights().user())
                                .put("root", identity.rights().isRoot())
                                .put("hasPassword", identity.hasPassword())
                                .put(
                                        "rootLacksCredentials",
                                        !replica.accounts().isEnabled()
                                                && replica.accounts().user(Accounts.ROOT) != null
                                                && !RootCredentials.exist(replica.accounts(), clock.millis()))
                                .put("anonymous", identity.rights().isAnonymous()))
                        .add("roles", identity::roles, TextNode::valueOf)
                        .add("administers", identity.rights()::administered, TextNode::valueOf)
                        .add("readable", identity::readable, AccessRoutes::json)
                        .add("writable", identity::writable, AccessRoutes::json)
                        .toResponse());
    }

    /** The fields of a range request of the etcd API, which has no empty key. */
    private static JsonNode json(KeyRange range) {
        byte[] to = range.to();
        return RegistryJson.object()
                .put("key", range.from().length == 0 ? new byte[1] : range.from())
                .put("rangeEnd", to == null ? new byte[1] : to);
    }

    private CompletionStage<WebResponse> listGrants(WebRequest request) {
        String role = request.parameter("role");
        return grants.list(request.caller(), role)
                .thenApply(found -> JsonStream.text(RegistryJson.object().put("role", role))
                        .add("grants", found::grants, AccessRoutes::json)
                        .add("keyPermissions", found::keyPermissions, AccessRoutes::json)
                        .add("namespaces", found::namespaces, TextNode::valueOf)
                        .toResponse());
    }

    private CompletionStage<WebResponse> grant(WebRequest request) {
        return bodies.parse(request, body -> {
            RegistryJson.rejectUnknownFields(body, GRANT_FIELDS);
            String access = text(body, "access").orElse(null);
            Grant grant = new Grant(
                    resource(name -> text(body, name).orElse(null)),
                    mayWrite(access),
                    "admin".equalsIgnoreCase(access),
                    "approve".equalsIgnoreCase(access));
            boolean isDelegated = flag(body, "delegate");
            return validated(() -> grants.grant(request.caller(), request.parameter("role"), grant, isDelegated))
                    .thenApply(done -> respond(200, json(grant)));
        });
    }

    private static boolean flag(ObjectNode body, String name) {
        if (body.hasNonNull(name) && !body.get(name).isBoolean()) {
            throw new WebException(400, "'" + name + "' must be true or false");
        }
        return body.path(name).asBoolean();
    }

    private CompletionStage<WebResponse> revokeGrant(WebRequest request) {
        for (Map.Entry<String, String> parameter : request.query().all()) {
            String name = parameter.getKey();
            if (!RESOURCE_FIELDS.contains(name)) {
                throw new WebException(
                        400, "unknown parameter '" + RegistryJson.excerpt(name) + "'; expected " + RESOURCE_FIELDS);
            }
        }
        Resource resource = resource(request.query()::get);
        return explained(noContent(grants.revoke(request.caller(), request.parameter("role"), resource)), "");
    }

    private static Resource resource(Function<String, @Nullable String> field) {
        return validated(() -> Resource.of(ResourceType.labeled(String.valueOf(field.apply("type"))), field));
    }

    private static boolean mayWrite(@Nullable String access) {
        return switch (String.valueOf(access).toLowerCase(Locale.ROOT)) {
            case "read" -> false;
            case "write", "readwrite", "approve", "admin" -> true;
            default ->
                throw new WebException(
                        400, "'access' must be read or write, approve for documents, or admin for a namespace");
        };
    }

    private static JsonNode json(Grant grant) {
        Resource resource = grant.resource();
        ObjectNode json = RegistryJson.object().put("type", resource.type().label());
        for (int i = 0; i < resource.names().size(); i++) {
            json.put(resource.type().fields().get(i), resource.names().get(i));
        }
        return json.put("access", grant.access());
    }

    private static JsonNode json(Permission permission) {
        return RegistryJson.object()
                .put("key", permission.getKey().toStringUtf8())
                .put("rangeEnd", permission.getRangeEnd().toStringUtf8())
                .put("access", permission.getPermType().name().toLowerCase(Locale.ROOT));
    }

    private CompletionStage<WebResponse> listTokens(WebRequest request) {
        return tokens.list(request.caller())
                .thenApply(all -> JsonStream.text(RegistryJson.object())
                        .add("tokens", () -> all, this::json)
                        .toResponse());
    }

    private CompletionStage<WebResponse> createToken(WebRequest request) {
        return bodies.parse(request, body -> {
            RegistryJson.rejectUnknownFields(body, TOKEN_FIELDS);
            Instant now = clock.instant().truncatedTo(ChronoUnit.MILLIS);
            String ttl = text(body, "ttl").orElse(null);
            Token token = new Token(
                    text(body, "name").orElse(""),
                    text(body, "user").orElse(""),
                    text(body, "role").orElse(""),
                    "",
                    flag(body, "pipeline"),
                    scopeOf(body),
                    now,
                    ttl == null ? null : now.plus(parseTtl(ttl)),
                    null);
            String imported = text(body, "token").orElse(null);
            String value = imported == null ? ApiTokens.generate() : imported;
            return explained(
                    validated(() -> tokens.create(request.caller(), token, value))
                            .thenApply(stored -> respond(
                                            201, imported == null ? json(stored).put("token", value) : json(stored))
                                    .withHeader("cache-control", "no-store")),
                    "the user does not exist");
        });
    }

    private static RegistryScope scopeOf(ObjectNode token) {
        return validated(() -> RegistryScope.parse(
                text(token, "namespace").orElse(InstanceKey.DEFAULT_NAMESPACE),
                text(token, "group").orElse(InstanceKey.DEFAULT_GROUP)));
    }

    private static Duration parseTtl(String text) {
        return Durations.parse(text)
                .filter(ttl -> ttl.toSeconds() > 0 && ttl.compareTo(MAX_TTL) <= 0)
                .orElseThrow(() -> new WebException(
                        400, "'ttl' must be a duration from 1s to 36500d, in s, m, h or d, such as 90d"));
    }

    private CompletionStage<WebResponse> revokeToken(WebRequest request) {
        return explained(
                noContent(tokens.revoke(request.caller(), request.parameter("name"))), "no token has this name");
    }

    private ObjectNode json(Token token) {
        Instant expires = token.expires();
        ObjectNode json = RegistryJson.object()
                .put("name", token.name())
                .put(token.role().isEmpty() ? "user" : "role", token.role().isEmpty() ? token.user() : token.role())
                .put("created", token.created().toString());
        if (!token.creator().isEmpty()) {
            json.put("createdBy", token.creator());
            // This field adds a column to 'kvctl token list', so it must not appear for more tokens than at level 3.
            Rights creator = replica.accounts().permissionsOf(token.creator());
            if (token.isPipeline() || (!token.role().isEmpty() && (creator == null || !creator.isRoot()))) {
                json.put("creator", token.creator());
            }
        }
        if (token.isPipeline()) {
            json.put("pipeline", true);
        }
        if (!token.scope().isDefault()) {
            json.put("namespace", token.scope().namespace())
                    .put("group", token.scope().group());
        }
        if (token.lastUsed() != null) {
            json.put("lastUsed", token.lastUsed().toString());
        }
        return expires == null
                ? json
                : json.put("expires", expires.toString())
                        .put("expired", !expires.isAfter(clock.instant()))
                        .put("expiresSoon", ApiTokens.expiresSoon(expires.toEpochMilli(), clock.millis()));
    }

    private CompletionStage<WebResponse> listAnonymous(WebRequest request) {
        return anonymous.list(request.caller()).thenApply(roles -> {
            ObjectNode json = RegistryJson.object();
            ObjectNode byProtocol = json.putObject("roles");
            roles.forEach((protocol, role) -> byProtocol.put(protocol.label(), role));
            return respond(200, json);
        });
    }

    private CompletionStage<WebResponse> setAnonymous(WebRequest request) {
        Protocol protocol = protocol(request);
        return bodies.parse(request, body -> {
            RegistryJson.rejectUnknownFields(body, List.of("role"));
            String role = text(body, "role").orElse("");
            if (role.isEmpty()) {
                throw new WebException(400, "'role' is missing");
            }
            return explained(noContent(anonymous.set(request.caller(), protocol, role)), "");
        });
    }

    private CompletionStage<WebResponse> removeAnonymous(WebRequest request) {
        return explained(
                noContent(anonymous.remove(request.caller(), protocol(request))),
                "this protocol has no anonymous role");
    }

    private static Protocol protocol(WebRequest request) {
        return Protocol.labeled(request.parameter("protocol"))
                .orElseThrow(() -> new WebException(
                        400,
                        "the protocol must be one of "
                                + Arrays.stream(Protocol.values())
                                        .map(Protocol::label)
                                        .collect(Collectors.joining(", "))));
    }

    private static WebResponse respond(int status, JsonNode json) {
        return WebResponse.json(status, json.toString());
    }

    private static CompletionStage<WebResponse> noContent(CompletionStage<?> change) {
        return change.thenApply(done -> WebResponse.empty(204));
    }

    /** Replaces the store's errors, which speak of users and permissions, with ones in the terms of this API. */
    private static CompletionStage<WebResponse> explained(CompletionStage<WebResponse> stage, String ifUserNotFound) {
        return stage.exceptionallyCompose(failure -> {
            if (!(Failures.unwrap(failure) instanceof RefusedException refused)) {
                return CompletableFuture.failedFuture(failure);
            }
            return CompletableFuture.failedFuture(
                    switch (refused.reason()) {
                        case ROLE_NOT_FOUND ->
                            new WebException(404, "the role does not exist; create it with kvctl role add");
                        case PERMISSION_NOT_GRANTED ->
                            new WebException(404, "the role has no grant of exactly this resource");
                        case USER_NOT_FOUND -> new WebException(404, ifUserNotFound);
                        case USER_EXISTS -> new WebException(409, "a token or user with this name already exists");
                        // The feature level rises when all members have started with this release.
                        case NOT_CAPABLE -> new WebException(503, String.valueOf(refused.getMessage()));
                        default -> refused;
                    });
        });
    }
}
