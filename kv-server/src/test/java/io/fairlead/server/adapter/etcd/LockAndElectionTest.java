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

    private static void grant(long id) {
        member.stub(LeaseGrpc::newBlockingStub)
                .leaseGrant(LeaseGrantRequest.newBuilder().setID(id).setTTL(60).build());
    }

    private static void revoke(long id) {
        member.stub(LeaseGrpc::newBlockingStub)
                .leaseRevoke(LeaseRevokeRequest.newBuilder().setID(id).build());
    }

    private static ListenableFuture<LockResponse> lock(String name, long lease) {
        return member.stub(LockGrpc::newFutureStub)
                .lock(LockRequest.newBuilder()
                        .setName(utf8(name))
                        .setLease(lease)
                        .build());
    }

    private static ListenableFuture<CampaignResponse> campaign(String name, long lease, String value) {
        return member.stub(ElectionGrpc::newFutureStub)
                .campaign(CampaignRequest.newBuilder()
                        .setName(utf8(name))
                        .setLease(lease)
                        .setValue(utf8(value))
                        .build());
    }

    private static LeaderResponse leader(String name) {
        return member.stub(ElectionGrpc::newBlockingStub)
                .leader(LeaderRequest.newBuilder().setName(utf8(name)).build());
    }

    private static void awaitWaiting(String name, int count) {
        Awaitility.await(count + " in the queue of " + name)
                .atMost(Duration.ofSeconds(60))
                .pollInterval(Duration.ofMillis(20))
                .until(() -> member.getPrefix(name + "/").getKvsCount() == count);
    }

    private static <T> T get(ListenableFuture<T> future) throws Exception {
        return future.get(60, TimeUnit.SECONDS);
    }

    @Test
    void a_lock_is_held_by_one_and_goes_to_who_has_waited_longest() throws Exception {
        grant(0x1a);
        grant(0x2b);
        grant(0x3c);
        assertThat(get(lock("door", 0x1a)).getKey()).isEqualTo(utf8("door/1a"));
        assertThat(get(lock("door", 0x1a)).getKey()).as("the same lease again").isEqualTo(utf8("door/1a"));
        ListenableFuture<LockResponse> second = lock("door", 0x2b);
        awaitWaiting("door", 2);
        ListenableFuture<LockResponse> third = lock("door", 0x3c);
        awaitWaiting("door", 3);
        assertThat(second.isDone()).isFalse();

        member.stub(LockGrpc::newBlockingStub)
                .unlock(UnlockRequest.newBuilder().setKey(utf8("door/1a")).build());

        assertThat(get(second).getKey()).isEqualTo(utf8("door/2b"));
        assertThat(third.isDone()).isFalse();
        revoke(0x2b);
        assertThat(get(third).getKey()).isEqualTo(utf8("door/3c"));
    }

    @Test
    void who_gives_up_leaves_the_queue() throws Exception {
        get(lock("gate", 0));
        ListenableFuture<LockResponse> waiting = lock("gate", 0);
        awaitWaiting("gate", 2);

        waiting.cancel(true);

        awaitWaiting("gate", 1);
    }

    @Test
    void who_waits_longer_than_its_lease_does_not_get_the_lock() throws Exception {
        grant(0x51);
        grant(0x52);
        get(lock("bridge", 0x51));
        ListenableFuture<LockResponse> late = lock("bridge", 0x52);
        awaitWaiting("bridge", 2);

        revoke(0x52);
        revoke(0x51);

        assertThat(late)
                .failsWithin(Duration.ofSeconds(60))
                .withThrowableThat()
                .havingRootCause()
                .withMessageContaining("mutex: session is expired");
    }

    @Test
    void a_candidate_whose_lease_has_ended_is_not_elected() throws Exception {
        grant(0x71);
        grant(0x72);
        get(campaign("office", 0x71, "first"));
        ListenableFuture<CampaignResponse> late = campaign("office", 0x72, "late");
        awaitWaiting("office", 2);

        revoke(0x72);
        revoke(0x71);

        assertThat(late)
                .failsWithin(Duration.ofSeconds(60))
                .withThrowableThat()
                .havingRootCause()
                .withMessageContaining("election: not leader");
    }

    @Test
    void an_election_has_one_leader_who_can_speak_and_resign() throws Exception {
        grant(0x61);
        grant(0x62);
        assertFails(() -> leader("job"), Status.Code.UNKNOWN, "election: no leader");
        LeaderKey first = get(campaign("job", 0x61, "one")).getLeader();
        assertThat(first.getKey()).isEqualTo(utf8("job/61"));
        ListenableFuture<CampaignResponse> next = campaign("job", 0x62, "two");
        awaitWaiting("job", 2);
        try (var observed = member.stream(ElectionGrpc.getObserveMethod())) {
            observed.send(LeaderRequest.newBuilder().setName(utf8("job")).build());
            observed.halfClose();
            assertThat(observed.next().getKv().getValue()).isEqualTo(utf8("one"));

            member.stub(ElectionGrpc::newBlockingStub)
                    .proclaim(ProclaimRequest.newBuilder()
                            .setLeader(first)
                            .setValue(utf8("one again"))
                            .build());
            assertThat(observed.next().getKv().getValue()).isEqualTo(utf8("one again"));
            assertThat(leader("job").getKv().getValue()).isEqualTo(utf8("one again"));

            member.stub(ElectionGrpc::newBlockingStub)
                    .resign(ResignRequest.newBuilder().setLeader(first).build());
            assertThat(get(next).getLeader().getLease()).isEqualTo(0x62);
            assertThat(observed.next().getKv().getValue()).isEqualTo(utf8("two"));
        }
        assertFails(
                () -> member.stub(ElectionGrpc::newBlockingStub)
                        .proclaim(ProclaimRequest.newBuilder().setLeader(first).build()),
                Status.Code.UNKNOWN,
                "election: not leader");
    }

    @Test
    void a_lease_that_is_not_there_cannot_lock() {
        assertFails(
                () -> member.stub(LockGrpc::newBlockingStub)
                        .lock(LockRequest.newBuilder()
                                .setName(utf8("x"))
                                .setLease(4711)
                                .build()),
                Status.Code.UNKNOWN,
                "etcdserver: requested lease not found");
        assertFails(
                () -> member.stub(ElectionGrpc::newBlockingStub).resign(ResignRequest.getDefaultInstance()),
                Status.Code.UNKNOWN,
                "\"leader\" field must be provided");
    }
}
