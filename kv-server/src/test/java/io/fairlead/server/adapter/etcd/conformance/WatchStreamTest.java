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

    private static WatchRequest cancelRequest(long watcher) {
        return WatchRequest.newBuilder()
                .setCancelRequest(WatchCancelRequest.newBuilder().setWatchId(watcher))
                .build();
    }

    private static WatchRequest progressRequest() {
        return WatchRequest.newBuilder()
                .setProgressRequest(WatchProgressRequest.getDefaultInstance())
                .build();
    }

    @Test
    void watch_ids_start_at_zero_and_skip_ids_in_use() throws Exception {
        try (var stream = etcd.openWatchStream()) {
            stream.send(toWatchRequest(watchRequest("a").setWatchId(1)));
            stream.send(toWatchRequest(watchRequest("a")));
            stream.send(toWatchRequest(watchRequest("a")));

            assertThat(stream.next().getWatchId()).isEqualTo(1);
            assertThat(stream.next().getWatchId()).isZero();
            assertThat(stream.next().getWatchId()).isEqualTo(2);
        }
    }

    @Test
    void invalid_watch_is_reported_as_created_and_cancelled() throws Exception {
        try (var stream = etcd.openWatchStream()) {
            stream.send(toWatchRequest(watchRequest("a").setWatchId(5)));
            assertThat(stream.next().getWatchId()).isEqualTo(5);

            stream.send(toWatchRequest(watchRequest("a").setWatchId(5)));
            assertRejected(stream.next(), "mvcc: duplicate watch ID provided on the WatchStream");

            stream.send(toWatchRequest(watchRequest("b").setRangeEnd(prefixedKey("a"))));
            assertRejected(stream.next(), "mvcc: watcher range is empty");
        }
    }

    private static void assertRejected(WatchResponse response, String reason) {
        assertThat(response.getCreated()).isTrue();
        assertThat(response.getCanceled()).isTrue();
        assertThat(response.getWatchId()).isEqualTo(-1);
        assertThat(response.getCancelReason()).isEqualTo(reason);
    }

    @Test
    void cancelled_watcher_receives_no_events() throws Exception {
        try (var stream = etcd.openWatchStream()) {
            stream.send(toWatchRequest(watchRequest("a")));
            stream.next();
            stream.send(toWatchRequest(watchRequest("a")));
            stream.next();

            stream.send(cancelRequest(0));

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
    void cancelling_an_unknown_watcher_gets_no_response() throws Exception {
        try (var stream = etcd.openWatchStream()) {
            stream.send(cancelRequest(7));
            stream.send(toWatchRequest(watchRequest("a")));

            assertThat(stream.next().getCreated()).isTrue();
        }
    }

    @Test
    void every_watcher_of_a_key_receives_the_event() throws Exception {
        try (var stream = etcd.openWatchStream()) {
            stream.send(toWatchRequest(watchRequest("a")));
            stream.next();
            stream.send(toWatchRequest(watchAllRequest()));
            stream.next();

            long revision = put("a", "1");

            List<WatchResponse> responses = List.of(stream.next(), stream.next());
            assertThat(responses).extracting(WatchResponse::getWatchId).containsExactlyInAnyOrder(0L, 1L);
            assertThat(responses)
                    .extracting(response -> response.getEvents(0).getKv().getModRevision())
                    .containsExactly(revision, revision);
        }
    }

    @Test
    void progress_request_returns_the_current_revision() throws Exception {
        try (var stream = etcd.openWatchStream()) {
            stream.send(toWatchRequest(watchRequest("a")));
            stream.next();
            long revision = put("b", "1");

            stream.send(progressRequest());

            WatchResponse progress = stream.next();
            assertThat(progress.getWatchId()).isEqualTo(-1);
            assertThat(progress.getEventsList()).isEmpty();
            assertThat(progress.getHeader().getRevision()).isGreaterThanOrEqualTo(revision);
        }
    }

    @Test
    void watch_with_an_empty_key_starts_at_the_lowest_key() throws Exception {
        long revision = put("a", "1");
        try (var stream = etcd.openWatchStream()) {
            stream.send(toWatchRequest(
                    WatchCreateRequest.newBuilder().setRangeEnd(prefixEnd()).setStartRevision(revision)));
            assertThat(stream.next().getCreated()).isTrue();

            assertThat(stream.next().getEvents(0).getKv().getModRevision()).isGreaterThanOrEqualTo(revision);
        }
    }

    @Test
    void half_closed_watch_stream_still_receives_events() throws Exception {
        try (var stream = etcd.openWatchStream()) {
            stream.send(toWatchRequest(watchRequest("a")));
            stream.halfClose();
            stream.next();

            long revision = put("a", "1");

            assertThat(stream.next().getHeader().getRevision()).isEqualTo(revision);
        }
    }

    @Test
    void progress_request_without_watchers_gets_no_response() throws Exception {
        assumeTrue(etcd.serverVersion().isAtLeast("3.6.0", "3.5.8", "3.4.25"), "older etcd versions respond");
        try (var stream = etcd.openWatchStream()) {
            stream.send(progressRequest());
            stream.send(toWatchRequest(watchRequest("a")));

            assertThat(stream.next().getCreated()).isTrue();
        }
    }

    @Test
    void watcher_from_a_future_revision_suppresses_progress_responses() throws Exception {
        assumeTrue(etcd.serverVersion().isAtLeast("3.6.0", "3.5.8", "3.4.25"), "older etcd versions respond");
        long revision = put("a", "1");
        try (var stream = etcd.openWatchStream()) {
            stream.send(toWatchRequest(watchRequest("a").setStartRevision(revision + 1_000_000_000)));
            stream.next();
            stream.send(progressRequest());
            stream.send(toWatchRequest(watchRequest("a")));

            assertThat(stream.next().getCreated()).isTrue();
        }
    }
}
