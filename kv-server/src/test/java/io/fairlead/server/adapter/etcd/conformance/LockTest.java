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
    private static final long PATIENCE_SECONDS = 60;

    LockTest(Endpoint etcd) {
        super(etcd);
    }

    private ListenableFuture<LockResponse> lock(long lease) {
        return etcd.lock(LockRequest.newBuilder().setName(key("door")).setLease(lease));
    }

    private static String place(long lease) {
        return "door/" + Long.toHexString(lease);
    }

    private static <T> T get(ListenableFuture<T> answer) throws Exception {
        return answer.get(PATIENCE_SECONDS, TimeUnit.SECONDS);
    }

    @Test
    void a_lock_is_a_key_that_hangs_on_its_lease() throws Exception {
        long lease = etcd.grant(0, 60).getID();

        assertThat(get(lock(lease)).getKey()).isEqualTo(key(place(lease)));
        assertThat(get(lock(lease)).getKey()).as("the same lease again").isEqualTo(key(place(lease)));

        KeyValue held = get(place(lease));
        assertThat(held.getLease()).isEqualTo(lease);
        assertThat(held.getValue()).isEmpty();
        assertThat(held.getVersion()).isEqualTo(1);
    }

    @Test
    void who_has_no_lease_is_given_one_of_a_minute() throws Exception {
        LockResponse response = get(lock(0));

        long lease = etcd.range(all()).getKvs(0).getLease();
        assertThat(response.getKey()).isEqualTo(key(place(lease)));
        assertThat(etcd.timeToLive(lease).getGrantedTTL()).isEqualTo(60);
        etcd.revoke(lease);
    }

    @Test
    void a_lock_goes_to_who_has_waited_longest() throws Exception {
        long first = etcd.grant(0, 60).getID();
        long second = etcd.grant(0, 60).getID();
        long third = etcd.grant(0, 60).getID();
        long start = get(lock(first)).getHeader().getRevision();
        ListenableFuture<LockResponse> next = lock(second);
        awaitChange(place(second), EventType.PUT, start);
        ListenableFuture<LockResponse> last = lock(third);
        awaitChange(place(third), EventType.PUT, start);
        assertThat(next.isDone()).isFalse();

        etcd.unlock(UnlockRequest.newBuilder().setKey(key(place(first))));

        assertThat(get(next).getKey()).isEqualTo(key(place(second)));
        assertThat(last.isDone()).isFalse();
        etcd.revoke(second);
        assertThat(get(last).getKey()).isEqualTo(key(place(third)));
    }

    @Test
    void who_gives_up_leaves_the_queue() throws Exception {
        long holder = etcd.grant(0, 60).getID();
        long waiting = etcd.grant(0, 60).getID();
        long start = get(lock(holder)).getHeader().getRevision();
        ListenableFuture<LockResponse> answer = lock(waiting);
        awaitChange(place(waiting), EventType.PUT, start);

        answer.cancel(true);

        awaitChange(place(waiting), EventType.DELETE, start);
    }

    @Test
    void a_lock_needs_a_lease_that_there_is() {
        assertThatThrownBy(() -> get(lock(4711))).hasRootCauseMessage("UNKNOWN: etcdserver: requested lease not found");
    }

    @Test
    void what_is_not_locked_can_be_unlocked() {
        assertThat(etcd.unlock(UnlockRequest.newBuilder().setKey(key("door/1"))).hasHeader())
                .isTrue();
    }

    @Test
    void who_waits_longer_than_its_lease_does_not_get_the_lock() throws Exception {
        assumeTrue(etcd.release().has("3.5.0"), "older etcd versions grant the lock despite the revoked lease");
        long holder = etcd.grant(0, 60).getID();
        long late = etcd.grant(0, 60).getID();
        long start = get(lock(holder)).getHeader().getRevision();
        ListenableFuture<LockResponse> answer = lock(late);
        awaitChange(place(late), EventType.PUT, start);

        etcd.revoke(late);
        etcd.revoke(holder);

        assertThatThrownBy(() -> get(answer)).hasRootCauseMessage("UNKNOWN: mutex: session is expired");
    }
}
