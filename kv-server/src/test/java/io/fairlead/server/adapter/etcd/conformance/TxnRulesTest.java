package io.fairlead.server.adapter.etcd.conformance;

import static io.fairlead.server.TestMember.assertFails;
import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.kv.proto.Compare;
import io.fairlead.kv.proto.PutRequest;
import io.fairlead.kv.proto.RequestOp;
import io.fairlead.kv.proto.TxnRequest;
import io.fairlead.kv.proto.TxnResponse;
import io.grpc.Status;
import org.junit.jupiter.api.Test;

/** Tests the validation of transactions, which checks both branches before any operation runs. */
class TxnRulesTest extends ConformanceTest {
    private static final String DUPLICATE = "etcdserver: duplicate key given in txn request";

    TxnRulesTest(Endpoint etcd) {
        super(etcd);
    }

    private void assertRejected(TxnRequest.Builder request, String reason) {
        assertFails(() -> etcd.txn(request), Status.Code.INVALID_ARGUMENT, reason);
        assertThat(etcd.range(allKeysRequest()).getCount()).isZero();
    }

    private RequestOp putOp(String name) {
        return TxnTest.toRequestOp(putRequest(name, "1"));
    }

    private RequestOp deleteRangeOp(String name, String end) {
        return TxnTest.toRequestOp(deleteRequest(name).setRangeEnd(prefixedKey(end)));
    }

    @Test
    void transaction_that_puts_a_key_twice_is_rejected() {
        assertRejected(TxnRequest.newBuilder().addSuccess(putOp("a")).addSuccess(putOp("a")), DUPLICATE);
        assertRejected(TxnRequest.newBuilder().addFailure(putOp("a")).addFailure(putOp("a")), DUPLICATE);
    }

    @Test
    void transaction_that_puts_and_deletes_the_same_key_is_rejected() {
        assertRejected(TxnRequest.newBuilder().addSuccess(putOp("b")).addSuccess(deleteRangeOp("a", "c")), DUPLICATE);
        assertRejected(
                TxnRequest.newBuilder().addSuccess(deleteRangeOp("a", "c")).addSuccess(putOp("b")), DUPLICATE);
    }

    @Test
    void duplicate_put_in_a_nested_transaction_is_rejected() {
        RequestOp inner = TxnTest.toRequestOp(TxnRequest.newBuilder().addFailure(putOp("a")));

        assertRejected(TxnRequest.newBuilder().addSuccess(putOp("a")).addSuccess(inner), DUPLICATE);
    }

    @Test
    void mutually_exclusive_branches_may_put_the_same_key() {
        RequestOp inner = TxnTest.toRequestOp(
                TxnRequest.newBuilder().addSuccess(putOp("a")).addFailure(putOp("a")));

        etcd.txn(TxnRequest.newBuilder().addSuccess(inner).addFailure(putOp("a")));

        assertThat(fetchKeyValue("a").getVersion()).isEqualTo(1);
    }

    @Test
    void overlapping_deletes_in_a_transaction_are_allowed() {
        super.put("b", "1");

        TxnResponse response = etcd.txn(
                TxnRequest.newBuilder().addSuccess(deleteRangeOp("a", "c")).addSuccess(deleteRangeOp("b", "d")));

        assertThat(response.getResponses(0).getResponseDeleteRange().getDeleted())
                .isEqualTo(1);
        assertThat(response.getResponses(1).getResponseDeleteRange().getDeleted())
                .isZero();
    }

    @Test
    void empty_transaction_operation_is_rejected() {
        assertRejected(TxnRequest.newBuilder().addSuccess(RequestOp.getDefaultInstance()), "etcdserver: key not found");
    }

    @Test
    void transaction_operations_are_validated_like_standalone_requests() {
        assertRejected(
                TxnRequest.newBuilder().addSuccess(TxnTest.toRequestOp(PutRequest.newBuilder())),
                "etcdserver: key is not provided");
        assertRejected(
                TxnRequest.newBuilder()
                        .addFailure(TxnTest.toRequestOp(putRequest("a", "1").setIgnoreValue(true))),
                "etcdserver: value is provided");
        assertRejected(TxnRequest.newBuilder().addCompare(Compare.newBuilder()), "etcdserver: key is not provided");
    }
}
