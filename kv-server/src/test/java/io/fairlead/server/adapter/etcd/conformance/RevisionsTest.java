package io.fairlead.server.adapter.etcd.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.kv.proto.TxnRequest;
import io.fairlead.kv.proto.TxnResponse;
import org.junit.jupiter.api.Test;

/** Tests when the store's revision increases. These tests need a cluster without other writers. */
class RevisionsTest extends ConformanceTest {
    RevisionsTest(Endpoint etcd) {
        super(etcd);
        assumeDedicatedCluster();
    }

    private long currentRevision() {
        return etcd.range(allKeysRequest()).getHeader().getRevision();
    }

    @Test
    void each_write_increments_the_revision_by_one() {
        long before = currentRevision();

        assertThat(put("a", "1")).isEqualTo(before + 1);
        assertThat(put("a", "1")).as("the same value").isEqualTo(before + 2);
        TxnResponse txn = etcd.txn(TxnRequest.newBuilder()
                .addSuccess(TxnTest.toRequestOp(putRequest("b", "1")))
                .addSuccess(TxnTest.toRequestOp(deleteRequest("a"))));
        assertThat(txn.getHeader().getRevision()).isEqualTo(before + 3);
        assertThat(etcd.delete(deleteRequest("").setRangeEnd(prefixEnd()))
                        .getHeader()
                        .getRevision())
                .isEqualTo(before + 4);
    }

    @Test
    void request_that_changes_nothing_keeps_the_revision() {
        long before = currentRevision();

        assertThat(etcd.delete(deleteRequest("a")).getHeader().getRevision()).isEqualTo(before);
        assertThat(etcd.txn(TxnRequest.newBuilder().addSuccess(TxnTest.toRequestOp(deleteRequest("a"))))
                        .getHeader()
                        .getRevision())
                .isEqualTo(before);
        assertThat(etcd.txn(TxnRequest.newBuilder()).getHeader().getRevision()).isEqualTo(before);
        assertThat(currentRevision()).isEqualTo(before);
    }

    @Test
    void lease_operations_increment_the_revision_only_when_they_delete_keys() {
        long before = currentRevision();
        long free = etcd.grantLease(0, 60).getID();
        long bound = etcd.grantLease(0, 60).getID();
        etcd.revokeLease(free);
        assertThat(currentRevision()).isEqualTo(before);
        etcd.put(putRequest("a", "1").setLease(bound));
        etcd.put(putRequest("b", "1").setLease(bound));

        assertThat(etcd.revokeLease(bound).getHeader().getRevision()).isEqualTo(before + 3);
    }
}
