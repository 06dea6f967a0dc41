package io.fairlead.kv;

import static io.fairlead.kv.TestStore.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.MessageLite;
import io.fairlead.kv.proto.AuthRoleAddRequest;
import io.fairlead.kv.proto.AuthRoleGrantPermissionRequest;
import io.fairlead.kv.proto.AuthUserAddRequest;
import io.fairlead.kv.proto.AuthUserGrantRoleRequest;
import io.fairlead.kv.proto.ChangeAuthRequest;
import io.fairlead.kv.proto.DeleteRangeRequest;
import io.fairlead.kv.proto.EnableAuth;
import io.fairlead.kv.proto.LeaseGrantRequest;
import io.fairlead.kv.proto.LeaseRevokeRequest;
import io.fairlead.kv.proto.Permission;
import io.fairlead.kv.proto.PutRequest;
import io.fairlead.kv.proto.RangeRequest;
import io.fairlead.kv.proto.RequestOp;
import io.fairlead.kv.proto.TxnRequest;
import io.fairlead.raft.spi.Command;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the quotas on key prefixes and on users. */
class LimitTest {
    private static final String CONFIG = "@sys/limits/prefix/config/";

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

    private String applyAndDescribe(KvCommand.Kind kind, MessageLite request) {
        KvResult result = store.apply(kind, request);
        return result.isError() ? result.errorMessage() : "ok";
    }

    private String put(String key, String value) {
        return applyAndDescribe(KvCommand.Kind.PUT, putRequest(key, value));
    }

    private static PutRequest putRequest(String key, String value) {
        return PutRequest.newBuilder().setKey(bytes(key)).setValue(bytes(value)).build();
    }

    private String applyPutsInTxn(PutRequest... puts) {
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        for (PutRequest put : puts) {
            txn.addSuccess(RequestOp.newBuilder().setRequestPut(put));
        }
        return applyAndDescribe(KvCommand.Kind.TXN, txn.build());
    }

    @Test
    void key_limit_applies_only_to_its_prefix() {
        store.put("config/a", "");
        assertThat(put(CONFIG, "keys=2")).isEqualTo("ok");

        assertThat(put("config/b", "")).isEqualTo("ok");
        assertThat(put("config/c", "")).isEqualTo("etcdserver: limit exceeded: 2 keys below config/");
        assertThat(put("config/a", "changed")).isEqualTo("ok");
        assertThat(put("configuration", "")).isEqualTo("ok");

        store.delete(DeleteRangeRequest.newBuilder().setKey(bytes("config/a")));
        assertThat(put("config/c", "")).isEqualTo("ok");
    }

    @Test
    void byte_limit_counts_the_current_size_of_keys_and_values() {
        String large = "x".repeat(10_000); // Values of this size are stored separately from their keys.
        store.put("config/a", large);
        assertThat(put(CONFIG, "bytes=12000")).isEqualTo("ok");

        assertThat(put("config/b", "x".repeat(3000)))
                .isEqualTo("etcdserver: limit exceeded: 12000 bytes below config/");
        assertThat(put("config/a", "small")).isEqualTo("ok");
        assertThat(put("config/b", "x".repeat(3000))).isEqualTo("ok");
    }

    @Test
    void limit_can_be_raised_and_lifted_while_its_prefix_is_full() {
        put(CONFIG, "keys=1");
        put("config/a", "");
        assertThat(put("config/b", "")).contains("exceeded");
        put(CONFIG, "{\"keys\": 2}");
        assertThat(put("config/b", "")).isEqualTo("ok");
        assertThat(put("config/c", "")).contains("exceeded");
        store.delete(DeleteRangeRequest.newBuilder().setKey(bytes(CONFIG)));
        assertThat(put("config/c", "")).isEqualTo("ok");
    }

    @Test
    void transaction_that_exceeds_a_limit_is_rejected_entirely() {
        put(CONFIG, "keys=2");
        // The empty prefix covers all keys except the limits themselves.
        put("@sys/limits/prefix/", "keys=4 bytes=1MiB");
        assertThat(applyPutsInTxn(putRequest("config/a", ""), putRequest("config/b", ""), putRequest("config/c", "")))
                .isEqualTo("etcdserver: limit exceeded: 2 keys below config/");
        assertThat(store.get("config/a").getCount()).isZero();
        assertThat(applyPutsInTxn(putRequest("config/a", ""), putRequest("config/b", ""), putRequest("other", "")))
                .isEqualTo("ok");
        assertThat(applyPutsInTxn(putRequest("b", ""), putRequest("c", "")))
                .isEqualTo("etcdserver: limit exceeded: 4 keys in total");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "keys=7 bytes=2MiB",
                "keys=7, bytes=2M",
                " KEYS = 7\nbytes: 2097152\n",
                "{\"keys\": 7, \"bytes\": 2097152}",
                "{\n  \"bytes\" : \"2MB\",\n  \"keys\" : \"7\"\n}"
            })
    void limits_are_parsed_from_key_value_and_json_syntax(String text) {
        assertThat(put(CONFIG, text)).isEqualTo("ok");
        assertThat(put("config/a", "x".repeat(2 << 20))).contains("2097152 bytes");
        for (int i = 0; i < 7; i++) {
            put("config/" + i, "");
        }
        assertThat(put("config/7", "")).contains("7 keys");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
                    @sys/limits/prefix/a | keys           | expected a value such as 'keys=1000 bytes=1000 requests=1000 watches=1000 item=1000'
                    @sys/limits/prefix/a | keys=-1        | expected a value such as 'keys=1000 bytes=1000 requests=1000 watches=1000 item=1000'
                    @sys/limits/prefix/a | keys=1 bytes   | expected a value such as 'keys=1000 bytes=1000 requests=1000 watches=1000 item=1000'
                    @sys/limits/prefix/a | leases=1       | 'leases' is not a valid limit for this key; use one of: keys, bytes, requests, watches, item
                    @sys/limits/user/ann | bytes=5        | 'bytes' is not a valid limit for this key; use one of: requests, watches, leases
                    @sys/limits/users    | keys=5         | the key must be @sys/limits/prefix/PREFIX, @sys/limits/user/NAME, @sys/limits/namespace/NAME, @sys/limits/auth or @sys/limits/cluster
                    """)
    void malformed_limit_is_rejected_with_a_reason(String key, String text, String reason) {
        assertThat(put(key, text)).isEqualTo("etcdserver: malformed limit: " + reason);
        assertThat(applyPutsInTxn(putRequest(key, text))).isEqualTo("etcdserver: malformed limit: " + reason);
    }

    @Test
    void limits_and_usage_survive_restart_and_snapshot_restore() throws IOException {
        put(CONFIG, "keys=2");
        put("config/a", "");
        put("config/b", "");
        store.reopen();
        assertThat(put("config/c", "")).contains("2 keys");
        store.restore(store.snapshot(), store.lastLogIndex());
        assertThat(put("config/c", "")).contains("2 keys");
        assertThat(store.store().limits().isEmpty()).isFalse();
    }

    @Test
    @Tag("extended")
    void usage_matches_the_stored_data_under_random_operations() {
        Random random = new Random(19);
        put(CONFIG, "keys=20 bytes=2000");
        for (int i = 0; i < 2000; i++) {
            String key = "config/" + random.nextInt(40);
            switch (random.nextInt(8)) {
                case 0 ->
                    store.delete(DeleteRangeRequest.newBuilder()
                            .setKey(bytes(key))
                            .setRangeEnd(bytes("config/" + random.nextInt(40))));
                case 1 -> applyPutsInTxn(putRequest(key, "t"), putRequest(key + "'", "x".repeat(random.nextInt(300))));
                case 2 -> {
                    long lease = 1L + i;
                    applyAndDescribe(
                            KvCommand.Kind.LEASE_GRANT,
                            LeaseGrantRequest.newBuilder()
                                    .setID(lease)
                                    .setTTL(9)
                                    .build());
                    applyAndDescribe(
                            KvCommand.Kind.PUT,
                            putRequest(key, "l").toBuilder().setLease(lease).build());
                    applyAndDescribe(
                            KvCommand.Kind.LEASE_REVOKE,
                            LeaseRevokeRequest.newBuilder().setID(lease).build());
                }
                default -> put(key, "x".repeat(random.nextInt(300)));
            }
            var all = store.range(
                    RangeRequest.newBuilder().setKey(bytes("config/")).setRangeEnd(bytes("config0")));
            long size = all.getKvsList().stream()
                    .mapToLong(kv -> kv.getKey().size() + kv.getValue().size())
                    .sum();
            assertThat(all.getCount()).isLessThanOrEqualTo(20);
            assertThat(size).isLessThanOrEqualTo(2000);
            int freeBytes = (int) Math.min(2000 - size - "config/new".length(), 1000);
            if (all.getCount() < 20 && freeBytes > 0) {
                assertThat(put("config/new", "x".repeat(freeBytes + 1)))
                        .contains(freeBytes < 1000 ? "2000 bytes" : "ok");
                assertThat(put("config/new", "x".repeat(freeBytes))).isEqualTo("ok");
                store.delete(DeleteRangeRequest.newBuilder().setKey(bytes("config/new")));
            }
        }
    }

    private String applyAsUser(String user, KvCommand.Kind kind, MessageLite request) {
        long revision = store.store().accounts().state().getRevision();
        Command next = store.nextCommand(kind, request);
        KvResult result = store.stateMachine()
                .apply(new Command(
                        next.index(),
                        1,
                        KvCommand.encode(kind, new KvCommand.Origin(0, 0, user, revision), request),
                        true));
        return result.isError() ? result.errorMessage() : "ok";
    }

    private void applyAuthChange(ChangeAuthRequest.Builder change) {
        assertThat(applyAndDescribe(KvCommand.Kind.AUTH, change.build())).isEqualTo("ok");
    }

    private void addUser(String name, String role) {
        applyAuthChange(ChangeAuthRequest.newBuilder()
                .setAddUser(AuthUserAddRequest.newBuilder()
                        .setName(name)
                        .setHashedPassword(Base64.getEncoder().encodeToString(new byte[1]))));
        if (!role.equals("root")) {
            applyAuthChange(ChangeAuthRequest.newBuilder()
                    .setAddRole(AuthRoleAddRequest.newBuilder().setName(role)));
            applyAuthChange(ChangeAuthRequest.newBuilder()
                    .setGrantPermission(AuthRoleGrantPermissionRequest.newBuilder()
                            .setName(role)
                            .setPerm(Permission.newBuilder()
                                    .setPermType(Permission.Type.READWRITE)
                                    .setKey(bytes("\0"))
                                    .setRangeEnd(bytes("\0")))));
        }
        applyAuthChange(ChangeAuthRequest.newBuilder()
                .setGrantRole(
                        AuthUserGrantRoleRequest.newBuilder().setUser(name).setRole(role)));
    }

    private static LeaseGrantRequest leaseGrantRequest(long id) {
        return LeaseGrantRequest.newBuilder().setID(id).setTTL(60).build();
    }

    @Test
    void lease_limit_applies_per_user() {
        addUser("root", "root");
        addUser("anna", "all");
        applyAuthChange(
                ChangeAuthRequest.newBuilder().setEnable(EnableAuth.newBuilder().setTokenKey(bytes("key"))));
        assertThat(applyAsUser("anna", KvCommand.Kind.LEASE_GRANT, leaseGrantRequest(1)))
                .isEqualTo("ok");
        assertThat(applyAsUser("root", KvCommand.Kind.PUT, putRequest("@sys/limits/user/anna", "leases=2")))
                .isEqualTo("ok");

        assertThat(applyAsUser("anna", KvCommand.Kind.LEASE_GRANT, leaseGrantRequest(2)))
                .isEqualTo("ok");
        assertThat(applyAsUser("anna", KvCommand.Kind.LEASE_GRANT, leaseGrantRequest(3)))
                .isEqualTo("etcdserver: limit exceeded: 2 leases of user anna");
        assertThat(applyAsUser("root", KvCommand.Kind.LEASE_GRANT, leaseGrantRequest(3)))
                .isEqualTo("ok");
        store.reopen();
        assertThat(applyAsUser("anna", KvCommand.Kind.LEASE_GRANT, leaseGrantRequest(4)))
                .contains("2 leases");
        applyAsUser(
                "anna",
                KvCommand.Kind.LEASE_REVOKE,
                LeaseRevokeRequest.newBuilder().setID(1).build());
        assertThat(applyAsUser("anna", KvCommand.Kind.LEASE_GRANT, leaseGrantRequest(4)))
                .isEqualTo("ok");
    }

    @Test
    void non_root_user_cannot_change_limits_despite_write_permission_on_all_keys() {
        addUser("root", "root");
        addUser("anna", "all");
        applyAuthChange(
                ChangeAuthRequest.newBuilder().setEnable(EnableAuth.newBuilder().setTokenKey(bytes("key"))));
        DeleteRangeRequest everything = DeleteRangeRequest.newBuilder()
                .setKey(bytes("\0"))
                .setRangeEnd(bytes("\0"))
                .build();
        assertThat(applyAsUser("anna", KvCommand.Kind.DELETE_RANGE, everything)).isEqualTo("ok");
        applyAsUser("root", KvCommand.Kind.PUT, putRequest("@sys/limits/user/anna", "leases=2"));

        String denied = "etcdserver: permission denied";
        assertThat(applyAsUser("anna", KvCommand.Kind.DELETE_RANGE, everything)).isEqualTo(denied);
        assertThat(applyAsUser("anna", KvCommand.Kind.PUT, putRequest("@sys/limits/user/anna", "leases=9")))
                .isEqualTo(denied);
        TxnRequest txn = TxnRequest.newBuilder()
                .addFailure(RequestOp.newBuilder()
                        .setRequestTxn(TxnRequest.newBuilder()
                                .addSuccess(RequestOp.newBuilder().setRequestDeleteRange(everything))))
                .build();
        assertThat(applyAsUser("anna", KvCommand.Kind.TXN, txn)).isEqualTo(denied);
        assertThat(applyAsUser("root", KvCommand.Kind.DELETE_RANGE, everything)).isEqualTo("ok");
    }
}
