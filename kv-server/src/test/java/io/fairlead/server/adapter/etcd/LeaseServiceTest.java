package io.fairlead.server.adapter.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.etcd.jetcd.api.DeleteRangeRequest;
import io.etcd.jetcd.api.LeaseGrantRequest;
import io.etcd.jetcd.api.LeaseGrantResponse;
import io.etcd.jetcd.api.LeaseGrpc;
import io.etcd.jetcd.api.LeaseKeepAliveRequest;
import io.etcd.jetcd.api.LeaseKeepAliveResponse;
import io.etcd.jetcd.api.LeaseRevokeRequest;
import io.etcd.jetcd.api.LeaseTimeToLiveRequest;
import io.etcd.jetcd.api.LeaseTimeToLiveResponse;
import io.etcd.jetcd.api.PutRequest;
import io.fairlead.kv.proto.LeaseLeasesRequest;
import io.fairlead.kv.proto.LeaseLeasesResponse;
import io.fairlead.kv.proto.LeaseStatus;
import io.fairlead.server.TestMember;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that the gRPC Lease service returns the same responses and errors as etcd. */
class LeaseServiceTest {
    private static TestMember member;

    @BeforeAll
    static void start() throws Exception {
        member = new TestMember();
    }

    @AfterAll
    static void stop() throws Exception {
        member.close();
    }

    private static LeaseGrpc.LeaseBlockingStub leaseStub() {
        return member.newGrpcStub(LeaseGrpc::newBlockingStub);
    }

    private static LeaseGrantResponse grantLease(long id, long ttl) {
        return leaseStub()
                .leaseGrant(LeaseGrantRequest.newBuilder().setID(id).setTTL(ttl).build());
    }

    private static LeaseTimeToLiveResponse fetchTimeToLive(long id) {
        return leaseStub()
                .leaseTimeToLive(LeaseTimeToLiveRequest.newBuilder()
                        .setID(id)
                        .setKeys(true)
                        .build());
    }

    @Test
    void grant_uses_the_requested_id_or_generates_one() {
        assertThat(grantLease(77, 60).getID()).isEqualTo(77);
        assertThat(grantLease(0, 60).getID()).isPositive().isNotEqualTo(77);
        assertThat(grantLease(-5, 60).getID()).isEqualTo(-5);
        TestMember.assertFails(
                () -> grantLease(77, 60), Status.Code.FAILED_PRECONDITION, "etcdserver: lease already exists");
        assertThat(member.callUnary(
                                "etcdserverpb.Lease/LeaseLeases",
                                LeaseLeasesRequest.getDefaultInstance(),
                                LeaseLeasesResponse.getDefaultInstance())
                        .getLeasesList())
                .extracting(LeaseStatus::getID)
                .contains(77L, -5L);
    }

    @Test
    void ttl_is_raised_to_the_minimum_and_rejected_above_the_maximum() {
        assertThat(grantLease(0, 0).getTTL()).isEqualTo(2);
        assertThat(grantLease(0, -1).getTTL()).isEqualTo(2);
        assertThat(grantLease(0, 9_000_000_000L).getTTL()).isEqualTo(9_000_000_000L);
        TestMember.assertFails(
                () -> grantLease(0, 9_000_000_001L), Status.Code.OUT_OF_RANGE, "etcdserver: too large lease TTL");
    }

    @Test
    void revoking_a_lease_deletes_its_keys_in_one_revision() {
        grantLease(11, 60);
        member.put("leased/a", 11);
        member.put("leased/b", 11);
        long before = member.put("leased/free", 0).getHeader().getRevision();
        assertThat(fetchTimeToLive(11).getKeysList())
                .containsExactly(TestMember.utf8("leased/a"), TestMember.utf8("leased/b"));

        leaseStub().leaseRevoke(LeaseRevokeRequest.newBuilder().setID(11).build());

        assertThat(member.readKeysWithPrefix("leased/").getKvsList()).hasSize(1);
        assertThat(member.readKeysWithPrefix("leased/").getHeader().getRevision())
                .isEqualTo(before + 1);
        TestMember.assertFails(
                () -> leaseStub()
                        .leaseRevoke(LeaseRevokeRequest.newBuilder().setID(11).build()),
                Status.Code.NOT_FOUND,
                "etcdserver: requested lease not found");
    }

    @Test
    void time_to_live_of_an_unknown_lease_is_minus_one() {
        LeaseTimeToLiveResponse unknown = fetchTimeToLive(4711);

        assertThat(unknown.getTTL()).isEqualTo(-1);
        assertThat(unknown.getGrantedTTL()).isZero();
        long start = System.nanoTime();
        long remaining = fetchTimeToLive(grantLease(0, 100).getID()).getTTL();
        long elapsed = Duration.ofNanos(System.nanoTime() - start).toSeconds();
        assertThat(remaining).isBetween(98 - elapsed, 100L);
    }

    @Test
    @Tag("extended")
    void unrenewed_lease_expires_and_its_keys_are_deleted() throws Exception {
        // Retry, because the lease can expire before the put on a slow machine.
        long lease = Awaitility.await()
                .pollInSameThread()
                .ignoreException(StatusRuntimeException.class)
                .until(
                        () -> {
                            long id = grantLease(0, 2).getID();
                            member.put("dying", id);
                            return id;
                        },
                        id -> id != 0);

        member.awaitKeyDeleted("dying");

        assertThat(fetchTimeToLive(lease).getTTL()).isEqualTo(-1);
    }

    @Test
    void keep_alive_responds_in_order_and_returns_zero_for_an_unknown_lease() throws Exception {
        grantLease(21, 100);
        grantLease(22, 200);
        try (TestMember.Stream<LeaseKeepAliveRequest, LeaseKeepAliveResponse> stream =
                member.openStream(LeaseGrpc.getLeaseKeepAliveMethod())) {
            for (long id : new long[] {21, 23, 22, 21}) {
                stream.send(LeaseKeepAliveRequest.newBuilder().setID(id).build());
            }

            assertThat(stream.next().getTTL()).isEqualTo(100);
            LeaseKeepAliveResponse gone = stream.next();
            assertThat(gone.getID()).isEqualTo(23);
            assertThat(gone.getTTL()).isZero();
            assertThat(stream.next().getTTL()).isEqualTo(200);
            assertThat(stream.next().getID()).isEqualTo(21);
            stream.halfClose();
            assertThat(stream.awaitStatus().getCode()).isEqualTo(Status.Code.OK);
        }
    }

    @Test
    void put_requires_an_existing_lease_and_updates_its_attached_keys() {
        TestMember.assertFails(
                () -> member.put("k", 4711), Status.Code.NOT_FOUND, "etcdserver: requested lease not found");
        grantLease(31, 60);
        member.put("moved", 31);
        member.kvStub()
                .put(PutRequest.newBuilder()
                        .setKey(TestMember.utf8("moved"))
                        .setValue(TestMember.utf8("new"))
                        .setIgnoreLease(true)
                        .build());
        assertThat(fetchTimeToLive(31).getKeysList()).containsExactly(TestMember.utf8("moved"));

        member.put("moved", 0);

        assertThat(fetchTimeToLive(31).getKeysList()).isEmpty();
        member.put("moved", 31);
        member.kvStub()
                .deleteRange(DeleteRangeRequest.newBuilder()
                        .setKey(TestMember.utf8("moved"))
                        .build());
        assertThat(fetchTimeToLive(31).getKeysList()).isEmpty();
    }
}
