package io.fairlead.server.adapter.etcd.conformance;

import static io.fairlead.server.TestMember.assertFails;
import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.kv.proto.DeleteRangeRequest;
import io.fairlead.kv.proto.DeleteRangeResponse;
import io.fairlead.kv.proto.KeyValue;
import io.grpc.Status;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the DeleteRange call. */
class DeleteTest extends ConformanceTest {
    DeleteTest(Endpoint etcd) {
        super(etcd);
    }

    @Test
    void one_key_goes_and_its_neighbours_stay() {
        put("a", "1");
        put("a1", "1");

        DeleteRangeResponse response = etcd.delete(deleting("a"));

        assertThat(response.getDeleted()).isEqualTo(1);
        assertThat(response.getPrevKvsList()).isEmpty();
        assertThat(names(etcd.range(all()).getKvsList())).containsExactly("a1");
    }

    @Test
    void what_was_deleted_comes_back_in_the_order_of_keys_if_asked_for() {
        put("b", "2");
        put("a", "1");
        put("c", "3");
        List<KeyValue> before = etcd.range(all()).getKvsList();

        DeleteRangeResponse response =
                etcd.delete(deleting("a").setRangeEnd(key("c")).setPrevKv(true));

        assertThat(response.getDeleted()).isEqualTo(2);
        assertThat(response.getPrevKvsList()).isEqualTo(before.subList(0, 2));
    }

    @Test
    void a_whole_range_goes_in_one_revision() {
        long before = put("a", "1");
        put("b", "1");

        long revision = etcd.delete(deleting("").setRangeEnd(end())).getHeader().getRevision();

        assertThat(revision).isGreaterThan(before);
        assertThat(etcd.range(all().setRevision(revision - 1)).getCount()).isEqualTo(2);
        assertThat(etcd.range(all().setRevision(revision)).getCount()).isZero();
    }

    @Test
    void nothing_to_delete_is_no_error() {
        DeleteRangeResponse response = etcd.delete(deleting("a").setPrevKv(true));

        assertThat(response.getDeleted()).isZero();
        assertThat(response.getPrevKvsList()).isEmpty();
    }

    @Test
    void a_deletion_needs_a_key() {
        assertFails(
                () -> etcd.delete(DeleteRangeRequest.newBuilder()),
                Status.Code.INVALID_ARGUMENT,
                "etcdserver: key is not provided");
    }
}
