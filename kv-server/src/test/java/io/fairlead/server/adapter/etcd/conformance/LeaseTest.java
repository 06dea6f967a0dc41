package io.fairlead.server.adapter.etcd.conformance;

import static io.fairlead.server.TestMember.assertFails;
import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.kv.proto.Event.EventType;
import io.fairlead.kv.proto.LeaseGrantResponse;
import io.fairlead.kv.proto.LeaseStatus;
import io.fairlead.kv.proto.LeaseTimeToLiveResponse;
import io.fairlead.kv.proto.WatchResponse;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.List;
import java.util.UUID;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests leases and the keys that are attached to them. */
class LeaseTest extends ConformanceTest {
    private static final long MAX_TTL = 9_000_000_000L;

    LeaseTest(Endpoint etcd) {
        super(etcd);
    }

    /** Returns a random lease ID, which is very unlikely to be in use. */
    private static long randomLeaseId() {
        return UUID.randomUUID().getMostSignificantBits() >>> 1;
    }

    private void putWithLease(String name, long lease) {
        etcd.put(putRequest(name, "1").setLease(lease));
    }

    @Test
    void grant_uses_the_requested_id() {
        long id = randomLeaseId();

        LeaseGrantResponse granted = etcd.grantLease(id, 60);

        assertThat(granted.getID()).isEqualTo(id);
        assertThat(granted.getTTL()).isEqualTo(60);
        assertThat(granted.getError()).isEmpty();
        assertFails(() -> etcd.grantLease(id, 60), Status.Code.FAILED_PRECONDITION, "etcdserver: lease already exists");
    }

    @Test
    void grant_without_an_id_generates_one() {
        long first = etcd.grantLease(0, 60).getID();
        long second = etcd.grantLease(0, 60).getID();

        assertThat(first).isPositive();
        assertThat(second).isPositive().isNotEqualTo(first);
        assertThat(etcd.listLeases().getLeasesList())
                .extracting(LeaseStatus::getID)
                .contains(first, second);
    }

    @Test
    void short_ttl_is_raised_to_the_minimum() {
        assertThat(etcd.grantLease(0, 1).getTTL()).isGreaterThan(1);
        assertThat(etcd.grantLease(0, 0).getTTL())
                .isEqualTo(etcd.grantLease(0, -1).getTTL())
                .isPositive();
    }

    @Test
    void ttl_above_the_maximum_is_rejected() {
        LeaseGrantResponse longest = etcd.grantLease(0, MAX_TTL);
        etcd.revokeLease(longest.getID());

        assertThat(longest.getTTL()).isEqualTo(MAX_TTL);
        assertFails(() -> etcd.grantLease(0, MAX_TTL + 1), Status.Code.OUT_OF_RANGE, "etcdserver: too large lease TTL");
    }

    @Test
    void time_to_live_returns_the_ttl_and_attached_keys() {
        long lease = etcd.grantLease(0, 60).getID();
        putWithLease("b", lease);
        putWithLease("a", lease);

        LeaseTimeToLiveResponse response = etcd.fetchLeaseTimeToLive(lease);

        assertThat(response.getID()).isEqualTo(lease);
        assertThat(response.getTTL()).isBetween(1L, 60L);
        assertThat(response.getGrantedTTL()).isEqualTo(60);
        assertThat(response.getKeysList()).containsExactlyInAnyOrder(prefixedKey("a"), prefixedKey("b"));
    }

    @Test
    void time_to_live_of_an_unknown_lease_is_minus_one() {
        LeaseTimeToLiveResponse response = etcd.fetchLeaseTimeToLive(randomLeaseId());

        assertThat(response.getTTL()).isEqualTo(-1);
        assertThat(response.getGrantedTTL()).isZero();
        assertThat(response.getKeysList()).isEmpty();
    }

    @Test
    void revoke_deletes_attached_keys_in_one_revision() {
        long lease = etcd.grantLease(0, 60).getID();
        putWithLease("a", lease);
        putWithLease("b", lease);
        put("c", "1");

        long revision = etcd.revokeLease(lease).getHeader().getRevision();

        assertThat(keysWithoutPrefix(etcd.range(allKeysRequest()).getKvsList())).containsExactly("c");
        assertThat(keysWithoutPrefix(
                        etcd.range(allKeysRequest().setRevision(revision - 1)).getKvsList()))
                .containsExactly("a", "b", "c");
        assertThat(etcd.fetchLeaseTimeToLive(lease).getTTL()).isEqualTo(-1);
    }

    @Test
    void revoking_an_unknown_lease_is_rejected() {
        long lease = etcd.grantLease(0, 60).getID();
        etcd.revokeLease(lease);

        for (long unknown : new long[] {lease, randomLeaseId(), 0}) {
            assertFails(
                    () -> etcd.revokeLease(unknown), Status.Code.NOT_FOUND, "etcdserver: requested lease not found");
        }
    }

    @Test
    void key_is_attached_to_the_lease_of_its_last_put() {
        long first = etcd.grantLease(0, 60).getID();
        long second = etcd.grantLease(0, 60).getID();
        putWithLease("a", first);
        putWithLease("b", first);
        putWithLease("a", second);
        putWithLease("b", 0);

        assertThat(etcd.fetchLeaseTimeToLive(first).getKeysList()).isEmpty();
        assertThat(etcd.fetchLeaseTimeToLive(second).getKeysList()).containsExactly(prefixedKey("a"));

        etcd.revokeLease(first);

        assertThat(keysWithoutPrefix(etcd.range(allKeysRequest()).getKvsList())).containsExactly("a", "b");
    }

    @Test
    void put_with_an_unknown_lease_is_rejected() {
        assertFails(
                () -> putWithLease("a", randomLeaseId()),
                Status.Code.NOT_FOUND,
                "etcdserver: requested lease not found");
        assertThat(etcd.range(allKeysRequest()).getCount()).isZero();
    }

    @Test
    @Tag("extended")
    void unrenewed_lease_expires_and_its_keys_are_deleted() throws Exception {
        long before = put("a", "0");
        // Retry, because the lease can expire before the put on a slow machine.
        long lease = Awaitility.await()
                .pollInSameThread()
                .ignoreException(StatusRuntimeException.class)
                .until(
                        () -> {
                            long id = etcd.grantLease(0, 1).getID();
                            putWithLease("a", id);
                            return id;
                        },
                        id -> id != 0);

        awaitChange("a", EventType.DELETE, before);

        assertThat(etcd.fetchLeaseTimeToLive(lease).getTTL()).isEqualTo(-1);
    }

    @Test
    void revoke_produces_delete_events_in_key_order() throws Exception {
        long lease = etcd.grantLease(0, 60).getID();
        for (String name : List.of("c", "a", "b")) {
            putWithLease(name, lease);
        }
        try (var stream = etcd.openWatchStream()) {
            stream.send(toWatchRequest(watchAllRequest()));
            stream.next();

            long revision = etcd.revokeLease(lease).getHeader().getRevision();

            WatchResponse response = stream.next();
            assertThat(response.getHeader().getRevision()).isEqualTo(revision);
            assertThat(response.getEventsList())
                    .extracting(event -> event.getType() + " " + keyWithoutPrefix(event.getKv()))
                    .containsExactly("DELETE a", "DELETE b", "DELETE c");
        }
    }
}
