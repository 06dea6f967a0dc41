package io.fairlead.server.adapter.etcd.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.fairlead.kv.proto.WatchCancelRequest;
import io.fairlead.kv.proto.WatchCreateRequest;
import io.fairlead.kv.proto.WatchProgressRequest;
import io.fairlead.kv.proto.WatchRequest;
import io.fairlead.kv.proto.WatchResponse;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests several watchers on one stream: watch IDs, cancellation and progress notifications. */
class WatchStreamTest extends ConformanceTest {
    WatchStreamTest(Endpoint etcd) {
        super(etcd);
    }

    private static WatchRequest cancel(long watcher) {
        return WatchRequest.newBuilder()
                .setCancelRequest(WatchCancelRequest.newBuilder().setWatchId(watcher))
                .build();
    }

    private static WatchRequest askForProgress() {
        return WatchRequest.newBuilder()
                .setProgressRequest(WatchProgressRequest.getDefaultInstance())
                .build();
    }

    @Test
    void ids_are_counted_from_0_and_taken_ones_left_out() throws Exception {
        try (var stream = etcd.watch()) {
            stream.send(create(watching("a").setWatchId(1)));
            stream.send(create(watching("a")));
            stream.send(create(watching("a")));

            assertThat(stream.next().getWatchId()).isEqualTo(1);
            assertThat(stream.next().getWatchId()).isZero();
            assertThat(stream.next().getWatchId()).isEqualTo(2);
        }
    }

    @Test
    void what_cannot_be_watched_is_created_and_cancelled_at_once() throws Exception {
        try (var stream = etcd.watch()) {
            stream.send(create(watching("a").setWatchId(5)));
            assertThat(stream.next().getWatchId()).isEqualTo(5);

            stream.send(create(watching("a").setWatchId(5)));
            assertRefused(stream.next(), "mvcc: duplicate watch ID provided on the WatchStream");

            stream.send(create(watching("b").setRangeEnd(key("a"))));
            assertRefused(stream.next(), "mvcc: watcher range is empty");
        }
    }

    private static void assertRefused(WatchResponse response, String reason) {
        assertThat(response.getCreated()).isTrue();
        assertThat(response.getCanceled()).isTrue();
        assertThat(response.getWatchId()).isEqualTo(-1);
        assertThat(response.getCancelReason()).isEqualTo(reason);
    }

    @Test
    void a_cancelled_watcher_is_told_nothing_more() throws Exception {
        try (var stream = etcd.watch()) {
            stream.send(create(watching("a")));
            stream.next();
            stream.send(create(watching("a")));
            stream.next();

            stream.send(cancel(0));

            WatchResponse cancelled = stream.next();
            assertThat(cancelled.getCanceled()).isTrue();
            assertThat(cancelled.getWatchId()).isZero();
            assertThat(cancelled.getCancelReason()).isEmpty();
            assertThat(cancelled.getCompactRevision()).isZero();
            for (String value : List.of("1", "2")) {
                put("a", value);
                assertThat(stream.next().getWatchId()).isEqualTo(1);
            }
        }
    }

    @Test
    void nobody_answers_for_a_watcher_that_there_is_not() throws Exception {
        try (var stream = etcd.watch()) {
            stream.send(cancel(7));
            stream.send(create(watching("a")));

            assertThat(stream.next().getCreated()).isTrue();
        }
    }

    @Test
    void each_watcher_of_a_key_is_told() throws Exception {
        try (var stream = etcd.watch()) {
            stream.send(create(watching("a")));
            stream.next();
            stream.send(create(watchingAll()));
            stream.next();

            long revision = put("a", "1");

            List<WatchResponse> told = List.of(stream.next(), stream.next());
            assertThat(told).extracting(WatchResponse::getWatchId).containsExactlyInAnyOrder(0L, 1L);
            assertThat(told)
                    .extracting(response -> response.getEvents(0).getKv().getModRevision())
                    .containsExactly(revision, revision);
        }
    }

    @Test
    void who_asks_for_progress_is_told_up_to_where_everything_has_come() throws Exception {
        try (var stream = etcd.watch()) {
            stream.send(create(watching("a")));
            stream.next();
            long revision = put("b", "1");

            stream.send(askForProgress());

            WatchResponse progress = stream.next();
            assertThat(progress.getWatchId()).isEqualTo(-1);
            assertThat(progress.getEventsList()).isEmpty();
            assertThat(progress.getHeader().getRevision()).isGreaterThanOrEqualTo(revision);
        }
    }

    @Test
    void an_empty_key_is_the_first_one() throws Exception {
        long revision = put("a", "1");
        try (var stream = etcd.watch()) {
            stream.send(
                    create(WatchCreateRequest.newBuilder().setRangeEnd(end()).setStartRevision(revision)));
            assertThat(stream.next().getCreated()).isTrue();

            assertThat(stream.next().getEvents(0).getKv().getModRevision()).isGreaterThanOrEqualTo(revision);
        }
    }

    @Test
    void a_client_that_sends_nothing_more_is_told_all_the_same() throws Exception {
        try (var stream = etcd.watch()) {
            stream.send(create(watching("a")));
            stream.halfClose();
            stream.next();

            long revision = put("a", "1");

            assertThat(stream.next().getHeader().getRevision()).isEqualTo(revision);
        }
    }

    @Test
    void where_nobody_watches_there_is_no_progress() throws Exception {
        assumeTrue(etcd.release().has("3.6.0", "3.5.8", "3.4.25"), "older etcd versions respond");
        try (var stream = etcd.watch()) {
            stream.send(askForProgress());
            stream.send(create(watching("a")));

            assertThat(stream.next().getCreated()).isTrue();
        }
    }

    @Test
    void a_watcher_of_the_future_holds_up_progress() throws Exception {
        assumeTrue(etcd.release().has("3.6.0", "3.5.8", "3.4.25"), "older etcd versions respond");
        long revision = put("a", "1");
        try (var stream = etcd.watch()) {
            stream.send(create(watching("a").setStartRevision(revision + 1_000_000_000)));
            stream.next();
            stream.send(askForProgress());
            stream.send(create(watching("a")));

            assertThat(stream.next().getCreated()).isTrue();
        }
    }
}
