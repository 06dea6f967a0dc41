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
    void a_key_that_is_not_there_is_no_error() {
        RangeResponse response = etcd.range(one("a"));

        assertThat(response.getKvsList()).isEmpty();
        assertThat(response.getCount()).isZero();
        assertThat(response.getMore()).isFalse();
        assertThat(response.getHeader().getRevision()).isPositive();
    }

    @Test
    void a_range_has_its_first_key_and_not_its_end() {
        putAll("a", "b", "b1", "c");

        RangeResponse response = etcd.range(one("a").setRangeEnd(key("c")));

        assertThat(names(response.getKvsList())).containsExactly("a", "b", "b1");
        assertThat(response.getCount()).isEqualTo(3);
    }

    @Test
    void a_range_that_ends_before_it_begins_is_empty() {
        putAll("a", "b", "c");

        assertThat(etcd.range(one("c").setRangeEnd(key("a"))).getCount()).isZero();
        assertThat(etcd.range(one("b").setRangeEnd(key("b"))).getCount()).isZero();
    }

    @Test
    void an_end_of_one_zero_byte_means_everything_from_the_key_on() {
        putAll("a", "b", "c");

        RangeResponse response = etcd.range(
                one("b").setRangeEnd(ByteString.copyFrom(new byte[1])).setLimit(2));

        assertThat(names(response.getKvsList())).containsExactly("b", "c");
    }

    @Test
    void keys_are_ordered_as_unsigned_bytes() {
        List<ByteString> keys = Stream.of(0x00, 0x7f, 0x80, 0xff)
                .map(last -> key("").concat(ByteString.copyFrom(new byte[] {last.byteValue()})))
                .toList();
        for (int i = keys.size() - 1; i >= 0; i--) {
            etcd.put(PutRequest.newBuilder().setKey(keys.get(i)));
        }

        assertThat(etcd.range(all()).getKvsList()).extracting(KeyValue::getKey).isEqualTo(keys);
    }

    @Test
    void a_limit_leaves_the_count_as_it_is_and_says_that_there_is_more() {
        putAll("a", "b", "c");

        RangeResponse two = etcd.range(all().setLimit(2));
        RangeResponse three = etcd.range(all().setLimit(3));

        assertThat(names(two.getKvsList())).containsExactly("a", "b");
        assertThat(two.getMore()).isTrue();
        assertThat(two.getCount()).isEqualTo(3);
        assertThat(names(three.getKvsList())).containsExactly("a", "b", "c");
        assertThat(three.getMore()).isFalse();
    }

    @Test
    void count_only_counts_and_shows_nothing() {
        putAll("a", "b", "c");

        RangeResponse response = etcd.range(all().setCountOnly(true).setLimit(1));

        assertThat(response.getCount()).isEqualTo(3);
        assertThat(response.getKvsList()).isEmpty();
        assertThat(response.getMore()).isFalse();
    }

    @Test
    void keys_only_leaves_out_values() {
        long lease = etcd.grant(0, 60).getID();
        long revision = etcd.put(putting("a", "1").setLease(lease)).getHeader().getRevision();

        KeyValue pair = etcd.range(all().setKeysOnly(true)).getKvs(0);

        assertThat(name(pair)).isEqualTo("a");
        assertThat(pair.getValue()).isEmpty();
        assertThat(pair.getVersion()).isEqualTo(1);
        assertThat(pair.getModRevision()).isEqualTo(revision);
        // Since 3.7, etcd serves keys-only reads from its index, which does not store leases.
        assertThat(pair.getLease()).isEqualTo(etcd.release().has("3.7.0") ? 0 : lease);
    }

    @Test
    void keys_are_sorted_by_whatever_one_likes() {
        put("a", "2");
        put("b", "3");
        put("c", "1");
        put("a", "2");

        assertThat(sorted(SortTarget.KEY, SortOrder.DESCEND)).containsExactly("c", "b", "a");
        assertThat(sorted(SortTarget.VALUE, SortOrder.ASCEND)).containsExactly("c", "a", "b");
        assertThat(sorted(SortTarget.CREATE, SortOrder.DESCEND)).containsExactly("c", "b", "a");
        assertThat(sorted(SortTarget.MOD, SortOrder.ASCEND)).containsExactly("b", "c", "a");
        assertThat(sorted(SortTarget.VERSION, SortOrder.DESCEND)).startsWith("a");
        assertThat(sorted(SortTarget.VALUE, SortOrder.NONE))
                .as("the default order is ascending")
                .containsExactly("c", "a", "b");
    }

    private List<String> sorted(SortTarget target, SortOrder order) {
        return names(etcd.range(all().setSortTarget(target).setSortOrder(order)).getKvsList());
    }

    @Test
    void a_limit_cuts_what_is_sorted_already() {
        put("a", "2");
        put("b", "3");
        put("c", "1");

        RangeResponse response = etcd.range(all().setSortTarget(SortTarget.VALUE)
                .setSortOrder(SortOrder.DESCEND)
                .setLimit(1));

        assertThat(names(response.getKvsList())).containsExactly("b");
        assertThat(response.getMore()).isTrue();
    }

    @Test
    void values_that_are_not_shown_are_sorted_by_all_the_same() {
        put("a", "2");
        put("b", "1");

        RangeResponse response = etcd.range(all().setSortTarget(SortTarget.VALUE)
                .setSortOrder(SortOrder.ASCEND)
                .setKeysOnly(true));

        assertThat(names(response.getKvsList())).containsExactly("b", "a");
        assertThat(response.getKvs(0).getValue()).isEmpty();
    }

    @Test
    void revisions_filter_keys_and_not_the_count() {
        long first = put("a", "1");
        long second = put("b", "1");
        long third = put("a", "2");

        assertThat(filtered(all().setMinModRevision(third))).containsExactly("a");
        assertThat(filtered(all().setMaxModRevision(second))).containsExactly("b");
        assertThat(filtered(all().setMinCreateRevision(second))).containsExactly("b");
        assertThat(filtered(all().setMaxCreateRevision(first))).containsExactly("a");
        assertThat(filtered(all().setMinModRevision(third + 1))).isEmpty();
    }

    private List<String> filtered(RangeRequest.Builder request) {
        RangeResponse response = etcd.range(request);
        assertThat(response.getCount()).isEqualTo(2);
        return names(response.getKvsList());
    }

    @Test
    void the_past_can_be_read_and_the_header_tells_the_present() {
        long first = put("a", "1");
        long second = put("a", "2");
        etcd.delete(deleting("a"));

        RangeResponse then = etcd.range(all().setRevision(first));

        assertThat(then.getKvs(0).getValue()).isEqualTo(utf8("1"));
        assertThat(then.getHeader().getRevision()).isGreaterThan(second);
        assertThat(etcd.range(all().setRevision(second)).getKvs(0).getValue()).isEqualTo(utf8("2"));
        assertThat(etcd.range(all().setRevision(first - 1)).getCount()).isZero();
        assertThat(etcd.range(all()).getCount()).isZero();
    }

    @Test
    void the_future_cannot_be_read() {
        long now = put("a", "1");

        assertFails(
                () -> etcd.range(all().setRevision(now + 1_000_000_000)),
                Status.Code.OUT_OF_RANGE,
                "etcdserver: mvcc: required revision is a future revision");
    }

    @Test
    void a_serializable_read_has_the_same_fields() {
        put("a", "1");
        RangeResponse linearizable = etcd.range(all());

        RangeResponse local = etcd.range(
                all().setSerializable(true).setRevision(linearizable.getHeader().getRevision()));

        assertThat(local.getKvsList()).isEqualTo(linearizable.getKvsList());
        assertThat(local.getCount()).isEqualTo(1);
    }

    @Test
    void a_member_has_itself_what_it_has_answered() {
        for (int i = 0; i < 50; i++) {
            long revision = put("a", "1");

            assertThat(etcd.range(one("a").setSerializable(true)).getKvs(0).getModRevision())
                    .isEqualTo(revision);
        }
    }

    @Test
    void a_range_needs_a_key() {
        assertFails(
                () -> etcd.range(RangeRequest.newBuilder().setRangeEnd(end())),
                Status.Code.INVALID_ARGUMENT,
                "etcdserver: key is not provided");
    }

    @Test
    void an_order_that_there_is_not_is_refused() {
        assumeTrue(etcd.release().has("3.6.0"), "older etcd versions may crash on this request");
        assertFails(
                () -> etcd.range(all().setSortOrderValue(7)),
                Status.Code.INVALID_ARGUMENT,
                "etcdserver: invalid sort option");
        assertFails(
                () -> etcd.range(all().setSortTargetValue(7)),
                Status.Code.INVALID_ARGUMENT,
                "etcdserver: invalid sort option");
    }

    @Test
    void without_an_order_a_limit_cuts_before_anything_is_sorted() {
        put("a", "3");
        put("b", "2");
        put("c", "1");

        RangeResponse response =
                etcd.range(all().setSortTarget(SortTarget.VALUE).setLimit(1));

        assertThat(names(response.getKvsList())).as("c is never looked at").containsExactly("b");
        assertThat(response.getMore()).isTrue();
    }

    @Test
    void a_limit_of_zero_or_less_is_none() {
        putAll("a", "b");

        assertThat(etcd.range(all().setLimit(0)).getKvsList()).hasSize(2);
        assertThat(etcd.range(all().setLimit(-1)).getKvsList()).hasSize(2);
    }

    @Test
    void there_is_more_only_of_what_passes_the_filter() {
        long first = put("a", "1");
        put("b", "1");

        RangeResponse response = etcd.range(all().setMaxModRevision(first).setLimit(1));

        assertThat(names(response.getKvsList())).containsExactly("a");
        assertThat(response.getMore()).isFalse();
        assertThat(response.getCount()).isEqualTo(2);
    }
}
