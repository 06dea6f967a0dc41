package io.fairlead.server.replica;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.fairlead.kv.KeyRange;
import io.fairlead.kv.limit.Limits;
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

    private void limit(String of, String text) {
        byte[] key = bytes("@sys/limits/" + of);
        limits.put(key, Limits.parse(key, bytes(text)));
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static PutRequest put(String key) {
        return PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build();
    }

    private static RangeRequest range(String from, String to) {
        return RangeRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(from))
                .setRangeEnd(ByteString.copyFromUtf8(to))
                .build();
    }

    private int admitted(int tries, String user, MessageLite request) {
        int admitted = 0;
        for (int i = 0; i < tries; i++) {
            admitted += limiter.checkRequest(user, request).isEmpty() ? 1 : 0;
        }
        return admitted;
    }

    @Test
    void a_user_has_as_many_requests_a_second_as_its_limit_says_however_they_come() {
        limit("user/ann", "requests=100");
        assertThat(admitted(500, "ann", put("a"))).isEqualTo(100);
        assertThat(limiter.checkRequest("ann", put("a")))
                .isEqualTo("etcdserver: limit exceeded: 100 requests per second of user ann");
        assertThat(admitted(500, "bob", put("a"))).isEqualTo(500);

        now += TimeUnit.MILLISECONDS.toNanos(250);
        assertThat(admitted(500, "ann", put("a"))).isEqualTo(25);
        now += TimeUnit.HOURS.toNanos(1);
        assertThat(admitted(500, "ann", put("a"))).isEqualTo(100);
    }

    @Test
    void a_limit_that_is_raised_counts_at_once() {
        limit("prefix/a/", "requests=1");
        assertThat(admitted(5, "", put("a/1"))).isEqualTo(1);
        limit("prefix/a/", "requests=1000");
        now += TimeUnit.MILLISECONDS.toNanos(500);
        assertThat(admitted(2000, "", put("a/1"))).isEqualTo(500);
    }

    @Test
    void who_has_no_requests_left_can_still_change_limits() {
        limit("user/root", "requests=0");
        assertThat(admitted(9, "root", put("a"))).isZero();
        assertThat(admitted(9, "root", put("@sys/limits/user/root"))).isEqualTo(9);
    }

    @Test
    void who_is_beyond_its_own_limit_takes_nothing_from_others() {
        limit("user/ann", "requests=1");
        limit("prefix/a/", "requests=10");
        assertThat(admitted(50, "ann", put("a/1"))).isEqualTo(1);
        assertThat(admitted(50, "bob", put("a/1"))).isEqualTo(9);
    }

    @Test
    void a_request_counts_for_the_prefixes_that_it_stays_below() {
        limit("prefix/a/", "requests=1");
        assertThat(admitted(9, "", put("b"))).isEqualTo(9);
        assertThat(admitted(9, "", range("a", "b"))).isEqualTo(9);
        assertThat(admitted(9, "", range("a/1", "a/2"))).isEqualTo(1);
        TxnRequest txn = TxnRequest.newBuilder()
                .addCompare(Compare.newBuilder().setKey(ByteString.copyFromUtf8("b")))
                .addFailure(RequestOp.newBuilder()
                        .setRequestTxn(TxnRequest.newBuilder()
                                .addSuccess(RequestOp.newBuilder().setRequestPut(put("a/1")))))
                .build();
        assertThat(admitted(9, "", txn)).isZero();
    }

    @Test
    void watchers_have_places_that_they_give_back() {
        limit("user/ann", "watches=2");
        limit("prefix/a/", "watches=1");
        KeyRange inside = KeyRange.of(bytes("a/1"));
        Place first = limiter.reserveWatcher("ann", inside);
        assertThat(first.refusal()).isEmpty();
        assertThat(limiter.reserveWatcher("bob", inside).refusal())
                .isEqualTo("etcdserver: limit exceeded: 1 watches below a/");
        assertThat(limiter.reserveWatcher("ann", KeyRange.all()).refusal()).isEmpty();
        assertThat(limiter.reserveWatcher("ann", KeyRange.all()).refusal())
                .isEqualTo("etcdserver: limit exceeded: 2 watches of user ann");

        first.leave().run();
        assertThat(limiter.reserveWatcher("ann", inside).refusal()).isEmpty();
    }
}
