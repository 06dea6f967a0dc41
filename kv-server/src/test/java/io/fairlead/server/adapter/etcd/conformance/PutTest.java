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
    void a_new_key_starts_at_version_1() {
        long revision = put("a", "1");

        KeyValue pair = get("a");

        assertThat(pair.getVersion()).isEqualTo(1);
        assertThat(pair.getCreateRevision()).isEqualTo(revision);
        assertThat(pair.getModRevision()).isEqualTo(revision);
        assertThat(pair.getValue()).isEqualTo(utf8("1"));
        assertThat(pair.getLease()).isZero();
    }

    @Test
    void each_put_is_a_version_also_of_the_same_value() {
        long first = put("a", "1");
        long second = put("a", "1");

        KeyValue pair = get("a");

        assertThat(second).isGreaterThan(first);
        assertThat(pair.getVersion()).isEqualTo(2);
        assertThat(pair.getCreateRevision()).isEqualTo(first);
        assertThat(pair.getModRevision()).isEqualTo(second);
    }

    @Test
    void a_deleted_key_starts_again_at_version_1() {
        put("a", "1");
        put("a", "2");
        etcd.delete(deleting("a"));

        long again = put("a", "3");

        assertThat(get("a").getVersion()).isEqualTo(1);
        assertThat(get("a").getCreateRevision()).isEqualTo(again);
    }

    @Test
    void an_empty_value_is_a_value() {
        put("a", "");

        assertThat(etcd.range(one("a")).getCount()).isEqualTo(1);
        assertThat(get("a").getValue()).isEmpty();
    }

    @Test
    void what_was_there_before_comes_back_if_asked_for() {
        assertThat(etcd.put(putting("a", "1").setPrevKv(true)).hasPrevKv()).isFalse();
        KeyValue first = get("a");

        assertThat(etcd.put(putting("a", "2").setPrevKv(true)).getPrevKv()).isEqualTo(first);
        assertThat(etcd.put(putting("a", "3")).hasPrevKv()).isFalse();
    }

    @Test
    void a_value_can_stay_while_the_lease_changes() {
        long lease = etcd.grant(0, 60).getID();
        put("a", "1");

        etcd.put(putting("a", "").setIgnoreValue(true).setLease(lease));

        assertThat(get("a").getValue()).isEqualTo(utf8("1"));
        assertThat(get("a").getLease()).isEqualTo(lease);
        assertThat(get("a").getVersion()).isEqualTo(2);
    }

    @Test
    void a_lease_can_stay_while_the_value_changes() {
        long lease = etcd.grant(0, 60).getID();
        etcd.put(putting("a", "1").setLease(lease));

        etcd.put(putting("a", "2").setIgnoreLease(true));

        assertThat(get("a").getValue()).isEqualTo(utf8("2"));
        assertThat(get("a").getLease()).isEqualTo(lease);
        etcd.put(putting("a", "3"));
        assertThat(get("a").getLease()).isZero();
    }

    @Test
    void what_stays_must_be_there() {
        assertFails(
                () -> etcd.put(putting("a", "").setIgnoreValue(true)),
                Status.Code.INVALID_ARGUMENT,
                "etcdserver: key not found");
        assertFails(
                () -> etcd.put(putting("a", "1").setIgnoreLease(true)),
                Status.Code.INVALID_ARGUMENT,
                "etcdserver: key not found");
        assertThat(etcd.range(all()).getCount()).isZero();
    }

    @Test
    void what_stays_cannot_be_given_too() {
        put("a", "1");

        assertFails(
                () -> etcd.put(putting("a", "2").setIgnoreValue(true)),
                Status.Code.INVALID_ARGUMENT,
                "etcdserver: value is provided");
        assertFails(
                () -> etcd.put(putting("a", "2").setIgnoreLease(true).setLease(1)),
                Status.Code.INVALID_ARGUMENT,
                "etcdserver: lease is provided");
        assertThat(get("a").getVersion()).isEqualTo(1);
    }

    @Test
    void a_put_needs_a_key() {
        assertFails(
                () -> etcd.put(PutRequest.newBuilder().setValue(utf8("1"))),
                Status.Code.INVALID_ARGUMENT,
                "etcdserver: key is not provided");
    }
}
