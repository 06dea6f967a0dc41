package io.fairlead.server.adapter.etcd;

import static io.fairlead.server.TestMember.assertFails;
import static io.fairlead.server.TestMember.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.ListenableFuture;
import io.etcd.jetcd.api.CampaignRequest;
import io.etcd.jetcd.api.CampaignResponse;
import io.etcd.jetcd.api.ElectionGrpc;
import io.etcd.jetcd.api.LeaderKey;
import io.etcd.jetcd.api.LeaderRequest;
import io.etcd.jetcd.api.LeaderResponse;
import io.etcd.jetcd.api.LeaseGrantRequest;
import io.etcd.jetcd.api.LeaseGrpc;
import io.etcd.jetcd.api.LeaseRevokeRequest;
import io.etcd.jetcd.api.ProclaimRequest;
import io.etcd.jetcd.api.ResignRequest;
import io.etcd.jetcd.api.lock.LockGrpc;
import io.etcd.jetcd.api.lock.LockRequest;
import io.etcd.jetcd.api.lock.LockResponse;
import io.etcd.jetcd.api.lock.UnlockRequest;
import io.fairlead.server.TestMember;
import io.grpc.Status;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Tests the gRPC Lock and Election services: queue order, cancellation and lease revocation. */
class LockAndElectionTest {
    private static TestMember member;

    @BeforeAll
    static void start() throws Exception {
        member = new TestMember();
    }

    @AfterAll
    static void stop() throws Exception {
        member.close();
    }

    private static void grantLease(long id) {
        member.newGrpcStub(LeaseGrpc::newBlockingStub)
                .leaseGrant(LeaseGrantRequest.newBuilder().setID(id).setTTL(60).build());
    }

    private static void revokeLease(long id) {
        member.newGrpcStub(LeaseGrpc::newBlockingStub)
                .leaseRevoke(LeaseRevokeRequest.newBuilder().setID(id).build());
    }

    private static ListenableFuture<LockResponse> requestLock(String name, long lease) {
        return member.newGrpcStub(LockGrpc::newFutureStub)
                .lock(LockRequest.newBuilder()
                        .setName(utf8(name))
                        .setLease(lease)
                        .build());
    }

    private static ListenableFuture<CampaignResponse> campaign(String name, long lease, String value) {
        return member.newGrpcStub(ElectionGrpc::newFutureStub)
                .campaign(CampaignRequest.newBuilder()
                        .setName(utf8(name))
                        .setLease(lease)
                        .setValue(utf8(value))
                        .build());
    }

    private static LeaderResponse fetchElectionLeader(String name) {
        return member.newGrpcStub(ElectionGrpc::newBlockingStub)
                .leader(LeaderRequest.newBuilder().setName(utf8(name)).build());
    }

    private static void awaitQueueLength(String name, int count) {
        Awaitility.await(count + " in the queue of " + name)
                .atMost(Duration.ofSeconds(60))
                .pollInterval(Duration.ofMillis(20))
                .until(() -> member.readKeysWithPrefix(name + "/").getKvsCount() == count);
    }

    private static <T> T awaitResult(ListenableFuture<T> future) throws Exception {
        return future.get(60, TimeUnit.SECONDS);
    }

    @Test
    void lock_is_exclusive_and_granted_in_request_order() throws Exception {
        grantLease(0x1a);
        grantLease(0x2b);
        grantLease(0x3c);
        assertThat(awaitResult(requestLock("door", 0x1a)).getKey()).isEqualTo(utf8("door/1a"));
        assertThat(awaitResult(requestLock("door", 0x1a)).getKey())
                .as("the same lease again")
                .isEqualTo(utf8("door/1a"));
        ListenableFuture<LockResponse> second = requestLock("door", 0x2b);
        awaitQueueLength("door", 2);
        ListenableFuture<LockResponse> third = requestLock("door", 0x3c);
        awaitQueueLength("door", 3);
        assertThat(second.isDone()).isFalse();

        member.newGrpcStub(LockGrpc::newBlockingStub)
                .unlock(UnlockRequest.newBuilder().setKey(utf8("door/1a")).build());

        assertThat(awaitResult(second).getKey()).isEqualTo(utf8("door/2b"));
        assertThat(third.isDone()).isFalse();
        revokeLease(0x2b);
        assertThat(awaitResult(third).getKey()).isEqualTo(utf8("door/3c"));
    }

    @Test
    void cancelled_lock_request_leaves_the_queue() throws Exception {
        awaitResult(requestLock("gate", 0));
        ListenableFuture<LockResponse> waiting = requestLock("gate", 0);
        awaitQueueLength("gate", 2);

        waiting.cancel(true);

        awaitQueueLength("gate", 1);
    }

    @Test
    void waiter_whose_lease_is_revoked_does_not_get_the_lock() throws Exception {
        grantLease(0x51);
        grantLease(0x52);
        awaitResult(requestLock("bridge", 0x51));
        ListenableFuture<LockResponse> late = requestLock("bridge", 0x52);
        awaitQueueLength("bridge", 2);

        revokeLease(0x52);
        revokeLease(0x51);

        assertThat(late)
                .failsWithin(Duration.ofSeconds(60))
                .withThrowableThat()
                .havingRootCause()
                .withMessageContaining("mutex: session is expired");
    }

    @Test
    void candidate_whose_lease_has_ended_is_not_elected() throws Exception {
        grantLease(0x71);
        grantLease(0x72);
        awaitResult(campaign("office", 0x71, "first"));
        ListenableFuture<CampaignResponse> late = campaign("office", 0x72, "late");
        awaitQueueLength("office", 2);

        revokeLease(0x72);
        revokeLease(0x71);

        assertThat(late)
                .failsWithin(Duration.ofSeconds(60))
                .withThrowableThat()
                .havingRootCause()
                .withMessageContaining("election: not leader");
    }

    @Test
    void election_leader_can_proclaim_and_resign() throws Exception {
        grantLease(0x61);
        grantLease(0x62);
        assertFails(() -> fetchElectionLeader("job"), Status.Code.UNKNOWN, "election: no leader");
        LeaderKey first = awaitResult(campaign("job", 0x61, "one")).getLeader();
        assertThat(first.getKey()).isEqualTo(utf8("job/61"));
        ListenableFuture<CampaignResponse> next = campaign("job", 0x62, "two");
        awaitQueueLength("job", 2);
        try (var observed = member.openStream(ElectionGrpc.getObserveMethod())) {
            observed.send(LeaderRequest.newBuilder().setName(utf8("job")).build());
            observed.halfClose();
            assertThat(observed.next().getKv().getValue()).isEqualTo(utf8("one"));

            member.newGrpcStub(ElectionGrpc::newBlockingStub)
                    .proclaim(ProclaimRequest.newBuilder()
                            .setLeader(first)
                            .setValue(utf8("one again"))
                            .build());
            assertThat(observed.next().getKv().getValue()).isEqualTo(utf8("one again"));
            assertThat(fetchElectionLeader("job").getKv().getValue()).isEqualTo(utf8("one again"));

            member.newGrpcStub(ElectionGrpc::newBlockingStub)
                    .resign(ResignRequest.newBuilder().setLeader(first).build());
            assertThat(awaitResult(next).getLeader().getLease()).isEqualTo(0x62);
            assertThat(observed.next().getKv().getValue()).isEqualTo(utf8("two"));
        }
        assertFails(
                () -> member.newGrpcStub(ElectionGrpc::newBlockingStub)
                        .proclaim(ProclaimRequest.newBuilder().setLeader(first).build()),
                Status.Code.UNKNOWN,
                "election: not leader");
    }

    @Test
    void lock_with_an_unknown_lease_is_rejected() {
        assertFails(
                () -> member.newGrpcStub(LockGrpc::newBlockingStub)
                        .lock(LockRequest.newBuilder()
                                .setName(utf8("x"))
                                .setLease(4711)
                                .build()),
                Status.Code.UNKNOWN,
                "etcdserver: requested lease not found");
        assertFails(
                () -> member.newGrpcStub(ElectionGrpc::newBlockingStub).resign(ResignRequest.getDefaultInstance()),
                Status.Code.UNKNOWN,
                "\"leader\" field must be provided");
    }
}
