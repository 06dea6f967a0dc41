package io.fairlead.server.adapter.etcd.conformance;

import static io.fairlead.server.TestMember.assertFails;
import static io.fairlead.server.TestMember.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.kv.proto.KeyValue;
import io.fairlead.kv.proto.PutRequest;
import io.grpc.Status;
import org.junit.jupiter.api.Test;

/** Tests the Put call. */
class PutTest extends ConformanceTest {
    PutTest(Endpoint etcd) {
        super(etcd);
    }

    @Test
    void new_key_starts_at_version_1() {
        long revision = put("a", "1");

        KeyValue pair = fetchKeyValue("a");

        assertThat(pair.getVersion()).isEqualTo(1);
        assertThat(pair.getCreateRevision()).isEqualTo(revision);
        assertThat(pair.getModRevision()).isEqualTo(revision);
        assertThat(pair.getValue()).isEqualTo(utf8("1"));
        assertThat(pair.getLease()).isZero();
    }

    @Test
    void put_increments_the_version_even_if_the_value_is_unchanged() {
        long first = put("a", "1");
        long second = put("a", "1");

        KeyValue pair = fetchKeyValue("a");

        assertThat(second).isGreaterThan(first);
        assertThat(pair.getVersion()).isEqualTo(2);
        assertThat(pair.getCreateRevision()).isEqualTo(first);
        assertThat(pair.getModRevision()).isEqualTo(second);
    }

    @Test
    void deleted_key_starts_again_at_version_1() {
        put("a", "1");
        put("a", "2");
        etcd.delete(deleteRequest("a"));

        long again = put("a", "3");

        assertThat(fetchKeyValue("a").getVersion()).isEqualTo(1);
        assertThat(fetchKeyValue("a").getCreateRevision()).isEqualTo(again);
    }

    @Test
    void empty_value_can_be_stored() {
        put("a", "");

        assertThat(etcd.range(rangeRequest("a")).getCount()).isEqualTo(1);
        assertThat(fetchKeyValue("a").getValue()).isEmpty();
    }

    @Test
    void put_with_prev_kv_returns_the_previous_pair() {
        assertThat(etcd.put(putRequest("a", "1").setPrevKv(true)).hasPrevKv()).isFalse();
        KeyValue first = fetchKeyValue("a");

        assertThat(etcd.put(putRequest("a", "2").setPrevKv(true)).getPrevKv()).isEqualTo(first);
        assertThat(etcd.put(putRequest("a", "3")).hasPrevKv()).isFalse();
    }

    @Test
    void ignore_value_keeps_the_value_and_changes_the_lease() {
        long lease = etcd.grantLease(0, 60).getID();
        put("a", "1");

        etcd.put(putRequest("a", "").setIgnoreValue(true).setLease(lease));

        assertThat(fetchKeyValue("a").getValue()).isEqualTo(utf8("1"));
        assertThat(fetchKeyValue("a").getLease()).isEqualTo(lease);
        assertThat(fetchKeyValue("a").getVersion()).isEqualTo(2);
    }

    @Test
    void ignore_lease_keeps_the_lease_and_changes_the_value() {
        long lease = etcd.grantLease(0, 60).getID();
        etcd.put(putRequest("a", "1").setLease(lease));

        etcd.put(putRequest("a", "2").setIgnoreLease(true));

        assertThat(fetchKeyValue("a").getValue()).isEqualTo(utf8("2"));
        assertThat(fetchKeyValue("a").getLease()).isEqualTo(lease);
        etcd.put(putRequest("a", "3"));
        assertThat(fetchKeyValue("a").getLease()).isZero();
    }

    @Test
    void ignore_value_and_ignore_lease_require_an_existing_key() {
        assertFails(
                () -> etcd.put(putRequest("a", "").setIgnoreValue(true)),
                Status.Code.INVALID_ARGUMENT,
                "etcdserver: key not found");
        assertFails(
                () -> etcd.put(putRequest("a", "1").setIgnoreLease(true)),
                Status.Code.INVALID_ARGUMENT,
                "etcdserver: key not found");
        assertThat(etcd.range(allKeysRequest()).getCount()).isZero();
    }

    @Test
    void value_or_lease_combined_with_its_ignore_flag_is_rejected() {
        put("a", "1");

        assertFails(
                () -> etcd.put(putRequest("a", "2").setIgnoreValue(true)),
                Status.Code.INVALID_ARGUMENT,
                "etcdserver: value is provided");
        assertFails(
                () -> etcd.put(putRequest("a", "2").setIgnoreLease(true).setLease(1)),
                Status.Code.INVALID_ARGUMENT,
                "etcdserver: lease is provided");
        assertThat(fetchKeyValue("a").getVersion()).isEqualTo(1);
    }

    @Test
    void put_without_a_key_is_rejected() {
        assertFails(
                () -> etcd.put(PutRequest.newBuilder().setValue(utf8("1"))),
                Status.Code.INVALID_ARGUMENT,
                "etcdserver: key is not provided");
    }
}
