package io.fairlead.server.replica;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.fairlead.kv.KeyRange;
import io.fairlead.kv.limit.Limits;
import io.fairlead.kv.proto.AtomicWriteRequest;
import io.fairlead.kv.proto.Compare;
import io.fairlead.kv.proto.PutRequest;
import io.fairlead.kv.proto.RangeRequest;
import io.fairlead.kv.proto.RequestOp;
import io.fairlead.kv.proto.TxnRequest;
import io.fairlead.kv.watch.WatchRights.Place;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Tests the request rate limits and watch limits of users and key prefixes. */
class RequestLimiterTest {
    private final Limits limits = new Limits();
    private long now = Long.MAX_VALUE - 5; // Starts near the maximum to test clock overflow.
    private final RequestLimiter limiter = new RequestLimiter(() -> limits, () -> now);

    @SuppressWarnings("deprecation") // Deprecated only for applications.
    private void setLimit(String subject, String text) {
        byte[] key = bytes("@sys/limits/" + subject);
        limits.put(key, Limits.parse(key, bytes(text)));
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static PutRequest newPutRequest(String key) {
        return PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build();
    }

    private static RangeRequest newRangeRequest(String from, String to) {
        return RangeRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(from))
                .setRangeEnd(ByteString.copyFromUtf8(to))
                .build();
    }

    private int countAdmitted(int tries, String user, MessageLite request) {
        int admitted = 0;
        for (int i = 0; i < tries; i++) {
            admitted += limiter.checkRequest(user, request).isEmpty() ? 1 : 0;
        }
        return admitted;
    }

    @Test
    void user_is_limited_to_its_requests_per_second() {
        setLimit("user/ann", "requests=100");
        assertThat(countAdmitted(500, "ann", newPutRequest("a"))).isEqualTo(100);
        assertThat(limiter.checkRequest("ann", newPutRequest("a")))
                .isEqualTo("etcdserver: limit exceeded: 100 requests per second of user ann");
        assertThat(countAdmitted(500, "bob", newPutRequest("a"))).isEqualTo(500);

        now += TimeUnit.MILLISECONDS.toNanos(250);
        assertThat(countAdmitted(500, "ann", newPutRequest("a"))).isEqualTo(25);
        now += TimeUnit.HOURS.toNanos(1);
        assertThat(countAdmitted(500, "ann", newPutRequest("a"))).isEqualTo(100);
    }

    @Test
    void raised_limit_takes_effect_immediately() {
        setLimit("prefix/a/", "requests=1");
        assertThat(countAdmitted(5, "", newPutRequest("a/1"))).isEqualTo(1);
        setLimit("prefix/a/", "requests=1000");
        now += TimeUnit.MILLISECONDS.toNanos(500);
        assertThat(countAdmitted(2000, "", newPutRequest("a/1"))).isEqualTo(500);
    }

    @Test
    void rate_limited_user_can_still_change_limits() {
        setLimit("user/root", "requests=0");
        assertThat(countAdmitted(9, "root", newPutRequest("a"))).isZero();
        assertThat(countAdmitted(9, "root", newPutRequest("@sys/limits/user/root")))
                .isEqualTo(9);
    }

    @Test
    void requests_rejected_by_a_user_limit_do_not_consume_the_prefix_limit() {
        setLimit("user/ann", "requests=1");
        setLimit("prefix/a/", "requests=10");
        assertThat(countAdmitted(50, "ann", newPutRequest("a/1"))).isEqualTo(1);
        assertThat(countAdmitted(50, "bob", newPutRequest("a/1"))).isEqualTo(9);
    }

    @Test
    void prefix_limit_applies_only_to_ranges_inside_the_prefix() {
        setLimit("prefix/a/", "requests=1");
        assertThat(countAdmitted(9, "", newPutRequest("b"))).isEqualTo(9);
        assertThat(countAdmitted(9, "", newRangeRequest("a", "b"))).isEqualTo(9);
        assertThat(countAdmitted(9, "", newRangeRequest("a/1", "a/2"))).isEqualTo(1);
        TxnRequest txn = TxnRequest.newBuilder()
                .addCompare(Compare.newBuilder().setKey(ByteString.copyFromUtf8("b")))
                .addFailure(RequestOp.newBuilder()
                        .setRequestTxn(TxnRequest.newBuilder()
                                .addSuccess(RequestOp.newBuilder().setRequestPut(newPutRequest("a/1")))))
                .build();
        assertThat(countAdmitted(9, "", txn)).isZero();
    }

    @Test
    void watch_slots_are_limited_and_reusable_after_release() {
        setLimit("user/ann", "watches=2");
        setLimit("prefix/a/", "watches=1");
        KeyRange inside = KeyRange.of(bytes("a/1"));
        Place first = limiter.reserveWatcher("ann", inside);
        assertThat(first.refusal()).isEmpty();
        assertThat(limiter.reserveWatcher("bob", inside).refusal())
                .isEqualTo("etcdserver: limit exceeded: 1 watches below a/");
        assertThat(limiter.reserveWatcher("ann", KeyRange.all()).refusal()).isEmpty();
        assertThat(limiter.reserveWatcher("ann", KeyRange.all()).refusal())
                .isEqualTo("etcdserver: limit exceeded: 2 watches of user ann");

        first.release().run();
        assertThat(limiter.reserveWatcher("ann", inside).refusal()).isEmpty();
    }

    @Test
    void health_of_each_record_can_change_ten_times_per_second_beyond_a_limit() {
        setLimit("user/ann", "requests=5");

        assertThat(countAdmitted(100, "ann", newHealthChange("a"))).isEqualTo(15);
        assertThat(countAdmitted(100, "ann", newHealthChange("b"))).isEqualTo(10);
    }

    private static AtomicWriteRequest newHealthChange(String key) {
        return AtomicWriteRequest.newBuilder()
                .setChangesHealth(true)
                .addPermissionKeys(ByteString.copyFromUtf8(key))
                .build();
    }
}
