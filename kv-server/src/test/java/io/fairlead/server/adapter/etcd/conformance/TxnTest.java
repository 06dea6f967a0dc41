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

    static RequestOp op(PutRequest.Builder put) {
        return RequestOp.newBuilder().setRequestPut(put).build();
    }

    static RequestOp op(RangeRequest.Builder range) {
        return RequestOp.newBuilder().setRequestRange(range).build();
    }

    static RequestOp op(DeleteRangeRequest.Builder deletion) {
        return RequestOp.newBuilder().setRequestDeleteRange(deletion).build();
    }

    static RequestOp op(TxnRequest.Builder txn) {
        return RequestOp.newBuilder().setRequestTxn(txn).build();
    }

    private Compare.Builder hasVersion(String name, long version) {
        return Compare.newBuilder()
                .setKey(key(name))
                .setTarget(CompareTarget.VERSION)
                .setVersion(version);
    }

    @Test
    void one_branch_is_done_and_the_other_is_not() {
        TxnRequest.Builder request = TxnRequest.newBuilder()
                .addCompare(hasVersion("a", 0))
                .addSuccess(op(putting("a", "new")))
                .addFailure(op(putting("a", "old")));

        TxnResponse first = etcd.txn(request);
        assertThat(get("a").getValue()).isEqualTo(utf8("new"));
        TxnResponse second = etcd.txn(request);

        assertThat(first.getSucceeded()).isTrue();
        assertThat(second.getSucceeded()).isFalse();
        assertThat(second.getResponsesList()).hasSize(1);
        assertThat(get("a").getValue()).isEqualTo(utf8("old"));
    }

    @Test
    void each_operation_sees_those_before_it() {
        put("b", "0");

        TxnResponse response = etcd.txn(TxnRequest.newBuilder()
                .addSuccess(op(putting("a", "1")))
                .addSuccess(op(all()))
                .addSuccess(op(deleting("b").setPrevKv(true)))
                .addSuccess(op(all())));

        assertThat(names(response.getResponses(1).getResponseRange().getKvsList()))
                .containsExactly("a", "b");
        assertThat(response.getResponses(2).getResponseDeleteRange().getDeleted())
                .isEqualTo(1);
        assertThat(response.getResponses(2)
                        .getResponseDeleteRange()
                        .getPrevKvs(0)
                        .getValue())
                .isEqualTo(utf8("0"));
        assertThat(names(response.getResponses(3).getResponseRange().getKvsList()))
                .containsExactly("a");
    }

    @Test
    void all_changes_have_one_revision() {
        put("c", "0");

        TxnResponse response = etcd.txn(TxnRequest.newBuilder()
                .addSuccess(op(putting("a", "1")))
                .addSuccess(op(putting("b", "1")))
                .addSuccess(op(deleting("c"))));

        long revision = response.getHeader().getRevision();
        assertThat(get("a").getModRevision()).isEqualTo(revision);
        assertThat(get("b").getCreateRevision()).isEqualTo(revision);
        assertThat(etcd.range(one("c").setRevision(revision)).getCount()).isZero();
        assertThat(etcd.range(one("c").setRevision(revision - 1)).getCount()).isEqualTo(1);
    }

    @Test
    void answers_within_an_answer_have_a_revision_and_nothing_else_in_their_headers() {
        TxnResponse response = etcd.txn(TxnRequest.newBuilder()
                .addSuccess(op(putting("a", "1")))
                .addSuccess(op(all()))
                .addSuccess(op(TxnRequest.newBuilder())));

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
    void a_transaction_within_another_compares_what_was_there_before_both() {
        TxnRequest.Builder inner = TxnRequest.newBuilder()
                .addCompare(hasVersion("a", 0))
                .addSuccess(op(putting("b", "as before")))
                .addFailure(op(putting("b", "as after")));

        TxnResponse response = etcd.txn(
                TxnRequest.newBuilder().addSuccess(op(putting("a", "1"))).addSuccess(op(inner)));

        assertThat(response.getResponses(1).getResponseTxn().getSucceeded()).isTrue();
        assertThat(get("b").getValue()).isEqualTo(utf8("as before"));
        assertThat(get("b").getModRevision()).isEqualTo(get("a").getModRevision());
    }

    @Test
    void what_fails_on_the_way_changes_nothing() {
        assertFails(
                () -> etcd.txn(TxnRequest.newBuilder()
                        .addSuccess(op(putting("a", "1")))
                        .addSuccess(op(putting("b", "1").setLease(4711)))),
                Status.Code.NOT_FOUND,
                "etcdserver: requested lease not found");

        assertThat(etcd.range(all()).getCount()).isZero();
    }

    /**
     * This test needs a single-member cluster. In etcd, only the member that received the request detects the failed
     * read, and the other members apply the writes.
     */
    @Test
    void a_read_that_fails_undoes_the_writes_beside_it() {
        needsWholeCluster();
        assumeTrue(etcd.members().getMembersCount() == 1, "would make the members of an etcd differ");

        assertFails(
                () -> etcd.txn(TxnRequest.newBuilder()
                        .addSuccess(op(putting("a", "1")))
                        .addSuccess(op(all().setRevision(Long.MAX_VALUE)))),
                Status.Code.OUT_OF_RANGE,
                "etcdserver: mvcc: required revision is a future revision");

        assertThat(etcd.range(all()).getCount()).isZero();
    }

    @Test
    void the_branch_that_is_not_done_may_ask_for_what_there_is_not() {
        TxnResponse response = etcd.txn(TxnRequest.newBuilder()
                .addSuccess(op(putting("a", "1")))
                .addFailure(op(putting("b", "1").setLease(4711))));

        assertThat(response.getSucceeded()).isTrue();
    }

    @Test
    void the_past_can_be_read_beside_a_change() {
        needsWholeCluster();
        long first = put("a", "1");

        TxnResponse response = etcd.txn(TxnRequest.newBuilder()
                .addSuccess(op(putting("a", "2")))
                .addSuccess(op(one("a").setRevision(first)))
                .addSuccess(op(one("a"))));

        assertThat(response.getResponses(1).getResponseRange().getKvs(0).getValue())
                .isEqualTo(utf8("1"));
        assertThat(response.getResponses(2).getResponseRange().getKvs(0).getValue())
                .isEqualTo(utf8("2"));
    }

    @Test
    void a_key_may_be_deleted_and_put_by_branches_that_exclude_each_other() {
        put("a", "1");

        etcd.txn(TxnRequest.newBuilder()
                .addCompare(hasVersion("a", 1))
                .addSuccess(op(deleting("a")))
                .addFailure(op(putting("a", "2"))));

        assertThat(etcd.range(one("a")).getCount()).isZero();
    }
}
