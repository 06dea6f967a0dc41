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
import org.junit.jupiter.api.Test;

/** Tests leases and the keys that are attached to them. */
class LeaseTest extends ConformanceTest {
    private static final long MAX_TTL = 9_000_000_000L;

    LeaseTest(Endpoint etcd) {
        super(etcd);
    }

    /** Returns a random lease ID, which is very unlikely to be in use. */
    private static long anId() {
        return UUID.randomUUID().getMostSignificantBits() >>> 1;
    }

    private void putLeased(String name, long lease) {
        etcd.put(putting(name, "1").setLease(lease));
    }

    @Test
    void a_lease_has_the_id_that_was_asked_for() {
        long id = anId();

        LeaseGrantResponse granted = etcd.grant(id, 60);

        assertThat(granted.getID()).isEqualTo(id);
        assertThat(granted.getTTL()).isEqualTo(60);
        assertThat(granted.getError()).isEmpty();
        assertFails(() -> etcd.grant(id, 60), Status.Code.FAILED_PRECONDITION, "etcdserver: lease already exists");
    }

    @Test
    void a_lease_without_an_id_is_given_one() {
        long first = etcd.grant(0, 60).getID();
        long second = etcd.grant(0, 60).getID();

        assertThat(first).isPositive();
        assertThat(second).isPositive().isNotEqualTo(first);
        assertThat(etcd.leases().getLeasesList()).extracting(LeaseStatus::getID).contains(first, second);
    }

    @Test
    void a_short_lease_is_made_long_enough_for_an_election() {
        assertThat(etcd.grant(0, 1).getTTL()).isGreaterThan(1);
        assertThat(etcd.grant(0, 0).getTTL())
                .isEqualTo(etcd.grant(0, -1).getTTL())
                .isPositive();
    }

    @Test
    void no_lease_is_for_ever() {
        LeaseGrantResponse longest = etcd.grant(0, MAX_TTL);
        etcd.revoke(longest.getID());

        assertThat(longest.getTTL()).isEqualTo(MAX_TTL);
        assertFails(() -> etcd.grant(0, MAX_TTL + 1), Status.Code.OUT_OF_RANGE, "etcdserver: too large lease TTL");
    }

    @Test
    void a_lease_knows_its_time_and_its_keys() {
        long lease = etcd.grant(0, 60).getID();
        putLeased("b", lease);
        putLeased("a", lease);

        LeaseTimeToLiveResponse response = etcd.timeToLive(lease);

        assertThat(response.getID()).isEqualTo(lease);
        assertThat(response.getTTL()).isBetween(1L, 60L);
        assertThat(response.getGrantedTTL()).isEqualTo(60);
        assertThat(response.getKeysList()).containsExactlyInAnyOrder(key("a"), key("b"));
    }

    @Test
    void a_lease_that_is_not_there_has_no_time() {
        LeaseTimeToLiveResponse response = etcd.timeToLive(anId());

        assertThat(response.getTTL()).isEqualTo(-1);
        assertThat(response.getGrantedTTL()).isZero();
        assertThat(response.getKeysList()).isEmpty();
    }

    @Test
    void a_revoked_lease_takes_its_keys_along_in_one_revision() {
        long lease = etcd.grant(0, 60).getID();
        putLeased("a", lease);
        putLeased("b", lease);
        put("c", "1");

        long revision = etcd.revoke(lease).getHeader().getRevision();

        assertThat(names(etcd.range(all()).getKvsList())).containsExactly("c");
        assertThat(names(etcd.range(all().setRevision(revision - 1)).getKvsList()))
                .containsExactly("a", "b", "c");
        assertThat(etcd.timeToLive(lease).getTTL()).isEqualTo(-1);
    }

    @Test
    void what_is_not_there_cannot_be_revoked() {
        long lease = etcd.grant(0, 60).getID();
        etcd.revoke(lease);

        for (long gone : new long[] {lease, anId(), 0}) {
            assertFails(() -> etcd.revoke(gone), Status.Code.NOT_FOUND, "etcdserver: requested lease not found");
        }
    }

    @Test
    void a_key_hangs_on_the_lease_of_its_last_put() {
        long first = etcd.grant(0, 60).getID();
        long second = etcd.grant(0, 60).getID();
        putLeased("a", first);
        putLeased("b", first);
        putLeased("a", second);
        putLeased("b", 0);

        assertThat(etcd.timeToLive(first).getKeysList()).isEmpty();
        assertThat(etcd.timeToLive(second).getKeysList()).containsExactly(key("a"));

        etcd.revoke(first);

        assertThat(names(etcd.range(all()).getKvsList())).containsExactly("a", "b");
    }

    @Test
    void a_put_names_a_lease_that_there_is() {
        assertFails(() -> putLeased("a", anId()), Status.Code.NOT_FOUND, "etcdserver: requested lease not found");
        assertThat(etcd.range(all()).getCount()).isZero();
    }

    @Test
    void a_lease_that_nobody_renews_takes_its_keys_along() throws Exception {
        long before = put("a", "0");
        // Retry, because the lease can expire before the put on a slow machine.
        long lease = Awaitility.await()
                .pollInSameThread()
                .ignoreException(StatusRuntimeException.class)
                .until(
                        () -> {
                            long id = etcd.grant(0, 1).getID();
                            putLeased("a", id);
                            return id;
                        },
                        id -> id != 0);

        awaitChange("a", EventType.DELETE, before);

        assertThat(etcd.timeToLive(lease).getTTL()).isEqualTo(-1);
    }

    @Test
    void keys_of_a_lease_go_in_their_order_and_a_watcher_is_told_of_each() throws Exception {
        long lease = etcd.grant(0, 60).getID();
        for (String name : List.of("c", "a", "b")) {
            putLeased(name, lease);
        }
        try (var stream = etcd.watch()) {
            stream.send(create(watchingAll()));
            stream.next();

            long revision = etcd.revoke(lease).getHeader().getRevision();

            WatchResponse told = stream.next();
            assertThat(told.getHeader().getRevision()).isEqualTo(revision);
            assertThat(told.getEventsList())
                    .extracting(event -> event.getType() + " " + name(event.getKv()))
                    .containsExactly("DELETE a", "DELETE b", "DELETE c");
        }
    }
}
