package io.fairlead.server.adapter.etcd.conformance;

import static io.fairlead.server.TestMember.assertFails;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fairlead.kv.proto.TxnRequest;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import org.junit.jupiter.api.Test;

/** Tests the default limits on request size and transaction operations. */
class LimitsTest extends ConformanceTest {
    private static final int MAX_REQUEST_BYTES = 1_572_864;
    private static final int MAX_TXN_OPS = 128;

    LimitsTest(Endpoint etcd) {
        super(etcd);
    }

    private TxnRequest.Builder txnWithPuts(String name, int count) {
        TxnRequest.Builder request = TxnRequest.newBuilder();
        for (int i = 0; i < count; i++) {
            request.addSuccess(TxnTest.toRequestOp(putRequest(name + i, "1")));
        }
        return request;
    }

    private static void assertTooManyOperations(Runnable call) {
        assertFails(call, Status.Code.INVALID_ARGUMENT, "etcdserver: too many operations in txn request");
    }

    @Test
    void transaction_has_128_operations_at_most() {
        assertThat(etcd.txn(txnWithPuts("a", MAX_TXN_OPS)).getResponsesCount()).isEqualTo(MAX_TXN_OPS);
        assertTooManyOperations(() -> etcd.txn(txnWithPuts("b", MAX_TXN_OPS + 1)));

        assertThat(etcd.range(allKeysRequest()).getCount()).isEqualTo(MAX_TXN_OPS);
    }

    @Test
    void nested_transaction_shares_the_operation_limit_of_its_parent() {
        TxnRequest.Builder outer = txnWithPuts("a", MAX_TXN_OPS / 2 - 1);

        assertTooManyOperations(() ->
                etcd.txn(outer.clone().addSuccess(TxnTest.toRequestOp(txnWithPuts("b", MAX_TXN_OPS / 2 + 1)))));
        etcd.txn(outer.clone().addSuccess(TxnTest.toRequestOp(txnWithPuts("b", MAX_TXN_OPS / 2))));

        assertThat(etcd.range(allKeysRequest()).getCount()).isEqualTo(MAX_TXN_OPS - 1);
    }

    @Test
    void request_above_one_and_a_half_mib_is_rejected() {
        int overhead = 1024;
        etcd.put(putRequest("a", "x".repeat(MAX_REQUEST_BYTES - overhead)));

        assertFails(
                () -> etcd.put(putRequest("b", "x".repeat(MAX_REQUEST_BYTES))),
                Status.Code.INVALID_ARGUMENT,
                "etcdserver: request is too large");
        assertThat(keysWithoutPrefix(
                        etcd.range(allKeysRequest().setKeysOnly(true)).getKvsList()))
                .containsExactly("a");
    }

    @Test
    void message_above_two_mib_fails_with_resource_exhausted() {
        assertThatThrownBy(() -> etcd.put(putRequest("a", "x".repeat(2 << 20))))
                .isInstanceOfSatisfying(
                        StatusRuntimeException.class,
                        failure -> assertThat(failure.getStatus().getCode()).isEqualTo(Status.Code.RESOURCE_EXHAUSTED));
    }
}
