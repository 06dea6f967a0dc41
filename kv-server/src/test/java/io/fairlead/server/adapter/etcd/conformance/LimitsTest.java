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

    private TxnRequest.Builder puts(String name, int count) {
        TxnRequest.Builder request = TxnRequest.newBuilder();
        for (int i = 0; i < count; i++) {
            request.addSuccess(TxnTest.op(putting(name + i, "1")));
        }
        return request;
    }

    private static void assertTooMany(Runnable call) {
        assertFails(call, Status.Code.INVALID_ARGUMENT, "etcdserver: too many operations in txn request");
    }

    @Test
    void a_transaction_has_128_operations_at_most() {
        assertThat(etcd.txn(puts("a", MAX_TXN_OPS)).getResponsesCount()).isEqualTo(MAX_TXN_OPS);
        assertTooMany(() -> etcd.txn(puts("b", MAX_TXN_OPS + 1)));

        assertThat(etcd.range(all()).getCount()).isEqualTo(MAX_TXN_OPS);
    }

    @Test
    void a_transaction_within_another_has_what_that_left() {
        TxnRequest.Builder outer = puts("a", MAX_TXN_OPS / 2 - 1);

        assertTooMany(() -> etcd.txn(outer.clone().addSuccess(TxnTest.op(puts("b", MAX_TXN_OPS / 2 + 1)))));
        etcd.txn(outer.clone().addSuccess(TxnTest.op(puts("b", MAX_TXN_OPS / 2))));

        assertThat(etcd.range(all()).getCount()).isEqualTo(MAX_TXN_OPS - 1);
    }

    @Test
    void a_request_has_one_and_a_half_mebibytes_at_most() {
        int overhead = 1024;
        etcd.put(putting("a", "x".repeat(MAX_REQUEST_BYTES - overhead)));

        assertFails(
                () -> etcd.put(putting("b", "x".repeat(MAX_REQUEST_BYTES))),
                Status.Code.INVALID_ARGUMENT,
                "etcdserver: request is too large");
        assertThat(names(etcd.range(all().setKeysOnly(true)).getKvsList())).containsExactly("a");
    }

    @Test
    void a_message_beyond_two_mebibytes_is_not_even_read() {
        assertThatThrownBy(() -> etcd.put(putting("a", "x".repeat(2 << 20))))
                .isInstanceOfSatisfying(
                        StatusRuntimeException.class,
                        failure -> assertThat(failure.getStatus().getCode()).isEqualTo(Status.Code.RESOURCE_EXHAUSTED));
    }
}
