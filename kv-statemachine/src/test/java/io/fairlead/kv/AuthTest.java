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

    private @Nullable KvError change(ChangeAuthRequest.Builder change) {
        return errorOf(store.apply(KvCommand.Kind.AUTH, change.build()));
    }

    private static @Nullable KvError errorOf(KvResult result) {
        return result.isError() ? result.error() : null;
    }

    private @Nullable KvError addUser(String name) {
        return change(ChangeAuthRequest.newBuilder()
                .setAddUser(AuthUserAddRequest.newBuilder().setName(name).setHashedPassword(HASH)));
    }

    private @Nullable KvError deleteUser(String name) {
        return change(ChangeAuthRequest.newBuilder()
                .setDeleteUser(AuthUserDeleteRequest.newBuilder().setName(name)));
    }

    private @Nullable KvError addRole(String name) {
        return change(ChangeAuthRequest.newBuilder()
                .setAddRole(AuthRoleAddRequest.newBuilder().setName(name)));
    }

    private @Nullable KvError deleteRole(String name) {
        return change(ChangeAuthRequest.newBuilder()
                .setDeleteRole(AuthRoleDeleteRequest.newBuilder().setRole(name)));
    }

    private @Nullable KvError grantRole(String user, String role) {
        return change(ChangeAuthRequest.newBuilder()
                .setGrantRole(
                        AuthUserGrantRoleRequest.newBuilder().setUser(user).setRole(role)));
    }

    private @Nullable KvError revokeRole(String user, String role) {
        return change(ChangeAuthRequest.newBuilder()
                .setRevokeRole(
                        AuthUserRevokeRoleRequest.newBuilder().setName(user).setRole(role)));
    }

    private @Nullable KvError grant(String role, Permission.Type type, String key, String end) {
        return change(ChangeAuthRequest.newBuilder()
                .setGrantPermission(AuthRoleGrantPermissionRequest.newBuilder()
                        .setName(role)
                        .setPerm(Permission.newBuilder()
                                .setPermType(type)
                                .setKey(bytes(key))
                                .setRangeEnd(bytes(end)))));
    }

    private @Nullable KvError revoke(String role, String key, String end) {
        return change(ChangeAuthRequest.newBuilder()
                .setRevokePermission(AuthRoleRevokePermissionRequest.newBuilder()
                        .setRole(role)
                        .setKey(bytes(key))
                        .setRangeEnd(bytes(end))));
    }

    private @Nullable KvError enable() {
        return change(
                ChangeAuthRequest.newBuilder().setEnable(EnableAuth.newBuilder().setTokenKey(bytes("secret"))));
    }

    private @Nullable KvError disable() {
        return change(ChangeAuthRequest.newBuilder().setDisable(AuthDisableRequest.getDefaultInstance()));
    }

    private void enableWithRoot() {
        addUser("root");
        grantRole("root", "root");
        assertThat(enable()).isNull();
    }

    /** Applies a command as the given user, with the current auth revision. Returns the error, or null on success. */
    private @Nullable KvError as(String user, KvCommand.Kind kind, MessageLite request) {
        Command own = store.command(kind, request);
        long revision = store.store().accounts().state().getRevision();
        KvCommand.Origin origin = new KvCommand.Origin(0, 0, user, revision);
        return errorOf(store.machine()
                .apply(new Command(own.index(), own.term(), KvCommand.encode(kind, origin, request), true)));
    }

    private @Nullable KvError putAs(String user, String key) {
        return as(user, KvCommand.Kind.PUT, put(key).build());
    }

    private static PutRequest.Builder put(String key) {
        return PutRequest.newBuilder().setKey(bytes(key));
    }

    private static RangeRequest range(String key, String end) {
        return RangeRequest.newBuilder()
                .setKey(bytes(key))
                .setRangeEnd(bytes(end))
                .build();
    }

    private Optional<KvError> refusalToRead(String user, String key, String end) {
        return store.store().refusal(user, Need.of(range(key, end)));
    }

    @Nested
    class Managing {
        @Test
        void is_enabled_only_when_somebody_can_undo_it() {
            assertThat(enable()).isEqualTo(KvError.ROOT_USER_MISSING);
            addUser("root");
            assertThat(enable()).isEqualTo(KvError.ROOT_ROLE_MISSING);
            grantRole("root", "root");
            assertThat(enable()).isNull();
            assertThat(enable()).isNull();

            assertThat(deleteUser("root")).isEqualTo(KvError.INVALID_AUTH_MANAGEMENT);
            assertThat(revokeRole("root", "root")).isEqualTo(KvError.INVALID_AUTH_MANAGEMENT);
            assertThat(deleteRole("root")).isEqualTo(KvError.INVALID_AUTH_MANAGEMENT);
        }

        @Test
        void names_are_given_once() {
            assertThat(addUser("")).isEqualTo(KvError.USER_EMPTY);
            assertThat(addRole("")).isEqualTo(KvError.ROLE_EMPTY);
            assertThat(addUser("ann")).isNull();
            assertThat(addUser("ann")).isEqualTo(KvError.USER_EXISTS);
            assertThat(addRole("reader")).isNull();
            assertThat(addRole("reader")).isEqualTo(KvError.ROLE_EXISTS);
            assertThat(addUser("n".repeat(1025))).isEqualTo(KvError.NAME_TOO_LONG);
        }

        @Test
        void what_does_not_exist_is_named() {
            addUser("ann");
            addRole("reader");

            assertThat(grantRole("bob", "reader")).isEqualTo(KvError.USER_NOT_FOUND);
            assertThat(grantRole("ann", "writer")).isEqualTo(KvError.ROLE_NOT_FOUND);
            assertThat(revokeRole("ann", "reader")).isEqualTo(KvError.ROLE_NOT_GRANTED);
            assertThat(revoke("reader", "a", "")).isEqualTo(KvError.PERMISSION_NOT_GRANTED);
            assertThat(deleteUser("bob")).isEqualTo(KvError.USER_NOT_FOUND);
            assertThat(deleteRole("writer")).isEqualTo(KvError.ROLE_NOT_FOUND);
        }

        @Test
        void a_permission_for_no_key_is_refused() {
            addRole("reader");

            assertThat(grant("reader", Permission.Type.READ, "", "z")).isEqualTo(KvError.INVALID_AUTH_MANAGEMENT);
            assertThat(grant("reader", Permission.Type.READ, "b", "a")).isEqualTo(KvError.INVALID_AUTH_MANAGEMENT);
            assertThat(grant("reader", Permission.Type.READ, "b", "\0")).isNull();
        }

        @Test
        void a_permission_given_again_changes_its_type_alone() {
            addRole("reader");
            grant("reader", Permission.Type.READ, "b", "c");
            grant("reader", Permission.Type.READ, "a", "");
            grant("reader", Permission.Type.READWRITE, "b", "c");

            assertThat(Objects.requireNonNull(store.store().accounts().role("reader"))
                            .getKeyPermissionList())
                    .extracting(permission -> permission.getKey().toStringUtf8(), Permission::getPermType)
                    .containsExactly(tuple("a", Permission.Type.READ), tuple("b", Permission.Type.READWRITE));
        }

        @Test
        void a_role_that_is_deleted_is_taken_from_its_users() {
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
        void every_change_but_enabling_is_a_new_revision() {
            assertThat(revision()).isEqualTo(1);
            enableWithRoot();
            assertThat(revision()).isEqualTo(3);
            addUser("root");
            assertThat(revision()).isEqualTo(3);
            disable();
            assertThat(revision()).isEqualTo(4);
        }

        private long revision() {
            return store.store().accounts().state().getRevision();
        }

        @Test
        void a_user_without_a_password_does_not_get_one() {
            change(ChangeAuthRequest.newBuilder()
                    .setAddUser(AuthUserAddRequest.newBuilder()
                            .setName("ann")
                            .setOptions(UserAddOptions.newBuilder().setNoPassword(true))));
            change(ChangeAuthRequest.newBuilder()
                    .setChangePassword(AuthUserChangePasswordRequest.newBuilder()
                            .setName("ann")
                            .setHashedPassword(HASH)));

            assertThat(Objects.requireNonNull(store.store().accounts().user("ann"))
                            .getPassword())
                    .isEqualTo(ByteString.EMPTY);
        }
    }

    @Nested
    class Executing {
        @BeforeEach
        void enableWithAnn() {
            addRole("a-to-m");
            grant("a-to-m", Permission.Type.READWRITE, "a", "m");
            addRole("x-writer");
            grant("x-writer", Permission.Type.WRITE, "x", "");
            addUser("ann");
            grantRole("ann", "a-to-m");
            grantRole("ann", "x-writer");
            addUser("bob");
            enableWithRoot();
        }

        @Test
        void only_keys_that_were_granted_are_written() {
            assertThat(putAs("ann", "b")).isNull();
            assertThat(putAs("ann", "m")).isEqualTo(KvError.PERMISSION_DENIED);
            assertThat(putAs("bob", "b")).isEqualTo(KvError.PERMISSION_DENIED);
            assertThat(putAs("nobody", "b")).isEqualTo(KvError.PERMISSION_DENIED);
            assertThat(putAs("", "b")).isEqualTo(KvError.USER_EMPTY);
            assertThat(putAs("root", "m")).isNull();
            assertThat(store.get("b").getKvs(0).getVersion()).isEqualTo(1);
        }

        @Test
        void a_value_that_comes_back_is_read() {
            assertThat(putAs("ann", "x")).isNull();
            assertThat(as("ann", KvCommand.Kind.PUT, put("x").setPrevKv(true).build()))
                    .isEqualTo(KvError.PERMISSION_DENIED);
            assertThat(as(
                            "ann",
                            KvCommand.Kind.DELETE_RANGE,
                            DeleteRangeRequest.newBuilder()
                                    .setKey(bytes("x"))
                                    .setPrevKv(true)
                                    .build()))
                    .isEqualTo(KvError.PERMISSION_DENIED);
        }

        @Test
        void a_transaction_needs_what_both_its_branches_and_conditions_need() {
            TxnRequest allowed = TxnRequest.newBuilder()
                    .addCompare(Compare.newBuilder().setKey(bytes("a")))
                    .addSuccess(RequestOp.newBuilder().setRequestPut(put("b")))
                    .build();
            TxnRequest nested = TxnRequest.newBuilder()
                    .addSuccess(RequestOp.newBuilder()
                            .setRequestTxn(TxnRequest.newBuilder()
                                    .addFailure(RequestOp.newBuilder().setRequestRange(range("n", "")))))
                    .build();

            assertThat(as("ann", KvCommand.Kind.TXN, allowed)).isNull();
            assertThat(as(
                            "ann",
                            KvCommand.Kind.TXN,
                            allowed.toBuilder()
                                    .addCompare(Compare.newBuilder().setKey(bytes("x")))
                                    .build()))
                    .isEqualTo(KvError.PERMISSION_DENIED);
            assertThat(as("ann", KvCommand.Kind.TXN, nested)).isEqualTo(KvError.PERMISSION_DENIED);
        }

        @Test
        void a_lease_is_ended_by_those_alone_who_may_delete_its_keys() {
            LeaseGrantRequest lease =
                    LeaseGrantRequest.newBuilder().setID(7).setTTL(60).build();
            LeaseRevokeRequest end = LeaseRevokeRequest.newBuilder().setID(7).build();
            assertThat(as("bob", KvCommand.Kind.LEASE_GRANT, lease)).isNull();
            assertThat(as("ann", KvCommand.Kind.PUT, put("b").setLease(7).build()))
                    .isNull();
            assertThat(as("bob", KvCommand.Kind.LEASE_REVOKE, end)).isEqualTo(KvError.PERMISSION_DENIED);

            assertThat(as("root", KvCommand.Kind.PUT, put("n").setLease(7).build()))
                    .isNull();
            assertThat(as("ann", KvCommand.Kind.PUT, put("c").setLease(7).build()))
                    .as("attaching a key requires write permission on the other keys of the lease")
                    .isEqualTo(KvError.PERMISSION_DENIED);
            assertThat(as("ann", KvCommand.Kind.LEASE_REVOKE, end)).isEqualTo(KvError.PERMISSION_DENIED);
            assertThat(as("root", KvCommand.Kind.LEASE_REVOKE, end)).isNull();
        }

        @Test
        void the_house_is_kept_by_root() {
            CompactionRequest compaction =
                    CompactionRequest.newBuilder().setRevision(1).build();
            AlarmRequest alarm = AlarmRequest.newBuilder()
                    .setAction(AlarmRequest.AlarmAction.DEACTIVATE)
                    .build();

            assertThat(as("ann", KvCommand.Kind.COMPACTION, compaction)).isEqualTo(KvError.PERMISSION_DENIED);
            assertThat(as("ann", KvCommand.Kind.ALARM, alarm)).isEqualTo(KvError.PERMISSION_DENIED);
            assertThat(as("ann", KvCommand.Kind.AUTH, ChangeAuthRequest.getDefaultInstance()))
                    .isEqualTo(KvError.PERMISSION_DENIED);
            assertThat(as("root", KvCommand.Kind.COMPACTION, compaction)).isNull();
        }

        @Test
        void reading_goes_by_the_same_rights() {
            assertThat(refusalToRead("ann", "a", "m")).isEmpty();
            assertThat(refusalToRead("ann", "a", "n")).contains(KvError.PERMISSION_DENIED);
            assertThat(refusalToRead("ann", "x", "")).contains(KvError.PERMISSION_DENIED);
            assertThat(refusalToRead("", "a", "")).contains(KvError.USER_EMPTY);
            assertThat(refusalToRead("root", "\0", "\0")).isEmpty();
        }

        @Test
        void a_right_that_is_taken_away_is_gone_at_once() {
            assertThat(putAs("ann", "b")).isNull();
            revokeRole("ann", "a-to-m");
            assertThat(putAs("ann", "b")).isEqualTo(KvError.PERMISSION_DENIED);
            assertThat(refusalToRead("ann", "a", "")).contains(KvError.PERMISSION_DENIED);
        }

        @Test
        void nobody_is_asked_once_it_is_disabled() {
            disable();

            assertThat(putAs("", "b")).isNull();
            assertThat(refusalToRead("", "a", "\0")).isEmpty();
        }

        /** Members propose commands for sessions, lease expiry and consistency checks without a user. */
        @Test
        void the_server_itself_may_do_everything() {
            assertThat(errorOf(store.apply(KvCommand.Kind.PUT, put("n").build())))
                    .isNull();
        }
    }

    @Nested
    class Keeping {
        /** The consistency check must detect a member whose users differ from those of the other members. */
        @Test
        void counts_in_the_hash_by_which_stores_are_compared() {
            long before = store.store().hash();
            addUser("ann");

            assertThat(store.store().hash()).isNotEqualTo(before);
        }

        @Test
        void stays_over_a_restart_and_comes_with_a_snapshot() throws IOException {
            addRole("reader");
            grant("reader", Permission.Type.READ, "a", "b");
            addUser("ann");
            grantRole("ann", "reader");
            enableWithRoot();
            store.reopen();
            assertThat(refusalToRead("ann", "a", "b")).isEmpty();
            assertThat(putAs("ann", "a")).isEqualTo(KvError.PERMISSION_DENIED);

            byte[] snapshot = store.snapshot();
            try (TestStore other = new TestStore(directory.resolve("other"))) {
                other.restore(snapshot, store.index());
                Accounts accounts = other.store().accounts();

                assertThat(accounts.isEnabled()).isTrue();
                assertThat(accounts.users())
                        .containsExactlyElementsOf(store.store().accounts().users());
                assertThat(other.store().refusal("ann", Need.of(range("a", "b"))))
                        .isEmpty();
                assertThat(other.store().refusal("", Need.of(range("a", "b")))).contains(KvError.USER_EMPTY);
            }
        }
    }
}
