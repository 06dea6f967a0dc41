package io.fairlead.kv;

import static io.fairlead.kv.TestStore.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.kv.KvCommand.Kind;
import io.fairlead.kv.limit.NamespaceUsage;
import io.fairlead.kv.proto.AtomicWriteRequest;
import io.fairlead.kv.proto.DeleteRangeRequest;
import io.fairlead.kv.proto.PutRequest;
import io.fairlead.kv.proto.RaiseFeatureLevelRequest;
import io.fairlead.kv.proto.TxnRequest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the quotas of namespaces at commit. */
class NamespaceQuotaTest {
    private static final String DOCUMENT = "@sys/config/a%2Fb/doc/g/";
    private static final String QUOTA = "@sys/limits/namespace/a/b";

    private final TestStore store;

    NamespaceQuotaTest(@TempDir Path directory) {
        store = new TestStore(directory.resolve("kv"));
    }

    @AfterEach
    void close() {
        store.close();
    }

    private void upgrade() {
        store.apply(
                Kind.RAISE_FEATURE_LEVEL,
                RaiseFeatureLevelRequest.newBuilder().setLevel(3).build());
    }

    private static PutRequest put(String key, String value) {
        return PutRequest.newBuilder().setKey(bytes(key)).setValue(bytes(value)).build();
    }

    @Test
    void shares_of_the_store_hold_for_writes_that_several_members_have_admitted() {
        upgrade();

        assertThat(putThirdsOfTheStore("a/doc/g/1", "a/doc/g/2", "b/doc/g/1", "c/doc/g/1"))
                .containsExactly("ok", "namespace_store_share", "ok", "store_bytes_for_documents");
    }

    @Test
    void one_namespace_may_use_all_but_the_reserve_from_level_4() {
        store.apply(
                Kind.RAISE_FEATURE_LEVEL,
                RaiseFeatureLevelRequest.newBuilder().setLevel(4).build());

        assertThat(putThirdsOfTheStore("a/doc/g/1", "a/doc/g/2", "a/doc/g/3"))
                .containsExactly("ok", "ok", "store_bytes_for_documents");
    }

    private List<String> putThirdsOfTheStore(String... keys) {
        List<String> results = new ArrayList<>();
        for (String key : keys) {
            AtomicWriteRequest.Builder write = AtomicWriteRequest.newBuilder().setStoreQuotaBytes(1000);
            write.getTxnBuilder().addSuccessBuilder().setRequestPut(put("@sys/config/" + key, "x".repeat(300)));
            KvResult result = store.apply(Kind.ATOMIC_WRITE, write.build());
            results.add(result.isError() ? result.exceededLimits().get(0).name() : "ok");
        }
        return results;
    }

    @Test
    void usage_includes_data_from_before_the_upgrade_and_survives_restarts_and_snapshots() throws IOException {
        store.put(DOCUMENT + "1", "x");
        assertThat(store.apply(Kind.PUT, put(QUOTA, "documents=2")).errorMessage())
                .contains("feature level 3");
        upgrade();
        store.put(QUOTA, "documents=2 bytes=10000000000");
        store.reopen();

        assertThat(store.applyAll(List.of(
                        store.nextCommand(Kind.PUT, put(DOCUMENT + "2", "x")),
                        store.nextCommand(Kind.PUT, put(DOCUMENT + "3", "x")))))
                .map(KvResult::isError)
                .containsExactly(false, true);
        store.restore(store.snapshot(), store.lastLogIndex());
        assertThat(store.store().namespaceUsage("a/b"))
                .isEqualTo(new NamespaceUsage(0, 2, 0, 2 * (DOCUMENT.length() + 2L)));

        store.delete(DeleteRangeRequest.newBuilder().setKey(bytes("@")).setRangeEnd(bytes("A")));
        assertThat(store.store().namespaces(any -> true, 10)).isEmpty();
    }

    @Test
    void transaction_counts_its_net_growth_and_a_repeated_deletion_once() {
        upgrade();
        store.put(QUOTA, "documents=1");
        store.put(DOCUMENT + "old", "x");
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        for (String name : List.of("1", "2")) {
            txn.addSuccessBuilder().setRequestPut(put(DOCUMENT + name, "x"));
            txn.addSuccessBuilder().getRequestDeleteRangeBuilder().setKey(bytes(DOCUMENT + "old"));
        }

        assertThat(store.apply(Kind.TXN, txn.build()).errorMessage()).contains("quota of 1 documents in namespace a/b");
        assertThat(store.apply(Kind.TXN, txn.removeSuccess(0).build()).isError())
                .isFalse();
    }
}
