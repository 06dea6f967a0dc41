package io.fairlead.server.adapter.etcd.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.kv.proto.TxnRequest;
import io.fairlead.kv.proto.TxnResponse;
import org.junit.jupiter.api.Test;

/** Tests when the store's revision increases. These tests need a cluster without other writers. */
class RevisionsTest extends ConformanceTest {
    RevisionsTest(Endpoint etcd) {
        super(etcd);
        needsWholeCluster();
    }

    private long now() {
        return etcd.range(all()).getHeader().getRevision();
    }

    @Test
    void each_change_is_one_revision_however_many_keys_it_has() {
        long before = now();

        assertThat(put("a", "1")).isEqualTo(before + 1);
        assertThat(put("a", "1")).as("the same value").isEqualTo(before + 2);
        TxnResponse txn = etcd.txn(TxnRequest.newBuilder()
                .addSuccess(TxnTest.op(putting("b", "1")))
                .addSuccess(TxnTest.op(deleting("a"))));
        assertThat(txn.getHeader().getRevision()).isEqualTo(before + 3);
        assertThat(etcd.delete(deleting("").setRangeEnd(end())).getHeader().getRevision())
                .isEqualTo(before + 4);
    }

    @Test
    void what_changes_nothing_is_no_revision() {
        long before = now();

        assertThat(etcd.delete(deleting("a")).getHeader().getRevision()).isEqualTo(before);
        assertThat(etcd.txn(TxnRequest.newBuilder().addSuccess(TxnTest.op(deleting("a"))))
                        .getHeader()
                        .getRevision())
                .isEqualTo(before);
        assertThat(etcd.txn(TxnRequest.newBuilder()).getHeader().getRevision()).isEqualTo(before);
        assertThat(now()).isEqualTo(before);
    }

    @Test
    void leases_are_no_revisions_and_what_they_take_along_is_one() {
        long before = now();
        long free = etcd.grant(0, 60).getID();
        long bound = etcd.grant(0, 60).getID();
        etcd.revoke(free);
        assertThat(now()).isEqualTo(before);
        etcd.put(putting("a", "1").setLease(bound));
        etcd.put(putting("b", "1").setLease(bound));

        assertThat(etcd.revoke(bound).getHeader().getRevision()).isEqualTo(before + 3);
    }
}
