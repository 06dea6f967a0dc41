package io.fairlead.kv;

import static io.fairlead.kv.TestStore.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.fairlead.kv.auth.Accounts;
import io.fairlead.kv.auth.Need;
import io.fairlead.kv.proto.AlarmRequest;
import io.fairlead.kv.proto.AuthDisableRequest;
import io.fairlead.kv.proto.AuthRoleAddRequest;
import io.fairlead.kv.proto.AuthRoleDeleteRequest;
import io.fairlead.kv.proto.AuthRoleGrantPermissionRequest;
import io.fairlead.kv.proto.AuthRoleRevokePermissionRequest;
import io.fairlead.kv.proto.AuthUserAddRequest;
import io.fairlead.kv.proto.AuthUserChangePasswordRequest;
import io.fairlead.kv.proto.AuthUserDeleteRequest;
import io.fairlead.kv.proto.AuthUserGrantRoleRequest;
import io.fairlead.kv.proto.AuthUserRevokeRoleRequest;
import io.fairlead.kv.proto.ChangeAuthRequest;
import io.fairlead.kv.proto.CompactionRequest;
import io.fairlead.kv.proto.Compare;
import io.fairlead.kv.proto.DeleteRangeRequest;
import io.fairlead.kv.proto.EnableAuth;
import io.fairlead.kv.proto.LeaseGrantRequest;
import io.fairlead.kv.proto.LeaseRevokeRequest;
import io.fairlead.kv.proto.Permission;
import io.fairlead.kv.proto.PutRequest;
import io.fairlead.kv.proto.RangeRequest;
import io.fairlead.kv.proto.RequestOp;
import io.fairlead.kv.proto.TxnRequest;
import io.fairlead.kv.proto.UserAddOptions;
import io.fairlead.raft.spi.Command;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the management of users, roles and permissions, and the authorization of commands. */
class AuthTest {
    private static final String HASH =
            Base64.getEncoder().encodeToString(bytes("a hash").toByteArray());

    @TempDir
    Path directory;

    private TestStore store;

    @BeforeEach
    void open() {
        store = new TestStore(directory.resolve("kv"));
    }

    @AfterEach
    void close() {
        store.close();
    }

    private @Nullable KvError applyAuthChange(ChangeAuthRequest.Builder change) {
        return errorOf(store.apply(KvCommand.Kind.AUTH, change.build()));
    }

    private static @Nullable KvError errorOf(KvResult result) {
        return result.isError() ? result.error() : null;
    }

    private @Nullable KvError addUser(String name) {
        return applyAuthChange(ChangeAuthRequest.newBuilder()
                .setAddUser(AuthUserAddRequest.newBuilder().setName(name).setHashedPassword(HASH)));
    }

    private @Nullable KvError deleteUser(String name) {
        return applyAuthChange(ChangeAuthRequest.newBuilder()
                .setDeleteUser(AuthUserDeleteRequest.newBuilder().setName(name)));
    }

    private @Nullable KvError addRole(String name) {
        return applyAuthChange(ChangeAuthRequest.newBuilder()
                .setAddRole(AuthRoleAddRequest.newBuilder().setName(name)));
    }

    private @Nullable KvError deleteRole(String name) {
        return applyAuthChange(ChangeAuthRequest.newBuilder()
                .setDeleteRole(AuthRoleDeleteRequest.newBuilder().setRole(name)));
    }

    private @Nullable KvError grantRole(String user, String role) {
        return applyAuthChange(ChangeAuthRequest.newBuilder()
                .setGrantRole(
                        AuthUserGrantRoleRequest.newBuilder().setUser(user).setRole(role)));
    }

    private @Nullable KvError revokeRole(String user, String role) {
        return applyAuthChange(ChangeAuthRequest.newBuilder()
                .setRevokeRole(
                        AuthUserRevokeRoleRequest.newBuilder().setName(user).setRole(role)));
    }

    private @Nullable KvError grantPermission(String role, Permission.Type type, String key, String end) {
        return applyAuthChange(ChangeAuthRequest.newBuilder()
                .setGrantPermission(AuthRoleGrantPermissionRequest.newBuilder()
                        .setName(role)
                        .setPerm(Permission.newBuilder()
                                .setPermType(type)
                                .setKey(bytes(key))
                                .setRangeEnd(bytes(end)))));
    }

    private @Nullable KvError revokePermission(String role, String key, String end) {
        return applyAuthChange(ChangeAuthRequest.newBuilder()
                .setRevokePermission(AuthRoleRevokePermissionRequest.newBuilder()
                        .setRole(role)
                        .setKey(bytes(key))
                        .setRangeEnd(bytes(end))));
    }

    private @Nullable KvError enableAuth() {
        return applyAuthChange(
                ChangeAuthRequest.newBuilder().setEnable(EnableAuth.newBuilder().setTokenKey(bytes("secret"))));
    }

    private @Nullable KvError disableAuth() {
        return applyAuthChange(ChangeAuthRequest.newBuilder().setDisable(AuthDisableRequest.getDefaultInstance()));
    }

    private void enableAuthWithRootUser() {
        addUser("root");
        grantRole("root", "root");
        assertThat(enableAuth()).isNull();
    }

    /** Applies a command as the given user, with the current auth revision. Returns the error, or null on success. */
    private @Nullable KvError applyAsUser(String user, KvCommand.Kind kind, MessageLite request) {
        Command command = store.nextCommand(kind, request);
        long revision = store.store().accounts().state().getRevision();
        KvCommand.Origin origin = new KvCommand.Origin(0, 0, user, revision);
        return errorOf(store.stateMachine()
                .apply(new Command(command.index(), command.term(), KvCommand.encode(kind, origin, request), true)));
    }

    private @Nullable KvError putAsUser(String user, String key) {
        return applyAsUser(user, KvCommand.Kind.PUT, putRequest(key).build());
    }

    private static PutRequest.Builder putRequest(String key) {
        return PutRequest.newBuilder().setKey(bytes(key));
    }

    private static RangeRequest rangeRequest(String key, String end) {
        return RangeRequest.newBuilder()
                .setKey(bytes(key))
                .setRangeEnd(bytes(end))
                .build();
    }

    private Optional<KvError> readPermissionError(String user, String key, String end) {
        return store.store().refusal(user, Need.of(rangeRequest(key, end)));
    }

    @Nested
    class Management {
        @Test
        void authentication_requires_a_root_user_with_the_root_role() {
            assertThat(enableAuth()).isEqualTo(KvError.ROOT_USER_MISSING);
            addUser("root");
            assertThat(enableAuth()).isEqualTo(KvError.ROOT_ROLE_MISSING);
            grantRole("root", "root");
            assertThat(enableAuth()).isNull();
            assertThat(enableAuth()).isNull();

            assertThat(deleteUser("root")).isEqualTo(KvError.INVALID_AUTH_MANAGEMENT);
            assertThat(revokeRole("root", "root")).isEqualTo(KvError.INVALID_AUTH_MANAGEMENT);
            assertThat(deleteRole("root")).isEqualTo(KvError.INVALID_AUTH_MANAGEMENT);
        }

        @Test
        void empty_duplicate_and_overlong_names_are_rejected() {
            assertThat(addUser("")).isEqualTo(KvError.USER_EMPTY);
            assertThat(addRole("")).isEqualTo(KvError.ROLE_EMPTY);
            assertThat(addUser("ann")).isNull();
            assertThat(addUser("ann")).isEqualTo(KvError.USER_EXISTS);
            assertThat(addRole("reader")).isNull();
            assertThat(addRole("reader")).isEqualTo(KvError.ROLE_EXISTS);
            assertThat(addUser("n".repeat(1025))).isEqualTo(KvError.NAME_TOO_LONG);
        }

        @Test
        void missing_user_role_or_permission_returns_a_specific_error() {
            addUser("ann");
            addRole("reader");

            assertThat(grantRole("bob", "reader")).isEqualTo(KvError.USER_NOT_FOUND);
            assertThat(grantRole("ann", "writer")).isEqualTo(KvError.ROLE_NOT_FOUND);
            assertThat(revokeRole("ann", "reader")).isEqualTo(KvError.ROLE_NOT_GRANTED);
            assertThat(revokePermission("reader", "a", "")).isEqualTo(KvError.PERMISSION_NOT_GRANTED);
            assertThat(deleteUser("bob")).isEqualTo(KvError.USER_NOT_FOUND);
            assertThat(deleteRole("writer")).isEqualTo(KvError.ROLE_NOT_FOUND);
        }

        @Test
        void permission_for_an_empty_key_range_is_rejected() {
            addRole("reader");

            assertThat(grantPermission("reader", Permission.Type.READ, "", "z"))
                    .isEqualTo(KvError.INVALID_AUTH_MANAGEMENT);
            assertThat(grantPermission("reader", Permission.Type.READ, "b", "a"))
                    .isEqualTo(KvError.INVALID_AUTH_MANAGEMENT);
            assertThat(grantPermission("reader", Permission.Type.READ, "b", "\0"))
                    .isNull();
        }

        @Test
        void granting_the_same_range_again_replaces_the_permission_type() {
            addRole("reader");
            grantPermission("reader", Permission.Type.READ, "b", "c");
            grantPermission("reader", Permission.Type.READ, "a", "");
            grantPermission("reader", Permission.Type.READWRITE, "b", "c");

            assertThat(Objects.requireNonNull(store.store().accounts().role("reader"))
                            .getKeyPermissionList())
                    .extracting(permission -> permission.getKey().toStringUtf8(), Permission::getPermType)
                    .containsExactly(tuple("a", Permission.Type.READ), tuple("b", Permission.Type.READWRITE));
        }

        @Test
        void deleted_role_is_revoked_from_its_users() {
            addUser("ann");
            addRole("reader");
            grantRole("ann", "reader");
            deleteRole("reader");

            assertThat(Objects.requireNonNull(store.store().accounts().user("ann"))
                            .getRolesList())
                    .isEmpty();
        }

        /** The auth revision must advance as in etcd, because clients compare the value that AuthStatus returns. */
        @Test
        void every_change_except_enabling_auth_increments_the_auth_revision() {
            assertThat(authRevision()).isEqualTo(1);
            enableAuthWithRootUser();
            assertThat(authRevision()).isEqualTo(3);
            addUser("root");
            assertThat(authRevision()).isEqualTo(3);
            disableAuth();
            assertThat(authRevision()).isEqualTo(4);
        }

        private long authRevision() {
            return store.store().accounts().state().getRevision();
        }

        @Test
        void password_change_has_no_effect_on_a_passwordless_user() {
            applyAuthChange(ChangeAuthRequest.newBuilder()
                    .setAddUser(AuthUserAddRequest.newBuilder()
                            .setName("ann")
                            .setOptions(UserAddOptions.newBuilder().setNoPassword(true))));
            applyAuthChange(ChangeAuthRequest.newBuilder()
                    .setChangePassword(AuthUserChangePasswordRequest.newBuilder()
                            .setName("ann")
                            .setHashedPassword(HASH)));

            assertThat(Objects.requireNonNull(store.store().accounts().user("ann"))
                            .getPassword())
                    .isEqualTo(ByteString.EMPTY);
        }
    }

    @Nested
    class Authorization {
        @BeforeEach
        void enableAuthWithTestUsers() {
            addRole("a-to-m");
            grantPermission("a-to-m", Permission.Type.READWRITE, "a", "m");
            addRole("x-writer");
            grantPermission("x-writer", Permission.Type.WRITE, "x", "");
            addUser("ann");
            grantRole("ann", "a-to-m");
            grantRole("ann", "x-writer");
            addUser("bob");
            enableAuthWithRootUser();
        }

        @Test
        void put_requires_write_permission_on_the_key() {
            assertThat(putAsUser("ann", "b")).isNull();
            assertThat(putAsUser("ann", "m")).isEqualTo(KvError.PERMISSION_DENIED);
            assertThat(putAsUser("bob", "b")).isEqualTo(KvError.PERMISSION_DENIED);
            assertThat(putAsUser("nobody", "b")).isEqualTo(KvError.PERMISSION_DENIED);
            assertThat(putAsUser("", "b")).isEqualTo(KvError.USER_EMPTY);
            assertThat(putAsUser("root", "m")).isNull();
            assertThat(store.get("b").getKvs(0).getVersion()).isEqualTo(1);
        }

        @Test
        void returning_the_previous_value_requires_read_permission() {
            assertThat(putAsUser("ann", "x")).isNull();
            assertThat(applyAsUser(
                            "ann",
                            KvCommand.Kind.PUT,
                            putRequest("x").setPrevKv(true).build()))
                    .isEqualTo(KvError.PERMISSION_DENIED);
            assertThat(applyAsUser(
                            "ann",
                            KvCommand.Kind.DELETE_RANGE,
                            DeleteRangeRequest.newBuilder()
                                    .setKey(bytes("x"))
                                    .setPrevKv(true)
                                    .build()))
                    .isEqualTo(KvError.PERMISSION_DENIED);
        }

        @Test
        void transaction_requires_permissions_for_its_comparisons_and_both_branches() {
            TxnRequest allowed = TxnRequest.newBuilder()
                    .addCompare(Compare.newBuilder().setKey(bytes("a")))
                    .addSuccess(RequestOp.newBuilder().setRequestPut(putRequest("b")))
                    .build();
            TxnRequest nested = TxnRequest.newBuilder()
                    .addSuccess(RequestOp.newBuilder()
                            .setRequestTxn(TxnRequest.newBuilder()
                                    .addFailure(RequestOp.newBuilder().setRequestRange(rangeRequest("n", "")))))
                    .build();

            assertThat(applyAsUser("ann", KvCommand.Kind.TXN, allowed)).isNull();
            assertThat(applyAsUser(
                            "ann",
                            KvCommand.Kind.TXN,
                            allowed.toBuilder()
                                    .addCompare(Compare.newBuilder().setKey(bytes("x")))
                                    .build()))
                    .isEqualTo(KvError.PERMISSION_DENIED);
            assertThat(applyAsUser("ann", KvCommand.Kind.TXN, nested)).isEqualTo(KvError.PERMISSION_DENIED);
        }

        @Test
        void revoking_a_lease_requires_write_permission_on_all_its_keys() {
            LeaseGrantRequest lease =
                    LeaseGrantRequest.newBuilder().setID(7).setTTL(60).build();
            LeaseRevokeRequest end = LeaseRevokeRequest.newBuilder().setID(7).build();
            assertThat(applyAsUser("bob", KvCommand.Kind.LEASE_GRANT, lease)).isNull();
            assertThat(applyAsUser(
                            "ann",
                            KvCommand.Kind.PUT,
                            putRequest("b").setLease(7).build()))
                    .isNull();
            assertThat(applyAsUser("bob", KvCommand.Kind.LEASE_REVOKE, end)).isEqualTo(KvError.PERMISSION_DENIED);

            assertThat(applyAsUser(
                            "root",
                            KvCommand.Kind.PUT,
                            putRequest("n").setLease(7).build()))
                    .isNull();
            assertThat(applyAsUser(
                            "ann",
                            KvCommand.Kind.PUT,
                            putRequest("c").setLease(7).build()))
                    .as("attaching a key requires write permission on the other keys of the lease")
                    .isEqualTo(KvError.PERMISSION_DENIED);
            assertThat(applyAsUser("ann", KvCommand.Kind.LEASE_REVOKE, end)).isEqualTo(KvError.PERMISSION_DENIED);
            assertThat(applyAsUser("root", KvCommand.Kind.LEASE_REVOKE, end)).isNull();
        }

        @Test
        void compaction_alarms_and_auth_changes_require_root() {
            CompactionRequest compaction =
                    CompactionRequest.newBuilder().setRevision(1).build();
            AlarmRequest alarm = AlarmRequest.newBuilder()
                    .setAction(AlarmRequest.AlarmAction.DEACTIVATE)
                    .build();

            assertThat(applyAsUser("ann", KvCommand.Kind.COMPACTION, compaction))
                    .isEqualTo(KvError.PERMISSION_DENIED);
            assertThat(applyAsUser("ann", KvCommand.Kind.ALARM, alarm)).isEqualTo(KvError.PERMISSION_DENIED);
            assertThat(applyAsUser("ann", KvCommand.Kind.AUTH, ChangeAuthRequest.getDefaultInstance()))
                    .isEqualTo(KvError.PERMISSION_DENIED);
            assertThat(applyAsUser("root", KvCommand.Kind.COMPACTION, compaction))
                    .isNull();
        }

        @Test
        void read_requires_read_permission_on_the_whole_range() {
            assertThat(readPermissionError("ann", "a", "m")).isEmpty();
            assertThat(readPermissionError("ann", "a", "n")).contains(KvError.PERMISSION_DENIED);
            assertThat(readPermissionError("ann", "x", "")).contains(KvError.PERMISSION_DENIED);
            assertThat(readPermissionError("", "a", "")).contains(KvError.USER_EMPTY);
            assertThat(readPermissionError("root", "\0", "\0")).isEmpty();
        }

        @Test
        void revoking_a_role_takes_effect_immediately() {
            assertThat(putAsUser("ann", "b")).isNull();
            revokeRole("ann", "a-to-m");
            assertThat(putAsUser("ann", "b")).isEqualTo(KvError.PERMISSION_DENIED);
            assertThat(readPermissionError("ann", "a", "")).contains(KvError.PERMISSION_DENIED);
        }

        @Test
        void anonymous_requests_are_allowed_after_auth_is_disabled() {
            disableAuth();

            assertThat(putAsUser("", "b")).isNull();
            assertThat(readPermissionError("", "a", "\0")).isEmpty();
        }

        /** Members propose commands for sessions, lease expiry and consistency checks without a user. */
        @Test
        void internal_commands_bypass_permission_checks() {
            assertThat(errorOf(store.apply(KvCommand.Kind.PUT, putRequest("n").build())))
                    .isNull();
        }
    }

    @Nested
    class Persistence {
        /** The consistency check must detect a member whose users differ from those of the other members. */
        @Test
        void adding_a_user_changes_the_store_hash() {
            long before = store.store().hash();
            addUser("ann");

            assertThat(store.store().hash()).isNotEqualTo(before);
        }

        @Test
        void users_and_roles_survive_restart_and_snapshot_restore() throws IOException {
            addRole("reader");
            grantPermission("reader", Permission.Type.READ, "a", "b");
            addUser("ann");
            grantRole("ann", "reader");
            enableAuthWithRootUser();
            store.reopen();
            assertThat(readPermissionError("ann", "a", "b")).isEmpty();
            assertThat(putAsUser("ann", "a")).isEqualTo(KvError.PERMISSION_DENIED);

            byte[] snapshot = store.snapshot();
            try (TestStore other = new TestStore(directory.resolve("other"))) {
                other.restore(snapshot, store.lastLogIndex());
                Accounts accounts = other.store().accounts();

                assertThat(accounts.isEnabled()).isTrue();
                assertThat(accounts.users())
                        .containsExactlyElementsOf(store.store().accounts().users());
                assertThat(other.store().refusal("ann", Need.of(rangeRequest("a", "b"))))
                        .isEmpty();
                assertThat(other.store().refusal("", Need.of(rangeRequest("a", "b"))))
                        .contains(KvError.USER_EMPTY);
            }
        }
    }
}
