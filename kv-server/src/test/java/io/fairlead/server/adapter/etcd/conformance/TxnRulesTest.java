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

    private void assertRefused(TxnRequest.Builder request, String reason) {
        assertFails(() -> etcd.txn(request), Status.Code.INVALID_ARGUMENT, reason);
        assertThat(etcd.range(all()).getCount()).isZero();
    }

    private RequestOp put(String name) {
        return TxnTest.op(putting(name, "1"));
    }

    private RequestOp delete(String name, String end) {
        return TxnTest.op(deleting(name).setRangeEnd(key(end)));
    }

    @Test
    void a_key_is_put_once() {
        assertRefused(TxnRequest.newBuilder().addSuccess(put("a")).addSuccess(put("a")), DUPLICATE);
        assertRefused(TxnRequest.newBuilder().addFailure(put("a")).addFailure(put("a")), DUPLICATE);
    }

    @Test
    void a_key_is_not_put_and_deleted() {
        assertRefused(TxnRequest.newBuilder().addSuccess(put("b")).addSuccess(delete("a", "c")), DUPLICATE);
        assertRefused(TxnRequest.newBuilder().addSuccess(delete("a", "c")).addSuccess(put("b")), DUPLICATE);
    }

    @Test
    void a_key_is_not_put_by_a_transaction_and_one_within_it() {
        RequestOp inner = TxnTest.op(TxnRequest.newBuilder().addFailure(put("a")));

        assertRefused(TxnRequest.newBuilder().addSuccess(put("a")).addSuccess(inner), DUPLICATE);
    }

    @Test
    void what_excludes_each_other_may_put_the_same_key() {
        RequestOp inner =
                TxnTest.op(TxnRequest.newBuilder().addSuccess(put("a")).addFailure(put("a")));

        etcd.txn(TxnRequest.newBuilder().addSuccess(inner).addFailure(put("a")));

        assertThat(get("a").getVersion()).isEqualTo(1);
    }

    @Test
    void deletions_may_overlap() {
        super.put("b", "1");

        TxnResponse response =
                etcd.txn(TxnRequest.newBuilder().addSuccess(delete("a", "c")).addSuccess(delete("b", "d")));

        assertThat(response.getResponses(0).getResponseDeleteRange().getDeleted())
                .isEqualTo(1);
        assertThat(response.getResponses(1).getResponseDeleteRange().getDeleted())
                .isZero();
    }

    @Test
    void an_operation_says_what_it_is() {
        assertRefused(TxnRequest.newBuilder().addSuccess(RequestOp.getDefaultInstance()), "etcdserver: key not found");
    }

    @Test
    void each_operation_keeps_the_rules_of_its_kind() {
        assertRefused(
                TxnRequest.newBuilder().addSuccess(TxnTest.op(PutRequest.newBuilder())),
                "etcdserver: key is not provided");
        assertRefused(
                TxnRequest.newBuilder().addFailure(TxnTest.op(putting("a", "1").setIgnoreValue(true))),
                "etcdserver: value is provided");
        assertRefused(TxnRequest.newBuilder().addCompare(Compare.newBuilder()), "etcdserver: key is not provided");
    }
}
