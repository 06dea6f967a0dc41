package io.fairlead.cli.kvctl.command;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import io.fairlead.cli.kvctl.client.HttpApiClient;
import io.fairlead.cli.kvctl.client.RequestRange;
import io.fairlead.cli.kvctl.common.CommandException;
import io.fairlead.cli.kvctl.common.LosslessUtf8;
import io.fairlead.cli.kvctl.output.CommandResult;
import io.fairlead.cli.kvctl.output.Escapes;
import io.fairlead.cli.kvctl.output.FieldPrinter;
import io.fairlead.cli.kvctl.output.Terminal;
import io.fairlead.kv.proto.AuthRoleAddRequest;
import io.fairlead.kv.proto.AuthRoleAddResponse;
import io.fairlead.kv.proto.AuthRoleDeleteRequest;
import io.fairlead.kv.proto.AuthRoleDeleteResponse;
import io.fairlead.kv.proto.AuthRoleGetRequest;
import io.fairlead.kv.proto.AuthRoleGetResponse;
import io.fairlead.kv.proto.AuthRoleGrantPermissionRequest;
import io.fairlead.kv.proto.AuthRoleGrantPermissionResponse;
import io.fairlead.kv.proto.AuthRoleListRequest;
import io.fairlead.kv.proto.AuthRoleListResponse;
import io.fairlead.kv.proto.AuthRoleRevokePermissionRequest;
import io.fairlead.kv.proto.AuthRoleRevokePermissionResponse;
import io.fairlead.kv.proto.Permission;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Implements the {@code kvctl role} command. */
@Command(name = "role", description = "Manages roles, which grant access to services, documents, znodes and keys.")
public final class RoleCommands {
    private final CommandContext session;

    public RoleCommands(CommandContext session) {
        this.session = session;
    }

    private <A extends Message> A sendAuthRequest(String method, Message request, Parser<A> parser) {
        return session.client().callAtMostOnce("etcdserverpb.Auth/" + method, request, parser);
    }

    @Command(description = "Creates a role without permissions.", footer = "  kvctl role add orders")
    void add(@Parameters(paramLabel = "ROLE", description = "The name of the role.") String role) {
        AuthRoleAddRequest request =
                AuthRoleAddRequest.newBuilder().setName(role).build();
        session.print(CommandResult.ofLine(
                sendAuthRequest("RoleAdd", request, AuthRoleAddResponse.parser()), "Role " + role + " created"));
    }

    @Command(description = "Deletes a role.", footer = "  kvctl role delete orders")
    void delete(@Parameters(paramLabel = "ROLE", description = "The name of the role.") String role) {
        AuthRoleDeleteRequest request =
                AuthRoleDeleteRequest.newBuilder().setRole(role).build();
        session.print(CommandResult.ofLine(
                sendAuthRequest("RoleDelete", request, AuthRoleDeleteResponse.parser()), "Role " + role + " deleted"));
    }

    @Command(description = "Shows the permissions of a role.", footer = "  kvctl role get orders")
    void get(@Parameters(paramLabel = "ROLE", description = "The name of the role.") String role) {
        session.print(new PermissionsResult(
                role,
                session.client()
                        .callIdempotent(
                                "etcdserverpb.Auth/RoleGet",
                                AuthRoleGetRequest.newBuilder().setRole(role).build(),
                                AuthRoleGetResponse.parser())));
    }

    @Command(description = "Lists all roles.", footer = "  kvctl role list")
    void list() {
        AuthRoleListResponse roles = session.client()
                .callIdempotent(
                        "etcdserverpb.Auth/RoleList",
                        AuthRoleListRequest.getDefaultInstance(),
                        AuthRoleListResponse.parser());
        session.print(new CommandResult() {
            @Override
            public void printSimple(Terminal terminal) {
                roles.getRolesList().forEach(terminal::println);
            }

            @Override
            public void printFields(FieldPrinter fields) {
                fields.printHeader(roles);
                fields.printValue(
                        "Roles",
                        roles.getRolesList().stream()
                                .map(role -> Escapes.quoted(LosslessUtf8.encode(role)))
                                .collect(Collectors.joining(" ")));
            }

            @Override
            public Object toJson() {
                return roles;
            }
        });
    }

    @Command(
            description = "Grants a role access to a resource in all protocols. Write access includes reading. An"
                    + " earlier grant of the same resource is replaced.",
            footer = {
                "  kvctl role grant orders write service 'orders-*' --namespace prod",
                "  kvctl role grant orders read document shared.yml",
                "  kvctl role grant orders-admins admin namespace orders",
                "  kvctl role grant orders write znode /services/orders"
            })
    void grant(
            @Parameters(index = "0", paramLabel = "ROLE", description = "The name of the role.") String role,
            @Parameters(
                            index = "1",
                            paramLabel = "read|write|approve|admin",
                            description =
                                    "The access to allow; each includes those before it. Once a role has approve, other writers no longer approve"
                                            + " change requests for these documents. admin allows managing access to one namespace.")
                    String access,
            @Parameters(index = "2", paramLabel = "TYPE", description = ResourceArguments.TYPES) String type,
            @Parameters(
                            index = "3..*",
                            arity = "0..*",
                            paramLabel = "NAME",
                            hideParamSyntax = true,
                            description = ResourceArguments.NAME)
                    @Nullable List<String> names,
            @Option(
                            names = "--delegate",
                            description = "Let the namespace administrators who manage the role pass this grant on,"
                                    + " although it is outside their namespace.")
                    boolean isDelegated,
            @Mixin ResourceArguments resource) {
        if (!isDelegated && resource.detectEtcdKeyRange(type, names, session.terminal())) {
            grantPermission(
                    role, access, type, names == null ? null : names.get(0), resource.isPrefix, resource.isFromKey);
            return;
        }
        ObjectNode request = resource.toJson(type, names, "grant-permission", session.terminal());
        if (isDelegated) {
            request.put("delegate", true);
        }
        AccessApi api = new AccessApi(session);
        JsonNode grant = api.sendWriteRequest("POST", grantsPath(role), request.put("access", access));
        api.printSingleResult(
                grant,
                "Role " + role + " may "
                        + grant.path("access")
                                .asText()
                                .replace("admin", "administer")
                                .replace("approve", "write and approve")
                        + " " + ResourceArguments.describe(grant));
    }

    @Command(
            description = "Revokes a grant from a role. Specify the resource exactly as it was granted.",
            footer = "  kvctl role revoke orders service 'orders-*' --namespace prod")
    void revoke(
            @Parameters(index = "0", paramLabel = "ROLE", description = "The name of the role.") String role,
            @Parameters(index = "1", paramLabel = "TYPE", description = ResourceArguments.TYPES) String type,
            @Parameters(
                            index = "2..*",
                            arity = "0..*",
                            paramLabel = "NAME",
                            hideParamSyntax = true,
                            description = ResourceArguments.NAME)
                    @Nullable List<String> names,
            @Mixin ResourceArguments resource) {
        if (resource.detectEtcdKeyRange(type, names, session.terminal())) {
            revokePermission(role, type, names == null ? null : names.get(0), resource.isPrefix, resource.isFromKey);
            return;
        }
        if (type.matches("read|write|approve|admin")) {
            throw CommandException.badArguments("'role revoke' removes the whole grant: omit '" + type
                    + "'\n  to keep read access, grant it again with 'read'");
        }
        ObjectNode fields = resource.toJson(type, names, "revoke-permission", session.terminal());
        String query = fields.propertyStream()
                .map(field -> field.getKey() + "="
                        + HttpApiClient.urlEncode(field.getValue().asText()))
                .collect(Collectors.joining("&"));
        AccessApi api = new AccessApi(session);
        api.sendWriteRequest("DELETE", grantsPath(role) + "?" + query, null);
        api.printSingleResult(
                fields, "Grant of " + ResourceArguments.describe(fields) + " is revoked from role " + role);
    }

    @Command(
            description =
                    "Lists the grants of a role as the arguments of 'role grant', and its other permissions on keys.",
            footer = "  kvctl role grants orders")
    void grants(@Parameters(paramLabel = "ROLE", description = "The name of the role.") String role) {
        AccessApi api = new AccessApi(session);
        JsonNode all = api.get(grantsPath(role));
        List<JsonNode> rows = Stream.concat(
                        all.path("grants").valueStream(),
                        all.path("keyPermissions").valueStream().map(RoleCommands::toKeyPermissionRow))
                .toList();
        api.printLines(all, rows, RoleCommands::formatGrantLine, "access", "type", "name", "namespace", "group");
    }

    private static String formatGrantLine(JsonNode row) {
        String resource =
                row.has("key") ? "etcd keys " + row.path("name").asText() : ResourceArguments.toShellArguments(row);
        return Escapes.singleLine(LosslessUtf8.encode(row.path("access").asText() + " " + resource));
    }

    private static JsonNode toKeyPermissionRow(JsonNode permission) {
        String key = permission.path("key").asText().replace("\0", "");
        String end = permission.path("rangeEnd").asText();
        String range = end.isEmpty() ? key : "[" + key + ", " + (end.equals("\0") ? "<open ended>" : end + ")");
        return permission.<ObjectNode>deepCopy().put("type", "etcd keys").put("name", range);
    }

    private static String grantsPath(String role) {
        return "/roles/" + AccessApi.encodePathSegment("ROLE", role) + "/grants";
    }

    @Command(
            name = "grant-permission",
            description = "Grants a role permission to read or write a key or a range of keys.",
            footer = {
                "  kvctl role grant-permission orders readwrite --prefix /orders/",
                "  kvctl role grant-permission orders read /config/orders.yaml"
            })
    void grantPermission(
            @Parameters(paramLabel = "ROLE", description = "The name of the role.") String role,
            @Parameters(paramLabel = "read|write|readwrite", description = "The type of permission.") String type,
            @Parameters(paramLabel = "KEY", description = "The key, or the first key of the range if END is given.")
                    String key,
            @Parameters(paramLabel = "END", arity = "0..1", description = "The end of the key range (exclusive).")
                    @Nullable String end,
            @Option(names = "--prefix", description = "Select all keys that have KEY as their prefix.") boolean prefix,
            @Option(
                            names = "--from-key",
                            description = "Select all keys that are greater than or equal to KEY in byte order.")
                    boolean fromKey) {
        RequestRange range = permissionRange(key, end, prefix, fromKey);
        AuthRoleGrantPermissionRequest request = AuthRoleGrantPermissionRequest.newBuilder()
                .setName(role)
                .setPerm(Permission.newBuilder()
                        .setPermType(parsePermissionType(type))
                        .setKey(range.key())
                        .setRangeEnd(range.end()))
                .build();
        session.print(CommandResult.ofLine(
                sendAuthRequest("RoleGrantPermission", request, AuthRoleGrantPermissionResponse.parser()),
                "Role " + role + " updated"));
    }

    private static Permission.Type parsePermissionType(String type) {
        return switch (type.toUpperCase(Locale.ROOT)) {
            case "READ" -> Permission.Type.READ;
            case "WRITE" -> Permission.Type.WRITE;
            case "READWRITE" -> Permission.Type.READWRITE;
            default ->
                throw CommandException.badArguments(
                        "invalid permission type: " + type + "\n  use read, write or readwrite");
        };
    }

    /**
     * Builds the key range of a permission. The empty key cannot exist, so it is replaced by the lowest possible key.
     */
    private static RequestRange permissionRange(String key, @Nullable String end, boolean prefix, boolean fromKey) {
        RequestRange range = RequestRange.of(key, end, prefix, fromKey);
        return key.isEmpty() ? new RequestRange(RequestRange.OPEN, range.end()) : range;
    }

    @Command(
            name = "revoke-permission",
            description = "Revokes a permission from a role. Specify the key or range exactly as it was granted.",
            footer = "  kvctl role revoke-permission orders --prefix /orders/")
    void revokePermission(
            @Parameters(paramLabel = "ROLE", description = "The name of the role.") String role,
            @Parameters(paramLabel = "KEY", description = "The key, or the first key of the range if END is given.")
                    String key,
            @Parameters(paramLabel = "END", arity = "0..1", description = "The end of the key range (exclusive).")
                    @Nullable String end,
            @Option(names = "--prefix", description = "Select all keys that have KEY as their prefix.") boolean prefix,
            @Option(
                            names = "--from-key",
                            description = "Select all keys that are greater than or equal to KEY in byte order.")
                    boolean fromKey) {
        RequestRange range = permissionRange(key, end, prefix, fromKey);
        AuthRoleRevokePermissionRequest request = AuthRoleRevokePermissionRequest.newBuilder()
                .setRole(role)
                .setKey(range.key())
                .setRangeEnd(range.end())
                .build();
        String keys = range.end().isEmpty()
                ? "key " + key
                : "range [" + key + ", "
                        + (range.isOpenEnded() ? "<open ended>" : LosslessUtf8.decode(range.end()) + ")");
        session.print(CommandResult.ofLine(
                sendAuthRequest("RoleRevokePermission", request, AuthRoleRevokePermissionResponse.parser()),
                "Permission of " + keys + " is revoked from role " + role));
    }
}
