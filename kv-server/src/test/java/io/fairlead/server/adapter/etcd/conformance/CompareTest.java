package io.fairlead.server.adapter.etcd.conformance;

import static io.fairlead.server.TestMember.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.fairlead.kv.proto.Compare;
import io.fairlead.kv.proto.Compare.CompareResult;
import io.fairlead.kv.proto.Compare.CompareTarget;
import io.fairlead.kv.proto.TxnRequest;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the comparisons of a transaction. */
class CompareTest extends ConformanceTest {
    CompareTest(Endpoint etcd) {
        super(etcd);
    }

    private Compare.Builder newComparison(String name, CompareTarget target, CompareResult result) {
        return Compare.newBuilder().setKey(prefixedKey(name)).setTarget(target).setResult(result);
    }

    private boolean evaluateComparisons(Compare.Builder... comparisons) {
        TxnRequest.Builder request = TxnRequest.newBuilder();
        for (Compare.Builder comparison : comparisons) {
            request.addCompare(comparison);
        }
        return etcd.txn(request).getSucceeded();
    }

    @Test
    void comparison_uses_the_stored_value_as_its_left_operand() {
        put("a", "1");
        put("a", "2");

        assertThat(evaluateComparisons(newComparison("a", CompareTarget.VERSION, CompareResult.EQUAL)
                        .setVersion(2)))
                .isTrue();
        assertThat(evaluateComparisons(newComparison("a", CompareTarget.VERSION, CompareResult.NOT_EQUAL)
                        .setVersion(2)))
                .isFalse();
        assertThat(evaluateComparisons(newComparison("a", CompareTarget.VERSION, CompareResult.GREATER)
                        .setVersion(1)))
                .isTrue();
        assertThat(evaluateComparisons(newComparison("a", CompareTarget.VERSION, CompareResult.GREATER)
                        .setVersion(2)))
                .isFalse();
        assertThat(evaluateComparisons(newComparison("a", CompareTarget.VERSION, CompareResult.LESS)
                        .setVersion(3)))
                .isTrue();
    }

    @Test
    void revisions_and_leases_can_be_compared() {
        long lease = etcd.grantLease(0, 60).getID();
        long created = put("a", "1");
        long changed =
                etcd.put(putRequest("a", "2").setLease(lease)).getHeader().getRevision();

        assertThat(evaluateComparisons(
                        newComparison("a", CompareTarget.CREATE, CompareResult.EQUAL)
                                .setCreateRevision(created),
                        newComparison("a", CompareTarget.MOD, CompareResult.EQUAL)
                                .setModRevision(changed),
                        newComparison("a", CompareTarget.LEASE, CompareResult.EQUAL)
                                .setLease(lease)))
                .isTrue();
        assertThat(evaluateComparisons(newComparison("a", CompareTarget.MOD, CompareResult.LESS)
                        .setModRevision(changed)))
                .isFalse();
    }

    @Test
    void values_are_compared_byte_by_byte() {
        put("a", "b");

        assertThat(evaluateComparisons(newComparison("a", CompareTarget.VALUE, CompareResult.EQUAL)
                        .setValue(utf8("b"))))
                .isTrue();
        assertThat(evaluateComparisons(newComparison("a", CompareTarget.VALUE, CompareResult.GREATER)
                        .setValue(utf8("aaa"))))
                .isTrue();
        assertThat(evaluateComparisons(newComparison("a", CompareTarget.VALUE, CompareResult.LESS)
                        .setValue(utf8("b0"))))
                .isTrue();
        assertThat(evaluateComparisons(newComparison("a", CompareTarget.VALUE, CompareResult.LESS)
                        .setValue(ByteString.copyFrom(new byte[] {(byte) 0xff}))))
                .as("bytes have no sign")
                .isTrue();
    }

    @Test
    void transaction_succeeds_only_if_all_comparisons_are_true() {
        put("a", "1");
        Compare.Builder right =
                newComparison("a", CompareTarget.VERSION, CompareResult.EQUAL).setVersion(1);
        Compare.Builder wrong =
                newComparison("a", CompareTarget.VERSION, CompareResult.EQUAL).setVersion(2);

        assertThat(evaluateComparisons(right, right)).isTrue();
        assertThat(evaluateComparisons(right, wrong)).isFalse();
        assertThat(evaluateComparisons()).isTrue();
    }

    @Test
    void missing_key_compares_as_zero_and_fails_value_comparisons() {
        assertThat(evaluateComparisons(
                        newComparison("a", CompareTarget.VERSION, CompareResult.EQUAL)
                                .setVersion(0),
                        newComparison("a", CompareTarget.CREATE, CompareResult.EQUAL)
                                .setCreateRevision(0),
                        newComparison("a", CompareTarget.MOD, CompareResult.LESS)
                                .setModRevision(1),
                        newComparison("a", CompareTarget.LEASE, CompareResult.EQUAL)
                                .setLease(0)))
                .isTrue();
        for (CompareResult result : List.of(CompareResult.EQUAL, CompareResult.NOT_EQUAL, CompareResult.LESS)) {
            assertThat(evaluateComparisons(
                            newComparison("a", CompareTarget.VALUE, result).setValue(utf8("1"))))
                    .as(result.name())
                    .isFalse();
        }
    }

    @Test
    void comparison_of_a_range_must_hold_for_each_key() {
        put("a", "1");
        put("b", "1");
        put("b", "1");

        assertThat(evaluateComparisons(newComparison("", CompareTarget.VERSION, CompareResult.GREATER)
                        .setRangeEnd(prefixEnd())
                        .setVersion(0)))
                .isTrue();
        assertThat(evaluateComparisons(newComparison("", CompareTarget.VERSION, CompareResult.EQUAL)
                        .setRangeEnd(prefixEnd())
                        .setVersion(1)))
                .isFalse();
    }

    @Test
    void empty_range_compares_like_a_missing_key() {
        assertThat(evaluateComparisons(newComparison("", CompareTarget.CREATE, CompareResult.EQUAL)
                        .setRangeEnd(prefixEnd())
                        .setCreateRevision(0)))
                .isTrue();
        assertThat(evaluateComparisons(newComparison("", CompareTarget.CREATE, CompareResult.GREATER)
                        .setRangeEnd(prefixEnd())
                        .setCreateRevision(0)))
                .isFalse();
    }

    @Test
    void omitted_comparison_operand_defaults_to_zero() {
        put("a", "1");

        assertThat(evaluateComparisons(newComparison("a", CompareTarget.VERSION, CompareResult.GREATER)))
                .isTrue();
        assertThat(evaluateComparisons(newComparison("a", CompareTarget.VERSION, CompareResult.EQUAL)
                        .setModRevision(1)))
                .as("an operand of another target is ignored")
                .isFalse();
    }
}
