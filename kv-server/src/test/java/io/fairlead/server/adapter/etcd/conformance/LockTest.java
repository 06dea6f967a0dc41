package io.fairlead.server.adapter.etcd.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.common.util.concurrent.ListenableFuture;
import io.fairlead.kv.proto.Event.EventType;
import io.fairlead.kv.proto.KeyValue;
import io.fairlead.kv.proto.LockRequest;
import io.fairlead.kv.proto.LockResponse;
import io.fairlead.kv.proto.UnlockRequest;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Tests the Lock service: ownership, queue order and cancellation. */
class LockTest extends ConformanceTest {
    private static final long TIMEOUT_SECONDS = 60;

    LockTest(Endpoint etcd) {
        super(etcd);
    }

    private ListenableFuture<LockResponse> requestLock(long lease) {
        return etcd.lock(LockRequest.newBuilder().setName(prefixedKey("door")).setLease(lease));
    }

    private static String lockKeyName(long lease) {
        return "door/" + Long.toHexString(lease);
    }

    private static <T> T awaitResult(ListenableFuture<T> response) throws Exception {
        return response.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }

    @Test
    void lock_creates_a_key_attached_to_the_lease() throws Exception {
        long lease = etcd.grantLease(0, 60).getID();

        assertThat(awaitResult(requestLock(lease)).getKey()).isEqualTo(prefixedKey(lockKeyName(lease)));
        assertThat(awaitResult(requestLock(lease)).getKey())
                .as("the same lease again")
                .isEqualTo(prefixedKey(lockKeyName(lease)));

        KeyValue held = fetchKeyValue(lockKeyName(lease));
        assertThat(held.getLease()).isEqualTo(lease);
        assertThat(held.getValue()).isEmpty();
        assertThat(held.getVersion()).isEqualTo(1);
    }

    @Test
    void lock_without_a_lease_gets_a_lease_of_60_seconds() throws Exception {
        LockResponse response = awaitResult(requestLock(0));

        long lease = etcd.range(allKeysRequest()).getKvs(0).getLease();
        assertThat(response.getKey()).isEqualTo(prefixedKey(lockKeyName(lease)));
        assertThat(etcd.fetchLeaseTimeToLive(lease).getGrantedTTL()).isEqualTo(60);
        etcd.revokeLease(lease);
    }

    @Test
    void lock_is_granted_in_request_order() throws Exception {
        long first = etcd.grantLease(0, 60).getID();
        long second = etcd.grantLease(0, 60).getID();
        long third = etcd.grantLease(0, 60).getID();
        long start = awaitResult(requestLock(first)).getHeader().getRevision();
        ListenableFuture<LockResponse> next = requestLock(second);
        awaitChange(lockKeyName(second), EventType.PUT, start);
        ListenableFuture<LockResponse> last = requestLock(third);
        awaitChange(lockKeyName(third), EventType.PUT, start);
        assertThat(next.isDone()).isFalse();

        etcd.unlock(UnlockRequest.newBuilder().setKey(prefixedKey(lockKeyName(first))));

        assertThat(awaitResult(next).getKey()).isEqualTo(prefixedKey(lockKeyName(second)));
        assertThat(last.isDone()).isFalse();
        etcd.revokeLease(second);
        assertThat(awaitResult(last).getKey()).isEqualTo(prefixedKey(lockKeyName(third)));
    }

    @Test
    void cancelled_lock_request_leaves_the_queue() throws Exception {
        long holder = etcd.grantLease(0, 60).getID();
        long waiting = etcd.grantLease(0, 60).getID();
        long start = awaitResult(requestLock(holder)).getHeader().getRevision();
        ListenableFuture<LockResponse> response = requestLock(waiting);
        awaitChange(lockKeyName(waiting), EventType.PUT, start);

        response.cancel(true);

        awaitChange(lockKeyName(waiting), EventType.DELETE, start);
    }

    @Test
    void lock_with_an_unknown_lease_is_rejected() {
        assertThatThrownBy(() -> awaitResult(requestLock(4711)))
                .hasRootCauseMessage("UNKNOWN: etcdserver: requested lease not found");
    }

    @Test
    void unlocking_a_lock_that_is_not_held_succeeds() {
        assertThat(etcd.unlock(UnlockRequest.newBuilder().setKey(prefixedKey("door/1")))
                        .hasHeader())
                .isTrue();
    }

    @Test
    void waiter_whose_lease_is_revoked_does_not_get_the_lock() throws Exception {
        assumeTrue(
                etcd.serverVersion().isAtLeast("3.5.0"),
                "older etcd versions grant the lock despite the revoked lease");
        long holder = etcd.grantLease(0, 60).getID();
        long late = etcd.grantLease(0, 60).getID();
        long start = awaitResult(requestLock(holder)).getHeader().getRevision();
        ListenableFuture<LockResponse> response = requestLock(late);
        awaitChange(lockKeyName(late), EventType.PUT, start);

        etcd.revokeLease(late);
        etcd.revokeLease(holder);

        assertThatThrownBy(() -> awaitResult(response)).hasRootCauseMessage("UNKNOWN: mutex: session is expired");
    }
}
