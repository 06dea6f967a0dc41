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
    void deleting_one_key_keeps_adjacent_keys() {
        put("a", "1");
        put("a1", "1");

        DeleteRangeResponse response = etcd.delete(deleteRequest("a"));

        assertThat(response.getDeleted()).isEqualTo(1);
        assertThat(response.getPrevKvsList()).isEmpty();
        assertThat(keysWithoutPrefix(etcd.range(allKeysRequest()).getKvsList())).containsExactly("a1");
    }

    @Test
    void delete_with_prev_kv_returns_the_deleted_pairs_in_key_order() {
        put("b", "2");
        put("a", "1");
        put("c", "3");
        List<KeyValue> before = etcd.range(allKeysRequest()).getKvsList();

        DeleteRangeResponse response =
                etcd.delete(deleteRequest("a").setRangeEnd(prefixedKey("c")).setPrevKv(true));

        assertThat(response.getDeleted()).isEqualTo(2);
        assertThat(response.getPrevKvsList()).isEqualTo(before.subList(0, 2));
    }

    @Test
    void range_is_deleted_in_one_revision() {
        long before = put("a", "1");
        put("b", "1");

        long revision = etcd.delete(deleteRequest("").setRangeEnd(prefixEnd()))
                .getHeader()
                .getRevision();

        assertThat(revision).isGreaterThan(before);
        assertThat(etcd.range(allKeysRequest().setRevision(revision - 1)).getCount())
                .isEqualTo(2);
        assertThat(etcd.range(allKeysRequest().setRevision(revision)).getCount())
                .isZero();
    }

    @Test
    void deleting_a_missing_key_succeeds() {
        DeleteRangeResponse response = etcd.delete(deleteRequest("a").setPrevKv(true));

        assertThat(response.getDeleted()).isZero();
        assertThat(response.getPrevKvsList()).isEmpty();
    }

    @Test
    void delete_without_a_key_is_rejected() {
        assertFails(
                () -> etcd.delete(DeleteRangeRequest.newBuilder()),
                Status.Code.INVALID_ARGUMENT,
                "etcdserver: key is not provided");
    }
}
