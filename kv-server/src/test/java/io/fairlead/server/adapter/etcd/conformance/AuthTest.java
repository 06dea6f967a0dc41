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
import io.fairlead.server.GrpcTestClient;
import io.fairlead.server.TestMember;
import io.grpc.Status.Code;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests authentication and authorization. */
class AuthTest extends ConformanceTest {
    private static final String SERVICE = "etcdserverpb.Auth/";
    private static final String USER_NAME_EMPTY = "etcdserver: user name is empty";
    private static final String DENIED = "etcdserver: permission denied";
    private static final String INVALID_TOKEN = "etcdserver: invalid auth token";

    private GrpcTestClient root;

    AuthTest(Endpoint etcd) {
        super(etcd);
        root = etcd.grpcClient();
    }

    @BeforeEach
    void enableAuth() {
        assumeDedicatedCluster();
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
        root = authenticatedClientFor("root");
    }

    @AfterEach
    void disableAuth() {
        if (!etcd.isDisposable()) {
            return;
        }
        root.call(
                SERVICE + "AuthDisable",
                AuthDisableRequest.getDefaultInstance(),
                AuthDisableResponse.getDefaultInstance());
        AuthUserListResponse users = etcd.grpcClient()
                .call(
                        SERVICE + "UserList",
                        AuthUserListRequest.getDefaultInstance(),
                        AuthUserListResponse.getDefaultInstance());
        users.getUsersList().forEach(user -> deleteUser(etcd.grpcClient(), user));
        etcd.grpcClient()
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

    private static void deleteUser(GrpcTestClient calls, String name) {
        calls.call(
                SERVICE + "UserDelete",
                AuthUserDeleteRequest.newBuilder().setName(name).build(),
                AuthUserDeleteResponse.getDefaultInstance());
    }

    private GrpcTestClient authenticatedClientFor(String name) {
        return etcd.grpcClient().withToken(fetchAuthToken(name, name));
    }

    private String fetchAuthToken(String name, String password) {
        return etcd.grpcClient()
                .call(
                        SERVICE + "Authenticate",
                        AuthenticateRequest.newBuilder()
                                .setName(name)
                                .setPassword(password)
                                .build(),
                        AuthenticateResponse.getDefaultInstance())
                .getToken();
    }

    private void grantPermission(Permission.Type type, String from, String to) {
        root.call(
                SERVICE + "RoleGrantPermission",
                AuthRoleGrantPermissionRequest.newBuilder()
                        .setName("clerk")
                        .setPerm(Permission.newBuilder()
                                .setPermType(type)
                                .setKey(prefixedKey(from))
                                .setRangeEnd(to.isEmpty() ? ByteString.EMPTY : prefixedKey(to)))
                        .build(),
                AuthRoleGrantPermissionResponse.getDefaultInstance());
    }

    private static void putAsUser(GrpcTestClient user, PutRequest.Builder request) {
        user.call("etcdserverpb.KV/Put", request.build(), PutResponse.getDefaultInstance());
    }

    private static RangeResponse readRangeAsUser(GrpcTestClient user, RangeRequest.Builder request) {
        return user.call("etcdserverpb.KV/Range", request.build(), RangeResponse.getDefaultInstance());
    }

    private RangeRequest.Builder rangeRequestBetween(String from, String to) {
        return RangeRequest.newBuilder().setKey(prefixedKey(from)).setRangeEnd(prefixedKey(to));
    }

    private static void assertDenied(Runnable call) {
        assertFails(call, Code.PERMISSION_DENIED, DENIED);
    }

    @Test
    void requests_require_authentication_with_the_correct_password() {
        GrpcTestClient anonymous = etcd.grpcClient();

        assertFails(() -> putAsUser(anonymous, putRequest("a", "1")), Code.INVALID_ARGUMENT, USER_NAME_EMPTY);
        assertFails(() -> readRangeAsUser(anonymous, rangeRequest("a")), Code.INVALID_ARGUMENT, USER_NAME_EMPTY);
        String wrong = "etcdserver: authentication failed, invalid user ID or password";
        assertFails(() -> fetchAuthToken("ann", "bob"), Code.INVALID_ARGUMENT, wrong);
        assertFails(() -> fetchAuthToken("ann", ""), Code.INVALID_ARGUMENT, wrong);
        assertFails(() -> fetchAuthToken("bob", "bob"), Code.INVALID_ARGUMENT, wrong);
        putAsUser(root, putRequest("a", "1"));
        assertThat(readRangeAsUser(root, rangeRequest("a")).getKvsCount()).isEqualTo(1);
    }

    @Test
    void invalid_token_is_rejected() {
        // etcd waits until it has applied the index after the dot.
        for (String token : new String[] {"x", "byJWtJwZRrDYJkKH.1", fetchAuthToken("ann", "ann") + "x"}) {
            GrpcTestClient forger = etcd.grpcClient().withToken(token);

            assertFails(() -> putAsUser(forger, putRequest("a", "1")), Code.UNAUTHENTICATED, INVALID_TOKEN);
            assertFails(() -> readRangeAsUser(forger, rangeRequest("a")), Code.UNAUTHENTICATED, INVALID_TOKEN);
        }
    }

    @Test
    void role_permissions_control_reads_and_writes() {
        GrpcTestClient ann = authenticatedClientFor("ann");
        assertDenied(() -> putAsUser(ann, putRequest("a", "1")));

        grantPermission(Permission.Type.WRITE, "a", "");
        grantPermission(Permission.Type.READ, "b", "d");
        grantPermission(Permission.Type.READWRITE, "d", "f");

        putAsUser(ann, putRequest("a", "1"));
        assertDenied(() -> putAsUser(ann, putRequest("a", "1").setPrevKv(true)));
        assertDenied(() -> readRangeAsUser(ann, rangeRequest("a")));
        assertDenied(() -> putAsUser(ann, putRequest("b", "1")));
        putAsUser(ann, putRequest("d", "1").setPrevKv(true));
        assertThat(readRangeAsUser(ann, rangeRequestBetween("c", "e")).getKvsCount())
                .as("two ranges that touch")
                .isEqualTo(1);
        assertDenied(() -> readRangeAsUser(ann, rangeRequestBetween("c", "g")));
        assertDenied(() -> readRangeAsUser(ann, rangeRequest("f")));
    }

    @Test
    void revoking_a_permission_takes_effect_immediately() {
        grantPermission(Permission.Type.READWRITE, "a", "");
        GrpcTestClient ann = authenticatedClientFor("ann");
        putAsUser(ann, putRequest("a", "1"));

        root.call(
                SERVICE + "RoleRevokePermission",
                AuthRoleRevokePermissionRequest.newBuilder()
                        .setRole("clerk")
                        .setKey(prefixedKey("a"))
                        .build(),
                AuthRoleRevokePermissionResponse.getDefaultInstance());

        assertDenied(() -> putAsUser(ann, putRequest("a", "2")));
        assertDenied(() -> readRangeAsUser(ann, rangeRequest("a")));
    }

    @Test
    void transaction_requires_permissions_for_both_branches() {
        grantPermission(Permission.Type.READWRITE, "a", "");
        GrpcTestClient ann = authenticatedClientFor("ann");
        TxnRequest allowed = TxnRequest.newBuilder()
                .addSuccess(RequestOp.newBuilder().setRequestPut(putRequest("a", "1")))
                .build();
        TxnRequest denied = allowed.toBuilder()
                .addFailure(RequestOp.newBuilder().setRequestRange(rangeRequest("b")))
                .build();

        ann.call("etcdserverpb.KV/Txn", allowed, TxnResponse.getDefaultInstance());
        assertDenied(() -> ann.call("etcdserverpb.KV/Txn", denied, TxnResponse.getDefaultInstance()));
    }

    @Test
    void revoking_a_lease_requires_write_permission_on_all_its_keys() {
        grantPermission(Permission.Type.READWRITE, "a", "");
        GrpcTestClient ann = authenticatedClientFor("ann");
        long lease = ann.call(
                        "etcdserverpb.Lease/LeaseGrant",
                        LeaseGrantRequest.newBuilder().setTTL(60).build(),
                        LeaseGrantResponse.getDefaultInstance())
                .getID();
        putAsUser(ann, putRequest("a", "1").setLease(lease));
        putAsUser(root, putRequest("b", "1").setLease(lease));
        LeaseRevokeRequest revoke = LeaseRevokeRequest.newBuilder().setID(lease).build();

        assertDenied(() -> putAsUser(ann, putRequest("a", "1").setLease(lease)));
        assertDenied(
                () -> ann.call("etcdserverpb.Lease/LeaseRevoke", revoke, LeaseRevokeResponse.getDefaultInstance()));
        root.call("etcdserverpb.Lease/LeaseRevoke", revoke, LeaseRevokeResponse.getDefaultInstance());
    }

    @Test
    void watch_requires_read_permission() throws InterruptedException {
        grantPermission(Permission.Type.READ, "a", "");
        GrpcTestClient ann = authenticatedClientFor("ann");

        try (TestMember.Stream<WatchRequest, WatchResponse> stream = openWatchStream(ann)) {
            stream.send(toWatchRequest(watchRequest("a")));
            assertThat(stream.next().getCanceled()).isFalse();
            stream.send(toWatchRequest(watchRequest("b")));
            WatchResponse denied = stream.next();
            assertThat(denied.getCreated()).isTrue();
            assertThat(denied.getCanceled()).isTrue();
            assertThat(denied.getCancelReason()).isEqualTo("rpc error: code = PermissionDenied desc = " + DENIED);

            putAsUser(root, putRequest("a", "1"));
            assertThat(stream.next().getEventsCount()).isEqualTo(1);
        }
    }

    private static TestMember.Stream<WatchRequest, WatchResponse> openWatchStream(GrpcTestClient user) {
        return user.openBidiStream(
                "etcdserverpb.Watch/Watch", WatchRequest.getDefaultInstance(), WatchResponse.getDefaultInstance());
    }

    @Test
    void password_change_invalidates_existing_tokens() {
        grantPermission(Permission.Type.READWRITE, "a", "");
        GrpcTestClient before = authenticatedClientFor("ann");
        putAsUser(before, putRequest("a", "1"));

        root.call(
                SERVICE + "UserChangePassword",
                AuthUserChangePasswordRequest.newBuilder()
                        .setName("ann")
                        .setPassword("new")
                        .build(),
                AuthUserChangePasswordResponse.getDefaultInstance());

        assertFails(() -> putAsUser(before, putRequest("a", "2")), Code.UNAUTHENTICATED, INVALID_TOKEN);
        putAsUser(etcd.grpcClient().withToken(fetchAuthToken("ann", "new")), putRequest("a", "2"));
    }

    @Test
    void user_can_read_only_its_own_account_and_roles() {
        GrpcTestClient ann = authenticatedClientFor("ann");

        assertThat(getUser(ann, "ann").getRolesList()).containsExactly("clerk");
        assertDenied(() -> getUser(ann, "root"));
        getRole(ann, "clerk");
        assertDenied(() -> getRole(ann, "root"));
        assertDenied(() -> deleteUser(ann, "ann"));
        assertFails(() -> getUser(root, "bob"), Code.FAILED_PRECONDITION, "etcdserver: user name not found");
    }

    private static AuthUserGetResponse getUser(GrpcTestClient calls, String name) {
        return calls.call(
                SERVICE + "UserGet",
                AuthUserGetRequest.newBuilder().setName(name).build(),
                AuthUserGetResponse.getDefaultInstance());
    }

    private static AuthRoleGetResponse getRole(GrpcTestClient calls, String name) {
        return calls.call(
                SERVICE + "RoleGet",
                AuthRoleGetRequest.newBuilder().setRole(name).build(),
                AuthRoleGetResponse.getDefaultInstance());
    }

    @Test
    void root_user_cannot_be_deleted() {
        assertFails(() -> deleteUser(root, "root"), Code.INVALID_ARGUMENT, "etcdserver: invalid auth management");
    }

    @Test
    void passwordless_user_cannot_authenticate_with_a_password() {
        root.call(
                SERVICE + "UserAdd",
                AuthUserAddRequest.newBuilder()
                        .setName("bob")
                        .setOptions(UserAddOptions.newBuilder().setNoPassword(true))
                        .build(),
                AuthUserAddResponse.getDefaultInstance());

        assertFails(
                () -> fetchAuthToken("bob", ""),
                Code.UNKNOWN,
                "auth: authentication failed, password was given for no password user");
    }

    @Test
    void compaction_and_alarm_changes_require_root() {
        GrpcTestClient ann = authenticatedClientFor("ann");
        AlarmRequest deactivate = AlarmRequest.newBuilder()
                .setAction(AlarmRequest.AlarmAction.DEACTIVATE)
                .build();

        if (etcd.serverVersion().isAtLeast("3.7.0", "3.6.9", "3.5.28", "3.4.42")) {
            assertDenied(() -> callAsUser(
                    ann,
                    "KV/Compact",
                    CompactionRequest.newBuilder().setRevision(1).build(),
                    CompactionResponse.getDefaultInstance()));
            assertDenied(() -> callAsUser(ann, "Maintenance/Alarm", deactivate, AlarmResponse.getDefaultInstance()));
        }
        callAsUser(root, "Maintenance/Alarm", deactivate, AlarmResponse.getDefaultInstance());
        callAsUser(ann, "Maintenance/Alarm", AlarmRequest.getDefaultInstance(), AlarmResponse.getDefaultInstance());
    }

    private static <Q extends Message, A extends Message> void callAsUser(
            GrpcTestClient user, String method, Q request, A response) {
        user.call("etcdserverpb." + method, request, response);
    }

    @Test
    void authenticate_fails_when_auth_is_disabled() {
        root.call(
                SERVICE + "AuthDisable",
                AuthDisableRequest.getDefaultInstance(),
                AuthDisableResponse.getDefaultInstance());
        root = etcd.grpcClient();

        assertFails(
                () -> fetchAuthToken("ann", "ann"),
                Code.FAILED_PRECONDITION,
                "etcdserver: authentication is not enabled");
        if (etcd.serverVersion().isAtLeast("3.5.0")) {
            putAsUser(etcd.grpcClient().withToken("whatever"), putRequest("a", "1"));
        }
    }
}
