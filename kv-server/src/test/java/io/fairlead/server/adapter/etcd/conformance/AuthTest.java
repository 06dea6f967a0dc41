package io.fairlead.server.adapter.etcd.conformance;

import static io.fairlead.server.TestMember.assertFails;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.fairlead.kv.proto.AlarmRequest;
import io.fairlead.kv.proto.AlarmResponse;
import io.fairlead.kv.proto.AuthDisableRequest;
import io.fairlead.kv.proto.AuthDisableResponse;
import io.fairlead.kv.proto.AuthEnableRequest;
import io.fairlead.kv.proto.AuthEnableResponse;
import io.fairlead.kv.proto.AuthRoleAddRequest;
import io.fairlead.kv.proto.AuthRoleAddResponse;
import io.fairlead.kv.proto.AuthRoleDeleteRequest;
import io.fairlead.kv.proto.AuthRoleDeleteResponse;
import io.fairlead.kv.proto.AuthRoleGetRequest;
import io.fairlead.kv.proto.AuthRoleGetResponse;
import io.fairlead.kv.proto.AuthRoleGrantPermissionRequest;
import io.fairlead.kv.proto.AuthRoleGrantPermissionResponse;
import io.fairlead.kv.proto.AuthRoleRevokePermissionRequest;
import io.fairlead.kv.proto.AuthRoleRevokePermissionResponse;
import io.fairlead.kv.proto.AuthUserAddRequest;
import io.fairlead.kv.proto.AuthUserAddResponse;
import io.fairlead.kv.proto.AuthUserChangePasswordRequest;
import io.fairlead.kv.proto.AuthUserChangePasswordResponse;
import io.fairlead.kv.proto.AuthUserDeleteRequest;
import io.fairlead.kv.proto.AuthUserDeleteResponse;
import io.fairlead.kv.proto.AuthUserGetRequest;
import io.fairlead.kv.proto.AuthUserGetResponse;
import io.fairlead.kv.proto.AuthUserGrantRoleRequest;
import io.fairlead.kv.proto.AuthUserGrantRoleResponse;
import io.fairlead.kv.proto.AuthUserListRequest;
import io.fairlead.kv.proto.AuthUserListResponse;
import io.fairlead.kv.proto.AuthenticateRequest;
import io.fairlead.kv.proto.AuthenticateResponse;
import io.fairlead.kv.proto.CompactionRequest;
import io.fairlead.kv.proto.CompactionResponse;
import io.fairlead.kv.proto.LeaseGrantRequest;
import io.fairlead.kv.proto.LeaseGrantResponse;
import io.fairlead.kv.proto.LeaseRevokeRequest;
import io.fairlead.kv.proto.LeaseRevokeResponse;
import io.fairlead.kv.proto.Permission;
import io.fairlead.kv.proto.PutRequest;
import io.fairlead.kv.proto.PutResponse;
import io.fairlead.kv.proto.RangeRequest;
import io.fairlead.kv.proto.RangeResponse;
import io.fairlead.kv.proto.RequestOp;
import io.fairlead.kv.proto.TxnRequest;
import io.fairlead.kv.proto.TxnResponse;
import io.fairlead.kv.proto.UserAddOptions;
import io.fairlead.kv.proto.WatchRequest;
import io.fairlead.kv.proto.WatchResponse;
import io.fairlead.server.Calls;
import io.fairlead.server.TestMember;
import io.grpc.Status.Code;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests authentication and authorization. */
class AuthTest extends ConformanceTest {
    private static final String SERVICE = "etcdserverpb.Auth/";
    private static final String NAMELESS = "etcdserver: user name is empty";
    private static final String DENIED = "etcdserver: permission denied";
    private static final String INVALID_TOKEN = "etcdserver: invalid auth token";

    private Calls root;

    AuthTest(Endpoint etcd) {
        super(etcd);
        root = etcd.calls();
    }

    @BeforeEach
    void enable() {
        needsWholeCluster();
        addUser("root");
        root.call(
                SERVICE + "UserGrantRole",
                AuthUserGrantRoleRequest.newBuilder()
                        .setUser("root")
                        .setRole("root")
                        .build(),
                AuthUserGrantRoleResponse.getDefaultInstance());
        addUser("ann");
        root.call(
                SERVICE + "RoleAdd",
                AuthRoleAddRequest.newBuilder().setName("clerk").build(),
                AuthRoleAddResponse.getDefaultInstance());
        root.call(
                SERVICE + "UserGrantRole",
                AuthUserGrantRoleRequest.newBuilder()
                        .setUser("ann")
                        .setRole("clerk")
                        .build(),
                AuthUserGrantRoleResponse.getDefaultInstance());
        root.call(
                SERVICE + "AuthEnable",
                AuthEnableRequest.getDefaultInstance(),
                AuthEnableResponse.getDefaultInstance());
        root = signIn("root");
    }

    @AfterEach
    void disable() {
        if (!etcd.isDisposable()) {
            return;
        }
        root.call(
                SERVICE + "AuthDisable",
                AuthDisableRequest.getDefaultInstance(),
                AuthDisableResponse.getDefaultInstance());
        AuthUserListResponse users = etcd.calls()
                .call(
                        SERVICE + "UserList",
                        AuthUserListRequest.getDefaultInstance(),
                        AuthUserListResponse.getDefaultInstance());
        users.getUsersList().forEach(user -> deleteUser(etcd.calls(), user));
        etcd.calls()
                .call(
                        SERVICE + "RoleDelete",
                        AuthRoleDeleteRequest.newBuilder().setRole("clerk").build(),
                        AuthRoleDeleteResponse.getDefaultInstance());
    }

    /** Adds a user whose password equals the user name. */
    private void addUser(String name) {
        root.call(
                SERVICE + "UserAdd",
                AuthUserAddRequest.newBuilder().setName(name).setPassword(name).build(),
                AuthUserAddResponse.getDefaultInstance());
    }

    private static void deleteUser(Calls calls, String name) {
        calls.call(
                SERVICE + "UserDelete",
                AuthUserDeleteRequest.newBuilder().setName(name).build(),
                AuthUserDeleteResponse.getDefaultInstance());
    }

    private Calls signIn(String name) {
        return etcd.calls().withToken(authenticate(name, name));
    }

    private String authenticate(String name, String password) {
        return etcd.calls()
                .call(
                        SERVICE + "Authenticate",
                        AuthenticateRequest.newBuilder()
                                .setName(name)
                                .setPassword(password)
                                .build(),
                        AuthenticateResponse.getDefaultInstance())
                .getToken();
    }

    private void permit(Permission.Type type, String from, String to) {
        root.call(
                SERVICE + "RoleGrantPermission",
                AuthRoleGrantPermissionRequest.newBuilder()
                        .setName("clerk")
                        .setPerm(Permission.newBuilder()
                                .setPermType(type)
                                .setKey(key(from))
                                .setRangeEnd(to.isEmpty() ? ByteString.EMPTY : key(to)))
                        .build(),
                AuthRoleGrantPermissionResponse.getDefaultInstance());
    }

    private static void put(Calls user, PutRequest.Builder request) {
        user.call("etcdserverpb.KV/Put", request.build(), PutResponse.getDefaultInstance());
    }

    private static RangeResponse range(Calls user, RangeRequest.Builder request) {
        return user.call("etcdserverpb.KV/Range", request.build(), RangeResponse.getDefaultInstance());
    }

    private RangeRequest.Builder between(String from, String to) {
        return RangeRequest.newBuilder().setKey(key(from)).setRangeEnd(key(to));
    }

    private static void assertDenied(Runnable call) {
        assertFails(call, Code.PERMISSION_DENIED, DENIED);
    }

    @Test
    void only_who_signs_in_with_the_right_password_gets_in() {
        Calls nobody = etcd.calls();

        assertFails(() -> put(nobody, putting("a", "1")), Code.INVALID_ARGUMENT, NAMELESS);
        assertFails(() -> range(nobody, one("a")), Code.INVALID_ARGUMENT, NAMELESS);
        String wrong = "etcdserver: authentication failed, invalid user ID or password";
        assertFails(() -> authenticate("ann", "bob"), Code.INVALID_ARGUMENT, wrong);
        assertFails(() -> authenticate("ann", ""), Code.INVALID_ARGUMENT, wrong);
        assertFails(() -> authenticate("bob", "bob"), Code.INVALID_ARGUMENT, wrong);
        put(root, putting("a", "1"));
        assertThat(range(root, one("a")).getKvsCount()).isEqualTo(1);
    }

    @Test
    void a_token_must_be_one() {
        for (String token : new String[] {"x", "byJWtJwZRrDYJkKH.42", authenticate("ann", "ann") + "x"}) {
            Calls forger = etcd.calls().withToken(token);

            assertFails(() -> put(forger, putting("a", "1")), Code.UNAUTHENTICATED, INVALID_TOKEN);
            assertFails(() -> range(forger, one("a")), Code.UNAUTHENTICATED, INVALID_TOKEN);
        }
    }

    @Test
    void a_role_reads_and_writes_what_it_is_permitted_to() {
        Calls ann = signIn("ann");
        assertDenied(() -> put(ann, putting("a", "1")));

        permit(Permission.Type.WRITE, "a", "");
        permit(Permission.Type.READ, "b", "d");
        permit(Permission.Type.READWRITE, "d", "f");

        put(ann, putting("a", "1"));
        assertDenied(() -> put(ann, putting("a", "1").setPrevKv(true)));
        assertDenied(() -> range(ann, one("a")));
        assertDenied(() -> put(ann, putting("b", "1")));
        put(ann, putting("d", "1").setPrevKv(true));
        assertThat(range(ann, between("c", "e")).getKvsCount())
                .as("two ranges that touch")
                .isEqualTo(1);
        assertDenied(() -> range(ann, between("c", "g")));
        assertDenied(() -> range(ann, one("f")));
    }

    @Test
    void what_is_revoked_is_denied_at_once() {
        permit(Permission.Type.READWRITE, "a", "");
        Calls ann = signIn("ann");
        put(ann, putting("a", "1"));

        root.call(
                SERVICE + "RoleRevokePermission",
                AuthRoleRevokePermissionRequest.newBuilder()
                        .setRole("clerk")
                        .setKey(key("a"))
                        .build(),
                AuthRoleRevokePermissionResponse.getDefaultInstance());

        assertDenied(() -> put(ann, putting("a", "2")));
        assertDenied(() -> range(ann, one("a")));
    }

    @Test
    void a_transaction_needs_what_both_its_branches_need() {
        permit(Permission.Type.READWRITE, "a", "");
        Calls ann = signIn("ann");
        TxnRequest allowed = TxnRequest.newBuilder()
                .addSuccess(RequestOp.newBuilder().setRequestPut(putting("a", "1")))
                .build();
        TxnRequest denied = allowed.toBuilder()
                .addFailure(RequestOp.newBuilder().setRequestRange(one("b")))
                .build();

        ann.call("etcdserverpb.KV/Txn", allowed, TxnResponse.getDefaultInstance());
        assertDenied(() -> ann.call("etcdserverpb.KV/Txn", denied, TxnResponse.getDefaultInstance()));
    }

    @Test
    void a_lease_ends_by_who_may_write_all_its_keys() {
        permit(Permission.Type.READWRITE, "a", "");
        Calls ann = signIn("ann");
        long lease = ann.call(
                        "etcdserverpb.Lease/LeaseGrant",
                        LeaseGrantRequest.newBuilder().setTTL(60).build(),
                        LeaseGrantResponse.getDefaultInstance())
                .getID();
        put(ann, putting("a", "1").setLease(lease));
        put(root, putting("b", "1").setLease(lease));
        LeaseRevokeRequest revoke = LeaseRevokeRequest.newBuilder().setID(lease).build();

        assertDenied(() -> put(ann, putting("a", "1").setLease(lease)));
        assertDenied(
                () -> ann.call("etcdserverpb.Lease/LeaseRevoke", revoke, LeaseRevokeResponse.getDefaultInstance()));
        root.call("etcdserverpb.Lease/LeaseRevoke", revoke, LeaseRevokeResponse.getDefaultInstance());
    }

    @Test
    void a_watcher_needs_to_read_what_it_watches() throws InterruptedException {
        permit(Permission.Type.READ, "a", "");
        Calls ann = signIn("ann");

        try (TestMember.Stream<WatchRequest, WatchResponse> stream = watch(ann)) {
            stream.send(create(watching("a")));
            assertThat(stream.next().getCanceled()).isFalse();
            stream.send(create(watching("b")));
            WatchResponse denied = stream.next();
            assertThat(denied.getCreated()).isTrue();
            assertThat(denied.getCanceled()).isTrue();
            assertThat(denied.getCancelReason()).isEqualTo("rpc error: code = PermissionDenied desc = " + DENIED);

            put(root, putting("a", "1"));
            assertThat(stream.next().getEventsCount()).isEqualTo(1);
        }
    }

    private static TestMember.Stream<WatchRequest, WatchResponse> watch(Calls user) {
        return user.open(
                "etcdserverpb.Watch/Watch", WatchRequest.getDefaultInstance(), WatchResponse.getDefaultInstance());
    }

    @Test
    void a_new_password_ends_the_tokens_of_the_old_one() {
        permit(Permission.Type.READWRITE, "a", "");
        Calls before = signIn("ann");
        put(before, putting("a", "1"));

        root.call(
                SERVICE + "UserChangePassword",
                AuthUserChangePasswordRequest.newBuilder()
                        .setName("ann")
                        .setPassword("new")
                        .build(),
                AuthUserChangePasswordResponse.getDefaultInstance());

        assertFails(() -> put(before, putting("a", "2")), Code.UNAUTHENTICATED, INVALID_TOKEN);
        put(etcd.calls().withToken(authenticate("ann", "new")), putting("a", "2"));
    }

    @Test
    void users_may_look_at_themselves_and_at_their_roles() {
        Calls ann = signIn("ann");

        assertThat(user(ann, "ann").getRolesList()).containsExactly("clerk");
        assertDenied(() -> user(ann, "root"));
        role(ann, "clerk");
        assertDenied(() -> role(ann, "root"));
        assertDenied(() -> deleteUser(ann, "ann"));
        assertFails(() -> user(root, "bob"), Code.FAILED_PRECONDITION, "etcdserver: user name not found");
    }

    private static AuthUserGetResponse user(Calls calls, String name) {
        return calls.call(
                SERVICE + "UserGet",
                AuthUserGetRequest.newBuilder().setName(name).build(),
                AuthUserGetResponse.getDefaultInstance());
    }

    private static AuthRoleGetResponse role(Calls calls, String name) {
        return calls.call(
                SERVICE + "RoleGet",
                AuthRoleGetRequest.newBuilder().setRole(name).build(),
                AuthRoleGetResponse.getDefaultInstance());
    }

    @Test
    void root_stays() {
        assertFails(() -> deleteUser(root, "root"), Code.INVALID_ARGUMENT, "etcdserver: invalid auth management");
    }

    @Test
    void a_user_without_password_cannot_sign_in() {
        root.call(
                SERVICE + "UserAdd",
                AuthUserAddRequest.newBuilder()
                        .setName("bob")
                        .setOptions(UserAddOptions.newBuilder().setNoPassword(true))
                        .build(),
                AuthUserAddResponse.getDefaultInstance());

        assertFails(
                () -> authenticate("bob", ""),
                Code.UNKNOWN,
                "auth: authentication failed, password was given for no password user");
    }

    @Test
    void only_root_looks_after_the_cluster() {
        Calls ann = signIn("ann");
        AlarmRequest activate = AlarmRequest.newBuilder()
                .setAction(AlarmRequest.AlarmAction.DEACTIVATE)
                .build();

        if (etcd.release().has("3.7.0", "3.6.9", "3.5.28", "3.4.42")) {
            assertDenied(() -> call(
                    ann,
                    "KV/Compact",
                    CompactionRequest.newBuilder().setRevision(1).build(),
                    CompactionResponse.getDefaultInstance()));
            assertDenied(() -> call(ann, "Maintenance/Alarm", activate, AlarmResponse.getDefaultInstance()));
        }
        call(root, "Maintenance/Alarm", activate, AlarmResponse.getDefaultInstance());
        call(ann, "Maintenance/Alarm", AlarmRequest.getDefaultInstance(), AlarmResponse.getDefaultInstance());
    }

    private static <Q extends Message, A extends Message> void call(Calls user, String method, Q request, A response) {
        user.call("etcdserverpb." + method, request, response);
    }

    @Test
    void nobody_signs_in_where_there_is_no_door() {
        root.call(
                SERVICE + "AuthDisable",
                AuthDisableRequest.getDefaultInstance(),
                AuthDisableResponse.getDefaultInstance());
        root = etcd.calls();

        assertFails(
                () -> authenticate("ann", "ann"),
                Code.FAILED_PRECONDITION,
                "etcdserver: authentication is not enabled");
        if (etcd.release().has("3.5.0")) {
            put(etcd.calls().withToken("whatever"), putting("a", "1"));
        }
    }
}
