package io.fairlead.server.adapter.etcd.conformance;

import static io.fairlead.server.TestMember.assertFails;
import static io.fairlead.server.TestMember.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.protobuf.ByteString;
import io.fairlead.kv.proto.KeyValue;
import io.fairlead.kv.proto.PutRequest;
import io.fairlead.kv.proto.RangeRequest;
import io.fairlead.kv.proto.RangeRequest.SortOrder;
import io.fairlead.kv.proto.RangeRequest.SortTarget;
import io.fairlead.kv.proto.RangeResponse;
import io.grpc.Status;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests the Range call: bounds, sorting, limits, filters and past revisions. */
class RangeTest extends ConformanceTest {
    RangeTest(Endpoint etcd) {
        super(etcd);
    }

    private void putAll(String... names) {
        for (String name : names) {
            put(name, "value of " + name);
        }
    }

    @Test
    void missing_key_returns_an_empty_result() {
        RangeResponse response = etcd.range(rangeRequest("a"));

        assertThat(response.getKvsList()).isEmpty();
        assertThat(response.getCount()).isZero();
        assertThat(response.getMore()).isFalse();
        assertThat(response.getHeader().getRevision()).isPositive();
    }

    @Test
    void range_includes_its_start_and_excludes_its_end() {
        putAll("a", "b", "b1", "c");

        RangeResponse response = etcd.range(rangeRequest("a").setRangeEnd(prefixedKey("c")));

        assertThat(keysWithoutPrefix(response.getKvsList())).containsExactly("a", "b", "b1");
        assertThat(response.getCount()).isEqualTo(3);
    }

    @Test
    void range_that_ends_before_it_begins_is_empty() {
        putAll("a", "b", "c");

        assertThat(etcd.range(rangeRequest("c").setRangeEnd(prefixedKey("a"))).getCount())
                .isZero();
        assertThat(etcd.range(rangeRequest("b").setRangeEnd(prefixedKey("b"))).getCount())
                .isZero();
    }

    @Test
    void range_end_of_a_zero_byte_means_no_upper_bound() {
        putAll("a", "b", "c");

        RangeResponse response = etcd.range(
                rangeRequest("b").setRangeEnd(ByteString.copyFrom(new byte[1])).setLimit(2));

        assertThat(keysWithoutPrefix(response.getKvsList())).containsExactly("b", "c");
    }

    @Test
    void keys_are_ordered_as_unsigned_bytes() {
        List<ByteString> keys = Stream.of(0x00, 0x7f, 0x80, 0xff)
                .map(last -> prefixedKey("").concat(ByteString.copyFrom(new byte[] {last.byteValue()})))
                .toList();
        for (int i = keys.size() - 1; i >= 0; i--) {
            etcd.put(PutRequest.newBuilder().setKey(keys.get(i)));
        }

        assertThat(etcd.range(allKeysRequest()).getKvsList())
                .extracting(KeyValue::getKey)
                .isEqualTo(keys);
    }

    @Test
    void limited_range_returns_the_total_count_and_sets_the_more_flag() {
        putAll("a", "b", "c");

        RangeResponse two = etcd.range(allKeysRequest().setLimit(2));
        RangeResponse three = etcd.range(allKeysRequest().setLimit(3));

        assertThat(keysWithoutPrefix(two.getKvsList())).containsExactly("a", "b");
        assertThat(two.getMore()).isTrue();
        assertThat(two.getCount()).isEqualTo(3);
        assertThat(keysWithoutPrefix(three.getKvsList())).containsExactly("a", "b", "c");
        assertThat(three.getMore()).isFalse();
    }

    @Test
    void count_only_returns_the_count_without_keys() {
        putAll("a", "b", "c");

        RangeResponse response = etcd.range(allKeysRequest().setCountOnly(true).setLimit(1));

        assertThat(response.getCount()).isEqualTo(3);
        assertThat(response.getKvsList()).isEmpty();
        assertThat(response.getMore()).isFalse();
    }

    @Test
    void keys_only_leaves_out_values() {
        long lease = etcd.grantLease(0, 60).getID();
        long revision =
                etcd.put(putRequest("a", "1").setLease(lease)).getHeader().getRevision();

        KeyValue pair = etcd.range(allKeysRequest().setKeysOnly(true)).getKvs(0);

        assertThat(keyWithoutPrefix(pair)).isEqualTo("a");
        assertThat(pair.getValue()).isEmpty();
        assertThat(pair.getVersion()).isEqualTo(1);
        assertThat(pair.getModRevision()).isEqualTo(revision);
        // Since 3.7, etcd serves keys-only reads from its index, which does not store leases.
        assertThat(pair.getLease()).isEqualTo(etcd.serverVersion().isAtLeast("3.7.0") ? 0 : lease);
    }

    @Test
    void range_can_be_sorted_by_every_sort_target() {
        put("a", "2");
        put("b", "3");
        put("c", "1");
        put("a", "2");

        assertThat(readSortedKeys(SortTarget.KEY, SortOrder.DESCEND)).containsExactly("c", "b", "a");
        assertThat(readSortedKeys(SortTarget.VALUE, SortOrder.ASCEND)).containsExactly("c", "a", "b");
        assertThat(readSortedKeys(SortTarget.CREATE, SortOrder.DESCEND)).containsExactly("c", "b", "a");
        assertThat(readSortedKeys(SortTarget.MOD, SortOrder.ASCEND)).containsExactly("b", "c", "a");
        assertThat(readSortedKeys(SortTarget.VERSION, SortOrder.DESCEND)).startsWith("a");
        assertThat(readSortedKeys(SortTarget.VALUE, SortOrder.NONE))
                .as("the default order is ascending")
                .containsExactly("c", "a", "b");
    }

    private List<String> readSortedKeys(SortTarget target, SortOrder order) {
        return keysWithoutPrefix(
                etcd.range(allKeysRequest().setSortTarget(target).setSortOrder(order))
                        .getKvsList());
    }

    @Test
    void limit_is_applied_after_sorting() {
        put("a", "2");
        put("b", "3");
        put("c", "1");

        RangeResponse response = etcd.range(allKeysRequest()
                .setSortTarget(SortTarget.VALUE)
                .setSortOrder(SortOrder.DESCEND)
                .setLimit(1));

        assertThat(keysWithoutPrefix(response.getKvsList())).containsExactly("b");
        assertThat(response.getMore()).isTrue();
    }

    @Test
    void keys_only_range_can_be_sorted_by_value() {
        put("a", "2");
        put("b", "1");

        RangeResponse response = etcd.range(allKeysRequest()
                .setSortTarget(SortTarget.VALUE)
                .setSortOrder(SortOrder.ASCEND)
                .setKeysOnly(true));

        assertThat(keysWithoutPrefix(response.getKvsList())).containsExactly("b", "a");
        assertThat(response.getKvs(0).getValue()).isEmpty();
    }

    @Test
    void revision_filters_do_not_affect_the_count() {
        long first = put("a", "1");
        long second = put("b", "1");
        long third = put("a", "2");

        assertThat(readFilteredKeys(allKeysRequest().setMinModRevision(third))).containsExactly("a");
        assertThat(readFilteredKeys(allKeysRequest().setMaxModRevision(second))).containsExactly("b");
        assertThat(readFilteredKeys(allKeysRequest().setMinCreateRevision(second)))
                .containsExactly("b");
        assertThat(readFilteredKeys(allKeysRequest().setMaxCreateRevision(first)))
                .containsExactly("a");
        assertThat(readFilteredKeys(allKeysRequest().setMinModRevision(third + 1)))
                .isEmpty();
    }

    private List<String> readFilteredKeys(RangeRequest.Builder request) {
        RangeResponse response = etcd.range(request);
        assertThat(response.getCount()).isEqualTo(2);
        return keysWithoutPrefix(response.getKvsList());
    }

    @Test
    void read_at_a_past_revision_has_the_current_revision_in_its_header() {
        long first = put("a", "1");
        long second = put("a", "2");
        etcd.delete(deleteRequest("a"));

        RangeResponse past = etcd.range(allKeysRequest().setRevision(first));

        assertThat(past.getKvs(0).getValue()).isEqualTo(utf8("1"));
        assertThat(past.getHeader().getRevision()).isGreaterThan(second);
        assertThat(etcd.range(allKeysRequest().setRevision(second)).getKvs(0).getValue())
                .isEqualTo(utf8("2"));
        assertThat(etcd.range(allKeysRequest().setRevision(first - 1)).getCount())
                .isZero();
        assertThat(etcd.range(allKeysRequest()).getCount()).isZero();
    }

    @Test
    void read_at_a_future_revision_is_rejected() {
        long now = put("a", "1");

        assertFails(
                () -> etcd.range(allKeysRequest().setRevision(now + 1_000_000_000)),
                Status.Code.OUT_OF_RANGE,
                "etcdserver: mvcc: required revision is a future revision");
    }

    @Test
    void serializable_read_returns_the_same_data_as_a_linearizable_read() {
        put("a", "1");
        RangeResponse linearizable = etcd.range(allKeysRequest());

        RangeResponse local = etcd.range(allKeysRequest()
                .setSerializable(true)
                .setRevision(linearizable.getHeader().getRevision()));

        assertThat(local.getKvsList()).isEqualTo(linearizable.getKvsList());
        assertThat(local.getCount()).isEqualTo(1);
    }

    @Test
    void serializable_read_sees_writes_acknowledged_by_the_same_member() {
        for (int i = 0; i < 50; i++) {
            long revision = put("a", "1");

            assertThat(etcd.range(rangeRequest("a").setSerializable(true))
                            .getKvs(0)
                            .getModRevision())
                    .isEqualTo(revision);
        }
    }

    @Test
    void range_without_a_key_is_rejected() {
        assertFails(
                () -> etcd.range(RangeRequest.newBuilder().setRangeEnd(prefixEnd())),
                Status.Code.INVALID_ARGUMENT,
                "etcdserver: key is not provided");
    }

    @Test
    void invalid_sort_option_is_rejected() {
        assumeTrue(etcd.serverVersion().isAtLeast("3.6.0"), "older etcd versions may crash on this request");
        assertFails(
                () -> etcd.range(allKeysRequest().setSortOrderValue(7)),
                Status.Code.INVALID_ARGUMENT,
                "etcdserver: invalid sort option");
        assertFails(
                () -> etcd.range(allKeysRequest().setSortTargetValue(7)),
                Status.Code.INVALID_ARGUMENT,
                "etcdserver: invalid sort option");
    }

    @Test
    void limit_is_applied_before_sorting_if_no_sort_order_is_set() {
        put("a", "3");
        put("b", "2");
        put("c", "1");

        RangeResponse response =
                etcd.range(allKeysRequest().setSortTarget(SortTarget.VALUE).setLimit(1));

        assertThat(keysWithoutPrefix(response.getKvsList()))
                .as("c is never looked at")
                .containsExactly("b");
        assertThat(response.getMore()).isTrue();
    }

    @Test
    void zero_or_negative_limit_means_unlimited() {
        putAll("a", "b");

        assertThat(etcd.range(allKeysRequest().setLimit(0)).getKvsList()).hasSize(2);
        assertThat(etcd.range(allKeysRequest().setLimit(-1)).getKvsList()).hasSize(2);
    }

    @Test
    void more_flag_ignores_keys_excluded_by_filters() {
        long first = put("a", "1");
        put("b", "1");

        RangeResponse response =
                etcd.range(allKeysRequest().setMaxModRevision(first).setLimit(1));

        assertThat(keysWithoutPrefix(response.getKvsList())).containsExactly("a");
        assertThat(response.getMore()).isFalse();
        assertThat(response.getCount()).isEqualTo(2);
    }
}
