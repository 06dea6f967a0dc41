package io.fairlead.chaos.real.workload;

import static io.fairlead.chaos.real.workload.ByteSequences.bytes;

import io.etcd.jetcd.Auth;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.auth.Permission;
import io.etcd.jetcd.common.exception.ErrorCode;
import io.etcd.jetcd.common.exception.EtcdExceptionFactory;
import io.fairlead.chaos.history.HistoryModel;
import io.fairlead.chaos.real.ClientSession;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Grants and revokes roles while the users write keys that require them, and root lists the users' roles. Each pair of
 * user and role is checked as a linearizable register: every member must accept a write exactly when the user has the
 * role. The last user is never granted a role.
 */
final class RoleWorkload extends ModelWorkload {
    private static final String USE_ROLE = "write as a user";
    private static final String LIST_ROLES = "list roles";
    private static final String CHANGE_ROLE = "grant or revoke";
    private static final int USERS = 4;
    private static final List<String> ROLES = List.of("role0", "role1");

    RoleWorkload() {
        super(HistoryModel.REGISTER, "linearizability");
    }

    @Override
    public void setUp(ClientSession session) throws Exception {
        try (Client client = session.connectEtcdClient()) {
            Auth auth = client.getAuthClient();
            for (String role : ROLES) {
                auth.roleAdd(bytes(role)).get();
                auth.roleGrantPermission(bytes(role), bytes(role), ByteSequence.EMPTY, Permission.Type.READWRITE)
                        .get();
            }
            for (int user = 0; user < USERS; user++) {
                auth.userAdd(bytes(userName(user)), bytes(userName(user))).get();
            }
        }
        session.cluster().enableAuthentication();
    }

    private static String userName(int user) {
        return "u" + user;
    }

    /** Connects to the session's member as the given user, whose password equals the name. */
    private static Client connectAsUser(ClientSession session, String user) {
        return ClientSession.etcdClientBuilder(session.assignedMember())
                .user(bytes(user))
                .password(bytes(user))
                .build();
    }

    @Override
    public void runClient(ClientSession session) throws Exception {
        String user = userName(session.clientIndex() % USERS);
        boolean managesRoles = session.clientIndex() < USERS - 1;
        Client root = session.connectEtcdClient();
        try (Client client = connectAsUser(session, user)) {
            while (session.isRunning()) {
                String role = ROLES.get(session.random().nextInt(ROLES.size()));
                if (session.random().nextBoolean()) {
                    recordRoleRead(session, USE_ROLE, user, role, () -> tryWrite(client, role));
                } else {
                    Client current = root;
                    Boolean hasRole = recordRoleRead(
                            session, LIST_ROLES, user, role, () -> queryUserHasRole(current, user, role));
                    if (hasRole == null) {
                        // A restart ends old tokens, and jetcd does not log in again for calls of the Auth service.
                        root.close();
                        root = session.connectEtcdClient();
                    } else if (managesRoles && session.random().nextBoolean()) {
                        grantOrRevoke(session, root.getAuthClient(), user, role, !hasRole);
                    }
                }
            }
        } finally {
            root.close();
        }
    }

    private static @Nullable Boolean recordRoleRead(
            ClientSession session,
            String operation,
            String user,
            String role,
            Supplier<CompletableFuture<Boolean>> hasRole)
            throws Exception {
        return session.callAndRecord(
                        Map.of("f", "read", "op", operation, "key", user + " as " + role),
                        hasRole,
                        RoleWorkload::toHistoryValueField)
                .orElse(null);
    }

    private static void grantOrRevoke(ClientSession session, Auth auth, String user, String role, boolean grants)
            throws Exception {
        Map<String, @Nullable Object> requestFields = new HashMap<>(toHistoryValueField(grants));
        requestFields.put("f", "write");
        requestFields.put("op", CHANGE_ROLE);
        requestFields.put("key", user + " as " + role);
        session.callAndRecord(
                requestFields,
                () -> grants
                        ? auth.userGrantRole(bytes(user), bytes(role)).thenApply(done -> true)
                        : auth.userRevokeRole(bytes(user), bytes(role)).thenApply(done -> true),
                done -> Map.of());
    }

    private static CompletableFuture<Boolean> queryUserHasRole(Client root, String user, String role) {
        return root.getAuthClient()
                .userGet(bytes(user))
                .thenApply(response -> response.getRoles().contains(role));
    }

    private static CompletableFuture<Boolean> tryWrite(Client client, String role) {
        return client.getKVClient().put(bytes(role), bytes("")).handle((done, failure) -> {
            if (failure != null && !isPermissionDenied(failure)) {
                throw new CompletionException(failure);
            }
            return failure == null;
        });
    }

    private static boolean isPermissionDenied(Throwable failure) {
        return EtcdExceptionFactory.toEtcdException(failure).getErrorCode() == ErrorCode.PERMISSION_DENIED;
    }

    /** Encodes role membership for the history. A missing role is null, like a register that was never written. */
    private static Map<String, @Nullable Object> toHistoryValueField(boolean hasRole) {
        return Collections.singletonMap("value", hasRole ? true : null);
    }

    @Override
    public Set<String> requiredOperations() {
        return Set.of(USE_ROLE, LIST_ROLES, CHANGE_ROLE);
    }
}
