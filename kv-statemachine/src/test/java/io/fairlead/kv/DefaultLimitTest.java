package io.fairlead.kv;

import static io.fairlead.kv.TestStore.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.MessageLite;
import io.fairlead.kv.KvCommand.Kind;
import io.fairlead.kv.KvResult.ExceededLimit;
import io.fairlead.kv.limit.DefaultLimit;
import io.fairlead.kv.limit.Usage;
import io.fairlead.kv.proto.AtomicWriteRequest;
import io.fairlead.kv.proto.AuthRoleAddRequest;
import io.fairlead.kv.proto.AuthRoleDeleteRequest;
import io.fairlead.kv.proto.AuthRoleGrantPermissionRequest;
import io.fairlead.kv.proto.AuthUserAddRequest;
import io.fairlead.kv.proto.ChangeAuthRequest;
import io.fairlead.kv.proto.DeleteRangeRequest;
import io.fairlead.kv.proto.LeaseGrantRequest;
import io.fairlead.kv.proto.LeaseRevokeRequest;
import io.fairlead.kv.proto.Permission;
import io.fairlead.kv.proto.PutRequest;
import io.fairlead.kv.proto.RaiseFeatureLevelRequest;
import io.fairlead.kv.proto.RangeRequest;
import io.fairlead.kv.proto.RequestOp;
import io.fairlead.kv.proto.TreeOp;
import io.fairlead.kv.proto.TreeRequest;
import io.fairlead.kv.proto.TreeWrite;
import io.fairlead.kv.proto.TxnRequest;
import io.fairlead.kv.proto.Znode;
import io.fairlead.kv.proto.ZnodeAcl;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the built-in limits on data that members keep in memory. */
class DefaultLimitTest {
    private static final String INSTANCE = "@sys/registry/instances/";
    private static final String OK = "ok";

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

    private void raiseFeatureLevel() {
        store.apply(
                Kind.RAISE_FEATURE_LEVEL,
                RaiseFeatureLevelRequest.newBuilder()
                        .setLevel(FeatureLevel.DEFAULT_LIMITS)
                        .build());
    }

    /** Returns the name of the limit that was exceeded, another error, or {@link #OK}. */
    private static String describeResult(KvResult result) {
        return result.exceededLimits().stream()
                .map(ExceededLimit::name)
                .findFirst()
                .orElseGet(() -> result.isError() ? result.errorMessage() : OK);
    }

    private String applyAndDescribe(Kind kind, MessageLite.Builder request) {
        return describeResult(store.apply(kind, request.build()));
    }

    private static PutRequest.Builder instancePutRequest(String id, int valueBytes) {
        return PutRequest.newBuilder().setKey(bytes(INSTANCE + id)).setValue(bytes("x".repeat(valueBytes)));
    }

    private String putInstance(String id, int valueBytes) {
        return applyAndDescribe(Kind.PUT, instancePutRequest(id, valueBytes));
    }

    private String putKey(String key, String text) {
        return applyAndDescribe(
                Kind.PUT, PutRequest.newBuilder().setKey(bytes(key)).setValue(bytes(text)));
    }

    private static TxnRequest.Builder txnRequest(PutRequest.Builder... puts) {
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        for (PutRequest.Builder put : puts) {
            txn.addSuccess(RequestOp.newBuilder().setRequestPut(put));
        }
        return txn;
    }

    private static LeaseGrantRequest.Builder leaseGrantRequest(long id) {
        return LeaseGrantRequest.newBuilder().setID(id).setTTL(60);
    }

    @Test
    void large_item_is_refused_until_its_limit_is_raised_and_other_fields_keep_their_defaults() {
        raiseFeatureLevel();
        KvResult rejected =
                store.apply(Kind.PUT, instancePutRequest("a", 128 << 10).build());
        assertThat(rejected.error()).isEqualTo(KvError.ITEM_TOO_LARGE);
        assertThat(rejected.errorMessage())
                .isEqualTo("etcdserver: limit exceeded: 131072 bytes per item below @sys/registry/instances/"
                        + " (instances_item); to raise the limit, set 'item=NUMBER' in the key"
                        + " @sys/limits/prefix/@sys/registry/instances/");

        putKey(DefaultLimit.INSTANCES.key(), "keys=2");
        assertThat(putInstance("a", 128 << 10)).isEqualTo("instances_item");
        putKey(DefaultLimit.INSTANCES.key(), "keys=2 item=1MiB");
        assertThat(putInstance("a", 128 << 10)).isEqualTo(OK);
        assertThat(applyAndDescribe(Kind.TXN, txnRequest(instancePutRequest("b", 1), instancePutRequest("c", 1))))
                .isEqualTo("instances_keys");
        assertThat(store.get(INSTANCE + "b").getCount()).isZero();

        store.delete(DeleteRangeRequest.newBuilder().setKey(bytes(DefaultLimit.INSTANCES.key())));
        assertThat(applyAndDescribe(Kind.TXN, txnRequest(instancePutRequest("b", 1), instancePutRequest("c", 1))))
                .isEqualTo(OK);
        assertThat(putInstance("d", 128 << 10)).isEqualTo("instances_item");
    }

    @Test
    void oversized_data_from_feature_level_1_can_change_but_not_grow_after_the_upgrade() {
        assertThat(store.store()
                        .checkProposal(
                                txnRequest(instancePutRequest("a", 300_000)).build())
                        .map(DefaultLimitTest::describeResult))
                .contains("instances_item");
        assertThat(putInstance("a", 300_000)).isEqualTo(OK);
        assertThat(store.store().checkProposal(instancePutRequest("a", 300_100).build()))
                .isEmpty();
        assertThat(putKey(DefaultLimit.INSTANCES.key(), "item=1MiB")).contains("malformed limit");
        assertThat(putKey(DefaultLimit.CLUSTER.key(), "leases=1")).contains("malformed limit");

        raiseFeatureLevel();
        putKey(DefaultLimit.INSTANCES.key(), "keys=0 bytes=0");
        assertThat(putInstance("a", 300_001)).isEqualTo("instances_item");
        assertThat(putInstance("a", 300_000)).isEqualTo(OK);
        assertThat(putInstance("a", 10)).isEqualTo(OK);
        assertThat(putInstance("a", 11)).isEqualTo("instances_bytes");
    }

    @Test
    void status_updates_and_removals_are_accepted_at_the_limit() {
        raiseFeatureLevel();
        putInstance("a", 100);
        putKey(DefaultLimit.INSTANCES.key(), "item=1 keys=0 bytes=0");
        putKey(DefaultLimit.CLUSTER.key(), "leases=0");

        AtomicWriteRequest.Builder status =
                AtomicWriteRequest.newBuilder().setTxn(txnRequest(instancePutRequest("a", 5000)));
        assertThat(applyAndDescribe(Kind.ATOMIC_WRITE, status)).isEqualTo("instances_item");
        assertThat(applyAndDescribe(
                        Kind.ATOMIC_WRITE, status.setIgnoresQuota(true).addGrants(leaseGrantRequest(1))))
                .isEqualTo(OK);
        assertThat(applyAndDescribe(
                        Kind.ATOMIC_WRITE, status.clearGrants().setTxn(txnRequest(instancePutRequest("a", 100_000)))))
                .isEqualTo("instances_item");

        AtomicWriteRequest.Builder removal = AtomicWriteRequest.newBuilder().setIgnoresQuota(true);
        removal.addRemovalsBuilder().setKey(bytes(INSTANCE + "a")).setLastValue(bytes("x".repeat(6000)));
        assertThat(applyAndDescribe(Kind.ATOMIC_WRITE, removal)).isEqualTo(OK);
        assertThat(store.store().limits().usage(DefaultLimit.INSTANCES)).isEqualTo(new Usage(0, 0));
    }

    private String applyZnodeOp(TreeOp.Type type, String path, int dataBytes) {
        Znode.Builder node = Znode.newBuilder()
                .setData(bytes("x".repeat(dataBytes)))
                .addAcl(ZnodeAcl.newBuilder().setScheme("world").setId("anyone").setPermissions(31));
        TreeOp.Builder op =
                TreeOp.newBuilder().setType(type).setPath(path).setVersion(-1).setNode(node);
        return applyAndDescribe(
                Kind.TREE,
                TreeRequest.newBuilder().addWrites(TreeWrite.newBuilder().addOps(op)));
    }

    @Test
    void znode_limit_rejects_growth_but_accepts_same_size_updates_and_deletions() {
        raiseFeatureLevel();
        assertThat(applyZnodeOp(TreeOp.Type.CREATE, "/a", 1_048_575)).isEqualTo(OK);
        putKey(DefaultLimit.ZNODES.key(), "bytes=1000");

        assertThat(applyZnodeOp(TreeOp.Type.CREATE, "/b", 1)).isEqualTo("znodes_bytes");
        assertThat(applyZnodeOp(TreeOp.Type.SET_DATA, "/a", 1_048_576)).isEqualTo("znodes_bytes");
        assertThat(applyZnodeOp(TreeOp.Type.SET_DATA, "/a", 1_048_575)).isEqualTo(OK);
        assertThat(applyZnodeOp(TreeOp.Type.DELETE, "/a", 0)).isEqualTo(OK);
        assertThat(applyZnodeOp(TreeOp.Type.CREATE, "/b", 1)).isEqualTo(OK);
    }

    @Test
    void number_of_stored_limits_is_capped_but_defaults_can_always_be_raised() {
        raiseFeatureLevel();
        putKey(DefaultLimit.STORED_LIMITS.key(), "keys=1");
        assertThat(putKey("@sys/limits/user/ann", "leases=1")).isEqualTo("stored_limits_keys");
        assertThat(putKey(DefaultLimit.INSTANCES.key(), "item=1MiB")).isEqualTo(OK);
        assertThat(store.store().limits().hasMemberLimits()).isFalse();
    }

    private String grantPermission(String role, String key) {
        return applyAndDescribe(
                Kind.AUTH,
                ChangeAuthRequest.newBuilder()
                        .setGrantPermission(AuthRoleGrantPermissionRequest.newBuilder()
                                .setName(role)
                                .setPerm(Permission.newBuilder().setKey(bytes(key)))));
    }

    private String addRole(String name) {
        return applyAndDescribe(
                Kind.AUTH,
                ChangeAuthRequest.newBuilder()
                        .setAddRole(AuthRoleAddRequest.newBuilder().setName(name)));
    }

    @Test
    void users_roles_permissions_and_leases_are_limited() {
        raiseFeatureLevel();
        putKey(DefaultLimit.AUTH.key(), "users=0 roles=1 permissions=1");
        putKey(DefaultLimit.CLUSTER.key(), "leases=1");
        assertThat(applyAndDescribe(
                        Kind.AUTH,
                        ChangeAuthRequest.newBuilder()
                                .setAddUser(AuthUserAddRequest.newBuilder().setName("ann"))))
                .isEqualTo("auth_users");
        assertThat(addRole("a")).isEqualTo(OK);
        assertThat(grantPermission("a", "k".repeat(1 << 20))).isEqualTo("auth_item");
        assertThat(grantPermission("a", "k")).isEqualTo(OK);
        assertThat(applyAndDescribe(Kind.LEASE_GRANT, leaseGrantRequest(1))).isEqualTo(OK);

        store.reopen();
        assertThat(addRole("b")).isEqualTo("auth_roles");
        assertThat(grantPermission("a", "l")).isEqualTo("auth_permissions");
        assertThat(applyAndDescribe(Kind.LEASE_GRANT, leaseGrantRequest(2))).isEqualTo("cluster_leases");

        applyAndDescribe(
                Kind.AUTH,
                ChangeAuthRequest.newBuilder()
                        .setDeleteRole(AuthRoleDeleteRequest.newBuilder().setRole("a")));
        applyAndDescribe(Kind.LEASE_REVOKE, LeaseRevokeRequest.newBuilder().setID(1));
        assertThat(addRole("b")).isEqualTo(OK);
        assertThat(grantPermission("b", "l")).isEqualTo(OK);
        assertThat(applyAndDescribe(Kind.LEASE_GRANT, leaseGrantRequest(2))).isEqualTo(OK);
    }

    @Test
    @Tag("extended")
    void usage_matches_the_data_across_the_upgrade_restarts_crashes_and_snapshots() throws IOException {
        Random random = new Random(7);
        for (int i = 1; i <= 400; i++) {
            String id = Integer.toString(random.nextInt(30));
            long lease = 1L + random.nextInt(5);
            switch (random.nextInt(7)) {
                case 0 ->
                    store.delete(DeleteRangeRequest.newBuilder()
                            .setKey(bytes(INSTANCE + id))
                            .setRangeEnd(bytes(INSTANCE + id + "5")));
                case 1 -> applyAndDescribe(Kind.LEASE_GRANT, leaseGrantRequest(lease));
                case 2 ->
                    applyAndDescribe(
                            Kind.LEASE_REVOKE, LeaseRevokeRequest.newBuilder().setID(lease));
                case 3 -> applyAndDescribe(Kind.PUT, instancePutRequest(id, 10).setLease(lease));
                case 4 ->
                    applyAndDescribe(
                            Kind.ATOMIC_WRITE,
                            AtomicWriteRequest.newBuilder()
                                    .addGrants(leaseGrantRequest(lease))
                                    .setTxn(txnRequest(instancePutRequest(id, random.nextInt(2) << 18))));
                default -> putInstance(id, random.nextInt(3000));
            }
            switch (i) {
                case 50, 200 -> store.reopen();
                case 100 -> raiseFeatureLevel();
                case 250 -> store.crash();
                case 300 -> store.restore(store.snapshot(), store.lastLogIndex());
                default -> {}
            }
            var all = store.range(
                    RangeRequest.newBuilder().setKey(bytes(INSTANCE)).setRangeEnd(bytes(INSTANCE + "~")));
            long size = all.getKvsList().stream()
                    .mapToLong(kv -> kv.getKey().size() + kv.getValue().size())
                    .sum();
            long[] leases = {0};
            store.store().leases(Long.MIN_VALUE, any -> ++leases[0] > 0);
            assertThat(store.store().limits().usage(DefaultLimit.INSTANCES)).isEqualTo(new Usage(all.getCount(), size));
            assertThat(store.store().limits().usage(DefaultLimit.CLUSTER).keys())
                    .isEqualTo(leases[0]);
        }
    }

    @Test
    void health_changes_ignore_prefix_quotas_from_level_3_and_other_updates_cannot_grow_in_steps() {
        raiseFeatureLevel();
        putInstance("team/a", 100);
        putKey("@sys/limits/prefix/" + INSTANCE + "team/", "bytes=100");
        AtomicWriteRequest.Builder write = AtomicWriteRequest.newBuilder()
                .setIgnoresQuota(true)
                .setChangesHealth(true)
                .setTxn(txnRequest(instancePutRequest("team/a", 200)));
        assertThat(applyAndDescribe(Kind.ATOMIC_WRITE, write)).contains("limit exceeded");

        store.apply(Kind.RAISE_FEATURE_LEVEL, FeatureLevelTest.raiseLevelRequest(Feature.HEALTH_EXEMPTION.level()));
        assertThat(applyAndDescribe(Kind.ATOMIC_WRITE, write)).isEqualTo(OK);
        write.setChangesHealth(false).setTxn(txnRequest(instancePutRequest("team/a", 201)));
        assertThat(applyAndDescribe(Kind.ATOMIC_WRITE, write)).contains("limit exceeded");

        write.setTxn(txnRequest(instancePutRequest("b", 190_000)));
        assertThat(applyAndDescribe(Kind.ATOMIC_WRITE, write)).isEqualTo(OK);
        write.setTxn(txnRequest(instancePutRequest("b", 200_000)));
        assertThat(applyAndDescribe(Kind.ATOMIC_WRITE, write)).isEqualTo("instances_item");
    }
}
