package io.fairlead.server.adapter.etcd.conformance;

import static io.fairlead.server.TestMember.assertFails;
import static io.fairlead.server.TestMember.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.fairlead.kv.proto.Compare;
import io.fairlead.kv.proto.Compare.CompareTarget;
import io.fairlead.kv.proto.DeleteRangeRequest;
import io.fairlead.kv.proto.PutRequest;
import io.fairlead.kv.proto.RangeRequest;
import io.fairlead.kv.proto.RequestOp;
import io.fairlead.kv.proto.ResponseHeader;
import io.fairlead.kv.proto.TxnRequest;
import io.fairlead.kv.proto.TxnResponse;
import io.grpc.Status;
import org.junit.jupiter.api.Test;

/** Tests the execution and the responses of transactions. */
class TxnTest extends ConformanceTest {
    TxnTest(Endpoint etcd) {
        super(etcd);
    }

    static RequestOp toRequestOp(PutRequest.Builder put) {
        return RequestOp.newBuilder().setRequestPut(put).build();
    }

    static RequestOp toRequestOp(RangeRequest.Builder range) {
        return RequestOp.newBuilder().setRequestRange(range).build();
    }

    static RequestOp toRequestOp(DeleteRangeRequest.Builder deletion) {
        return RequestOp.newBuilder().setRequestDeleteRange(deletion).build();
    }

    static RequestOp toRequestOp(TxnRequest.Builder txn) {
        return RequestOp.newBuilder().setRequestTxn(txn).build();
    }

    private Compare.Builder versionComparison(String name, long version) {
        return Compare.newBuilder()
                .setKey(prefixedKey(name))
                .setTarget(CompareTarget.VERSION)
                .setVersion(version);
    }

    @Test
    void transaction_executes_only_the_selected_branch() {
        TxnRequest.Builder request = TxnRequest.newBuilder()
                .addCompare(versionComparison("a", 0))
                .addSuccess(toRequestOp(putRequest("a", "new")))
                .addFailure(toRequestOp(putRequest("a", "old")));

        TxnResponse first = etcd.txn(request);
        assertThat(fetchKeyValue("a").getValue()).isEqualTo(utf8("new"));
        TxnResponse second = etcd.txn(request);

        assertThat(first.getSucceeded()).isTrue();
        assertThat(second.getSucceeded()).isFalse();
        assertThat(second.getResponsesList()).hasSize(1);
        assertThat(fetchKeyValue("a").getValue()).isEqualTo(utf8("old"));
    }

    @Test
    void transaction_operation_sees_the_effects_of_earlier_operations() {
        put("b", "0");

        TxnResponse response = etcd.txn(TxnRequest.newBuilder()
                .addSuccess(toRequestOp(putRequest("a", "1")))
                .addSuccess(toRequestOp(allKeysRequest()))
                .addSuccess(toRequestOp(deleteRequest("b").setPrevKv(true)))
                .addSuccess(toRequestOp(allKeysRequest())));

        assertThat(keysWithoutPrefix(response.getResponses(1).getResponseRange().getKvsList()))
                .containsExactly("a", "b");
        assertThat(response.getResponses(2).getResponseDeleteRange().getDeleted())
                .isEqualTo(1);
        assertThat(response.getResponses(2)
                        .getResponseDeleteRange()
                        .getPrevKvs(0)
                        .getValue())
                .isEqualTo(utf8("0"));
        assertThat(keysWithoutPrefix(response.getResponses(3).getResponseRange().getKvsList()))
                .containsExactly("a");
    }

    @Test
    void all_changes_of_a_transaction_share_one_revision() {
        put("c", "0");

        TxnResponse response = etcd.txn(TxnRequest.newBuilder()
                .addSuccess(toRequestOp(putRequest("a", "1")))
                .addSuccess(toRequestOp(putRequest("b", "1")))
                .addSuccess(toRequestOp(deleteRequest("c"))));

        long revision = response.getHeader().getRevision();
        assertThat(fetchKeyValue("a").getModRevision()).isEqualTo(revision);
        assertThat(fetchKeyValue("b").getCreateRevision()).isEqualTo(revision);
        assertThat(etcd.range(rangeRequest("c").setRevision(revision)).getCount())
                .isZero();
        assertThat(etcd.range(rangeRequest("c").setRevision(revision - 1)).getCount())
                .isEqualTo(1);
    }

    @Test
    void nested_response_headers_contain_only_the_revision() {
        TxnResponse response = etcd.txn(TxnRequest.newBuilder()
                .addSuccess(toRequestOp(putRequest("a", "1")))
                .addSuccess(toRequestOp(allKeysRequest()))
                .addSuccess(toRequestOp(TxnRequest.newBuilder())));

        ResponseHeader inner = ResponseHeader.newBuilder()
                .setRevision(response.getHeader().getRevision())
                .build();
        assertThat(response.getHeader().getClusterId()).isNotZero();
        assertThat(response.getResponses(0).getResponsePut().getHeader()).isEqualTo(inner);
        assertThat(response.getResponses(1).getResponseRange().getHeader()).isEqualTo(inner);
        assertThat(response.getResponses(2).getResponseTxn().hasHeader()).isTrue();
        assertThat(response.getResponses(2).getResponseTxn().getHeader())
                .isEqualTo(ResponseHeader.getDefaultInstance());
    }

    @Test
    void nested_comparison_uses_the_state_before_the_outer_transaction() {
        TxnRequest.Builder inner = TxnRequest.newBuilder()
                .addCompare(versionComparison("a", 0))
                .addSuccess(toRequestOp(putRequest("b", "as before")))
                .addFailure(toRequestOp(putRequest("b", "as after")));

        TxnResponse response = etcd.txn(TxnRequest.newBuilder()
                .addSuccess(toRequestOp(putRequest("a", "1")))
                .addSuccess(toRequestOp(inner)));

        assertThat(response.getResponses(1).getResponseTxn().getSucceeded()).isTrue();
        assertThat(fetchKeyValue("b").getValue()).isEqualTo(utf8("as before"));
        assertThat(fetchKeyValue("b").getModRevision())
                .isEqualTo(fetchKeyValue("a").getModRevision());
    }

    @Test
    void transaction_with_a_failing_operation_changes_nothing() {
        assertFails(
                () -> etcd.txn(TxnRequest.newBuilder()
                        .addSuccess(toRequestOp(putRequest("a", "1")))
                        .addSuccess(toRequestOp(putRequest("b", "1").setLease(4711)))),
                Status.Code.NOT_FOUND,
                "etcdserver: requested lease not found");

        assertThat(etcd.range(allKeysRequest()).getCount()).isZero();
    }

    /**
     * This test needs a single-member cluster. In etcd, only the member that received the request detects the failed
     * read, and the other members apply the writes.
     */
    @Test
    void transaction_with_a_failing_read_applies_no_writes() {
        assumeDedicatedCluster();
        assumeTrue(etcd.listMembers().getMembersCount() == 1, "would make the members of an etcd differ");

        assertFails(
                () -> etcd.txn(TxnRequest.newBuilder()
                        .addSuccess(toRequestOp(putRequest("a", "1")))
                        .addSuccess(toRequestOp(allKeysRequest().setRevision(Long.MAX_VALUE)))),
                Status.Code.OUT_OF_RANGE,
                "etcdserver: mvcc: required revision is a future revision");

        assertThat(etcd.range(allKeysRequest()).getCount()).isZero();
    }

    @Test
    void unselected_branch_may_refer_to_an_unknown_lease() {
        TxnResponse response = etcd.txn(TxnRequest.newBuilder()
                .addSuccess(toRequestOp(putRequest("a", "1")))
                .addFailure(toRequestOp(putRequest("b", "1").setLease(4711))));

        assertThat(response.getSucceeded()).isTrue();
    }

    @Test
    void transaction_can_read_a_past_revision_of_a_key_that_it_writes() {
        assumeDedicatedCluster();
        long first = put("a", "1");

        TxnResponse response = etcd.txn(TxnRequest.newBuilder()
                .addSuccess(toRequestOp(putRequest("a", "2")))
                .addSuccess(toRequestOp(rangeRequest("a").setRevision(first)))
                .addSuccess(toRequestOp(rangeRequest("a"))));

        assertThat(response.getResponses(1).getResponseRange().getKvs(0).getValue())
                .isEqualTo(utf8("1"));
        assertThat(response.getResponses(2).getResponseRange().getKvs(0).getValue())
                .isEqualTo(utf8("2"));
    }

    @Test
    void key_may_be_deleted_and_put_by_branches_that_exclude_each_other() {
        put("a", "1");

        etcd.txn(TxnRequest.newBuilder()
                .addCompare(versionComparison("a", 1))
                .addSuccess(toRequestOp(deleteRequest("a")))
                .addFailure(toRequestOp(putRequest("a", "2"))));

        assertThat(etcd.range(rangeRequest("a")).getCount()).isZero();
    }
}
