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

    private Compare.Builder compare(String name, CompareTarget target, CompareResult result) {
        return Compare.newBuilder().setKey(key(name)).setTarget(target).setResult(result);
    }

    private boolean holds(Compare.Builder... comparisons) {
        TxnRequest.Builder request = TxnRequest.newBuilder();
        for (Compare.Builder comparison : comparisons) {
            request.addCompare(comparison);
        }
        return etcd.txn(request).getSucceeded();
    }

    @Test
    void a_number_is_compared_from_the_side_of_the_key() {
        put("a", "1");
        put("a", "2");

        assertThat(holds(
                        compare("a", CompareTarget.VERSION, CompareResult.EQUAL).setVersion(2)))
                .isTrue();
        assertThat(holds(compare("a", CompareTarget.VERSION, CompareResult.NOT_EQUAL)
                        .setVersion(2)))
                .isFalse();
        assertThat(holds(compare("a", CompareTarget.VERSION, CompareResult.GREATER)
                        .setVersion(1)))
                .isTrue();
        assertThat(holds(compare("a", CompareTarget.VERSION, CompareResult.GREATER)
                        .setVersion(2)))
                .isFalse();
        assertThat(holds(compare("a", CompareTarget.VERSION, CompareResult.LESS).setVersion(3)))
                .isTrue();
    }

    @Test
    void revisions_and_leases_can_be_compared() {
        long lease = etcd.grant(0, 60).getID();
        long created = put("a", "1");
        long changed = etcd.put(putting("a", "2").setLease(lease)).getHeader().getRevision();

        assertThat(holds(
                        compare("a", CompareTarget.CREATE, CompareResult.EQUAL).setCreateRevision(created),
                        compare("a", CompareTarget.MOD, CompareResult.EQUAL).setModRevision(changed),
                        compare("a", CompareTarget.LEASE, CompareResult.EQUAL).setLease(lease)))
                .isTrue();
        assertThat(holds(compare("a", CompareTarget.MOD, CompareResult.LESS).setModRevision(changed)))
                .isFalse();
    }

    @Test
    void values_are_compared_byte_by_byte() {
        put("a", "b");

        assertThat(holds(compare("a", CompareTarget.VALUE, CompareResult.EQUAL).setValue(utf8("b"))))
                .isTrue();
        assertThat(holds(
                        compare("a", CompareTarget.VALUE, CompareResult.GREATER).setValue(utf8("aaa"))))
                .isTrue();
        assertThat(holds(compare("a", CompareTarget.VALUE, CompareResult.LESS).setValue(utf8("b0"))))
                .isTrue();
        assertThat(holds(compare("a", CompareTarget.VALUE, CompareResult.LESS)
                        .setValue(ByteString.copyFrom(new byte[] {(byte) 0xff}))))
                .as("bytes have no sign")
                .isTrue();
    }

    @Test
    void all_comparisons_must_hold() {
        put("a", "1");
        Compare.Builder right =
                compare("a", CompareTarget.VERSION, CompareResult.EQUAL).setVersion(1);
        Compare.Builder wrong =
                compare("a", CompareTarget.VERSION, CompareResult.EQUAL).setVersion(2);

        assertThat(holds(right, right)).isTrue();
        assertThat(holds(right, wrong)).isFalse();
        assertThat(holds()).isTrue();
    }

    @Test
    void a_key_that_is_not_there_has_zeros_and_no_value() {
        assertThat(holds(
                        compare("a", CompareTarget.VERSION, CompareResult.EQUAL).setVersion(0),
                        compare("a", CompareTarget.CREATE, CompareResult.EQUAL).setCreateRevision(0),
                        compare("a", CompareTarget.MOD, CompareResult.LESS).setModRevision(1),
                        compare("a", CompareTarget.LEASE, CompareResult.EQUAL).setLease(0)))
                .isTrue();
        for (CompareResult result : List.of(CompareResult.EQUAL, CompareResult.NOT_EQUAL, CompareResult.LESS)) {
            assertThat(holds(compare("a", CompareTarget.VALUE, result).setValue(utf8("1"))))
                    .as(result.name())
                    .isFalse();
        }
    }

    @Test
    void a_comparison_of_a_range_must_hold_for_each_key() {
        put("a", "1");
        put("b", "1");
        put("b", "1");

        assertThat(holds(compare("", CompareTarget.VERSION, CompareResult.GREATER)
                        .setRangeEnd(end())
                        .setVersion(0)))
                .isTrue();
        assertThat(holds(compare("", CompareTarget.VERSION, CompareResult.EQUAL)
                        .setRangeEnd(end())
                        .setVersion(1)))
                .isFalse();
    }

    @Test
    void a_range_without_keys_is_compared_as_a_key_that_is_not_there() {
        assertThat(holds(compare("", CompareTarget.CREATE, CompareResult.EQUAL)
                        .setRangeEnd(end())
                        .setCreateRevision(0)))
                .isTrue();
        assertThat(holds(compare("", CompareTarget.CREATE, CompareResult.GREATER)
                        .setRangeEnd(end())
                        .setCreateRevision(0)))
                .isFalse();
    }

    @Test
    void a_number_that_is_not_given_is_zero() {
        put("a", "1");

        assertThat(holds(compare("a", CompareTarget.VERSION, CompareResult.GREATER)))
                .isTrue();
        assertThat(holds(
                        compare("a", CompareTarget.VERSION, CompareResult.EQUAL).setModRevision(1)))
                .as("an operand of another target is ignored")
                .isFalse();
    }
}
