package io.fairlead.chaos.real.workload;

import static io.fairlead.chaos.real.workload.Texts.bytes;

import io.etcd.jetcd.Auth;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.auth.Permission;
import io.etcd.jetcd.common.exception.ErrorCode;
import io.etcd.jetcd.common.exception.EtcdExceptionFactory;
import io.fairlead.chaos.check.Verdict;
import io.fairlead.chaos.history.HistoryModel;
import io.fairlead.chaos.real.Journal;
import io.fairlead.chaos.real.Session;
import io.fairlead.chaos.real.Workload;
import java.io.IOException;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Grants and revokes roles while the users write keys that require them, and root lists the users' roles. Each pair of
 * user and role is checked as a linearizable register: every member must accept a write exactly when the user has the
 * role. The last user is never granted a role.
 */
final class Roles implements Workload {
    private static final int USERS = 4;
    private static final List<String> ROLES = List.of("role0", "role1");

    @Override
    public void prepare(Session session) throws Exception {
        try (Client client = session.connect()) {
            Auth auth = client.getAuthClient();
            for (String role : ROLES) {
                auth.roleAdd(bytes(role)).get();
                auth.roleGrantPermission(bytes(role), bytes(role), ByteSequence.EMPTY, Permission.Type.READWRITE)
                        .get();
            }
            for (int user = 0; user < USERS; user++) {
                auth.userAdd(bytes(name(user)), bytes(name(user))).get();
            }
        }
        session.cluster().enableAuthentication();
    }

    private static String name(int user) {
        return "u" + user;
    }

    /** Connects to the session's member as the given user, whose password equals the name. */
    private static Client connect(Session session, String user) {
        return Session.etcd(session.home())
                .user(bytes(user))
                .password(bytes(user))
                .build();
    }

    @Override
    public void work(Session session) throws Exception {
        String user = name(session.number() % USERS);
        boolean hasCharge = session.number() < USERS - 1;
        try (Client root = session.connect();
                Client client = connect(session, user)) {
            while (session.goesOn()) {
                String role = ROLES.get(session.random().nextInt(ROLES.size()));
                if (session.random().nextBoolean()) {
                    read(session, user, role, () -> mayWrite(client, role));
                } else {
                    Boolean has = read(session, user, role, () -> has(root, user, role));
                    if (has != null && hasCharge && session.random().nextBoolean()) {
                        change(session, root.getAuthClient(), user, role, !has);
                    }
                }
            }
        }
    }

    private static @Nullable Boolean read(
            Session session, String user, String role, Supplier<CompletableFuture<Boolean>> has) throws Exception {
        return session.call(Map.of("f", "read", "key", user + " as " + role), has, Roles::value)
                .orElse(null);
    }

    private static void change(Session session, Auth auth, String user, String role, boolean grants) throws Exception {
        Map<String, @Nullable Object> asked = new HashMap<>(value(grants));
        asked.put("f", "write");
        asked.put("key", user + " as " + role);
        session.call(
                asked,
                () -> grants
                        ? auth.userGrantRole(bytes(user), bytes(role)).thenApply(done -> true)
                        : auth.userRevokeRole(bytes(user), bytes(role)).thenApply(done -> true),
                done -> Map.of());
    }

    private static CompletableFuture<Boolean> has(Client root, String user, String role) {
        return root.getAuthClient()
                .userGet(bytes(user))
                .thenApply(answer -> answer.getRoles().contains(role));
    }

    private static CompletableFuture<Boolean> mayWrite(Client client, String role) {
        return client.getKVClient().put(bytes(role), bytes("")).handle((done, failure) -> {
            if (failure != null && !isDenial(failure)) {
                throw new CompletionException(failure);
            }
            return failure == null;
        });
    }

    private static boolean isDenial(Throwable failure) {
        return EtcdExceptionFactory.toEtcdException(failure).getErrorCode() == ErrorCode.PERMISSION_DENIED;
    }

    /** Encodes role membership for the history. A missing role is null, like a register that was never written. */
    private static Map<String, @Nullable Object> value(boolean has) {
        return Collections.singletonMap("value", has ? true : null);
    }

    @Override
    public String checkName() {
        return "linearizability";
    }

    @Override
    public Verdict judge(Journal journal) throws IOException {
        return journal.judge(HistoryModel.REGISTER);
    }
}
